"""A client with every scope reaches nothing of another tenant. tests/protocol/api has the endpoints of one export."""

from typing import Any

import pytest
from django.urls import reverse

from exports.api.urls import urlpatterns
from exports.models import ClientScope, Destination, Tenant
from tests.support.constants import ALIASES
from tests.support.factories import (
    ApiTestClient,
    ApiTestClientFactory,
    ContactFactory,
    ExportFactory,
    ImportFactory,
    ListFactory,
    TenantFactory,
)
from tests.support.privacy import suppress
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def member(tenant: Tenant) -> ApiTestClient:
    return ApiTestClientFactory.create(tenants=[tenant], scopes=ClientScope.values)


@pytest.fixture
def stranger() -> ApiTestClient:
    return ApiTestClientFactory.create(tenants=[TenantFactory.create()], scopes=ClientScope.values)


@pytest.fixture
def ids(tenant: Tenant, approved_destination: Destination) -> dict[str, object]:
    """Return the ID of a record of `tenant`, for each first segment of a path."""
    job = ExportFactory.create(destination=approved_destination, canceled=True)
    contact = ContactFactory.create(tenant=tenant)
    return {
        "destinations": approved_destination.id,
        "partner-files": approved_destination.id,
        "exports": job.id,
        "events": job.id,
        "contacts": contact.external_id,
        "explanations": contact.external_id,
        "imports": ImportFactory.create(tenant=tenant).id,
        "objection-files": ImportFactory.create(tenant=tenant, target="objections").id,
        "lists": ListFactory.create(tenant=tenant).id,
        "privacy-requests": suppress(tenant, external_id=contact.external_id).id,
    }


def call(client: ApiTestClient, method: str, name: str, *keys: object, **query: str) -> Any:
    path = reverse(f"api:{name}", args=keys, query=query)
    return RoleClient().generic(method.upper(), path, headers=client.headers)


def test_no_endpoint_lists_or_finds_a_record_of_another_tenant(
    member: ApiTestClient, stranger: ApiTestClient, ids: dict[str, object]
) -> None:
    readable = [url for url in urlpatterns if "get" in getattr(url.callback, "actions", ())]
    assert {str(url.pattern).partition("/")[0] for url in readable} == ids.keys()

    for url in readable:
        name = str(url.name)
        if "job_id" in url.pattern.converters:
            continue
        key = ids[str(url.pattern).partition("/")[0]]
        if url.pattern.converters:
            assert [call(client, "get", name, key).status_code for client in (member, stranger)] == [200, 404], name
        else:
            pages = [call(client, "get", name) for client in (member, stranger)]
            assert [(page.status_code, str(key) in page.text) for page in pages] == [(200, True), (200, False)], name


def test_slug_opens_only_a_tenant_of_the_client(tenant: Tenant, stranger: ApiTestClient) -> None:
    key = ContactFactory.create(tenant=tenant).external_id
    assert call(stranger, "get", "contact", key, tenant=tenant.slug).status_code == 404

    stranger.client.tenants.add(tenant)

    assert call(stranger, "get", "contact", key, tenant=tenant.slug).status_code == 200
    assert call(stranger, "get", "contact", key).status_code == 400, "No tenant is guessed."


def test_imports_and_files_of_objections_are_kept_apart(member: ApiTestClient, ids: dict[str, object]) -> None:
    """Otherwise, the scope for one would open the other."""
    assert call(member, "post", "import-cancellation", ids["objection-files"]).status_code == 404
    assert call(member, "post", "objection-file-cancellation", ids["imports"]).status_code == 404


def test_list_takes_no_recipients_of_another_tenant(tenant: Tenant, member: ApiTestClient) -> None:
    path = reverse("api:list-recipients", args=[ListFactory.create(tenant=tenant).id])
    body = {"export": str(ExportFactory.create(completed=True).id)}

    response = RoleClient().post(path, body, content_type="application/json", headers=member.headers)

    assert "The list's tenant has no such export." in response.text
