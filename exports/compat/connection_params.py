"""Reads a Django connection's psycopg parameters, through the undocumented method `get_connection_params()`.

The pooler and privilege checks must connect exactly as Django does, but without the `connection_created` receivers,
which would leak session settings through a transaction pooler. Django is pinned to one feature release.

Contract test: tests/integration/config/test_connection_params.py.
"""

from typing import Any

from django.db.backends.base.base import BaseDatabaseWrapper


def get_connection_params(connection: BaseDatabaseWrapper) -> dict[str, Any]:
    """Return the keyword arguments that Django passes to `psycopg.connect()`, without connecting."""
    return connection.get_connection_params()


def get_role_name(connection: BaseDatabaseWrapper) -> str:
    """Return the name of the database role that a connection signs in as, without connecting."""
    return str(get_connection_params(connection).get("user", ""))
