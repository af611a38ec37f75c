"""Browser tests for creating the first user and inviting a second user."""

from collections.abc import Callable

import pytest
from django.contrib.auth.models import User
from django.urls import reverse
from playwright.sync_api import Page

from exports.actions.team import make_setup_token
from tests.support.browser.steps import press
from tests.support.browser.tab import BrowserTab
from tests.support.constants import ALIASES, PASSWORD

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def create_account(page: Page) -> None:
    page.get_by_label("Password", exact=True).fill(PASSWORD)
    page.get_by_label("Password confirmation").fill(PASSWORD)
    page.get_by_role("button", name="Create account").click()
    page.wait_for_url("**/admin/")


@pytest.mark.soak
def test_first_user_invites_a_colleague(open_tab: Callable[..., BrowserTab]) -> None:
    owner = open_tab(None)
    page = owner.open(reverse("setup", args=[make_setup_token()]))
    page.get_by_label("Organization").fill("Nordwind")
    page.get_by_label("Username").fill("owen")
    page.get_by_label("Email address").fill("owen@example.com")
    owner.check_accessibility("setup")
    create_account(page)

    page.get_by_text("Administration").click()
    page.get_by_role("link", name="Team", exact=True).click()
    page.get_by_role("link", name="Invite a colleague").click()
    page.get_by_label("Email address").fill("olga@example.com")
    page.get_by_label("Export operators").check()
    page.get_by_label("Reconciliation staff").check()
    page.get_by_role("button", name="Create invitation").click()
    page.get_by_label("Password").fill(PASSWORD)  # the form survives reauthentication
    press(page, "Confirm")
    link = page.locator("pre").inner_text()
    owner.check_accessibility("invitation")

    create_account(open_tab(None, java_script_enabled=False).open(link))

    olga = User.objects.get(username="olga")
    assert {role.name for role in olga.groups.all()} == {"Export operators", "Reconciliation staff"}
    owner.open(f"/admin/team/{olga.id}/")
    owner.check_accessibility("team-member")
