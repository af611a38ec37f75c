"""Models for the state that is kept between a destination's exports: reserved file names and delta baselines."""

from django.db import models


class FileName(models.Model):
    """A reservation of a file name that contains a date or a sequence number (invariant I8).

    An export attempt reserves the name, and authorizing the delivery marks the name as consumed. Row-level security
    makes a consumed row immutable. Names that vary only by delivery key need no reservation.
    """

    id = models.BigAutoField(primary_key=True)
    destination_id = models.UUIDField()
    job_id = models.UUIDField(null=True, unique=True)
    """The export that reserved the name, or None for a number that was skipped after a database restore."""
    location = models.TextField()
    """The remote location as `user@host:folder`. Several destinations can share a location."""
    pattern = models.TextField()
    name = models.TextField()
    file_time = models.DateTimeField()
    period = models.TextField()
    """The ISO date to which the sequence number belongs, if numbering restarts daily. Otherwise empty."""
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
    """A record of a delta file, which contains only added, changed and removed contacts.

    IDs follow the order of delivery, because each destination's files are built one at a time. The database function
    `exports_delta_files` combines this model's flags with the current status of the file's export. Reconciling or
    correcting an export's outcome therefore needs no update to this table.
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
    """Whether compaction has run for this file. Compaction deletes the `DeltaRow` records that the file supersedes."""

    class Meta:
        db_table = "delta_files"
        default_permissions = ()

    def __str__(self) -> str:
        return f"delta of {self.job_id}"


class DeltaRow(models.Model):
    """One row of a delta file, identified by its key (the value by which the partner identifies the contact).

    These rows form the partner's baseline (the keys that it already has). For each key, the baseline uses the latest
    row among the files that may have arrived.
    """

    pk = models.CompositePrimaryKey("file_id", "position")
    file_id = models.BigIntegerField()
    position = models.BigIntegerField()
    contact_id = models.BigIntegerField()
    key_hash = models.BigIntegerField()
    """A hash of the key, used for sorting and lookups because the key itself can be too long to index."""
    row_hash = models.BigIntegerField(null=True)
    """A hash of the row's cells, or None if the row removes a contact from the partner's list."""
    is_addition = models.BooleanField()
    key = models.TextField(db_collation="C")
    """The contact's key exactly as written to the delta file. This is personal data; see `exports_erase_delta_keys`."""

    class Meta:
        db_table = "delta_rows"
        default_permissions = ()
        indexes = (
            models.Index(fields=("key_hash",), name="ix_x_delta_rows_key"),
            models.Index(fields=("contact_id",), name="ix_x_delta_rows_contact"),
        )

    def __str__(self) -> str:
        return f"row {self.position} of delta {self.file_id}"
