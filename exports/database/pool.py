"""Lets many threads that mostly wait for partners' servers share a few database connections.

A thread borrows a connection with its first query, and gives it back before it waits for a server. Code that runs in
such a thread uses Django as usual, but must not rely on the state of a session across a request to a partner.
"""

import math
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Final

from django.db import DEFAULT_DB_ALIAS, OperationalError, connections
from django.db.backends.base.base import BaseDatabaseWrapper

from exports.compat.thread_connections import copy_for_sharing, defer_thread_connection, set_thread_connection
from exports.support.network import before_remote_wait

MAX_WAIT_SECONDS: Final = 600.0
"""How long a thread waits for a connection. During an outage, their holders retry for minutes, and so must it."""
MAX_UNCHECKED_SECONDS: Final = 1.0
"""A connection that has been idle for longer is tested before it is used, as is the first that a thread borrows."""


class ConnectionPool:
    """At most `size` connections, which are opened on demand. Thread-safe."""

    def __init__(self, size: int) -> None:
        self._available = threading.BoundedSemaphore(size)
        self._idle: list[tuple[BaseDatabaseWrapper, float]] = []
        self._lock = threading.Lock()
        self._thread = threading.local()

    @contextmanager
    def share(self, on_wait: Callable[[], None] = lambda: None) -> Iterator[None]:
        """Make the calling thread use the pool within the block. `on_wait` is called before each wait for a server."""

        def before_wait() -> None:
            self.give_back()
            on_wait()

        own = connections[DEFAULT_DB_ALIAS]
        self._thread.own = own
        defer_thread_connection(partial(self._borrow, max_unchecked_seconds=-math.inf))
        token = before_remote_wait.set(before_wait)
        try:
            yield
        finally:
            before_remote_wait.reset(token)
            self.give_back()
            set_thread_connection(own)

    def give_back(self) -> None:
        """Return the calling thread's connection to the pool, unless it has none or is in a transaction."""
        borrowed: BaseDatabaseWrapper | None = getattr(self._thread, "borrowed", None)
        if borrowed is None or borrowed.in_atomic_block:
            return
        self._thread.borrowed = None
        defer_thread_connection(partial(self._borrow, max_unchecked_seconds=MAX_UNCHECKED_SECONDS))
        with self._lock:
            self._idle.append((borrowed, time.monotonic()))
        self._available.release()

    def close(self) -> None:
        """Close the idle connections. The pool remains usable."""
        with self._lock:
            while self._idle:
                connection, _idle_since = self._idle.pop()
                connection.close()

    def _borrow(self, max_unchecked_seconds: float) -> BaseDatabaseWrapper:
        if not self._available.acquire(timeout=MAX_WAIT_SECONDS):
            raise OperationalError(f"No database connection became free within {MAX_WAIT_SECONDS:g} seconds.")
        with self._lock:
            if self._idle:
                borrowed, idle_since = self._idle.pop()
            else:
                borrowed = copy_for_sharing(self._thread.own)
                idle_since = 0.0
        self._thread.borrowed = borrowed
        set_thread_connection(borrowed)
        if time.monotonic() - idle_since > max_unchecked_seconds:
            borrowed.close_if_unusable_or_obsolete()
        return borrowed
