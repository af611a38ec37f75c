"""Tests for parsing of the MAIL_URL setting."""

import pytest

from config.service_urls import mail_options


def test_mail_url_is_parsed_into_email_settings() -> None:
    plain = mail_options("smtp://mail:2525")
    tls = mail_options("smtp+tls://ann:p%40ss@mail")
    assert (plain["EMAIL_HOST"], plain["EMAIL_PORT"], plain["EMAIL_USE_TLS"]) == ("mail", 2525, False)
    assert (tls["EMAIL_PORT"], tls["EMAIL_HOST_PASSWORD"], tls["EMAIL_USE_TLS"]) == (587, "p@ss", True)
    assert (mail_options("smtps://mail")["EMAIL_PORT"], mail_options("smtps://mail")["EMAIL_USE_SSL"]) == (465, True)


def test_error_does_not_reveal_the_password_if_the_host_is_missing() -> None:
    with pytest.raises(ValueError, match="expected scheme") as raised:
        mail_options("smtps://ann:hunter2")
    assert "hunter2" not in str(raised.value)
