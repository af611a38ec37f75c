"""Tests for `exports.compat.driver_connection`, which relies on an undocumented Django attribute.

They check that the attribute still behaves as expected.
"""

import pytest
from django.db import connections

from exports.compat.driver_connection import get_driver_connection, open_driver_connection
from exports.sql import execute


@pytest.mark.django_db(transaction=True)
def test_psycopg_connection_shares_its_database_session_with_django() -> None:
    connection = connections["default"]
    connection.close()
    assert get_driver_connection(connection) is None

    opened = open_driver_connection(connection)

    assert execute("SELECT pg_backend_pid()") == [(opened.info.backend_pid,)]
    opened.close()
    assert get_driver_connection(connection) is opened
    connection.close()
