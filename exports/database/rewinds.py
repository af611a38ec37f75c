"""Detects a database rewind (a loss of committed transactions), and freezes all exports pending a user's review.

Every invariant assumes that a committed transaction stays committed. After a restore, or a failover to a lagging
replica, a delivered or canceled export can appear as queued again. Four signals reveal a rewind:

* the system identifier changes when the data is loaded into another cluster;
* the WAL timeline changes with a promotion or a point-in-time recovery;
* the OID of `export_jobs` changes when a dump is restored;
* after a disk snapshot is restored, the time of the last rewind check is older in the database than in Redis, which
  keeps a copy (the high-water mark).

The check runs on every new connection, before the application can use it. Workers repeat it every second to keep the
mark current.
"""

import logging
from datetime import datetime
from functools import cache
from uuid import UUID

from celery import current_app
from django.db import DEFAULT_DB_ALIAS, ProgrammingError
from django.db.backends.base.base import BaseDatabaseWrapper
from kombu.exceptions import KombuError
from psycopg.errors import UndefinedFunction
from pydantic import AwareDatetime, BaseModel, ValidationError
from redis.backoff import NoBackoff
from redis.exceptions import RedisError
from redis.retry import Retry

from exports.compat.connection_expiry import expire_connection
from exports.compat.connection_params import get_role_name
from exports.compat.kombu_redis import get_redis_client
from exports.conf import get_settings
from exports.sql import execute
from exports.states import Role

logger = logging.getLogger(__name__)

MARK_KEY = "exports:high-water-mark"
REDIS_TIMEOUT_SECONDS = 0.5
"""The Redis timeout of the rewind check.

It is short because cancellations and lease renewals wait for the check, even while Redis is down.
"""
CHECKED_ROLES = frozenset({Role.API, Role.WORKER, Role.ACKNOWLEDGER})
"""The database roles whose connections are checked for lost transactions.

These are the roles that create exports or connect to partners.
"""

_CHECK = "SELECT * FROM exports_check_rewind(%(installation_id)s, %(checked_at)s, %(is_mark_read)s, %(is_synchronous)s)"
_REDIS_ERRORS = (KombuError, RedisError, OSError)


class Mark(BaseModel):
    """The time of the last check for lost database transactions, as stored in Redis (the high-water mark).

    If the mark is empty or was written by another installation, it is not treated as a sign of lost transactions.
    """

    installation_id: UUID | None = None
    checked_at: AwareDatetime | None = None


def check_on_connect(connection: BaseDatabaseWrapper, **_: object) -> None:
    """Check on each new connection whether the database has lost transactions (receiver of `connection_created`).

    If the check raises an exception, the connection is closed. The check writes to the database, so it always fails on
    a standby. This ensures that no unchecked connection is open when a standby is promoted.
    """
    role = get_role_name(connection)
    if connection.alias != DEFAULT_DB_ALIAS or role not in CHECKED_ROLES:
        return
    try:
        is_complete = check_for_rewind()
    except BaseException:
        connection.close()
        raise
    if not is_complete and role == Role.WORKER:
        # Reconnect, and so repeat the check, for the next task. A task can arrive only once Redis is available again.
        expire_connection(connection)


def check_for_rewind() -> bool:
    """Freeze all exports if the database has lost committed transactions, and advance the high-water mark.

    The mark is the time of the last check, as stored in Redis. The mark is read before the database is queried, and
    written after the commit. Concurrent checks therefore never make the mark newer than the time stored in an intact
    database.

    Returns:
        False if the check is incomplete, because Redis is unreachable or the database has not been migrated.
    """
    stored = _read_mark()
    mark = stored or Mark()
    parameters = mark.model_dump() | {
        "is_mark_read": stored is not None,
        "is_synchronous": get_settings().synchronous_replication,
    }
    try:
        ((installation_id, checked_at, signals),) = execute(_CHECK, parameters, prepare=False)
    except ProgrammingError as error:
        if isinstance(error.__cause__, UndefinedFunction):
            return False
        raise
    if signals:
        logger.error("database_rewind_detected", extra={"signals": signals})
    if stored is None:
        return False
    _write_mark(installation_id, checked_at)
    return True


def _read_mark() -> Mark | None:
    """Read the high-water mark from Redis.

    Return an empty mark if no valid mark is stored, or None if Redis is unreachable.
    """
    try:
        return Mark.model_validate_json(get_redis_client(_get_channel()).get(MARK_KEY) or "{}")
    except ValidationError:
        return Mark()
    except _REDIS_ERRORS as error:
        logger.warning("high_water_mark_not_read", extra={"error": type(error).__name__})
        return None


def _write_mark(installation_id: UUID, checked_at: datetime) -> None:
    mark = Mark(installation_id=installation_id, checked_at=checked_at)
    try:
        get_redis_client(_get_channel()).set(MARK_KEY, mark.model_dump_json())
    except _REDIS_ERRORS as error:
        logger.warning("high_water_mark_not_written", extra={"error": type(error).__name__})


@cache
def _get_channel() -> object:
    """Return a channel with the broker's TLS and Sentinel settings. Its Redis client is thread-safe and reconnects."""
    timeouts = {"socket_timeout": REDIS_TIMEOUT_SECONDS, "socket_connect_timeout": REDIS_TIMEOUT_SECONDS}
    options = {
        **timeouts,
        # By default, redis-py retries each unreachable Sentinel for several seconds.
        "sentinel_kwargs": {**timeouts, "retry": Retry(NoBackoff(), 0)},
        "max_retries": 0,
        "max_connections": None,  # kombu's default of 10 would fail when all threads reconnect at once
    }
    return current_app.connection_for_write(transport_options=options).default_channel
