"""Tests for graceful shutdown at each stage of an attempt, and for a worker whose spool directory is full."""

from dataclasses import replace
from typing import TYPE_CHECKING, Any
from unittest.mock import create_autospec

import pytest

from exports.delivery.evidence import Found, Reply, StatResult, encode
from exports.delivery.proof_rules import UNPROVEN
from exports.models import ExportAttemptEvent
from exports.queue.sources import find_with_sources
from exports.states import FailureReason, Status
from exports.transports.sftp import delivery_connection
from exports.transports.sftp.delivery_connection import DeliveryConnection
from exports.worker.attempt import Attempt
from exports.worker.writes import AttemptWrites
from reconciliation import recovery
from tests.support import transitions
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.attempt_writes import FILE
from tests.support.faults.convergence import list_spool_files
from tests.support.queries import get_attempt_id, get_evidence, get_terms, get_transitions, is_lease_expired, reload
from tests.support.roles import run_as
from tests.support.waiting import lock_contacts, wait_until
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from pathlib import Path

    from exports.models import ExportJob

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


@pytest.fixture
def short_drain(spool: Path, settings: Any) -> Path:
    """Shorten the time that a worker waits for exports at shutdown. Return the spool directory."""
    settings.EXPORTS = replace(settings.EXPORTS, drain_seconds=0.2)
    return spool


def recover_and_get_detail(job: ExportJob) -> str | None:
    """Run recovery, and return the `detail` field of the export's `RequeuedByRecovery` event."""
    assert run_as("worker", recovery.recover)["returned"] == 1
    event: ExportAttemptEvent = ExportAttemptEvent.objects.get(job_id=job.id, kind="RequeuedByRecovery")
    return event.detail


def test_draining_worker_does_not_claim_an_export(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.drain.begin()

    assert not local_worker.run(job)

    assert reload(job).status == Status.QUEUED
    assert local_worker.message.acknowledged == 0


def test_worker_claims_nothing_if_its_spool_is_full(
    recipient: Recipient, local_worker: LocalWorker, settings: Any
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with_space = settings.EXPORTS
    settings.EXPORTS = replace(settings.EXPORTS, spool_min_free_bytes=2**62)

    assert not local_worker.run(job)
    assert (reload(job).status, reload(job).attempt_count, local_worker.message.acknowledged) == (Status.QUEUED, 0, 0)

    settings.EXPORTS = with_space
    assert local_worker.run(job)
    assert reload(job).status == Status.COMPLETED


def test_worker_finishes_its_export_during_shutdown_if_time_allows(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.before") as building:
        running = local_worker.start(job)
        building.wait()
        local_worker.drain.begin()
        building.resume()
        assert running.result()

    assert reload(job).status == Status.COMPLETED


def test_drain_timeout_cancels_the_build_and_releases_the_lease(
    short_drain: Path, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with lock_contacts():
        running = local_worker.start(job)
        wait_until(lambda: bool(list_spool_files(job.id, short_drain)))
        local_worker.drain.begin()
        running.result()

    assert list_spool_files(job.id, short_drain) == []
    assert get_transitions(job) == ["Claimed"]
    assert reload(job).status == Status.RUNNING
    assert is_lease_expired(job)
    assert recover_and_get_detail(job) == "returned"


def test_releasing_a_lease_does_not_use_up_an_attempt(
    short_drain: Path, recipient: Recipient, local_worker: LocalWorker, settings: Any
) -> None:
    del short_drain
    job = ExportFactory.create(destination=recipient.destination)
    with lock_contacts():
        running = local_worker.start(job)
        wait_until(lambda: reload(job).status == Status.RUNNING)
        local_worker.drain.begin()
        running.result()
    settings.EXPORTS = replace(settings.EXPORTS, max_attempts=1)

    assert recover_and_get_detail(job) == "returned"
    assert reload(job).attempt_count == 1
    assert reload(job).status == Status.QUEUED


def test_shutdown_honors_a_pending_stop_request(
    short_drain: Path, recipient: Recipient, local_worker: LocalWorker, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, stop_poll_seconds=30.0)  # the watcher does not see it in time
    job = ExportFactory.create(destination=recipient.destination)
    with lock_contacts():
        running = local_worker.start(job)
        wait_until(lambda: bool(list_spool_files(job.id, short_drain)))
        transitions.cancel(job)
        local_worker.drain.begin()
        running.result()

    assert get_transitions(job) == ["Claimed", "Stopped"]
    assert reload(job).status == Status.STOPPED


@pytest.mark.parametrize("point", ["build.after", "connect.after"])
def test_delivery_is_not_authorized_after_the_drain_timeout(
    point: str, short_drain: Path, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    calls: list[None] = []
    with paused_at(point) as pause:
        running = local_worker.start(job)
        pause.wait()
        local_worker.drain.on_drain_timeout(lambda: calls.append(None))  # Runs after the attempt's callback.
        local_worker.drain.begin()
        wait_until(lambda: bool(calls))
        pause.resume()
        running.result()

    assert get_transitions(job) == ["Claimed"]
    assert is_lease_expired(job)
    assert (recipient.list_files(), list_spool_files(job.id, short_drain)) == ([], [])
    assert recover_and_get_detail(job) == "returned"


def test_worker_aborts_its_upload_when_the_drain_timeout_expires(
    short_drain: Path, recipient: Recipient, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    del short_drain
    monkeypatch.setattr(delivery_connection, "SHUTDOWN_TIMEOUT_SECONDS", 0.1)
    start = create_autospec(DeliveryConnection.start, side_effect=DeliveryConnection.start)
    monkeypatch.setattr(DeliveryConnection, "start", start)
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("delivery.before_write") as uploading:
        running = local_worker.start(job)
        uploading.wait()
        local_worker.drain.begin()
        (connection,) = start.call_args.args
        wait_until(lambda: connection.session.is_broken)
        uploading.resume()
        running.result()

    assert not recipient.file_path(job).exists()
    assert any('"not_published"' in each and '"shutdown"' in each for each in get_evidence(job))
    assert not any('"about_to_publish"' in each for each in get_evidence(job))
    assert reload(job).status == Status.FAILED
    assert reload(job).failure_reason == FailureReason.NOT_DELIVERED


@pytest.mark.parametrize("point", ["delivery.after_intent", "delivery.before_publish", "delivery.after_publish"])
def test_shutdown_lets_a_worker_finish_publishing_its_file(
    point: str, short_drain: Path, recipient: Recipient, local_worker: LocalWorker
) -> None:
    del short_drain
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


def test_unknown_outcome_is_left_to_recovery_with_its_last_evidence(
    recipient: Recipient, local_worker: LocalWorker, settings: Any
) -> None:
    """Only a bucket's transport ends like this, and a bucket needs another process. So call `finish()` as it does."""
    settings.EXPORTS = replace(settings.EXPORTS, drain_seconds=0)
    job = ExportFactory.create(destination=recipient.destination, delivering=True)
    export = find_with_sources(job.id)
    assert export is not None
    worker = local_worker.worker()
    writes = AttemptWrites(job.id, get_attempt_id(job), worker.worker_id, worker.drain.get_retry_deadline)
    attempt = Attempt(export, recipient.contract.id, get_terms(recipient.destination), writes, worker)
    unanswered = transitions.published(job, Reply.NO_RESPONSE, StatResult(found=Found.NO_RESPONSE))
    local_worker.drain.begin()

    run_as("worker", attempt.finish, FILE, UNPROVEN, unanswered)

    assert (reload(job).status, get_evidence(job)) == (Status.DELIVERING, [encode(unanswered)])
