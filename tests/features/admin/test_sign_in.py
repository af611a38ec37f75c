"""Tests for signing in to the console: login throttling, two-factor authentication and session expiry."""

import json
import time
from base64 import urlsafe_b64encode
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from django.contrib.sessions.models import Session
from django.utils import timezone
from django.utils.http import int_to_base36

from exports.admin.team.authentication import SIGNED_IN_AT, USED_AT
from exports.models import CancellationRequest, Destination, Tenant
from tests.support.console.pages import fields_of, signed_in, text_of
from tests.support.constants import PASSWORD
from tests.support.factories import AuthenticatorFactory, ExportFactory, UserFactory
from tests.support.roles import RoleClient
from tests.support.totp import generate_totp_code, generate_wrong_totp_code

pytestmark = pytest.mark.django_db(databases=["default", "api"], transaction=True)

LOGIN = "/admin/account/login/"
LIST = "/admin/exports/exportjob/"
OTHER_IP = "203.0.113.7"


def sign_in(username: Any, password: str = PASSWORD, web_client: RoleClient | None = None, **extra: Any) -> Any:
    return (web_client or RoleClient()).post(LOGIN, {"login": username, "password": password, "next": LIST}, **extra)


def trigger_lockout(username: str, **extra: Any) -> str:
    for _ in range(6):
        response = sign_in(username, "not the password", **extra)
    return text_of(response)


def test_correct_password_redirects_to_requested_page(tenant: Tenant) -> None:
    UserFactory.create(tenants=[tenant], username="olga")
    assert sign_in("olga").headers["Location"] == LIST


def test_lockout_applies_per_username_and_ip_address(tenant: Tenant) -> None:
    UserFactory.create(tenants=[tenant], username="olga")
    UserFactory.create(tenants=[tenant], username="otto")
    assert "Too many failed login attempts" in trigger_lockout("olga")
    assert "Too many failed login attempts" in trigger_lockout("nobody")

    assert sign_in("olga").status_code == 200
    assert sign_in("otto").status_code == 302
    assert sign_in("olga", REMOTE_ADDR=OTHER_IP).status_code == 302


def test_failed_sign_in_is_logged_with_the_client_address(caplog: pytest.LogCaptureFixture) -> None:
    sign_in("nobody", REMOTE_ADDR=OTHER_IP)

    assert [vars(record)["address"] for record in caplog.records if record.message == "sign_in_failed"] == [OTHER_IP]


@pytest.mark.parametrize("host", ["testserver:1", "TestServer", "testserver."])
def test_lockout_cannot_be_evaded_with_the_host_header(tenant: Tenant, host: str) -> None:
    UserFactory.create(tenants=[tenant], username="olga")
    trigger_lockout("olga")
    assert "Too many failed login attempts" in text_of(sign_in("olga", headers={"host": host}))


def test_lockout_uses_ip_address_from_trusted_proxy(tenant: Tenant, settings: Any) -> None:
    settings.ALLAUTH_TRUSTED_PROXY_COUNT = 1
    UserFactory.create(tenants=[tenant], username="olga")
    trigger_lockout("olga", headers={"x-forwarded-for": f"192.0.2.1, {OTHER_IP}"})
    assert sign_in("olga", headers={"x-forwarded-for": f"192.0.2.2, {OTHER_IP}"}).status_code == 200
    assert sign_in("olga", headers={"x-forwarded-for": "192.0.2.1"}).status_code == 302


@pytest.mark.parametrize("username", ["ol\0ga", "x" * 5_000, "\ud800".encode("utf-8", "surrogatepass"), ""])
def test_login_rejects_a_malformed_username_without_a_server_error(username: Any) -> None:
    assert sign_in(username).status_code == 200


