"""Signing in, in a real browser: with an authenticator app, a passkey and the company's OpenID Connect provider."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

import oidc_provider_mock
import pytest
from django.contrib.auth.models import User
from django.core.cache import cache

from exports.models import Destination, Tenant
from exports.states import Status
from tests.support.browser.window import Visitor
from tests.support.constants import ALIASES, PASSWORD
from tests.support.factories import ExportFactory, UserFactory
from tests.support.queries import reload
from tests.support.totp import enable_totp, generate_totp_code

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LIST = "/admin/exports/exportjob/"


@pytest.fixture(autouse=True)
def _second_factor_required(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, second_factor=True)


@pytest.fixture
def rita(tenant: Tenant) -> User:
    return UserFactory.create(tenants=[tenant], role="Reconciliation staff", username="rita", email="rita@example.com")


@pytest.fixture
def somebody(visit: Callable[..., Visitor]) -> Visitor:
    """Return the window of somebody who has not signed in."""
    return visit(None)


def press(person: Visitor, name: str) -> None:
    person.page.get_by_role("button", name=name, exact=True).click()


def prove_by_password(person: Visitor) -> None:
    person.page.get_by_label("Password").fill(PASSWORD)
    press(person, "Confirm")


def give_code(person: Visitor, code: str, button: str = "Sign In") -> None:
    cache.clear()  # a code is taken once, and the next one is half a minute away
    person.page.get_by_role("textbox", name="Code").fill(code)
    press(person, button)


@pytest.mark.usefixtures("rita")
def test_an_authenticator_app_is_set_up_once_and_asked_for_at_every_sign_in(
    somebody: Visitor, visit: Callable[..., Visitor]
) -> None:
    page = somebody.page
    somebody.open("/admin/")
    somebody.inspect("sign-in")
    somebody.give_password("rita")
    page.get_by_text("This console requires two-factor authentication.").wait_for()
    somebody.inspect("second-factor-missing")
    page.get_by_role("link", name="Activate").click()
    somebody.inspect("prove-by-password")
    prove_by_password(somebody)
    somebody.inspect("add-authenticator-app")
    key = page.locator("code.id").inner_text()
    give_code(somebody, generate_totp_code(key), "Add it")
    page.get_by_role("heading", name="Recovery Codes").wait_for()
    somebody.inspect("recovery-codes")
    press(somebody, "Sign out")

    again = visit(None)
    again.give_password("rita")
    again.inspect("second-factor")
    give_code(again, generate_totp_code(key))
    again.page.wait_for_url(f"**{LIST}")


@pytest.mark.usefixtures("rita")
def test_a_passkey_signs_in_without_a_password(somebody: Visitor) -> None:
    page = somebody.page
    devtools = somebody.context.new_cdp_session(page)
    devtools.send("WebAuthn.enable")
    phone = {"protocol": "ctap2", "transport": "internal", "hasResidentKey": True, "hasUserVerification": True}
    options = phone | {"isUserVerified": True, "automaticPresenceSimulation": True}
    devtools.send("WebAuthn.addVirtualAuthenticator", {"options": options})

    somebody.give_password("rita")
    page.get_by_role("link", name="Add", exact=True).click()
    prove_by_password(somebody)
    page.get_by_label("Passwordless").check()
    somebody.inspect("add-passkey")
    press(somebody, "Add")
    page.get_by_role("heading", name="Recovery Codes").wait_for()
    press(somebody, "Sign out")

    press(somebody, "Sign in with a passkey")
    page.wait_for_url("**/admin/")
    assert page.get_by_text("rita").count()


@pytest.fixture
def provider(settings: Any) -> Iterator[None]:
    """Configure the company's provider; it signs in whoever says who they are."""
    people = [
        oidc_provider_mock.User(sub=name, claims={"email": f"{name}@example.com", "email_verified": True})
        for name in ("rita", "nobody")
    ]
    with oidc_provider_mock.run_server_in_thread(user_claims=people) as server:
        url = f"http://localhost:{server.server_port}"
        company = {"provider_id": "company", "name": "company account", "client_id": "console", "secret": "s3cret"}
        settings.SOCIALACCOUNT_PROVIDERS = {"openid_connect": {"APPS": [company | {"settings": {"server_url": url}}]}}
        yield


@pytest.mark.usefixtures("provider")
def test_the_companys_provider_signs_in_whom_it_knows_by_their_address(somebody: Visitor, rita: User) -> None:
    key = enable_totp(rita)
    page = somebody.open("/admin/account/login/")
    somebody.inspect("sign-in-with-provider")
    page.get_by_role("link", name="Sign in with your company account").click()
    press(somebody, "nobody")
    page.get_by_text("No account matches your email address").wait_for()
    somebody.open("/admin/account/login/")
    page.get_by_role("link", name="Sign in with your company account").click()
    press(somebody, "rita")
    give_code(somebody, "000000")
    page.get_by_text("Incorrect code.").wait_for()
    somebody.inspect("second-factor-wrong")
    give_code(somebody, generate_totp_code(key))
    page.wait_for_url("**/admin/")
    assert page.get_by_text("rita").count()


def fill_in(person: Visitor, path: str, verb: str) -> None:
    page = person.open(path)
    if verb == "reconcile":
        page.get_by_role("radio", name="It did not arrive").check()
    page.get_by_label("Reference").fill("ticket 9")
    page.get_by_label("Reason").fill("The partner never had it.")


VERBS = {
    "reconcile": (
        lambda destination: ExportFactory.create(destination=destination, publish_timed_out=True),
        "Reconcile",
    ),
    "correct": (
        lambda destination: ExportFactory.create(destination=destination, completed=True),
        "Correct the record",
    ),
}


@pytest.mark.parametrize("verb", VERBS)
def test_reconciling_and_correcting_ask_who_it_is_and_lose_nothing_that_was_typed(
    somebody: Visitor, rita: User, destination: Destination, settings: Any, verb: str
) -> None:
    end, button = VERBS[verb]
    key, job = enable_totp(rita), end(destination)
    somebody.give_password("rita")
    give_code(somebody, generate_totp_code(key))
    somebody.page.wait_for_url(f"**{LIST}")
    somebody.open(f"{LIST}{job.id}/{verb}/")
    somebody.inspect(f"prove-before-{verb}")
    give_code(somebody, generate_totp_code(key), "Confirm")
    fill_in(somebody, f"{LIST}{job.id}/{verb}/", verb)
    settings.ACCOUNT_REAUTHENTICATION_TIMEOUT = 0  # five minutes have passed
    press(somebody, button)
    settings.ACCOUNT_REAUTHENTICATION_TIMEOUT = 300
    give_code(somebody, generate_totp_code(key), "Confirm")

    somebody.page.wait_for_url("**/change/")
    assert reload(job).status == Status.FAILED


def test_people_see_where_they_are_signed_in_and_end_it(visit: Callable[..., Visitor], rita: User) -> None:
    key = enable_totp(rita)
    windows = [visit(None), visit(None)]
    for window in windows:
        window.give_password("rita")
        give_code(window, generate_totp_code(key))
        window.page.wait_for_url(f"**{LIST}")
    here, elsewhere = windows
    here.open("/admin/account/sessions/")
    here.inspect("sessions")
    press(here, "Sign Out Other Sessions")
    elsewhere.open(LIST).wait_for_url("**/admin/account/login/**")
    here.open(LIST).wait_for_url(f"**{LIST}")
