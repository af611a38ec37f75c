"""Tests that `exports.compat.psycopg_timeout` still works with the installed version of psycopg."""

import psycopg
import pytest

from exports.compat.psycopg_timeout import set_response_timeout


def test_connection_is_closed_when_a_response_times_out(admin_url: str) -> None:
    with psycopg.connect(admin_url, autocommit=True) as connection:
        connection.execute("SET client_connection_check_interval = '100ms'")
        set_response_timeout(connection, 0.1)
        with pytest.raises(psycopg.OperationalError):
            connection.execute("SELECT pg_sleep(30)")
        assert connection.closed


def test_server_side_timeout_leaves_connection_usable(admin_url: str) -> None:
    with psycopg.connect(admin_url, autocommit=True) as connection:
        set_response_timeout(connection, 30)
        with pytest.raises(psycopg.errors.QueryCanceled):
            connection.execute("SET statement_timeout = '10ms'; SELECT pg_sleep(30)")
        assert connection.execute("SELECT 1").fetchall() == [(1,)]
