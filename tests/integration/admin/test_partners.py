"""Tests for the partner pages, including contract approval by a second user."""

import pytest

from exports.contacts.store import save_contacts
from exports.contracts.contract import Contract
from exports.models import ConnectionTest, Destination, DestinationContract, Tenant
from tests.support.console.pages import sign_in_as, submit_and_confirm, submit_form, text_of
from tests.support.contracts import approve, finish_test, get_active_version_id, propose, try_to_propose
from tests.support.contracts import approve as confirm_contract
from tests.support.factories import DestinationFactory, ExportFactory, ListFactory, ScheduleFactory
from tests.support.lists import not_on
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

PARTNERS = "/admin/exports/destination/"
ADMINISTRATORS = "Export administrators"
OTHER_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJDbUOXyb0lPTjZBnsfRXL9B6nFLKIbKUzLhUmRGQ1p2"


@pytest.fixture
def ann(tenant: Tenant) -> RoleClient:
    return sign_in_as(ADMINISTRATORS, tenant, username="ann")


@pytest.fixture
def bob(tenant: Tenant) -> RoleClient:
    return sign_in_as(ADMINISTRATORS, tenant, username="bob")


def contract_url(destination: Destination) -> str:
    return f"{PARTNERS}{destination.id}/contract/"


def version_url(version: DestinationContract) -> str:
    return f"/admin/exports/destinationcontract/{version.id}/change/"


def read_contract(version: DestinationContract) -> Contract:
    return Contract.model_validate(version.terms)


# The connection test and the second person


def test_contract_approval_requires_connection_test_and_second_user(
    ann: RoleClient, bob: RoleClient, destination: Destination
) -> None:
    version = propose(destination, "user:ann", is_tested=False)
    page = bob.get(version_url(version))
    assert "The connection is being tested." in text_of(page)
    assert page["Refresh"] == "2"
    assert "Your decision" not in text_of(page)
    finish_test(version)
    assert "Ask bob to approve this version." in text_of(ann.get(version_url(version)))

    for web_client, status in ((ann, 409), (bob, 302)):
        response = web_client.post(version_url(version), {"do": "approve", "reason": "as in their letter"})
        assert response.status_code == status
    assert get_active_version_id(destination) == version.id
    assert "bob approved this version. as in their letter" in text_of(ann.get(version_url(version)))


def test_declining_a_contract_requires_a_reason(bob: RoleClient, destination: Destination) -> None:
    version = propose(destination)

    assert bob.post(version_url(version), {"do": "decline", "reason": ""}).status_code == 400
    assert bob.post(version_url(version), {"do": "decline", "reason": "wrong folder"}).status_code == 302
    assert get_active_version_id(destination) is None


def test_failed_connection_test_prevents_approval(ann: RoleClient, bob: RoleClient, destination: Destination) -> None:
    version = propose(destination, is_tested=False)
    problem = "The server shows another key."
    ConnectionTest.objects.update(
        finished_at=version.created_at, report={"problem": problem, "offered_host_key": OTHER_KEY}
    )

    assert problem in text_of(bob.get(version_url(version)))
    assert bob.post(version_url(version), {"do": "approve", "reason": "x"}).status_code == 409
    assert OTHER_KEY in ann.get(contract_url(destination)).content.decode()
    assert ann.post(version_url(version), {"do": "test"}).status_code == 302
    assert ConnectionTest.objects.filter(finished_at=None).count() == 1


def test_console_shows_the_error_once_if_a_connection_test_fails(ann: RoleClient, destination: Destination) -> None:
    version = propose(destination, is_tested=False)
    steps = [
        {"name": "connect", "passed": True, "text": "Authenticated.", "seconds": 0},
        {"name": "write", "passed": False, "text": "No file could be written.", "seconds": 0},
    ]
    report = {"steps": steps, "problem": "No file could be written. Check the folder.", "problem_step": "write"}
    ConnectionTest.objects.update(finished_at=version.created_at, report=report)

    assert "OK Authenticated. No file could be written. Check the folder." in text_of(ann.get(version_url(version)))


def test_applying_suggested_settings_creates_a_new_contract_version(ann: RoleClient, destination: Destination) -> None:
    version = propose(destination, is_tested=False)
    found = {"publishing": "rename", "existence_check": "list", "may_remove": True}
    ConnectionTest.objects.update(finished_at=version.created_at, report={"suggestions": found})
    assert "Checking for files Check each name List the folder" in text_of(ann.get(version_url(version)))

    response = ann.post(version_url(version), {"do": "adapt"})

    adapted = DestinationContract.objects.get(version=2)
    assert response["Location"] == version_url(adapted)
    contract = read_contract(adapted)
    assert (contract.flat_terms["existence_check"], contract.flat_terms["may_read"]) == ("list", False)


