"""Runs the background jobs in `settings.BACKGROUND_JOBS` as Celery tasks.

A task finds its work in the database, so its message is only a hint, like an export's wake-up. There are three hints:

- When a row changes, the trigger function `exports_wake` notifies the workers that run the task.
- After each run, the worker sets a timer for the next row of the task's backlogs.
- Celery beat sends each task at a long interval, in case the other two hints were lost.
"""

import logging
import math
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from datetime import timedelta
from typing import Final

from django.conf import settings
from django.db import DatabaseError, InterfaceError, close_old_connections, connection

from exports.background import broker
from exports.background.backlogs import get_time_until_due
from exports.background.heartbeats import MAX_PROCESS_AGE_SECONDS, get_process_name
from exports.conf import get_settings
from exports.database.listener import Listener
from exports.sql import execute
from exports.support.background_task import BackgroundTask
from exports.support.server_errors import describe_server_error

logger = logging.getLogger(__name__)


MIN_INTERVAL_SECONDS: Final = 0.25
"""The minimum time between two messages that one worker sends for a task. More frequent hints are merged."""
# The limits of the delay before a task runs again for work that is already due.
MIN_RETRY_SECONDS: Final = 1.0
MAX_RETRY_SECONDS: Final = 5.0

_LOCK: Final = """
    INSERT INTO background_jobs AS job (name, running_in, started_at)
    VALUES (%(name)s::text, %(process)s::text, clock_timestamp())
    ON CONFLICT (name) DO UPDATE SET running_in = excluded.running_in, started_at = excluded.started_at
    WHERE job.running_in = excluded.running_in OR NOT EXISTS (
        SELECT FROM process_heartbeats
        WHERE process_id = job.running_in AND seen_at > clock_timestamp() - make_interval(secs => %(max_age)s::float8))
    RETURNING true"""
_UNLOCK: Final = "UPDATE background_jobs SET running_in = NULL WHERE name = %(name)s AND running_in = %(process)s"
_RECORD: Final = """
    INSERT INTO background_jobs AS job (name, problem, succeeded_at)
    VALUES (%(name)s::text, %(problem)s::text, CASE WHEN %(problem)s::text = '' THEN clock_timestamp() END)
    ON CONFLICT (name) DO UPDATE
    SET problem = excluded.problem, succeeded_at = coalesce(excluded.succeeded_at, job.succeeded_at)"""
_RECORD_ACTION: Final = """
    INSERT INTO background_jobs (name, last_action, acted_at)
    VALUES (%(name)s::text, %(action)s::text, clock_timestamp())
    ON CONFLICT (name) DO UPDATE SET last_action = excluded.last_action, acted_at = excluded.acted_at"""

_local_locks: Final[dict[str, threading.Lock]] = {}


@contextmanager
def try_lock(name: str) -> Iterator[bool]:
    """Try to become the only thread of the installation that does the work called `name`. Yield whether it succeeded.

    The lock lasts only as long as its process records heartbeats. Unlike an advisory lock, it survives a reconnection,
    and a frozen process cannot keep it. A process that resumes may therefore overlap its successor, so the lock saves
    work but must not be needed for correctness.
    """
    local_lock = _local_locks.setdefault(name, threading.Lock())
    if not local_lock.acquire(blocking=False):
        yield False
        return
    holder = {"name": name, "process": get_process_name(settings.EXPORT_ROLE)}
    try:
        is_locked = bool(execute(_LOCK, holder | {"max_age": MAX_PROCESS_AGE_SECONDS}))
        try:
            yield is_locked
        finally:
            if is_locked:
                execute(_UNLOCK, holder)
    finally:
        local_lock.release()


def run_and_record[T](name: str, work: Callable[[], T]) -> T:
    """Call `work`, and record its success or its exception in the task's row. The exception propagates."""
    try:
        result = work()
    except Exception as error:
        with suppress(DatabaseError, InterfaceError):
            # Only the type, because the message could contain contact data.
            execute(_RECORD, {"name": name, "problem": type(error).__name__})
        raise
    execute(_RECORD, {"name": name, "problem": ""})
    return result


def record_action(name: str, action: str) -> None:
    """Record what a task has just done. Every tenant sees this on the Health page, so it must name nobody."""
    try:
        execute(_RECORD_ACTION, {"name": name, "action": action})
    except (DatabaseError, InterfaceError) as error:  # The work itself is committed.
        logger.warning("job_action_not_recorded", extra={"job": name, **describe_server_error(error)})
        connection.close()


