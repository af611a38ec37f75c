"""Browser tests for recording a person's objection to the export of their data, and for lifting that objection."""

from collections.abc import Callable

import pytest

from exports.models import Destination, Tenant
from tests.support.browser.tab import BrowserTab
from tests.support.constants import ALIASES
from tests.support.factories import ContactFactory, ExportedContactsFactory, ExportFactory, UserFactory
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
