"""Tests for access control in the export API.

Every export endpoint requires authentication, checks the caller's scopes and keeps tenants isolated.
"""

import uuid
from typing import Any

import pytest
from django.urls import reverse

from exports.api.urls import urlpatterns
from exports.models import CancellationRequest, ClientScope, ExportJob
from tests.support.factories import (
    ApiTestClient,
    ApiTestClientFactory,
    DestinationFactory,
    ExportFactory,
    TenantFactory,
)
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

ENDPOINTS = [
    (str(pattern.name), method)
    for pattern in urlpatterns
    if "job_id" in pattern.pattern.converters
    for method in getattr(pattern.callback, "actions", ())
    if method != "head"
]
"""The URL name and method of every endpoint that takes an export ID."""


def send(web_client: RoleClient, api_client: ApiTestClient, name: str, method: str, job_id: uuid.UUID) -> Any:
    body = {
        "request_id": str(uuid.uuid4()),
        "destination_id": str(uuid.uuid4()),
        "expected_version": 1,
        "reason": "because",
        "answers": {},
    }
    path = reverse(f"api:{name}", args=[job_id])
    if method == "get":
        return web_client.get(path, headers=api_client.headers)
    return web_client.post(path, body, content_type="application/json", headers=api_client.headers)


def test_endpoint_discovery_finds_the_known_endpoints() -> None:
    assert {("export", "get"), ("events", "get"), ("cancellation-requests", "post"), ("terms", "post")} <= set(
        ENDPOINTS
    )


@pytest.mark.parametrize(("name", "method"), ENDPOINTS)
def test_endpoints_return_the_same_404_for_missing_and_inaccessible_exports(
    web_client: RoleClient, name: str, method: str
) -> None:
    theirs = ExportFactory.create(destination=DestinationFactory.create())
    stranger = ApiTestClientFactory.create(tenants=[TenantFactory.create()], scopes=ClientScope.values)

    inaccessible = send(web_client, stranger, name, method, theirs.id)
    missing = send(web_client, stranger, name, method, uuid.uuid4())

    assert inaccessible.status_code == missing.status_code == 404
    assert inaccessible.content == missing.content
    assert not CancellationRequest.objects.exists()
    assert ExportJob.objects.get().status == "Queued"


@pytest.mark.parametrize(("name", "method"), ENDPOINTS)
def test_each_export_endpoint_requires_a_token_and_a_scope(web_client: RoleClient, name: str, method: str) -> None:
    tenant = TenantFactory.create()
    job = ExportFactory.create(destination=DestinationFactory.create(tenant=tenant))

    assert (
        send(web_client, ApiTestClientFactory.create(tenants=[tenant], scopes=()), name, method, job.id).status_code
        == 403
    )
    assert web_client.generic(method.upper(), reverse(f"api:{name}", args=[job.id])).status_code == 401
