"""Browser tests for issuing and revoking API tokens."""

from collections.abc import Callable

import pytest

from exports.models import Tenant
from tests.support.browser.tab import BrowserTab
from tests.support.constants import ALIASES
from tests.support.factories import UserFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ADMINISTRATORS = "Export administrators"


@pytest.mark.soak
def test_client_token_is_shown_once_and_can_be_revoked(open_tab: Callable[..., BrowserTab], tenant: Tenant) -> None:
    ann = open_tab(UserFactory.create(tenants=[tenant], role=ADMINISTRATORS, username="ann"))
    page = ann.open("/admin/exports/client/")
    page.get_by_role("link", name="Add an API client").click()
    page.get_by_label("Name", exact=True).fill("crm")
    page.get_by_label("create exports").check()
    page.get_by_role("button", name="Save", exact=True).click()
    page.get_by_role("button", name="Issue token").click()
    page.get_by_text("it is not shown again").wait_for()
    ann.check_accessibility("client-token")
    token = page.locator("pre.raw").inner_text()
    page.get_by_role("link", name="Done").click()
    ann.check_accessibility("client")
    assert token not in ann.text()
    page.get_by_role("link", name="Revoke").click()
    ann.check_accessibility("client-revoke")
    page.get_by_role("button", name="Revoke token").click()
    page.get_by_text("This client has no tokens.").wait_for()
