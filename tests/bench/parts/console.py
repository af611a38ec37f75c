"""The console over two million exports with their events: every page within 300 ms, and no large table read whole."""

import re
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
from exports.delivery.verdicts import evidence as seen
from exports.models import Destination, Tenant
from exports.models.contacts import create_default_fields
from exports.sql import strip_header
from tests.bench import datasets
from tests.bench.bench import Bench
from tests.bench.results import Figure, percentile
from tests.support.console.crawler import Page, list_pages, resolve_url
from tests.support.console.query_plans import CapturedQuery, capture_queries, find_full_scans
from tests.support.contracts import make_contract
from tests.support.factories import CallerFactory, ContactFactory, UserFactory
from tests.support.routing import RoleClient, role, run_as

MUST_MS = 300.0
CLOSED = 400
"""A page that does not open to this person is no page of theirs; once is enough to see that it stays closed."""
TIMES = 20
"""So often each page is opened by each person; the 95th percentile is the second slowest of them."""
JOBS_OF_EACH = 2
"""So many times the size that the run was told: two million by default."""
TENANTS = 20
HISTORY = Path(__file__).with_name("history.sql")
PEOPLE = {"a superuser": None, "a member of a middling tenant": "tenant-7", "a member of a dormant one": "tenant-20"}
"""Who opens the pages, and their tenant: what a page costs differs most between these."""


@dataclass(slots=True)
class Opened:
    """What opening one page again and again gave: milliseconds each, and the queries of one time."""

    page: Page
    status: int
    queries: list[CapturedQuery]
    milliseconds: list[float] = field(default_factory=list)


def run(bench: Bench) -> Iterator[Figure]:
    """Yield the slowest person's 95th percentile of each page, and how many queries read a large table whole."""
    admin.autodiscover()  # this process began as a worker, which has no console
    jobs = JOBS_OF_EACH * bench.sizes.finished_jobs
    kept = datasets.get_or_create(bench, f"bench_console_{jobs}", lambda _, owner: fill(owner, jobs))
    with datasets.copy_of(bench, kept) as database:
        alias = bench.alias("console", "api", database)
        routed = override_settings(ALLOWED_HOSTS=["testserver"])
        with _lead_reconciliation_to(bench, database), routed:
            opened = [(who, each) for who, slug in PEOPLE.items() for each in _open_pages(alias, slug)]
            whole = find_full_scans([question for _, each in opened for question in each.queries])
        connections[alias].close()
    yield from _compare(opened)
    for question in sorted(whole):
        bench.report(question[:500])
    yield Figure("queries that read a large table whole", len(whole), "", at_most=0)


@contextmanager
def _lead_reconciliation_to(bench: Bench, database: str) -> Iterator[None]:
    """Let the screens of reconciliation staff, which read under a login of their own, read this data set."""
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


def _open_pages(alias: str, slug: str | None) -> list[Opened]:
    """Open every page as one person: a superuser, or a member of one tenant."""
    browser = RoleClient(alias)
    with role(alias):
        tenant = Tenant.objects.get(slug=slug or "tenant-1")
        person = UserFactory.create(is_superuser=True) if slug is None else UserFactory.create(tenants=[tenant])
        person.groups.set(Group.objects.all())
        # What the data set has none of: a client with its token, a contact, a contract that waits for a decision.
        CallerFactory.create(tenants=[tenant])
        create_default_fields(instance=tenant, created=True, using=alias)
        ContactFactory.create(tenant=tenant, external_id=f"C-{tenant.slug}")
        destination = Destination.objects.filter(tenant=tenant).order_by("name")[0]
        values: dict[str, Any] = {"expected_version": 1, "reason": "agreed by mail", "proposed_by": "user:ann"}
        run_as(alias, propose_contract, destination, make_contract(folder="/new"), **values)
        pages = list_pages(tenant)
        browser.force_login(person)
    startup.freeze_gc()  # as the web process does
    return list(_walk(browser, pages, TIMES))


def _walk(browser: RoleClient, pages: list[Page], times: int) -> Iterator[Opened]:
    """Open each page once to see its queries, and then so many times with a clock.

    Of a page behind a form, the slower of the two requests counts.
    """
    for page in pages:
        path = resolve_url(browser, page)
        with capture_queries(browser.alias) as asked:
            answer = browser.get(path)
        opened = Opened(page, answer.status_code, asked)
        for _ in range(times if answer.status_code < CLOSED else 1):
            began = time.perf_counter()
            path = resolve_url(browser, page)
            arrived = time.perf_counter()
            browser.get(path)
            opened.milliseconds.append(max(arrived - began, time.perf_counter() - arrived) * 1000)
        yield opened


def _compare(opened: list[tuple[str, Opened]]) -> Iterator[Figure]:
    by_page: dict[str, list[tuple[float, str, Opened]]] = {}
    for who, each in opened:
        by_page.setdefault(each.page.name, []).append((percentile(each.milliseconds, 95), who, each))
    for name, found in by_page.items():
        slowest, who, each = max(found, key=lambda one: one[0])
        statuses = ", ".join(sorted({str(one.status) for _, _, one in found}))
        detail = f"{who}; {len(each.queries)} queries; answers {statuses}"
        yield Figure(name, slowest, "ms", at_most=MUST_MS, detail=detail)


def fill(owner: psycopg.Connection, jobs: int) -> None:
    """Fill an empty, migrated database with exports and their events, on a session without triggers."""
    there = seen.StatResult(found=seen.Found.PRESENT, size=100_000, sha256="ab" * 32)
    absent = seen.StatResult(found=seen.Found.ABSENT)
    before = seen.FileToPublish(temporary=".temporary", final="contacts.csv", before=absent)
    after = seen.PublishedFile(
        final="contacts.csv", response=seen.ServerResponse(reply=seen.Reply.ACCEPTED), after=there
    )
    statement = seen.PartnerStatement(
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
        "terms": make_contract(credential_id=uuid.UUID(int=0)).model_dump_json(),
        "sent": seen.encode(seen.AboutToPublish(files=(before,))),
        "answered": seen.encode(seen.Published(files=(after,))),
        "looked": seen.encode(seen.LaterCheck(files={"contacts.csv": there}, observed_by="recovery")),
        "late": seen.encode(statement),
    }
    for text in re.split(r";\n", strip_header(HISTORY.read_text(encoding="utf-8"))):
        if text.strip():
            owner.execute(text.encode(), values)
