"""Benchmarks the console and the background jobs with three years of history, a tenth of it, and a large incident."""

import re
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import timedelta
from functools import partial
from statistics import median
from typing import Any
from unittest.mock import patch
from urllib.parse import parse_qsl, urlsplit

from django.conf import settings
from django.contrib.auth.models import Group
from django.db import connections
from django.db.models import Model
from django.test.utils import override_settings
from django.urls import resolve, reverse

from config import startup
from exports.actions.bulk_action import MAX_EXPORTS
from exports.actions.change_contract import propose_contract
from exports.background.backlogs import get_time_until_due
from exports.conf import QUEUES_BY_ROLE
from exports.database.rewinds import check_for_rewind
from exports.models import (
    ContactField,
    ContactImport,
    Destination,
    ExportJob,
    FormerIdentifiers,
    IdentifierList,
    PrivacyRequest,
    RequestKind,
    Tenant,
)
from exports.models.base import ClockTimestamp
from exports.operations.pruning import apply_retention
from exports.privacy import processing
from exports.privacy.requests import Decisions, record_request
from exports.privacy.subjects import Subject
from exports.queue import sweeper
from exports.states import Status
from exports.support.background_task import BackgroundTask
from reconciliation import polling, recovery
from tests.bench import contacts, datasets, history, stock_admin
from tests.bench.bench import Bench
from tests.bench.crm_file import get_crm_file
from tests.bench.results import Figure, compare, measure_seconds
from tests.support.console.crawler import LIST, Page, list_pages, resolve_url
from tests.support.console.query_plans import CapturedQuery, capture_queries, find_full_scans
from tests.support.contracts import make_contract
from tests.support.factories import ApiTestClientFactory, UserFactory
from tests.support.roles import RoleClient, role, run_as

DUMMY_MAILER = {"BACKEND": "django.core.mail.backends.dummy.EmailBackend"}
SIZE_RATIO = 10
MAX_GROWTH = 2
MAX_LIST_RATIO = 4
"""How many times a list may cost the stock changelist of its table."""
MAX_SUMMARY_RATIO = 7
"""The same for `SUMMARIES`, beside the exports' stock changelist."""
MAX_RESPONSE_MS = 300.0
"""The target of any other page."""
MAX_INCIDENT_RATIO = 10
SUMMARIES = ("index", "attention")
LISTED_MODELS: dict[str | None, type[Model]] = {
    **{f"exports_{model._meta.model_name}_changelist": model for model in stock_admin.MODELS},
    "fields": ContactField,
    "imports": ContactImport,
    "lists": IdentifierList,
    "privacy_requests": PrivacyRequest,
}
"""The table of each list, by the name of its URL."""
SAMPLES = 5
"""How many times each cost is measured at each size."""
FORMER_STATEMENTS_PER_MINUTE = 840
"""What an open overview cost in release 1.2: 70 statements every five seconds."""
USERS = {"a superuser": None, "large tenant": "tenant-1", "dormant tenant": f"tenant-{history.TENANTS}"}
"""Maps each benchmark user to a tenant slug, or to None for the superuser.

The benchmark signs in as each user, because a page's query plans can vary widely from user to user.
"""
OWN_TASKS: dict[str, Callable[[], object]] = {
    "exports.sweep": sweeper.run,
    "reconciliation.recover": recovery.recover,
    "reconciliation.poll_partners": polling.start_poll_cycle,
}
"""The work of the jobs that name no function."""
PAGE_TITLES = {
    "index": "the overview",
    "attention": "the page Needs attention",
    "attention_count": "the count beside Needs attention",
    "audit_log_download": "downloading the audit log",
    "exportjob_download": "downloading all exports",
    "health": "the health page",
}
FILTER_TITLES = {
    "attention": "that need attention",
    "status": "with the status {}",
    "age": "of the last {}",
    "start": "since a date",
    "end": "until a date",
    "tenant": "of one organization",
    "destination": "to one partner",
    "created_by": "started by {}",
    "q": "that match “{}”",
}


