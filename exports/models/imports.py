"""Contact imports and their uploaded files."""

import uuid
from datetime import datetime, timedelta
from typing import Any, Final

from django.contrib.postgres.fields import ArrayField
from django.db import models, transaction

from exports.actor_names import ActorKind
from exports.models.base import ClockTimestamp
from exports.models.feeds import Feed
from exports.models.import_choices import ImportMode, ImportTarget
from exports.models.import_fields import (
    ColumnSummary,
    DataclassListField,
    ImportSettingsField,
    Risk,
    RiskKind,
    RowProblem,
)
from exports.models.lists import IdentifierList
from exports.models.syncs import FileState, Sync, SyncFile
from exports.models.tenants import Tenant


class ImportSource(models.TextChoices):
    CONSOLE = "console", "Upload"
    API = "api", "REST API"
    COMMAND = "command", "Command line"
    SYNC = "sync", "Sync"
    FIELD = "field", "Field change"


class ImportStatus(models.TextChoices):
    """The status of an import. Contacts change only when an import completes."""

    MAPPING = "Mapping", "Needs mapping"
    QUEUED = "Queued", "Queued"
    RUNNING = "Running", "Running"
    WAITING = "Waiting", "Needs confirmation"
    COMPLETED = "Completed", "Completed"
    UNCHANGED = "Unchanged", "No new file"
    FAILED = "Failed", "Failed"
    CANCELED = "Canceled", "Cancelled"


PAUSED_STATUSES: Final = (ImportStatus.MAPPING, ImportStatus.WAITING)
"""The states in which an import needs a user's input."""
ACTIVE_STATUSES: Final = (ImportStatus.QUEUED, ImportStatus.RUNNING)
_IS_UNFINISHED: Final = models.Q(status__in=[status.value for status in (*PAUSED_STATUSES, *ACTIVE_STATUSES)])
IS_UNCONFIRMED: Final = models.Q(status=ImportStatus.WAITING, needs_review=False)
"""Matches waiting imports, except those that a user is in the middle of reviewing."""
RESTART_DELAY: Final = timedelta(seconds=30)
"""How long a sync that was stopped for an erasure stays out of its way."""


class Resolution(models.TextChoices):
    """Why a finished import no longer needs attention. See `exports.imports.state.holds`."""

    NONE = "none"
    SKIPPED = "skipped"
    """It failed, and a user has chosen to go on without its data."""
    MADE_UP_FOR = "made_up_for"
    """It failed, and a later run has brought its data, or has shown that nothing is missing."""
    SEEN = "seen"
    """It carries a warning about its source, which a user has dismissed."""


IS_OPEN_FAILURE: Final = models.Q(status=ImportStatus.FAILED.value, resolution=Resolution.NONE.value)
NEEDS_DECISION: Final = models.Q(status__in=PAUSED_STATUSES) | IS_OPEN_FAILURE


class StallCause(models.TextChoices):
    """Why opt-outs may not be arriving from a source, although none of its imports has failed."""

    NO_CHANGE = "no_change"
    NO_FILE = "no_file"
    OLD_FILES = "old_files"
    OVERWRITTEN = "overwritten"


