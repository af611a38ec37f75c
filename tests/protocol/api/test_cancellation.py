"""Tests for the `exports/{id}/cancellation-requests/` endpoint."""

import uuid
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest

from exports.models import CancellationRequest, Destination
from exports.states import Status
from tests.support.constants import ALIASES
from tests.support.database.sessions import session
from tests.support.factories import ApiTestClient, ApiTestClientFactory, DestinationFactory, ExportFactory
from tests.support.queries import reload
from tests.support.transitions import authorize

if TYPE_CHECKING:
    from exports.models import ExportJob


pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def destination() -> Destination:
    return DestinationFactory.create(approved=True)


@pytest.fixture
def api_client(destination: Destination) -> ApiTestClient:
    """Return an API client that may view and cancel the test tenant's exports."""
    return ApiTestClientFactory.create(tenants=[destination.tenant], scopes=("view", "cancel"))


def post_cancellation(api_client: ApiTestClient, job_id: Any, **body: Any) -> Any:
    body.setdefault("request_id", str(uuid.uuid4()))
    return api_client.post(body, f"{job_id}/cancellation-requests/")


def test_cancellation_returns_201_with_the_recorded_request(
    destination: Destination, api_client: ApiTestClient
) -> None:
    job = ExportFactory.create(destination=destination)
    request_id = str(uuid.uuid4())

    response = post_cancellation(api_client, job.id, request_id=request_id, reason="wrong list")

    body = response.json()
    assert response.status_code == 201
    assert (body["request_id"], body["outcome"], body["found_status"]) == (request_id, "CanceledWhileQueued", "Queued")
    assert (body["requested_by"], body["reason"]) == (f"client:{api_client.name}", "wrong list")
    assert body["recorded_at"]
    assert reload(job).status == Status.CANCELED


def test_repeated_cancellation_returns_200_with_the_original_response_body(
    destination: Destination, api_client: ApiTestClient
) -> None:
    job = ExportFactory.create(destination=destination)
    request_id = str(uuid.uuid4())
    first = post_cancellation(api_client, job.id, request_id=request_id)

    again = post_cancellation(api_client, job.id, request_id=request_id, reason="another reason")

    assert again.status_code == 200
    assert again.json() == first.json()


def test_api_cancellation_of_a_running_export_returns_stop_requested(
    destination: Destination, api_client: ApiTestClient
) -> None:
    job = ExportFactory.create(destination=destination, running=True)

    assert post_cancellation(api_client, job.id).json()["outcome"] == "StopRequested"
    assert post_cancellation(api_client, job.id).json()["outcome"] == "StopAlreadyRequested"
    assert authorize(job, destination) == "StopRecorded"


def test_api_returns_409_if_cancellation_id_belongs_to_another_export(
    destination: Destination, api_client: ApiTestClient
) -> None:
    request_id = str(uuid.uuid4())
    post_cancellation(api_client, ExportFactory.create(destination=destination).id, request_id=request_id)
    other = ExportFactory.create(destination=destination)

    response = post_cancellation(api_client, other.id, request_id=request_id)

    assert (response.status_code, response.json()["code"]) == (409, "RequestIdReused")
    assert reload(other).status == Status.QUEUED


@pytest.mark.parametrize("case", ["missing", "another tenant's", "malformed"])
def test_inaccessible_export_returns_404(api_client: ApiTestClient, case: str) -> None:
    inaccessible: ExportJob = ExportFactory.create()
    requested_id = {"missing": uuid.uuid4(), "another tenant's": inaccessible.id, "malformed": "x"}[case]

    response = post_cancellation(api_client, requested_id)

    assert (response.status_code, response.json()["code"]) == (404, "NotFound")
    assert (CancellationRequest.objects.count(), reload(inaccessible).status) == (0, Status.QUEUED)


def test_cancellation_returns_a_retryable_503_if_the_export_is_locked(
    destination: Destination, api_client: ApiTestClient, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, cancel_lock_timeout_ms=100)
    job = ExportFactory.create(destination=destination)
    request_id = str(uuid.uuid4())
    with session("worker") as holder, holder.transaction():
        holder.execute("SELECT FROM export_jobs WHERE id = %s FOR NO KEY UPDATE", [job.id])
        busy = post_cancellation(api_client, job.id, request_id=request_id)

    assert (busy.status_code, busy.json()["code"], busy["Retry-After"]) == (503, "Busy", "1")
    assert CancellationRequest.objects.count() == 0
    assert post_cancellation(api_client, job.id, request_id=request_id).status_code == 201


@pytest.mark.parametrize(
    "body",
    [
        {"request_id": "x"},
        {"request_id": None},
        {"reason": "none given"},
        {"request_id": str(uuid.uuid4()), "reason": "x" * 2001},
        {"request_id": str(uuid.uuid4()), "reason": "nul\u0000"},
    ],
)
def test_cancellation_returns_400_for_invalid_fields(
    destination: Destination, api_client: ApiTestClient, body: dict[str, Any]
) -> None:
    job = ExportFactory.create(destination=destination)

    response = api_client.post(body, f"{job.id}/cancellation-requests/")

    assert (response.status_code, response.json()["code"]) == (400, "Invalid")
    assert set(response.json()["fields"]) <= {"request_id", "reason"}
    assert reload(job).status == Status.QUEUED


def test_cancellation_requires_cancel_scope(destination: Destination) -> None:
    viewer = ApiTestClientFactory.create(tenants=[destination.tenant], scopes=("view",))
    job = ExportFactory.create(destination=destination)

    assert post_cancellation(viewer, job.id).status_code == 403
    assert reload(job).status == Status.QUEUED


def test_empty_cancellation_reason_is_stored_as_null(destination: Destination, api_client: ApiTestClient) -> None:
    post_cancellation(api_client, ExportFactory.create(destination=destination).id, reason="")

    assert CancellationRequest.objects.get().reason is None


def test_cancellation_requests_are_listed_oldest_first(destination: Destination, api_client: ApiTestClient) -> None:
    job = ExportFactory.create(destination=destination)
    request_ids = [post_cancellation(api_client, job.id).json()["request_id"] for _ in range(3)]

    listed = api_client.get(f"{job.id}/cancellation-requests/").json()["results"]

    assert [row["request_id"] for row in listed] == request_ids
    assert [row["outcome"] for row in listed] == ["CanceledWhileQueued", "AlreadyCanceled", "AlreadyCanceled"]
