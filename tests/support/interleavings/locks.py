"""A model of PostgreSQL's row locks and row visibility under READ COMMITTED.

The model steps through the SQL statements of concurrent transactions in a given order. It predicts which
statements wait for a lock, what each statement returns, and which rows are committed.
"""

from dataclasses import dataclass, field, replace
from typing import Any

from tests.support.interleavings.actions import StatementCall
from tests.support.interleavings.exports import Job, Lease
from tests.support.interleavings.rules import TAKEN, Change, Lock, Mode, View, conflict
from tests.support.interleavings.statement_models import MODELS, slot_of


@dataclass
class Transaction:
    """A modeled transaction: its uncommitted changes, held locks and requested locks."""

    changes: Change = field(default_factory=dict)
    locks: list[Lock] = field(default_factory=list)
    required_locks: list[Lock] = field(default_factory=list)
    snapshot: Change = field(default_factory=dict)
    """The rows that were already committed when this transaction's current SQL statement started."""

    @property
    def affects_others(self) -> bool:
        """Whether the transaction has changes or locks that can affect other sessions."""
        return bool(self.changes or self.locks)

    def release(self) -> Change:
        """Release all locks and return the transaction's changes."""
        changes = self.changes
        self.changes = {}
        self.locks = []
        self.required_locks = []
        return changes


class Transactions:
    """An in-memory model of the database: its committed rows and open transactions.

    Two instances with the same state have the same `str()`.
    """

    def __init__(self, rows: dict[str, Any], names: list[str]) -> None:
        self.committed = rows
        self.open = {name: Transaction() for name in names}

    def __str__(self) -> str:
        return f"{self.committed} {self.open}"

    def start(self, name: str, step: StatementCall) -> None:
        """Simulate the start of an SQL statement: record which rows it can see and which locks it needs."""
        mine = self.open[name]
        mine.snapshot = self.committed
        mine.required_locks = MODELS[step.statement].required_locks(self._view(name), step.call)

    def waits_for(self, name: str, step: StatementCall, *, certain_only: bool = True) -> set[str]:
        """Return the names of the simulated sessions that block the given session.

        A session acquires its locks in order, and stops at the first conflict.

        Some PostgreSQL locks depend on the query plan. If `certain_only` is True, conflicts that
        involve those locks are ignored.
        """
        mine = self.open[name]
        for wanted in mine.required_locks:
            if wanted is not mine.required_locks[0] and wanted not in MODELS[step.statement].required_locks(
                self._view(name), step.call
            ):
                continue  # no longer needed after waiting for the first lock
            holders = {other for other in self.open if other != name and _holds(self.open[other], wanted, certain_only)}
            if holders and (wanted.is_certain or not certain_only):
                return holders
            if wanted not in mine.locks:
                mine.locks.append(wanted)
        return set()

    def complete(self, name: str, step: StatementCall) -> str:
        """Finish a simulated SQL statement after it has acquired all its locks.

        Update the in-memory model, and return the result code that is expected from the real database.
        """
        mine = self.open[name]
        view = self._view(name)
        code, changes = MODELS[step.statement].apply(view, step.call)
        mine.required_locks = []
        mine.snapshot = {}
        if code == TAKEN:
            mine.release()  # an error releases locks immediately, before the rollback
        for row, after in changes.items():
            mine.locks += _locks_of_change(row, view.rows.get(row), after)
        mine.changes |= changes
        return code

    def end_transaction(self, name: str, *, commit: bool) -> None:
        """Commit or roll back the simulated transaction of the session called `name`."""
        changes = self.open[name].release()
        if commit:
            self.committed = self.committed | changes

    def expire(self) -> None:
        """Change every modeled lease that is about to expire (`Lease.EXPIRING`) to `Lease.EXPIRED`."""
        expiring = {
            name: replace(row, lease=Lease.EXPIRED)
            for name, row in self.committed.items()
            if isinstance(row, Job) and row.lease is Lease.EXPIRING
        }
        self.committed = self.committed | expiring

    def _view(self, name: str) -> View:
        others = [transaction for other, transaction in self.open.items() if other != name]
        held = {lock.resource for each in others for lock in each.locks if conflict(lock.mode, Mode.CHANGE)}
        return View(self.committed | self.open[name].changes, frozenset(held))


def _holds(transaction: Transaction, wanted: Lock, certain_only: bool) -> bool:  # noqa: FBT001 - passed through from the caller
    held = [lock for lock in transaction.locks if lock.is_certain or not certain_only]
    return any(lock.resource == wanted.resource and conflict(lock.mode, wanted.mode) for lock in held)


def _locks_of_change(name: str, before: Any, after: Any) -> list[Lock]:
    locks = [Lock(name, Mode.CHANGE)]
    if (
        isinstance(after, Job)
        and after is not before
        and (after.blocks_replacement or (before and before.blocks_replacement))
    ):
        locks.append(Lock(slot_of(after.original), Mode.INSERT))
    return locks
