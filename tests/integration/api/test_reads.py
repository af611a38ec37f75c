"""Tests for reading, listing and filtering exports and their history through the API."""

import uuid
from collections.abc import Callable
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext

from exports.actions.request_cancellation import CancellationInput, request_cancellation
from exports.api.pagination import Pagination
from exports.models import ClientToken, ExportAttemptEvent, ExportJob, Hold
from exports.states import Claim, FailureReason
from tests.support import transitions
from tests.support.console.query_plans import capture_queries, find_full_scans
from tests.support.constants import ALIASES
from tests.support.decisions import correct_to_delivered
from tests.support.factories import (
    ApiTestClient,
    ApiTestClientFactory,
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    TenantFactory,
)
from tests.support.roles import run_as
from tests.support.transitions import cancel

if TYPE_CHECKING:
    from exports.models import Destination, Tenant

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


@pytest.fixture
def _short_pages(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Pagination, "page_size", 2)


def ids(response: Any) -> list[str]:
    assert response.status_code == 200, response.content
    return [row["id"] for row in response.json()["results"]]


def claim_export(job: ExportJob) -> uuid.UUID:
    attempt_id = uuid.uuid4()
    contract = ContractFactory.create(destination=job.destination)
    claim = ExportJob.objects.db_manager("worker").claim(
        job_id=job.id,
        checked_version=1,
        attempt_id=attempt_id,
        worker_id="worker-1",
        contract_id=contract.id,
        lease_seconds=60,
        destination_id=job.destination_id,
        max_running=1,
    )
    assert claim is Claim.CLAIMED
    return attempt_id


def test_exports_are_listed_newest_first(api_client: ApiTestClient, destination: Destination) -> None:
    created = [str(ExportFactory.create(destination=destination).id) for _ in range(3)]

    assert ids(api_client.get()) == created[::-1]


@pytest.mark.usefixtures("_short_pages")
def test_pagination_is_stable_while_exports_are_created(api_client: ApiTestClient, destination: Destination) -> None:
    created = [str(ExportFactory.create(destination=destination).id) for _ in range(7)]

    seen = []
    page = api_client.get()
    while True:
        seen += ids(page)
        ExportFactory.create(destination=destination)
        if page.json()["next"] is None:
            break
        page = api_client.get("?" + page.json()["next"].partition("?")[2])

    assert seen == created[::-1]


@pytest.mark.usefixtures("_short_pages")
def test_previous_link_returns_the_previous_page(api_client: ApiTestClient, destination: Destination) -> None:
    for _ in range(5):
        ExportFactory.create(destination=destination)
    first = api_client.get()
    second = api_client.get("?" + first.json()["next"].partition("?")[2])

    back = api_client.get("?" + second.json()["previous"].partition("?")[2])

    assert first.json()["previous"] is None
    assert ids(back) == ids(first)


@pytest.mark.usefixtures("_short_pages")
def test_exports_are_ordered_by_id_if_their_timestamps_are_equal(
    api_client: ApiTestClient, destination: Destination
) -> None:
    created = [ExportFactory.create(destination=destination) for _ in range(4)]
    ExportJob.objects.update(created_at=created[0].created_at)

    first = api_client.get()
    second = api_client.get("?" + first.json()["next"].partition("?")[2])

    assert ids(first) + ids(second) == sorted((str(job.id) for job in created), reverse=True)


def test_filters_return_only_matching_exports(
    api_client: ApiTestClient, destination: Destination, tenant: Tenant
) -> None:
    mine = ExportFactory.create(destination=destination, created_by="client:crm")
    other = ExportFactory.create(destination=DestinationFactory.create(tenant=tenant), created_by="client:erp")
    claim_export(other)

    assert ids(api_client.get(status="Queued")) == [str(mine.id)]
    assert ids(api_client.get(destination=str(other.destination_id))) == [str(other.id)]
    assert ids(api_client.get(delivery_key=mine.delivery_key)) == [str(mine.id)]
    assert ids(api_client.get(created_by="client:erp")) == [str(other.id)]
    assert ids(api_client.get(since=other.created_at.isoformat())) == [str(other.id)]
    assert ids(api_client.get(since=(other.created_at + timedelta(seconds=1)).isoformat())) == []
    assert ids(api_client.get(status="Queued", created_by="client:erp")) == []


