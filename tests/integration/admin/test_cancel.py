"""Cancelling an export: one request, one recorded answer, however often and from wherever it is sent (I9)."""

import uuid
from collections.abc import Callable
from typing import Any

import psycopg
import pytest
from django.db import connections

from exports.models import CancellationRequest, Destination, ExportJob, Tenant
from exports.states import CancellationOutcome
from tests.support.console.pages import fields_of, one_of, text_of
from tests.support.database.sessions import session
from tests.support.factories import ExportFactory, TenantFactory
from tests.support.routing import RoleClient
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

Made = Callable[[Destination], ExportJob]


def page_of(job: ExportJob) -> str:
    return f"/admin/exports/exportjob/{job.id}/cancel/"


def request_cancel(browser: RoleClient, job: ExportJob, **filled: str) -> Any:
    """Open the page, press the button, and follow to where it leads."""
    return browser.post(page_of(job), {**fields_of(browser.get(page_of(job))), **filled}, follow=True)


def cancelled(job: ExportJob) -> ExportJob:
    cancel(job, "user:ann")
    return job


ANSWERS: dict[str, tuple[Made, CancellationOutcome, str, str]] = {
    "queued": (
        lambda destination: ExportFactory.create(destination=destination),
        CancellationOutcome.CANCELED_WHILE_QUEUED,
        "Cancel this export",
        "Cancelled. It had not started; nothing was sent.",
    ),
    "running": (
        lambda there: ExportFactory.create(destination=there, running=True),
        CancellationOutcome.STOP_REQUESTED,
        "Stop this export",
        "Stop requested in time. Nothing will be sent.",
    ),
    "asked to stop": (
        lambda there: cancelled(ExportFactory.create(destination=there, running=True)),
        CancellationOutcome.STOP_ALREADY_REQUESTED,
        "Record my request",
        "ann already asked it to stop at",
    ),
    "cancelled": (
        lambda there: cancelled(ExportFactory.create(destination=there)),
        CancellationOutcome.ALREADY_CANCELED,
        "Record my request",
        "ann had already cancelled it at",
    ),
    "rejected": (
        lambda there: ExportFactory.create(
            destination=there, rejected=True, rejection_reason="The tenant is not active."
        ),
        CancellationOutcome.ALREADY_ENDED,
        "Record my request",
        "It had already ended: Not allowed: The tenant is not active. Nothing was sent.",
    ),
    "failed": (
        lambda there: ExportFactory.create(destination=there, failed=True),
        CancellationOutcome.ALREADY_ENDED,
        "Record my request",
        "It had already ended: Failed. The file could not be built.",
    ),
    "delivering": (
        lambda there: ExportFactory.create(destination=there, delivering=True),
        CancellationOutcome.TOO_LATE,
        "Record my request",
        "Sending. It can no longer be stopped.",
    ),
    "delivered": (
        lambda there: ExportFactory.create(destination=there, completed=True),
        CancellationOutcome.TOO_LATE,
        "Record my request",
        "Too late to stop: it was released for sending at",
    ),
    "unknown": (
        lambda there: ExportFactory.create(destination=there, publish_timed_out=True),
        CancellationOutcome.TOO_LATE,
        "Record my request",
        "We don't know whether it arrived.",
    ),
}


@pytest.mark.parametrize("state", ANSWERS)
def test_each_outcome_has_its_own_answer_which_is_what_was_recorded(
    operator: RoleClient, destination: Destination, state: str
) -> None:
    make, outcome, button, sentence = ANSWERS[state]
    job = make(destination)
    assert button in text_of(operator.get(page_of(job)))

    answer = request_cancel(operator, job, reason="the partner called")

    recorded = CancellationRequest.objects.get(job_id=job.id, requested_by="user:olga")
    assert (recorded.outcome, recorded.reason) == (outcome, "the partner called")
    assert answer.redirect_chain == [(f"{page_of(job)}{recorded.id}/", 302)]
    assert sentence in text_of(answer)
    if outcome is CancellationOutcome.STOP_REQUESTED:
        assert "Cancelled" not in text_of(answer)


