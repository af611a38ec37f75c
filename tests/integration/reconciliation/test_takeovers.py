"""The matrix row "Recovery interleavings": a test a sentence, quoted in our own words.

Takeovers and the worker's own writes meet on real sessions; who waits for whom is read from the server.
"""

from collections.abc import Callable
from typing import Any
from uuid import UUID

import pytest
from django.db import connections

from exports import failpoints
from exports.delivery.verdicts.evidence import encode
from exports.models import Destination, ExportAttemptEvent, ExportJob
from exports.states import Authorization, CancellationOutcome, EventKind, FailureReason, Status, WriteResult
from reconciliation import recovery
from tests.support import valid_histories
from tests.support.cancellation import build_cancellation, recorded, submit
from tests.support.constants import ALIASES, CONTENT, LEASE_SECONDS, SHA256
from tests.support.database.sessions import Background, run, session, wait_until_blocked_by
from tests.support.factories import ExportFactory
from tests.support.queries import get_attempt_id, get_event_kinds, get_terms, get_wake_up_ids, reload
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


def authorize_params(job: ExportJob, destination: Destination) -> dict[str, Any]:
    return {
        "job_id": job.id,
        "attempt_id": job.attempt_id,
        "final_name": get_terms(destination).final_name(job.delivery_key),
        "file_rows": 1,
        "file_bytes": len(CONTENT),
        "file_sha256": SHA256,
        "parts": [],
        "members": b"",
        "counts": "{}",
        "revision": 0,
    }


def test_a_cancellation_after_recovery_returned_the_job_finds_it_queued_with_its_attempts(
    destination: Destination,
) -> None:
    """A cancellation that finds Queued after a requeue: CanceledWhileQueued, attempt count not zero."""
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)
    recover()

    request = recorded(submit(build_cancellation(job)))

    assert (request.outcome, request.found_status) == (CancellationOutcome.CANCELED_WHILE_QUEUED, Status.QUEUED)
    assert (request.found_attempt_count, request.found_attempt_id) == (1, None)
    assert get_event_kinds(job) == ["Claimed", "RequeuedByRecovery"]


def test_an_authorization_that_waits_for_a_requeue_finds_that_it_owns_nothing(destination: Destination) -> None:
    """The return to Queued and a late authorization cannot both commit: here the return is first."""
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)
    with session("worker") as taking_over:
        with taking_over.transaction():
            assert run(taking_over, "requeue", **requeue_params(job)) == [(job.id,)]
            authorizing = Background(lambda: authorize(job, destination))
            wait_until_blocked_by(taking_over)
        word = authorizing.result()

    assert word is Authorization.NOT_OWNER
    assert (reload(job).status, get_event_kinds(job)) == (Status.QUEUED, ["Claimed", "RequeuedByRecovery"])


def test_a_requeue_that_rolls_back_leaves_the_late_authorization_a_lapsed_lease(destination: Destination) -> None:
    """The return to Queued and a late authorization cannot both commit: here neither does."""
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)
    with session("worker") as taking_over:
        taking_over.autocommit = False
        run(taking_over, "requeue", **requeue_params(job))
        authorizing = Background(lambda: authorize(job, destination))
        wait_until_blocked_by(taking_over)
        taking_over.rollback()
        word = authorizing.result()

    assert word is Authorization.LEASE_LAPSED
    assert (reload(job).status, get_event_kinds(job)) == (Status.RUNNING, ["Claimed"])


@pytest.mark.parametrize("commits", [True, False])
def test_a_requeue_that_waits_for_a_late_authorization_matches_only_if_that_is_undone(
    destination: Destination, *, commits: bool
) -> None:
    """The return to Queued and a late authorization cannot both commit: here the authorization is first."""
    job = ExportFactory.create(destination=destination, running=True)
    lapse_soon(job)
    with session("worker") as worker:
        worker.autocommit = False
        assert run(worker, "authorize_delivery", **authorize_params(job, destination)) == [("Authorized",)]
        wait_for_lapse(job)
        returning = Background(lambda: requeue(job))
        wait_until_blocked_by(worker)
        worker.commit() if commits else worker.rollback()
        written = returning.result()

    assert written is (WriteResult.REFUSED if commits else WriteResult.APPLIED)
    assert reload(job).status == (Status.DELIVERING if commits else Status.QUEUED)


