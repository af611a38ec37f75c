"""Base classes for the Python models that predict how the SQL statements behave.

Each model specifies a statement's transitions, conditions and locks independently of the SQL. The interleaving tests
compare the real statements with these models.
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
"""The result code of an SQL statement that violates a unique constraint."""
SEEN = "Seen"
MISSING = "Missing"


class Mode(Enum):
    """The mode in which a modeled transaction holds or requests a database lock."""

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
    """A modeled PostgreSQL lock: a row lock, a lock on an index entry, or an advisory lock."""

    resource: str
    mode: Mode
    is_certain: bool = True
    """True if the SQL statement always takes this lock, and False if the query plan determines whether it does."""


@dataclass(frozen=True, slots=True)
class Call:
    """The arguments of a modeled SQL statement. Rows are identified by readable names instead of UUIDs."""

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
    """Whether the SQL statement `wake_waiting` may wake any waiting export of the destination.

    If False, the statement may wake only the export that `target` identifies.
    """
    evidence: str = "seen"
    deadline_seconds: float = 1e9
    """The time limit for publishing a file, measured from when the delivery is authorized.

    The default is large because the exports in the test data were authorized days ago.
    """
    evidence_count: int = 0
    """The number of evidence records on which the caller based its decision about the export's outcome."""
    allow_same_user: bool = False
    outcome: str = ""
    found: tuple[Any, ...] = ()


@dataclass(frozen=True, slots=True)
class View:
    """A snapshot of the simulated database, as seen by one SQL statement.

    `rows` contains the visible rows. `held` contains the names of the rows that are locked by other
    transactions.
    """

    rows: Mapping[str, Any]
    held: frozenset[str] = frozenset()

    def job(self, name: str) -> Job:
        """Return the row of an export."""
        row: Job = self.rows[name]
        return row


Change = dict[str, Any]
"""The simulated rows that are changed or locked by an SQL statement, keyed by row name."""


class StatementModel(Protocol):
    """The interface for predicting which locks an SQL statement takes and what it returns."""

    @property
    def role(self) -> Role:
        """The database role that runs the statement."""

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Return the locks that the SQL statement requests, in the order in which it requests them.

        `view` contains the rows that are visible when the statement starts.
        """

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Return the SQL statement's result code and the rows that the statement changes or locks."""


@dataclass(frozen=True)
class Rule:
    """A Python model of an SQL statement that updates one export if certain conditions are met.

    It predicts the statement's result and the locks that the statement takes.
    """

    role: Role
    transitions: frozenset[tuple[Status, Status]]
    conditions: tuple[Callable[[Job, Call, View], bool], ...] = ()
    sets: Callable[[Job, Call], Job] = lambda job, _: job
    caller_chooses_status: bool = False
    """Whether the export's new status is a parameter of the SQL statement."""
    locked_conditions: tuple[Callable[[Job, Call, View], bool], ...] | None = None
    """The conditions that the SQL statement checks after it locks the export's row.

    None if the statement does not lock the row by ID before its UPDATE.
    """

    def target(self, job: Job, call: Call) -> Status | None:
        """Return the status that the SQL statement would give the export, or None if no transition applies."""
        found = {
            to
            for origin, to in self.transitions
            if origin is job.status and (not self.caller_chooses_status or to is call.to)
        }
        return found.pop() if len(found) == 1 else None

    def allows(self, job: Job, call: Call, view: View) -> bool:
        """Return whether the export meets all of the SQL statement's conditions."""
        return self.matches(job, call, view) and all(
            condition(job, call, view) for condition in self.locked_conditions or ()
        )

    def matches(self, job: Job, call: Call, view: View) -> bool:
        """Return whether the export meets the conditions that the statement checks before locking the row."""
        return self.target(job, call) is not None and all(condition(job, call, view) for condition in self.conditions)

    def required_locks(self, view: View, call: Call) -> list[Lock]:
        """Return the locks that the SQL statement requests, in the order in which it requests them.

        `view` contains the rows that are visible when the statement starts.
        """
        is_match = self.matches(view.job(call.target), call, view)
        is_theirs = call.tenant != OURS  # another tenant's row is never locked
        locks_by_id = self.locked_conditions is not None and not is_theirs
        return [Lock(call.target, Mode.CHANGE, is_match)] if is_match or locks_by_id else []

    def apply(self, view: View, call: Call) -> tuple[str, Change]:
        """Return the SQL statement's result code and the rows that the statement changes."""
        job = view.job(call.target)
        if not self.allows(job, call, view):
            return REFUSED, {}
        to = self.target(job, call)
        assert to is not None
        moved = self.sets(replace(job, status=to), call)
        if (
            moved.blocks_replacement
            and not job.blocks_replacement
            and find_active_replacement(view, moved.original) is not None
        ):
            return TAKEN, {}
        return APPLIED, {job.name: moved}


def evidence_of(view: View, attempt: str) -> int:
    """Return the number of evidence records for an export attempt."""
    return sum(name.startswith(f"evidence of {attempt}:") for name in view.rows)


def publishing_of(attempt: str) -> str:
    """Return the label that the in-memory model uses for an attempt's `AboutToPublish` record."""
    return f"publishing of {attempt}"


def find_active_replacement(view: View, original: str | None) -> str | None:
    """Return the name of the active export that replaces `original`, or None."""
    jobs = (row for row in view.rows.values() if isinstance(row, Job))
    return next((job.name for job in jobs if job.original == original and job.blocks_replacement), None)
