"""Tests for the event feed.

Each event must appear exactly once. A client that pages through the feed with a cursor must not miss any.
"""

from contextlib import closing
from typing import TYPE_CHECKING, Any

import psycopg
import pytest
from django.db import connections, transaction

from exports.feed_kinds import FeedKind
from exports.files.safety import Check, Finding
from exports.models import ExportJob, FeedEvent
from exports.notifications.feed import number_events, report_late_exports
from exports.queue.holds import hold_for_review
from exports.states import Status
from tests.support import valid_histories
from tests.support.constants import ALIASES
from tests.support.factories import (
    ApiTestClient,
    ApiTestClientFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    TenantFactory,
)
from tests.support.roles import RoleClient, run_as
from tests.support.transitions import backdate_wake_up, cancel

if TYPE_CHECKING:
    from exports.models import Destination, Tenant

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)
FEED = "/api/v1/events/"


def read(api_client: ApiTestClient, after: str = "") -> list[dict[str, Any]]:
    response = RoleClient().get(FEED, {"after": after} if after else {}, headers=api_client.headers)
    assert response.status_code == 200, response.content
    found: list[dict[str, Any]] = response.json()["results"]
    return found


def kinds_of(job: ExportJob) -> list[str]:
    return list(FeedEvent.objects.filter(job_id=job.id).order_by("id").values_list("kind", flat=True))


@pytest.mark.soak_except(
    "queued", "rejected", "stop_requested", "build_failed", "exhausted", "unknown_by_recovery", "replaced"
)
@pytest.mark.parametrize("history", valid_histories.HISTORIES, ids=lambda each: each.__name__)
def test_each_terminal_transition_emits_one_event(history: Any) -> None:
    job = history(DestinationFactory.create(approved=True))

    kinds = kinds_of(job)

    ends = {"reconciled": 2, "corrected_to_completed": 3, "corrected_to_failed": 2}
    has_ended = job.status not in {Status.QUEUED, Status.RUNNING, Status.DELIVERING}
    assert len(kinds) == (ends.get(history.__name__, 1) if has_ended else 0)
    assert not has_ended or kinds[-1] == f"export.{job.status}"


def test_rolled_back_transition_emits_no_event(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    with transaction.atomic("worker"):
        ExportJob.objects.db_manager("worker").reject(job_id=job.id, checked_version=1, reasons=["no"])
        transaction.set_rollback(rollback=True, using="worker")

    assert kinds_of(job) == []


def test_event_feed_does_not_skip_events_that_commit_out_of_order(destination: Destination) -> None:
    api_client = ApiTestClientFactory.create(tenants=[destination.tenant])
    early = ExportFactory.create(destination=destination)
    late = ExportFactory.create(destination=destination)
    parameters = connections["default"].get_connection_params()
    with closing(psycopg.connect(**parameters)) as slow:
        slow.execute(
            "INSERT INTO feed_events (tenant_id, job_id, kind) VALUES (%s, %s, 'export.Failed')",
            [destination.tenant_id, early.id],
        )
        cancel(late)
        (first,) = read(api_client)
        assert first["data"]["job_id"] == str(late.id)
        slow.commit()

    run_as("worker", number_events)
    (second,) = read(api_client, after=first["id"])
    assert second["data"]["job_id"] == str(early.id), "written earlier, committed later, and still found"
    assert FeedEvent.objects.get(job_id=early.id).id < FeedEvent.objects.get(job_id=late.id).id
    assert read(api_client, after=second["id"]) == []


def test_event_numbers_are_assigned_by_one_process_at_a_time(destination: Destination) -> None:
    cancel(ExportFactory.create(destination=destination))
    with transaction.atomic("worker"):
        assert run_as("worker", number_events) == 1
        assert number_events() == 0
    assert number_events() == 0, "all events are numbered"


def test_event_numbers_keep_increasing_after_a_database_restore(destination: Destination) -> None:
    cancel(ExportFactory.create(destination=destination))
    run_as("worker", number_events)
    (seen,) = FeedEvent.objects.values_list("number", flat=True)
    FeedEvent.objects.all().delete()  # the backup is older than the event

    cancel(ExportFactory.create(destination=destination))
    run_as("worker", number_events)

    assert FeedEvent.objects.filter(number__gt=seen).exists()


def test_event_feed_uses_the_standard_webhooks_format(tenant: Tenant, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, failed=True)
    cancel(ExportFactory.create(destination=DestinationFactory.create()))
    run_as("worker", number_events)

    event = read(ApiTestClientFactory.create(tenants=[tenant]))[-1]

    recorded = FeedEvent.objects.get(job_id=job.id)
    data = {"tenant_id": str(tenant.id), "destination_id": str(destination.id), "job_id": str(job.id)}
    assert event == {
        "id": str(recorded.number),
        "type": "export.Failed",
        "timestamp": recorded.recorded_at.isoformat(),
        "data": {**data, "detail": "BuildFailed", "replaces_job_id": None, "replacement_id": None},
    }
    assert read(ApiTestClientFactory.create(tenants=[TenantFactory.create()])) == []
    assert RoleClient().get(FEED).status_code == 401
    assert (
        RoleClient().get(FEED, headers=ApiTestClientFactory.create(tenants=[tenant], scopes=()).headers).status_code
        == 403
    )


@pytest.mark.parametrize("after", ["x", "-1", str(2**63)])
def test_invalid_cursor_returns_400(tenant: Tenant, after: str) -> None:
    response = RoleClient().get(FEED, {"after": after}, headers=ApiTestClientFactory.create(tenants=[tenant]).headers)
    assert response.status_code == 400
    assert list(response.json()["fields"]) == ["after"]


def test_overdue_export_is_reported_once(tenant: Tenant, destination: Destination) -> None:
    late, fresh, held, guarded = [
        ExportFactory.create(destination=target)
        for target in (destination, destination, DestinationFactory.create(tenant=tenant), destination)
    ]
    for job, minutes in ((late, 11), (fresh, 9), (held, 11), (guarded, 11)):
        backdate_wake_up(job, seconds=60 * minutes)
    HoldFactory.create(tenant=tenant, destination=held.destination, reason="lunch")
    run_as("worker", hold_for_review, guarded, [Finding(check=Check.NO_CONTACTS)], "worker:1")

    assert [run_as("worker", report_late_exports), run_as("worker", report_late_exports)] == [1, 0]

    assert kinds_of(late) == [FeedKind.WAITING]
    assert kinds_of(fresh) == kinds_of(held) == []
