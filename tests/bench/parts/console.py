"""Benchmarks the response times of all console pages against a database with two million exports."""

import json
import time
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import psycopg
from django.contrib import admin
from django.contrib.auth.models import Group
from django.db import connections
from django.test.utils import override_settings

from config import startup
from exports.actions.change_contract import propose_contract
from exports.contracts.columns import derive_columns
from exports.delivery import evidence
from exports.models import Destination, Tenant
from exports.models.contacts import create_default_fields
from tests.bench import datasets
from tests.bench.bench import Bench
from tests.bench.results import Figure, percentile
from tests.support.console.crawler import Page, list_pages, resolve_url
from tests.support.console.query_plans import CapturedQuery, capture_queries, find_full_scans
from tests.support.contracts import make_contract
from tests.support.factories import ApiTestClientFactory, ContactFactory, UserFactory
from tests.support.roles import RoleClient, role, run_as

MAX_P95_MS = 300.0
MIN_ERROR_STATUS = 400
"""The lowest HTTP error status. If a page returns an error, the benchmark does not request it again."""
SAMPLES = 20
"""How many times the benchmark requests each page as each user."""
SIZE_FACTOR = 2
"""The console benchmark creates `SIZE_FACTOR` times as many exports as `--jobs` specifies."""
TENANTS = 20
SECONDARY_INDEXES = """
    SELECT 'DROP INDEX ' || indexrelid::regclass, pg_get_indexdef(indexrelid)
    FROM pg_index JOIN pg_class ON pg_class.oid = indrelid
    WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND NOT relispartition
      AND indexrelid NOT IN (SELECT conindid FROM pg_constraint)"""
HISTORY = Path(__file__).with_name("history.sql")
USERS = {"a superuser": None, "medium tenant": "tenant-7", "dormant tenant": "tenant-20"}
"""Maps each benchmark user to a tenant slug, or to None for the superuser.

The benchmark signs in as each user, because a page's query plans can vary widely from user to user.
"""


@dataclass(slots=True)
class PageTiming:
    """A page's response status, queries and response times."""

    page: Page
    status: int
    queries: list[CapturedQuery]
    milliseconds: list[float] = field(default_factory=list)


def run(bench: Bench) -> Iterator[Figure]:
    """Benchmark the console pages, and count the queries that scan a whole table.

    For each page, calculate each user's 95th-percentile response time, and report the highest.
    """
    admin.autodiscover()  # the console is not loaded in a worker process
    jobs = SIZE_FACTOR * bench.sizes.finished_jobs
    template = datasets.get_or_create(bench, f"bench_console_{jobs}", lambda _, owner: fill(owner, jobs))
    with datasets.copy_of(bench, template) as database:
        alias = bench.alias("console", "api", database)
        routed = override_settings(ALLOWED_HOSTS=["testserver"])
        with _redirect_reconciliation(bench, database), routed:
            timing = [
                (user_label, page) for user_label, slug in USERS.items() for page in _measure_as_user(alias, slug)
            ]
            full_scans = find_full_scans([query for _, page in timing for query in page.queries])
        connections[alias].close()
    yield from _summarize(timing)
    for query in sorted(full_scans):
        bench.report(query[:500])
    yield Figure("queries with a full table scan", len(full_scans), "", at_most=0)


@contextmanager
def _redirect_reconciliation(bench: Bench, database: str) -> Iterator[None]:
    """Temporarily point the `reconciliation` database alias at the benchmark database."""
    before = connections.databases["reconciliation"]
    connections["reconciliation"].close()
    del connections["reconciliation"]
    bench.alias("reconciliation", "reconciliation", database)
    try:
        yield
    finally:
        connections["reconciliation"].close()
        del connections["reconciliation"]
        connections.databases["reconciliation"] = before


