"""Tests for the page that cancels an export.

Each cancellation request is recorded once, and its outcome is shown (invariant I9).
"""

import uuid
from collections.abc import Callable
from typing import Any

import psycopg
import pytest
from django.db import connections

from exports.admin.exports.urls import export_url
from exports.models import CancellationRequest, Destination, ExportJob, Tenant
from exports.states import CancellationOutcome
from tests.support.console.pages import fields_of, sign_in_as, text_of
from tests.support.console.text_rules import find_repeated_sentences
from tests.support.database.sessions import session
from tests.support.factories import ExportFactory
from tests.support.roles import RoleClient
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

ExportBuilder = Callable[[Destination], ExportJob]


def get_url(job: ExportJob) -> str:
    return f"/admin/exports/exportjob/{job.id}/cancel/"


def request_cancel(web_client: RoleClient, job: ExportJob, **values: str) -> Any:
    """Submit the cancel form and follow the redirect."""
    return web_client.post(get_url(job), {**fields_of(web_client.get(get_url(job))), **values}, follow=True)


def cancelled(job: ExportJob) -> ExportJob:
    cancel(job, "user:ann")
    return job


CASES: dict[str, tuple[ExportBuilder, CancellationOutcome, str, str]] = {
    "queued": (
        lambda destination: ExportFactory.create(destination=destination),
        CancellationOutcome.CANCELED_WHILE_QUEUED,
        "Cancel the export",
        "Cancelled before sending began olga cancelled it at",
    ),
    "running": (
        lambda destination: ExportFactory.create(destination=destination, running=True),
        CancellationOutcome.STOP_REQUESTED,
        "Cancel the export",
        "You cancelled it in time. Stopping olga cancelled it at",
    ),
    "asked to stop": (
        lambda destination: cancelled(ExportFactory.create(destination=destination, running=True)),
        CancellationOutcome.STOP_ALREADY_REQUESTED,
        "Record my request",
        "It had already been asked to stop. Your request is recorded too. Stopping ann cancelled it at",
    ),
    "cancelled": (
        lambda destination: cancelled(ExportFactory.create(destination=destination)),
        CancellationOutcome.ALREADY_CANCELED,
        "Record my request",
        "Your request is recorded too. Cancelled before sending began ann cancelled it at",
    ),
    "rejected": (
        lambda destination: ExportFactory.create(
            destination=destination, rejected=True, rejection_reason="The organization is not active."
        ),
        CancellationOutcome.ALREADY_ENDED,
        "Record my request",
        "It had already ended. It was not allowed to start The organization is not active. Nothing was sent.",
    ),
    "failed": (
        lambda destination: ExportFactory.create(destination=destination, failed=True),
        CancellationOutcome.ALREADY_ENDED,
        "Record my request",
        "from sending it again. It failed before sending began",
    ),
    "delivering": (
        lambda destination: ExportFactory.create(destination=destination, delivering=True),
        CancellationOutcome.TOO_LATE,
        "Record the mistake",
        "Too late to cancel: the file may arrive olga reported it as a mistake at",
    ),
    "delivered": (
        lambda destination: ExportFactory.create(destination=destination, completed=True),
        CancellationOutcome.TOO_LATE,
        "Record the mistake",
        "Too late to cancel: the file was delivered olga reported it as a mistake at",
    ),
    "unknown": (
        lambda destination: ExportFactory.create(destination=destination, publish_timed_out=True),
        CancellationOutcome.TOO_LATE,
        "Record the mistake",
        "Too late to cancel: the file may have arrived olga reported it as a mistake at",
    ),
}


@pytest.mark.parametrize("state", CASES)
def test_cancel_page_shows_the_recorded_outcome(operator: RoleClient, destination: Destination, state: str) -> None:
    make, outcome, button, sentence = CASES[state]
    job = make(destination)
    assert button in text_of(operator.get(get_url(job)))

    response = request_cancel(operator, job, reason="the partner called")

    recorded = CancellationRequest.objects.get(job_id=job.id, requested_by="user:olga")
    assert (recorded.outcome, recorded.reason) == (outcome, "the partner called")
    assert response.redirect_chain == [(f"{export_url(job.id)}?cancellation={recorded.id}", 302)]
    assert text_of(response).count(sentence) == 1
    assert find_repeated_sentences(response.content.decode()) == []
    if outcome is CancellationOutcome.STOP_REQUESTED:
        assert "Cancelled" not in text_of(response)


@pytest.mark.parametrize(("state", "has_arrived"), [("delivering", False), ("unknown", False), ("completed", True)])
def test_late_request_assumes_no_arrival_that_is_not_recorded(
    operator: RoleClient, destination: Destination, state: str, *, has_arrived: bool
) -> None:
    job = ExportFactory.create(destination=destination, **{state: True})

    for page in (operator.get(get_url(job)), request_cancel(operator, job)):
        assert f"Ask {destination.name} to delete contacts-{job.delivery_key[:8]}….csv" in text_of(page)
        assert ("if it arrives or has arrived" not in text_of(page)) is has_arrived


