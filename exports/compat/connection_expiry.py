"""Expires a single Django database connection, through the undocumented attribute `close_at`.

A connection whose rewind check was incomplete must serve the current task but not the next. `CONN_MAX_AGE` applies to
all connections, and `close()` would fail the query that opened the connection. Django is pinned to one feature release.

Contract test: tests/integration/resilience/test_connection_expiry.py.
"""

import time

from django.db.backends.base.base import BaseDatabaseWrapper


def expire_connection(connection: BaseDatabaseWrapper) -> None:
    """Keep an open connection usable, but make the next `close_old_connections()` close it."""
    connection.close_at = time.monotonic()
