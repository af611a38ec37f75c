"""Tests for races between the recovery job and a worker whose lease has expired.

The recovery job takes over an export attempt while the worker is still running that attempt. The job and the
worker use separate database sessions.
"""

from collections.abc import Callable
from typing import Any
from uuid import UUID

import pytest

from exports.delivery.evidence import encode
from exports.models import Destination, ExportAttemptEvent, ExportJob
from exports.states import Authorization, CancellationOutcome, EventKind, FailureReason, Status, WriteResult
from exports.support import failpoints
from reconciliation import recovery
from tests.support.cancellation import assert_recorded, build_cancellation, submit
from tests.support.constants import ALIASES, LEASE_SECONDS
from tests.support.database.parameters import authorization_parameters
from tests.support.database.sessions import BackgroundCall, run_statement, session, wait_until_blocked_by
from tests.support.factories import ExportFactory
from tests.support.queries import get_attempt_id, get_event_kinds, get_wake_up_ids, reload
from tests.support.recovery import RUN_ID, recover, requeue
from tests.support.transitions import about_to_publish, append_evidence, authorize, claim, expire_lease, published

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def renew(job: ExportJob, attempt_id: UUID | None = None) -> WriteResult:
    return ExportJob.objects.db_manager("worker").renew_lease(
        job_id=job.id, attempt_id=attempt_id or get_attempt_id(job), lease_seconds=LEASE_SECONDS
    )


def requeue_params(job: ExportJob) -> dict[str, Any]:
    return {
        "job_id": job.id,
        "expired_attempt_id": job.attempt_id,
        "max_attempts": 5,
        "recovery_run_id": RUN_ID,
    }


def test_canceling_a_requeued_export_records_the_number_of_attempts(
    destination: Destination,
) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)
    recover()

    request = assert_recorded(submit(build_cancellation(job)))

    assert (request.outcome, request.found_status) == (CancellationOutcome.CANCELED_WHILE_QUEUED, Status.QUEUED)
    assert (request.found_attempt_count, request.found_attempt_id) == (1, None)
    assert get_event_kinds(job) == ["Claimed", "RequeuedByRecovery"]


def test_requeue_restarts_the_time_until_the_next_sweep(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    claimed = ExportAttemptEvent.objects.get(job_id=job.id, kind=EventKind.CLAIMED)
    expire_lease(job)

    recover()

    assert job.woken_at < claimed.recorded_at < reload(job).woken_at


def test_worker_cannot_authorize_delivery_if_recovery_requeues_the_export(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)
    with session("worker") as taking_over:
        with taking_over.transaction():
            assert run_statement(taking_over, "requeue", **requeue_params(job)) == [(job.id,)]
            authorizing = BackgroundCall(lambda: authorize(job, destination))
            wait_until_blocked_by(taking_over)
        result = authorizing.result()

    assert result is Authorization.NOT_OWNER
    assert (reload(job).status, get_event_kinds(job)) == (Status.QUEUED, ["Claimed", "RequeuedByRecovery"])


def test_lease_stays_expired_after_a_requeue_is_rolled_back(
    destination: Destination,
) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)
    with session("worker") as taking_over:
        taking_over.autocommit = False
        run_statement(taking_over, "requeue", **requeue_params(job))
        authorizing = BackgroundCall(lambda: authorize(job, destination))
        wait_until_blocked_by(taking_over)
        taking_over.rollback()
        result = authorizing.result()

    assert result is Authorization.LEASE_LAPSED
    assert (reload(job).status, get_event_kinds(job)) == (Status.RUNNING, ["Claimed"])


