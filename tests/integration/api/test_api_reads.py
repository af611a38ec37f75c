"""Reading: one export, pages of many, and the history of one."""

from __future__ import annotations

import uuid
from collections.abc import Callable
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext

from exports.actions.request_cancellation import CancellationInput, request_cancellation
from exports.api.pagination import Pagination
from exports.models import ClientToken, DestinationContract, ExportAttemptEvent, ExportJob, Hold
from exports.states import Claim, FailureReason
from tests.support import transitions
from tests.support.console.query_plans import capture_queries, find_full_scans
from tests.support.factories import Caller, CallerFactory, DestinationFactory, ExportFactory, TenantFactory
from tests.support.routing import run_as
from tests.support.transitions import cancel

if TYPE_CHECKING:
    from exports.models import Destination, Tenant

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


@pytest.fixture
def _short_pages(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Pagination, "page_size", 2)


def ids(answer: Any) -> list[str]:
    assert answer.status_code == 200, answer.content
    return [row["id"] for row in answer.json()["results"]]


def claimed(job: ExportJob) -> uuid.UUID:
    attempt_id = uuid.uuid4()
    contract = DestinationContract.objects.create(
        destination_id=job.destination_id, version=1, terms={}, reason="first", created_by="user:ann"
    )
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


def test_exports_are_listed_newest_first(caller: Caller, destination: Destination) -> None:
    made = [str(ExportFactory.create(destination=destination).id) for _ in range(3)]

    assert ids(caller.get()) == made[::-1]


@pytest.mark.usefixtures("_short_pages")
def test_pages_together_hold_every_export_once_though_others_arrive_meanwhile(
    caller: Caller, destination: Destination
) -> None:
    made = [str(ExportFactory.create(destination=destination).id) for _ in range(7)]

    seen, page = [], caller.get()
    while True:
        seen += ids(page)
        ExportFactory.create(destination=destination)
        if page.json()["next"] is None:
            break
        page = caller.get("?" + page.json()["next"].partition("?")[2])

    assert seen == made[::-1]


@pytest.mark.usefixtures("_short_pages")
def test_the_previous_page_is_the_one_that_was_left(caller: Caller, destination: Destination) -> None:
    for _ in range(5):
        ExportFactory.create(destination=destination)
    first = caller.get()
    second = caller.get("?" + first.json()["next"].partition("?")[2])

    back = caller.get("?" + second.json()["previous"].partition("?")[2])

    assert first.json()["previous"] is None
    assert ids(back) == ids(first)


@pytest.mark.usefixtures("_short_pages")
def test_exports_of_one_instant_are_parted_by_id(caller: Caller, destination: Destination) -> None:
    made = [ExportFactory.create(destination=destination) for _ in range(4)]
    ExportJob.objects.update(created_at=made[0].created_at)

    first = caller.get()
    second = caller.get("?" + first.json()["next"].partition("?")[2])

    assert ids(first) + ids(second) == sorted((str(job.id) for job in made), reverse=True)


def test_each_filter_keeps_what_it_names(caller: Caller, destination: Destination, tenant: Tenant) -> None:
    mine = ExportFactory.create(destination=destination, created_by="client:crm")
    other = ExportFactory.create(destination=DestinationFactory.create(tenant=tenant), created_by="client:erp")
    claimed(other)

    assert ids(caller.get(status="Queued")) == [str(mine.id)]
    assert ids(caller.get(destination=str(other.destination_id))) == [str(other.id)]
    assert ids(caller.get(delivery_key=mine.delivery_key)) == [str(mine.id)]
    assert ids(caller.get(created_by="client:erp")) == [str(other.id)]
    assert ids(caller.get(since=other.created_at.isoformat())) == [str(other.id)]
    assert ids(caller.get(since=(other.created_at + timedelta(seconds=1)).isoformat())) == []
    assert ids(caller.get(status="Queued", created_by="client:erp")) == []