def lapse_soon(job: ExportJob) -> None:
    """Leave the lease current for the next statement, and for no longer than a second."""
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_jobs SET lease_expires_at = clock_timestamp() + interval '0.5 s' WHERE id = %s", [job.id]
        )


def wait_for_lapse(job: ExportJob) -> None:
    """Wait in the database for the row's own lease to end; the committed row is read, nothing is locked."""
    with session("default") as owner:
        owner.execute(
            "SELECT pg_sleep_until(lease_expires_at + interval '1 ms') FROM export_jobs WHERE id = %s", [job.id]
        )


def before_the_takeover(point: str, action: Callable[[], object]) -> None:
    """Do something between recovery's scan and its statement, once."""

    def once() -> None:
        failpoints.disarm(point)
        action()

    failpoints.arm(point, once)


@pytest.mark.parametrize("stage", [valid_histories.running, valid_histories.delivering])
def test_a_lease_renewed_after_the_scan_prevents_the_takeover(
    destination: Destination, stage: Callable[[Destination], ExportJob]
) -> None:
    """A renewal between recovery's scan and its statement: no takeover."""
    job = stage(destination)
    expire_lease(job, seconds=10_000)
    point = "recover.requeued.before" if job.status == Status.RUNNING else "recover.resolved.before"
    before_the_takeover(point, lambda: Background(lambda: renew(job)).result())
    before = get_event_kinds(job)

    recovered = recover()

    assert recovered.changed == 1
    assert (reload(job).status, reload(job).attempt_id) == (job.status, job.attempt_id)
    assert [kind for kind in get_event_kinds(job) if kind != EventKind.DELIVERY_EVIDENCE] == before


def test_an_uncommitted_renewal_makes_the_takeover_wait_and_then_match_nothing(destination: Destination) -> None:
    """A renewal still uncommitted when the takeover arrives: the takeover waits, looks again, and matches nothing."""
    job = ExportFactory.create(destination=destination, running=True)
    expire_lease(job)
    with session("worker") as worker:
        with worker.transaction():
            run(worker, "renew_lease", job_id=job.id, attempt_id=job.attempt_id, lease_seconds=LEASE_SECONDS)
            returning = Background(lambda: requeue(job))
            wait_until_blocked_by(worker)
        assert returning.result() is WriteResult.REFUSED

    assert get_event_kinds(job) == ["Claimed"]


def test_a_crash_between_cutoff_2_and_the_announcement_ends_not_delivered_and_sends_nothing(
    destination: Destination,
) -> None:
    """Crashed after cutoff 2, before anything was published: never a second upload, and a replacement may follow."""
    job = ExportFactory.create(destination=destination, delivering=True)
    expire_lease(job)

    assert recover().not_delivered == 1
    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, FailureReason.NOT_DELIVERED)
    assert get_event_kinds(job)[-1] == EventKind.RESOLVED_BY_RECOVERY
    assert len(get_wake_up_ids(job)) == 1


def test_an_announcement_made_while_recovery_waits_for_the_row_keeps_the_outcome_open(destination: Destination) -> None:
    """A worker that was frozen records that it is about to publish just as recovery concludes that it never did."""
    job = ExportFactory.create(destination=destination, delivering=True)
    expire_lease(job)
    with session("worker") as worker:
        worker.autocommit = False
        announced = {
            "job_id": job.id,
            "attempt_id": job.attempt_id,
            "observed_by": "worker:test",
            "detail": encode(about_to_publish(job)),
            "deadline_seconds": 3_600,
        }
        assert run(worker, "record_publishing", **announced)
        recovering = Background(lambda: without_lock_timeout(recover))
        wait_until_blocked_by(worker)
        worker.commit()
        recovered = recovering.result()

    assert (recovered.not_delivered, reload(job).status) == (0, Status.DELIVERING)


def without_lock_timeout(call: Callable[[], Any]) -> Any:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(recovery, "LOCK_TIMEOUT_MS", 60_000)
        return call()


@pytest.mark.parametrize("stage", [valid_histories.running, valid_histories.delivering])
def test_a_worker_whose_lease_merely_expired_renews_as_long_as_no_takeover_committed(
    destination: Destination, stage: Callable[[Destination], ExportJob]
) -> None:
    """An expired lease can be renewed until a takeover commits, in Running and in Delivering."""
    job = stage(destination)
    expire_lease(job, seconds=10_000)

    assert renew(job) is WriteResult.APPLIED
    assert recover().changed == 0
    assert reload(job).status == job.status


