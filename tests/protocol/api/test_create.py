"""Idempotent creation of exports with `POST exports/`."""

import logging
import re
import uuid
from typing import TYPE_CHECKING

import pytest

from exports.actions.request_cancellation import CancellationInput, request_cancellation
from exports.models import CreationRequest, Delivery, ExportJob, OutboxMessage, TermsChange
from tests.support.constants import EXPORTS_URL
from tests.support.factories import ApiTestClient, ApiTestClientFactory, DestinationFactory, TenantFactory
from tests.support.roles import RoleClient, run_as

if TYPE_CHECKING:
    from exports.models import Destination, Tenant

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


def build_body(destination: Destination, request_id: uuid.UUID | None = None) -> dict[str, str]:
    return {"destination_id": str(destination.id)} | ({"id": str(request_id)} if request_id else {})


def nothing_was_written() -> bool:
    tables = (ExportJob, Delivery, CreationRequest, OutboxMessage)
    return not any(table.objects.exists() for table in tables)


def test_creating_an_export_writes_all_related_rows(api_client: ApiTestClient, tenant: Tenant) -> None:
    response = api_client.post(build_body(DestinationFactory.create(approved=True, tenant=tenant)))

    body = response.json()
    assert response.status_code == 201
    assert response["Location"].endswith(f"/api/v1/exports/{body['id']}/")
    assert (body["status"], body["version"], body["created_by"]) == ("Queued", 1, f"client:{api_client.name}")
    assert (body["cancellable"], body["held"]) == ("CanceledWhileQueued", None)
    assert Delivery.objects.get().delivery_key == body["delivery_key"]
    assert CreationRequest.objects.get().job_id == uuid.UUID(body["id"])
    assert OutboxMessage.objects.get().job_id == uuid.UUID(body["id"])


def test_delivery_key_does_not_reveal_the_export_id(api_client: ApiTestClient, destination: Destination) -> None:
    request_id = uuid.uuid4()

    body = api_client.post(build_body(destination, request_id)).json()

    assert body["id"] == str(request_id)
    assert re.fullmatch("[A-Za-z0-9-]+", body["delivery_key"])
    assert request_id.hex not in body["delivery_key"].replace("-", "")


def test_export_creation_ignores_a_client_supplied_request_id_header(
    api_client: ApiTestClient, destination: Destination, caplog: pytest.LogCaptureFixture
) -> None:
    headers = api_client.headers | {"x-request-id": "mine"}

    with caplog.at_level(logging.INFO, "django_structlog"):
        RoleClient().post(EXPORTS_URL, build_body(destination), content_type="application/json", headers=headers)

    stored = CreationRequest.objects.get().web_request_id
    assert stored is not None
    assert uuid.UUID(stored)
    assert {line.msg["request_id"] for line in caplog.records if isinstance(line.msg, dict)} == {stored}


def test_repeated_creation_request_returns_the_same_export(api_client: ApiTestClient, destination: Destination) -> None:
    request = build_body(destination, uuid.uuid4())

    first = api_client.post(request)
    second = api_client.post(request)

    assert (first.status_code, second.status_code) == (201, 200)
    assert second.json() == first.json()
    assert ExportJob.objects.count() == OutboxMessage.objects.count() == 1


def test_repeated_post_returns_the_new_destination_after_an_export_is_moved(
    api_client: ApiTestClient, destination: Destination, tenant: Tenant
) -> None:
    request = build_body(destination, uuid.uuid4())
    created = api_client.post(request).json()
    other = DestinationFactory.create(tenant=tenant)
    moved = ExportJob.objects.db_manager("api").change_terms(
        tenant_id=tenant.id,
        job_id=created["id"],
        destination_id=other.id,
        expected_version=1,
        changed_by="user:ann",
        reason=None,
    )

    again = api_client.post(request)

    assert moved == 2
    assert again.status_code == 200
    assert again.json()["destination_id"] == str(other.id)
    assert TermsChange.objects.count() == 1


def test_repeated_request_must_name_the_original_destination(
    api_client: ApiTestClient, destination: Destination, tenant: Tenant
) -> None:
    request_id = uuid.uuid4()
    other = DestinationFactory.create(tenant=tenant)
    api_client.post(build_body(destination, request_id))
    ExportJob.objects.db_manager("api").change_terms(
        tenant_id=tenant.id,
        job_id=request_id,
        destination_id=other.id,
        expected_version=1,
        changed_by="user:ann",
        reason=None,
    )

    assert api_client.post(build_body(other, request_id)).status_code == 409


def test_repeated_request_returns_the_existing_export_even_after_cancellation(
    api_client: ApiTestClient, destination: Destination, tenant: Tenant
) -> None:
    request_id = uuid.uuid4()
    api_client.post(build_body(destination, request_id))
    run_as(
        "api",
        request_cancellation,
        CancellationInput(tenant_id=tenant.id, job_id=request_id, request_id=uuid.uuid4(), requested_by="user:ann"),
    )

    again = api_client.post(build_body(destination, request_id))

    assert (again.status_code, again.json()["status"]) == (200, "Canceled")
    assert again.json()["cancellable"] == "AlreadyCanceled"


def test_every_conflicting_use_of_an_export_id_returns_the_same_409_response(
    api_client: ApiTestClient, destination: Destination, tenant: Tenant
) -> None:
    request_id = uuid.uuid4()
    other = TenantFactory.create()
    api_client.post(build_body(destination, request_id))

    responses = [
        api_client.post(build_body(DestinationFactory.create(tenant=tenant), request_id)),
        ApiTestClientFactory.create(tenants=[tenant]).post(build_body(destination, request_id)),
        ApiTestClientFactory.create(tenants=[other]).post(
            build_body(DestinationFactory.create(tenant=other), request_id)
        ),
    ]

    assert {response.status_code for response in responses} == {409}
    assert len({response.content for response in responses}) == 1
    assert responses[0].json()["code"] == "IdReused"
    assert ExportJob.objects.count() == 1


def test_cannot_export_to_a_destination_of_another_tenant(
    api_client: ApiTestClient,
) -> None:
    inaccessible = DestinationFactory.create()

    responses = [api_client.post({"destination_id": str(uuid.uuid4())}), api_client.post(build_body(inaccessible))]

    assert {response.status_code for response in responses} == {404}
    assert responses[0].content == responses[1].content
    assert responses[0].json()["code"] == "NotFound"
    assert nothing_was_written()


def test_new_export_belongs_to_the_tenant_of_its_destination() -> None:
    first = TenantFactory.create()
    second = TenantFactory.create()
    api_client = ApiTestClientFactory.create(tenants=[first, second])

    bodies = [
        api_client.post(build_body(DestinationFactory.create(tenant=tenant))).json() for tenant in (first, second)
    ]

    assert [body["tenant"] for body in bodies] == [first.slug, second.slug]


def test_creating_an_export_requires_the_create_scope(tenant: Tenant, destination: Destination) -> None:
    response = ApiTestClientFactory.create(tenants=[tenant], scopes=("view",)).post(build_body(destination))

    assert (response.status_code, response.json()["code"]) == (403, "Forbidden")
    assert nothing_was_written()
