"""Tests for error handling and shutdown of PeriodicThread."""

import logging
import threading
import time

import pytest

from exports.support.periodic import PeriodicThread


def test_periodic_thread_continues_after_a_failed_run(caplog: pytest.LogCaptureFixture) -> None:
    runs = threading.Semaphore(0)

    def work() -> None:
        runs.release()
        raise RuntimeError("the disk is gone")

    with caplog.at_level(logging.WARNING, "exports.support.periodic"):
        thread = PeriodicThread("clean", work, every_seconds=0.01).start()
        assert [runs.acquire(timeout=20) for _ in range(3)] == [True, True, True]
        thread.stop()

    logged = caplog.records[0].__dict__
    assert (caplog.messages[0], logged["job"], logged["detail"]) == (
        "periodic_job_failed",
        "clean",
        "the disk is gone",
    )


def test_stopping_a_periodic_thread_waits_for_the_current_run() -> None:
    started = threading.Event()
    ended = threading.Event()

    def work() -> None:
        started.set()
        time.sleep(0.2)  # Simulates slow work.
        ended.set()

    thread = PeriodicThread("clean", work, every_seconds=1000).start()
    assert started.wait(20)
    thread.stop()
    assert ended.is_set()