@pytest.mark.parametrize("commits", [True, False])
def test_recovery_does_not_requeue_if_the_worker_authorizes_delivery_first(
    destination: Destination, *, commits: bool
) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)
    with session("worker") as worker:
        worker.autocommit = False
        # The lease is current only during the authorization, so nothing but the status can stop the requeue.
        run_statement(worker, "renew_lease", job_id=job.id, attempt_id=job.attempt_id, lease_seconds=LEASE_SECONDS)
        rows = run_statement(worker, "authorize_delivery", **authorization_parameters(job, destination))
        assert rows == [("Authorized",)]
        assert run_statement(worker, "renew_lease", job_id=job.id, attempt_id=job.attempt_id, lease_seconds=-1.0)
        requeuing = BackgroundCall(lambda: requeue(job))
        wait_until_blocked_by(worker)
        worker.commit() if commits else worker.rollback()
        written = requeuing.result()

    assert written is (WriteResult.REFUSED if commits else WriteResult.APPLIED)
    assert reload(job).status == (Status.DELIVERING if commits else Status.QUEUED)


def run_once_at(point: str, action: Callable[[], object]) -> None:
    """Run `action` once, when the failpoint is first reached."""

    def once() -> None:
        failpoints.disarm(point)
        action()

    failpoints.arm(point, once)


@pytest.mark.parametrize("status", [Status.RUNNING, Status.DELIVERING])
def test_recovery_skips_an_attempt_if_its_lease_was_just_renewed(destination: Destination, status: Status) -> None:
    job = ExportFactory.create(destination=destination, status=status)
    expire_lease(job, seconds=10_000)
    point = "recover.requeued.before" if job.status == Status.RUNNING else "recover.resolved.before"
    run_once_at(point, lambda: BackgroundCall(lambda: renew(job)).result())
    before = get_event_kinds(job)

    recovered = recover()

    assert recovered.changed == 1
    assert (reload(job).status, reload(job).attempt_id) == (job.status, job.attempt_id)
    assert [kind for kind in get_event_kinds(job) if kind != EventKind.DELIVERY_EVIDENCE] == before


def test_export_is_not_requeued_if_its_lease_is_renewed_concurrently(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)
    with session("worker") as worker:
        with worker.transaction():
            run_statement(worker, "renew_lease", job_id=job.id, attempt_id=job.attempt_id, lease_seconds=LEASE_SECONDS)
            requeuing = BackgroundCall(lambda: requeue(job))
            wait_until_blocked_by(worker)
        assert requeuing.result() is WriteResult.REFUSED

    assert get_event_kinds(job) == ["Claimed"]


def test_recovery_marks_an_export_as_failed_if_publishing_never_started(
    destination: Destination,
) -> None:
    job = ExportFactory.create(destination=destination, delivering=True)
    expire_lease(job)

    assert recover().not_delivered == 1
    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, FailureReason.NOT_DELIVERED)
    assert get_event_kinds(job)[-1] == EventKind.RESOLVED_BY_RECOVERY
    assert len(get_wake_up_ids(job)) == 1


def test_recovery_skips_an_export_that_starts_publishing_concurrently(
    destination: Destination,
) -> None:
    job = ExportFactory.create(destination=destination, delivering=True)
    expire_lease(job)
    with session("worker") as worker:
        worker.autocommit = False
        intent = encode(about_to_publish(job))
        assert run_statement(worker, "record_publishing", job_id=job.id, attempt_id=job.attempt_id, detail=intent)
        recovering = BackgroundCall(lambda: without_lock_timeout(recover))
        wait_until_blocked_by(worker)
        worker.commit()
        recovered = recovering.result()

    assert (recovered.not_delivered, reload(job).status) == (0, Status.DELIVERING)


def without_lock_timeout(call: Callable[[], Any]) -> Any:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(recovery, "LOCK_TIMEOUT_MS", 60_000)
        return call()


@pytest.mark.parametrize("status", [Status.RUNNING, Status.DELIVERING])
def test_expired_lease_can_be_renewed_before_takeover(destination: Destination, status: Status) -> None:
    job = ExportFactory.create(destination=destination, status=status)
    expire_lease(job, seconds=10_000)

    assert renew(job) is WriteResult.APPLIED
    assert recover().changed == 0
    assert reload(job).status == job.status