def test_request_for_a_replaced_export_says_that_the_replacement_goes_on(
    operator: RoleClient, destination: Destination
) -> None:
    failed = ExportFactory.create(destination=destination, failed=True)
    replacement = ExportFactory.create(original=failed)

    for page in (operator.get(get_url(failed)), request_cancel(operator, failed)):
        assert "Cancelling this export does not stop its replacement." in text_of(page)
        assert f'<a href="{export_url(replacement.id)}">a replacement</a>' in page.text
    assert "does not stop" not in text_of(operator.get(get_url(replacement)))


def test_submitting_the_cancellation_form_twice_records_one_request(
    operator: RoleClient, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    first, second = (fields_of(operator.get(get_url(job))) for _ in range(2))

    responses = [operator.post(get_url(job), {**form, "reason": form["request_id"]}) for form in (first, first, second)]

    assert len({response["Location"] for response in responses}) == 1
    assert CancellationRequest.objects.count() == 1
    back = operator.get(get_url(job))
    assert fields_of(back)["request_id"] == first["request_id"]
    assert "You have already made this request." in text_of(back)


def test_user_can_submit_a_second_cancellation_request(
    operator: RoleClient, destination: Destination, tenant: Tenant
) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    request_cancel(operator, job)

    new_form = operator.get(f"{get_url(job)}?request=2")
    assert "had already been asked to stop" in text_of(operator.post(get_url(job), fields_of(new_form), follow=True))
    request_cancel(sign_in_as("Export operators", tenant, username="otto"), job)

    assert CancellationRequest.objects.filter(job_id=job.id).count() == 3


def test_cancellation_can_be_retried_if_the_export_is_locked(operator: RoleClient, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    form = {**fields_of(operator.get(get_url(job))), "reason": "wrong list"}
    with session("default") as holder:
        holder.execute("BEGIN")
        holder.execute("SELECT FROM export_jobs WHERE id = %s FOR UPDATE", [job.id])
        busy = operator.post(get_url(job), form)
        holder.execute("ROLLBACK")

    assert (busy.status_code, busy["Retry-After"]) == (503, "1")
    assert "The export or the database was busy, and nothing was changed. Try again." in text_of(busy)
    assert CancellationRequest.objects.count() == 0
    assert fields_of(busy) == form
    assert "Cancelled before sending began" in text_of(operator.post(get_url(job), fields_of(busy), follow=True))


def test_user_can_retry_a_cancellation_after_a_database_outage(
    operator: RoleClient, destination: Destination, admin_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    job = ExportFactory.create(destination=destination)
    form = fields_of(operator.get(get_url(job)))
    monkeypatch.setattr("exports.database.lost_response.REREAD_TIMEOUT_SECONDS", 0.3)
    with psycopg.connect(admin_url, autocommit=True) as admin:

        def disconnect(_point: str) -> None:
            """Terminate the `api` role's database session, and block new connections for that role."""
            pid = connections["api"].connection.info.backend_pid
            admin.execute("ALTER ROLE exports_api CONNECTION LIMIT 0")
            admin.execute("SELECT pg_terminate_backend(%s, 5000)", [pid])

        monkeypatch.setattr("exports.actions.request_cancellation.failpoint", disconnect)
        lost = operator.post(get_url(job), form)
        admin.execute("ALTER ROLE exports_api CONNECTION LIMIT -1")
    monkeypatch.undo()
    connections["api"].close()

    assert lost.status_code == 503
    assert "The database did not respond. Try again: your request counts once" in text_of(lost)
    assert fields_of(lost) == form
    assert "Cancelled before sending began" in text_of(operator.post(get_url(job), fields_of(lost), follow=True))


def test_cancellation_rejects_reused_request_id(operator: RoleClient, destination: Destination) -> None:
    taken = cancel(ExportFactory.create(destination=destination, running=True))
    job = ExportFactory.create(destination=destination)

    response = operator.post(get_url(job), {"request_id": str(taken.id)})

    assert response.status_code == 409
    assert "This request ID was already used for another request. Nothing was changed." in text_of(response)
    assert operator.post(get_url(job), {"request_id": "x"}).status_code == 400
    assert CancellationRequest.objects.count() == 1


def test_export_page_shows_only_the_outcome_of_the_users_own_request_for_it(
    operator: RoleClient, destination: Destination
) -> None:
    job, other = ExportFactory.create_batch(2, destination=destination, delivering=True)
    own = cancel(job, "user:olga").id

    for request_id in (own, cancel(job, "user:ann").id, cancel(other, "user:olga").id, uuid.uuid4(), "x"):
        page = operator.get(export_url(job.id), {"cancellation": str(request_id)})
        assert page.status_code == 200
        assert ("Your request came too late" in text_of(page)) == (request_id == own)
