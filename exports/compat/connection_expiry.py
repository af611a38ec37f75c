"""Marks one Django database connection to be closed after the current task.

The application checks each new connection for signs of a database restore or failover. If the check
cannot be completed, the connection must not be used for later tasks. Neither must a connection to a
server that another thread has found to be read-only.

Django has no public API for retiring a single connection. `CONN_MAX_AGE` applies to all connections,
and `close()` would break the query that is about to run. This module therefore sets the undocumented
attribute `close_at`. The attribute could change, so Django is pinned to one feature release.

Contract test for this attribute: tests/integration/resilience/test_connection_expiry.py.
"""

import time

from django.db.backends.base.base import BaseDatabaseWrapper


def expire_connection(connection: BaseDatabaseWrapper) -> None:
    """Keep an open connection usable, but make the next `close_old_connections()` close it."""
    connection.close_at = time.monotonic()
