"""Tests for the security headers and cookie flags under the production settings."""

import json
import os
from typing import Any

import pytest

from tests.support.installation import manage

PROBE_SCRIPT = """
import json
from django.conf import settings
from django.test import Client
plain, page = Client().get("/admin/account/login/"), Client().get("/admin/account/login/", secure=True)
cookie = page.cookies["csrftoken"]
proxies = [{"X-Forwarded-For": "192.0.2.1"}, {"X-Forwarded-Proto": "http", "Sec-Fetch-Mode": "navigate"}]
bound = [Client().get("/", headers={"Host": "[::1]:8170"} | more) for more in ({}, {"Sec-Fetch-Mode": "navigate"})]
print(json.dumps({
    "bound": [[each.status_code, each.text] for each in bound],
    "proxied": [Client().get("/admin/", headers=headers).content.decode() for headers in proxies],
    "plain": [plain.status_code, plain.headers.get("Location", "")],
    "status": page.status_code,
    "headers": dict(page.headers),
    "csrf": [bool(cookie["secure"]), bool(cookie["httponly"]), cookie["samesite"]],
    "session": [settings.SESSION_COOKIE_SECURE, settings.SESSION_COOKIE_HTTPONLY, settings.SESSION_COOKIE_SAMESITE],
}))
"""


@pytest.fixture(scope="module")
def response() -> dict[str, Any]:
    production = {"DJANGO_SETTINGS_MODULE": "config.settings.base", "PUBLIC_URL": "https://testserver"}
    output = manage(os.environ | production, "shell", "--no-imports", "-c", PROBE_SCRIPT)
    found: dict[str, Any] = json.loads(output.splitlines()[-1])
    return found


def test_http_redirects_to_https(response: dict[str, Any]) -> None:
    assert response["plain"] == [301, "https://testserver/admin/account/login/"]


@pytest.mark.parametrize(
    ("header", "expected"),
    [
        ("Strict-Transport-Security", "max-age=31536000; includeSubDomains; preload"),
        ("Content-Security-Policy", "default-src 'none'"),
        ("Content-Security-Policy", "frame-ancestors 'none'"),
        ("X-Frame-Options", "DENY"),
        ("X-Content-Type-Options", "nosniff"),
        ("Referrer-Policy", "same-origin"),
        ("Cross-Origin-Opener-Policy", "same-origin"),
    ],
)
def test_response_has_security_header(response: dict[str, Any], header: str, expected: str) -> None:
    assert response["status"] == 200
    assert expected in response["headers"][header]
    assert "unsafe" not in response["headers"]["Content-Security-Policy"]


@pytest.mark.parametrize("cookie", ["csrf", "session"])
def test_cookies_have_the_secure_httponly_and_samesite_attributes(response: dict[str, Any], cookie: str) -> None:
    assert response[cookie] == [True, True, "Lax"]


def test_proxy_that_hides_https_gets_advice_instead_of_endless_redirects(response: dict[str, Any]) -> None:
    assert ["X-Forwarded-Proto: https" in text for text in response["proxied"]] == [True, True]


def test_address_on_which_the_server_listens_names_the_right_one(response: dict[str, Any]) -> None:
    link = '<a href="https://testserver">'
    assert [(status, link in text) for status, text in response["bound"]] == [(400, True), (400, True)]