def test_anonymous_request_cannot_make_the_server_parse_a_huge_url(web_client: RoleClient, settings: Any) -> None:
    """An oversized URL must be rejected before it is parsed.

    The URL in this test takes quadratic time to parse, which would block every server thread for seconds.
    """
    settings.MFA_WEBAUTHN_ALLOW_INSECURE_ORIGIN = False  # as in production
    url = "https://a" + "\u0301" * 20_000 + "\u0316" * 20_000
    client_data = json.dumps({"type": "webauthn.get", "challenge": "", "origin": url}).encode()
    parts = {
        "clientDataJSON": client_data,
        "authenticatorData": bytes(37),
        "signature": b"x",
        "userHandle": int_to_base36(UserFactory.create().id).encode(),
    }
    response = {name: urlsafe_b64encode(value).decode() for name, value in parts.items()}
    credential = json.dumps({"type": "public-key", "id": "eA", "rawId": "eA", "response": response})
    passkey_page = "/admin/account/second-factor/webauthn/login/"
    web_client.get(passkey_page, headers={"accept": "application/json", "x-requested-with": "XMLHttpRequest"})

    assert web_client.post(passkey_page, {"credential": credential}).status_code == 413
    assert web_client.post(LOGIN, {"login": "olga", "password": "x", "next": url}).status_code == 413


@pytest.mark.parametrize("credential", ["9" * 5_000, "["], ids=["long number", "unclosed"])
def test_unreadable_passkey_returns_to_the_sign_in_page(web_client: RoleClient, credential: str) -> None:
    assert web_client.post("/admin/account/second-factor/webauthn/login/", {"credential": credential}).url == LOGIN


def test_signup_is_closed_and_console_requires_staff(tenant: Tenant, web_client: RoleClient) -> None:
    assert web_client.get("/admin/account/signup/", follow=True).redirect_chain[-1][0].startswith(LOGIN)
    assert signed_in(UserFactory.create(tenants=[tenant], is_staff=False)).get(LIST, follow=True).status_code == 403


@pytest.fixture
def _second_factor_required(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, second_factor=True)


@pytest.mark.usefixtures("_second_factor_required")
def test_user_is_redirected_to_set_up_two_factor_authentication(tenant: Tenant) -> None:
    web_client = RoleClient()
    UserFactory.create(tenants=[tenant], role="Export viewers", username="vera")
    sign_in("vera", web_client=web_client)
    for path in (LIST, "/admin/", "/admin/attention/"):
        response = web_client.get(path, follow=True)
        assert response.redirect_chain[-1][0] == "/admin/account/second-factor/", path
        assert "requires two-factor authentication" in text_of(response)


@pytest.mark.usefixtures("_second_factor_required")
def test_sign_in_requires_valid_unused_totp_code(tenant: Tenant) -> None:
    AuthenticatorFactory.create(user=UserFactory.create(tenants=[tenant], role="Export viewers", username="vera"))
    web_client = RoleClient()
    page = "/admin/account/second-factor/authenticate/"
    assert sign_in("vera", web_client=web_client).headers["Location"] == page
    assert web_client.get(LIST).status_code == 302
    assert web_client.post(page, {"code": generate_wrong_totp_code()}).status_code == 200
    assert web_client.get(LIST).status_code == 302

    code = generate_totp_code()
    assert web_client.post(page, {"code": code}).headers["Location"] == LIST
    assert web_client.get(LIST).status_code == 200

    another = RoleClient()
    sign_in("vera", web_client=another)
    assert "Incorrect code" in text_of(another.post(page, {"code": code})), "a code must not be reusable"


def test_reauthentication_requires_second_factor_if_enabled(tenant: Tenant) -> None:
    rita = UserFactory.create(tenants=[tenant], role="Reconciliation staff")
    AuthenticatorFactory.create(user=rita)
    response = signed_in(rita).post("/admin/account/reauthenticate/", {"password": PASSWORD})
    assert response.headers["Location"] == "/admin/account/second-factor/reauthenticate/"


