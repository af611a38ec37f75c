"""State that carries over from one file of a destination to the next."""

from django.db import models


class FileName(models.Model):
    """A dated or numbered file name, reserved by an attempt and consumed by its delivery authorization (I8).

    Row-level security makes a consumed row immutable. Names that vary only by delivery key need no reservation.
    """

    id = models.BigAutoField(primary_key=True)
    destination_id = models.UUIDField()
    job_id = models.UUIDField(null=True, unique=True)
    """The export that reserved the name, or None for a number that was skipped after a database restore."""
    location = models.TextField()
    """User, host and folder. Several destinations can share them."""
    pattern = models.TextField()
    name = models.TextField()
    file_time = models.DateTimeField()
    period = models.TextField()
    """The ISO date for a sequence that restarts daily; otherwise empty."""
    number = models.IntegerField(null=True)
    is_consumed = models.BooleanField(db_default=False)

    class Meta:
        db_table = "file_names"
        default_permissions = ()
        indexes = (models.Index(fields=("location", "pattern", "period", "number"), name="ix_x_file_names_series"),)
        constraints = (
            models.UniqueConstraint(fields=("destination_id", "period", "number"), name="uq_file_names_number"),
            models.UniqueConstraint(
                fields=("destination_id", "name"),
                condition=models.Q(number__isnull=False),
                name="uq_file_names_destination",
            ),
            models.UniqueConstraint(
                fields=("location", "name"), condition=models.Q(number__isnull=False), name="uq_file_names_location"
            ),
        )

    def __str__(self) -> str:
        return self.name


class DeltaFile(models.Model):
    """A delta that an attempt built. IDs follow the order of delivery, because a destination builds one at a time.

    The database function `exports_delta_files` combines these flags with the export's current status, so a
    reconciliation or correction takes effect without a write here.
    """

    id = models.BigAutoField(primary_key=True)
    attempt_id = models.UUIDField(unique=True)
    job_id = models.UUIDField()
    destination = models.ForeignKey("exports.Destination", on_delete=models.PROTECT, related_name="+")
    is_rejected = models.BooleanField(db_default=False)
    """Whether the partner rejected the file.

    A trigger copies this from the delivery evidence, which is deleted after the retention period.
    """
    needs_resend = models.BooleanField(db_default=False)
    is_discarded = models.BooleanField(db_default=False)
    is_compacted = models.BooleanField(db_default=False)
    """Whether the older delta rows superseded by this file have been deleted."""

    class Meta:
        db_table = "delta_files"
        default_permissions = ()

    def __str__(self) -> str:
        return f"delta of {self.job_id}"


class DeltaRow(models.Model):
    """One contact key in a delta file.

    The baseline consists of the latest row for each key, counting only files that may have arrived.
    """

    pk = models.CompositePrimaryKey("file_id", "position")
    file_id = models.BigIntegerField()
    position = models.BigIntegerField()
    contact_id = models.BigIntegerField()
    key_hash = models.BigIntegerField()
    """A hash of the key, used for sorting and lookups because the key itself can be too long to index."""
    row_hash = models.BigIntegerField(null=True)
    """A hash of the row's cells, or None for a removal row."""
    is_addition = models.BooleanField()
    key = models.TextField(db_collation="C")
    """The key exactly as it was written to the file. This is personal data; see `exports_erase_delta_keys`."""

    class Meta:
        db_table = "delta_rows"
        default_permissions = ()
        indexes = (
            models.Index(fields=("key_hash",), name="ix_x_delta_rows_key"),
            models.Index(fields=("contact_id",), name="ix_x_delta_rows_contact"),
        )

    def __str__(self) -> str:
        return f"row {self.position} of delta {self.file_id}"
