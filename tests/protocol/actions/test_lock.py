"""Tests for the row lock that is taken when an export is canceled.

The lock guarantees that the outcome of each cancellation request is determined and recorded exactly
once (invariant I9).
"""

import logging
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import psycopg
import pytest
from django.db import connections, transaction

from exports.actions import request_cancellation as action
from exports.actions.request_cancellation import Busy, BusyCause, ChangedUnderLockError, Recorded, RequestIdReused
from exports.models import CancellationRequest, Destination, ExportJob
from exports.sql import STATEMENTS
from exports.states import CancellationOutcome, Claim, Status, WriteResult
from exports.support import failpoints
from tests.support.cancellation import assert_recorded, build_cancellation, submit
from tests.support.constants import ALIASES
from tests.support.database.parameters import cancellation_parameters, claim_parameters, make_parameters
from tests.support.database.sessions import BackgroundCall, run_statement, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import reload

if TYPE_CHECKING:
    from collections.abc import Iterator


pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LOCK = "lock_for_cancellation"


@pytest.fixture
def destination() -> Destination:
    return DestinationFactory.create(approved=True)


@pytest.fixture
def holder() -> Iterator[psycopg.Connection[Any]]:
    """Yield a database connection for the `api` role, with autocommit off so that a test can hold row locks."""
    with session("api") as connection:
        connection.autocommit = False
        yield connection
        connection.rollback()


def lock_export(connection: psycopg.Connection[Any], job: ExportJob) -> None:
    assert run_statement(connection, LOCK, tenant_id=job.tenant_id, job_id=job.id)


def test_cancellation_is_recorded_once_even_if_submitted_twice_concurrently(
    destination: Destination, holder: psycopg.Connection[Any]
) -> None:
    job = ExportFactory.create(destination=destination)
    cancellation = build_cancellation(job)
    lock_export(holder, job)

    submissions = [BackgroundCall(lambda: submit(cancellation)) for _ in range(2)]
    for _ in submissions:
        wait_until_blocked_by(holder)
    holder.commit()
    results = [submission.result() for submission in submissions]

    assert CancellationRequest.objects.count() == 1
    assert [assert_recorded(result).outcome for result in results] == [CancellationOutcome.CANCELED_WHILE_QUEUED] * 2
    assert sorted(result.repeated for result in results) == [False, True]


def test_concurrent_cancellations_of_different_exports_cannot_share_a_request_id(
    destination: Destination, holder: psycopg.Connection[Any]
) -> None:
    job = ExportFactory.create(destination=destination)
    other = ExportFactory.create(destination=destination)
    cancellation = build_cancellation(job)
    lock_export(holder, other)
    theirs = replace(cancellation, job_id=other.id)
    found = CancellationOutcome.CANCELED_WHILE_QUEUED
    run_statement(
        holder, "cancel_queued", tenant_id=other.tenant_id, job_id=other.id, request_id=cancellation.request_id
    )
    run_statement(holder, "record_cancellation", **cancellation_parameters(theirs, found, other))

    second = BackgroundCall(lambda: submit(cancellation))
    wait_until_blocked_by(holder)
    holder.commit()

    assert second.result() == RequestIdReused(cancellation.request_id)
    assert reload(job).status == Status.QUEUED


