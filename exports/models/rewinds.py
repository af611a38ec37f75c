"""Models for database rewinds and their review.

A rewind is a restore or failover that may have lost committed transactions.
"""

import uuid

from django.db import models

from exports.models.base import ClockTimestamp, unconstrained_foreign_key
from exports.support.dates import format_utc


class DatabaseIdentity(models.Model):
    """The last known identity of the database, used to detect a restore or failover.

    The table has a single row, which is written only by the database function `exports_check_rewind`. Each
    completed check advances `checked_at`, and a copy of the new timestamp is stored in Redis. This copy is
    called the high-water mark. Later checks compare `checked_at` with the high-water mark.

    A field is None if its value is not available from the database server.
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

    SYSTEM_IDENTIFIER = "system_identifier", "The data is in a different PostgreSQL cluster."
    TIMELINE = "timeline", "A replica was promoted, or the server was recovered to a point in time."
    TABLE_OID = "table_oid", "The tables were created again, as when a dump is restored."
    HIGH_WATER_MARK = "high_water_mark", "The data is older than data that the application had seen."


class DatabaseRewind(models.Model):
    """The record of a database rewind.

    Any transaction that was committed between `lost_from` and `detected_at` may be missing. All exports are therefore
    put on hold. The hold ends when a user has reviewed this rewind, or when a later rewind supersedes this one.
    """

    hold = models.OneToOneField("exports.Hold", on_delete=models.PROTECT, primary_key=True, related_name="+")
    signals = models.JSONField()
    lost_from = models.DateTimeField()
    detected_at = models.DateTimeField()

    class Meta:
        db_table = "database_rewinds"
        default_permissions = ()

    def __str__(self) -> str:
        return f"Database rewind detected {format_utc(self.detected_at)}"

    @property
    def is_restore(self) -> bool:
        """Whether a backup is known to have been loaded. Each of the other signals can also come from a failover."""
        return RewindSignal.TABLE_OID in self.signals


class RewindScan(models.Model):
    """A scan of a partner's server to find files that were delivered but are not recorded in the database.

    The scan is requested after a database restore or failover, and it can be repeated.

    Attributes:
        files: The file names found so far. Names are never removed from this list, because the partner may
            download and remove a file between two scans.
        finished_at: None while a scan is pending.
        error: The reason why the latest scan is incomplete.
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
        return next((name for name in self.files if delivery_key in name), None)


class RewindRelease(models.Model):
    """A user's decision to send an export that a database restore or failover left unfinished.

    The table is append-only.
    """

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
