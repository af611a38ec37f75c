"""The export list: search, filters, pagination and CSV download."""

import csv
import re

import pytest
from django.db import connections

from exports.models import Destination, ExportJob, Tenant
from tests.support import transitions
from tests.support.console.pages import EXPORTS, fields_of, get_choices, list_export_ids, text_of
from tests.support.constants import ALIASES, SHA256
from tests.support.factories import DestinationFactory, ExportBatchFactory, ExportFactory
from tests.support.roles import RoleClient, role

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_search_finds_exports_and_their_replacements_by_delivery_key(
    viewer: RoleClient, destination: Destination
) -> None:
    named = ExportFactory.create(destination=destination, delivery_key="spring-2030").id
    original = ExportFactory.create(destination=destination, failed=True)

    assert (
        list_export_ids(viewer, q="contacts-spring-2030.csv")
        == list_export_ids(viewer, q="spring-2030")
        == [str(named)]
    )
    replacement = ExportFactory.create(original=original)
    assert list_export_ids(viewer, q=original.delivery_key) == [str(replacement.id), str(original.id)]


@pytest.mark.parametrize("second_group", ["0000", "aaaa", "ffff"])
def test_search_finds_an_export_by_its_shortened_name_or_key(
    viewer: RoleClient, destination: Destination, second_group: str
) -> None:
    rest = f"{second_group}-5fff-bfff-ffffffffffff"
    original = ExportFactory.create(destination=destination, delivery_key=f"f2978f8d-{rest}", unknown=True)
    (printed,) = set(re.findall(r"\S+…\.csv", text_of(viewer.get("/admin/attention/"))))
    replacement = ExportFactory.create(original=original)
    ExportFactory.create(destination=destination, delivery_key=f"f2978f8e-{rest}")
    ExportFactory.create(delivery_key=original.delivery_key)

    for text in (printed, f"/in/{printed}.fin", printed.replace("…", "..."), "f2978f8d", " F2978F8D… "):
        assert list_export_ids(viewer, q=text) == [str(replacement.id), str(original.id)], text


def test_search_for_a_date_still_finds_a_name(viewer: RoleClient, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, name="Appeal 20261231")

    assert list_export_ids(viewer, q="20261231") == [str(job.id)]


def test_search_finds_an_export_by_a_file_name_without_the_delivery_key(
    viewer: RoleClient, destination: Destination
) -> None:
    jobs = [ExportFactory.create(destination=destination, completed=True) for _ in range(2)]
    for number, job in enumerate(jobs):
        ExportJob.objects.filter(id=job.id).update(expected_file_name=f"acme_20260131_{number}.csv")

    assert list_export_ids(viewer, q=" /in/acme_20260131_1.csv") == [str(jobs[1].id)]


def test_filters_return_only_matching_exports(viewer: RoleClient, destination: Destination, tenant: Tenant) -> None:
    waiting = ExportFactory.create(destination=destination)
    started = ExportFactory.create(
        destination=DestinationFactory.create(tenant=tenant), running=True, created_by="user:ann"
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
            assert list_export_ids(viewer, **{name: value}) == ([job_id] if job_id else []), (name, value)
    assert len(list_export_ids(viewer, status="", created_by="", age="", attention="", q="")) == 2
    page = viewer.get(EXPORTS, {"status": "Failed"})
    assert "Nothing matches." in text_of(page)
    assert fields_of(page, "filters")["status"] == "Failed"
    assert get_choices(page, "destination", "filters").count(str(destination.id)) == 1


def test_csv_download_is_refused_if_it_exceeds_the_row_limit(
    viewer: RoleClient, tenant: Tenant, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.exports.report.MAX_DOWNLOAD_ROWS", 1)
    partner = DestinationFactory.create(tenant=tenant, name="=1+1")
    job = ExportFactory.create(destination=partner, completed=True)
    ExportFactory.create(destination=partner)
    ExportFactory.create(destination=DestinationFactory.create(), completed=True)

    (row,) = csv.DictReader(viewer.get(f"{EXPORTS}download/?status=Completed").getvalue().decode().splitlines())

    assert row.items() >= {"id": str(job.id), "partner": "'=1+1", "rows": "1", "sha256": SHA256.hex()}.items()
    assert "Choose a shorter date range." in text_of(viewer.get(f"{EXPORTS}download/", follow=True))


def test_csv_download_survives_a_change_of_connection(viewer: RoleClient, tenant: Tenant) -> None:
    """The web server produces each block of a long response in whichever thread is free."""
    ExportBatchFactory.create(destination=DestinationFactory.create(tenant=tenant), count=2_001)
    blocks = viewer.get(f"{EXPORTS}download/").streaming_content

    with role("api"):
        start = next(blocks) + next(blocks)
        connections["api"].close()

        assert (start + b"".join(blocks)).count(b"\n") == 1 + 2_001


def test_export_list_shows_the_status_of_each_export(viewer: RoleClient, destination: Destination) -> None:
    transitions.cancel(ExportFactory.create(destination=destination, running=True))
    ExportFactory.create(destination=destination, rejected=True, rejection_reason="The organization is not active.")
    sent = ExportFactory.create(destination=destination, completed=True)

    text = text_of(viewer.get(EXPORTS))

    assert "All In progress 1 Outcome unknown Failed 1 Delivered Cancelled" in text
    assert f"{destination.name} ● Delivered contacts-{sent.delivery_key[:8]}….csv 1 now" in text
    assert f"{destination.name} ✕ Rejected The organization is not active." in text
    assert f"{destination.name} ◔ Stopping By ann: “wrong list”" in text


@pytest.mark.parametrize("path", [EXPORTS, "/admin/attention/"])
def test_page_refreshes_rarely_unless_an_own_export_is_in_progress(
    viewer: RoleClient, destination: Destination, path: str
) -> None:
    ExportFactory.create()  # of another tenant
    assert 'data-interval="30"' in viewer.get(path).text

    ExportFactory.create(destination=destination)

    assert "data-interval" not in viewer.get(path).text
