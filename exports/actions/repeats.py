"""Keeps a person from sending a mailing again without knowing it. See `exports.queries.mailings`."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final
from uuid import UUID

from django.db import transaction

from exports.errors import ExportError
from exports.models import AuditEntry, ExportJob
from exports.queries.mailings import Mailing, Repeat, find_repeats
from exports.sql import execute
from exports.states import Status

REPEAT_CONFIRMED: Final = "Confirmed sending a mailing again"


class RepeatError(ExportError):
    """Another export sends the same people. Nothing was changed."""


@dataclass(frozen=True, slots=True)
class RepeatCheck:
    """The mailing that a person is about to send, and which of its exports they have agreed to repeat.

    Attributes:
        is_accepted: Whether they have agreed to repeat an export. That never covers one that a colleague starts later.
    """

    mailing: Mailing
    actor: str
    reason: str = ""
    is_accepted: Callable[[Repeat], bool] = lambda _repeat: False

    def accepts(self, repeats: Sequence[Repeat]) -> bool:
        return all(map(self.is_accepted, repeats))


def needs_reason(repeats: Sequence[Repeat]) -> bool:
    return any(repeat.job.status == Status.OUTCOME_UNKNOWN for repeat in repeats)


def write_unless_repeated(write: Callable[[], bool], job_id: UUID, check: RepeatCheck | None) -> bool:
    """Run a write that sets the export `job_id` on its way, and return whether it was applied.

    Args:
        check: None for schedules and API clients, which repeat on purpose.

    Raises:
        RepeatError: The person has not agreed to repeat one of the mailing's exports. The write was rolled back.
    """
    if check is None:
        return write()

    with transaction.atomic(durable=True):
        # Of two people who submit at once, the second waits here, and then sees the export of the first.
        lock = {"name": f"exports.mailings:{check.mailing.destination.id}"}
        execute("SELECT pg_advisory_xact_lock(hashtextextended(%(name)s, 0))", lock)
        repeats = find_repeats(check.mailing)

        # The write comes before the verdict, so that a replay or a refusal gets its usual answer.
        if not write():
            return False
        if not check.accepts(repeats) or (needs_reason(repeats) and not check.reason):
            raise RepeatError
        if repeats:
            repeated = ", ".join(str(repeat.job.id) for repeat in repeats)
            detail = f"{check.reason}\nRepeats: {repeated}".strip()
            AuditEntry.objects.record(check.actor, REPEAT_CONFIRMED, ExportJob.objects.get(id=job_id), detail)
    return True
