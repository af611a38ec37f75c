"""Moves a Django database connection from one thread to another.

Reason: Django gives each thread a connection of its own, so a worker would need one for every export that waits for a
server. Django's `pool` option does not fit. It turns `close()` into a return to the pool, but after a lost response the
session must really end (invariant I6). It also repeats `connection_created`, and so the rewind check, for every loan.

Private API: the connection's `copy()` and `inc_thread_sharing()`, and assignment to `connections[alias]`.

Contract test: tests/protocol/database/test_pool.py. Django is pinned to one feature release.
"""

from collections.abc import Callable
from typing import cast

from django.db import DEFAULT_DB_ALIAS, connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.utils.functional import SimpleLazyObject


def copy_for_sharing(connection: BaseDatabaseWrapper) -> BaseDatabaseWrapper:
    """Return an unopened connection with the same settings. Any thread may use it, but only one at a time."""
    shared = connection.copy()
    shared.inc_thread_sharing()
    return shared


def set_thread_connection(connection: BaseDatabaseWrapper) -> None:
    connections[DEFAULT_DB_ALIAS] = connection


def defer_thread_connection(get_connection: Callable[[], BaseDatabaseWrapper]) -> None:
    """Make the calling thread get its default connection from `get_connection` when it next uses the database."""
    set_thread_connection(cast("BaseDatabaseWrapper", SimpleLazyObject(get_connection)))
