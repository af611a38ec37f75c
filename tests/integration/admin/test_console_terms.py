"""Another destination for a queued export, and an honest answer to whoever lost the race (I1)."""

from typing import Any

import pytest

from exports.actions.change_terms import Changed, TermsEdit, change_terms
from exports.models import Destination, ExportJob, OutboxMessage, Tenant, TermsChange
from tests.support.console.pages import fields_of, fill, offered, text_of
from tests.support.database.sessions import session
from tests.support.factories import ContractFactory, DestinationFactory, ExportFactory
from tests.support.routing import RoleClient, run_as
from tests.support.transitions import cancel, claim

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


def page_of(job: ExportJob) -> str:
    return f"/admin/exports/exportjob/{job.id}/terms/"


@pytest.fixture
def elsewhere(tenant: Tenant) -> Destination:
    return DestinationFactory.create(tenant=tenant, name="elsewhere")


def now(job: ExportJob) -> ExportJob:
    found: ExportJob = ExportJob.objects.get(id=job.id)
    return found


def move(job: ExportJob, there: Destination) -> None:
    edit = TermsEdit(
        tenant_id=job.tenant_id,
        job_id=job.id,
        destination_id=there.id,
        expected_version=1,
        changed_by="user:bob",
        reason="the other one is closed",
    )
    assert isinstance(run_as("api", change_terms, edit), Changed)


def test_a_queued_export_is_sent_elsewhere_once_with_who_and_why(
    operator: RoleClient, destination: Destination, elsewhere: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    checked = fill(operator, page_of(job), destination=str(elsewhere.id), reason="the partner moved")
    assert f"It goes to elsewhere instead of {destination.name}." in text_of(checked)
    assert now(job).version == 1
    changing = operator.post(page_of(job), {**fields_of(checked), "change": "yes"})
    assert fields_of(changing)["reason"] == "the partner moved"

    answers = [operator.post(page_of(job), {**fields_of(checked), "confirmed": "yes"}) for _ in range(2)]

    assert {answer["Location"] for answer in answers} == {f"/admin/exports/exportjob/{job.id}/change/"}
    assert (now(job).destination_id, now(job).version) == (elsewhere.id, 2)
    change = TermsChange.objects.get(job_id=job.id)
    assert (change.changed_by, change.reason) == ("user:olga", "the partner moved")
    assert OutboxMessage.objects.filter(job_id=job.id).count() == 2


def test_only_enabled_destinations_of_the_tenant_can_be_chosen(
    operator: RoleClient, destination: Destination, elsewhere: Destination, tenant: Tenant
) -> None:
    DestinationFactory.create(tenant=tenant, is_enabled=False)
    job, foreign = ExportFactory.create(destination=destination), DestinationFactory.create()
    page = operator.get(page_of(job))
    assert offered(page, "destination") == ["", str(elsewhere.id)]

    answer = operator.post(
        page_of(job), {**fields_of(page), "destination": str(foreign.id), "reason": "x", "confirmed": "yes"}
    )

    assert answer.status_code == 400
    assert "This partner is no longer enabled." in text_of(answer)
    missing = operator.post(page_of(job), fields_of(page))
    assert 'href="#id_destination"' in missing.content.decode()
    assert 'href="#id_reason"' in missing.content.decode()
    assert now(job).destination_id == destination.id


def lost(operator: RoleClient, job: ExportJob, checked: Any) -> str:
    answer = operator.post(page_of(job), {**fields_of(checked), "confirmed": "yes"})
    assert answer.status_code == 409
    assert "Nothing was changed." in text_of(answer)
    return text_of(answer)


@pytest.mark.parametrize("same_place", [False, True])
def test_whoever_loses_to_another_edit_reads_who_moved_it_where_and_why(
    operator: RoleClient, destination: Destination, elsewhere: Destination, *, same_place: bool
) -> None:
    job = ExportFactory.create(destination=destination)
    there = elsewhere if same_place else DestinationFactory.create(tenant=destination.tenant, name="third")
    checked = fill(operator, page_of(job), destination=str(elsewhere.id), reason="mine")

    move(job, there)

    assert f"bob moved it to {there.name} now. Reason: the other one is closed" in lost(operator, job, checked)
    unconfirmed = operator.post(page_of(job), {**fields_of(checked), "reason": "mine"})
    assert unconfirmed.status_code == 409
    assert now(job).destination_id == there.id


def test_whoever_loses_to_a_worker_or_a_cancel_reads_the_state(
    operator: RoleClient, destination: Destination, elsewhere: Destination
) -> None:
    started, ended = ExportFactory.create(destination=destination), ExportFactory.create(destination=destination)
    pages = [fill(operator, page_of(job), destination=str(elsewhere.id), reason="mine") for job in (started, ended)]

    ContractFactory.create(destination=destination)
    claim(started, destination)
    cancel(ended)

    assert "Preparing the file. Nothing has been sent." in lost(operator, started, pages[0])
    assert "Cancelled before it started." in lost(operator, ended, pages[1])


def test_an_edit_that_gets_no_answer_offers_itself_again(
    operator: RoleClient, destination: Destination, elsewhere: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    checked = fill(operator, page_of(job), destination=str(elsewhere.id), reason="mine")
    with session("default") as holder:
        holder.execute("BEGIN")
        holder.execute("SELECT FROM export_jobs WHERE id = %s FOR UPDATE", [job.id])
        busy = operator.post(page_of(job), {**fields_of(checked), "confirmed": "yes"})
        holder.execute("ROLLBACK")

    assert busy.status_code == 503
    assert fields_of(busy) == fields_of(checked) | {"confirmed": "yes"}
    assert operator.post(page_of(job), fields_of(busy)).status_code == 302
    assert now(job).version == 2


def test_an_export_that_cannot_be_sent_elsewhere_says_why(
    operator: RoleClient, destination: Destination, tenant: Tenant
) -> None:
    waiting = ExportFactory.create(destination=destination)
    assert "no other enabled partner" in text_of(operator.get(page_of(waiting)))
    DestinationFactory.create(tenant=tenant)
    started = operator.get(page_of(ExportFactory.create(destination=destination, running=True)))
    assert "Only an export that still waits can be sent elsewhere." in text_of(started)
