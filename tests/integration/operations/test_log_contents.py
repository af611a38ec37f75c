"""Neither JSON logs nor plain-text logs contain credentials or contact values."""

import json
import logging

import pytest

from config.logs import logging_config
from exports.models import ClientScope, Tenant
from tests.support.console.pages import sign_in_as, submit_form
from tests.support.factories import ApiTestClientFactory, SyncFactory
from tests.support.roles import RoleClient

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api"]),
    pytest.mark.parametrize("as_json", [True, False]),
]

SECRET = "the-crm-password"


def format_records(caplog: pytest.LogCaptureFixture, *, as_json: bool) -> list[str]:
    options = logging_config(as_json=as_json)["formatters"]["structured"]
    return list(map(options.pop("()")(**options).format, caplog.records))


def test_traceback_omits_local_variables(
    tenant: Tenant, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch, *, as_json: bool
) -> None:
    monkeypatch.setattr("exports.admin.contacts.syncs.find_first_run", lambda *_: 1 / 0)
    url = f"/admin/imports/syncs/{SyncFactory.create(tenant=tenant).id}/?q={SECRET}"

    assert submit_form(sign_in_as("Contact managers", tenant), url, password=SECRET).status_code == 500

    text = "".join(format_records(caplog, as_json=as_json))
    assert "ZeroDivisionError" in text
    assert SECRET not in text


@pytest.mark.parametrize(
    ("method", "url", "route"),
    [
        ("GET", "/api/v1/contacts/zoë o'neil@private.example/", "/api/v1/contacts/<path:external_id>/"),
        ("GET", "/api/v1/explanations/a@private.example/", "/api/v1/explanations/<path:external_id>/"),
        ("GET", "/api/v1/explanation/a@private.example/", "/api/v1/"),
        ("GET", "/admin/account/login/?next=/admin/contacts/?q=private", "/admin/account/login/"),
        ("POST", "/admin/account/link/setup/private/", "/admin/account/link/setup/<token>/"),  # fails the CSRF check
        ("GET", "/zoë@private.example", "(no route)"),
    ],
)
def test_request_log_has_the_route_instead_of_the_url(
    tenant: Tenant, caplog: pytest.LogCaptureFixture, method: str, url: str, route: str, *, as_json: bool
) -> None:
    api_client = ApiTestClientFactory.create(tenants=[tenant], scopes=[ClientScope.READ_CONTACTS])
    web_client = RoleClient()
    web_client.handler.enforce_csrf_checks = True

    with caplog.at_level(logging.INFO):
        web_client.generic(method, url, headers=api_client.headers)

    lines = format_records(caplog, as_json=as_json)
    assert any(f"{method} {route}" in line for line in lines)
    assert not any("private" in line for line in lines)
    assert not as_json or all(map(json.loads, lines))
