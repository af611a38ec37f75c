"""Actions that let a user create or end a hold (invariant I5).

A user can pause a destination, pause a tenant, or freeze all exports. When a hold ends, wake-up
messages for the affected exports are sent within seconds.
"""

from dataclasses import asdict, dataclass
from uuid import UUID

from exports.actions.repeats import RepeatCheck, write_unless_repeated
from exports.choices import HoldCause
from exports.models import ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.states import Status
from exports.support.failpoints import failpoint

MANUALLY_ENDED_CAUSES = frozenset({HoldCause.PAUSED, HoldCause.FROZEN, HoldCause.GUARD, HoldCause.UNREACHABLE})
"""The kinds of hold that a user can end manually.

`Full` (the partner is at capacity), for example, is excluded because the system would recreate such a hold
immediately.
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class PauseRequest:
    """A request to pause exports for a tenant, a destination or the whole installation.

    The request creates a hold with the given `id`. Omit both `tenant_id` and `destination_id` to pause all
    exports (a freeze).
    """

    id: UUID
    created_by: str
    reason: str
    tenant_id: UUID | None = None
    destination_id: UUID | None = None

    @property
    def cause(self) -> HoldCause:
        """The hold's cause: `FROZEN` if the hold applies to all exports, otherwise `PAUSED`."""
        if self.tenant_id is None and self.destination_id is None:
            return HoldCause.FROZEN
        return HoldCause.PAUSED


@dataclass(frozen=True, slots=True)
class HoldOpened:
    """Returned when `open_hold()` succeeds.

    If the request is a duplicate, `hold` is the hold that the first request created. That hold may
    already have ended.
    """

    hold: Hold


@dataclass(frozen=True, slots=True)
class IdReused:
    """Returned when the requested ID already belongs to a different hold. Nothing was written."""


def open_hold(pause: PauseRequest) -> HoldOpened | IdReused:
    """Pause exports by creating a hold.

    The caller must check that the user has the required permission and can access the tenant.

    Database errors propagate to the caller. Repeated calls with the same ID create at most one hold.
    """
    values = asdict(pause) | {"cause": pause.cause.value}
    hold, _ = Hold.objects.get_or_create(id=pause.id, defaults=values)
    failpoint("hold.open.after")

    # The reason is not compared: a retry keeps the first one.
    del values["reason"]
    for name, value in values.items():
        if getattr(hold, name) != value:
            return IdReused()
    return HoldOpened(hold)


@dataclass(frozen=True, slots=True, kw_only=True)
class EndHoldRequest:
    hold_id: UUID
    ended_by: str
    reason: str
    repeat_check: RepeatCheck | None = None
    """For a hold on one export; see `write_unless_repeated()`."""


@dataclass(frozen=True, slots=True)
class HoldEnded:
    hold: Hold


@dataclass(frozen=True, slots=True)
class AlreadyEnded:
    hold: Hold


@dataclass(frozen=True, slots=True)
class NotEndable:
    """Returned when the hold does not exist or cannot be ended manually. Nothing was written."""


def end_hold(request: EndHoldRequest) -> HoldEnded | AlreadyEnded | NotEndable:
    """End a hold. Idempotent.

    The caller must check that the user has the required permission and can access the tenant.
    """
    holds = Hold.objects.filter(id=request.hold_id, cause__in=MANUALLY_ENDED_CAUSES)
    hold = holds.first()
    if hold is None:
        return NotEndable()

    def end() -> bool:
        active = holds.filter(ended_at=None)
        return active.update(ended_at=ClockTimestamp(), ended_by=request.ended_by, ended_reason=request.reason) > 0

    if hold.job_id is None:
        end()
    else:
        write_unless_repeated(end, hold.job_id, request.repeat_check)
    failpoint("hold.end.after")

    # The row decides, not the UPDATE, so that a repeated request succeeds too.
    hold = holds.get()
    if (hold.ended_by, hold.ended_reason) == (request.ended_by, request.reason):
        return HoldEnded(hold)
    return AlreadyEnded(hold)


def send_now(job: ExportJob, requested_by: str) -> bool:
    """Let a delayed export start now instead of at its planned start time.

    Any other holds on the export still apply. Return whether the export was waiting for its start time.
    """
    if job.status != Status.QUEUED:
        return False
    delay = Hold.objects.filter(job_id=job.id, cause=HoldCause.DELAYED, ended_at=None)
    return bool(delay.update(ended_at=ClockTimestamp(), ended_by=requested_by, ended_reason="Send now."))


def has_skipped_delay(job: ExportJob, requested_by: str) -> bool:
    """Return whether `requested_by` has already skipped the export's start delay with `send_now()`."""
    return Hold.objects.filter(job_id=job.id, cause=HoldCause.DELAYED, ended_by=requested_by).exists()