class ContactImportQuerySet(models.QuerySet["ContactImport"]):
    def with_rows(self) -> ContactImportQuerySet:
        """Return the imports that count at least one row as added, changed, unchanged or deleted."""
        return self.exclude(added=0, changed=0, unchanged=0, deleted=0)

    def with_same_target(self, record: ContactImport) -> ContactImportQuerySet:
        """Return the imports into the same contacts, objections or list as `record`, from any source."""
        return self.filter(tenant_id=record.tenant_id, target=record.target, target_list=record.target_list_id)

    def finish(self, status: ImportStatus, **values: Any) -> bool:
        """Give each unfinished import its final `status`, and delete its file. Return whether there was any."""
        with transaction.atomic(savepoint=False):
            ids = list(self.filter(finished_at=None).select_for_update(no_key=True).values_list("id", flat=True))
            ContactImport.objects.filter(id__in=ids).update(
                status=status, finished_at=ClockTimestamp(), sample=[], **values
            )
            ContactImportChunk.objects.filter(contact_import_id__in=ids).delete()
            if ids and status == ImportStatus.FAILED:
                SyncFile.objects.filter(imports__in=ids).mark(FileState.FAILED)
        return bool(ids)

    def resolve_failures(self, resolution: Resolution) -> None:
        """Record why the failed ones no longer need attention, unless that is known."""
        self.filter(IS_OPEN_FAILURE).update(resolution=resolution)

    def clear_stalls(self) -> None:
        self.filter(stalls_at__isnull=False).update(stalls_at=None, stall_cause="")

    def discard_files(self, reason: str) -> None:
        """Stop the unfinished imports that have read or stored any data, and delete their files.

        A sync that was reading from its source starts again. Any other import fails with `reason`.
        """
        fetching = self.filter(source=ImportSource.SYNC, status=ImportStatus.RUNNING, size=None)
        fetching.update(status=ImportStatus.QUEUED, queued_at=ClockTimestamp() + RESTART_DELAY, rows_read=0, percent=0)
        self.exclude(status=ImportStatus.QUEUED, size=None).finish(ImportStatus.FAILED, detail=reason)


