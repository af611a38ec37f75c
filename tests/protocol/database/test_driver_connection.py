"""Tests that an undocumented Django attribute behaves as `exports.compat.driver_connection` expects."""

import pytest
from django.db import connections

from exports.compat.driver_connection import get_driver_connection, open_driver_connection
from exports.sql import execute


@pytest.mark.django_db(transaction=True)
def test_psycopg_and_django_connections_use_the_same_database_session() -> None:
    connection = connections["default"]
    connection.close()
    assert get_driver_connection(connection) is None

    opened = open_driver_connection(connection)

    assert execute("SELECT pg_backend_pid()") == [(opened.info.backend_pid,)]
    opened.close()
    assert get_driver_connection(connection) is opened
    connection.close()
