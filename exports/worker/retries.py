"""Background threads that retry deliveries while a partner's server is failing."""

import contextvars
import logging
import threading
import time
from collections.abc import Callable

from django.db import connections

logger = logging.getLogger(__name__)

MAX_RETRY_THREADS = 64
"""The maximum number of retry threads per worker process.

Each thread uses an SSH connection and a spool file.
"""
FINISH_TIMEOUT_SECONDS = 60.0
"""The extra time allowed for recording delivery outcomes after the shutdown grace period has ended."""


class RetryThreads:
    """A set of up to `max_threads` background threads that retry deliveries outside Celery's thread pool."""

    def __init__(self, max_threads: int) -> None:
        self._max_threads = max_threads
        self._threads: list[threading.Thread] = []
        self._lock = threading.Lock()

    def run(self, retry: Callable[[], None]) -> None:
        """Call `retry` in a new thread that inherits the caller's log context.

        If no thread is available, `retry` runs in the calling thread.
        """
        if not self._start(retry):
            retry()

    def join(self, *, deadline: float) -> None:
        """Wait until all threads have finished or `deadline` (a `time.monotonic()` value) is reached.

        A thread that is still running at the deadline ends when the process exits. The recovery job then
        resolves that thread's export attempt.
        """
        for thread in list(self._threads):
            thread.join(max(0.0, deadline - time.monotonic()))
            if thread.is_alive():
                logger.warning("delivery_retry_abandoned")

    def _start(self, retry: Callable[[], None]) -> bool:
        with self._lock:
            self._threads = [thread for thread in self._threads if thread.is_alive()]
            if len(self._threads) >= self._max_threads:
                return False
            thread = threading.Thread(
                target=contextvars.copy_context().run, args=(_run, retry), name="delivery-retry", daemon=True
            )
            try:
                thread.start()
            except RuntimeError:  # The operating system's thread limit was reached.
                return False
            self._threads.append(thread)
            return True


def _run(retry: Callable[[], None]) -> None:
    try:
        retry()
    except Exception:  # The lease is no longer renewed, so recovery takes the attempt over.
        logger.exception("delivery_retry_failed")
    finally:
        connections.close_all()
