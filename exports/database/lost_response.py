"""Handles database writes whose response is lost.

The affected row is read again to determine whether the write was applied. The result is never inferred
from the exception (invariant I6).
"""

import logging
import random
import time
from collections.abc import Callable
from enum import Enum, auto

import psycopg
from django.db import DEFAULT_DB_ALIAS, DatabaseError, InterfaceError, connection, connections

from exports.compat.driver_connection import get_driver_connection
from exports.database.sessions import end_session, get_session
from exports.support.server_errors import describe_server_error

logger = logging.getLogger(__name__)

TRANSIENT_SQLSTATES = frozenset({"55P03", "57014", "40001", "40P01"})
"""The transient errors: lock_not_available, query_canceled, serialization_failure and deadlock_detected."""
REREAD_TIMEOUT_SECONDS = 5.0
"""How long to keep trying to find out whether a write was applied, after its response is lost."""
PAUSE_SECONDS = 0.1


class Failure(Enum):
    """The kinds of database failure, classified by whether the write may have been applied."""

    NOT_APPLIED = auto()
    """The write was not applied because of a transient error, and can be retried."""
    NO_RESPONSE = auto()
    """The response was lost, so the write may have been applied."""
    ERROR = auto()
    """The write was not applied, and a retry would also fail. One example is a constraint violation."""


def classify_failure(error: Exception, using: str = DEFAULT_DB_ALIAS) -> Failure:
    """Classify a database error according to whether the write may have been applied.

    The write has certainly failed only if PostgreSQL returned an error and the connection is still open.
    """
    cause = error.__cause__
    raw = get_driver_connection(connections[using])
    if not isinstance(cause, psycopg.Error) or cause.diag.severity_nonlocalized != "ERROR":
        return Failure.NO_RESPONSE
    if raw is None or raw.closed or raw.broken:
        return Failure.NO_RESPONSE
    if cause.sqlstate in TRANSIENT_SQLSTATES:
        return Failure.NOT_APPLIED
    return Failure.ERROR


def write_or_reread[Result](
    write: Callable[[], Result],
    reread: Callable[[], Result],
    *,
    unknown: Result,
    deadline: float,
    using: str = DEFAULT_DB_ALIAS,
) -> Result:
    """Run a conditional write, and re-read its result if the response is lost.

    Args:
        write: Performs the write and returns its result.
        reread: Derives the result from the stored state. It must read status and ownership in one query.
        unknown: The result to return if the re-read also fails.
        deadline: The `time.monotonic()` deadline for retrying after transient errors.
        using: The database alias that `write` uses.

    Raises:
        DatabaseError: The write failed with a permanent error.
    """
    while True:
        try:
            return write()
        except (DatabaseError, InterfaceError) as error:
            failure = classify_failure(error, using)
            if failure is Failure.ERROR:
                raise
            logger.warning("database_write_failed", extra={"failure": failure.name, **describe_server_error(error)})
            if failure is Failure.NO_RESPONSE or time.monotonic() >= deadline:
                return reread_after_loss(reread, unknown=unknown, using=using)
        time.sleep(PAUSE_SECONDS * random.uniform(0.5, 1.5))  # noqa: S311 - jitter, not a secret


def reread_after_loss[Result](
    reread: Callable[[], Result], *, unknown: Result, using: str = DEFAULT_DB_ALIAS
) -> Result:
    """Terminate the database session of a lost connection, then return the result of `reread()`.

    Both steps are retried for up to REREAD_TIMEOUT_SECONDS. On timeout, return the `unknown` argument.
    """
    old = get_session(using)
    connections[using].close()
    deadline = time.monotonic() + REREAD_TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        try:
            if end_session(old, using):
                return reread()
        except (DatabaseError, InterfaceError) as error:
            logger.warning("database_reread_failed", extra=describe_server_error(error))
            connections[using].close()
        time.sleep(PAUSE_SECONDS)
    return unknown


def retry_idempotent[Result](statement: Callable[[], Result], *, deadline: float) -> Result:
    """Run a read or an idempotent write, retrying until it succeeds or `deadline` passes.

    After a lost connection or a transient error, reconnect and try again. If the error is permanent or
    `deadline` has passed, raise the error instead. `deadline` is a `time.monotonic()` value.
    """
    while True:
        try:
            return statement()
        except (DatabaseError, InterfaceError) as error:
            if classify_failure(error) is Failure.ERROR or time.monotonic() >= deadline:
                raise
            logger.warning("database_statement_retried", extra=describe_server_error(error))
            connection.close()
        time.sleep(PAUSE_SECONDS)
