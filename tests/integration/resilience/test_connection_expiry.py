"""Tests that a private Django attribute still behaves as `exports.compat.connection_expiry` expects."""

import pytest
from django.db import close_old_connections, connections

from exports.compat.connection_expiry import expire_connection


@pytest.mark.django_db(transaction=True)
def test_expired_database_connection_stays_open_until_the_task_ends(monkeypatch: pytest.MonkeyPatch) -> None:
    connection = connections["default"]
    monkeypatch.setitem(connection.settings_dict, "CONN_MAX_AGE", None)
    connection.close()
    connection.ensure_connection()
    session = connection.connection
    close_old_connections()

    expire_connection(connection)
    connection.cursor().execute("SELECT 1")
    assert connection.connection is session

    close_old_connections()
    assert session.closed
