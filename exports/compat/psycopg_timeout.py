"""A client-side response timeout for psycopg connections.

Private API: This module uses psycopg's `Connection.wait()` and its `timeout` argument, which are
undocumented.

Reason: Neither libpq nor psycopg has a read timeout. `statement_timeout` works only if the server is
responsive. TCP keepalives do not help, because the kernel acknowledges them even if the server or a
proxy is frozen. Without a client-side timeout, a query, a COMMIT or Django's health check could block
forever.

Contract test: tests/protocol/database/test_response_timeout.py.
"""

from typing import Any
from weakref import proxy

import psycopg
from psycopg.abc import PQGen
from psycopg.pq import TransactionStatus


def set_response_timeout(connection: psycopg.Connection, seconds: float | None) -> None:
    """Set how long a database connection waits for a response. Pass None to wait indefinitely.

    After `seconds` without a response, the connection is closed and OperationalError is raised.
    """
    weak_connection = proxy(connection)  # a reference cycle would keep abandoned connections open

    def wait(gen: PQGen[Any], interval: float = 0.1, timeout: float | None = None) -> Any:
        try:
            return psycopg.Connection.wait(weak_connection, gen, interval, seconds if timeout is None else timeout)
        except psycopg.OperationalError:
            if weak_connection.info.transaction_status == TransactionStatus.ACTIVE:
                weak_connection.close()  # the statement is still in progress, so the connection cannot be reused
            raise

    connection.wait = wait  # type: ignore[method-assign] # see the module docstring
