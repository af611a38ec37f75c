"""Tests for how the console shows the number of contacts that match a filter.

This count could reveal contact data. If a user is not allowed to view contacts, the console either
hides the count or writes an entry to the audit log.
"""

from datetime import timedelta

import pytest
from django.contrib.auth.models import Group, User
from django.db.models import F

from exports.actions.change_contract import store_credential
from exports.admin import match_counts
from exports.credentials import Secret
from exports.models import AuditEntry, ConnectionTest, Destination, Tenant
from tests.support.console.pages import EXPORTS, signed_in, submit_form, text_of
from tests.support.factories import ContactFactory, ContractFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

START = f"{EXPORTS}start/"
WITHHELD = "need the permission to view contacts"
ANNA = {"external_id": "C-1", "email": "anna@example.org", "phone": "+49301234567", "family_name": "Adler"}


@pytest.fixture
def editor_url(destination: Destination) -> str:
    """Create a partner with an active contract, and return the URL of its contract editor."""
    credential = store_credential(destination, Secret(password="stored"), "user:ann")
    ContractFactory.create(destination=destination, active=True, terms={"credential_id": str(credential.id)})
    return f"/admin/exports/destination/{destination.id}/contract/"


@pytest.fixture
def web_client(administrator: User, tenant: Tenant) -> RoleClient:
    """Create two contacts, and return a test client for a user who may edit contracts and start exports."""
    ContactFactory.create(tenant=tenant, city="Berlin", **ANNA)
    ContactFactory.create(tenant=tenant, city="Bonn", external_id="C-2")
    administrator.groups.add(Group.objects.get(name="Export operators"))
    return signed_in(administrator)


def condition(field: str, value: str) -> dict[str, str]:
    return {"filters-TOTAL_FORMS": "1", "filters-0-field": field, "filters-0-operator": "is", "filters-0-value": value}


def test_contact_count_is_hidden_if_a_filter_identifies_a_person(web_client: RoleClient, editor_url: str) -> None:
    for field, value in ANNA.items():
        for columns in ({}, {"columns-TOTAL_FORMS": "0"}):
            page = submit_form(
                web_client, f"{editor_url}selection/", preview="yes", **condition(field, value), **columns
            )

            assert WITHHELD in text_of(page)
            assert page.context["live"]["count"] is None


def test_draft_that_filters_by_email_shows_no_contact_count(web_client: RoleClient, editor_url: str) -> None:
    submit_form(web_client, f"{editor_url}selection/", **condition("email", ANNA["email"]))
    assert web_client.get(f"{editor_url}review/").context["effect"] == "Counted once submitted"

    submitted = submit_form(web_client, f"{editor_url}review/", reason="Only Anna.")
    ConnectionTest.objects.all().delete()  # the page shows the effect only when no test is in progress

    assert "2 → 1 contact" in text_of(web_client.get(submitted["Location"]))


@pytest.mark.usefixtures("editor_url")
def test_preview_hides_sensitive_counts_from_unauthorized_users(web_client: RoleClient, administrator: User) -> None:
    probes = [condition("email", ANNA["email"]), condition("city", "Berlin") | {"external_ids": "C-1\nC-2"}]
    for probe in probes:
        page = submit_form(web_client, START, **probe)
        assert WITHHELD in text_of(page)
        assert (page.context["preview"].count, page.context["left_out"]) == (None, 0)

    administrator.groups.add(Group.objects.get(name="Contact managers"))

    assert [submit_form(web_client, START, **probe).context["preview"].count for probe in probes] == [1, 1]
    assert [entry.action for entry in AuditEntry.objects.all()] == ["Previewed contacts"]


@pytest.mark.usefixtures("editor_url")
def test_preview_stops_counting_matches_at_the_daily_limit(
    web_client: RoleClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(match_counts, "MAX_SELECTIONS_PER_DAY", 2)

    def count(city: str) -> object:
        return submit_form(web_client, START, **condition("city", city)).context["preview"].count

    assert [count(city) for city in ("Berlin", "Ulm", "Bonn", "Berlin")] == [1, 0, None, 1]
    assert submit_form(web_client, START).context["preview"].count == 2
    entries = AuditEntry.objects.filter(actor="user:ada", detail__regex=r"^By city \(selection \w{12}\)\.$")
    assert entries.count() == 2

    entries.update(recorded_at=F("recorded_at") - timedelta(days=1))
    assert count("Bonn") == 1
