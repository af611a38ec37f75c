"""Tests for how a worker that is shutting down waits for the threads that retry deliveries."""

import threading
import time

import pytest

from exports.worker.retries import RetryThreads


def test_shutdown_stops_waiting_for_a_blocked_retry_thread_at_the_deadline(caplog: pytest.LogCaptureFixture) -> None:
    released = threading.Event()

    def block() -> None:
        released.wait(20)

    retries = RetryThreads(max_threads=1)
    retries.run(block)

    retries.join(deadline=time.monotonic())
    released.set()

    assert "delivery_retry_abandoned" in caplog.messages
