"""The five tables of the reference, and the history that this project keeps beside them.

All of them are written by the statements of exports/sql and reconciliation/sql alone.
"""

from datetime import datetime
from typing import ClassVar
from uuid import UUID

from django.db import models

from exports.managers import AttemptEventManager, CancellationRequestManager, ExportJobManager, OutboxManager
from exports.models.base import ClockTimestamp, StatementOwned, unconstrained_foreign_key
from exports.states import EventKind, Status


class ExportJob(StatementOwned):
    """One export of one tenant's contacts to one destination.

    Columns, constraints and indexes are the reference's, under its names, created by the first migration;
    created_at is this project's addition. `version` counts the edits of the terms (destination_id);
    `lease_expires_at` makes an attempt eligible for takeover, a committed takeover ends it (I3).
    """

    id = models.UUIDField(primary_key=True)
    tenant = unconstrained_foreign_key("exports.Tenant")
    status = models.TextField(choices=[(s.value, s.value) for s in Status])
    version = models.IntegerField()
    destination = unconstrained_foreign_key("exports.Destination")
    attempt_id = models.UUIDField(null=True)
    attempt_count = models.IntegerField(db_default=0)
    claimed_by = models.TextField(null=True)
    lease_expires_at = models.DateTimeField(null=True)
    stop_request_id = models.UUIDField(null=True)
    cancellation_request_id = models.UUIDField(null=True)
    expected_file_name = models.TextField(null=True)
    expected_file_bytes = models.BigIntegerField(null=True)
    expected_file_sha256 = models.BinaryField(null=True)
    delivery_authorized_at = models.DateTimeField(null=True)
    woken_at = models.DateTimeField()
    failure_reason = models.TextField(null=True)
    delivery_key = models.TextField()
    replaces_job_id = models.UUIDField(null=True)
    created_by = models.TextField()
    replacement_reason = models.TextField(null=True)
    overwrite_agreement_ref = models.TextField(null=True)
    sweep_count = models.IntegerField(db_default=0)
    created_at = models.DateTimeField(db_default=ClockTimestamp())

    # Policy annotations. Only `objects.find_for_policy()` sets them. None means that the related row does not exist.
    web_request_id: str | None
    selection_id: UUID | None
    is_delayed: bool
    delayed_until: datetime | None
    tenant_is_active: bool | None
    destination_is_enabled: bool | None
    contract_id: UUID | None
    hold_reason: str | None

    objects: ClassVar[ExportJobManager["ExportJob"]] = ExportJobManager()

    class Meta:
        db_table = "export_jobs"
        verbose_name = "export"
        # Never changed or deleted as a row; the verbs have a permission each.
        default_permissions = ("add", "view")
        permissions = (
            ("cancel_exportjob", "Can cancel an export"),
            ("change_terms_exportjob", "Can move a queued export to another destination"),
            ("replace_exportjob", "Can decide to deliver again by a replacement"),
            ("reconcile_exportjob", "Can settle an unknown outcome with evidence"),
            ("correct_exportjob", "Can correct a recorded outcome"),
            ("dismiss_exportjob", "Can set a failed export aside"),
        )

    def __str__(self) -> str:
        return str(self.id)

    def get_attempt_id(self) -> UUID:
        """Return the ID of the current attempt. Raise ValueError if the export is not claimed."""
        if self.attempt_id is None:
            raise ValueError(f"Export {self.id} has no current attempt.")
        return self.attempt_id

    @property
    def original_id(self) -> UUID:
        """The ID of the export that this export replaces, or its own ID if it is not a replacement."""
        return self.replaces_job_id or self.id


class Delivery(StatementOwned):
    """A delivery key and the original export that minted it; written once with that export, never changed."""

    pk = models.CompositePrimaryKey("tenant_id", "delivery_key")
    tenant = unconstrained_foreign_key("exports.Tenant")
    delivery_key = models.TextField()
    original_job = unconstrained_foreign_key("exports.ExportJob")

    class Meta:
        db_table = "deliveries"
        verbose_name_plural = "deliveries"

    def __str__(self) -> str:
        return self.delivery_key


class ExportAttemptEvent(StatementOwned):
    """One fact about one attempt: a transition (once per attempt and kind) or a piece of delivery evidence."""

    id = models.BigAutoField(primary_key=True)
    job = unconstrained_foreign_key("exports.ExportJob")
    attempt_id = models.UUIDField()
    kind = models.TextField(choices=[(k.value, k.value) for k in EventKind])
    version = models.IntegerField(null=True)
    worker_id = models.TextField(null=True)
    observed_by = models.TextField(null=True)
    detail = models.TextField(null=True)
    recorded_at = models.DateTimeField()

    objects: ClassVar[AttemptEventManager["ExportAttemptEvent"]] = AttemptEventManager()

    class Meta:
        db_table = "export_attempt_events"
        verbose_name = "attempt event"

    def __str__(self) -> str:
        return f"{self.kind} {self.attempt_id}"