@dataclass(slots=True)
class PageTiming:
    """A page's response status and queries, and its response time beside that of a stock changelist.

    Attributes:
        rounds: The seconds that the page took, and those that the changelist took right after it.
    """

    page: Page
    user: str
    status: int
    queries: list[CapturedQuery]
    rounds: list[tuple[float, float]] = field(default_factory=list)

    def summarize(self) -> Figure:
        milliseconds, stock_milliseconds = (1000 * median(seconds) for seconds in zip(*self.rounds, strict=True))
        ratio = median(seconds / stock_seconds for seconds, stock_seconds in self.rounds)
        name = _describe(self.page)
        detail = f"{milliseconds:.0f} ms / {stock_milliseconds:.0f} ms; {self.user}; {len(self.queries)} queries"
        if self.page.name in SUMMARIES:
            return Figure(name, ratio, "times a stock changelist", at_most=MAX_SUMMARY_RATIO, detail=detail)
        if _find_listed_model(self.page):
            return Figure(name, ratio, "times a stock changelist", at_most=MAX_LIST_RATIO, detail=detail)
        return Figure(name, milliseconds, "ms", at_most=MAX_RESPONSE_MS, detail=detail)


class Installation:
    """A database with a history, and the work whose cost is measured in it. `tenant` has the most exports."""

    def __init__(self, bench: Bench, database: str) -> None:
        self.database = database
        roles = (*QUEUES_BY_ROLE, "retention")
        self.aliases = {name: bench.alias(f"{database}_{name}", name, database) for name in roles}
        self.api = self.aliases["api"]
        self.tenant = run_as(self.api, Tenant.objects.get, slug="tenant-1")
        self.clients = {label: self._sign_in(slug) for label, slug in USERS.items()}
        self._objections: list[PrivacyRequest] = []

    def _sign_in(self, slug: str | None) -> RoleClient:
        web_client = RoleClient(self.api)
        with role(self.api):
            user = UserFactory.create(is_superuser=slug is None, tenants=list(Tenant.objects.filter(slug=slug or "")))
            user.groups.set(Group.objects.all())
            web_client.force_login(user)
        return web_client

    def list_main_pages(self) -> dict[str, str]:
        with role(self.api):
            job = ExportJob.objects.filter(tenant=self.tenant, status=Status.COMPLETED).latest("created_at")
            numbers = dict(self.tenant.contacts.values_list("external_id", "id"))

        def contact_url(external_id: int) -> str:
            return reverse("admin:exports_contact_change", args=[numbers[str(external_id)]])

        return {
            "overview": reverse("admin:index"),
            "needs attention": reverse("admin:attention"),
            "exports": LIST,
            "new export": reverse("admin:exports_exportjob_start", query={"destination": str(job.destination_id)}),
            "an export": reverse("admin:exports_exportjob_change", args=[job.id]),
            "partners": reverse("admin:exports_destination_changelist"),
            "a partner": reverse("admin:exports_destination_change", args=[job.destination_id]),
            "schedules": reverse("admin:exports_schedule_changelist"),
            "contacts": reverse("admin:exports_contact_changelist", query={"tenant": str(self.tenant.id)}),
            "a contact in every file": contact_url(history.REGULARS[-1]),
            "a contact in recent files": contact_url(history.NEWCOMERS[-1]),
            "a contact in no file": contact_url(history.CONTACTS[-1]),
            "imports": reverse("admin:imports"),
            "audit log": reverse("admin:audit_log"),
            "health": reverse("admin:health"),
        }

    def open_page(self, user: str, path: str) -> None:
        response = self.clients[user].get(path)
        assert response.status_code == 200, (path, response.status_code)

    def run_job(self, task: BackgroundTask) -> None:
        role_name = next(name for name, queues in QUEUES_BY_ROLE.items() if task.queue in queues)
        work = task.load() if task.function else OWN_TASKS[task.name]
        with role(self.aliases[role_name]):
            work()
            get_time_until_due(task.load_backlogs())

    def handle_objection(self, people: range) -> None:
        """Record the objection of someone who has not objected yet, and send its notices."""
        external_id = str(people[len(self._objections)])
        request = PrivacyRequest(tenant_id=self.tenant.id, kind=RequestKind.OBJECTION, created_by="user:dora")
        with role(self.api):
            contact = self.tenant.contacts.get(external_id=external_id)
            record_request(request, Subject(external_id=external_id), Decisions([contact.id]))
        self._objections.append(request)
        self.process_last_objection()

    def process_last_objection(self) -> None:
        with role(self.aliases["worker"]), patch("exports.privacy.sending.GATHERING", timedelta(0)):
            request = PrivacyRequest.objects.filter(id=self._objections[-1].id)
            request.update(process_at=ClockTimestamp())
            processing.run()
            request.update(process_at=None)  # Its next pass would count towards another measurement.
            assert set(request.values_list("problem", "notices__problem")) == {("", "")}


