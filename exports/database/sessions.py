"""Tracks PostgreSQL sessions, applies timeouts to them and terminates them.

A connection can be lost while a write is waiting for a row lock. The row still looks unchanged, but the
write could commit later. To find out whether the write was applied, the caller must first terminate the
session of the lost connection. Only then may the caller read the row again (invariant I6).
"""

from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from weakref import WeakKeyDictionary

import psycopg
from django.db import DEFAULT_DB_ALIAS, OperationalError, connections, transaction
from django.db.backends.base.base import BaseDatabaseWrapper

from exports.compat.driver_connection import open_driver_connection
from exports.compat.psycopg_timeout import set_response_timeout
from exports.database import failover, notifier
from exports.database.roles import ISOLATION_LEVEL
from exports.sql import execute

RESPONSE_MARGIN_SECONDS = 5.0
"""The extra time, beyond `statement_timeout`, that the client waits for a database response.

After that, the response is treated as lost.
"""
FIRST_QUERY_TIMEOUT_SECONDS = 5.0
"""The timeout of the first query on a new database session. That query reads the `statement_timeout` setting."""
TERMINATE_TIMEOUT_MS = 2_000
"""How long to wait for a terminated database session to exit.

This timeout is much shorter than the duration of a lease.
"""
POOLER_PROBES = 5
"""How many times to check for a connection pooler. A single check may fail to detect one."""

UNSUPPORTED_POOLER = (
    "The database is behind a pooler that shares sessions (PgBouncer: pool_mode=transaction or statement)."
    " Connect directly, or use session mode."
)

_IDENTITY = """
SELECT host(inet_server_addr()), inet_server_port(), pg_postmaster_start_time(), pid, backend_start,
       extract(epoch FROM current_setting('statement_timeout')::interval)::float8,
       current_setting('transaction_isolation'), set_config('default_transaction_isolation', %s, false),
       set_config(%s, 'on', false)
FROM pg_stat_activity WHERE pid = pg_backend_pid()
"""
_TERMINATE = """
SELECT pg_terminate_backend(pid, %(wait_ms)s) FROM pg_stat_activity
WHERE pid = %(pid)s AND backend_start = %(backend_start)s
"""


@dataclass(frozen=True, slots=True)
class DatabaseSession:
    """Identifies one PostgreSQL session, even if the server restarts or the session's PID is reused."""

    address: str | None
    port: int | None
    server_started: datetime
    pid: int
    backend_start: datetime
    statement_seconds: float
    """The session's default `statement_timeout`."""


_sessions: WeakKeyDictionary[BaseDatabaseWrapper, DatabaseSession] = WeakKeyDictionary()


def prepare_session(connection: BaseDatabaseWrapper, **_: object) -> None:
    """Set up a new database connection when the `connection_created` signal is sent.

    Store the identity of the PostgreSQL session, so that the session can be terminated later. Also set the
    response timeout, and the isolation level, which a URL or an administrator may have overridden, and install
    the notifier and the failover guard. If any step fails, close the connection.
    """
    raw = open_driver_connection(connection)
    try:
        _apply_response_timeout(raw, FIRST_QUERY_TIMEOUT_SECONDS)
        with connection.cursor() as cursor:  # not execute(): Django also opens connections that have no alias
            cursor.execute(_IDENTITY, [ISOLATION_LEVEL, notifier.SETTING])
            *identity, initial_level, _new_default, _setting = cursor.fetchone()
        if initial_level != ISOLATION_LEVEL:
            _check_isolation_level(raw)
        session = DatabaseSession(*identity)
        _apply_response_timeout(raw, session.statement_seconds)
        notifier.install(connection)
        failover.install(connection)
        _sessions[connection] = session
    except BaseException:
        connection.close()
        raise


def _check_isolation_level(connection: psycopg.Connection) -> None:
    ((level,),) = connection.execute("SHOW transaction_isolation").fetchall()
    if level != ISOLATION_LEVEL:
        raise OperationalError(f"The session uses {level} and cannot be set to {ISOLATION_LEVEL}. Connect directly.")


def _apply_response_timeout(connection: psycopg.Connection, statement_seconds: float) -> None:
    """Limit how long `connection` waits for a response from the database.

    The limit is slightly longer than `statement_seconds`, the server's statement timeout. If `statement_seconds`
    is zero, there is no limit.
    """
    timeout = statement_seconds + RESPONSE_MARGIN_SECONDS if statement_seconds else None
    set_response_timeout(connection, timeout)


@contextmanager
def waiting_longer(statement_seconds: float) -> Iterator[None]:
    """Extend this thread's response timeout for a block that raises `statement_timeout` to `statement_seconds`."""
    connection = connections[DEFAULT_DB_ALIAS]
    raw = open_driver_connection(connection)
    default_seconds = _sessions[connection].statement_seconds
    _apply_response_timeout(raw, statement_seconds)
    try:
        yield
    finally:
        _apply_response_timeout(raw, default_seconds)


@contextmanager
def reading_for(statement_seconds: float, settings: Mapping[str, str]) -> Iterator[None]:
    """Run a block with its own statement timeout and settings, in a transaction that is always rolled back."""
    with waiting_longer(statement_seconds), transaction.atomic():
        for name, value in {**settings, "statement_timeout": f"{statement_seconds}s"}.items():
            execute("SELECT set_config(%(name)s, %(value)s, true)", {"name": name, "value": value})
        yield
        transaction.set_rollback(True)  # This restores the settings for the rest of a caller's transaction.


def get_session(using: str) -> DatabaseSession | None:
    """Return the latest PostgreSQL session that this thread opened for the database alias `using`.

    The session may already have ended. Return None if this thread has never connected.
    """
    return _sessions.get(connections[using])


def end_session(old: DatabaseSession | None, using: str) -> bool:
    """Terminate `old`, a database session whose connection was lost.

    The termination request is sent over this thread's current connection.

    Returns:
        True if the old session can no longer commit. False if it might still commit, because it did not
        exit in time or because the current connection is to a different server.
    """
    if old is None:
        return True
    connection = connections[using]
    open_driver_connection(connection)
    new = _sessions[connection]
    if (new.address, new.port) != (old.address, old.port):
        return False
    if new.server_started != old.server_started:
        return True  # The server has restarted, which ended all its sessions.
    params = {"pid": old.pid, "backend_start": old.backend_start, "wait_ms": TERMINATE_TIMEOUT_MS}
    # There is no row if the session has already ended.
    rows = execute(_TERMINATE, params, prepare=False, using=using)
    return all(has_exited for (has_exited,) in rows)


def is_transaction_pooler(**parameters: Any) -> bool:
    """Return whether the database server is behind a connection pooler in transaction or statement mode.

    `parameters` are libpq connection parameters. Session settings, session locks and `end_session` do not
    work through such a pooler.

    This function opens two connections, and starts a transaction on the second while the first is idle. A
    pooler is present if both connections get the same backend PID, if the first connection's PID changes,
    or if the transaction is rejected with a protocol violation.
    """
    with (
        closing(psycopg.connect(**parameters, autocommit=True)) as first,
        closing(psycopg.connect(**parameters, autocommit=True)) as second,
    ):
        try:
            for _ in range(POOLER_PROBES):
                first_pid = _get_pid(first)
                with second.transaction():
                    if _get_pid(second) == first_pid or _get_pid(first) != first_pid:
                        return True
        except psycopg.errors.ProtocolViolation:  # statement pooling rejects transactions
            return True
    return False


def _get_pid(connection: psycopg.Connection) -> int:
    ((pid,),) = connection.execute("SELECT pg_backend_pid()").fetchall()
    return int(pid)
