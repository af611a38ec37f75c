"""Tests for the console pages that manage privacy requests."""

import uuid

import pytest
from django.contrib.auth.models import Permission

from config.dev.partner import PartnerAccount
from exports.models import AuditEntry, Contact, PrivacyNotice
from tests.support.console.pages import fields_of, signed_in, text_of
from tests.support.contacts import delete
from tests.support.factories import (
    ContactFactory,
    ContractFactory,
    DestinationFactory,
    PrivacyNoticeFactory,
    Recipient,
    TenantFactory,
    UserFactory,
)
from tests.support.privacy import (
    ALIASES,
    collect_notices,
    deliver,
    download_disclosures,
    process_requests,
    suppress,
)
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ID = "000003"
ADDRESS = "person3@example.org"
LIST = "/admin/privacy-requests/"
SEARCH = f"{LIST}search/"


@pytest.fixture
def officer(recipient: Recipient) -> RoleClient:
    return signed_in(UserFactory.create(tenants=[recipient.tenant], role="Privacy officers"))


def test_privacy_search_page_shows_disclosures_and_offers_a_download(
    recipient: Recipient, local_worker: LocalWorker, officer: RoleClient
) -> None:
    deliver(recipient, local_worker)
    page = text_of(officer.post(SEARCH, {"email": ADDRESS}))
    assert page.index("Record objection") < page.index("Who received the data") < page.index(recipient.destination.name)
    number = Contact.objects.get(external_id=ID).id
    ((partner, delivery, data),) = download_disclosures(officer, ID)
    assert (partner, delivery) == (recipient.destination.name, "Delivered")
    assert data.startswith("ID, Email")
    audited = AuditEntry.objects.filter(action__in=("Viewed disclosure records", "Downloaded personal data"))
    assert [each.detail for each in audited] == [f"Contact numbers: {number}"] * 3  # two searches and a download
    assert "We found no contact" in text_of(officer.post(SEARCH, {"email": "nobody@example.org"}))
    assert "Enter a valid email address" in text_of(officer.post(SEARCH, {"email": "n/a"}))


def test_name_with_a_title_or_an_initial_finds_the_person(recipient: Recipient, officer: RoleClient) -> None:
    for given_name, postal_code in [("Margaret", "YO4 2AB"), ("Peter", "LS1 1AA")]:
        ContactFactory.create(
            tenant=recipient.tenant, given_name=given_name, family_name="Thornton", postal_code=postal_code
        )

    page = text_of(officer.post(SEARCH, {"name": "Mrs M. Thornton", "postal_code": "yo42ab"}))

    assert "Margaret Thornton" in page
    assert "No contact has the whole name" in page
    assert "Peter" not in page
    exact = text_of(officer.post(SEARCH, {"name": "Margaret Thornton"}))
    assert not any(text in exact for text in ("Peter", "whole name"))


def test_match_is_compared_with_a_contact_that_a_merge_deleted(recipient: Recipient, officer: RoleClient) -> None:
    tenant = recipient.tenant
    ada = {"given_name": "Ada", "family_name": "Marsh", "email": "ada@example.org", "phone": "+44 20 7946 0958"}
    merged = ContactFactory.create(tenant=tenant, external_id="old", **ada)
    objection = suppress(tenant, email=ada["email"])
    ContactFactory.create(tenant=tenant, external_id="new", **ada | {"family_name": "Okafor"})
    delete(tenant, "old")
    process_requests()

    page = text_of(officer.get(f"{LIST}{objection.id}/"))

    old = f"deleted contact {merged.id} (confirmed)"
    reasons = f"Same email address as entered Same phone number as {old} Similar to {old}"
    reasons += " Found in “Email” Found in “Phone” Different name"
    assert reasons in page.partition("Ada Okafor")[2]
    assert "Marsh" not in page


def test_errors_are_shown_once(recipient: Recipient, officer: RoleClient) -> None:
    erase = f"{LIST}{suppress(recipient.tenant, external_id=ID).id}/erase/"
    for url, data in [(SEARCH, {"email": "n/a"}), (erase, {"contacts": "x"})]:
        assert text_of(officer.post(url, data)).count("Nothing was done") == 1


def test_erasure_removes_the_selected_contacts_and_no_others(recipient: Recipient, officer: RoleClient) -> None:
    ContactFactory.create(tenant=recipient.tenant, external_id="spouse", email=ADDRESS)
    duplicate = ContactFactory.create(tenant=recipient.tenant, external_id="duplicate", email=ADDRESS)
    found = officer.post(SEARCH, {"external_id": ID})
    assert all(name in text_of(found) for name in (ID, "spouse", "duplicate"))
    selected = [Contact.objects.get(external_id=ID).id, duplicate.id]
    form = fields_of(found, "confirmation") | {"contacts": selected, "kind": "Erasure"}
    assert "confirm that it cannot be undone" in text_of(officer.post(SEARCH, form))
    assert Contact.objects.filter(external_id=ID).exists()
    form["confirms_erasure"] = "on"
    unrelated = Contact.objects.get(external_id="000004")
    assert officer.post(SEARCH, form | {"contacts": unrelated.id}).status_code == 400
    for _ in range(2):  # a double click
        assert officer.post(SEARCH, form)["Location"] == f"{LIST}{form['request_id']}/"
    assert [str(each) for each in Contact.objects.filter(external_id__in=(ID, "spouse", "duplicate"))] == ["spouse"]


