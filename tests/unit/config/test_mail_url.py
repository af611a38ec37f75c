"""Tests for parsing of the MAIL_URL setting."""

import pytest

from config.service_urls import mailer_options


def test_mail_url_is_parsed_into_email_settings() -> None:
    plain = mailer_options("smtp://mail:2525")["OPTIONS"]
    starttls = mailer_options("smtp+tls://ann:p%40ss@mail")["OPTIONS"]
    tls = mailer_options("smtps://mail")["OPTIONS"]
    assert (plain["host"], plain["port"], plain["use_tls"]) == ("mail", 2525, False)
    assert (starttls["port"], starttls["password"], starttls["use_tls"]) == (587, "p@ss", True)
    assert (tls["port"], tls["use_ssl"]) == (465, True)


def test_error_does_not_reveal_the_password_if_the_host_is_missing() -> None:
    with pytest.raises(ValueError, match="expected scheme") as raised:
        mailer_options("smtps://ann:hunter2")
    assert "hunter2" not in str(raised.value)
