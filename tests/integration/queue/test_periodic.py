"""Periodic work goes on whatever a run meets; and each host's worker cleans its own disk, without beat."""

import logging
import os
import threading
import time
import uuid
from pathlib import Path

import pytest

from config.dev.stack import Stack
from exports.files.spool import file_name
from exports.periodic import PeriodicThread
from tests.support.processes import running_worker, worker_environment
from tests.support.waiting import wait_until


def test_work_that_fails_is_logged_and_done_again(caplog: pytest.LogCaptureFixture) -> None:
    runs = threading.Semaphore(0)

    def work() -> None:
        runs.release()
        raise RuntimeError("the disk is gone")

    with caplog.at_level(logging.WARNING, "exports.periodic"):
        thread = PeriodicThread("clean", work, every_seconds=0.01).start()
        assert [runs.acquire(timeout=20) for _ in range(3)] == [True, True, True]
        thread.stop()

    logged = caplog.records[0].__dict__
    assert (caplog.messages[0], logged["work"], logged["words"]) == (
        "periodic_job_failed",
        "clean",
        "the disk is gone",
    )


def test_stopping_waits_for_the_work_in_hand() -> None:
    begun, ended = threading.Event(), threading.Event()

    def work() -> None:
        begun.set()
        time.sleep(0.2)  # the work itself
        ended.set()

    thread = PeriodicThread("clean", work, every_seconds=1000).start()
    assert begun.wait(20)
    thread.stop()
    assert ended.is_set()


@pytest.mark.processes
@pytest.mark.usefixtures("empty_broker")
@pytest.mark.django_db(transaction=True, databases=["default", "worker"])
def test_two_workers_with_spools_of_their_own_each_clean_theirs_without_beat(stack: Stack, tmp_path: Path) -> None:
    left = [a_leftover(tmp_path / host) for host in ("one", "other")]
    first, second = (worker_environment(stack.broker.url(), each.parent) for each in left)
    with running_worker(first, tmp_path / "first.log"), running_worker(second, tmp_path / "second.log"):
        wait_until(lambda: not any(each.exists() for each in left), 60)


def a_leftover(spool: Path) -> Path:
    """Leave a file of an attempt that nobody knows, older than any attempt."""
    spool.mkdir(mode=0o700)
    path = spool / file_name(uuid.uuid4(), uuid.uuid4())
    path.write_text("contacts")
    path.chmod(0o600)
    os.utime(path, (0, 0))
    return path
