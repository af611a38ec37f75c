"""Browser tests for recording a person's objection to the export of their data, and for lifting that objection."""

from collections.abc import Callable

import pytest

from exports.choices import FieldType
from exports.contacts.fields import add_field
from exports.contacts.store import save_contacts
from exports.models import Contact, Destination, PrivacyRequest, Tenant
from exports.privacy.subjects import find_suppressing_requests
from tests.support.browser.tab import BrowserTab
from tests.support.constants import ALIASES
from tests.support.factories import ContactFactory, ExportedContactsFactory, ExportFactory, TenantFactory, UserFactory
from tests.support.privacy import process_requests

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_privacy_objection_can_be_recorded_and_lifted(
    open_tab: Callable[..., BrowserTab], destination: Destination, tenant: Tenant
) -> None:
    contact = ContactFactory.create(tenant=tenant, external_id="C-1", email="zoe@example.org")
    job = ExportFactory.create(destination=destination, completed=True)
    ExportedContactsFactory.create(job=job, contact_id=contact.id)
    officer = open_tab(UserFactory.create(tenants=[tenant], is_superuser=True))

    page = officer.open("/admin/privacy-requests/search/")
    page.get_by_label("Email address").fill("zoe@example.org")
    page.keyboard.press("Enter")
    page.get_by_role("heading", name="Record a request").wait_for()
    assert destination.name in officer.text()
    officer.check_accessibility("privacy-search")

    page.get_by_role("button", name="Record objection").click()
    page.get_by_role("heading", name="Notices and removal rows").wait_for()
    process_requests()
    page.get_by_text("no address for notices").wait_for()
    officer.check_accessibility("privacy-request")
    page.get_by_role("link", name="Lift suppression").click()
    page.get_by_label("Reason").fill("Consented again")
    page.get_by_role("button", name="Lift suppression").click()
    page.get_by_text("Consented again").first.wait_for()


def test_person_is_found_by_name_and_a_spouse_is_released(open_tab: Callable[..., BrowserTab], tenant: Tenant) -> None:
    home = {"family_name": "Lee", "email": "lee@example.org", "street": "1 High St", "postal_code": "SW1A 1AA"}
    ContactFactory.create(tenant=tenant, external_id="C-1", given_name="Pat", city="London", **home)
    ContactFactory.create(tenant=tenant, external_id="C-2", given_name="Sam", city="London", **home)
    ContactFactory.create(tenant=tenant, external_id="C-3", given_name="Pat", family_name="Lee", street="2 Low Rd")
    officer = open_tab(UserFactory.create(tenants=[tenant], role="Privacy officers"))

    page = officer.open("/admin/privacy-requests/search/")
    page.get_by_label("Name").fill("pat lee")
    page.keyboard.press("Enter")
    page.get_by_role("heading", name="Which contact is the person?").wait_for()
    officer.check_accessibility("privacy-namesakes")
    page.get_by_role("row").filter(has_text="1 High St").get_by_role("button", name="Choose").click()
    page.get_by_role("heading", name="Record a request").wait_for()
    officer.check_accessibility("privacy-matches")
    page.get_by_role("button", name="Record objection").click()
    page.get_by_text("and left it out. 1 possible match is left out until you decide.").wait_for()
    officer.check_accessibility("privacy-undecided")
    page.get_by_role("row").filter(has_text="Sam Lee").get_by_role("button", name="Someone else").click()
    page.get_by_role("heading", name="Is this the same person?").wait_for(state="detached")

    assert [str(each) for each in Contact.objects.all() if find_suppressing_requests(each)] == ["C-1"]


