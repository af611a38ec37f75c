"""Holds that people decide about: pause a destination or tenant, stop everything, and end a hold (I5).

What a hold kept waiting is woken within seconds of its end.
"""

from __future__ import annotations

from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING

from exports.failpoints import failpoint
from exports.models import ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.states import HoldCause, Status

if TYPE_CHECKING:
    from uuid import UUID


ENDED_BY_PEOPLE = frozenset({HoldCause.PAUSED, HoldCause.FROZEN, HoldCause.GUARD, HoldCause.UNREACHABLE})
"""A full destination is not emptied by a decision: the system would find it full again."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Pause:
    """One person's wish; `id` is their request id and becomes the hold's. With no scope: the freeze."""

    id: UUID
    created_by: str
    reason: str
    tenant_id: UUID | None = None
    destination_id: UUID | None = None

    @property
    def cause(self) -> HoldCause:
        """What the hold is recorded as."""
        everything = self.tenant_id is None and self.destination_id is None
        return HoldCause.FROZEN if everything else HoldCause.PAUSED


@dataclass(frozen=True, slots=True)
class HoldOpened:
    """The hold is on record, by this request or an earlier sending of it; it may have ended since."""

    hold: Hold


@dataclass(frozen=True, slots=True)
class IdReused:
    """The id belongs to another hold; nothing was written."""


def open_hold(pause: Pause) -> HoldOpened | IdReused:
    """Open a person's hold, once; the caller has checked who they are and that the scope is theirs.

    Database errors pass through: sent again under the same id, the wish is still one hold.
    """
    wanted = asdict(pause) | {"cause": pause.cause.value}
    hold, _ = Hold.objects.get_or_create(id=pause.id, defaults=wanted)
    failpoint("hold.open.after")
    same = all(getattr(hold, name) == value for name, value in wanted.items() if name != "reason")
    return HoldOpened(hold) if same else IdReused()


@dataclass(frozen=True, slots=True, kw_only=True)
class Ending:
    """One person's decision about one hold."""

    hold_id: UUID
    ended_by: str
    reason: str


@dataclass(frozen=True, slots=True)
class HoldEnded:
    """It has ended by this decision; what it held is woken within seconds."""

    hold: Hold


@dataclass(frozen=True, slots=True)
class EndedBefore:
    """It had ended; `hold` says when, by whom and why."""

    hold: Hold


@dataclass(frozen=True, slots=True)
class NotByPeople:
    """There is no such hold, or it is one that only the system ends; nothing was written."""


def end_hold(ending: Ending) -> HoldEnded | EndedBefore | NotByPeople:
    """End an open hold; the caller has checked that this person may. Database errors pass through."""
    holds = Hold.objects.filter(id=ending.hold_id, cause__in=ENDED_BY_PEOPLE)
    ending_values = {"ended_by": ending.ended_by, "ended_reason": ending.reason}
    holds.filter(ended_at=None).update(ended_at=ClockTimestamp(), **ending_values)
    failpoint("hold.end.after")
    now = holds.first()
    if now is None:
        return NotByPeople()
    mine = (now.ended_by, now.ended_reason) == (ending.ended_by, ending.reason)
    return HoldEnded(now) if mine else EndedBefore(now)


def send_now(job: ExportJob, requested_by: str) -> bool:
    """End a queued export's wait for its start time, and return whether it was waiting. Other holds still apply."""
    if job.status != Status.QUEUED:
        return False
    delay = Hold.objects.filter(job_id=job.id, cause=HoldCause.DELAYED, ended_at=None)
    return bool(delay.update(ended_at=ClockTimestamp(), ended_by=requested_by, ended_reason="Send now."))


def has_skipped_delay(job: ExportJob, requested_by: str) -> bool:
    """Return whether an earlier `send_now()` by this actor ended the export's wait."""
    return Hold.objects.filter(job_id=job.id, cause=HoldCause.DELAYED, ended_by=requested_by).exists()
