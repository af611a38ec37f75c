"""Operational state: holds, attempt progress, process heartbeats and background jobs."""

import uuid
from typing import ClassVar, Self

from django.db import models

from exports.choices import AUTOMATIC_HOLDS, HoldCause
from exports.managers import HoldManager
from exports.models.base import ClockTimestamp, unconstrained_foreign_key


class Hold(models.Model):
    """A recorded reason why queued exports must wait (invariant I5).

    A hold applies to one export (`job_id`), one `destination` or one `tenant`. If none of these fields is
    set, the hold applies to all exports. The `until` field is the time at which the hold expires.

    After the hold ends, a wake-up message is written for each export that was waiting. `released_at` is set
    once all of these messages have been written.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    tenant = models.ForeignKey("exports.Tenant", on_delete=models.PROTECT, null=True, blank=True)
    destination = models.ForeignKey("exports.Destination", on_delete=models.PROTECT, null=True, blank=True)
    job_id = models.UUIDField(null=True, blank=True)
    version = models.IntegerField(null=True, blank=True)
    cause = models.TextField(
        choices=[(choice.value, choice.value) for choice in HoldCause], default=HoldCause.PAUSED.value
    )
    reason = models.TextField()
    has_new_identity = models.BooleanField(
        default=False, db_default=False, editable=False, db_column="has_new_host_key"
    )
    """Whether an `Unreachable` partner's server presented an identity that its contract does not pin."""
    is_outage = models.BooleanField(default=False, db_default=False, editable=False)
    """Whether an `Unreachable` partner's server did not respond at all."""
    findings = models.JSONField(default=list, db_default=[], editable=False)
    """The results of the failed safety checks on an export's file.

    This field is set only for holds whose cause is `GUARD`. Each item is an
    `exports.files.safety.Finding` as JSON. The `reason` field contains only a text description.
    The field is emptied if the hold ends without a user's release.
    """
    created_by = models.TextField()
    created_at = models.DateTimeField(db_default=ClockTimestamp())
    until = models.DateTimeField(null=True, blank=True)
    retry_at = models.DateTimeField(null=True, blank=True, editable=False)
    """When the server of an `Unreachable` hold is polled next, or a `Guard` or `Sources` hold is checked again."""
    manual_reason = models.TextField(default="", db_default="", editable=False)
    """Why a `Guard` hold no longer ends by itself, or empty if it does."""
    ended_at = models.DateTimeField(null=True, blank=True)
    ended_by = models.TextField(null=True, blank=True)
    ended_reason = models.TextField(null=True, blank=True)
    released_at = models.DateTimeField(null=True, blank=True)

    objects: ClassVar[HoldManager[Self]] = HoldManager()

    class Meta:
        db_table = "holds"
        permissions = (("release_guard", "Can release an export held by a safety check"),)
        indexes = (
            models.Index(
                fields=("destination", "tenant", "job_id"), name="ix_x_holds_open", condition=models.Q(ended_at=None)
            ),
            models.Index(fields=("created_at",), name="ix_x_holds_unreleased", condition=models.Q(released_at=None)),
            models.Index(fields=("job_id", "version"), name="ix_x_holds_job", condition=models.Q(job_id__isnull=False)),
        )
        constraints = (
            # Concurrent workers that detect the same condition share one hold.
            models.UniqueConstraint(
                fields=("destination", "cause"),
                condition=models.Q(ended_at=None, cause__in=sorted(cause.value for cause in AUTOMATIC_HOLDS)),
                name="uq_holds_automatic",
            ),
        )

    def __str__(self) -> str:
        return self.reason

    @property
    def changed_identity(self) -> str:
        """The transport's word for what has changed if the server has a new identity, or else an empty string."""
        if not self.has_new_identity or self.destination is None:
            return ""
        return self.destination.traits.identity


class ExportProblem(models.Model):
    """The last exception that kept an export from being claimed or taken over.

    It is out of date once the export's `status` or `attempt_count` differs.
    """

    job = models.OneToOneField(
        "exports.ExportJob", models.DO_NOTHING, primary_key=True, db_constraint=False, related_name="+"
    )
    status = models.TextField()
    attempt_count = models.IntegerField()
    error_type = models.TextField()
    """Only the type is kept, because the message could contain contact data."""

    class Meta:
        db_table = "export_problems"
        default_permissions = ()

    def __str__(self) -> str:
        return self.error_type


class AttemptProgress(models.Model):
    """The progress of a running attempt. The table is unlogged, so a database crash empties it.

    `phase_seconds` is the elapsed time of the current phase, measured by the worker.
    """

    attempt_id = models.UUIDField(primary_key=True)
    job = unconstrained_foreign_key("exports.ExportJob")
    phase = models.TextField()
    rows_done = models.BigIntegerField(null=True)
    bytes_done = models.BigIntegerField(null=True)
    bytes_total = models.BigIntegerField(null=True)
    phase_seconds = models.FloatField(default=0.0)
    updated_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "attempt_progress"

    def __str__(self) -> str:
        return f"{self.phase} {self.attempt_id}"


class ProcessHeartbeat(models.Model):
    """The latest heartbeat of a process. Each process upserts its own row."""

    process_id = models.TextField(primary_key=True)
    role = models.TextField()
    label = models.TextField(db_default="")
    """The name of a Celery worker, such as "imports". Its ID names only its database role, which others share."""
    started_at = models.DateTimeField(db_default=ClockTimestamp())
    """Since when the heartbeats have come without an outage."""
    seen_at = models.DateTimeField(db_default=ClockTimestamp())
    problem = models.TextField(default="", db_default="")
    """Why the process cannot take work, such as a full disk."""

    class Meta:
        db_table = "process_heartbeats"

    def __str__(self) -> str:
        return self.process_id


class BackgroundJob(models.Model):
    """The state of a background job or of a partner's poll. Only the job runner writes it."""

    name = models.TextField(primary_key=True)
    role = models.TextField(db_default=models.Func(template="CURRENT_USER", output_field=models.TextField()))
    running_in = models.TextField(null=True)
    """The process that holds the job's lock. The lock is void if that process has no recent heartbeat."""
    started_at = models.DateTimeField(null=True)
    succeeded_at = models.DateTimeField(null=True)
    problem = models.TextField(db_default="")
    """The type of the exception that ended the last run, or an empty string."""
    last_action = models.TextField(db_default="")
    """What the job did when it last found work, as a sentence for the Health page."""
    acted_at = models.DateTimeField(null=True)

    class Meta:
        db_table = "background_jobs"

    def __str__(self) -> str:
        return self.name
