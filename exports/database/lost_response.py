"""What to do when a write got no answer: read the row, never guess from the exception (I6)."""

import logging
import random
import time
from collections.abc import Callable
from enum import Enum, auto
from typing import TypeVar

import psycopg
from django.db import DEFAULT_DB_ALIAS, DatabaseError, InterfaceError, connection, connections

from exports.database.sessions import end_session, get_session

Answer = TypeVar("Answer")
logger = logging.getLogger(__name__)

NOT_APPLIED = frozenset({"55P03", "57014", "40001", "40P01"})
"""lock_not_available, query_canceled, serialization_failure, deadlock_detected."""
REREAD_SECONDS = 5.0
"""How long the row is read for; a worker must not hang here while the database is unreachable."""
PAUSE_SECONDS = 0.1
"""Between tries: far below any lease, far above what a server needs to refuse again."""


class Failure(Enum):
    """What an exception says about whether a write was applied."""

    NOT_APPLIED = auto()
    """Certainly not, for a reason that passes: it may be tried again."""
    NO_ANSWER = auto()
    """It may have been."""
    ERROR = auto()
    """Certainly not, and it would fail again: a constraint, a missing right, a bug."""


def classify_failure(error: Exception, using: str = DEFAULT_DB_ALIAS) -> Failure:
    """Judge a failed write: severity ERROR on an open connection is an answer, everything else is not."""
    cause = error.__cause__
    raw = connections[using].connection
    answered = isinstance(cause, psycopg.Error) and cause.diag.severity_nonlocalized == "ERROR"
    if not answered or raw is None or raw.closed or raw.broken:
        return Failure.NO_ANSWER
    return Failure.NOT_APPLIED if cause.sqlstate in NOT_APPLIED else Failure.ERROR  # type: ignore[union-attr] # answered


def write_or_reread(
    write: Callable[[], Answer],
    reread: Callable[[], Answer],
    *,
    unknown: Answer,
    give_up_at: float,
    using: str = DEFAULT_DB_ALIAS,
) -> Answer:
    """Run a conditional write and return what is known of it; without an answer, return what `reread` finds.

    `reread` reads state and ownership together; `unknown` is returned when that got no answer either. `give_up_at`
    (monotonic seconds) bounds the tries of a write that was certainly not applied.
    """
    while True:
        try:
            return write()
        except (DatabaseError, InterfaceError) as error:
            failure = classify_failure(error, using)
            if failure is Failure.ERROR:
                raise
            logger.warning("write_without_answer", extra={"failure": failure.name, "error": type(error).__name__})
            if failure is Failure.NO_ANSWER or time.monotonic() >= give_up_at:
                return reread_after_loss(reread, unknown=unknown, using=using)
        time.sleep(PAUSE_SECONDS * random.uniform(0.5, 1.5))  # noqa: S311 - jitter, not a secret


def reread_after_loss(reread: Callable[[], Answer], *, unknown: Answer, using: str = DEFAULT_DB_ALIAS) -> Answer:
    """End the old session, then return what `reread` finds on a new one; `unknown` when that got no answer."""
    old = get_session(using)
    connections[using].close()
    stop_at = time.monotonic() + REREAD_SECONDS
    while time.monotonic() < stop_at:
        try:
            if end_session(old, using):
                return reread()
        except (DatabaseError, InterfaceError) as error:
            logger.warning("row_not_read_yet", extra={"error": type(error).__name__})
            connections[using].close()
        time.sleep(PAUSE_SECONDS)
    return unknown


def retry_read(read: Callable[[], Answer], *, give_up_at: float) -> Answer:
    """Return what `read` returns, tried again on a new connection when the old one turns out lost.

    A connection that lay idle through a long build may be gone without a trace. The last loss passes through once
    `give_up_at` (monotonic seconds) is over.
    """
    while True:
        try:
            return read()
        except (DatabaseError, InterfaceError) as error:
            if classify_failure(error) is Failure.ERROR or time.monotonic() >= give_up_at:
                raise
            logger.warning("read_without_answer", extra={"error": type(error).__name__})
            connection.close()
        time.sleep(PAUSE_SECONDS)
