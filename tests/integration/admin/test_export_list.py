"""The list of exports: found by whatever is pasted, filtered, paged, and never counted."""

import csv
import re
import uuid

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext
from structlog.contextvars import bound_contextvars

from exports.models import Destination, ExportJob, Membership, OutboxMessage, Tenant
from tests.support import transitions
from tests.support.console.pages import EXPORTS, fields_of, listed, offered, text_of
from tests.support.constants import ALIASES, SHA256
from tests.support.factories import DestinationFactory, ExportFactory, TenantFactory
from tests.support.routing import RoleClient
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def follow(browser: RoleClient, path: str, rel: str) -> str | None:
    link = re.search(rf'rel="{rel}" href="([^"]+)"', browser.get(path).content.decode())
    return EXPORTS + link.group(1).replace("&amp;", "&") if link else None


def test_pages_lead_from_the_newest_to_the_oldest_and_back(
    viewer: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.exports.changelist.PAGE_SIZE", 2)
    made = [
        str(
            (
                ExportFactory.create(destination=destination, running=True)
                if number % 2
                else ExportFactory.create(destination=destination)
            ).id
        )
        for number in range(5)
    ]
    ExportFactory.create(destination=destination, completed=True)

    path: str | None = f"{EXPORTS}?status=in_progress"
    found, visited = [], []
    while path:
        found += listed(viewer, path)
        visited.append(path)
        path = follow(viewer, path, "next")

    assert found == made[::-1]
    back = follow(viewer, visited[-1], "prev")
    assert back is not None
    assert listed(viewer, back) == listed(viewer, visited[1])
    # Another choice begins at the first page again.
    assert "at" not in fields_of(viewer.get(visited[-1]), "filters")
    assert viewer.get(f"{EXPORTS}?at=nonsense", follow=True).status_code == 400


def test_whatever_is_pasted_finds_its_export_and_only_that(
    viewer: RoleClient, destination: Destination, tenant: Tenant
) -> None:
    ExportFactory.create(destination=destination)
    asked = uuid.uuid4()
    with bound_contextvars(request_id=str(asked)):
        export = ExportFactory.create(destination=destination, completed=True)
    request, message = transitions.cancel(export), OutboxMessage.objects.get(job_id=export.id)
    named = [
        str(export.id),
        export.delivery_key,
        str(export.expected_file_name),
        str(request.id),
        str(message.message_id),
        str(asked),
    ]
    inside = [f"  {export.id} ", f"/in/{tenant.slug}/{export.expected_file_name!s}", f'"request_id": "{asked}"']

    for text in (*named, *map(str.upper, named[:3]), *inside):
        assert listed(viewer, q=text) == [str(export.id)], text
    assert listed(viewer, q="nothing of the kind") == []


def test_a_key_that_is_no_uuid_and_a_replacement_are_found_too(
    viewer: RoleClient, destination: Destination, tenant: Tenant
) -> None:
    named = uuid.uuid4()
    create = ExportJob.objects.db_manager("api").create_export
    create(
        job_id=named,
        tenant_id=tenant.id,
        destination_id=destination.id,
        delivery_key="spring-2030",
        created_by="client:crm",
    )
    original = ExportFactory.create(destination=destination, failed=True)

    assert listed(viewer, q="contacts-spring-2030.csv") == listed(viewer, q="spring-2030") == [str(named)]
    replacement = ExportFactory.create(original=original)
    assert listed(viewer, q=original.delivery_key) == [str(replacement.id), str(original.id)]


def test_an_export_is_found_by_a_name_with_a_date(viewer: RoleClient, destination: Destination) -> None:
    jobs = [ExportFactory.create(destination=destination, completed=True) for _ in range(2)]
    for number, job in enumerate(jobs):
        ExportJob.objects.filter(id=job.id).update(expected_file_name=f"acme_20260131_{number}.csv")

    assert listed(viewer, q=" /in/acme_20260131_1.csv") == [str(jobs[1].id)]


def test_filters_keep_what_they_name(viewer: RoleClient, destination: Destination, tenant: Tenant) -> None:
    waiting, started = (
        ExportFactory.create(destination=destination),
        ExportFactory.create(destination=DestinationFactory.create(tenant=tenant), running=True, created_by="user:ann"),
    )
    kept: dict[str, list[tuple[str, str]]] = {
        str(waiting.id): [
            ("status", "Queued"),
            ("q", destination.name[2:].upper()),
            ("created_by", "crm"),
            ("destination", str(destination.id)),
        ],
        str(started.id): [("status", "Running"), ("created_by", " ann "), ("created_by", "user:ann")],
        "": [("created_by", "an"), ("destination", "x"), ("status", "x"), ("age", "x"), ("attention", "x")],
    }

    for job_id, filters in kept.items():
        for name, value in filters:
            assert listed(viewer, **{name: value}) == ([job_id] if job_id else []), (name, value)
    assert len(listed(viewer, status="", created_by="", age="", attention="", q="")) == 2
    page = viewer.get(EXPORTS, {"status": "Failed"})
    assert "Nothing matches." in text_of(page)
    assert fields_of(page, "filters")["status"] == "Failed"
    assert offered(page, "destination", "filters").count(str(destination.id)) == 1


def test_date_range_is_inclusive_in_the_users_time_zone(viewer: RoleClient, destination: Destination) -> None:
    old, new = ExportFactory.create(destination=destination), ExportFactory.create(destination=destination)
    ExportJob.objects.filter(id=old.id).update(created_at="2020-01-31T23:30Z")

    assert listed(viewer, age="day") == [str(new.id)]
    assert listed(viewer, start="2020-01-31", end="2020-01-31") == [str(old.id)]
    viewer.cookies["timezone"] = "Europe/Berlin"
    assert listed(viewer, end="2020-01-31") == []
    assert listed(viewer, start="2020-02-01", end="2020-02-01") == [str(old.id)]
    assert "before the start date" in text_of(viewer.get(EXPORTS, {"start": "2020-02-02", "end": "2020-02-01"}))


def test_download_has_all_matching_exports_or_is_refused(
    viewer: RoleClient, tenant: Tenant, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.exports.changelist.MAX_DOWNLOAD_ROWS", 1)
    partner = DestinationFactory.create(tenant=tenant, name="=1+1")
    job = ExportFactory.create(destination=partner, completed=True)
    (
        ExportFactory.create(destination=partner),
        ExportFactory.create(destination=DestinationFactory.create(), completed=True),
    )

    (row,) = csv.DictReader(viewer.get(f"{EXPORTS}download/?status=Completed").getvalue().decode().splitlines())

    assert row.items() >= {"id": str(job.id), "partner": "'=1+1", "rows": "1", "sha256": SHA256.hex()}.items()
    assert "Choose a shorter date range." in text_of(viewer.get(f"{EXPORTS}download/", follow=True))


@pytest.mark.parametrize("whose", ["destination", "tenant"])
def test_the_exports_of_what_no_filter_offers_are_listed_from_its_own_page(
    viewer: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch, whose: str
) -> None:
    job, first = ExportFactory.create(destination=destination), TenantFactory.create(slug="a-first")
    Membership.objects.create(user=Membership.objects.get().user, tenant=first)
    ExportFactory.create(destination=DestinationFactory.create(tenant=first, name="a first"))
    monkeypatch.setattr("exports.admin.exports.filter_form.MAX_CHOICES", 1)
    key = destination.id if whose == "destination" else destination.tenant_id

    page = viewer.get(f"/admin/exports/{whose}/{key}/change/").content.decode()
    link = re.search(rf'href="({EXPORTS}\?{whose}=[^"]+)"', page)

    assert link is not None
    assert listed(viewer, link.group(1)) == [str(job.id)]
    chosen = fields_of(viewer.get(link.group(1)), "filters")[whose]
    assert chosen == (str(key) if whose == "destination" else destination.tenant.slug)


def test_rows_show_a_badge_and_the_file_or_reason(viewer: RoleClient, destination: Destination) -> None:
    transitions.cancel(ExportFactory.create(destination=destination, running=True))
    ExportFactory.create(destination=destination, rejected=True, rejection_reason="The tenant is not active.")
    sent = ExportFactory.create(destination=destination, completed=True)

    text = text_of(viewer.get(EXPORTS))

    assert "All In progress 1 Outcome unknown Failed 1 Delivered Cancelled" in text
    assert f"Delivered {destination.name} {sent.expected_file_name} 1 now" in text
    assert f"Not allowed {destination.name} The tenant is not active." in text
    assert f"Stopping {destination.name} By ann: wrong list" in text


@pytest.mark.parametrize("path", [EXPORTS, "/admin/exports/exportattemptevent/", "/admin/exports/outboxmessage/"])
def test_a_list_counts_nothing_and_asks_no_more_for_more_rows(
    viewer: RoleClient, destination: Destination, path: str
) -> None:
    counts = []
    viewer.get(path)
    for more in (1, 9):
        for _ in range(more):
            cancel(ExportFactory.create(destination=destination, running=True))
        with CaptureQueriesContext(connections["api"]) as asked:
            viewer.get(path)
        counts.append(len(asked))
        assert not [query["sql"] for query in asked if "COUNT(" in query["sql"]]

    assert counts[0] == counts[1]
