"""The reports are limited, audited and safe, and cost the same queries at any size."""

import tracemalloc
from dataclasses import replace
from datetime import timedelta
from functools import partialmethod

import pytest
from django.db import connections
from django.db.migrations.loader import MigrationLoader
from django.db.models import F, QuerySet
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from exports.contracts.versions import forget_contracts
from exports.models import AuditEntry, PrivacyNotice, PrivacyRequest
from exports.privacy import requests
from exports.privacy.scopes import widen_requests
from exports.privacy.subjects import Subject
from tests.support.console.pages import EXPORTS, sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.factories import (
    BatchState,
    ContractFactory,
    DestinationFactory,
    ExportBatchFactory,
    ExportFactory,
    TenantFactory,
)
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.privacy import OFFICER, erase, process_requests, suppress
from tests.support.reports import REPORTS, press, read_rows
from tests.support.roles import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)
PARTNERS, REQUESTS, SENT = f"{REPORTS}partners/", f"{REPORTS}privacy-requests/", f"{EXPORTS}download/"


@pytest.fixture
def auditor(tenant):
    return sign_in_as("Export auditors", tenant)


def test_reports_have_only_the_users_organizations_and_are_audited(auditor, tenant):
    for owner in (tenant, TenantFactory.create()):
        ExportFactory.create(destination=DestinationFactory.create(tenant=owner, name="=1+1"))
        PrivacyRequest.objects.create(tenant=owner, kind="Objection", reference="Ann Adler", created_by=OFFICER)

    reports = [read_rows(auditor.get(url)) for url in (PARTNERS, SENT, REQUESTS)]

    assert [[row["tenant"] for row in rows] for rows in reports] == [[tenant.slug]] * 3
    assert reports[0][0]["partner"] == reports[1][0]["partner"] == "'=1+1"
    assert (reports[0][0]["state"], reports[0][0]["last_file_at"]) == ("No approved contract", "")
    assert "Ann" not in str(reports[2])
    assert "dora" not in str(reports[2])
    assert set(AuditEntry.objects.filter(action="Downloaded a report").values_list("tenant_id", "detail")) == {
        (tenant.id, name) for name in ("partners.csv", "exports.csv", "privacy-requests.csv")
    }
    assert "Downloaded a report" in text_of(auditor.get("/admin/audit-log/", {"category": "reports"}))


def test_export_keeps_the_contract_under_which_it_was_built(auditor, tenant):
    partner = DestinationFactory.create(tenant=tenant, approved=True, terms={"columns": ["email"]})
    ExportFactory.create(destination=partner, completed=True)
    ContractFactory.create(destination=partner, active=True, terms={"columns": ["city"]})
    ExportFactory.create(destination=partner)

    rows = read_rows(auditor.get(SENT))

    assert [(row["columns"], row["contract_version"]) for row in rows] == [("", ""), ("email", "1")]
    assert read_rows(auditor.get(PARTNERS))[0].items() >= {"fields": "City", "contract_version": "2"}.items()


def test_period_includes_both_days_in_the_report_and_over_rest(partner, local_worker):
    shop = LetterShop(partner, local_worker, {})
    for day in ("2025-12-31", "2026-01-01", "2026-12-31", "2027-01-01"):
        PrivacyRequest.objects.create(tenant=shop.tenant, kind="Objection", received_on=day, created_by=OFFICER)
    auditor = shop.sign_in_as("Export auditors")
    page = auditor.get(REPORTS)

    rows = read_rows(press(auditor, page, "Download privacy requests", start="2026-01-01", end="2026-12-31"))
    listed = RoleClient().get(
        "/api/v1/privacy-requests/?received_from=2026-01-01&received_to=2026-12-31", headers=shop.crm.headers
    )

    assert [row["received_on"] for row in rows] == ["2026-01-01", "2026-12-31"]
    assert {each["id"] for each in listed.json()["results"]} == {row["id"] for row in rows}
    for label in ("Download privacy requests", "Download exports"):
        refused = press(auditor, page, label, start="2026-02-01", end="2026-01-01")
        assert "before the start date" in text_of(auditor.get(refused.url) if refused.status_code == 302 else refused)


def read_request(shop, *columns):
    [row] = read_rows(shop.sign_in_as("Export auditors").get(REQUESTS))
    return tuple(row[column] for column in columns)


def pass_days(days):
    age = timedelta(days=days)
    moved = ("received_on", "created_at", "planned_at", "erased_at", "finished_at")
    PrivacyRequest.objects.update(**{name: F(name) - age for name in moved})
    PrivacyNotice.objects.update(created_at=F("created_at") - age, closed_at=F("closed_at") - age)


