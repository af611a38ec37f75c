"""Capture the statements and round trips of database connections."""

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any
from unittest.mock import patch

import psycopg
from django.db import connections


@contextmanager
def capture_statements(alias: str) -> Iterator[list[str]]:
    """Collect the SQL statements that a connection runs, with their parameter values filled in.

    Django's own query log omits parameter values that are bound on the server.
    """
    statements: list[str] = []

    def record(execute: Callable[..., object], text: str, params: Any, *args: object) -> object:
        statements.append(psycopg.ClientCursor(connections[alias].connection).mogrify(text, params))
        return execute(text, params, *args)

    with connections[alias].execute_wrapper(record):
        yield statements


@contextmanager
def capture_round_trips() -> Iterator[list[str]]:
    """Record this thread's database round trips, and yield them as a list.

    Each entry is the name of the database role that was used.
    """
    roles: list[str] = []
    wait = psycopg.Connection.wait
    thread = threading.current_thread()

    def record(connection: psycopg.Connection[Any], *args: Any, **kwargs: Any) -> Any:
        if threading.current_thread() is thread:
            roles.append(connection.info.user)
        return wait(connection, *args, **kwargs)

    with patch.object(psycopg.Connection, "wait", record):
        yield roles