@pytest.mark.parametrize(
    ("query", "field"),
    [
        ({"status": "Lost"}, "status"),
        ({"destination": "x"}, "destination"),
        ({"since": "yesterday"}, "since"),
        ({"since": "0001-01-01T00:00:00+23:59"}, "since"),
        ({"created_by": "a\0b"}, "created_by"),
        ({"cursor": "x"}, "cursor"),
        ({"cursor": "cD14"}, "cursor"),
    ],
)
def test_a_wrong_filter_is_named(caller: Caller, query: dict[str, str], field: str) -> None:
    answer = caller.get(**query)

    assert (answer.status_code, answer.json()["code"]) == (400, "Invalid")
    assert list(answer.json()["fields"]) == [field]


def test_nobody_sees_another_tenants_exports(caller: Caller) -> None:
    ExportFactory.create(destination=DestinationFactory.create())

    assert ids(caller.get()) == []


def test_one_export_shows_every_column_of_its_row(caller: Caller, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)

    body = caller.get(f"{job.id}/").json()

    columns = {field.attname for field in ExportJob._meta.concrete_fields}
    assert columns - set(body) == set()


def test_an_id_in_capitals_is_the_same_id(caller: Caller, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)

    assert caller.get(f"{str(job.id).upper()}/").json()["id"] == str(job.id)


def test_what_a_cancel_would_most_likely_find_follows_the_state(
    caller: Caller, destination: Destination, tenant: Tenant
) -> None:
    job = ExportFactory.create(destination=destination)
    before = caller.get(f"{job.id}/").json()["cancellable"]
    claimed(job)
    running = caller.get(f"{job.id}/").json()["cancellable"]
    run_as(
        "api",
        request_cancellation,
        CancellationInput(tenant_id=tenant.id, job_id=job.id, request_id=uuid.uuid4(), requested_by="user:ann"),
    )

    asked = caller.get(f"{job.id}/").json()["cancellable"]

    assert (before, running, asked) == ("CanceledWhileQueued", "StopRequested", "StopAlreadyRequested")


def test_a_held_export_says_why_until_the_hold_ends(caller: Caller, tenant: Tenant) -> None:
    destination = DestinationFactory.create(approved=True, tenant=tenant)
    job = ExportFactory.create(destination=destination)
    hold = Hold.objects.create(destination=destination, reason="The partner moves.", created_by="user:ann")
    held = caller.get(f"{job.id}/").json()["held"]
    Hold.objects.filter(id=hold.id).update(ended_at=hold.created_at, ended_by="user:ann")

    assert (held["scope"], held["reason"]) == ("destination", "The partner moves.")
    assert caller.get(f"{job.id}/").json()["held"] is None