def run(bench: Bench) -> Iterator[Figure]:
    with (
        override_settings(ALLOWED_HOSTS=["testserver"], MAILERS={"default": DUMMY_MAILER}),
        stock_admin.installed(),
        _install(bench, history.MAX_DAYS // SIZE_RATIO) as young,
        _install(bench, history.MAX_DAYS) as old,
    ):
        startup.freeze_gc()  # as the web process does
        yield from _compare_pages(young, old)
        yield from _compare_jobs(young, old)
        yield from _compare_objections(young, old)
        yield _measure_quiet_overview(old)
        yield from _measure_all_pages(bench, old)
        yield from _measure_incident(bench, old)
        yield _measure_retention(bench, old)


@contextmanager
def _install(bench: Bench, days: int) -> Iterator[Installation]:
    # Both histories must end at about the same time, and pages compare them with the clock, so they are not cached.
    with datasets.create(bench, f"bench_history_{days}", partial(history.fill, days=days)) as database:
        yield Installation(bench, database)


def _compare_cost(
    measure: str, small: Callable[[], None], large: Callable[[], None], at_most: float = MAX_GROWTH
) -> Figure:
    """Do the same work in both installations in turn, so that a change in the machine's speed affects both."""
    small_seconds, large_seconds = [], []
    for _ in range(SAMPLES):
        small_seconds.append(measure_seconds(small))
        large_seconds.append(measure_seconds(large))
    small_ms = 1000 * median(small_seconds)
    large_ms = 1000 * median(large_seconds)
    return Figure(measure, large_ms / small_ms, "x", at_most=at_most, detail=f"{large_ms:.1f} ms / {small_ms:.1f} ms")


def _compare_pages(young: Installation, old: Installation) -> Iterator[Figure]:
    young_paths = young.list_main_pages()
    for name, path in old.list_main_pages().items():
        for user in ("a superuser", "large tenant"):
            in_young = partial(young.open_page, user, young_paths[name])
            yield _compare_cost(f"growth: {name}, {user}", in_young, partial(old.open_page, user, path))


def _compare_jobs(young: Installation, old: Installation) -> Iterator[Figure]:
    for task in settings.BACKGROUND_JOBS:
        if task.queue:
            yield _compare_cost(f"growth: {task.name}", partial(young.run_job, task), partial(old.run_job, task))


def _compare_objections(young: Installation, old: Installation) -> Iterator[Figure]:
    # A notice records every export that had the person, and a regular is in ten times as many.
    cases = (("recent files", history.NEWCOMERS, MAX_GROWTH), ("every file", history.REGULARS, SIZE_RATIO))
    for files, people, at_most in cases:
        measure = f"growth: objection of a person in {files}"
        yield _compare_cost(
            measure, partial(young.handle_objection, people), partial(old.handle_objection, people), at_most
        )
        yield _compare_cost(f"{measure}, later pass", young.process_last_objection, old.process_last_objection)


def _measure_quiet_overview(installation: Installation) -> Figure:
    refresh = partial(installation.clients["dormant tenant"].get, reverse("admin:index"), headers={"X-Refresh": "yes"})
    refresh()  # fills the caches
    with capture_queries(installation.api) as queries:
        page = refresh()
    (seconds,) = re.findall(r'data-interval="(\d+)"', page.text)
    per_minute = len(queries) * 60 / int(seconds)
    detail = f"{len(queries)} every {seconds} s"
    return Figure(
        "statements of a quiet overview", per_minute, "/min", at_most=FORMER_STATEMENTS_PER_MINUTE / 5, detail=detail
    )


def _measure_incident(bench: Bench, quiet: Installation) -> Iterator[Figure]:
    with datasets.create(bench, "bench_incident", history.add_incident, template=quiet.database) as database:
        troubled = Installation(bench, database)
        path = reverse("admin:attention")
        for user in ("a superuser", "large tenant"):
            measure = f"Needs attention with {history.INCIDENT_EXPORTS:,} exports that were not delivered, {user}"
            yield _compare_cost(
                measure,
                partial(quiet.open_page, user, path),
                partial(troubled.open_page, user, path),
                MAX_INCIDENT_RATIO,
            )
        yield _measure_replacement_form(troubled)


def _measure_replacement_form(installation: Installation) -> Figure:
    """Time the form, which has no target but to open. If one of its statements times out, the part fails."""
    web_client = installation.clients["large tenant"]
    partner = run_as(installation.api, Destination.objects.get, name=history.INCIDENT_PARTNER)
    filters = {"destination": partner.id, "status": Status.FAILED}
    path = resolve_url(web_client, Page("replace", f"{LIST}many/?kind=replace&matching=yes", filters))

    began = time.perf_counter()
    response = web_client.get(path)
    seconds = time.perf_counter() - began
    assert response.status_code == 200, response.status_code
    assert f'data-adds="{MAX_EXPORTS - 1}"' in response.text, "All but the first have the people of another."
    return Figure(f"opening Replace for {MAX_EXPORTS:,} of them", seconds, "s")


def _measure_retention(bench: Bench, installation: Installation) -> Figure:
    count = run_as(installation.api, FormerIdentifiers.objects.count)
    run_as(installation.aliases["worker"], check_for_rewind)
    seconds = measure_seconds(run_as, installation.aliases["retention"], apply_retention)
    assert 0 < run_as(installation.api, FormerIdentifiers.objects.count) < count

    contacts.upload(contacts.get_tenant(count), get_crm_file(bench.directory, count, day=0))
    measure = f"retention with {count:,} former identifiers"
    return compare(measure, "x importing as many contacts", [(seconds, contacts.time_import())], at_most=1)


def _measure_all_pages(bench: Bench, installation: Installation) -> Iterator[Figure]:
    """Report each page's cost for its slowest user, and count the queries that scan a whole table."""
    timing: list[PageTiming] = []
    with _redirect_reconciliation(bench, installation.database):
        for user, slug in USERS.items():
            pages = run_as(installation.api, _prepare_pages, slug or "tenant-2")
            timing += [_measure_page(installation, user, page, bench.rounds) for page in pages]
        full_scans = find_full_scans([query for page in timing for query in page.queries])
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


def _prepare_pages(slug: str) -> list[Page]:
    """Add the records that the data set lacks to a tenant, and return its pages."""
    tenant = Tenant.objects.get(slug=slug)
    ApiTestClientFactory.create(tenants=[tenant])
    destination = Destination.objects.filter(tenant=tenant).order_by("name")[0]
    values: dict[str, Any] = {"expected_version": 1, "reason": "agreed by mail", "proposed_by": "user:ann"}
    propose_contract(destination, make_contract(folder="/new"), **values)
    return list_pages(tenant)


def _measure_page(installation: Installation, user: str, page: Page, rounds: int) -> PageTiming:
    """Load a page and a stock changelist in turn: that of the table which it lists, or else that of the exports.

    If a page is reached by submitting a form, both requests are timed and the longer time is recorded.
    """
    web_client = installation.clients[user]
    stock_path = stock_admin.changelist_url(_find_listed_model(page) or ExportJob)
    open_stock_page = partial(installation.open_page, "a superuser", stock_path)

    path = resolve_url(web_client, page)
    with capture_queries(web_client.alias) as queries:
        response = web_client.get(path)
    timing = PageTiming(page, user, response.status_code, queries)
    for _ in range(rounds):
        began = time.perf_counter()
        path = resolve_url(web_client, page)
        arrived = time.perf_counter()
        web_client.get(path)
        seconds = max(arrived - began, time.perf_counter() - arrived)
        timing.rounds.append((seconds, measure_seconds(open_stock_page)))
    return timing


def _find_listed_model(page: Page) -> type[Model] | None:
    return LISTED_MODELS.get(resolve(urlsplit(page.path).path).url_name)


def _describe(page: Page) -> str:
    """Return a page's name for a reader, who knows neither the names of URLs nor their query strings."""
    url = urlsplit(page.path)
    if url.path != LIST:
        return PAGE_TITLES.get(page.name, page.name.replace("_", " "))
    filters = [FILTER_TITLES[name].format(value) for name, value in parse_qsl(url.query)]
    return " ".join(["the list of exports", *filters])


def _summarize(timing: list[PageTiming]) -> Iterator[Figure]:
    by_page: dict[str, list[PageTiming]] = {}
    for each in timing:
        by_page.setdefault(_describe(each.page), []).append(each)
    for found in by_page.values():
        slowest = max((each.summarize() for each in found), key=lambda figure: figure.value)
        statuses = ", ".join(sorted({str(each.status) for each in found}))
        yield replace(slowest, detail=f"{slowest.detail}; status {statuses}")
