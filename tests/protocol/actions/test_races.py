"""Tests for canceling an export just as a worker claims it or authorizes its delivery."""

from typing import TYPE_CHECKING, Any

import pytest

from exports.models import Destination, ExportJob
from exports.states import Authorization, CancellationOutcome, Claim, Status
from tests.support.cancellation import assert_recorded, build_cancellation, submit
from tests.support.constants import ALIASES
from tests.support.database.parameters import authorization_parameters, cancellation_parameters, claim_parameters
from tests.support.database.sessions import BackgroundCall, run_statement, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_event_kinds, reload
from tests.support.transitions import authorize, claim

if TYPE_CHECKING:
    from collections.abc import Iterator

    import psycopg


pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def destination() -> Destination:
    return DestinationFactory.create(approved=True)


@pytest.fixture
def worker() -> Iterator[psycopg.Connection[Any]]:
    """Yield a database connection for the `worker` role. The test commits or rolls back the transaction."""
    with session("worker") as connection:
        connection.autocommit = False
        yield connection
        connection.rollback()


def test_claim_fails_if_the_export_was_canceled_in_the_meantime(
    destination: Destination,
) -> None:
    job = ExportFactory.create(destination=destination)
    read = ExportJob.objects.using("worker").get(id=job.id)

    request = assert_recorded(submit(build_cancellation(job)))
    claimed = ExportJob.objects.db_manager("worker").claim(**claim_parameters(read, destination))

    assert read.status == Status.QUEUED
    assert request.outcome == CancellationOutcome.CANCELED_WHILE_QUEUED
    assert claimed is Claim.LOST
    assert (reload(job).status, get_event_kinds(job)) == (Status.CANCELED, [])


def test_cancellation_becomes_a_stop_request_if_a_worker_claim_commits_first(
    destination: Destination, worker: psycopg.Connection[Any]
) -> None:
    job = ExportFactory.create(destination=destination)
    run_statement(worker, "claim", **claim_parameters(job, destination))

    cancelling = BackgroundCall(lambda: submit(build_cancellation(job)))
    wait_until_blocked_by(worker)
    worker.commit()
    request = assert_recorded(cancelling.result())

    assert (request.outcome, request.found_status) == ("StopRequested", "Running")
    assert (reload(job).status, reload(job).stop_request_id) == (Status.RUNNING, request.id)


def test_cancellation_succeeds_if_a_concurrent_claim_rolls_back(
    destination: Destination, worker: psycopg.Connection[Any]
) -> None:
    job = ExportFactory.create(destination=destination)
    run_statement(worker, "claim", **claim_parameters(job, destination))

    cancelling = BackgroundCall(lambda: submit(build_cancellation(job)))
    wait_until_blocked_by(worker)
    worker.rollback()

    assert assert_recorded(cancelling.result()).outcome == CancellationOutcome.CANCELED_WHILE_QUEUED
    assert (reload(job).status, get_event_kinds(job)) == (Status.CANCELED, [])


def test_worker_cannot_claim_an_export_if_cancellation_commits_first(
    destination: Destination,
) -> None:
    job = ExportFactory.create(destination=destination)
    cancellation = build_cancellation(job)
    with session("api") as api:
        with api.transaction():
            run_statement(api, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
            run_statement(
                api, "cancel_queued", tenant_id=job.tenant_id, job_id=job.id, request_id=cancellation.request_id
            )
            run_statement(
                api,
                "record_cancellation",
                **cancellation_parameters(cancellation, CancellationOutcome.CANCELED_WHILE_QUEUED, job),
            )
            claiming = BackgroundCall(lambda: _claimed(job, destination))
            wait_until_blocked_by(api)
        claimed = claiming.result()

    assert claimed == [(Claim.LOST,)]
    assert (reload(job).status, get_event_kinds(job)) == (Status.CANCELED, [])


def _claimed(job: ExportJob, destination: Destination) -> list[tuple[Any, ...]]:
    with session("worker") as connection:
        return run_statement(connection, "claim", **claim_parameters(job, destination))


def test_delivery_is_not_authorized_after_a_stop_request(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, running=True)

    request = assert_recorded(submit(build_cancellation(job)))
    result = authorize(job, destination)

    assert request.outcome == CancellationOutcome.STOP_REQUESTED
    assert result is Authorization.STOP_RECORDED
    assert (reload(job).status, reload(job).delivery_authorized_at) == (Status.RUNNING, None)


def test_delivery_is_not_authorized_after_a_concurrent_stop_request(
    destination: Destination,
) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    cancellation = build_cancellation(job)
    with session("api") as api:
        with api.transaction():
            run_statement(api, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
            run_statement(
                api, "request_stop", tenant_id=job.tenant_id, job_id=job.id, request_id=cancellation.request_id
            )
            run_statement(
                api,
                "record_cancellation",
                **cancellation_parameters(cancellation, CancellationOutcome.STOP_REQUESTED, job),
            )
            authorizing = BackgroundCall(lambda: authorize(job, destination))
            wait_until_blocked_by(api)
        result = authorizing.result()

    assert result is Authorization.STOP_RECORDED
    assert get_event_kinds(job) == ["Claimed"]


def test_cancellation_is_too_late_if_delivery_authorization_commits_first(
    destination: Destination, worker: psycopg.Connection[Any]
) -> None:
    job = ExportFactory.create(destination=destination)
    attempt_id = claim(job, destination)
    parameters = authorization_parameters(job, destination, attempt_id=attempt_id)
    assert run_statement(worker, "authorize_delivery", **parameters) == [("Authorized",)]

    cancelling = BackgroundCall(lambda: submit(build_cancellation(job)))
    wait_until_blocked_by(worker)
    worker.commit()
    request = assert_recorded(cancelling.result())

    assert (request.outcome, request.found_status) == ("TooLate", "Delivering")
    assert request.found_delivery_authorized_at == reload(job).delivery_authorized_at
    assert reload(job).stop_request_id is None
