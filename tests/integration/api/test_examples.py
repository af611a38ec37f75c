"""The examples in the OpenAPI document and the integration guide work unchanged."""

import os
import subprocess
from typing import TYPE_CHECKING, Any

import pytest

from exports.api.serializers import DESTINATION_ID, EXPORT_ID
from exports.models import ClientScope, ExportJob
from exports.states import Status
from exports.support.program import BASE_DIR
from tests.support.browser.live_server import run_live_server
from tests.support.dependencies import require_program
from tests.support.docs.pages import find_code_blocks
from tests.support.factories import ApiTestClient, ApiTestClientFactory, DestinationFactory, ExportFactory, UserFactory

if TYPE_CHECKING:
    from exports.models import Destination, Tenant
    from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

SHELL_SECONDS = 60


@pytest.fixture
def api_client(tenant: Tenant) -> ApiTestClient:
    return ApiTestClientFactory.create(
        tenants=[tenant],
        scopes=ClientScope.values,
        approver=UserFactory.create(tenants=[tenant], role="Export replacement approvers"),
    )


@pytest.fixture
def destination(tenant: Tenant) -> Destination:
    return DestinationFactory.create(tenant=tenant, id=DESTINATION_ID)


def get_example(web_client: RoleClient, path: str) -> dict[str, Any]:
    """Return the OpenAPI document's example body for a POST to `path`."""
    served = web_client.get("/api/v1/schema/", headers={"accept": "application/json"}).json()
    body = served["paths"][f"/api/v1/exports/{path}"]["post"]["requestBody"]["content"]["application/json"]
    (example,) = body["examples"].values()
    value: dict[str, Any] = example["value"]
    return value


def test_openapi_example_creates_an_export(
    web_client: RoleClient, api_client: ApiTestClient, destination: Destination
) -> None:
    response = api_client.post(get_example(web_client, ""))

    assert (response.status_code, response.json()["destination_id"]) == (201, str(destination.id))
    assert response["Location"].endswith(f"/api/v1/exports/{EXPORT_ID}/")


def test_cancellation_example_in_the_openapi_schema_works(
    web_client: RoleClient, api_client: ApiTestClient, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)

    response = api_client.post(
        get_example(web_client, "{job_id}/cancellation-requests/"), f"{job.id}/cancellation-requests/"
    )

    assert (response.status_code, response.json()["outcome"]) == (201, "CanceledWhileQueued")


def test_openapi_example_moves_an_export_to_another_destination(
    web_client: RoleClient, api_client: ApiTestClient, destination: Destination, tenant: Tenant
) -> None:
    example = get_example(web_client, "{job_id}/terms/")
    DestinationFactory.create(tenant=tenant, id=example["destination_id"])
    job = ExportFactory.create(destination=destination)

    response = api_client.post(example, f"{job.id}/terms/")

    assert (response.status_code, response.json()["version"]) == (200, 2)
    assert response.json()["destination_id"] == example["destination_id"]


def test_openapi_example_replaces_an_export(
    web_client: RoleClient, api_client: ApiTestClient, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination, failed=True)

    response = api_client.post(get_example(web_client, "{job_id}/replacements/"), f"{job.id}/replacements/")

    assert (response.status_code, response.json()["replaces_job_id"]) == (201, str(job.id))


def test_documented_shell_examples_create_read_and_cancel_an_export(
    api_client: ApiTestClient, destination: Destination, settings: Any
) -> None:
    require_program("curl")
    settings.MIDDLEWARE = ["tests.support.browser.live_server.ApiRoleMiddleware", *settings.MIDDLEWARE]
    lines = "".join(find_code_blocks(BASE_DIR / "docs/guides/call-the-api.md", "sh"))
    with run_live_server() as address:
        variables = {"ADDRESS": address, "TOKEN": api_client.token, "DESTINATION": str(destination.id), "NO_PROXY": "*"}
        done = subprocess.run(
            ["/bin/sh", "-e", "-c", lines],
            env={**os.environ, **variables},
            capture_output=True,
            text=True,
            timeout=SHELL_SECONDS,
            check=True,
        )

    assert done.stdout.count('"status":"Queued"') == 2
    assert '"outcome":"CanceledWhileQueued"' in done.stdout
    assert ExportJob.objects.get().status == Status.CANCELED
