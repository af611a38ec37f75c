"""Test helpers for waiting until a condition is true, and for blocking other sessions with database locks."""

import time
from contextlib import closing, contextmanager
from typing import TYPE_CHECKING, Any

import psycopg
from django.db import connections, transaction

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from exports.models import ExportJob  # `make pictures` uses this module without Django's settings.

WAIT_TIMEOUT_SECONDS = 20.0
"""The default time to wait for a condition. On an idle machine, most waits take only milliseconds."""
_MIN_POLL_SECONDS = 0.005
_MAX_POLL_SECONDS = 0.05


def wait_until(condition: Callable[[], bool], seconds: float = WAIT_TIMEOUT_SECONDS) -> None:
    """Poll until `condition` returns True. Fail the test if this takes longer than `seconds`."""
    started_at = time.monotonic()
    while not condition():
        waited = time.monotonic() - started_at
        assert waited < seconds, f"Timed out after {seconds} s waiting for {condition}"
        # Most conditions are queries, which would take the processor from the work that is awaited.
        time.sleep(min(max(waited / 10, _MIN_POLL_SECONDS), _MAX_POLL_SECONDS))


@contextmanager
def lock_export_row(job: ExportJob) -> Iterator[int]:
    """Take the row lock used to cancel an export, and yield the PID of the database session."""
    with transaction.atomic(using="api"), connections["api"].cursor() as cursor:
        type(job).objects.db_manager("api").lock_for_cancellation(tenant_id=job.tenant_id, job_id=job.id)
        cursor.execute("SELECT pg_backend_pid()")
        yield cursor.fetchone()[0]


@contextmanager
def lock_export_tables() -> Iterator[int]:
    """Block all writes to exports and their events, and yield the locking session's PID."""
    # Use a separate connection: inside a transaction, pg_stat_activity is a snapshot and would miss new sessions.
    with closing(psycopg.connect(**connections["default"].get_connection_params())) as connection:
        connection.execute("LOCK TABLE export_jobs, export_attempt_events IN EXCLUSIVE MODE")
        yield connection.info.backend_pid


@contextmanager
def lock_team() -> Iterator[int]:
    """Take the lock that serializes changes to user accounts, and yield the locking session's PID."""
    with closing(psycopg.connect(**connections["default"].get_connection_params())) as connection:
        connection.execute("SELECT pg_advisory_xact_lock(hashtextextended('exports.team', 0))")
        yield connection.info.backend_pid


@contextmanager
def lock_contacts() -> Iterator[psycopg.Connection[Any]]:
    """Lock the contacts table, so that no worker can build an export file.

    Yield the connection that holds the lock. To unlock the table early, commit that connection's transaction.
    """
    with closing(psycopg.connect(**connections["default"].get_connection_params())) as connection:
        connection.execute("LOCK TABLE contacts IN ACCESS EXCLUSIVE MODE")
        yield connection


def blocked_by(holder: int) -> list[int]:
    """Return the PIDs of the sessions that are blocked by the session `holder`."""
    return _fetch_pids("SELECT pid FROM pg_stat_activity WHERE %s = ANY(pg_blocking_pids(pid))", holder)


def is_waiting_for_advisory_lock() -> bool:
    with connections["default"].cursor() as cursor:
        cursor.execute("SELECT FROM pg_locks WHERE locktype = 'advisory' AND NOT granted")
        return bool(cursor.rowcount)


def is_alive(pid: int) -> bool:
    """Return whether the database session still exists."""
    return bool(_fetch_pids("SELECT pid FROM pg_stat_activity WHERE pid = %s", pid))


def _fetch_pids(query: str, pid: int) -> list[int]:
    with connections["default"].cursor() as cursor:
        cursor.execute(query, [pid])
        return [row[0] for row in cursor.fetchall()]


def other_sessions() -> list[tuple[int, str, str]]:
    """Return the PID, role and query of every other client session on the test database."""
    with connections["default"].cursor() as cursor:
        cursor.execute("""
            SELECT pid, usename, query FROM pg_stat_activity
            WHERE datname = current_database() AND pid <> pg_backend_pid()
              AND coalesce(backend_type, 'client backend') = 'client backend'""")
        return list(cursor.fetchall())
