"""Simulates a database outage."""

from collections.abc import Iterator
from contextlib import contextmanager
from unittest import mock

from django.db import connections


@contextmanager
def database_unavailable() -> Iterator[None]:
    """Point the web process's database connection at a closed port during the block."""
    connections["api"].close()
    with mock.patch.dict(connections["api"].settings_dict, PORT="1"):
        yield
