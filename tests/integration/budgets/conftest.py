"""Speed is held by counts of statements, round trips and connections: times depend on who else is on the machine."""

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import psycopg
import pytest
from django.db import connections

from tests.bench.deliveries import live
from tests.bench.places import make_place


@pytest.fixture
def one_life() -> Callable[[], object]:
    """Return what lives one export's life, delivered nowhere, on sessions that have prepared everything."""
    place = make_place()
    live(place)
    return lambda: live(place)


class RoundTrips:
    """How often a connection was waited for."""

    def __init__(self) -> None:
        self.count = 0


@contextmanager
def count_round_trips(using: str) -> Iterator[RoundTrips]:
    """Count the waits for answers on an alias's connection."""
    raw: Any = connections[using].connection
    counted, wait = RoundTrips(), raw.wait

    def count(*arguments: Any, **named: Any) -> Any:
        counted.count += 1
        return wait(*arguments, **named)

    raw.wait = count
    try:
        yield counted
    finally:
        raw.wait = wait


@contextmanager
def count_in_this_thread(monkeypatch: pytest.MonkeyPatch) -> Iterator[RoundTrips]:
    """Count the waits for answers on every connection that this thread uses."""
    counted, wait, thread = RoundTrips(), psycopg.Connection.wait, threading.get_ident()

    def count(*arguments: Any, **named: Any) -> Any:
        counted.count += threading.get_ident() == thread
        return wait(*arguments, **named)

    with monkeypatch.context() as patched:
        patched.setattr(psycopg.Connection, "wait", count)
        yield counted
