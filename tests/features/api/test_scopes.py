"""Every endpoint refuses a client that has all scopes except the one that it needs."""

import uuid

import pytest
from django.urls import reverse

from exports.api.urls import urlpatterns
from exports.models import ClientScope, Tenant
from tests.support.factories import ApiTestClientFactory
from tests.support.roles import RoleClient

ENDPOINTS = {
    ClientScope.VIEW: {"get": "destinations exports export events cancellation-requests receipt recipients feed"},
    ClientScope.CREATE: {"post": "exports send-now"},
    ClientScope.CANCEL: {"post": "cancellation-requests"},
    ClientScope.TERMS: {"post": "terms"},
    ClientScope.PARTNERS: {"get": "partner-file", "post": "partner-files"},
    ClientScope.READ_CONTACTS: {"get": "contact explanation recipients"},
    ClientScope.WRITE_CONTACTS: {"put": "contact", "patch": "contact", "delete": "contact"},
    ClientScope.IMPORT: {
        "get": "imports import lists list list-imports",
        "post": "imports import-confirmation import-answer import-cancellation lists list-imports list-recipients",
        "patch": "list",
        "delete": "list",
    },
    ClientScope.PRIVACY: {
        "get": "privacy-requests privacy-request objection-files objection-file",
        "post": "privacy-requests privacy-search personal-data privacy-decisions"
        " objection-files objection-file-confirmation objection-file-answer objection-file-cancellation",
    },
}
"""The names of the URLs that need each scope, by method."""
CHECKED_BY_ITS_VIEW = {("post", "replacements")}  # See tests/protocol/api/test_replacements.py.


def list_endpoints(scope: ClientScope) -> list[tuple[str, str]]:
    return [(method, name) for method, names in ENDPOINTS[scope].items() for name in names.split()]


def test_every_endpoint_has_a_scope() -> None:
    served = {(method, url.name) for url in urlpatterns for method in getattr(url.callback, "actions", ())}
    listed = {endpoint for scope in ENDPOINTS for endpoint in list_endpoints(scope)}

    assert {(method, name) for method, name in served if method != "head"} == listed | CHECKED_BY_ITS_VIEW


@pytest.mark.django_db(transaction=True, databases=["default", "api"])
@pytest.mark.parametrize("scope", ENDPOINTS)
def test_no_other_scope_opens_an_endpoint(scope: ClientScope, tenant: Tenant, web_client: RoleClient) -> None:
    client = ApiTestClientFactory.create(tenants=[tenant], scopes=sorted(set(ClientScope) - {scope}))
    parameters = {url.name: url.pattern.converters for url in urlpatterns}

    for method, name in list_endpoints(scope):
        path = reverse(f"api:{name}", args=[uuid.uuid4() for _ in parameters[name]])
        assert web_client.generic(method.upper(), path, headers=client.headers).status_code == 403, (method, name)
