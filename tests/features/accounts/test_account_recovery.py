"""Tests for password reset by email, account recovery by an owner, and rate limits."""

import re
import socket
from dataclasses import replace
from typing import Any

import pytest
from allauth.mfa.models import Authenticator
from django.contrib.auth.hashers import PBKDF2PasswordHasher
from django.contrib.auth.models import User
from django.core.exceptions import PermissionDenied

from config.dev.demo.receivers import MailServer
from config.settings import base
from exports.actions import team
from exports.models import AuditEntry
from tests.support.console.pages import signed_in, submit_form, text_of
from tests.support.constants import PASSWORD
from tests.support.factories import AuthenticatorFactory
from tests.support.roles import RoleClient, run_as
from tests.support.strict_mail import StrictHandler
from tests.support.totp import generate_totp_code
from tests.support.waiting import wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

RESET = "/admin/account/password/reset/"
NEW_PASSWORD = "another long passphrase"


def set_password(link: str) -> str:
    web_client = RoleClient()
    path = web_client.get(link, follow=True).wsgi_request.path
    return text_of(web_client.post(path, {"new_password1": NEW_PASSWORD, "new_password2": NEW_PASSWORD}, follow=True))


def sign_in(password: str) -> Any:
    return RoleClient().post("/admin/account/login/", {"login": "ada", "password": password})


def test_password_reset_link_works_only_once(administrator: User, mail_server: MailServer, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, public_url="https://exports.example.org")
    AuthenticatorFactory.create(user=administrator)
    old_session = signed_in(administrator)
    assert RESET in RoleClient().get("/admin/account/login/").content.decode()
    submit_form(RoleClient(), RESET, email="ADA@example.com")
    wait_until(lambda: bool(mail_server.mails))
    (link,) = re.findall(r"https://exports\.example\.org/\S+", mail_server.mails[0].get_content())

    assert "Your password has been changed" in set_password(link)

    assert "no longer valid" in set_password(link)
    assert old_session.get("/admin/team/").status_code == 302
    assert sign_in(PASSWORD).status_code == 200
    assert sign_in(NEW_PASSWORD)["Location"] == "/admin/account/second-factor/authenticate/"


def test_password_reset_does_not_reveal_whether_an_account_exists(
    administrator: User, owner: User, mail_server: MailServer
) -> None:
    User.objects.filter(id=owner.id).update(is_active=False)
    addresses = (administrator.email, owner.email, "nobody@example.com")

    pages = {text_of(RoleClient().post(RESET, {"email": address}, follow=True)) for address in addresses}

    assert len(pages) == 1
    wait_until(lambda: bool(mail_server.mails))
    assert [mail["To"] for mail in mail_server.mails] == [administrator.email]


@pytest.mark.usefixtures("mail_server")
def test_password_reset_responds_before_the_mail_server_does(administrator: User, settings: Any) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent_server:
        settings.MAILERS["default"]["OPTIONS"]["port"] = silent_server.getsockname()[1]
        silent_server.settimeout(20)

        assert RoleClient().post(RESET, {"email": administrator.email}).status_code == 302

        connection, _ = silent_server.accept()
        with connection:
            connection.sendall(b"220 ready\r\n")
            assert connection.recv(4).upper() == b"EHLO", "The sender gave up before the response was returned."


def test_refused_reset_link_is_not_logged(
    administrator: User, mail_server: MailServer, settings: Any, caplog: pytest.LogCaptureFixture
) -> None:
    mail_server.RequestHandlerClass = StrictHandler
    settings.EXPORTS = replace(settings.EXPORTS, public_url="https://spam.example")

    RoleClient().post(RESET, {"email": administrator.email})

    def list_refusals() -> list[str]:
        details = (vars(record).get("detail", "") for record in caplog.records)
        return [detail for detail in details if detail.startswith("554")]

    wait_until(lambda: bool(list_refusals()))
    (refusal,) = list_refusals()
    assert re.fullmatch(r"554 5\.7\.1 Blocked: https://spam\.example/admin/account/link/reset/\w+/…=", refusal)
    assert "/link/reset/" not in caplog.text


