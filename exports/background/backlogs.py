"""Backlogs, leases and retry delays for background work that uses a database table as its queue.

A worker claims a row in a short transaction, and then works without holding a lock. If the worker dies,
the lease expires and another worker claims the row. The work must therefore be idempotent.

Export attempts use a separate protocol, which is stricter.
"""

import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, Final

from django.db import transaction
from django.db.models import Min, Model, Q, QuerySet
from django.db.models.expressions import Combinable
from django.db.models.lookups import LessThanOrEqual

from exports.models.base import ClockTimestamp

IS_UNLEASED: Final = Q(lease_expires_at=None) | Q(lease_expires_at__lt=ClockTimestamp())


@dataclass(frozen=True, slots=True)
class Backlog[RowT: Model]:
    """The rows that a job has yet to process. The job, its timer and its health check share this one definition.

    Attributes:
        rows: The pending rows, whether or not they are due. The queryset is shared, so never evaluate it directly.
        due_at: When a row is due. Null means never.
    """

    rows: QuerySet[RowT]
    due_at: Combinable

    def find_due(self) -> QuerySet[RowT]:
        """Return the rows that are due by the database's clock, the most overdue first."""
        return self.rows.filter(LessThanOrEqual(self.due_at, ClockTimestamp())).order_by(self.due_at)


def lock_next[RowT: Model](due: QuerySet[RowT]) -> RowT | None:
    """Lock and return the first row that no other worker has locked, or None. Requires an open transaction."""
    return select_unlocked(due).first()


def select_unlocked[RowT: Model](rows: QuerySet[RowT]) -> QuerySet[RowT]:
    """Return a queryset that locks its rows, and skips those that others have locked."""
    return rows.select_for_update(skip_locked=True, no_key=True, of=("self",))


def claim_next[RowT: Model](due: QuerySet[RowT], **changes: object) -> RowT | None:
    """Claim the first available row. Concurrent callers never receive the same row.

    Args:
        due: The rows that need work, in order of priority.
        **changes: The field values that mark a row as claimed. After the row is updated, it must no
            longer match `due`.
    """
    with transaction.atomic():
        row = lock_next(due)
        if row is not None:
            for name, value in changes.items():
                setattr(row, name, value)
            row.save(update_fields=list(changes))
            row.refresh_from_db(fields=list(changes))  # Replaces SQL expressions with their values.
    return row


def lease_next[RowT: Model](due: QuerySet[RowT], duration: timedelta) -> RowT | None:
    """Lease and return the first available row of the queryset `due`.

    A row is available if its `lease_expires_at` is null or in the past. The lease lasts for `duration`.
    Return None if no row is available.
    """
    return claim_next(due.filter(IS_UNLEASED), lease_expires_at=ClockTimestamp() + duration)


def get_retry_delay(failing_for: timedelta, minimum: timedelta, maximum: timedelta) -> timedelta:
    """Return the delay before the next retry.

    The delay equals `failing_for` (how long the work has been failing), clamped between `minimum` and `maximum`. This
    gives exponential backoff without a retry counter.
    """
    return min(max(failing_for, minimum), maximum)


def halve[T](items: Sequence[T]) -> list[Sequence[T]]:
    middle = len(items) // 2
    return [items[:middle], items[middle:]]


def isolate_failures[T](
    rows: Sequence[T], process: Callable[[Sequence[T]], None], fail: Callable[[T, Exception], None]
) -> None:
    """Process rows together. After an exception, try each half, until only the rows that cause one go to `fail`."""
    try:
        process(rows)
    except Exception as error:  # noqa: BLE001 - one row must not block the others
        if len(rows) == 1:
            fail(rows[0], error)
            return
    else:
        return
    for half in halve(rows):
        isolate_failures(half, process, fail)


def run_until_idle(process_next: Callable[[], bool], max_seconds: float) -> None:
    """Call `process_next` until it returns False, which means that it found no work, or `max_seconds` have passed."""
    deadline = time.monotonic() + max_seconds
    while time.monotonic() < deadline and process_next():
        pass


def get_time_until_due(backlogs: Iterable[Backlog[Any]]) -> timedelta | None:
    """Return the time until the earliest row is due: negative if that has passed, or None if there is no row."""
    waits = []
    for backlog in backlogs:
        wait = backlog.rows.aggregate(time=Min(backlog.due_at) - ClockTimestamp())["time"]
        if wait is not None:
            waits.append(wait)
    return min(waits, default=None)