class ContactImport(models.Model):
    """One import of contacts, of the entries of a list, or of objections.

    While the status is `Waiting`, the row counts are only a preview. They are final once the status is
    `Completed`.

    Contact data is kept only in the `sample` field and in `ContactImportChunk` rows. Both are deleted
    when the import finishes.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    tenant = models.ForeignKey(Tenant, on_delete=models.PROTECT, related_name="+", db_index=False)
    source = models.TextField()
    sync = models.ForeignKey(Sync, on_delete=models.SET_NULL, related_name="imports", null=True)
    feed = models.ForeignKey(Feed, on_delete=models.SET_NULL, related_name="imports", null=True)
    """None until its file has been read, while it would start a new feed, and if it has no file."""
    target = models.TextField(default=ImportTarget.CONTACTS.value)
    target_list = models.ForeignKey(IdentifierList, on_delete=models.SET_NULL, related_name="imports", null=True)
    name = models.TextField(default="")
    mode = models.TextField(default=ImportMode.MERGE.value)
    status = models.TextField(default=ImportStatus.QUEUED.value)
    settings = ImportSettingsField(default=dict)
    request_digest = models.TextField(default="")
    """A digest of the API request, or of a file that a command merges. It identifies a repetition."""
    file = models.ForeignKey(SyncFile, on_delete=models.SET_NULL, related_name="imports", null=True)
    size = models.BigIntegerField(null=True)
    """The size of the stored file in bytes, or None if the file was never stored."""
    sample = models.JSONField(default=list)
    """The header and first rows of the imported file, shown on the column mapping page."""
    needs_review = models.BooleanField(default=False)
    """Whether a user must always confirm the import's preview.

    Even if this is False, confirmation may be needed, for example before many contacts are deleted.
    """

    added = models.IntegerField(default=0)
    changed = models.IntegerField(default=0)
    unchanged = models.IntegerField(default=0)
    deleted = models.IntegerField(default=0)
    invalid = models.IntegerField(default=0)
    """The number of imported contacts that have at least one invalid value."""
    skipped = models.IntegerField(default=0)
    """The number of rows that were not imported, including unreadable rows."""
    unreadable = models.IntegerField(default=0)
    kept_newer = models.IntegerField(default=0, db_default=0)
    """The number of contacts that the import would have added, changed or deleted, but for newer data."""
    kept_numbers = ArrayField(models.BigIntegerField(), default=list, db_default=[])
    """The numbers of the first of those contacts."""
    late_opt_outs = models.IntegerField(default=0, db_default=0)
    """The number of contacts for which an opt-out in this import replaces a newer value."""
    late_opt_out_numbers = ArrayField(models.BigIntegerField(), default=list, db_default=[])
    """The numbers of the first of those contacts."""
    kept_opt_outs = models.IntegerField(default=0, db_default=0)
    """The number of contacts that keep an opt-out which this import lacks, because its file cannot end that."""
    kept_opt_out_numbers = ArrayField(models.BigIntegerField(), default=list, db_default=[])
    """The numbers of the first of those contacts."""
    problems = DataclassListField(RowProblem, default=list)
    """The first rows of each kind that were skipped or need a remark."""
    notes = models.JSONField(default=list)
    """Sentences about how the whole file was read, such as which sheet."""
    columns = DataclassListField(ColumnSummary, default=list)
    risks = DataclassListField(Risk, default=list)
    """Why the import needs, or needed, a confirmation."""
    layout = models.TextField(default="")
    """How the file was read, such as "UTF-8, comma"."""
    ignored_columns = models.JSONField(default=list)
    preview_digest = models.TextField(default="")
    """A digest of the contact changes shown in the import's preview.

    If the actual changes turn out to have a different digest, the user must confirm the import again.
    """
    detail = models.TextField(default="")
    """Why the import is waiting, will be tried again, has failed or was cancelled. See also `stall_cause`."""

    attempt_id = models.UUIDField(null=True)
    lease_expires_at = models.DateTimeField(null=True)
    interruptions = models.SmallIntegerField(default=0)
    is_long = models.BooleanField(default=False)
    """Whether the import gave way to short ones, and therefore waits for a thread that may run long ones."""
    rows_read = models.IntegerField(default=0)
    percent = models.SmallIntegerField(default=0)

    created_by = models.TextField()
    created_at = models.DateTimeField(db_default=ClockTimestamp())
    due_at = models.DateTimeField(db_default=ClockTimestamp())
    """Exports that become ready after this time wait for the import. A run that continues another one inherits it."""
    failing_since = models.DateTimeField(null=True)
    """When a scheduled run first tried its source in vain."""
    queued_at = models.DateTimeField(db_default=ClockTimestamp())
    """When the import was last queued: on submission, or after a pause or an interruption. A retry's is ahead."""
    started_at = models.DateTimeField(null=True)
    """When a worker last claimed the import."""
    confirmed_by = models.TextField(default="")
    finished_at = models.DateTimeField(null=True)
    as_of = models.DateTimeField(null=True)
    """When the data was read from its origin, if that is known. See `data_time`."""
    stalls_at = models.DateTimeField(null=True)
    """When its source counts as stalled, unless a later import clears this."""
    stall_cause = models.TextField(default="", db_default="")
    """A `StallCause` if `stalls_at` is set. `detail` explains each cause but NO_CHANGE."""
    resolution = models.TextField(default=Resolution.NONE.value, db_default=Resolution.NONE.value)
    holds_exports = models.GeneratedField(
        expression=(models.Q(source__in=("api", "command")) | models.Q(created_by__startswith="schedule:"))
        & (
            IS_OPEN_FAILURE
            | models.Q(status__in=("Mapping", "Waiting"))
            | (models.Q(status__in=("Queued", "Running")) & ~models.Q(risks=[]))
        ),
        output_field=models.BooleanField(),
        db_persist=True,
    )
    """Whether this is an unattended import that failed, or had to wait and has not completed since.

    The contacts may then lack a withdrawal of consent, so the tenant's exports get a safety finding. An import of a
    list affects only the exports that use the list.
    """

    objects = ContactImportQuerySet.as_manager()

    class Meta:
        db_table = "contact_imports"
        default_permissions = ("view", "add")
        constraints = (
            models.CheckConstraint(
                condition=models.Q(
                    status__in=ImportStatus.values,
                    source__in=ImportSource.values,
                    target__in=ImportTarget.values,
                    mode__in=ImportMode.values,
                ),
                name="ck_contact_imports_choices",
            ),
            models.CheckConstraint(
                condition=(_IS_UNFINISHED & models.Q(finished_at=None))
                | (~_IS_UNFINISHED & models.Q(finished_at__isnull=False)),
                name="ck_contact_imports_finished",
            ),
            models.CheckConstraint(
                condition=models.Q(resolution="none")
                | models.Q(resolution__in=("skipped", "made_up_for"), status="Failed")
                | models.Q(resolution="seen", status__in=("Completed", "Unchanged")),
                name="ck_contact_imports_resolution",
            ),
            models.CheckConstraint(
                condition=models.Q(stalls_at=None, stall_cause="")
                | models.Q(stalls_at__isnull=False, stall_cause__in=StallCause.values),
                name="ck_contact_imports_stall",
            ),
            models.CheckConstraint(
                condition=~models.Q(status="Running") | models.Q(lease_expires_at__isnull=False),
                name="ck_contact_imports_lease",
            ),
            models.CheckConstraint(
                condition=models.Q(source="sync") | (models.Q(sync=None, file=None) & ~models.Q(status="Unchanged")),
                name="ck_contact_imports_sync",
            ),
        )
        indexes = (
            models.Index(fields=("tenant", "created_at"), name="ix_x_contact_imports_tenant"),
            models.Index(fields=("created_at",), name="ix_x_contact_imports_recent"),
            models.Index(fields=("status", "resolution"), name="ix_x_contact_imports_status"),
            models.Index(
                fields=("tenant",), condition=models.Q(holds_exports=True), name="ix_x_contact_imports_holding"
            ),
            models.Index(
                fields=("stalls_at",), condition=models.Q(stalls_at__isnull=False), name="ix_x_contact_imports_stalls"
            ),
        )

    def __str__(self) -> str:
        return f"Import {self.id.hex[:8]}"

    @property
    def names_only_choices(self) -> bool:
        """Whether `settings` have only what a script has given. A preview or a mapping page fills in all the rest."""
        return not (self.needs_review or self.preview_digest)

    @property
    def data_time(self) -> datetime:
        """The time that decides whether the import's data is newer than other data."""
        if self.as_of and self.source in {ImportSource.API, ImportSource.COMMAND}:
            return min(self.as_of, self.created_at)  # The sender's clock may be a little ahead.
        return self.as_of or self.created_at

    @property
    def overwrites_newer(self) -> bool:
        """Whether a user has moved an upload's time to the present. Otherwise, it is never after the arrival."""
        return self.source == ImportSource.CONSOLE and self.data_time > self.created_at

    @property
    def can_be_mapped(self) -> bool:
        has_file = self.size is not None  # unlike a field change, or the recipients of an export
        # Only a question about one column leaves no doubt about the header, and a mapping can settle it.
        is_readable = self.question is None or bool(self.question.column and self.sample)
        return self.status in PAUSED_STATUSES and has_file and is_readable

    @property
    def can_choose_feed(self) -> bool:
        """A sync keeps its feed for good."""
        return self.can_be_mapped and not (self.sync_id and Feed.objects.filter(sync=self.sync_id).exists())

    @property
    def questions(self) -> list[Risk]:
        """The questions about its file that it waits for answers to. It then has no preview."""
        if self.status != ImportStatus.WAITING:
            return []
        return [risk for risk in self.risks if risk.kind is RiskKind.QUESTION]

    @property
    def question(self) -> Risk | None:
        return next(iter(self.questions), None)

    @property
    def needs_decision(self) -> bool:
        """Whether it waits for a user to map, confirm or dismiss it."""
        return self.status in PAUSED_STATUSES or self.is_open_failure

    @property
    def is_unconfirmed(self) -> bool:
        """Whether it waits for confirmation, other than in a review that a user has asked for."""
        return self.status == ImportStatus.WAITING and not self.needs_review

    @property
    def is_open_failure(self) -> bool:
        """Whether it has failed, and has been neither skipped nor made up for."""
        return self.status == ImportStatus.FAILED and self.resolution == Resolution.NONE

    @property
    def is_scheduled(self) -> bool:
        """Whether this is a run of a sync that no user has started."""
        return ActorKind.SCHEDULE.matches(self.created_by)

    @property
    def waited(self) -> timedelta | None:
        """How long the import was in the queue before its last run. None if it is queued, or never was."""
        if self.started_at is None or self.started_at < self.queued_at:
            return None
        return self.started_at - self.queued_at


class ContactImportChunk(models.Model):
    """A chunk of an import's uploaded file.

    It is stored in the database because web and worker processes share no disk.
    """

    pk = models.CompositePrimaryKey("contact_import", "index")
    contact_import = models.ForeignKey(ContactImport, on_delete=models.DO_NOTHING, related_name="+", db_index=False)
    index = models.IntegerField()
    data = models.BinaryField()

    class Meta:
        db_table = "contact_import_chunks"
        default_permissions = ()

    def __str__(self) -> str:
        return f"Chunk {self.index} of {self.contact_import_id}"
