"""Tests for how the console shows the number of contacts that match a filter.

A count can reveal contact data, so users who may not view contacts get exact counts only for approved selections.
"""

import pytest
from django.contrib.auth.models import Group, User

from exports.actions.change_contract import store_credential
from exports.models import AuditEntry, ConnectionTest, Destination, Tenant
from exports.support.credentials import Secret
from tests.support.console.pages import EVERYONE, EXPORTS, fields_of, sign_in_as, signed_in, submit_form, text_of
from tests.support.factories import (
    ApiTestClientFactory,
    ContactFactory,
    ContractFactory,
    UnconfirmedAccountFactory,
    UserFactory,
)
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

START = f"{EXPORTS}start/"
WITHHELD = "needs the permission to view contacts"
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


def test_editor_counts_no_unapproved_condition(web_client: RoleClient, editor_url: str) -> None:
    for field, value in (("email", ANNA["email"]), ("city", "Berlin")):
        for columns in ({}, {"columns-TOTAL_FORMS": "0"}):
            page = submit_form(
                web_client, f"{editor_url}selection/", preview="yes", **condition(field, value), **columns
            )

            assert WITHHELD in text_of(page)
            assert page.context["live"]["count"] is None


def test_editor_does_not_count_the_effect_of_an_unapproved_rule(
    web_client: RoleClient, editor_url: str, tenant: Tenant
) -> None:
    ContactFactory.create(tenant=tenant, city="Berlin")

    preview = submit_form(web_client, f"{editor_url}selection/", preview="yes", merge_by="city").context["live"][
        "preview"
    ]

    assert preview.count == 3


def test_proposal_is_counted_only_for_authors_who_may_view_contacts(
    web_client: RoleClient, editor_url: str, administrator: User
) -> None:
    submit_form(web_client, f"{editor_url}selection/", **condition("email", ANNA["email"]))
    assert WITHHELD in web_client.get(f"{editor_url}review/").context["effect"]
    proposal = submit_form(web_client, f"{editor_url}review/", reason="Only Anna.")["Location"]
    ConnectionTest.objects.all().delete()  # the page shows the effect only when no test is in progress
    assert WITHHELD in web_client.get(proposal).context["effect"]

    administrator.groups.add(Group.objects.get(name="Contact managers"))

    assert "2 → 1 contact" in text_of(web_client.get(proposal))


def propose_city(author: RoleClient, editor_url: str, city: str) -> str:
    submit_form(author, f"{editor_url}selection/", **condition("city", city))
    url: str = submit_form(author, f"{editor_url}review/", reason="Only one city.")["Location"]
    ConnectionTest.objects.all().delete()
    return url


def test_approver_sees_one_rounded_and_audited_total(web_client: RoleClient, editor_url: str, tenant: Tenant) -> None:
    ContactFactory.create_batch(12, tenant=tenant, city="Ulm")
    proposal = propose_city(web_client, editor_url, "Ulm")

    page = sign_in_as("Export administrators", tenant, username="bea").get(proposal)

    assert page.context["effect"] == "About 10 contacts"
    assert "Reason (required)" in text_of(page)
    entry = AuditEntry.objects.get(action="Counted contacts")
    assert (entry.actor, entry.detail) == ("user:bea", f"Contract with {Destination.objects.get()}, version 2")


def test_rounded_total_is_withheld_from_every_possible_author_and_from_viewers(
    web_client: RoleClient, editor_url: str, tenant: Tenant, administrator: User
) -> None:
    Tenant.objects.update(allows_self_approval=True)
    invited = UserFactory.create(tenants=[tenant], role="Export administrators")
    UnconfirmedAccountFactory.create(user=invited, invited_by=administrator)
    coauthor = sign_in_as("Export administrators", tenant)
    propose_city(web_client, editor_url, "Berlin")
    proposal = propose_city(coauthor, editor_url, "Bonn")

    for reader in (web_client, coauthor, signed_in(invited), sign_in_as("Export viewers", tenant)):
        assert WITHHELD in reader.get(proposal).context["effect"]


@pytest.mark.usefixtures("editor_url")
def test_new_export_page_does_not_tell_one_contact_from_none_without_the_permission(
    web_client: RoleClient, administrator: User
) -> None:
    probes = [condition("email", ANNA["email"]), condition("city", "Ulm"), {"external_ids": "C-1\nC-9"}]
    for probe in probes:
        shown = text_of(submit_form(web_client, START, **probe))
        assert "The contract selects 2 contacts. The file would now have fewer than 10 rows" in shown
        assert "Unknown IDs" not in shown
        assert "Rows in the file" not in shown

    administrator.groups.add(Group.objects.get(name="Contact managers"))

    assert [submit_form(web_client, START, **probe).context["review"].counts.rows for probe in probes] == [1, 0, 1]


@pytest.mark.usefixtures("editor_url")
def test_new_export_rounds_the_count_and_audits_its_fields(
    web_client: RoleClient, destination: Destination, administrator: User
) -> None:
    ContactFactory.create_batch(17, tenant=destination.tenant, city="Ulm")
    opened = web_client.get(START)
    assert "Send 19 rows" in text_of(web_client.post(START, fields_of(opened) | EVERYONE))

    for selection, expected in (
        (condition("city", "Ulm"), "about 20 rows"),
        (condition("city", "Bonn"), "fewer than 10 rows"),
        (condition("email", ANNA["email"]) | {"external_ids": "C-1", "merge_by": "city"}, "fewer than 10 rows"),
    ):
        assert expected in text_of(web_client.post(START, fields_of(opened) | selection))

    entries = AuditEntry.objects.about_contacts(destination.tenant_id).order_by("id")
    assert list(entries.values_list("actor", "action", "detail")) == [
        (f"user:{administrator.username}", "Counted contacts", f"Export to {destination}, by {fields}")
        for fields in ("City", "City, Email, ID")
    ]


@pytest.mark.usefixtures("editor_url")
def test_schedule_form_does_not_reveal_which_ids_exist(web_client: RoleClient) -> None:
    for external_id in ("C-1", "C-9"):
        page = submit_form(
            web_client, "/admin/exports/schedule/add/", days="* * *", at="06:00", external_ids=external_id
        )
        assert WITHHELD in text_of(page)


@pytest.mark.usefixtures("editor_url", "web_client")
def test_api_lists_unknown_ids_only_for_clients_that_may_read_contacts(destination: Destination) -> None:
    body = {"destination_id": str(destination.id), "selection": {"external_ids": ["C-1", "C-9"]}}
    for scopes, expected in ((["create"], None), (["create", "read_contacts"], ["C-9"])):
        created = ApiTestClientFactory.create(tenants=[destination.tenant], scopes=scopes).post(body).json()
        assert (created.get("unknown_ids"), created["selection"]["unknown_count"]) == (expected, 1)
