"""Tests for changing the partner of a queued export in the console, including conflicting changes (invariant I1)."""

import re
from typing import Any

import pytest

from exports.actions.change_terms import Changed, TermsEdit, change_terms
from exports.admin.exports.urls import export_url
from exports.models import Destination, ExportJob, OutboxMessage, Tenant, TermsChange
from tests.support.console.pages import fields_of, get_choices, start_export, submit_and_confirm, submit_form, text_of
from tests.support.database.sessions import session
from tests.support.factories import ContractFactory, DestinationFactory, ExportFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient, run_as
from tests.support.transitions import cancel, claim

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


def get_url(job: ExportJob) -> str:
    return f"/admin/exports/exportjob/{job.id}/terms/"


@pytest.fixture
def other_destination(tenant: Tenant) -> Destination:
    return DestinationFactory.create(tenant=tenant, name="elsewhere")


def move(job: ExportJob, target: Destination) -> None:
    edit = TermsEdit(
        tenant_id=job.tenant_id,
        job_id=job.id,
        destination_id=target.id,
        expected_version=1,
        changed_by="user:bob",
        reason="the other one is closed",
    )
    assert isinstance(run_as("api", change_terms, edit), Changed)


def test_partner_change_is_recorded_once_even_if_submitted_twice(
    operator: RoleClient, destination: Destination, other_destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    review_page = submit_form(operator, get_url(job), destination=str(other_destination.id), reason="the partner moved")
    assert f"It goes to elsewhere instead of {destination.name}." in text_of(review_page)
    assert reload(job).version == 1
    changing = operator.post(get_url(job), {**fields_of(review_page), "change": "yes"})
    assert fields_of(changing)["reason"] == "the partner moved"

    responses = [operator.post(get_url(job), {**fields_of(review_page), "confirmed": "yes"}) for _ in range(2)]

    assert {response["Location"] for response in responses} == {f"/admin/exports/exportjob/{job.id}/change/"}
    assert (reload(job).destination_id, reload(job).version) == (other_destination.id, 2)
    change = TermsChange.objects.get(job_id=job.id)
    assert (change.changed_by, change.reason) == ("user:olga", "the partner moved")
    assert OutboxMessage.objects.filter(job_id=job.id).count() == 2


@pytest.mark.parametrize(
    ("cities", "sentences"),
    [
        (["Ulm"], "No condition differs."),
        ([], "Only in the contract with Old: City is Ulm."),
        (["Bonn"], "Only in the contract with New: City is Bonn. Only in the contract with Old: City is Ulm."),
    ],
)
def test_review_shows_only_the_conditions_that_differ(
    operator: RoleClient, tenant: Tenant, cities: list[str], sentences: str
) -> None:
    def create_partner(name: str, cities: list[str]) -> Destination:
        filters = [{"field": "city", "operator": "is", "values": [city]} for city in cities]
        terms = {"filters": [{"field": "email", "operator": "not_empty"}, *filters]}
        return DestinationFactory.create(tenant=tenant, name=name, approved=True, terms=terms)

    job = ExportFactory.create(destination=create_partner("Old", ["Ulm"]))

    review_page = submit_form(operator, get_url(job), destination=create_partner("New", cities).id, reason="It moved")

    assert f"may be selected. {sentences} The new partner's" in text_of(review_page)


def test_user_cannot_choose_a_disabled_or_inaccessible_partner(
    operator: RoleClient, destination: Destination, other_destination: Destination, tenant: Tenant
) -> None:
    DestinationFactory.create(tenant=tenant, is_enabled=False)
    job = ExportFactory.create(destination=destination)
    inaccessible = DestinationFactory.create()
    page = operator.get(get_url(job))
    assert get_choices(page, "destination") == ["", str(other_destination.id)]

    response = operator.post(
        get_url(job), {**fields_of(page), "destination": str(inaccessible.id), "reason": "x", "confirmed": "yes"}
    )

    assert response.status_code == 400
    assert "This partner is no longer enabled." in text_of(response)
    missing = operator.post(get_url(job), fields_of(page))
    assert 'href="#id_destination"' in missing.content.decode()
    assert 'href="#id_reason"' in missing.content.decode()
    assert reload(job).destination_id == destination.id


def submit_conflicting(operator: RoleClient, job: ExportJob, review_page: Any) -> str:
    response = operator.post(get_url(job), {**fields_of(review_page), "confirmed": "yes"})
    assert response.status_code == 409
    assert "Nothing was changed." in text_of(response)
    return text_of(response)


@pytest.mark.parametrize("same_target", [False, True])
def test_moving_an_export_fails_if_another_user_moved_it_first(
    operator: RoleClient, destination: Destination, other_destination: Destination, *, same_target: bool
) -> None:
    job = ExportFactory.create(destination=destination)
    target = other_destination if same_target else DestinationFactory.create(tenant=destination.tenant, name="third")
    review_page = submit_form(operator, get_url(job), destination=str(other_destination.id), reason="mine")

    move(job, target)

    assert f"bob moved it to {target.name} now. Reason: the other one is closed" in submit_conflicting(
        operator, job, review_page
    )
    unconfirmed = operator.post(get_url(job), {**fields_of(review_page), "reason": "mine"})
    assert unconfirmed.status_code == 409
    assert reload(job).destination_id == target.id


def test_partner_cannot_be_changed_after_export_leaves_the_queue(
    operator: RoleClient, destination: Destination, other_destination: Destination
) -> None:
    started = ExportFactory.create(destination=destination)
    ended = ExportFactory.create(destination=destination)
    pages = [
        submit_form(operator, get_url(job), destination=str(other_destination.id), reason="mine")
        for job in (started, ended)
    ]

    ContractFactory.create(destination=destination)
    claim(started, destination)
    cancel(ended)

    assert "We are preparing the file Nothing has been sent yet." in submit_conflicting(operator, started, pages[0])
    assert "Cancelled before sending began" in submit_conflicting(operator, ended, pages[1])
    assert "It has started meanwhile." in submit_conflicting(operator, started, pages[0])
    assert "It has ended meanwhile." in submit_conflicting(operator, ended, pages[1])


def test_changing_the_partner_can_be_retried_after_a_lock_timeout(
    operator: RoleClient, destination: Destination, other_destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    review_page = submit_form(operator, get_url(job), destination=str(other_destination.id), reason="mine")
    with session("default") as holder:
        holder.execute("BEGIN")
        holder.execute("SELECT FROM export_jobs WHERE id = %s FOR UPDATE", [job.id])
        busy = operator.post(get_url(job), {**fields_of(review_page), "confirmed": "yes"})
        holder.execute("ROLLBACK")

    assert busy.status_code == 503
    assert fields_of(busy) == fields_of(review_page) | {"confirmed": "yes"}
    assert operator.post(get_url(job), fields_of(busy)).status_code == 302
    assert reload(job).version == 2


def test_page_explains_why_the_partner_cannot_be_changed(
    operator: RoleClient, destination: Destination, tenant: Tenant
) -> None:
    waiting = ExportFactory.create(destination=destination)
    assert "no other enabled partner" in text_of(operator.get(get_url(waiting)))
    DestinationFactory.create(tenant=tenant)
    started = operator.get(get_url(ExportFactory.create(destination=destination, running=True)))
    assert "The partner can be changed only while the export is waiting." in text_of(started)


def test_option_to_change_partner_requires_a_second_partner(operator: RoleClient, destination: Destination) -> None:
    page = f"/admin/exports/exportjob/{ExportFactory.create(destination=destination).id}/change/"
    assert "Change partner" not in text_of(operator.get(page))

    DestinationFactory.create(tenant=destination.tenant)
    assert "Change partner" in text_of(operator.get(page))


@pytest.mark.parametrize(("earlier_clicks", "entry"), [(0, "skipped by olga"), (1, "skipped by olga 2 times")])
def test_timeline_counts_each_click_on_send_now_once(
    operator: RoleClient, approved_destination: Destination, earlier_clicks: int, entry: str
) -> None:
    start_export(operator)
    job = ExportJob.objects.get()
    agency = DestinationFactory.create(tenant=approved_destination.tenant, approved=True)
    for _ in range(earlier_clicks):
        operator.post(export_url(job.id, "send_now"))
    submit_and_confirm(operator, get_url(job), destination=str(agency.id), reason="It is closed")

    operator.post(export_url(job.id, "send_now"))

    assert re.findall(r"skipped by olga(?: \d+ times)?", text_of(operator.get(export_url(job.id)))) == [entry]
