"""Further cases of the export list's pages, search and filters."""

import re
import uuid

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext

from exports.models import Destination, ExportJob, Membership, OutboxMessage, Tenant
from tests.support import transitions
from tests.support.console.pages import EXPORTS, fields_of, list_export_ids, text_of
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, MembershipFactory, TenantFactory
from tests.support.roles import RoleClient
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def follow(web_client: RoleClient, path: str, rel: str) -> str | None:
    link = re.search(rf'rel="{rel}" href="([^"]+)"', web_client.get(path).content.decode())
    return EXPORTS + link.group(1).replace("&amp;", "&") if link else None


def test_pagination_works_in_both_directions(
    viewer: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.exports.changelist.PAGE_SIZE", 2)
    created = [str(ExportFactory.create(destination=destination, running=number % 2 == 1).id) for number in range(5)]
    ExportFactory.create(destination=destination, completed=True)

    path: str | None = f"{EXPORTS}?status=in_progress"
    found = []
    visited = []
    while path:
        found += list_export_ids(viewer, path)
        visited.append(path)
        path = follow(viewer, path, "next")

    assert found == created[::-1]
    back = follow(viewer, visited[-1], "prev")
    assert back is not None
    assert list_export_ids(viewer, back) == list_export_ids(viewer, visited[1])
    # Changing a filter returns to the first page.
    assert "at" not in fields_of(viewer.get(visited[-1]), "filters")
    assert viewer.get(f"{EXPORTS}?at=nonsense", follow=True).status_code == 400


def test_search_finds_exports_by_the_start_of_their_file_names(viewer: RoleClient, destination: Destination) -> None:
    jobs = [
        ExportFactory.create(destination=each, completed=True)
        for each in (*[destination] * 3, DestinationFactory.create())
    ]
    names = ("Acme_202601.csv", f"Acme_{jobs[1].delivery_key}.csv", "AcmeX202601.csv", "Acme_202602.csv")
    for job, name in zip(jobs, names, strict=True):
        ExportJob.objects.filter(id=job.id).update(expected_file_name=name)

    assert list_export_ids(viewer, q="acme_") == [str(jobs[1].id), str(jobs[0].id)]
    assert list_export_ids(viewer, q="/in/Acme_20260") == [str(jobs[0].id)]
    assert list_export_ids(viewer, q="202601.csv") == []


def test_files_of_the_last_day_count_from_their_sending(viewer: RoleClient, destination: Destination) -> None:
    planned, old = ExportFactory.create_batch(2, destination=destination, completed=True)
    ExportJob.objects.update(created_at="2020-01-31T23:30Z")
    ExportJob.objects.filter(id=old.id).update(delivery_authorized_at="2020-01-31T23:31Z")

    overview = viewer.get("/admin/")

    assert overview.context["delivered"] == 1
    assert "?status=Completed&amp;age=day" in overview.text
    assert list_export_ids(viewer, status="Completed", age="day") == [str(planned.id)]


def test_date_range_is_inclusive_and_uses_the_local_time_zone(viewer: RoleClient, destination: Destination) -> None:
    old = ExportFactory.create(destination=destination)
    ExportFactory.create(destination=destination)
    ExportJob.objects.filter(id=old.id).update(created_at="2020-01-31T23:30Z")

    assert list_export_ids(viewer, start="2020-01-31", end="2020-01-31") == [str(old.id)]
    viewer.cookies["timezone"] = "Europe/Berlin"
    assert list_export_ids(viewer, end="2020-01-31") == []
    assert list_export_ids(viewer, start="2020-02-01", end="2020-02-01") == [str(old.id)]
    assert "before the start date" in text_of(viewer.get(EXPORTS, {"start": "2020-02-02", "end": "2020-02-01"}))


@pytest.mark.parametrize("model_name", ["destination", "tenant"])
def test_export_list_can_be_filtered_by_values_missing_from_the_dropdown(
    viewer: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch, model_name: str
) -> None:
    job = ExportFactory.create(destination=destination)
    first = TenantFactory.create(slug="a-first")
    MembershipFactory.create(user=Membership.objects.get().user, tenant=first)
    ExportFactory.create(destination=DestinationFactory.create(tenant=first, name="a first"))
    monkeypatch.setattr("exports.admin.exports.filter_form.MAX_CHOICES", 1)
    key = destination.id if model_name == "destination" else destination.tenant_id

    page = viewer.get(f"/admin/exports/{model_name}/{key}/change/").content.decode()
    link = re.search(rf'href="({EXPORTS}\?{model_name}=[^"]+)"', page)

    assert link is not None
    assert list_export_ids(viewer, link.group(1)) == [str(job.id)]
    chosen = fields_of(viewer.get(link.group(1)), "filters")[model_name]
    assert chosen == (str(key) if model_name == "destination" else destination.tenant.slug)


@pytest.mark.soak_except("/admin/exports/exportjob/")
@pytest.mark.parametrize("path", [EXPORTS, "/admin/exports/exportattemptevent/", "/admin/exports/outboxmessage/"])
def test_export_event_and_outbox_lists_run_a_fixed_number_of_queries(
    viewer: RoleClient, destination: Destination, path: str
) -> None:
    counts = []
    for more in (1, 9):
        for _ in range(more):
            cancel(ExportFactory.create(destination=destination, running=True))
        viewer.get(path)  # fills the caches
        with CaptureQueriesContext(connections["api"]) as queries:
            viewer.get(path)
        counts.append(len(queries))
        assert not [query["sql"] for query in queries if "COUNT(" in query["sql"]]

    assert counts[0] == counts[1]


def test_search_finds_an_export_by_any_of_its_identifiers(
    viewer: RoleClient, destination: Destination, tenant: Tenant
) -> None:
    ExportFactory.create(destination=destination)
    request_id = uuid.uuid4()
    export = ExportFactory.create(destination=destination, completed=True, web_request_id=str(request_id))
    request = transitions.cancel(export)
    message = OutboxMessage.objects.get(job_id=export.id)
    named = [
        str(export.id),
        export.delivery_key,
        str(export.expected_file_name),
        str(request.id),
        str(message.message_id),
        str(request_id),
    ]
    inside = [f"  {export.id} ", f"/in/{tenant.slug}/{export.expected_file_name!s}", f'"request_id": "{request_id}"']

    for text in (*named, *map(str.upper, named[:3]), *inside):
        assert list_export_ids(viewer, q=text) == [str(export.id)], text
    assert list_export_ids(viewer, q="nothing of the kind") == []