@pytest.mark.parametrize("status", [Status.RUNNING, Status.DELIVERING])
def test_lease_cannot_be_renewed_after_takeover(destination: Destination, status: Status) -> None:
    job = ExportFactory.create(destination=destination, status=status)
    expire_lease(job, seconds=10_000)
    recover()
    after = reload(job)

    assert after.status in {Status.QUEUED, Status.FAILED}
    assert renew(job) is WriteResult.REFUSED
    assert reload(job).lease_expires_at is None


def test_expired_lease_must_be_renewed_before_delivery_is_authorized(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)

    refused = authorize(job, destination)
    renewed = renew(job)
    allowed = authorize(job, destination)

    assert (refused, renewed, allowed) == (
        Authorization.LEASE_LAPSED,
        WriteResult.APPLIED,
        Authorization.AUTHORIZED,
    )


def test_recovery_applies_a_pending_cancellation_after_the_lease_expires(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    submit(build_cancellation(job))
    expire_lease(job)

    assert recover().stopped == 1
    assert (reload(job).status, reload(job).attempt_id) == (Status.STOPPED, job.attempt_id)
    assert get_event_kinds(job) == ["Claimed", "StoppedByRecovery"]


def test_export_fails_when_the_lease_of_its_final_attempt_expires(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    for _ in range(4):
        claim(reload(job), destination)
        expire_lease(job)
        assert recover().requeued == 1
    claim(reload(job), destination)
    expire_lease(job)

    assert recover().exhausted == 1
    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, FailureReason.ATTEMPTS_EXHAUSTED)
    assert get_event_kinds(job)[-2:] == ["Claimed", "AttemptsExhausted"]


def test_export_fails_after_five_crashed_attempts(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    attempts = 0
    while reload(job).status == Status.QUEUED:
        claim(reload(job), destination)
        attempts += 1
        expire_lease(job)
        recover()

    assert attempts == 5
    assert (reload(job).status, reload(job).attempt_count) == (Status.FAILED, 5)
    assert len(get_wake_up_ids(job)) == 5  # one at creation, and one for each of four requeues


def test_releasing_a_lease_does_not_use_up_an_attempt(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    for _ in range(7):
        attempt_id = claim(reload(job), destination)
        ExportJob.objects.db_manager("worker").return_lease(job_id=job.id, attempt_id=attempt_id)
        assert recover().returned == 1

    returned = ExportAttemptEvent.objects.filter(job_id=job.id, kind=EventKind.REQUEUED_BY_RECOVERY)
    assert {event.detail for event in returned} == {"returned"}
    assert (reload(job).status, reload(job).attempt_count) == (Status.QUEUED, 7)


def test_superseded_attempt_can_add_evidence_without_changing_the_status(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)
    recover()
    claim(reload(job), destination)
    before = reload(job)

    append_evidence(job, about_to_publish(job), published(job))

    evidence = ExportAttemptEvent.objects.filter(job_id=job.id, kind=EventKind.DELIVERY_EVIDENCE)
    assert {event.attempt_id for event in evidence} == {job.attempt_id}
    assert evidence.count() == 2
    assert (reload(job).status, reload(job).attempt_id) == (before.status, before.attempt_id)


def test_superseded_attempt_cannot_change_the_export(destination: Destination) -> None:
    jobs = ExportJob.objects.db_manager("worker")
    job = ExportFactory.create(destination=destination, running=True)
    sent = ExportFactory.create(destination=destination, delivering=True)
    expire_lease(job, sent, seconds=10_000)
    recover()

    assert authorize(job, destination) is Authorization.NOT_OWNER
    finished = jobs.finish_delivery(
        job_id=sent.id,
        attempt_id=get_attempt_id(sent),
        worker_id="worker:test",
        outcome=Status.COMPLETED,
        reason=None,
        explanation="late",
    )
    failed = jobs.finish_failed(
        job_id=job.id,
        attempt_id=get_attempt_id(job),
        worker_id="worker:test",
        reason=FailureReason.BUILD_FAILED,
        detail=None,
    )
    assert (finished, failed) == (WriteResult.REFUSED, WriteResult.REFUSED)
    assert (reload(job).status, reload(sent).status) == (Status.QUEUED, Status.FAILED)
