"""Makes a process leave a PostgreSQL server that has become read-only.

A managed database fails over by moving its address. Open connections may stay on the old server, which still answers
and passes Django's health check, but rejects writes. Here that becomes a lost connection, so a caller that survives an
outage also survives a failover. `exports.support.redis_failover` does the same for Redis.
"""

import logging
import threading
from collections.abc import Callable
from typing import Any, Final, NoReturn
from weakref import WeakSet

import psycopg
from django.db import InternalError, OperationalError
from django.db.backends.base.base import BaseDatabaseWrapper
from psycopg.errors import ReadOnlySqlTransaction

from exports.compat.connection_expiry import expire_connection
from exports.compat.connection_params import get_role_name
from exports.compat.execute_wrappers import install_once
from exports.states import Role

logger = logging.getLogger(__name__)

READ_ONLY: Final = "The database server is read-only. It may be failing over, or its disk may be full."

_READ_ONLY_SETTINGS: Final = ("default_transaction_read_only", "in_hot_standby")
"""PostgreSQL reports a change of these settings with its next response, so reading them needs no query."""

_connections: Final[WeakSet[BaseDatabaseWrapper]] = WeakSet()
"""The guarded connections of all threads."""
_lock: Final = threading.Lock()


def install(connection: BaseDatabaseWrapper) -> None:
    """Make a connection's statements raise OperationalError once its server is read-only."""
    if get_role_name(connection) == Role.AUDITOR:  # Its sessions are read-only on every server.
        return
    install_once(connection, _ReadOnlyGuard)
    with _lock:
        _connections.add(connection)


class _ReadOnlyGuard:
    def __call__(self, execute: Callable[..., Any], text: str, params: Any, many: bool, context: dict[str, Any]) -> Any:  # noqa: FBT001 - Django's signature
        session = context["cursor"].connection
        # Reads are refused too, or a thread that never writes would see the old server's data forever.
        if _is_read_only(session):
            _leave_server(session)
        try:
            return execute(text, params, many, context)
        except InternalError as error:
            if isinstance(error.__cause__, ReadOnlySqlTransaction):
                _leave_server(session)
            raise


def _is_read_only(session: psycopg.Connection) -> bool:
    if session.closed:
        return False
    return any(session.info.parameter_status(name) == "on" for name in _READ_ONLY_SETTINGS)


def _leave_server(session: psycopg.Connection) -> NoReturn:
    """Close `session`, and make every other thread reconnect before its next request or task.

    A heartbeat is a write, so this happens within seconds even in an idle process.
    """
    logger.warning("database_read_only", extra={"detail": READ_ONLY})
    session.close()
    with _lock:
        for connection in _connections:
            expire_connection(connection)
    raise OperationalError(READ_ONLY)
