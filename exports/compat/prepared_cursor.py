"""Django cursors that use server-side parameter binding and support prepared statements.

Private API: the `cursor` attribute of Django's `CursorWrapper`, which stores the psycopg cursor.

Reason: The SQL statements in `exports/sql` are expensive to plan. Small exports take about 19% longer
if these statements are not prepared. Django's `server_side_binding` option would affect every ORM query,
and not all ORM queries can be prepared.

Contract test: tests/protocol/database/test_prepared_cursor.py. Django is pinned to one feature
release.
"""

from typing import Any, Self

import psycopg
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.utils import CursorWrapper


def open_cursor(connection: BaseDatabaseWrapper, *, prepare: bool) -> CursorWrapper:
    """Return a Django cursor that binds parameters on the server.

    If `prepare` is true, the database session caches each statement and its plan.
    """
    wrapper = connection.cursor()
    cursor_class = _PreparedCursor if prepare else _UnpreparedCursor
    wrapper.cursor = cursor_class(wrapper.cursor.connection)
    return wrapper


class _PreparedCursor(psycopg.Cursor[tuple[Any, ...]]):
    """A cursor that supplies psycopg's `prepare` argument, because Django's cursor does not forward it."""

    prepare = True

    def execute(self, query: Any, params: Any = None, **options: Any) -> Self:
        return super().execute(query, params, prepare=self.prepare, **options)


class _UnpreparedCursor(_PreparedCursor):
    prepare = False
