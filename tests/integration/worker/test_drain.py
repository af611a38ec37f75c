"""What SIGTERM does to an attempt, by where it stands: nothing is burnt, nothing is sent that was not announced.

And a full disk: a worker that could only fail claims nothing either.
"""

from __future__ import annotations

import threading
import time
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest

from exports.delivery import delivery_connection
from exports.models import ExportAttemptEvent
from exports.states import FailureReason, Status
from exports.worker.process import Drain
from reconciliation import recovery
from tests.support import transitions
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.convergence import list_spool_files
from tests.support.faults.scenarios import BY_NAME
from tests.support.queries import get_evidence, get_transitions, is_lease_expired, reload
from tests.support.routing import run_as
from tests.support.waiting import lock_contacts, wait_until
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from pathlib import Path

    from exports.models import ExportJob

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


@pytest.fixture
def brief(spool: Path, settings: Any) -> Path:
    """Set a drain bound that is reached as soon as the drain begins to matter."""
    settings.EXPORTS = replace(settings.EXPORTS, drain_seconds=0.2)
    return spool


def requeued_as(job: ExportJob) -> str | None:
    """Run recovery and return what its event says of the requeued attempt."""
    assert run_as("worker", recovery.recover)["returned"] == 1
    event: ExportAttemptEvent = ExportAttemptEvent.objects.get(job_id=job.id, kind="RequeuedByRecovery")
    return event.detail


