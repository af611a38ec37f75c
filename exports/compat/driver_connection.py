"""Gives access to the psycopg connection behind a Django database connection.

The application uses psycopg features to build export files, enforce response timeouts and handle lost
responses. Django does not wrap these features, so this module reads Django's undocumented
`connection` attribute. Getting the connection from a cursor would not work, because Django may
reconnect when it creates a cursor.

The attribute could change, so Django is pinned to one feature release. The attribute is tested in
tests/protocol/database/test_driver_connection.py.
"""

from typing import cast

import psycopg
from django.db.backends.base.base import BaseDatabaseWrapper


def get_driver_connection(connection: BaseDatabaseWrapper) -> psycopg.Connection | None:
    """Return the current psycopg connection, even if it is broken, or None if there is none. Never connects."""
    driver_connection: psycopg.Connection | None = connection.connection
    return driver_connection


def open_driver_connection(connection: BaseDatabaseWrapper) -> psycopg.Connection:
    connection.ensure_connection()
    return cast("psycopg.Connection", get_driver_connection(connection))
