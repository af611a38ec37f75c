"""Signing in to the console: throttled attempts, the second factor, and when a session ends."""

import time
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from django.contrib.sessions.models import Session
from django.utils import timezone

from exports.admin.team.authentication import SIGNED_IN_AT, USED_AT
from exports.models import Tenant
from tests.support.console.pages import signed_in, text_of
from tests.support.constants import PASSWORD
from tests.support.factories import UserFactory
from tests.support.routing import RoleClient
from tests.support.totp import enable_totp, generate_totp_code

pytestmark = pytest.mark.django_db(databases=["default", "api"], transaction=True)

LOGIN = "/admin/account/login/"
LIST = "/admin/exports/exportjob/"
ELSEWHERE = "203.0.113.7"


def sign_in(username: Any, password: str = PASSWORD, browser: RoleClient | None = None, **asked: Any) -> Any:
    return (browser or RoleClient()).post(LOGIN, {"login": username, "password": password, "next": LIST}, **asked)


def fail_often(username: str, **asked: Any) -> str:
    for _ in range(6):
        answer = sign_in(username, "not the password", **asked)
    return text_of(answer)


def test_a_right_password_signs_in_and_leads_on() -> None:
    UserFactory.create(username="olga")
    assert sign_in("olga").headers["Location"] == LIST


def test_too_many_wrong_passwords_lock_out_only_that_name_from_that_address() -> None:
    UserFactory.create(username="olga"), UserFactory.create(username="otto")
    assert "Too many failed login attempts" in fail_often("olga")
    assert "Too many failed login attempts" in fail_often("nobody")

    assert sign_in("olga").status_code == 200
    assert sign_in("otto").status_code == 302
    assert sign_in("olga", REMOTE_ADDR=ELSEWHERE).status_code == 302


def test_behind_a_proxy_the_address_is_the_one_that_the_proxy_saw(settings: Any) -> None:
    settings.ALLAUTH_TRUSTED_PROXY_COUNT = 1
    UserFactory.create(username="olga")
    fail_often("olga", headers={"x-forwarded-for": f"192.0.2.1, {ELSEWHERE}"})
    assert sign_in("olga", headers={"x-forwarded-for": f"192.0.2.2, {ELSEWHERE}"}).status_code == 200
    assert sign_in("olga", headers={"x-forwarded-for": "192.0.2.1"}).status_code == 302


@pytest.mark.parametrize("username", ["ol\0ga", "x" * 5_000, "\ud800".encode("utf-8", "surrogatepass"), ""])
def test_a_strange_name_is_only_a_wrong_one(username: Any) -> None:
    assert sign_in(username).status_code == 200


def test_nobody_signs_up_and_only_staff_opens_the_console(browser: RoleClient) -> None:
    assert browser.get("/admin/account/signup/", follow=True).redirect_chain[-1][0].startswith(LOGIN)
    assert signed_in(UserFactory.create(is_staff=False)).get(LIST, follow=True).status_code == 403


@pytest.fixture
def _second_factor_required(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, second_factor=True)


@pytest.mark.usefixtures("_second_factor_required")
def test_no_page_opens_before_a_second_factor_is_set_up(tenant: Tenant) -> None:
    browser = RoleClient()
    UserFactory.create(tenants=[tenant], role="Export viewers", username="vera")
    sign_in("vera", browser=browser)
    for path in (LIST, "/admin/", "/admin/worklist/"):
        asked = browser.get(path, follow=True)
        assert asked.redirect_chain[-1][0] == "/admin/account/second-factor/", path
        assert "requires two-factor authentication" in text_of(asked)


@pytest.mark.usefixtures("_second_factor_required")
def test_whoever_has_a_second_factor_is_signed_in_only_with_it(tenant: Tenant) -> None:
    key = enable_totp(UserFactory.create(tenants=[tenant], role="Export viewers", username="vera"))
    browser, page = RoleClient(), "/admin/account/second-factor/authenticate/"
    assert sign_in("vera", browser=browser).headers["Location"] == page
    assert browser.get(LIST).status_code == 302
    assert browser.post(page, {"code": "000000"}).status_code == 200
    assert browser.get(LIST).status_code == 302

    code = generate_totp_code(key)
    assert browser.post(page, {"code": code}).headers["Location"] == LIST
    assert browser.get(LIST).status_code == 200

    another = RoleClient()
    sign_in("vera", browser=another)
    assert "Incorrect code" in text_of(another.post(page, {"code": code})), "a code is taken once"


def test_a_password_does_not_prove_who_it_is_where_there_is_a_second_factor(tenant: Tenant) -> None:
    rita = UserFactory.create(tenants=[tenant], role="Reconciliation staff")
    enable_totp(rita)
    answer = signed_in(rita).post("/admin/account/reauthenticate/", {"password": PASSWORD})
    assert answer.headers["Location"] == "/admin/account/second-factor/reauthenticate/"


def expires_at() -> Any:
    return Session.objects.get().expire_date


def test_a_session_ends_after_half_an_hour_without_use(operator: RoleClient) -> None:
    operator.get(LIST)
    assert timedelta(minutes=29) < expires_at() - timezone.now() <= timedelta(minutes=30)

    session = operator.session
    session[USED_AT] = int(time.time()) - 100
    session.save()
    before = expires_at()
    operator.get(LIST, headers={"X-Refresh": "yes"})
    assert expires_at() == before, "a page that refreshes itself is no use"
    operator.get(LIST)
    assert expires_at() > before


def test_nobody_stays_signed_in_longer_than_a_working_day(operator: RoleClient) -> None:
    session = operator.session
    session[SIGNED_IN_AT] = int(time.time()) - 28_900
    session.save()
    assert operator.get(LIST).status_code == 302
    assert "_auth_user_id" not in operator.session
