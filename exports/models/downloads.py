"""The files that wait to be downloaded, and the record of who downloaded them."""

from datetime import datetime, timedelta
from typing import ClassVar, Final, Self

from django.db import models
from django.db.models.functions import Now
from django.utils import timezone

from exports.models.base import ClockTimestamp, unconstrained_foreign_key
from exports.sql import execute

DOWNLOAD_PERIOD: Final = timedelta(hours=1)
MAX_FILE_MEGABYTES: Final = 50
MAX_FILE_BYTES: Final = MAX_FILE_MEGABYTES * 1024 * 1024


class DeletionCause(models.TextChoices):
    EXPIRY = "Expiry", "Expired"
    ERASURE = "Erasure", "Deleted by an erasure"
    REWIND = "Rewind", "Deleted after a restore or failover"
    RECALL = "Recall", "Recalled"
    SUPERSEDED = "Superseded", "Deleted for a later export"


class StoredFileQuerySet(models.QuerySet["StoredFile"]):
    def with_content(self) -> Self:
        return self.filter(deleted_at=None)

    def never_downloaded(self) -> Self:
        return self.filter(downloads=None)

    def gone_unfetched(self) -> Self:
        """Return the files that were deleted, or have expired, before anyone downloaded them."""
        return self.never_downloaded().filter(models.Q(deleted_at__isnull=False) | models.Q(expires_at__lte=Now()))

    def delete_content(self, cause: DeletionCause) -> None:
        """Delete the content and the keys of these files. Their records stay."""
        if job_ids := list(self.with_content().values_list("job_id", flat=True)):
            execute("SELECT exports_delete_files(%(ids)s::uuid[], %(cause)s)", {"ids": job_ids, "cause": cause.value})


def has_unfetched_file() -> models.Exists:
    """Return a filter for the exports whose stored file nobody has downloaded."""
    return models.Exists(StoredFile.objects.never_downloaded().filter(job=models.OuterRef("id")))


class StoredFile(models.Model):
    """The file of a completed download export. It counts as received only if it has a `Download` (invariant I14)."""

    job = models.OneToOneField(
        "exports.ExportJob", models.DO_NOTHING, primary_key=True, db_constraint=False, related_name="stored_file"
    )
    tenant = unconstrained_foreign_key("exports.Tenant")
    ciphertext = models.BinaryField(null=True)
    """The key of the file's chunks, encrypted like a credential. None once the file is deleted."""
    expires_at = models.DateTimeField()
    deleted_at = models.DateTimeField(null=True)
    deletion_cause = models.TextField(null=True)

    objects: ClassVar = StoredFileQuerySet.as_manager()

    class Meta:
        db_table = "stored_files"
        default_permissions = ()
        indexes = (models.Index(fields=("expires_at",), condition=models.Q(deleted_at=None), name="ix_x_stored_files"),)

    def __str__(self) -> str:
        return f"File of export {self.job_id}"

    @property
    def available_until(self) -> datetime:
        if self.deleted_at is None:
            return self.expires_at
        return min(self.expires_at, self.deleted_at)

    @property
    def ended_by(self) -> DeletionCause | None:
        """Why the file can no longer be downloaded, or None if it still exists and has not expired."""
        if self.deletion_cause and self.available_until < self.expires_at:
            return DeletionCause(self.deletion_cause)
        if self.deleted_at or self.expires_at <= timezone.now():
            return DeletionCause.EXPIRY
        return None


class StoredFileChunk(models.Model):
    """An encrypted part of a stored file. It is in the database because web and worker processes share no disk."""

    pk = models.CompositePrimaryKey("file", "index")
    file = models.ForeignKey(StoredFile, models.DO_NOTHING, related_name="+", db_index=False)
    index = models.IntegerField()
    data = models.BinaryField()

    class Meta:
        db_table = "stored_file_chunks"
        default_permissions = ()

    def __str__(self) -> str:
        return f"Chunk {self.index} of export {self.file_id}"


class Download(models.Model):
    """The record that a file was released to its recipient, committed before the first byte is sent. Append-only."""

    id = models.UUIDField(primary_key=True)
    file = models.ForeignKey(StoredFile, models.DO_NOTHING, related_name="downloads")
    downloaded_by = models.TextField()
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())
    is_presumed = models.BooleanField(db_default=False)
    """Whether this stands for a download whose record a database rewind may have lost."""

    class Meta:
        db_table = "downloads"
        default_permissions = ()
        ordering = ("recorded_at",)

    def __str__(self) -> str:
        return f"Download of export {self.file_id}"
