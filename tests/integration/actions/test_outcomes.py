"""What a click finds, does and is told, over every status an export can have (I9)."""

from __future__ import annotations

import logging
import uuid
from typing import TYPE_CHECKING

import pytest

from exports.actions.request_cancellation import NotFound, Recorded, RequestIdReused
from exports.models import CancellationRequest
from exports.states import CancellationOutcome, Status
from tests.support.cancellation import build_cancellation, recorded, submit
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_event_kinds, reload
from tests.support.transitions import authorize, claim, finish

if TYPE_CHECKING:
    from exports.models import ExportJob

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def columns_of(job: ExportJob) -> dict[str, object]:
    return {field.attname: getattr(reload(job), field.attname) for field in type(job)._meta.concrete_fields}


def test_a_queued_export_is_cancelled_in_the_name_of_the_click() -> None:
    job = ExportFactory.create()
    click = build_cancellation(job)

    request = recorded(submit(click))

    assert (request.outcome, request.found_status) == ("CanceledWhileQueued", "Queued")
    assert (reload(job).status, reload(job).cancellation_request_id) == ("Canceled", click.request_id)
    assert get_event_kinds(job) == []


def test_a_running_export_keeps_running_with_the_first_stop_request_recorded() -> None:
    job = ExportFactory.create(running=True)
    first, second = build_cancellation(job), build_cancellation(job, requested_by="user:bob")

    assert recorded(submit(first)).outcome == CancellationOutcome.STOP_REQUESTED
    assert recorded(submit(second)).outcome == CancellationOutcome.STOP_ALREADY_REQUESTED
    assert (reload(job).status, reload(job).stop_request_id) == ("Running", first.request_id)


@pytest.mark.parametrize("outcome", [None, Status.COMPLETED, Status.OUTCOME_UNKNOWN])
def test_after_cutoff_2_a_click_is_too_late_and_changes_nothing(outcome: Status | None) -> None:
    job = ExportFactory.create(delivering=True)
    job = finish(job, outcome) if outcome else job
    before = columns_of(job)

    request = recorded(submit(build_cancellation(job)))

    assert request.outcome == CancellationOutcome.TOO_LATE
    assert request.found_delivery_authorized_at == job.delivery_authorized_at
    assert columns_of(job) == before


def test_a_second_click_on_a_cancelled_export_is_told_so_and_recorded_beside_the_first() -> None:
    job = ExportFactory.create()
    first = build_cancellation(job)
    submit(first)

    request = recorded(submit(build_cancellation(job)))

    assert request.outcome == CancellationOutcome.ALREADY_CANCELED
    assert reload(job).cancellation_request_id == first.request_id
    assert CancellationRequest.objects.filter(job_id=job.id).count() == 2


def test_a_click_records_which_attempt_it_found() -> None:
    job = ExportFactory.create(running=True)

    request = recorded(submit(build_cancellation(job)))

    assert (request.found_attempt_id, request.found_attempt_count) == (job.attempt_id, 1)
    assert request.found_delivery_authorized_at is None


def test_the_same_click_again_gets_the_recorded_answer_whatever_happened_since() -> None:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination, running=True)
    click = build_cancellation(job)
    first = submit(click)

    again = submit(click)

    assert isinstance(again, Recorded)
    assert again.repeated
    assert recorded(again).recorded_at == recorded(first).recorded_at
    assert authorize(job, destination) == "StopRecorded"


def test_a_retry_with_another_reason_is_the_same_click_and_the_first_reason_stands() -> None:
    job = ExportFactory.create()
    click = build_cancellation(job, reason="first")
    submit(click)

    again = recorded(submit(build_cancellation(job, request_id=click.request_id, reason="second")))

    assert again.reason == "first"
    assert CancellationRequest.objects.get().reason == "first"


def test_a_request_id_used_for_another_job_is_refused_and_does_nothing() -> None:
    destination = DestinationFactory.create(approved=True)
    job, other = ExportFactory.create(destination=destination), ExportFactory.create(destination=destination)
    click = build_cancellation(job)
    submit(click)

    answer = submit(build_cancellation(other, request_id=click.request_id))

    assert answer == RequestIdReused(click.request_id)
    assert reload(other).status == Status.QUEUED
    assert CancellationRequest.objects.count() == 1


def test_a_request_id_used_by_another_person_is_refused() -> None:
    job = ExportFactory.create()
    click = build_cancellation(job)
    submit(click)

    answer = submit(build_cancellation(job, request_id=click.request_id, requested_by="user:bob"))

    assert answer == RequestIdReused(click.request_id)


def test_the_same_id_in_another_tenant_is_simply_a_different_request() -> None:
    job, elsewhere = ExportFactory.create(), ExportFactory.create()
    click = build_cancellation(job)
    submit(click)

    request = recorded(submit(build_cancellation(elsewhere, request_id=click.request_id)))

    assert request.outcome == CancellationOutcome.CANCELED_WHILE_QUEUED
    assert reload(elsewhere).status == Status.CANCELED


@pytest.mark.parametrize("whose", ["nobody's", "another tenant's"])
def test_an_export_outside_the_tenant_is_not_found_logged_and_not_recorded(
    whose: str, caplog: pytest.LogCaptureFixture
) -> None:
    job, foreign = ExportFactory.create(), ExportFactory.create()
    asked_for = uuid.uuid4() if whose == "nobody's" else foreign.id
    click = build_cancellation(job, job_id=asked_for)

    with caplog.at_level(logging.INFO, "exports.access"):
        answer = submit(click)

    assert answer == NotFound(click.request_id)
    assert CancellationRequest.objects.count() == 0
    assert reload(foreign).status == Status.QUEUED
    (logged,) = (record for record in caplog.records if record.name == "exports.access")
    assert (logged.getMessage(), logged.__dict__["job_id"]) == ("export_to_cancel_not_found", str(asked_for))


def test_a_job_that_was_requeued_is_cancelled_with_the_attempts_it_had() -> None:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination)
    claim(job, destination)

    assert recorded(submit(build_cancellation(job))).found_attempt_count == 1