def test_suggestion_for_the_contract_in_force_becomes_a_proposal(ann: RoleClient, destination: Destination) -> None:
    version = propose(destination)
    approve(version)
    ConnectionTest.objects.update(report={"problem": "Failure.", "suggestions": {"existence_check": "list"}})
    assert "Use these settings" in text_of(ann.get(version_url(version)))

    for _ in range(2):
        ann.post(version_url(version), {"do": "adapt"})

    assert read_contract(DestinationContract.objects.get(version__gt=1)).flat_terms["existence_check"] == "list"
    assert get_active_version_id(destination) == version.id


def test_cannot_apply_suggestions_that_make_the_contract_invalid(ann: RoleClient, destination: Destination) -> None:
    version = propose(destination, is_tested=False)
    ConnectionTest.objects.update(
        finished_at=version.created_at, report={"suggestions": {"existence_check": "not_allowed", "may_read": False}}
    )

    response = ann.post(version_url(version), {"do": "adapt"})

    assert response.status_code == 409
    assert "Nothing could prove a delivery." in text_of(response)


# Settings and lists


def test_disabling_a_partner_requires_confirmation(ann: RoleClient, destination: Destination) -> None:
    ExportFactory.create(destination=destination)
    settings = f"{PARTNERS}{destination.id}/settings/"

    review_page = submit_form(ann, settings, state="disabled", reason="they went out of business")
    assert "1 export is still waiting." in text_of(review_page)
    assert Destination.objects.get().is_enabled
    submit_and_confirm(ann, settings, state="disabled", reason="they went out of business")
    assert not Destination.objects.get().is_enabled
    assert submit_form(ann, settings, state="enabled", name="Post AG", reason="they are back").status_code == 302

    page = text_of(ann.get(f"{PARTNERS}{destination.id}/change/"))
    assert "Post AG, enabled: they are back" in page


def test_partner_pages_show_contract_state(ann: RoleClient, destination: Destination) -> None:
    assert "No approved contract" in text_of(ann.get(PARTNERS))
    version = propose(destination)
    assert "Review version 1" in text_of(ann.get(f"{PARTNERS}{destination.id}/change/"))
    confirm_contract(version)

    assert "Active All contacts" in text_of(ann.get(PARTNERS))
    assert "Approved by bob: as in the letter" in text_of(ann.get("/admin/exports/destinationcontract/"))


def test_partner_pages_say_who_gets_what_and_when(tenant: Tenant) -> None:
    countries = {"a": "DE", "b": "DE", "c": "FR"}
    save_contacts(tenant.id, {key: {"country": code, "email": f"{key}@example.org"} for key, code in countries.items()})
    ListFactory.create(tenant=tenant, name="Opt-outs", kind="email", content="b@example.org")
    terms = {
        "filters": [{"field": "country", "operator": "is", "values": ["DE"]}, not_on("Opt-outs", "email")],
        "columns": ["external_id", {"field": "given_name", "joined_with": ["family_name"], "header": "NAME"}],
    }
    destination = DestinationFactory.create(tenant=tenant, approved=True, terms=terms)
    ScheduleFactory.create(destination=destination, cron_line="0 6 * * 1")
    viewer = sign_in_as("Export viewers", tenant)

    page = text_of(viewer.get(f"{PARTNERS}{destination.id}/change/"))

    assert viewer.get(f"{PARTNERS}{destination.id}/count/").text == "1 contact"
    assert "with 2 columns, at 06:00 on Monday (UTC), as a CSV file over SFTP." in page
    assert "Country is DE and Email address is not on list Opt-outs" in page
    assert page.index("NAME Given name + Family name") < page.index("Server")
    row = "Country is DE and Email address is not on list Opt-outs 2 columns At 06:00 on Monday (UTC)"
    assert row in text_of(viewer.get(PARTNERS))


# Permissions


@pytest.mark.parametrize("group", ["Export viewers", "Export operators", "Reconciliation staff"])
def test_contracts_are_read_only_for_non_administrators(tenant: Tenant, destination: Destination, group: str) -> None:
    version = propose(destination)
    web_client = sign_in_as(group, tenant)

    assert web_client.get(version_url(version)).status_code == 200
    for path in (f"{PARTNERS}add-partner/", contract_url(destination), f"{PARTNERS}{destination.id}/settings/"):
        assert web_client.get(path).status_code == 403
    for verb in ("test", "adapt", "approve", "decline"):
        assert web_client.post(version_url(version), {"do": verb, "reason": "x"}).status_code == 403


def test_cannot_open_a_partner_of_another_tenant(ann: RoleClient) -> None:
    other = DestinationFactory.create()
    version = try_to_propose(other)
    assert version is not None

    for page in ("contract", "settings", "change", "count"):
        assert ann.get(f"{PARTNERS}{other.id}/{page}/").status_code == 404
    assert ann.post(version_url(version), {"do": "decline", "reason": "x"}).status_code == 404
