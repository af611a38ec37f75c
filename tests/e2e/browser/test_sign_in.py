"""Browser tests for signing in with an authenticator app, a passkey or an OpenID Connect provider."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

import oidc_provider_mock
import pytest
from django.contrib.auth.models import User
from django.core.cache import cache

from exports.models import Destination, Tenant
from exports.states import Status
from tests.support.browser.tab import BrowserTab
from tests.support.constants import ALIASES, PASSWORD
from tests.support.factories import AuthenticatorFactory, ExportFactory, UserFactory
from tests.support.queries import reload
from tests.support.totp import generate_totp_code, generate_wrong_totp_code

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LIST = "/admin/exports/exportjob/"


@pytest.fixture(autouse=True)
def _second_factor_required(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, second_factor=True)


@pytest.fixture
def rita(tenant: Tenant) -> User:
    return UserFactory.create(tenants=[tenant], role="Reconciliation staff", username="rita", email="rita@example.com")


@pytest.fixture
def anonymous(open_tab: Callable[..., BrowserTab]) -> BrowserTab:
    """Return a browser tab that is not signed in."""
    return open_tab(None)


def press(tab: BrowserTab, name: str) -> None:
    tab.page.get_by_role("button", name=name, exact=True).click()


def reauthenticate(tab: BrowserTab) -> None:
    tab.page.get_by_label("Password").fill(PASSWORD)
    press(tab, "Confirm")


def enter_code(tab: BrowserTab, code: str, button: str = "Sign In") -> None:
    cache.clear()  # allow the same TOTP code to be used again
    tab.page.get_by_role("textbox", name="Code").fill(code)
    press(tab, button)


@pytest.mark.soak
@pytest.mark.usefixtures("rita")
def test_user_can_sign_in_with_an_authenticator_app(anonymous: BrowserTab, open_tab: Callable[..., BrowserTab]) -> None:
    page = anonymous.page
    anonymous.open("/admin/")
    anonymous.check_accessibility("sign-in")
    anonymous.submit_password("rita")
    page.get_by_text("This console requires two-factor authentication.").wait_for()
    anonymous.check_accessibility("second-factor-missing")
    page.get_by_role("link", name="Activate").click()
    anonymous.check_accessibility("prove-by-password")
    reauthenticate(anonymous)
    anonymous.check_accessibility("add-authenticator-app")
    key = page.locator("code.id").inner_text()
    enter_code(anonymous, generate_totp_code(key), "Add authenticator")
    page.get_by_role("heading", name="Recovery codes").wait_for()
    anonymous.check_accessibility("recovery-codes")
    with page.expect_download() as download:
        page.get_by_role("link", name="Download", exact=True).click()
    assert page.locator("main pre").inner_text().split() == download.value.path().read_text().split()
    page.get_by_role("link", name="Continue").click()
    page.wait_for_url("**/admin/")
    press(anonymous, "Sign out")

    again = open_tab(None)
    again.submit_password("rita")
    again.check_accessibility("second-factor")
    enter_code(again, generate_totp_code(key))
    again.page.wait_for_url(f"**{LIST}")


@pytest.mark.usefixtures("rita")
def test_user_can_sign_in_with_a_passkey(anonymous: BrowserTab) -> None:
    page = anonymous.page
    devtools = anonymous.context.new_cdp_session(page)
    devtools.send("WebAuthn.enable")
    phone = {"protocol": "ctap2", "transport": "internal", "hasResidentKey": True, "hasUserVerification": True}
    options = phone | {"isUserVerified": True, "automaticPresenceSimulation": True}
    devtools.send("WebAuthn.addVirtualAuthenticator", {"options": options})

    anonymous.submit_password("rita")
    page.get_by_role("link", name="Add", exact=True).click()
    reauthenticate(anonymous)
    page.get_by_label("Passwordless").check()
    anonymous.check_accessibility("add-passkey")
    press(anonymous, "Add")
    page.get_by_role("heading", name="Recovery codes").wait_for()
    press(anonymous, "Sign out")

    page.wait_for_load_state()  # The button needs its script.
    press(anonymous, "Sign in with a passkey")
    page.wait_for_url("**/admin/")
    assert page.get_by_text("rita").count()


@pytest.fixture
def provider(settings: Any) -> Iterator[None]:
    """Run a mock OpenID Connect provider that needs no password."""
    users = [
        oidc_provider_mock.User(sub=name, claims={"email": f"{name}@example.com", "email_verified": True})
        for name in ("rita", "nobody")
    ]
    with oidc_provider_mock.run_server_in_thread(user_claims=users) as server:
        url = f"http://localhost:{server.server_port}"
        company = {"provider_id": "company", "name": "company account", "client_id": "console", "secret": "s3cret"}
        settings.SOCIALACCOUNT_PROVIDERS = {"openid_connect": {"APPS": [company | {"settings": {"server_url": url}}]}}
        yield


@pytest.mark.soak
@pytest.mark.usefixtures("provider")
def test_sso_matches_users_by_email(anonymous: BrowserTab, rita: User) -> None:
    AuthenticatorFactory.create(user=rita)
    page = anonymous.open("/admin/account/login/")
    anonymous.check_accessibility("sign-in-with-provider")
    page.get_by_role("link", name="Sign in with your company account").click()
    press(anonymous, "Authorize as nobody")
    page.get_by_text("No active account matches your email address").wait_for()
    anonymous.open("/admin/account/login/")
    page.get_by_role("link", name="Sign in with your company account").click()
    press(anonymous, "Authorize as rita")
    enter_code(anonymous, generate_wrong_totp_code())
    page.get_by_text("Incorrect code.").wait_for()
    anonymous.check_accessibility("second-factor-wrong")
    enter_code(anonymous, generate_totp_code())
    page.wait_for_url("**/admin/")
    assert page.get_by_text("rita").count()


def fill_in(tab: BrowserTab, path: str, action: str) -> None:
    page = tab.open(path)
    page.get_by_text("Decide otherwise", exact=True).click()
    if action == "correct":
        page.get_by_label("The proof is wrong").check()
    page.get_by_label("Who told you?").fill("ticket 9")
    page.get_by_label("Reason").fill("The partner never had it.")


DECISIONS = {"reconcile": Status.OUTCOME_UNKNOWN, "correct": Status.COMPLETED}


@pytest.mark.soak_except("reconcile")
@pytest.mark.parametrize("action", DECISIONS)
def test_outcome_form_is_saved_after_the_user_reauthenticates(
    anonymous: BrowserTab, rita: User, destination: Destination, action: str
) -> None:
    AuthenticatorFactory.create(user=rita)
    job = ExportFactory.create(destination=destination, status=DECISIONS[action])
    anonymous.submit_password("rita")
    enter_code(anonymous, generate_totp_code())
    anonymous.page.wait_for_url(f"**{LIST}")
    fill_in(anonymous, f"{LIST}{job.id}/{action}/", action)
    anonymous.check_accessibility(action)
    press(anonymous, "Mark as not delivered")
    anonymous.page.wait_for_url("**/reauthenticate/**")
    anonymous.check_accessibility(f"prove-before-{action}")
    enter_code(anonymous, generate_totp_code(), "Confirm")

    anonymous.page.wait_for_url("**/change/")
    assert reload(job).status == Status.FAILED


@pytest.mark.soak
def test_user_can_sign_out_other_sessions(open_tab: Callable[..., BrowserTab], rita: User) -> None:
    AuthenticatorFactory.create(user=rita)
    windows = [open_tab(None), open_tab(None)]
    for window in windows:
        window.submit_password("rita")
        enter_code(window, generate_totp_code())
        window.page.wait_for_url(f"**{LIST}")
    here, elsewhere = windows
    here.open("/admin/account/sessions/")
    here.check_accessibility("sessions")
    press(here, "Sign Out Other Sessions")
    elsewhere.open(LIST).wait_for_url("**/admin/account/login/**")
    here.open(LIST).wait_for_url(f"**{LIST}")