def _measure_as_user(alias: str, slug: str | None) -> list[PageTiming]:
    """Measure every console page as a member of the tenant `slug`. If `slug` is None, use a superuser."""
    web_client = RoleClient(alias)
    with role(alias):
        tenant = Tenant.objects.get(slug=slug or "tenant-1")
        user = UserFactory.create(is_superuser=True) if slug is None else UserFactory.create(tenants=[tenant])
        user.groups.set(Group.objects.all())
        # Add the records that the data set lacks.
        ApiTestClientFactory.create(tenants=[tenant])
        create_default_fields(instance=tenant, created=True, using=alias)
        ContactFactory.create(tenant=tenant, external_id=f"C-{tenant.slug}")
        destination = Destination.objects.filter(tenant=tenant).order_by("name")[0]
        values: dict[str, Any] = {"expected_version": 1, "reason": "agreed by mail", "proposed_by": "user:ann"}
        run_as(alias, propose_contract, destination, make_contract(folder="/new"), **values)
        pages = list_pages(tenant)
        web_client.force_login(user)
    startup.freeze_gc()  # as the web process does
    return list(_measure_pages(web_client, pages, SAMPLES))


def _measure_pages(web_client: RoleClient, pages: list[Page], times: int) -> Iterator[PageTiming]:
    """Load each page, and record its database queries and response times.

    If a page is reached by submitting a form, both requests are timed and the longer time is recorded.
    """
    for page in pages:
        path = resolve_url(web_client, page)
        with capture_queries(web_client.alias) as queries:
            response = web_client.get(path)
        timing = PageTiming(page, response.status_code, queries)
        for _ in range(times if response.status_code < MIN_ERROR_STATUS else 1):
            began = time.perf_counter()
            path = resolve_url(web_client, page)
            arrived = time.perf_counter()
            web_client.get(path)
            timing.milliseconds.append(max(arrived - began, time.perf_counter() - arrived) * 1000)
        yield timing


def _summarize(timing: list[tuple[str, PageTiming]]) -> Iterator[Figure]:
    by_page: dict[str, list[tuple[float, str, PageTiming]]] = {}
    for user_label, each in timing:
        by_page.setdefault(each.page.name, []).append((percentile(each.milliseconds, 95), user_label, each))
    for name, found in by_page.items():
        slowest, user_label, each = max(found, key=lambda one: one[0])
        statuses = ", ".join(sorted({str(one.status) for _, _, one in found}))
        detail = f"{user_label}; {len(each.queries)} queries; status {statuses}"
        yield Figure(name, slowest, "ms", at_most=MAX_P95_MS, detail=detail)


def fill(owner: psycopg.Connection, jobs: int) -> None:
    """Fill an empty, migrated database with exports and events. The connection must have triggers disabled."""
    present = evidence.StatResult(found=evidence.Found.PRESENT, size=100_000, sha256="ab" * 32)
    absent = evidence.StatResult(found=evidence.Found.ABSENT)
    before = evidence.FileToPublish(temporary=".temporary", final="contacts.csv", before=absent)
    after = evidence.PublishedFile(
        final="contacts.csv", response=evidence.ServerResponse(reply=evidence.Reply.ACCEPTED), after=present
    )
    late_statement = evidence.PartnerStatement(
        received=True,
        reference="ticket 7",
        observed_by="user:olga",
        observed_at=datetime(2026, 1, 1, tzinfo=UTC),
        note="received",
    )
    values = {
        "jobs": jobs,
        "tenants": TENANTS,
        "queued": jobs // 40,
        "contract": json.dumps(derive_columns(make_contract(credential_id=uuid.UUID(int=0))), default=str),
        "sent": evidence.encode(evidence.AboutToPublish(files=(before,))),
        "answered": evidence.encode(evidence.Published(files=(after,))),
        "looked": evidence.encode(evidence.LaterCheck(files={"contacts.csv": present}, observed_by="recovery")),
        "late": evidence.encode(late_statement),
    }
    with _defer_indexes(owner):
        for text in HISTORY.read_text(encoding="utf-8").split(";\n"):
            if text.strip():
                owner.execute(text.encode(), values)


@contextmanager
def _defer_indexes(owner: psycopg.Connection) -> Iterator[None]:
    """Drop the secondary indexes, and recreate them after the `with` block. This speeds up a bulk load."""
    owner.execute("SET maintenance_work_mem = '512MB'")
    indexes = owner.execute(SECONDARY_INDEXES).fetchall()
    for drop, _create in indexes:
        owner.execute(drop)
    yield
    for _drop, create in indexes:
        owner.execute(create)
