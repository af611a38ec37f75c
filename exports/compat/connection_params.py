"""Reads the parameters that a Django database connection passes to psycopg.

Two checks use these parameters: one detects a connection pooler, and the other detects excessive
database privileges. Both must connect exactly as Django does. They cannot use Django's own connection,
because the receivers of the `connection_created` signal change its session settings. A pooler in
transaction mode would leak those settings to other clients.

This module relies on Django's undocumented `get_connection_params()`, so Django is pinned to one
feature release. tests/integration/config/test_connection_params.py checks that the method behaves as
expected.
"""

from typing import Any

from django.db.backends.base.base import BaseDatabaseWrapper


def get_connection_params(connection: BaseDatabaseWrapper) -> dict[str, Any]:
    """Return the keyword arguments that Django passes to `psycopg.connect()`, without connecting."""
    return connection.get_connection_params()


def get_role_name(connection: BaseDatabaseWrapper) -> str:
    return str(get_connection_params(connection).get("user", ""))
