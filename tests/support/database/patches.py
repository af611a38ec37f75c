"""Temporary changes to database functions, for mutants and negative controls."""

from collections.abc import Iterator
from contextlib import contextmanager

from django.db import connection


@contextmanager
def patch_function(name: str, old: str, new: str) -> Iterator[None]:
    """Temporarily replace text in a database function."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_get_functiondef(%s::regproc)", [name])
        (definition,) = cursor.fetchone()
        assert old in definition
        cursor.execute(definition.replace(old, new))
        try:
            yield
        finally:
            cursor.execute(definition)
