"""Tests that a worker's shutdown does not wait past its deadline for a stuck retry thread."""

import threading
import time

import pytest

from exports.worker.retries import RetryThreads


def test_shutdown_stops_waiting_for_a_stuck_thread_at_the_deadline(caplog: pytest.LogCaptureFixture) -> None:
    released = threading.Event()

    def block() -> None:
        released.wait(20)

    retries = RetryThreads(max_threads=1)
    retries.run(block)

    retries.join(deadline=time.monotonic())
    released.set()

    assert "delivery_retry_abandoned" in caplog.messages