def test_both_prompts_for_the_second_factor_offer_and_take_a_recovery_code(tenant: Tenant) -> None:
    vera = UserFactory.create(tenants=[tenant], role="Export viewers", username="vera")
    AuthenticatorFactory.create(user=vera)
    recovery: Any = AuthenticatorFactory.create(user=vera, recovery_codes=True)
    codes = recovery.wrap().get_unused_codes()
    web_client = RoleClient()
    sign_in("vera", web_client=web_client)

    for prompt in ("authenticate", "reauthenticate"):
        page = f"/admin/account/second-factor/{prompt}/"
        assert "enter one of your recovery codes" in text_of(web_client.get(page))
        assert web_client.post(page, {"code": codes.pop()}).status_code == 302


def expires_at() -> Any:
    return Session.objects.get().expire_date


def test_background_refresh_does_not_extend_the_session(operator: RoleClient) -> None:
    operator.get(LIST)
    assert timedelta(minutes=29) < expires_at() - timezone.now() <= timedelta(minutes=30)

    session = operator.session
    session[USED_AT] = int(time.time()) - 100
    session.save()
    before = expires_at()
    operator.get(LIST, headers={"X-Refresh": "yes"})
    assert expires_at() == before, "a background refresh must not extend the session"
    operator.get(LIST)
    assert expires_at() > before


def test_session_ends_after_maximum_lifetime(operator: RoleClient) -> None:
    session = operator.session
    session[SIGNED_IN_AT] = int(time.time()) - 28_900
    session.save()
    assert operator.get(LIST).status_code == 302
    assert "_auth_user_id" not in operator.session


def sign_in_again(web_client: RoleClient, sign_in_page: Any) -> Any:
    form = {"login": "olga", "password": PASSWORD, "next": sign_in_page.context["redirect_field_value"]}
    return web_client.post(LOGIN, form, follow=True)


@pytest.mark.parametrize("limit", ["idle time", "lifetime"])
def test_cancellation_after_the_session_has_ended_says_that_nothing_was_cancelled(
    operator: RoleClient, destination: Destination, limit: str
) -> None:
    url = f"{LIST}{ExportFactory.create(destination=destination).id}/cancel/"
    form = fields_of(operator.get(url))
    if limit == "idle time":
        Session.objects.update(expire_date=timezone.now())
    else:
        session = operator.session
        session[SIGNED_IN_AT] = 0
        session.save()

    sign_in_page = operator.post(url, form, follow=True)
    form_page = sign_in_again(operator, sign_in_page)

    warning = "Nothing was cancelled, because your session had ended."
    assert [text_of(page).count(warning) for page in (sign_in_page, form_page, operator.get(url))] == [1, 1, 0]
    assert form_page.request["PATH_INFO"] == url
    assert not CancellationRequest.objects.exists()


@pytest.mark.parametrize(
    ("url", "referrer", "expected"),
    [
        (f"{LIST}many/?kind=cancel", f"http://testserver{LIST}?status=Queued", f"{LIST}?status=Queued"),
        ("/admin/account/password/", "", "/admin/account/password/"),
        (f"{LIST}start/", "http://testserver.example.com/", f"{LIST}start/"),
    ],
)
def test_form_of_an_ended_session_leads_back_to_its_page_after_the_second_factor(
    web_client: RoleClient, tenant: Tenant, url: str, referrer: str, expected: str
) -> None:
    AuthenticatorFactory.create(user=UserFactory.create(tenants=[tenant], role="Export operators", username="olga"))

    prompt = sign_in_again(web_client, web_client.post(url, headers={"referer": referrer}, follow=True))
    page = web_client.post(prompt.request["PATH_INFO"], {"code": generate_totp_code()}, follow=True)

    assert page.redirect_chain == [(expected, 302)]
    assert "Nothing was done, because your session had ended. Try again now." in text_of(page)


def test_ended_session_causes_no_warning_if_nothing_was_lost(operator: RoleClient) -> None:
    Session.objects.all().delete()

    pages = [
        operator.get(LIST, follow=True),
        operator.post(f"{LIST}start/", {"preview": "yes"}, follow=True),
        operator.post("/admin/account/logout/", follow=True),
        sign_in("olga", web_client=operator, follow=True),
    ]

    assert ["session had ended" in text_of(page) for page in pages] == [False] * 4