def test_a_double_click_two_tabs_and_the_back_button_are_one_request(
    operator: RoleClient, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    first, second = (fields_of(operator.get(page_of(job))) for _ in range(2))

    answers = [operator.post(page_of(job), {**form, "reason": form["request_id"]}) for form in (first, first, second)]

    assert len({answer["Location"] for answer in answers}) == 1
    assert CancellationRequest.objects.count() == 1
    back = operator.get(page_of(job))
    assert fields_of(back)["request_id"] == first["request_id"]
    assert "You have already made this request." in text_of(back)


def test_a_request_that_is_meant_anew_and_one_of_somebody_else_count(
    operator: RoleClient, destination: Destination, tenant: Tenant
) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    request_cancel(operator, job)

    anew = operator.get(f"{page_of(job)}?request=2")
    assert "olga already asked it to stop" in text_of(operator.post(page_of(job), fields_of(anew), follow=True))
    request_cancel(one_of("Export operators", tenant, username="otto"), job)

    assert CancellationRequest.objects.filter(job_id=job.id).count() == 3


def test_a_busy_export_records_nothing_and_offers_the_same_request_again(
    operator: RoleClient, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    form = {**fields_of(operator.get(page_of(job))), "reason": "wrong list"}
    with session("default") as holder:
        holder.execute("BEGIN")
        holder.execute("SELECT FROM export_jobs WHERE id = %s FOR UPDATE", [job.id])
        busy = operator.post(page_of(job), form)
        holder.execute("ROLLBACK")

    assert (busy.status_code, busy["Retry-After"]) == (503, "1")
    assert "The export is busy and nothing was changed. Try again." in text_of(busy)
    assert CancellationRequest.objects.count() == 0
    assert fields_of(busy) == form
    assert "Cancelled. It had not started" in text_of(operator.post(page_of(job), fields_of(busy), follow=True))


def test_a_request_whose_answer_was_lost_offers_itself_again_while_the_database_is_away(
    operator: RoleClient, destination: Destination, admin_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    job = ExportFactory.create(destination=destination)
    form = fields_of(operator.get(page_of(job)))
    monkeypatch.setattr("exports.database.lost_response.REREAD_SECONDS", 0.3)
    with psycopg.connect(admin_url, autocommit=True) as admin:

        def cut(_point: str) -> None:
            """Lose the session before its commit, and every new one for a while."""
            pid = connections["api"].connection.info.backend_pid
            admin.execute("ALTER ROLE exports_api CONNECTION LIMIT 0")
            admin.execute("SELECT pg_terminate_backend(%s, 5000)", [pid])

        monkeypatch.setattr("exports.actions.request_cancellation.failpoint", cut)
        lost = operator.post(page_of(job), form)
        admin.execute("ALTER ROLE exports_api CONNECTION LIMIT -1")
    monkeypatch.undo()
    connections["api"].close()

    assert lost.status_code == 503
    assert "The database did not respond. Try again: your request counts once" in text_of(lost)
    assert fields_of(lost) == form
    assert "Cancelled. It had not started" in text_of(operator.post(page_of(job), fields_of(lost), follow=True))


def test_an_id_of_another_request_changes_nothing_and_says_so(operator: RoleClient, destination: Destination) -> None:
    taken, job = (
        cancel(ExportFactory.create(destination=destination, running=True)),
        ExportFactory.create(destination=destination),
    )

    answer = operator.post(page_of(job), {"request_id": str(taken.id)})

    assert answer.status_code == 409
    assert "This request id was already used for another request. Nothing was changed." in text_of(answer)
    assert operator.post(page_of(job), {"request_id": "x"}).status_code == 400
    assert CancellationRequest.objects.count() == 1


def test_an_answer_is_shown_for_the_export_it_is_about_alone(operator: RoleClient, destination: Destination) -> None:
    job, other = ExportFactory.create(destination=destination), ExportFactory.create(destination=destination)
    recorded = cancel(job)

    assert operator.get(f"{page_of(job)}{recorded.id}/").status_code == 200
    assert operator.get(f"{page_of(other)}{recorded.id}/").status_code == 404
    assert operator.get(f"{page_of(job)}{uuid.uuid4()}/").status_code == 404
    assert one_of("Export operators", TenantFactory.create()).get(f"{page_of(job)}{recorded.id}/").status_code == 404
