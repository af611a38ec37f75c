"""Which contacts a file contains, and which contacts have changed since it was built."""

from django.contrib.postgres.fields import ArrayField
from django.db import models

from exports.models.base import ClockTimestamp, StatementOwned, unconstrained_foreign_key


class ExportedContacts(models.Model):
    """A segment of a bitmap that records which contacts an export file contains. Only retention changes it.

    A worker may save the bitmap before the delivery is authorized, so a bitmap does not prove that the
    file was sent. The bitmap is ignored unless an `AuthorizedFile` exists for the same attempt.
    """

    pk = models.CompositePrimaryKey("part", "attempt_id")
    part = models.IntegerField()
    attempt_id = models.UUIDField()
    members = models.BinaryField()

    class Meta:
        db_table = "exported_contacts"
        default_permissions = ()
        indexes = (models.Index(fields=("attempt_id",), name="ix_x_exported_contacts_attempt"),)

    def __str__(self) -> str:
        return f"{self.attempt_id} {self.part}"


class ContactChange(models.Model):
    """The numbers of the contacts that one statement changed or deleted. A database trigger writes these rows.

    Delivery authorization uses them to refuse a file that was built at or before `last_revision`, the last revision
    of the contact store with the old values (invariant I11). They are kept for two days.
    """

    id = models.BigAutoField(primary_key=True)
    tenant = unconstrained_foreign_key("exports.Tenant")
    last_revision = models.BigIntegerField()
    is_deletion = models.BooleanField()
    contact_ids = ArrayField(models.BigIntegerField())
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "contact_changes"
        default_permissions = ()
        indexes = (models.Index(fields=("tenant", "last_revision"), name="ix_x_contact_changes"),)

    def __str__(self) -> str:
        return f"Changes after revision {self.last_revision}"


class AuthorizedFile(StatementOwned):
    """The row count and build statistics of a file that was authorized for delivery."""

    attempt_id = models.UUIDField(primary_key=True)
    job = unconstrained_foreign_key("exports.ExportJob")
    rows = models.BigIntegerField()
    revision = models.BigIntegerField(db_default=0)
    """The revision of the contact store from which the file was built."""
    counts = models.JSONField(db_default={})
    """The file's statistics: an `exports.files.counts.BuildCounts` object stored as JSON (invariant I13)."""

    class Meta:
        db_table = "authorized_files"

    def __str__(self) -> str:
        return f"{self.rows} contacts"
