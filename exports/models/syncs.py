"""The syncs that start imports, and the files that they have listed."""

import uuid
from fnmatch import fnmatchcase
from typing import Any, Final

from django.contrib.postgres.fields import ArrayField
from django.db import models

from exports.actor_names import ActorKind
from exports.models.import_choices import ImportMode, ImportTarget
from exports.models.lists import IdentifierList
from exports.models.schedules import Recurring
from exports.models.tenants import Tenant
from exports.purposes import describe_purposes


class DatabaseEngine(models.TextChoices):
    POSTGRESQL = "postgresql", "PostgreSQL"
    MYSQL = "mysql", "MySQL or MariaDB"


HTTPS: Final = "https"
"""The engine of a sync that fetches its file from an address."""


class TlsMode(models.TextChoices):
    """The TLS mode for connecting to the source database of a contact import.

    If the mode cannot be used, the connection fails. It never falls back to a weaker mode.
    """

    VERIFY = "verify", "Encrypt and verify the server's certificate"
    ENCRYPT = "encrypt", "Encrypt without verifying the certificate"
    OFF = "off", "Do not encrypt"


class Sync(Recurring):
    """A source that is imported on a schedule or on demand: a query against a database, or files on a server.

    Attributes:
        engine: A `DatabaseEngine`. For a file sync, a `TransportKind` or HTTPS.
        host: For a file sync, only a description of its `location`. Such a sync does not use the columns from `port`
            to `query`, except `ciphertext`.
        purposes: What the objections in its files cover. Empty means all.
        location: The connection terms that lead to the files' folder, or the `url` and `user` for HTTPS.
        pattern: The names of the files, with shell wildcards.
        is_running_list: Whether each file of a merge repeats the earlier changes.
        stale_after_hours: How long after the last new file a scheduled run may find nothing new unreported.
        listed_at: When a run last listed the files.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    tenant = models.ForeignKey(Tenant, on_delete=models.PROTECT, related_name="+")
    name = models.CharField(max_length=100)
    engine = models.TextField()
    host = models.CharField(max_length=253)
    port = models.PositiveIntegerField()
    database = models.CharField(max_length=128)
    username = models.CharField(max_length=128)
    ciphertext = models.BinaryField()
    tls_mode = models.TextField()
    ca_certificate = models.TextField(blank=True)
    query = models.TextField()
    mode = models.TextField()
    target = models.TextField(default=ImportTarget.CONTACTS.value, db_default=ImportTarget.CONTACTS.value)
    target_list = models.ForeignKey(IdentifierList, on_delete=models.PROTECT, related_name="syncs", null=True)
    purposes = ArrayField(models.TextField(), blank=True, default=list, db_default=[])
    location = models.JSONField(default=dict, db_default={})
    pattern = models.TextField(default="", db_default="")
    stale_after_hours = models.PositiveIntegerField(default=0, db_default=0)
    is_running_list = models.BooleanField(default=False, db_default=False)
    listed_at = models.DateTimeField(null=True)

    class Meta:
        # The first syncs read only databases. Installations rely on both names, for example in custom roles.
        db_table = "database_syncs"
        default_permissions = ()
        permissions = (("change_databasesync", "Can change sync"),)

    def __str__(self) -> str:
        return self.name

    def matches_pattern(self, file_name: str) -> bool:
        return fnmatchcase(file_name.lower(), self.pattern.lower())

    @property
    def changes_contacts(self) -> bool:
        return self.target == ImportTarget.CONTACTS

    @property
    def target_label(self) -> str:
        return f"Objections to {describe_purposes(self.purposes)}" if self.purposes else self.target.capitalize()

    @property
    def fetches_files(self) -> bool:
        return self.engine not in DatabaseEngine.values

    @property
    def repeats_earlier_files(self) -> bool:
        return self.mode == ImportMode.FULL or self.is_running_list

    @property
    def has_fixed_name(self) -> bool:
        """Whether each file overwrites the previous one. An HTTPS sync has no pattern, and so no wildcard."""
        return self.fetches_files and set(self.pattern).isdisjoint("*?[")

    @property
    def actor(self) -> str:
        """The `created_by` of the runs that nobody attends."""
        return ActorKind.SCHEDULE.add_prefix(self.id)


class FileState(models.TextChoices):
    PENDING = "pending"
    WAITING = "waiting", "Needs confirmation"
    FAILED = "failed"
    LOST = "lost"
    IMPORTED = "imported"
    SUPERSEDED = "superseded"
    SKIPPED = "skipped"


OPEN_FILE_STATES: Final = (FileState.PENDING, FileState.WAITING, FileState.FAILED, FileState.LOST)
"""The states of a file whose data is still needed."""
_FILE_TRANSITIONS: Final = {
    FileState.PENDING: OPEN_FILE_STATES,
    FileState.WAITING: OPEN_FILE_STATES,
    FileState.FAILED: (FileState.PENDING, FileState.WAITING),  # A lost file has a failed import too, and stays lost.
    FileState.LOST: OPEN_FILE_STATES,
    FileState.IMPORTED: tuple(FileState),  # A user can import any file with a new mapping.
    FileState.SUPERSEDED: OPEN_FILE_STATES,
    FileState.SKIPPED: OPEN_FILE_STATES,
}
"""For each state of a file, those from which it can be reached."""


class TimeSource(models.TextChoices):
    MODIFICATION = "modification", "Its modification time"
    NAME = "name", "Its name"
    FETCH = "fetch", "When it was fetched"
    EARLIER_VERSION = "earlier_version", "The file that it repairs or repeats"


class SyncFileQuerySet(models.QuerySet["SyncFile"]):
    def mark(self, state: FileState, **values: Any) -> None:
        """Give `state` and `values` to those of the files that can reach that state. Nothing else changes a state.

        `exports.imports.state.sync_files` decides on each change, except that a file fails together with its import.
        """
        self.filter(state__in=_FILE_TRANSITIONS[state]).update(state=state, **values)


class SyncFile(models.Model):
    """One version of a file that a sync has listed. The oldest data sorts first."""

    sync = models.ForeignKey(Sync, on_delete=models.CASCADE, related_name="files", db_index=False)
    name = models.TextField(null=True)
    """NULL if it is unknown, because the file may have come and gone during an outage."""
    version = models.TextField(default="")
    digest = models.TextField(default="")
    """The SHA-256 of its content, once it has been downloaded."""
    state = models.TextField(choices=FileState.choices, default=FileState.PENDING.value)
    data_time = models.DateTimeField()
    time_source = models.TextField(choices=TimeSource.choices)
    """Empty if it was not recorded."""
    listed_at = models.DateTimeField()
    """When a run first saw it, or the version that it repairs."""
    is_listed = models.BooleanField(default=True)
    """Whether it was still on the server when a run last looked."""
    is_too_old = models.BooleanField(default=False, db_default=False)
    """Whether its data was set aside, and its time is no later than that of a file which was imported before."""
    due_at = models.DateTimeField()
    """Exports that become ready after this time wait for it."""

    objects = SyncFileQuerySet.as_manager()

    class Meta:
        db_table = "sync_files"
        default_permissions = ()
        ordering = ("data_time", "id")
        constraints = (
            models.CheckConstraint(condition=models.Q(state__in=FileState.values), name="ck_sync_files_state"),
            models.UniqueConstraint(
                fields=("sync", "name"), condition=models.Q(is_listed=True), name="uq_sync_files_listed"
            ),
        )
        indexes = (
            models.Index(fields=("sync", "name"), name="ix_x_sync_files_name"),
            models.Index(fields=("sync", "state", "data_time"), name="ix_x_sync_files_state"),
        )

    def __str__(self) -> str:
        return self.name or "Unknown files"