def test_a_process_on_its_way_out_claims_nothing(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.drain.begin()

    assert not local_worker.run(job)

    assert reload(job).status == Status.QUEUED
    assert local_worker.message.acknowledged == 0


def test_a_worker_that_can_keep_no_file_claims_nothing(
    recipient: Recipient, local_worker: LocalWorker, settings: Any
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with_space, settings.EXPORTS = settings.EXPORTS, replace(settings.EXPORTS, spool_min_free_bytes=2**62)

    assert not local_worker.run(job)
    assert (reload(job).status, reload(job).attempt_count, local_worker.message.acknowledged) == (Status.QUEUED, 0, 0)

    settings.EXPORTS = with_space
    assert local_worker.run(job)
    assert reload(job).status == Status.COMPLETED


def test_a_build_that_ends_within_the_bound_is_delivered(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.before") as building:
        running = local_worker.start(job)
        building.wait()
        local_worker.drain.begin()
        building.resume()
        assert running.result()

    assert reload(job).status == Status.COMPLETED


def test_a_build_at_the_bound_is_cancelled_its_file_deleted_and_its_lease_given_back(
    brief: Path, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with lock_contacts():
        running = local_worker.start(job)
        wait_until(lambda: bool(list_spool_files(job.id, brief)))
        local_worker.drain.begin()
        running.result()

    assert list_spool_files(job.id, brief) == []
    assert get_transitions(job) == ["Claimed"]
    assert reload(job).status == Status.RUNNING
    assert is_lease_expired(job)
    assert requeued_as(job) == "returned"


def test_an_attempt_given_back_does_not_count_towards_the_cap(
    brief: Path, recipient: Recipient, local_worker: LocalWorker
) -> None:
    del brief
    job = ExportFactory.create(destination=recipient.destination)
    with lock_contacts():
        running = local_worker.start(job)
        wait_until(lambda: reload(job).status == Status.RUNNING)
        local_worker.drain.begin()
        running.result()
    limits_of_one = BY_NAME["exhaust"].get_settings()
    assert limits_of_one.max_attempts == 1

    assert requeued_as(job) == "returned"
    assert reload(job).attempt_count == 1
    assert reload(job).status == Status.QUEUED


def test_an_attempt_at_the_bound_that_somebody_asked_to_stop_is_stopped_instead(
    brief: Path, recipient: Recipient, local_worker: LocalWorker, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, stop_poll_seconds=30.0)  # the watcher does not see it in time
    job = ExportFactory.create(destination=recipient.destination)
    with lock_contacts():
        running = local_worker.start(job)
        wait_until(lambda: bool(list_spool_files(job.id, brief)))
        transitions.cancel(job)
        local_worker.drain.begin()
        running.result()

    assert get_transitions(job) == ["Claimed", "Stopped"]
    assert reload(job).status == Status.STOPPED


@pytest.mark.parametrize("point", ["build.after", "connect.after"])
def test_an_attempt_at_the_bound_that_has_built_its_file_does_not_cross_cutoff_2(
    point: str, brief: Path, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    calls: list[None] = []
    with paused_at(point) as stand:
        running = local_worker.start(job)
        stand.wait()
        local_worker.drain.on_drain_timeout(lambda: calls.append(None))  # after the attempt's own: they are run in turn
        local_worker.drain.begin()
        wait_until(lambda: bool(calls))
        stand.resume()
        running.result()

    assert get_transitions(job) == ["Claimed"]
    assert is_lease_expired(job)
    assert (recipient.list_files(), list_spool_files(job.id, brief)) == ([], [])
    assert requeued_as(job) == "returned"


def test_an_upload_that_goes_on_long_after_the_bound_ends_without_publishing(
    brief: Path, recipient: Recipient, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    del brief
    monkeypatch.setattr(delivery_connection, "SHUTDOWN_SECONDS", 0.1)
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("delivery.before_write") as uploading:
        running = local_worker.start(job)
        uploading.wait()
        local_worker.drain.begin()
        wait_until(lambda: local_worker.drain.is_over)
        time.sleep(1)
        uploading.resume()
        running.result()

    assert not recipient.file_path(job).exists()
    assert any('"not_published"' in each and '"shutdown"' in each for each in get_evidence(job))
    assert not any('"about_to_publish"' in each for each in get_evidence(job))
    assert reload(job).status == Status.FAILED
    assert reload(job).failure_reason == FailureReason.NOT_DELIVERED


@pytest.mark.parametrize("point", ["delivery.after_announce", "delivery.before_publish", "delivery.after_publish"])
def test_an_upload_at_the_bound_whose_publish_was_announced_waits_for_the_answer(
    point: str, brief: Path, recipient: Recipient, local_worker: LocalWorker
) -> None:
    del brief
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at(point) as publishing:
        running = local_worker.start(job)
        publishing.wait()
        local_worker.drain.begin()
        wait_until(lambda: local_worker.drain.is_over)
        publishing.resume()
        running.result()

    assert reload(job).status == Status.COMPLETED
    assert recipient.has_authorized_file(job)


def test_beginning_takes_no_lock_that_the_interrupted_thread_may_hold() -> None:
    drain = Drain()
    done = threading.Event()

    def handler_interrupts_a_wait() -> None:
        with drain._begun._cond:  # type: ignore[attr-defined] # what a wait holds when a signal comes
            drain.begin()
            done.set()

    threading.Thread(target=handler_interrupts_a_wait, daemon=True).start()
    assert done.wait(5)
    assert drain.wait_until_begun(5)


def test_beginning_twice_keeps_the_first_bound() -> None:
    drain = Drain()
    drain.begin()
    ends_at = drain.ends_at
    wait_until(lambda: time.monotonic() > ends_at - drain_seconds())
    drain.begin()
    assert drain.ends_at == ends_at


def drain_seconds() -> float:
    return BY_NAME["deliver"].get_settings().drain_seconds


def test_what_is_registered_after_the_bound_runs_at_once_and_what_was_taken_back_never(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, drain_seconds=0.05)
    drain = Drain()
    taken_back, kept, late = threading.Event(), threading.Event(), threading.Event()
    drain.on_drain_timeout(taken_back.set)()
    drain.on_drain_timeout(kept.set)
    drain.begin()
    assert kept.wait(5)
    drain.on_drain_timeout(late.set)

    assert late.is_set()
    assert not taken_back.is_set()