@pytest.mark.usefixtures("mail_server")
def test_password_reset_requests_are_throttled(web_client: RoleClient) -> None:
    assert [web_client.post(RESET, {"email": "ada@example.com"}).status_code for _ in range(6)] == [302] * 5 + [429]


def test_owner_can_reset_user_credentials_without_sending_email(administrator: User, owner: User) -> None:
    lost_device = sign_in(PASSWORD).client
    AuthenticatorFactory.create(user=administrator)
    credentials = {"credentials": ["password", "two-factor"]}

    page = signed_in(owner).post(f"/admin/team/{administrator.id}/recover/", credentials)

    assert not Authenticator.objects.exists()
    assert lost_device.get("/admin/team/").status_code == 302
    assert AuditEntry.objects.get(actor="user:owen").detail == "Reset: password, two-factor."
    assert sign_in(PASSWORD).status_code == 200
    set_password(page.context["secret"])
    assert sign_in(NEW_PASSWORD)["Location"] == "/admin/"


def test_recovery_ends_a_sign_in_that_waits_for_its_second_factor(administrator: User, owner: User) -> None:
    AuthenticatorFactory.create(user=administrator)
    thief = sign_in(PASSWORD)

    signed_in(owner).post(f"/admin/team/{administrator.id}/recover/", {"credentials": ["password"]})

    thief.client.post(thief["Location"], {"code": generate_totp_code()})
    assert thief.client.get("/admin/team/").status_code == 302


def test_user_can_request_a_new_link_after_a_recovery(
    administrator: User, owner: User, mail_server: MailServer
) -> None:
    signed_in(owner).post(f"/admin/team/{administrator.id}/recover/", {"credentials": ["password"]})

    RoleClient().post(RESET, {"email": administrator.email})

    wait_until(lambda: bool(mail_server.mails))


def test_password_that_was_being_saved_cannot_undo_a_recovery(administrator: User, owner: User) -> None:
    signed_in(owner).post(f"/admin/team/{administrator.id}/recover/", {"credentials": ["password"]})

    with pytest.raises(PermissionDenied):
        run_as("api", team.set_password, administrator, NEW_PASSWORD, action="Reset password")


def test_password_that_was_being_saved_cannot_undo_a_deactivation(administrator: User) -> None:
    User.objects.filter(id=administrator.id).update(is_active=False)

    run_as("api", team.set_password, administrator, NEW_PASSWORD, action="Reset password")

    assert not User.objects.get(id=administrator.id).is_active


def test_owner_can_give_a_user_a_new_email_address(administrator: User, owner: User) -> None:
    web_client = signed_in(owner)
    path = f"/admin/team/{administrator.id}/email/"

    assert submit_form(web_client, path, email=owner.email).status_code == 400
    assert submit_form(web_client, path, email="new@example.com").status_code == 302

    assert User.objects.get(email="new@example.com") == administrator


def test_sign_in_is_rate_limited_per_ipv6_network(administrator: User) -> None:
    def post(password: str, address: str) -> int:
        form = {"login": administrator.username, "password": password}
        return RoleClient().post("/admin/account/login/", form, REMOTE_ADDR=address).status_code

    for host in range(5):
        post("wrong", f"2001:db8::{host}")

    assert post(PASSWORD, "2001:db8::99") == 200
    assert post(PASSWORD, "2001:db8:1::1") == 302


def test_password_from_an_earlier_release_can_be_changed(administrator, settings):
    settings.PASSWORD_HASHERS = base.PASSWORD_HASHERS
    hasher = PBKDF2PasswordHasher()
    administrator.password = hasher.encode(PASSWORD, hasher.salt(), iterations=1_000_000)
    administrator.save()
    form = {"oldpassword": PASSWORD, "password1": NEW_PASSWORD, "password2": NEW_PASSWORD}

    assert signed_in(administrator).post("/admin/account/password/", form).status_code == 302

    administrator.refresh_from_db()
    assert administrator.check_password(NEW_PASSWORD)
