"""Expires a single Django database connection, through the undocumented attribute `close_at`.

If a connection could not be fully checked for a database restore or failover, it must be closed after the current task.
`CONN_MAX_AGE` applies to all connections, and calling `close()` would break the query for which the connection was
opened. Django is pinned to one feature release.

Contract test: tests/integration/resilience/test_connection_expiry.py.
"""

import time

from django.db.backends.base.base import BaseDatabaseWrapper


def expire_connection(connection: BaseDatabaseWrapper) -> None:
    """Keep an open connection usable, but make the next `close_old_connections()` close it."""
    connection.close_at = time.monotonic()