def test_the_reason_of_a_hold_on_everything_is_not_told_to_clients(caller: Caller, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    Hold.objects.create(reason="An incident at another tenant.", created_by="user:ann")

    assert caller.get(f"{job.id}/").json()["held"] | {"since": None} == {
        "scope": "everything",
        "reason": None,
        "since": None,
        "until": None,
    }


def test_an_export_that_no_contract_lets_go_is_held_for_that_though_no_hold_is_on_record(
    caller: Caller, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    held = {"scope": "destination", "reason": "The contract is not approved yet.", "since": None, "until": None}

    assert caller.get(f"{job.id}/").json()["held"] == held
    assert caller.get().json()["results"][0]["held"] == held


def test_another_tenants_hold_holds_nothing_here(caller: Caller, tenant: Tenant) -> None:
    job = ExportFactory.create(destination=DestinationFactory.create(approved=True, tenant=tenant))
    Hold.objects.create(tenant=TenantFactory.create(), reason="Theirs.", created_by="user:ann")

    assert caller.get(f"{job.id}/").json()["held"] is None


def test_events_are_listed_oldest_first_and_only_of_this_export(
    caller: Caller, destination: Destination, tenant: Tenant
) -> None:
    job, other = (
        ExportFactory.create(destination=destination),
        ExportFactory.create(destination=DestinationFactory.create(tenant=tenant)),
    )
    attempt_id = claimed(job)
    claimed(other)
    ExportAttemptEvent.objects.db_manager("worker").append_evidence(
        job_id=job.id, attempt_id=attempt_id, observed_by="worker-1", detail='{"v": 1}'
    )

    events = caller.get(f"{job.id}/events/").json()["results"]

    assert [(event["kind"], event["attempt_id"]) for event in events] == [
        ("Claimed", str(attempt_id)),
        ("DeliveryEvidence", str(attempt_id)),
    ]


def test_clicks_on_cancel_are_listed_oldest_first_with_their_outcomes(
    caller: Caller, destination: Destination, tenant: Tenant
) -> None:
    job = ExportFactory.create(destination=destination)
    for _ in range(2):
        click = CancellationInput(tenant_id=tenant.id, job_id=job.id, request_id=uuid.uuid4(), requested_by="user:ann")
        run_as("api", request_cancellation, click)

    clicks = caller.get(f"{job.id}/cancellation-requests/").json()["results"]

    assert [click["outcome"] for click in clicks] == ["CanceledWhileQueued", "AlreadyCanceled"]
    assert {click["job_id"] for click in clicks} == {str(job.id)}


def count_queries(ask: Callable[[], Any]) -> int:
    """Return how many statements a client's request puts to the database, authentication included."""
    with CaptureQueriesContext(connections["api"]) as asked:
        assert ask().status_code in {200, 201}
    return len(asked)


def test_a_request_puts_few_statements_to_the_database(caller: Caller, tenant: Tenant) -> None:
    destination = DestinationFactory.create(approved=True, tenant=tenant)
    waiting, failed = (
        ExportFactory.create(destination=destination),
        ExportFactory.create(destination=destination, failed=True),
    )

    assert count_queries(lambda: caller.get(f"{waiting.id}/")) <= 6  # with the note that the token was used
    assert count_queries(lambda: caller.get(f"{failed.id}/")) <= 6
    ClientToken.objects.update(used_at=None)
    assert count_queries(lambda: caller.post({"destination_id": str(destination.id)})) <= 7


def test_a_longer_page_asks_the_database_no_more_questions(caller: Caller, destination: Destination) -> None:
    Hold.objects.create(destination=destination, reason="A pause.", created_by="user:ann")
    ExportFactory.create(destination=destination)
    caller.get()
    short = count_queries(caller.get)
    for _ in range(20):
        ExportFactory.create(destination=destination)

    assert count_queries(caller.get) == short


def test_a_failed_export_says_why(caller: Caller, destination: Destination) -> None:
    failing, waiting = (
        ExportFactory.create(destination=destination, running=True),
        ExportFactory.create(destination=destination),
    )
    transitions.fail(failing, reason=FailureReason.BUILD_FAILED, detail="The disk is full.")

    assert caller.get(f"{failing.id}/").json()["failure_detail"] == (
        "The file could not be built: “The disk is full”. Nothing was sent."
    )
    assert caller.get(f"{waiting.id}/").json()["failure_detail"] is None


def test_a_key_names_each_delivery_under_it(caller: Caller, destination: Destination) -> None:
    original = ExportFactory.create(destination=destination, failed=True)
    replacement = ExportFactory.create(original=original)

    with capture_queries("api") as asked:
        found = ids(caller.get(delivery_key=original.delivery_key))

    assert found == [str(replacement.id), str(original.id)]
    # No index has the keys of replacements: a list filtered by them would be read from its newest to its oldest.
    assert not [each.text for each in asked if '"export_jobs"."delivery_key" =' in each.text]


@pytest.mark.usefixtures("_short_pages")
def test_an_index_answers_every_read(caller: Caller, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    for _ in range(3):
        cancel(ExportFactory.create(destination=destination))
    following = caller.get().json()["next"].partition("?")[2]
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

    with capture_queries("api") as asked:
        for path, queries in reads.items():
            for query in (*queries, *(more if not path else ())):
                assert caller.get(path, **query).status_code == 200

    assert find_full_scans(asked) == set()


def test_a_client_without_the_verb_to_look_sees_nothing(tenant: Tenant, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    caller = CallerFactory.create(tenants=[tenant], scopes=("create",))

    assert caller.get().status_code == caller.get(f"{job.id}/").status_code == 403