def find_task(name: str) -> BackgroundTask:
    return next(task for task in settings.BACKGROUND_JOBS if task.name == name)


def run_task(name: str, work: Callable[[], object]) -> None:
    """Call `work` as a run of the task called `name`, and set the timer for its next run."""
    task = find_task(name)
    if (seconds := run(task, work)) is not None:
        waker.wake(task, seconds)


def run(task: BackgroundTask, work: Callable[[], object]) -> float | None:
    """Run a task unless it is already running. Return the seconds until it should run again, or None. Never raises."""
    try:
        if task.may_overlap:
            run_and_record(task.name, work)
        else:
            with try_lock(task.name) as is_locked:
                if not is_locked:
                    return MIN_RETRY_SECONDS  # The other run may have looked for work before this work arrived.
                run_and_record(task.name, work)
        return _get_delay(get_time_until_due(task.load_backlogs()))
    except broker.TRANSIENT_ERRORS as error:
        logger.warning("job_interrupted", extra={"job": task.name, "error": type(error).__name__, "detail": str(error)})
        connection.close()
    except Exception:
        logger.exception("job_failed", extra={"job": task.name})
    return MAX_RETRY_SECONDS if task.backlogs else None


def _get_delay(due_in: timedelta | None) -> float | None:
    if due_in is None:
        return None
    seconds = due_in.total_seconds()
    if seconds > 0:
        return seconds
    # Overdue work is either the next batch or blocked, so back off by a second for each minute of its age.
    minutes_overdue = -seconds / 60
    return min(max(minutes_overdue, MIN_RETRY_SECONDS), MAX_RETRY_SECONDS)


class Waker:
    """Sends a task's message when the database reports new work for it, or when its timer expires. Thread-safe."""

    def __init__(self) -> None:
        self._due_at: dict[BackgroundTask, float] = {}
        self._sent_at: dict[BackgroundTask, float] = {}
        self._changed = threading.Condition()

    def start(self, tasks: Sequence[BackgroundTask]) -> None:
        threading.Thread(target=self._send_when_due, name="job-timers", daemon=True).start()
        if on_demand := {task.name: task for task in tasks if task.backlogs}:
            threading.Thread(target=self._listen, args=(on_demand,), name="job-listener", daemon=True).start()

    def wake(self, task: BackgroundTask, after_seconds: float = 0.0) -> None:
        """Send the task's message after a delay, unless one is already planned earlier."""
        with self._changed:
            earliest = self._sent_at.get(task, -math.inf) + MIN_INTERVAL_SECONDS
            due_at = max(time.monotonic() + after_seconds, earliest)
            if due_at < self._due_at.get(task, math.inf):
                self._due_at[task] = due_at
                self._changed.notify()

    def _listen(self, tasks: dict[str, BackgroundTask]) -> None:
        listener = Listener(tasks)
        while True:
            try:
                notified = listener.wait(get_settings().heartbeat_seconds)
                for name in notified:
                    self.wake(tasks[name])
                if not notified:
                    close_old_connections()  # After a failover, the old server would stay silent forever.
                time.sleep(MIN_INTERVAL_SECONDS / 2)  # Under load, read the notifications in batches.
            except broker.TRANSIENT_ERRORS as error:
                logger.warning("job_listener_failed", extra=describe_server_error(error))
                connection.close()
                time.sleep(MIN_RETRY_SECONDS)

    def _send_when_due(self) -> None:
        while True:
            task = self._wait_for_due()
            try:
                broker.send_task(task)
            except broker.TRANSIENT_ERRORS as error:
                logger.warning("job_not_sent", extra={"job": task.name, **describe_server_error(error)})
                self.wake(task, MAX_RETRY_SECONDS)

    def _wait_for_due(self) -> BackgroundTask:
        with self._changed:
            while True:
                task = min(self._due_at, key=self._due_at.__getitem__, default=None)
                if task is None:
                    self._changed.wait()
                elif (seconds := self._due_at[task] - time.monotonic()) > 0:
                    self._changed.wait(min(seconds, task.seconds))  # A far-off due time would overflow the timeout.
                else:
                    del self._due_at[task]
                    self._sent_at[task] = time.monotonic()
                    return task


waker: Final = Waker()
