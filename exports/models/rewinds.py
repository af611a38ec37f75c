"""Database rewinds: restores and failovers that may have lost committed transactions, and their review."""

import uuid

from django.db import models
from django.utils.translation import gettext_lazy

from exports.models.base import ClockTimestamp, unconstrained_foreign_key


class DatabaseIdentity(models.Model):
    """The database's last known identity, stored in a single row and used to detect a restore or failover.

    Only the database function `exports_check_rewind` writes the row. `checked_at` increases each time that this
    function completes a check, and Redis keeps a copy for comparison (the high-water mark). A field is None if the
    database server does not provide its value.
    """

    installation_id = models.UUIDField(primary_key=True)
    system_identifier = models.BigIntegerField(null=True)
    timeline = models.BigIntegerField(null=True)
    table_oid = models.BigIntegerField()
    checked_at = models.DateTimeField()

    class Meta:
        db_table = "database_identity"
        default_permissions = ()

    def __str__(self) -> str:
        return str(self.installation_id)


class RewindSignal(models.TextChoices):
    """A sign that the database was restored or failed over, and may have lost transactions."""

    SYSTEM_IDENTIFIER = "system_identifier", gettext_lazy("The data is in a different PostgreSQL cluster.")
    TIMELINE = "timeline", gettext_lazy("A replica was promoted, or the server was recovered to a point in time.")
    TABLE_OID = "table_oid", gettext_lazy("The tables were created again, as when a dump is restored.")
    HIGH_WATER_MARK = "high_water_mark", gettext_lazy("The data is older than data that the application had seen.")


class DatabaseRewind(models.Model):
    """A detected database restore or failover, called a rewind.

    Transactions committed between `lost_from` and `detected_at` may be missing. A hold freezes all exports until the
    rewind has been reviewed or is superseded by a later rewind.
    """

    hold = models.OneToOneField("exports.Hold", on_delete=models.PROTECT, primary_key=True, related_name="+")
    signals = models.JSONField()
    lost_from = models.DateTimeField()
    detected_at = models.DateTimeField()

    class Meta:
        db_table = "database_rewinds"
        default_permissions = ()

    def __str__(self) -> str:
        return f"Database rewind detected {self.detected_at:%Y-%m-%d %H:%M} UTC"


class RewindScan(models.Model):
    """A search of a partner's server for files that the database does not record as delivered.

    A search is requested after a database restore or failover. `files` lists the names found. Names are never removed
    from `files`, because a partner may pick up a file between two searches. `finished_at` is None while a search is
    pending. `error` explains why the latest search is incomplete.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    rewind = models.ForeignKey(DatabaseRewind, on_delete=models.PROTECT, related_name="scans", db_index=False)
    destination = models.ForeignKey("exports.Destination", on_delete=models.PROTECT, related_name="+")
    started_at = models.DateTimeField(null=True)
    finished_at = models.DateTimeField(null=True)
    files = models.JSONField(default=list)
    error = models.TextField(default="")

    class Meta:
        db_table = "rewind_scans"
        default_permissions = ()
        constraints = (models.UniqueConstraint(fields=("rewind", "destination"), name="uq_rewind_scans_destination"),)

    def __str__(self) -> str:
        return f"scan of {self.destination_id}"

    def find_file(self, delivery_key: str) -> str | None:
        """Return the name in `files` that contains the delivery key, or None."""
        return next((name for name in self.files if delivery_key in name), None)


class RewindRelease(models.Model):
    """A user's decision to send an unfinished export after a database restore or failover. Append-only."""

    id = models.BigAutoField(primary_key=True)
    rewind = models.ForeignKey(DatabaseRewind, on_delete=models.PROTECT, related_name="releases", db_index=False)
    job = unconstrained_foreign_key("exports.ExportJob")
    released_by = models.TextField()
    released_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "rewind_releases"
        default_permissions = ()
        constraints = (models.UniqueConstraint(fields=("rewind", "job"), name="uq_rewind_releases_job"),)

    def __str__(self) -> str:
        return f"release of {self.job_id}"