def test_request_is_late_while_its_notice_is_open_and_stays_late(partner, local_worker):
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)  # It has no address for notices.
    shop.export()
    suppress(shop.tenant, external_id="ann")
    process_requests()
    assert read_request(shop, "finished_on", "in_time", "notices_open") == ("", "", "1")

    pass_days(32)
    assert read_request(shop, "finished_on", "in_time") == ("", "no")

    run_as("api", requests.dismiss_notice, PrivacyNotice.objects.get(), OFFICER, "Told by phone")
    process_requests()
    assert read_request(shop, "finished_on", "in_time", "notices_open", "notices_dismissed") == (
        *(str(timezone.localdate()), "no", "0", "1"),
    )


def test_request_that_is_widened_later_was_still_in_time(partner, local_worker):
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)
    request = suppress(shop.tenant, purposes=["marketing_post"], external_id="ann")
    process_requests()
    pass_days(100)

    run_as("api", widen_requests, shop.tenant.id, [request.id], ["marketing_email"], OFFICER)
    process_requests()

    assert read_request(shop, "finished_on", "in_time") == (str(timezone.localdate() - timedelta(days=100)), "yes")


@pytest.mark.parametrize("is_upgrade", [False, True])
def test_erasure_that_waits_for_a_decision_is_not_finished(partner, local_worker, is_upgrade):
    shop = LetterShop(partner, local_worker, ANN_AND_BOB | {"cy": {"phone": "+44 7400 123456"}})
    waiting = PrivacyRequest(tenant=shop.tenant, kind="Erasure", created_by=OFFICER)
    run_as("api", requests.record_request, waiting, Subject(phone="+44 7400 123456"), None)
    done = erase(shop.tenant, external_id="ann")
    process_requests()
    if is_upgrade:
        PrivacyRequest.objects.update(finished_at=None)
        fill = MigrationLoader(None).get_migration_by_prefix("exports", "0054").operations[1]
        connections["default"].cursor().execute(fill.sql)

    assert PrivacyRequest.objects.get(id=waiting.id).is_waiting_erasure
    assert list(PrivacyRequest.objects.exclude(finished_at=None)) == [done]
    rows = read_rows(shop.sign_in_as("Export auditors").get(REQUESTS))
    assert {row["id"]: row["undecided_matches"] for row in rows} == {str(waiting.id): "1", str(done.id): "0"}


def test_full_disk_gives_a_message_and_no_short_file(auditor, tenant, settings):
    ExportBatchFactory.create(destination=DestinationFactory.create(tenant=tenant), count=500)
    settings.EXPORTS = replace(settings.EXPORTS, temporary_bytes=40_000)

    assert "The report could not be written." in text_of(auditor.get(SENT, follow=True))
    assert read_rows(auditor.get(PARTNERS))  # The space is free again.


def add_years(tenant, years):
    for _ in range(years):
        partner = DestinationFactory.create(tenant=tenant, approved=True)
        ExportBatchFactory.create(destination=partner, state=BatchState.PUBLISHED, count=250)
        added = [PrivacyRequest(tenant=tenant, kind="Objection", created_by=OFFICER) for _ in range(250)]
        PrivacyRequest.objects.bulk_create(added)
        PrivacyNotice.objects.bulk_create(
            PrivacyNotice(request=request, destination=partner, export_ids=[]) for request in added
        )


def measure(auditor, url):
    forget_contracts()
    tracemalloc.start()
    with CaptureQueriesContext(connections["api"]) as queries:
        lines = sum(block.count(b"\n") for block in auditor.get(url).streaming_content)
    _size, peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    # A session is saved once in a while, whatever the page.
    reads = [query for query in queries if "SELECT" in query["sql"] and "session" not in query["sql"]]
    return lines - 1, len(reads), peak


def test_reports_take_the_same_queries_and_memory_for_ten_years_as_for_one(auditor, tenant, monkeypatch):
    monkeypatch.setattr(QuerySet, "iterator", partialmethod(QuerySet.iterator, chunk_size=100))
    auditor.get(REPORTS)
    add_years(tenant, 1)
    one = [measure(auditor, url) for url in (PARTNERS, SENT, REQUESTS)]
    add_years(tenant, 9)
    ten = [measure(auditor, url) for url in (PARTNERS, SENT, REQUESTS)]

    assert [rows for rows, _queries, _peak in ten] == [10, 2_500, 2_500]
    for (_rows, few_queries, small_peak), (_rows, queries, peak) in zip(one, ten, strict=True):
        assert 0 < queries == few_queries
        assert peak < small_peak + 1_000_000
