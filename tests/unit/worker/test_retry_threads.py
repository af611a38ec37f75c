"""Waiting for delivery retry threads during shutdown."""

import threading
import time

import pytest

from exports.worker.retries import RetryThreads


def test_join_abandons_blocked_thread_at_deadline(caplog: pytest.LogCaptureFixture) -> None:
    released = threading.Event()

    def block() -> None:
        released.wait(20)

    retries = RetryThreads(max_threads=1)
    retries.run(block)

    retries.join(give_up_at=time.monotonic())
    released.set()

    assert "delivery_retry_abandoned" in caplog.messages