@pytest.mark.parametrize("stage", [valid_histories.running, valid_histories.delivering])
def test_a_worker_that_resumes_after_a_takeover_cannot_renew(
    destination: Destination, stage: Callable[[Destination], ExportJob]
) -> None:
    """After a takeover the old attempt cannot renew, in Running and in Delivering."""
    job = stage(destination)
    expire_lease(job, seconds=10_000)
    recover()
    after = reload(job)

    assert after.status in {Status.QUEUED, Status.FAILED}
    assert renew(job) is WriteResult.REFUSED
    assert reload(job).lease_expires_at is None


def test_a_worker_with_an_expired_lease_is_refused_at_cutoff_2_until_it_renews(destination: Destination) -> None:
    """Expired at cutoff 2: refused; renewed: authorized."""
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


def test_an_expired_attempt_with_a_stop_request_ends_stopped_with_its_event(destination: Destination) -> None:
    """Expired with a recorded stop request: Stopped, with its event."""
    job = ExportFactory.create(destination=destination, running=True)
    submit(build_cancellation(job))
    expire_lease(job)

    assert recover().stopped == 1
    assert (reload(job).status, reload(job).attempt_id) == (Status.STOPPED, job.attempt_id)
    assert get_event_kinds(job) == ["Claimed", "StoppedByRecovery"]


def test_an_expired_attempt_at_the_cap_ends_failed_with_its_event(destination: Destination) -> None:
    """Expired at the attempt cap: Failed with AttemptsExhausted, with its event."""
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


def test_a_job_that_crashes_its_worker_each_time_ends_failed_at_the_cap_and_no_later(destination: Destination) -> None:
    """A job that crashes its worker on every attempt ends Failed at the cap."""
    job = ExportFactory.create(destination=destination)
    attempts = 0
    while reload(job).status == Status.QUEUED:
        claim(reload(job), destination)
        attempts += 1
        expire_lease(job)
        recover()

    assert attempts == 5
    assert (reload(job).status, reload(job).attempt_count) == (Status.FAILED, 5)
    assert len(get_wake_up_ids(job)) == 5  # its birth's and one for each of four requeues


def test_an_attempt_that_was_given_back_does_not_count_against_the_cap(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    for _ in range(7):
        attempt_id = claim(reload(job), destination)
        ExportJob.objects.db_manager("worker").return_lease(job_id=job.id, attempt_id=attempt_id)
        assert recover().returned == 1

    returned = ExportAttemptEvent.objects.filter(job_id=job.id, kind=EventKind.REQUEUED_BY_RECOVERY)
    assert {event.detail for event in returned} == {"returned"}
    assert (reload(job).status, reload(job).attempt_count) == (Status.QUEUED, 7)


def test_ten_times_the_cap_ends_any_job_whatever_its_attempts_came_to(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    for _ in range(50):
        attempt_id = claim(reload(job), destination)
        ExportJob.objects.db_manager("worker").return_lease(job_id=job.id, attempt_id=attempt_id)
        recover()

    assert (reload(job).failure_reason, reload(job).attempt_count) == (FailureReason.ATTEMPTS_EXHAUSTED, 50)


def test_a_late_receipt_of_a_superseded_attempt_is_kept_and_changes_nothing(destination: Destination) -> None:
    """A late receipt from a superseded attempt is kept as evidence and does not change the state."""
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


def test_after_a_takeover_the_old_attempts_writes_match_nothing(destination: Destination) -> None:
    """A paused attempt: authorization and completion of the original worker match nothing after a takeover."""
    jobs = ExportJob.objects.db_manager("worker")
    job, sent = (
        ExportFactory.create(destination=destination, running=True),
        ExportFactory.create(destination=destination, delivering=True),
    )
    expire_lease(job, sent, seconds=10_000)
    recover()

    assert authorize(job, destination) is Authorization.NOT_OWNER
    finished = jobs.finish_delivery(
        job_id=sent.id,
        attempt_id=get_attempt_id(sent),
        worker_id="worker:test",
        outcome=Status.COMPLETED,
        reason=None,
        detail="Completed: late",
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
