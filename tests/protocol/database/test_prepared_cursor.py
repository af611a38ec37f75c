"""Tests that an undocumented Django attribute still behaves as `exports.compat.prepared_cursor` expects."""

import pytest
from django.db import DataError, connection

from exports.compat.prepared_cursor import open_cursor

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.mark.parametrize("prepare", [True, False])
def test_cursor_uses_a_prepared_statement_only_if_requested(*, prepare: bool) -> None:
    connection.close()

    for number in range(10):  # By default, psycopg prepares a statement after five executions.
        with open_cursor(connection, prepare=prepare) as cursor:
            cursor.execute("SELECT %s::int, current_query()", [number])
            assert cursor.fetchall() == [(number, "SELECT $1::int, current_query()")]

    with connection.cursor() as cursor:
        cursor.execute("SELECT statement FROM pg_prepared_statements")
        assert cursor.fetchall() == ([("SELECT $1::int, current_query()",)] if prepare else [])


def test_cursor_raises_django_exceptions() -> None:
    with open_cursor(connection, prepare=True) as cursor, pytest.raises(DataError):
        cursor.execute("SELECT 1 / %s::int", [0])
