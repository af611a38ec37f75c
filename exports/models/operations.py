"""Operational state: holds, attempt progress and process heartbeats."""

import uuid
from typing import ClassVar, Self

from django.db import models

from exports.managers import HoldManager
from exports.models.base import ClockTimestamp, unconstrained_foreign_key
from exports.states import AUTOMATIC_HOLDS, HoldCause


class Hold(models.Model):
    """A recorded reason why queued exports wait (invariant I5).

    A hold applies to an export, a destination or a tenant, or to all exports if none of these is set. The hold expires
    at `until`. After the hold ends, the exports that it held are woken, and `released_at` is set when all wake-ups have
    been written.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    tenant = models.ForeignKey("exports.Tenant", on_delete=models.PROTECT, null=True, blank=True)
    destination = models.ForeignKey("exports.Destination", on_delete=models.PROTECT, null=True, blank=True)
    job_id = models.UUIDField(null=True, blank=True)
    version = models.IntegerField(null=True, blank=True)
    cause = models.TextField(choices=[(c.value, c.value) for c in HoldCause], default=HoldCause.PAUSED.value)
    reason = models.TextField()
    has_new_host_key = models.BooleanField(default=False, db_default=False, editable=False)
    """For an UNREACHABLE hold, whether the server presents a host key that the contract does not list."""
    findings = models.JSONField(default=list, db_default=[], editable=False)
    """For a `GUARD` hold, the failed safety checks, each as the JSON of `exports.files.safety.Finding`.

    `reason` contains only their description.
    """
    created_by = models.TextField()
    created_at = models.DateTimeField(db_default=ClockTimestamp())
    until = models.DateTimeField(null=True, blank=True)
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
    started_at = models.DateTimeField(db_default=ClockTimestamp())
    seen_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "process_heartbeats"

    def __str__(self) -> str:
        return self.process_id
