"""The account pages claim only what is true."""

import re

import pytest
from allauth.mfa.models import Authenticator

from tests.support.console.pages import signed_in, text_of
from tests.support.totp import generate_totp_code

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

ACTIVATE = "/admin/account/second-factor/totp/activate/"


def test_password_reset_without_a_mail_server_says_what_to_do_instead(administrator, web_client):
    path = "/admin/account/password/reset/"

    for page in (web_client.get(path), web_client.post(path, {"email": administrator.email}, follow=True)):
        assert "Email is not set up in this console" in text_of(page)
        assert "Recover account" in text_of(page)
        assert "<form" not in page.text


def read_secret(web_client):
    return re.search(r"\b[A-Z2-7]{32}\b", web_client.get(ACTIVATE).text).group()


def test_app_that_was_set_up_before_a_reload_gives_the_right_code(administrator):
    web_client = signed_in(administrator)
    secret = read_secret(web_client)

    web_client.get(ACTIVATE)

    assert web_client.post(ACTIVATE, {"code": generate_totp_code(secret)}).status_code == 302
    Authenticator.objects.all().delete()
    assert read_secret(web_client) != secret
