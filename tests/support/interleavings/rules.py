"""The building blocks of the statement model.

The model specifies each statement's transitions, conditions and locks independently of its SQL. The interleaving tests
compare the real statements with it.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from enum import Enum
from typing import Any, Protocol

from exports.states import FailureReason, Role, Status
from tests.support.interleavings.exports import BERT, OURS, Job

APPLIED = "Applied"
REFUSED = "Refused"
TAKEN = "Taken"
"""The result code for a unique violation."""
SEEN = "Seen"
MISSING = "Missing"


class Mode(Enum):
    """A lock mode."""

    KEY_SHARE = "FOR KEY SHARE"
    SHARE = "FOR SHARE"
    CHANGE = "FOR NO KEY UPDATE"
    INSERT = "an entry in a unique index"


_COMPATIBLE = {(Mode.KEY_SHARE, Mode.KEY_SHARE), (Mode.KEY_SHARE, Mode.SHARE), (Mode.KEY_SHARE, Mode.CHANGE)}
_COMPATIBLE |= {(Mode.SHARE, Mode.SHARE)}


def conflict(one: Mode, other: Mode) -> bool:
    """Return whether two lock modes conflict."""
    return (one, other) not in _COMPATIBLE and (other, one) not in _COMPATIBLE


@dataclass(frozen=True, slots=True)
class Lock:
    """A lock on a row, an index entry or an advisory key."""

    resource: str
    mode: Mode
    is_certain: bool = True
    """False if the query plan determines whether the lock is taken."""


@dataclass(frozen=True, slots=True)
class Call:
    """The arguments of a statement, with names in place of IDs."""

    target: str
    attempt: str = ""
    tenant: str = OURS
    version: int = 1
    to: Status = Status.COMPLETED
    recorded: Status = Status.COMPLETED
    reason: FailureReason | None = None
    destination: str = "second"
    person: str = BERT
    request: str = ""
    new: str = ""
    key: str = "key"
    message: str = ""
    anyone: bool = False
    """Whether wake_waiting targets any export of the destination instead of `target`."""
    evidence: str = "seen"
    deadline_seconds: float = 1e9
    """The publishing deadline. The default is large because initial states were authorized days ago."""
    evidence_count: int = 0
    """The number of evidence records that the caller evaluated."""
    allow_same_person: bool = False
    outcome: str = ""
    found: tuple[Any, ...] = ()


@dataclass(frozen=True, slots=True)
class View:
    """The rows visible to a statement, and the names of those that other transactions have locked."""

    rows: Mapping[str, Any]
    held: frozenset[str] = frozenset()

    def job(self, name: str) -> Job:
        """Return the row of an export."""
        row: Job = self.rows[name]
        return row


Change = dict[str, Any]
"""The rows that a statement changed or locked, by name."""


class StatementModel(Protocol):
    """The interface of a statement's model."""

    @property
    def role(self) -> Role:
        """The database role that runs the statement."""

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Return the locks that the statement requests, in order, given the rows at its start."""

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Return the statement's result code, and the rows that it changes or locks."""


@dataclass(frozen=True)
class Rule:
    """The model of a statement that conditionally updates one export."""

    role: Role
    transitions: frozenset[tuple[Status, Status]]
    conditions: tuple[Callable[[Job, Call, View], bool], ...] = ()
    sets: Callable[[Job, Call], Job] = lambda job, _: job
    caller_chooses_status: bool = False
    """Whether the caller chooses the target status."""
    locked_conditions: tuple[Callable[[Job, Call, View], bool], ...] | None = None
    """The conditions checked after locking the row by ID. None if the statement locks only rows that it changes."""

    def target(self, job: Job, call: Call) -> Status | None:
        """Return the job's status after the statement, or None if no transition applies."""
        found = {
            to
            for origin, to in self.transitions
            if origin is job.status and (not self.caller_chooses_status or to is call.to)
        }
        return found.pop() if len(found) == 1 else None

    def allows(self, job: Job, call: Call, view: View) -> bool:
        """Return whether all of the statement's conditions hold."""
        return self.matches(job, call, view) and all(
            condition(job, call, view) for condition in self.locked_conditions or ()
        )

    def matches(self, job: Job, call: Call, view: View) -> bool:
        """Return whether the conditions that are checked before locking hold."""
        return self.target(job, call) is not None and all(condition(job, call, view) for condition in self.conditions)

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Return the locks that the statement requests, given the rows at its start."""
        is_match = self.matches(view.job(call.target), call, view)
        is_theirs = call.tenant != OURS  # another tenant's row is never locked
        locks_by_id = self.locked_conditions is not None and not is_theirs
        return [Lock(call.target, Mode.CHANGE, is_match)] if is_match or locks_by_id else []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Return the statement's result code and the changed rows."""
        job = view.job(call.target)
        if not self.allows(job, call, view):
            return REFUSED, {}
        to = self.target(job, call)
        assert to is not None
        moved = self.sets(replace(job, status=to), call)
        if moved.blocks_replacement and not job.blocks_replacement and slot_holder(view, moved.original) is not None:
            return TAKEN, {}
        return APPLIED, {job.name: moved}


def evidence_of(view: View, attempt: str) -> int:
    """Return how many pieces of evidence an attempt has."""
    return sum(name.startswith(f"evidence of {attempt}:") for name in view.rows)


def publishing_of(attempt: str) -> str:
    """Return the model's row name for an attempt's intent to publish."""
    return f"publishing of {attempt}"


def slot_holder(view: View, original: str | None) -> str | None:
    """Return the name of the active replacement of `original`, if there is one."""
    jobs = (row for row in view.rows.values() if isinstance(row, Job))
    return next((job.name for job in jobs if job.original == original and job.blocks_replacement), None)
