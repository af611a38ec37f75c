"""A schedule whose exports are rejected says so, and can always be disabled."""

from datetime import timedelta
from typing import Any

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from exports.admin.partners.base import version_url
from exports.contacts.store import save_contacts
from exports.models import Destination, Schedule, Tenant
from tests.support.background import run_job
from tests.support.console.pages import (
    EVERYONE,
    SOME,
    enter_condition,
    fields_of,
    find_link,
    sign_in_as,
    sign_in_with_all_roles,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.contracts import finish_test
from tests.support.factories import ConnectionTestFactory, ContractFactory, DestinationFactory, ListFactory
from tests.support.letter_shop import read_files, run_queued_exports
from tests.support.privacy import erase, process_requests
from tests.support.roles import RoleClient
from tests.support.selections import CONTACTS, GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LIST = "/admin/exports/schedule/"
ATTENTION = "/admin/attention/"
REJECTED = "Every export of the schedule “Calls” will be rejected."
IN_BERLIN = enter_condition("city", "is", "Berlin")
NO_CONDITION = EVERYONE | {"filters-TOTAL_FORMS": "0"}
DAILY_NAME: dict[str, Any] = {"file_name": "x_{yyyy}{mm}{dd}.csv"}
WITH_CODE: dict[str, Any] = {"columns": ["external_id", {"format": "per_export", "header": "Code"}]}


@pytest.fixture
def ida(german_partner: GermanPartner) -> RoleClient:
    return sign_in_as("Export administrators", german_partner.tenant, username="ida")


def add_schedule(user: RoleClient, inputs: dict[str, str]) -> str:
    response = submit_form(user, f"{LIST}add/", name="Calls", days="* * *", at="00:00", time_zone="UTC", **inputs)
    assert response.status_code == 302, text_of(response)
    return str(response.url)


def propose(partner: GermanPartner, terms: dict[str, Any]) -> str:
    version = ContractFactory.create(
        destination=partner.destination, account=partner.account, terms=partner.terms | terms
    )
    ConnectionTestFactory.create(contract=version)
    finish_test(version)
    return version_url(version)


def run_and_receive(partner: GermanPartner) -> list[str]:
    """Run the schedule if it is enabled, and return the IDs in all of the partner's files."""
    Schedule.objects.exclude(next_run_at=None).update(next_run_at=timezone.now() - timedelta(seconds=1))
    run_job("exports.start_scheduled")
    run_queued_exports(partner.local_worker)
    rows = [row for content in read_files(partner.account).values() for row in content.decode().split()[1:]]
    return [cell for row in rows for cell in row.split(",") if cell in {"ann", "bob", "cy", "dee"}]


@pytest.mark.soak_except("terms0-correction0-expected0")
@pytest.mark.parametrize(
    ("terms", "correction", "expected"),
    [
        (
            {"only_changes": True, "key_column": "external_id", "file_name": "x_{nnn}.csv"},
            NO_CONDITION,
            ["ann", "bob", "cy"],
        ),
        (DAILY_NAME, NO_CONDITION, ["ann", "bob", "cy"]),
        (WITH_CODE, {"value-Code": "W1"}, ["ann", "cy"]),
    ],
)
def test_schedule_that_a_contract_rejects_is_reported_until_it_is_mended(
    german_partner: GermanPartner,
    ida: RoleClient,
    terms: dict[str, Any],
    correction: dict[str, str],
    expected: list[str],
) -> None:
    url = add_schedule(ida, IN_BERLIN)
    proposal = propose(german_partner, terms)
    assert REJECTED in text_of(ida.get(proposal))
    assert submit_form(ida, proposal, do="approve", reason="Agreed", baseline="NewList").status_code == 302

    assert run_and_receive(german_partner) == []
    assert find_link(ida.get(ATTENTION), "Open schedule") == url
    assert "This schedule's exports are rejected." in text_of(ida.get(url))
    for page in (url, LIST):
        assert "UTC Rejected" in text_of(ida.get(page))

    submit_form(ida, url, **correction)

    assert run_and_receive(german_partner) == expected
    assert REJECTED not in text_of(ida.get(ATTENTION))
    assert "UTC Delivered" in text_of(ida.get(LIST))


def test_schedule_that_named_an_erased_person_needs_attention(german_partner: GermanPartner, ida: RoleClient) -> None:
    add_schedule(ida, enter_condition("email", "is_not", "bob@example.org"))
    erase(german_partner.tenant, email="bob@example.org")
    process_requests()

    shown = text_of(sign_in_as("Export operators", german_partner.tenant).get(ATTENTION))

    assert f"{REJECTED} Ask ida to correct and save the schedule, or disable it." in shown
    assert run_and_receive(german_partner) == []


@pytest.mark.parametrize(
    ("model", "change"),
    [(Schedule, {"next_run_at": None}), (Destination, {"is_enabled": False}), (Tenant, {"is_active": False})],
)
def test_schedule_that_starts_no_export_needs_no_attention(
    german_partner: GermanPartner, ida: RoleClient, model: Any, change: dict[str, object]
) -> None:
    add_schedule(ida, IN_BERLIN)
    german_partner.change_contract(**DAILY_NAME)
    assert REJECTED in text_of(ida.get(ATTENTION))

    model.objects.update(**change)

    assert REJECTED not in text_of(ida.get(ATTENTION))


def test_approval_ignores_a_disabled_schedule(german_partner: GermanPartner, ida: RoleClient) -> None:
    add_schedule(ida, IN_BERLIN | {"is_on": ""})
    assert "Saved the schedule." in text_of(ida.get(LIST))

    assert "schedule" not in text_of(ida.get(propose(german_partner, WITH_CODE)))


def test_sidebar_takes_no_query_for_each_schedule(german_partner: GermanPartner, ida: RoleClient) -> None:
    ListFactory.create(tenant=german_partner.tenant, name="Movers", kind="postal")
    counts = []
    for partner in DestinationFactory.create_batch(3, tenant=german_partner.tenant, approved=True):
        add_schedule(ida, enter_condition(":postal", "not_on_list", "Movers") | {"destination": str(partner.id)})
        with CaptureQueriesContext(connections["api"]) as queries:
            assert ida.get(f"{ATTENTION}count/").status_code == 200
        counts.append(len(queries))

    assert counts[0] == counts[-1] > 0


def test_broken_schedule_is_disabled_without_its_other_edits(german_partner: GermanPartner, ida: RoleClient) -> None:
    german_partner.change_contract(**WITH_CODE)
    url = add_schedule(
        sign_in_with_all_roles(german_partner.tenant), SOME | {"external_ids": "bob", "value-Code": "W1"}
    )
    before = Schedule.objects.values().get()
    german_partner.change_contract(**DAILY_NAME)

    page = submit_form(ida, url, is_on="", name="Letters")

    assert "The schedule is disabled, and nothing else was saved." in text_of(page)
    assert Schedule.objects.values().get() == before | {"next_run_at": None}

    ida.post(url, fields_of(page) | EVERYONE | {"keep_list": ""})

    assert Schedule.objects.get(next_run_at=None).name == "Letters"


def test_disabling_saves_valid_edits_and_keeps_ids_and_values(german_partner: GermanPartner, ida: RoleClient) -> None:
    german_partner.change_contract(**WITH_CODE)
    url = add_schedule(
        sign_in_with_all_roles(german_partner.tenant), SOME | {"external_ids": "bob", "value-Code": "W1"}
    )
    german_partner.change_contract(columns=["external_id"])
    delete(german_partner.tenant)

    submit_form(ida, url, is_on="", name="Letters")
    assert Schedule.objects.get(next_run_at=None).name == "Letters"
    german_partner.change_contract(**WITH_CODE)
    save_contacts(german_partner.tenant.id, CONTACTS)
    submit_form(ida, url, is_on="on")
    run_and_receive(german_partner)

    assert [content.split()[1:] for content in read_files(german_partner.account).values()] == [[b"bob,W1"]]


@pytest.mark.parametrize("inputs", [{"preview": "yes"}, {"edit": "restore"}, {"shown_state": "of an old tab"}])
def test_preview_or_stale_tab_disables_nothing(
    german_partner: GermanPartner, ida: RoleClient, inputs: dict[str, str]
) -> None:
    url = add_schedule(ida, IN_BERLIN)
    german_partner.change_contract(**DAILY_NAME)

    submit_form(ida, url, is_on="", **inputs)

    assert Schedule.objects.get().next_run_at is not None
