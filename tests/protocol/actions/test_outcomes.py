"""Tests for cancelling an export in each status: what happens, and which outcome is recorded (invariant I9)."""

import logging
import uuid
from typing import TYPE_CHECKING

import pytest

from exports.actions.request_cancellation import NotFound, Recorded, RequestIdReused
from exports.models import CancellationRequest
from exports.states import CancellationOutcome, Status
from tests.support.cancellation import assert_recorded, build_cancellation, submit
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_event_kinds, reload
from tests.support.transitions import authorize, claim, finish

if TYPE_CHECKING:
    from exports.models import ExportJob

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def columns_of(job: ExportJob) -> dict[str, object]:
    return {field.attname: getattr(reload(job), field.attname) for field in type(job)._meta.concrete_fields}


def test_cancellation_request_cancels_a_queued_export_immediately() -> None:
    job = ExportFactory.create()
    cancellation = build_cancellation(job)

    request = assert_recorded(submit(cancellation))

    assert (request.outcome, request.found_status) == ("CanceledWhileQueued", "Queued")
    assert (reload(job).status, reload(job).cancellation_request_id) == ("Canceled", cancellation.request_id)
    assert get_event_kinds(job) == []


def test_second_stop_request_does_not_replace_the_first() -> None:
    job = ExportFactory.create(running=True)
    first = build_cancellation(job)
    second = build_cancellation(job, requested_by="user:bob")

    assert assert_recorded(submit(first)).outcome == CancellationOutcome.STOP_REQUESTED
    assert assert_recorded(submit(second)).outcome == CancellationOutcome.STOP_ALREADY_REQUESTED
    assert (reload(job).status, reload(job).stop_request_id) == ("Running", first.request_id)


@pytest.mark.parametrize("outcome", [None, Status.COMPLETED, Status.OUTCOME_UNKNOWN])
def test_cannot_cancel_after_delivery_is_authorized(outcome: Status | None) -> None:
    job = ExportFactory.create(delivering=True)
    job = finish(job, outcome) if outcome else job
    before = columns_of(job)

    request = assert_recorded(submit(build_cancellation(job)))

    assert request.outcome == CancellationOutcome.TOO_LATE
    assert request.found_delivery_authorized_at == job.delivery_authorized_at
    assert columns_of(job) == before


def test_second_cancellation_is_recorded_as_already_canceled() -> None:
    job = ExportFactory.create()
    first = build_cancellation(job)
    submit(first)

    request = assert_recorded(submit(build_cancellation(job)))

    assert request.outcome == CancellationOutcome.ALREADY_CANCELED
    assert reload(job).cancellation_request_id == first.request_id
    assert CancellationRequest.objects.filter(job_id=job.id).count() == 2


def test_cancellation_request_stores_the_id_of_the_current_export_attempt() -> None:
    job = ExportFactory.create(running=True)

    request = assert_recorded(submit(build_cancellation(job)))

    assert (request.found_attempt_id, request.found_attempt_count) == (job.attempt_id, 1)
    assert request.found_delivery_authorized_at is None


def test_repeated_cancellation_request_returns_the_recorded_outcome() -> None:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination, running=True)
    cancellation = build_cancellation(job)
    first = submit(cancellation)

    again = submit(cancellation)

    assert isinstance(again, Recorded)
    assert again.repeated
    assert assert_recorded(again).recorded_at == assert_recorded(first).recorded_at
    assert authorize(job, destination) == "StopRecorded"


def test_repeated_cancellation_request_keeps_the_original_reason() -> None:
    job = ExportFactory.create()
    cancellation = build_cancellation(job, reason="first")
    submit(cancellation)

    again = assert_recorded(submit(build_cancellation(job, request_id=cancellation.request_id, reason="second")))

    assert again.reason == "first"
    assert CancellationRequest.objects.get().reason == "first"


def test_cannot_reuse_a_cancellation_request_id_for_another_export() -> None:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination)
    other = ExportFactory.create(destination=destination)
    cancellation = build_cancellation(job)
    submit(cancellation)

    result = submit(build_cancellation(other, request_id=cancellation.request_id))

    assert result == RequestIdReused(cancellation.request_id)
    assert reload(other).status == Status.QUEUED
    assert CancellationRequest.objects.count() == 1


def test_cancellation_request_id_cannot_be_reused_by_another_user() -> None:
    job = ExportFactory.create()
    cancellation = build_cancellation(job)
    submit(cancellation)

    result = submit(build_cancellation(job, request_id=cancellation.request_id, requested_by="user:bob"))

    assert result == RequestIdReused(cancellation.request_id)


def test_different_tenants_can_use_the_same_cancellation_request_id() -> None:
    job = ExportFactory.create()
    other_job = ExportFactory.create()
    cancellation = build_cancellation(job)
    submit(cancellation)

    request = assert_recorded(submit(build_cancellation(other_job, request_id=cancellation.request_id)))

    assert request.outcome == CancellationOutcome.CANCELED_WHILE_QUEUED
    assert reload(other_job).status == Status.CANCELED


@pytest.mark.parametrize("case", ["missing", "another tenant's"])
def test_cancellation_treats_an_inaccessible_export_as_not_found(case: str, caplog: pytest.LogCaptureFixture) -> None:
    job = ExportFactory.create()
    inaccessible = ExportFactory.create()
    requested_id = uuid.uuid4() if case == "missing" else inaccessible.id
    cancellation = build_cancellation(job, job_id=requested_id)

    with caplog.at_level(logging.INFO, "exports.access"):
        result = submit(cancellation)

    assert result == NotFound(cancellation.request_id)
    assert CancellationRequest.objects.count() == 0
    assert reload(inaccessible).status == Status.QUEUED
    (logged,) = (record for record in caplog.records if record.name == "exports.access")
    assert (logged.getMessage(), logged.__dict__["job_id"]) == ("export_to_cancel_not_found", str(requested_id))


def test_cancellation_stores_the_current_attempt_count() -> None:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination)
    claim(job, destination)

    assert assert_recorded(submit(build_cancellation(job))).found_attempt_count == 1
