"""Tests for changing the destination of a queued export through the endpoint `exports/{id}/terms/`."""

import uuid
from typing import TYPE_CHECKING, Any

import pytest

from exports.models import Destination
from tests.support.constants import ALIASES
from tests.support.factories import ApiTestClient, ApiTestClientFactory, DestinationFactory, ExportFactory
from tests.support.queries import reload

if TYPE_CHECKING:
    from exports.models import ExportJob


pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def destination() -> Destination:
    return DestinationFactory.create(approved=True)


@pytest.fixture
def other_destination(destination: Destination) -> Destination:
    """Create a second destination in the tenant of the `destination` fixture."""
    return DestinationFactory.create(approved=True, tenant=destination.tenant)


@pytest.fixture
def api_client(destination: Destination) -> ApiTestClient:
    """Return an API client for the test tenant, with the `view` and `terms` scopes."""
    return ApiTestClientFactory.create(tenants=[destination.tenant], scopes=("view", "terms"))


def edit(api_client: ApiTestClient, job: ExportJob, to: Destination, **body: Any) -> Any:
    body = {"destination_id": str(to.id), "expected_version": 1, **body}
    return api_client.post(body, f"{job.id}/terms/")


def test_editing_an_export_returns_200_with_the_new_version(
    destination: Destination, other_destination: Destination, api_client: ApiTestClient
) -> None:
    job = ExportFactory.create(destination=destination)

    response = edit(api_client, job, other_destination, reason="wrong partner")

    assert response.status_code == 200
    assert (response.json()["version"], response.json()["destination_id"]) == (2, str(other_destination.id))
    assert reload(job).version == 2


def test_editing_an_outdated_version_returns_409(
    destination: Destination, other_destination: Destination, api_client: ApiTestClient
) -> None:
    job = ExportFactory.create(destination=destination)
    edit(api_client, job, other_destination)

    response = edit(api_client, job, destination)

    assert (response.status_code, response.json()["code"]) == (409, "NotChanged")
    assert response.json()["export"]["version"] == 2
    assert response.json()["export"]["destination_id"] == str(other_destination.id)


def test_repeating_an_edit_returns_the_original_result(
    destination: Destination, other_destination: Destination, api_client: ApiTestClient
) -> None:
    job = ExportFactory.create(destination=destination)

    first = edit(api_client, job, other_destination, reason="wrong partner")
    edit(api_client, job, destination, expected_version=2)
    again = edit(api_client, job, other_destination, reason="wrong partner")

    changed = [
        (response.status_code, response.json()["version"], response.json()["destination_id"])
        for response in (first, again)
    ]
    assert changed == [(200, 2, str(other_destination.id))] * 2
    assert reload(job).version == 3


def test_editing_a_running_export_returns_409(
    destination: Destination, other_destination: Destination, api_client: ApiTestClient
) -> None:
    job = ExportFactory.create(destination=destination, running=True)

    response = edit(api_client, job, other_destination)

    assert (response.status_code, response.json()["export"]["status"]) == (409, "Running")


@pytest.mark.parametrize("kind", ["sftp", "download"])
def test_editing_treats_an_inaccessible_destination_as_nonexistent(
    destination: Destination, api_client: ApiTestClient, kind: str
) -> None:
    job = ExportFactory.create(destination=destination)
    inaccessible = DestinationFactory.create(approved=True, kind=kind)

    responses = [
        edit(api_client, job, inaccessible),
        edit(api_client, job, inaccessible, destination_id=str(uuid.uuid4())),
    ]

    assert [response.status_code for response in responses] == [409, 409]
    assert responses[0].json() == responses[1].json()


def test_editing_an_export_of_another_tenant_returns_404(
    other_destination: Destination, api_client: ApiTestClient
) -> None:
    inaccessible = ExportFactory.create()

    assert edit(api_client, inaccessible, other_destination).status_code == 404
    assert reload(inaccessible).version == 1


@pytest.mark.parametrize(
    "body",
    [{"destination_id": "x"}, {"expected_version": 0}, {"expected_version": 2**31}, {"expected_version": None}],
)
def test_editing_an_export_returns_400_if_a_field_is_invalid(
    destination: Destination, other_destination: Destination, api_client: ApiTestClient, body: dict[str, Any]
) -> None:
    response = edit(api_client, ExportFactory.create(destination=destination), other_destination, **body)

    assert (response.status_code, set(response.json()["fields"])) == (400, set(body))


def test_client_needs_permission_to_edit_an_export(destination: Destination, other_destination: Destination) -> None:
    viewer = ApiTestClientFactory.create(tenants=[destination.tenant], scopes=("view", "cancel"))

    assert edit(viewer, ExportFactory.create(destination=destination), other_destination).status_code == 403