def test_cancellation_returns_the_original_outcome_if_a_duplicate_request_commits_first(
    destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    job = ExportFactory.create(destination=destination)
    cancellation = build_cancellation(job)
    first = submit(cancellation)
    lookups = iter([None])  # the lookup under the lock comes too early to see the record
    find = action._find
    monkeypatch.setattr(action, "_find", lambda *args: next(lookups, find(*args)))
    monkeypatch.setattr(action, "_write_outcome", lambda *_: WriteResult.APPLIED)

    again = submit(cancellation)

    assert isinstance(again, Recorded)
    assert again.repeated
    assert again.request.recorded_at == assert_recorded(first).recorded_at


def test_cancellation_can_be_retried_after_a_lock_timeout(
    destination: Destination, holder: psycopg.Connection[Any], settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, cancel_lock_timeout_ms=100)
    job = ExportFactory.create(destination=destination)
    cancellation = build_cancellation(job)
    lock_export(holder, job)

    busy = submit(cancellation)
    found_while_busy = CancellationRequest.objects.count(), reload(job).status
    holder.rollback()
    later = submit(cancellation)

    assert busy == Busy(cancellation.request_id, BusyCause.REFUSED)
    assert found_while_busy == (0, Status.QUEUED)
    assert assert_recorded(later).outcome == CancellationOutcome.CANCELED_WHILE_QUEUED
    assert isinstance(later, Recorded)
    assert not later.repeated


def lock_timeout() -> str:
    with connections["api"].cursor() as cursor:
        cursor.execute("SHOW lock_timeout")
        return str(cursor.fetchone()[0])


def test_cancellation_restores_the_default_lock_timeout(destination: Destination, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, cancel_lock_timeout_ms=123)
    role_default = lock_timeout()
    within: list[str] = []
    failpoints.arm("cancel.commit.before", lambda: within.append(lock_timeout()))

    try:
        submit(build_cancellation(ExportFactory.create(destination=destination)))
    finally:
        failpoints.disarm()

    assert within == ["123ms"]
    assert lock_timeout() == role_default != "123ms"


def test_cancellation_cannot_run_inside_an_outer_transaction(
    destination: Destination,
) -> None:
    job = ExportFactory.create(destination=destination)

    with transaction.atomic(using="api"), pytest.raises(RuntimeError, match="durable"):
        submit(build_cancellation(job))

    assert (CancellationRequest.objects.count(), reload(job).status) == (0, Status.QUEUED)


def test_claiming_an_export_waits_for_the_row_lock(destination: Destination, holder: psycopg.Connection[Any]) -> None:
    job = ExportFactory.create(destination=destination)
    lock_export(holder, job)

    claiming = BackgroundCall(lambda: try_claim(job, destination))
    wait_until_blocked_by(holder)
    assert claiming.is_running
    holder.commit()

    assert claiming.result() is Claim.CLAIMED


def try_claim(job: ExportJob, destination: Destination) -> Claim:
    return ExportJob.objects.db_manager("worker").claim(**claim_parameters(job, destination))


def test_worker_could_claim_an_export_if_cancellation_omitted_the_row_lock(
    destination: Destination, holder: psycopg.Connection[Any]
) -> None:
    """This control test shows why a cancellation needs the row lock.

    Without the lock, a worker can still claim the export after the cancellation has read its status as queued.
    """
    job = ExportFactory.create(destination=destination)
    read = STATEMENTS[LOCK].text.replace("FOR NO KEY UPDATE", "")
    row = holder.execute(read.encode(), make_parameters(LOCK, tenant_id=job.tenant_id, job_id=job.id)).fetchone()

    assert try_claim(job, destination) is Claim.CLAIMED
    assert row is not None
    assert Status.QUEUED.value in row
    assert reload(job).status == Status.RUNNING


def test_worker_can_add_evidence_while_a_cancellation_locks_the_export(
    destination: Destination, holder: psycopg.Connection[Any]
) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    lock_export(holder, job)

    with session("worker") as worker:
        worker.execute("SET lock_timeout = 1")
        appended = run_statement(worker, "append_evidence", **_evidence(job))

    assert len(appended) == 1


def test_locking_an_export_for_update_would_block_new_evidence(
    destination: Destination, holder: psycopg.Connection[Any]
) -> None:
    """This negative control shows why exports are not locked with FOR UPDATE.

    When delivery evidence is inserted, PostgreSQL checks its foreign key to the export. A FOR UPDATE lock would
    block that check.
    """
    job = ExportFactory.create(destination=destination, running=True)
    read = STATEMENTS[LOCK].text.replace("FOR NO KEY UPDATE", "FOR UPDATE")
    holder.execute(read.encode(), make_parameters(LOCK, tenant_id=job.tenant_id, job_id=job.id))

    with session("worker") as worker:
        inserting = BackgroundCall(lambda: run_statement(worker, "append_evidence", **_evidence(job)))
        wait_until_blocked_by(holder)
        holder.rollback()
        assert len(inserting.result()) == 1


def _evidence(job: ExportJob) -> dict[str, Any]:
    return {"job_id": job.id, "attempt_id": job.attempt_id, "observed_by": "worker:test", "detail": "{}"}


@pytest.mark.parametrize("status", ["Queued", "Running"])
def test_cancellation_rolls_back_if_the_locked_export_changes_unexpectedly(
    destination: Destination, status: str, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    job = (
        ExportFactory.create(destination=destination)
        if status == "Queued"
        else ExportFactory.create(destination=destination, running=True)
    )
    lock = action._lock

    def lock_and_modify(cancellation: action.CancellationInput) -> ExportJob | None:
        found = lock(cancellation)
        # Simulate a failed lock by changing the row from within the locking transaction.
        other = "Rejected" if status == "Queued" else "Failed', failure_reason = 'BuildFailed"
        with connections["default"].cursor() as cursor:
            cursor.execute(f"UPDATE export_jobs SET status = '{other}' WHERE id = %s", [cancellation.job_id])
        return found

    monkeypatch.setattr(action, "_lock", lock_and_modify)
    with pytest.raises(ChangedUnderLockError), caplog.at_level(logging.CRITICAL):
        action.request_cancellation(build_cancellation(job))

    assert CancellationRequest.objects.count() == 0
    assert reload(job).status == status
    assert [record.levelname for record in caplog.records] == ["CRITICAL"]


@pytest.mark.parametrize(
    "failure",
    ["lock timeout", "statement cancelled"],
)
def test_cancellation_returns_busy_result_if_its_query_is_aborted(
    holder: psycopg.Connection[Any], failure: str, admin_url: str, settings: Any
) -> None:
    limit = 2_000 if failure == "lock timeout" else 60_000
    settings.EXPORTS = replace(settings.EXPORTS, cancel_lock_timeout_ms=limit)
    job = ExportFactory.create()
    cancellation = build_cancellation(job)
    lock_export(holder, job)

    submission = BackgroundCall(lambda: submit(cancellation))
    if failure == "statement cancelled":
        waiting = wait_until_blocked_by(holder)
        with psycopg.connect(admin_url, autocommit=True) as admin:
            admin.execute("SELECT pg_cancel_backend(%s)", [waiting])

    assert submission.result() == Busy(cancellation.request_id, BusyCause.REFUSED)
    assert CancellationRequest.objects.count() == 0