def test_privacy_objection_can_be_converted_to_an_erasure_request(
    recipient: Recipient, local_worker: LocalWorker, partner: PartnerAccount, officer: RoleClient
) -> None:
    deliver(recipient, local_worker)
    objection = f"{LIST}{suppress(recipient.tenant, external_id=ID).id}/"
    assert ID in text_of(officer.get(f"{objection}erase/"))
    form = {"contacts": Contact.objects.get(external_id=ID).id}
    erasure = officer.post(f"{objection}erase/", form)["Location"]
    assert officer.post(f"{objection}erase/", form)["Location"] == erasure
    process_requests()
    assert "no address for notices" in text_of(officer.get("/admin/attention/"))
    page = text_of(officer.get(erasure))
    assert "identifiers are kept until" in page
    assert ADDRESS in page

    shown = PrivacyNotice.objects.get(request__kind="Objection")
    dismiss = f"{objection}notices/{shown.id}/dismiss/"
    later = PrivacyNoticeFactory.create(request=shown.request, destination=recipient.destination)
    assert officer.post(dismiss).status_code == 400
    officer.post(dismiss, {"reason": "Superseded"})
    assert shown.request.notices.get(closed_at=None) == later
    later.delete()
    ContractFactory.create(
        destination=recipient.destination, account=partner, active=True, terms={"notices_to": "/privacy"}
    )
    officer.post(erasure)  # Retry now
    assert len(collect_notices(recipient)) == 1
    assert "and deleted its values and identifiers." in text_of(officer.get(erasure))
    assert text_of(officer.get(LIST)).count("Completed") == 2


def test_lifting_suppression_requires_a_reason(
    recipient: Recipient, local_worker: LocalWorker, officer: RoleClient
) -> None:
    lift = f"{LIST}{suppress(recipient.tenant, external_id=ID).id}/lift/"
    assert officer.post(lift).status_code == 400
    assert "Consented again" in text_of(officer.post(lift, {"reason": "Consented again"}, follow=True))
    assert ADDRESS in recipient.file_path(deliver(recipient, local_worker)).read_text()


def test_lifting_says_that_partners_get_no_retraction(recipient: Recipient, officer: RoleClient) -> None:
    page = officer.get(f"{LIST}{suppress(recipient.tenant, external_id=ID).id}/lift/")

    assert "told to delete the person get no retraction, so someone must tell them." in text_of(page)


def test_privacy_pages_enforce_permissions_and_tenant_isolation(recipient: Recipient, officer: RoleClient) -> None:
    page = f"{LIST}{suppress(recipient.tenant, external_id=ID).id}/"
    other = TenantFactory.create()
    user = UserFactory.create(tenants=[recipient.tenant], role="Export operators")
    assert {signed_in(user).get(url).status_code for url in (LIST, SEARCH, page)} == {403}
    user.user_permissions.add(Permission.objects.get(codename="view_privacyrequest"))
    reader = signed_in(user)
    outsider = signed_in(UserFactory.create(tenants=[other], role="Privacy officers"))
    erasure = {"external_id": ID, "request_id": uuid.uuid4(), "kind": "Erasure", "confirms_erasure": "on"}
    assert reader.post(SEARCH, erasure).status_code == 403
    dismissals = f"notices/{uuid.uuid4()}/dismiss/", f"partners/{recipient.destination.id}/dismiss-removal/"
    for action in ("", "lift/", "erase/", *dismissals):
        assert reader.post(page + action, {"reason": "x"}).status_code == 403
        assert outsider.post(page + action, {"reason": "x"}).status_code == 404
    assert (
        officer.get(f"{page}partners/{DestinationFactory.create(tenant=other).id}/dismiss-removal/").status_code == 404
    )
    assert "No requests yet" in text_of(outsider.get(LIST))


def test_refresh_header_does_not_hide_a_view_from_the_audit_log(recipient: Recipient, officer: RoleClient) -> None:
    request = suppress(recipient.tenant, external_id=ID)
    colleague = signed_in(UserFactory.create(tenants=[recipient.tenant], role="Privacy officers"))

    for web_client in (officer, officer, colleague):
        assert web_client.get(f"{LIST}{request.id}/", headers={"X-Refresh": "1"}).status_code == 200

    first, second = AuditEntry.objects.filter(action="Viewed matches")
    assert first.actor != second.actor
    assert first.detail == f"Contact numbers: {Contact.objects.get(external_id=ID).id}"