class CancellationRequest(StatementOwned):
    """One click: the client's request id, who, why, what it found and what came of it. Append-only."""

    pk = models.CompositePrimaryKey("tenant_id", "id")
    tenant = unconstrained_foreign_key("exports.Tenant")
    id = models.UUIDField()
    job = unconstrained_foreign_key("exports.ExportJob")
    requested_by = models.TextField()
    reason = models.TextField(null=True)
    outcome = models.TextField()
    found_status = models.TextField()
    found_attempt_id = models.UUIDField(null=True)
    found_attempt_count = models.IntegerField()
    found_delivery_authorized_at = models.DateTimeField(null=True)
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())

    objects: ClassVar[CancellationRequestManager["CancellationRequest"]] = CancellationRequestManager()

    class Meta:
        db_table = "cancellation_requests"
        verbose_name = "cancellation request"

    def __str__(self) -> str:
        return f"{self.outcome} {self.id}"


NO_TENANT = UUID(int=0)
"""The tenant of wake-ups that name none, as the reference's own statements write them."""


class OutboxMessage(StatementOwned):
    """One wake-up for one job, with an id of its own; the dispatcher sets published_at and nothing else.

    The tenant is the job's; it stands here so that one index finds each tenant's oldest wake-up.
    """

    message_id = models.UUIDField(primary_key=True)
    kind = models.TextField()
    job_id = models.UUIDField()
    tenant_id = models.UUIDField(db_default=NO_TENANT)
    created_at = models.DateTimeField()
    published_at = models.DateTimeField(null=True)

    objects: ClassVar[OutboxManager["OutboxMessage"]] = OutboxManager()

    class Meta:
        db_table = "outbox"
        verbose_name = "wake-up"

    def __str__(self) -> str:
        return str(self.message_id)


class CreationRequest(StatementOwned):
    """The first terms asked for under a client's id, so that an honest retry gets the same export.

    `web_request_id` names the web request that asked, as the log lines of the web process do.
    """

    job_id = models.UUIDField(primary_key=True)
    tenant = unconstrained_foreign_key("exports.Tenant")
    requested_by = models.TextField()
    destination = unconstrained_foreign_key("exports.Destination")
    replaces_job_id = models.UUIDField(null=True)
    selection = unconstrained_foreign_key("exports.Selection", null=True)
    not_before = models.DateTimeField(null=True)
    web_request_id = models.TextField(null=True)
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "creation_requests"

    def __str__(self) -> str:
        return str(self.job_id)


class TermsChange(StatementOwned):
    """Who moved a queued export to another destination, and why."""

    id = models.BigAutoField(primary_key=True)
    job = unconstrained_foreign_key("exports.ExportJob")
    version = models.IntegerField()
    from_destination = unconstrained_foreign_key("exports.Destination")
    to_destination = unconstrained_foreign_key("exports.Destination")
    changed_by = models.TextField()
    reason = models.TextField(null=True)
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "terms_changes"
        constraints = (models.UniqueConstraint(fields=("job", "version"), name="uq_terms_changes_job_version"),)

    def __str__(self) -> str:
        return f"{self.job_id} v{self.version}"


class ExportRejection(StatementOwned):
    """Why policy refused an export, for the version it evaluated."""

    id = models.BigAutoField(primary_key=True)
    job = unconstrained_foreign_key("exports.ExportJob")
    version = models.IntegerField()
    reasons = models.JSONField()
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "export_rejections"
        constraints = (models.UniqueConstraint(fields=("job", "version"), name="uq_export_rejections_job_version"),)

    def __str__(self) -> str:
        return f"{self.job_id} v{self.version}"


class ExportedContacts(models.Model):
    """Some of the contacts in an attempt's file, a bit each (exports.files.contact_set); append-only.

    Written before cutoff 2. It counts only together with the attempt's AuthorizedFile.
    """

    pk = models.CompositePrimaryKey("part", "attempt_id")
    part = models.IntegerField()
    attempt_id = models.UUIDField()
    members = models.BinaryField()

    class Meta:
        db_table = "exported_contacts"
        default_permissions = ()

    def __str__(self) -> str:
        return f"{self.attempt_id} {self.part}"


class AuthorizedFile(StatementOwned):
    """How many contacts the file had that cutoff 2 let an attempt deliver; the export's page tells."""

    attempt_id = models.UUIDField(primary_key=True)
    job = unconstrained_foreign_key("exports.ExportJob")
    rows = models.BigIntegerField()
    revision = models.BigIntegerField(db_default=0)
    """The revision of the contact store that the file was built from."""
    counts = models.JSONField(db_default={})
    """The JSON of exports.files.counts.BuildCounts: what the build selected, left out and blanked (I13)."""

    class Meta:
        db_table = "authorized_files"

    def __str__(self) -> str:
        return f"{self.rows} contacts"