def test_person_can_be_erased_right_after_a_download(open_tab: Callable[..., BrowserTab], tenant: Tenant) -> None:
    ContactFactory.create(tenant=tenant, email="zoe@example.org")
    page = open_tab(UserFactory.create(tenants=[tenant], role="Privacy officers")).open(
        "/admin/privacy-requests/search/"
    )
    page.get_by_label("Email address").fill("zoe@example.org")
    page.keyboard.press("Enter")
    page.locator("[name=confirms_erasure]").check()

    with page.expect_download():
        page.get_by_role("button", name="Download").first.click()
    page.get_by_role("button", name="Erase permanently").click()

    page.get_by_role("heading", name="Record a request").wait_for(state="detached")
    assert PrivacyRequest.objects.get().kind == "Erasure"


def test_possible_matches_of_two_organizations_are_decided_together(open_tab: Callable[..., BrowserTab]) -> None:
    shop, club = TenantFactory.create(name="Shop"), TenantFactory.create(name="Club")
    home = {"family_name": "Stone", "street": "7 Elm Street", "postal_code": "60601", "city": "Chicago"}
    save_contacts(shop.id, {"S-1": {"given_name": "Robert", "birthday": "1950-03-01", **home}})
    save_contacts(shop.id, {"S-2": {"given_name": "Rob", "birthday": "1980-07-09", **home, "street": "7 Elm St"}})
    save_contacts(club.id, {"C-1": {"given_name": "Bob", **home}})
    officer = open_tab(UserFactory.create(tenants=[shop, club], role="Privacy officers"))

    page = officer.open("/admin/privacy-requests/search/")
    page.get_by_label("Name").fill("Mr Robert Stone")
    page.get_by_label("Street").fill("7 Elm St.")
    page.get_by_label("Postal code").fill("60601-1234")
    page.keyboard.press("Enter")
    page.get_by_role("checkbox", name="Robert Stone").check()
    page.get_by_label("Reference").fill("Letter 17")
    officer.check_accessibility("privacy-organizations")
    page.get_by_role("button", name="Record objection").click()
    page.get_by_text("Recorded the request in: Club, Shop.").wait_for()
    officer.open("/admin/privacy-requests/").get_by_role("link", name="Decide possible matches").click()
    page.get_by_role("row").filter(has_text="ID C-1").get_by_label("Same person").check()
    page.get_by_role("row").filter(has_text="ID S-2").get_by_label("Someone else").check()
    officer.check_accessibility("privacy-decisions")
    page.get_by_role("button", name="Save decisions").click()
    page.get_by_text("No match waits for a decision.").wait_for()

    assert {str(each) for each in Contact.objects.all() if find_suppressing_requests(each)} == {"S-1", "C-1"}


def test_spouse_neither_gets_nor_erases_her_data(open_tab: Callable[..., BrowserTab], tenant: Tenant) -> None:
    add_field(tenant.id, "spouse", "Spouse phone", FieldType.PHONE)
    zoe = {"given_name": "Zoe", "email": "zoe@example.org", "spouse": "+44 7400 123456", "notes": "Her son is ill"}
    save_contacts(tenant.id, {"C-1": zoe})
    officer = open_tab(UserFactory.create(tenants=[tenant], role="Privacy officers"))

    page = officer.open("/admin/privacy-requests/search/")
    page.get_by_label("Email address").fill("zoe@example.org")
    page.keyboard.press("Enter")
    page.get_by_text("Fields in the download").click()
    page.get_by_label("Notes").uncheck()
    officer.check_accessibility("privacy-download")
    with page.expect_download() as download:
        page.get_by_role("button", name="Download their data").click()
    answer = download.value.path().read_text()
    assert [text for text in ("Zoe", "123456", "Her son") if text in answer] == ["Zoe"]

    page = officer.open("/admin/privacy-requests/search/")
    page.get_by_label("Phone number").fill("+44 7400 123456")
    page.keyboard.press("Enter")
    page.get_by_text("Found in “Spouse phone”, which is someone else's").wait_for()
    page.locator("[name=confirms_erasure]").check()
    page.get_by_role("button", name="Erase permanently").click()
    page.get_by_role("heading", name="Is this the same person?").wait_for()

    assert find_suppressing_requests(Contact.objects.get())