@pytest.mark.parametrize(
    ("query", "field"),
    [
        ({"status": "Lost"}, "status"),
        ({"destination": "x"}, "destination"),
        ({"since": "yesterday"}, "since"),
        ({"since": "2027-01-31T09:00:00"}, "since"),
        ({"since": "0001-01-01T00:00:00+23:59"}, "since"),
        ({"created_by": "a\0b"}, "created_by"),
        ({"cursor": "x"}, "cursor"),
        ({"cursor": "cD14"}, "cursor"),
    ],
)
def test_invalid_filter_returns_400(api_client: ApiTestClient, query: dict[str, str], field: str) -> None:
    response = api_client.get(**query)

    assert (response.status_code, response.json()["code"]) == (400, "Invalid")
    assert list(response.json()["fields"]) == [field]


def test_export_list_excludes_exports_of_other_tenants(api_client: ApiTestClient) -> None:
    ExportFactory.create(destination=DestinationFactory.create())

    assert ids(api_client.get()) == []


def test_export_response_includes_every_database_column(api_client: ApiTestClient, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)

    body = api_client.get(f"{job.id}/").json()

    columns = {field.attname for field in ExportJob._meta.concrete_fields}
    assert columns - set(body) == set()


def test_export_id_is_case_insensitive(api_client: ApiTestClient, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)

    assert api_client.get(f"{str(job.id).upper()}/").json()["id"] == str(job.id)


def test_api_reports_whether_an_export_can_be_canceled(
    api_client: ApiTestClient, destination: Destination, tenant: Tenant
) -> None:
    job = ExportFactory.create(destination=destination)
    before = api_client.get(f"{job.id}/").json()["cancellable"]
    claim_export(job)
    running = api_client.get(f"{job.id}/").json()["cancellable"]
    run_as(
        "api",
        request_cancellation,
        CancellationInput(tenant_id=tenant.id, job_id=job.id, request_id=uuid.uuid4(), requested_by="user:ann"),
    )

    stopping = api_client.get(f"{job.id}/").json()["cancellable"]

    assert (before, running, stopping) == ("CanceledWhileQueued", "StopRequested", "StopAlreadyRequested")


def test_api_shows_why_an_export_is_on_hold(api_client: ApiTestClient, tenant: Tenant) -> None:
    destination = DestinationFactory.create(approved=True, tenant=tenant)
    job = ExportFactory.create(destination=destination)
    hold = HoldFactory.create(destination=destination, reason="The partner moves.")
    held = api_client.get(f"{job.id}/").json()["held"]
    Hold.objects.filter(id=hold.id).update(ended_at=hold.created_at, ended_by="user:ann")

    assert (held["scope"], held["reason"]) == ("destination", "The partner moves.")
    assert api_client.get(f"{job.id}/").json()["held"] is None


