"""The loop for everything that runs on a cron expression: export schedules and the sources of imports."""

import logging
import time
from collections.abc import Callable
from datetime import datetime
from typing import Any, Final

from django.db import transaction
from django.db.models import QuerySet

from exports.background.backlogs import Backlog, lock_next
from exports.errors import describe_internal_error
from exports.models.base import ClockTimestamp
from exports.models.schedules import Recurring

MAX_RUN_SECONDS: Final = 20.0

logger = logging.getLogger(__name__)


def run_due[RowT: Recurring](backlog: Backlog[RowT], start: Callable[[RowT, datetime], datetime | None]) -> None:
    """Start each due run once, even with concurrent callers. An exception is recorded on its row, and stops no other.

    Args:
        start: Receives the locked row and the database's time, in the transaction that advances `next_run_at`.
            Returns the time up to which it has dealt with the row's runs, or None if the run must wait.
    """
    deadline = time.monotonic() + MAX_RUN_SECONDS
    for row_id in list(backlog.find_due().values_list("pk", flat=True)):
        due = backlog.find_due().filter(pk=row_id)
        try:
            while time.monotonic() < deadline and _run_next(due, start):
                pass
        except Exception as error:
            logger.exception("scheduled_run_failed", extra={"model": due.model.__name__, "row_id": str(row_id)})
            due.update(problem=describe_internal_error(error))


def _run_next[RowT: Recurring](due: QuerySet[RowT], start: Callable[[RowT, datetime], datetime | None]) -> bool:
    """Start the next run of the row in `due`. Return False if it is not due, is locked by another, or must wait."""
    with transaction.atomic(durable=True):
        row: Any = lock_next(due.annotate(now=ClockTimestamp()))
        if row is None:
            return False
        done_until = start(row, row.now)
        if done_until is None:
            return False
        row.next_run_at = row.get_next_run(done_until)
        row.problem = ""
        row.save(update_fields=["next_run_at", "problem"])
    return True
