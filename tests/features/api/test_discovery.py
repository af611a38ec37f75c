"""Tests for the API's destination list, export summaries and reference page."""

import re
from datetime import datetime
from typing import Any

import pytest

from exports.models import AuthorizedFile, Destination, ExportAttemptEvent, ExportJob, ExportRejection, Tenant
from tests.support.console.pages import text_of
from tests.support.factories import (
    ApiTestClient,
    ApiTestClientFactory,
    DestinationFactory,
    ExportFactory,
    TenantFactory,
)
from tests.support.roles import RoleClient
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


def list_destinations(api_client: ApiTestClient, **query: str) -> Any:
    return RoleClient().get("/api/v1/destinations/", query, headers=api_client.headers)


def test_destination_list_is_limited_to_accessible_tenants(tenant: Tenant) -> None:
    second = TenantFactory.create()
    hidden = DestinationFactory.create()
    approved = DestinationFactory.create(approved=True, tenant=tenant)
    draft = DestinationFactory.create(tenant=second)
    api_client = ApiTestClientFactory.create(tenants=[tenant, second])

    versions = {each["name"]: each["contract_version"] for each in list_destinations(api_client).json()["results"]}

    assert versions == {approved.name: 1, draft.name: None}
    assert [each["id"] for each in list_destinations(api_client, tenant=second.slug).json()["results"]] == [
        str(draft.id)
    ]
    assert list_destinations(api_client, tenant=hidden.tenant.slug).json()["results"] == []
    assert list_destinations(ApiTestClientFactory.create(tenants=[tenant], scopes=["cancel"])).status_code == 403


def test_export_response_includes_the_summary_fields(api_client: ApiTestClient, destination: Destination) -> None:
    done = ExportFactory.create(destination=destination, completed=True)
    canceled = ExportFactory.create(destination=destination)
    rejected = ExportFactory.create(destination=destination)
    ExportJob.objects.db_manager("worker").reject(job_id=rejected.id, checked_version=1, reasons=["No."])
    expected = {
        done: (AuthorizedFile.objects.get().rows, ExportAttemptEvent.objects.get(kind="Finished").recorded_at),
        canceled: (None, cancel(canceled).recorded_at),
        rejected: (None, ExportRejection.objects.get().recorded_at),
        ExportFactory.create(destination=destination, running=True): (None, None),
    }

    listed = {each["id"]: each for each in api_client.get().json()["results"]}

    for job, summary in expected.items():
        for body in (listed[str(job.id)], api_client.get(f"{job.id}/").json()):
            assert (body["contact_count"], body["ended_at"] and datetime.fromisoformat(body["ended_at"])) == summary
            assert body["destination_name"] == destination.name


def test_api_reference_lists_every_operation(web_client: RoleClient) -> None:
    page = web_client.get("/api/v1/docs/")
    document = web_client.get("/api/v1/schema/?format=json").json()
    html = page.content.decode()
    text = text_of(page)

    for path, methods in document["paths"].items():
        assert all(f"{method.upper()} {path}" in text for method in methods)
    assert "not_before date-time The earliest start." in text
    assert set(re.findall(r'href="#([^"]+)"', html)) <= set(re.findall(r'id="([^"]+)"', html))
    assert not re.search(r'(src|href)="(https?:)?//', html)