def test_api_hides_the_reason_for_a_global_hold(api_client: ApiTestClient, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    HoldFactory.create(reason="An incident at another tenant.")

    assert api_client.get(f"{job.id}/").json()["held"] | {"since": None} == {
        "scope": "everything",
        "reason": None,
        "since": None,
        "until": None,
    }


def test_export_is_reported_as_held_if_no_contract_is_approved(
    api_client: ApiTestClient, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    held = {"scope": "destination", "reason": "The contract is not approved yet.", "since": None, "until": None}

    assert api_client.get(f"{job.id}/").json()["held"] == held
    assert api_client.get().json()["results"][0]["held"] == held


def test_api_does_not_show_holds_that_belong_to_another_tenant(api_client: ApiTestClient, tenant: Tenant) -> None:
    job = ExportFactory.create(destination=DestinationFactory.create(approved=True, tenant=tenant))
    HoldFactory.create(tenant=TenantFactory.create(), reason="Theirs.")

    assert api_client.get(f"{job.id}/").json()["held"] is None


def test_export_events_are_listed_oldest_first(
    api_client: ApiTestClient, destination: Destination, tenant: Tenant
) -> None:
    job = ExportFactory.create(destination=destination)
    other = ExportFactory.create(destination=DestinationFactory.create(tenant=tenant))
    attempt_id = claim_export(job)
    claim_export(other)
    ExportAttemptEvent.objects.db_manager("worker").append_evidence(
        job_id=job.id, attempt_id=attempt_id, observed_by="worker-1", detail='{"v": 1}'
    )

    events = api_client.get(f"{job.id}/events/").json()["results"]

    assert [(event["kind"], event["attempt_id"]) for event in events] == [
        ("Claimed", str(attempt_id)),
        ("DeliveryEvidence", str(attempt_id)),
    ]


def test_api_lists_cancellation_requests_with_their_outcomes(
    api_client: ApiTestClient, destination: Destination, tenant: Tenant
) -> None:
    job = ExportFactory.create(destination=destination)
    for _ in range(2):
        request = CancellationInput(
            tenant_id=tenant.id, job_id=job.id, request_id=uuid.uuid4(), requested_by="user:ann"
        )
        run_as("api", request_cancellation, request)

    requests = api_client.get(f"{job.id}/cancellation-requests/").json()["results"]

    assert [request["outcome"] for request in requests] == ["CanceledWhileQueued", "AlreadyCanceled"]
    assert {request["job_id"] for request in requests} == {str(job.id)}


def count_queries(send: Callable[[], Any]) -> int:
    """Return the number of queries that a request runs, including authentication."""
    with CaptureQueriesContext(connections["api"]) as captured:
        assert send().status_code in {200, 201}
    return len(captured)


def test_requests_stay_within_query_budget(api_client: ApiTestClient, tenant: Tenant) -> None:
    destination = DestinationFactory.create(approved=True, tenant=tenant)
    waiting = ExportFactory.create(destination=destination)
    failed = ExportFactory.create(destination=destination, failed=True)

    assert count_queries(lambda: api_client.get(f"{waiting.id}/")) <= 6  # includes updating the token's last use
    assert count_queries(lambda: api_client.get(f"{failed.id}/")) <= 7  # and whether a rewind may hide a delivery
    ClientToken.objects.update(used_at=None)
    assert count_queries(lambda: api_client.post({"destination_id": str(destination.id)})) <= 8  # with the access check


def test_export_list_uses_a_constant_number_of_queries(api_client: ApiTestClient, destination: Destination) -> None:
    HoldFactory.create(destination=destination)
    ExportFactory.create(destination=destination)
    api_client.get()
    short = count_queries(api_client.get)
    for _ in range(20):
        ExportFactory.create(destination=destination)

    assert count_queries(api_client.get) == short


def test_failed_export_includes_failure_detail(api_client: ApiTestClient, destination: Destination) -> None:
    failing = ExportFactory.create(destination=destination, running=True)
    waiting = ExportFactory.create(destination=destination)
    transitions.fail(failing, reason=FailureReason.BUILD_FAILED, detail="The disk is full.")

    assert api_client.get(f"{failing.id}/").json()["failure_detail"] == (
        "The file could not be built: “The disk is full”. Nothing was sent."
    )
    assert api_client.get(f"{waiting.id}/").json()["failure_detail"] is None


def test_filtering_by_delivery_key_includes_replacements(api_client: ApiTestClient, destination: Destination) -> None:
    original = ExportFactory.create(destination=destination, failed=True)
    replacement = ExportFactory.create(original=original)

    with capture_queries("api") as captured:
        found = ids(api_client.get(delivery_key=original.delivery_key))

    assert found == [str(replacement.id), str(original.id)]
    # The delivery keys of replacements are not indexed, so filtering on that column would scan the table.
    assert not [each.text for each in captured if '"export_jobs"."delivery_key" =' in each.text]


@pytest.mark.usefixtures("_short_pages")
def test_reading_exports_through_the_api_causes_no_full_table_scans(
    api_client: ApiTestClient, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    for _ in range(3):
        cancel(ExportFactory.create(destination=destination))
    following = api_client.get().json()["next"].partition("?")[2]
    reads = {
        "": ({}, {"status": "Queued"}, {"created_by": "client:crm"}, {"delivery_key": job.delivery_key}),
        f"?{following}": ({},),
        f"{job.id}/": ({},),
        f"{job.id}/events/": ({},),
        f"{job.id}/cancellation-requests/": ({},),
    }
    more: tuple[dict[str, str], ...] = (
        {"destination": str(destination.id)},
        {"since": job.created_at.isoformat()},
        {"status": "Running", "destination": str(destination.id), "since": job.created_at.isoformat()},
    )

    with capture_queries("api") as captured:
        for path, queries in reads.items():
            for query in (*queries, *(more if not path else ())):
                assert api_client.get(path, **query).status_code == 200

    assert find_full_scans(captured) == set()


def test_reading_exports_requires_view_scope(tenant: Tenant, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    api_client = ApiTestClientFactory.create(tenants=[tenant], scopes=("create",))

    assert api_client.get().status_code == api_client.get(f"{job.id}/").status_code == 403


@pytest.mark.django_db(transaction=True, databases=ALIASES)
def test_export_links_to_the_replacement_that_counts(approved_destination: Destination) -> None:
    crm = ApiTestClientFactory.create(tenants=[approved_destination.tenant])
    original = ExportFactory.create(destination=approved_destination, failed=True)
    first = ExportFactory.create(original=original, reconciled_to_failed=True)
    second = ExportFactory.create(original=original, canceled=True)
    assert crm.get(f"{original.id}/").json()["replacement_id"] == str(second.id)

    correct_to_delivered(first)

    assert crm.get(f"{original.id}/").json()["replacement_id"] == str(first.id)
