"""Tests for creating an export when requests are concurrent or a response from the database is lost."""

import uuid
from concurrent.futures import ThreadPoolExecutor
from threading import Barrier
from typing import TYPE_CHECKING, Any

import pytest
from django.db import connections, transaction

from exports.models import ExportJob, OutboxMessage
from exports.support import failpoints
from tests.support.database.sessions import wait_until_blocked_by
from tests.support.factories import ApiTestClient, DestinationFactory
from tests.support.faults.wire_proxy import Fault, WireProxy

if TYPE_CHECKING:
    from exports.models import Destination

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "proxied_api"])


def post_in_its_own_thread(api_client: ApiTestClient, body: dict[str, str], ready: Barrier | None = None) -> Any:
    try:
        if ready is not None:
            ready.wait(timeout=20)
        return api_client.post(body)
    finally:
        connections.close_all()


@pytest.mark.parametrize("_round", range(5))
def test_identical_concurrent_requests_create_one_export(
    api_client: ApiTestClient, destination: Destination, _round: int
) -> None:
    body = {"id": str(uuid.uuid4()), "destination_id": str(destination.id)}
    ready = Barrier(2)

    with ThreadPoolExecutor(2) as threads:
        sent = [threads.submit(post_in_its_own_thread, api_client, body, ready) for _ in range(2)]
        responses = [each.result(timeout=60) for each in sent]

    assert sorted(response.status_code for response in responses) == [200, 201]
    assert responses[0].json() == responses[1].json()
    assert ExportJob.objects.count() == OutboxMessage.objects.count() == 1


def test_api_response_includes_a_destination_change_made_right_after_export_creation(
    api_client: ApiTestClient, destination: Destination
) -> None:
    other_destination = DestinationFactory.create(tenant=destination.tenant)
    body = {"id": str(uuid.uuid4()), "destination_id": str(destination.id)}

    def move() -> None:
        ExportJob.objects.db_manager("api").change_terms(
            job_id=uuid.UUID(body["id"]),
            tenant_id=destination.tenant_id,
            destination_id=other_destination.id,
            expected_version=1,
            changed_by="user:ann",
            reason="wrong partner",
        )

    failpoints.arm("create.after", move)
    try:
        response = api_client.post(body).json()
    finally:
        failpoints.disarm("create.after")
    assert (response["version"], response["destination_id"]) == (2, str(other_destination.id))


def create_uncommitted(api_client: ApiTestClient, destination: Destination, request_id: uuid.UUID) -> int:
    """Create an export in this thread's open transaction, and return the PID of the PostgreSQL backend."""
    ExportJob.objects.db_manager("api").create_export(
        job_id=request_id,
        tenant_id=destination.tenant_id,
        destination_id=destination.id,
        delivery_key=str(uuid.uuid4()),
        created_by=f"client:{api_client.name}",
    )
    with connections["api"].cursor() as cursor:
        cursor.execute("SELECT pg_backend_pid()")
        return int(cursor.fetchone()[0])


@pytest.mark.parametrize(("first_commits", "status"), [(True, 200), (False, 201)])
def test_duplicate_request_waits_for_the_first_transaction_to_end(
    api_client: ApiTestClient, destination: Destination, *, first_commits: bool, status: int
) -> None:
    request_id = uuid.uuid4()
    body = {"id": str(request_id), "destination_id": str(destination.id)}

    with ThreadPoolExecutor(1) as thread:
        with transaction.atomic(using="api"):
            holder = create_uncommitted(api_client, destination, request_id)
            sent = thread.submit(post_in_its_own_thread, api_client, body)
            wait_until_blocked_by(holder)
            transaction.set_rollback(not first_commits, using="api")
        response = sent.result(timeout=60)

    assert response.status_code == status
    assert ExportJob.objects.count() == 1


def test_export_is_created_even_if_the_database_response_is_lost(
    api_client: ApiTestClient, destination: Destination, proxy: WireProxy, proxied_api: str
) -> None:
    proxy.inject("create_export", Fault.CUT_REPLY)

    response = api_client.post({"destination_id": str(destination.id)}, alias=proxied_api)

    assert response.status_code == 201
    assert response.json()["id"] == str(ExportJob.objects.get().id)


def test_client_can_retry_if_the_insert_never_reaches_the_database(
    api_client: ApiTestClient, destination: Destination, proxy: WireProxy, proxied_api: str
) -> None:
    proxy.inject("create_export", Fault.DROP_REQUEST)

    lost = api_client.post({"destination_id": str(destination.id)}, alias=proxied_api)

    assert (lost.status_code, lost.json()["code"]) == (503, "Busy")
    assert int(lost["Retry-After"]) > 0
    assert not ExportJob.objects.exists()
    again = [api_client.post({"destination_id": str(destination.id), "id": lost.json()["id"]}) for _ in range(2)]
    assert [response.status_code for response in again] == [201, 200]


def test_duplicate_request_returns_200_even_if_the_database_response_is_lost(
    api_client: ApiTestClient, destination: Destination, proxy: WireProxy, proxied_api: str
) -> None:
    body = {"id": str(uuid.uuid4()), "destination_id": str(destination.id)}
    api_client.post(body)
    proxy.inject("create_export", Fault.CUT_REPLY)

    assert api_client.post(body, alias=proxied_api).status_code == 200
