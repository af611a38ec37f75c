"""Benchmarks what privacy requests and a list cost: builds and daily imports with and without them, and recording one.

A tenth of the contacts object. The list has as many phone numbers as there are contacts, and a tenth of the contacts
are on it. A second list has the names and addresses of another tenth. Afterwards all are removed,
so that other parts can reuse the contacts.
"""

import time
from collections.abc import Iterator
from concurrent.futures import Executor
from functools import partial
from io import BytesIO
from itertools import islice
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

from exports.contacts.matching.links import BATCH_SIZE
from exports.files.builder import build
from exports.imports.runner import import_file
from exports.models import Contact, ContactImport, ImportMode, ImportTarget, PrivacyRequest, RequestKind, Tenant
from exports.privacy.requests import record_objections, record_request
from exports.privacy.subjects import Subject
from exports.support.stop_signal import StopSignal
from tests.bench.bench import Bench
from tests.bench.contacts import load_contacts, time_import, upload, vacuum
from tests.bench.crm_file import EXPORTED, get_crm_file
from tests.bench.results import Figure, compare, measure_seconds
from tests.support.contracts import make_contract
from tests.support.factories import ListFactory
from tests.support.lists import not_on
from tests.support.roles import run_as

OBJECTOR_STEP = 10
REGISTER = "Do not call"
RETURNS = "Returned mail"
SAMPLED_CONTACTS = 5
MAX_BUILD_RATIO = 2
MAX_POSTAL_BUILD_RATIO = 2.5
MIN_ROW_SHARE = 0.99
MAX_IMPORT_RATIO = 1.3
MAX_RECORDING_SECONDS = 2


def run(bench: Bench) -> Iterator[Figure]:
    count = bench.sizes.contacts
    tenant = load_contacts(bench, count)
    _remove_requests(bench)
    with bench.start_child() as worker:
        upload(tenant, get_crm_file(bench.directory, count, day=0))  # an earlier part may have imported the other day
        worker.submit(time_import).result()
        plain_builds, plain_imports = _time_daily_work(bench, tenant, worker, [], rows=count)
        try:
            objectors = range(0, count, OBJECTOR_STEP)
            seconds = measure_seconds(_record_objections, tenant, objectors)
            list_seconds = _import_register(tenant, count)
            postal_seconds = measure_seconds(_import_returns, tenant, get_crm_file(bench.directory, count, day=0))
            with bench.session() as admin:
                admin.execute("VACUUM ANALYZE privacy_requests, privacy_identifiers, privacy_links")
                admin.execute("VACUUM ANALYZE list_entries, list_matches")
            builds, imports = _time_daily_work(
                bench, tenant, worker, [not_on(REGISTER)], rows=count - 2 * len(objectors)
            )
            filters = [not_on(RETURNS, "name_postal")]
            postal_builds = _time_builds(bench, tenant, worker, filters, rows=count - 2 * len(objectors))
            unfiltered_builds = _time_builds(bench, tenant, worker, [], rows=count - len(objectors))
            recordings = list(_time_recordings(tenant, count))
        finally:
            _remove_requests(bench)
    with_requests = f"with {len(objectors):,} requests and a list of {count:,} numbers"
    rounds = list(zip(unfiltered_builds, plain_builds, strict=True))
    yield compare(f"build with {len(objectors):,} requests", "times as long", rounds, at_most=MAX_BUILD_RATIO)
    rounds = list(zip(builds, plain_builds, strict=True))
    yield compare(f"build {with_requests}", "times as long", rounds, at_most=MAX_BUILD_RATIO)
    rounds = list(zip(postal_builds, plain_builds, strict=True))
    title = f"build with those requests and a list of {len(objectors):,} names and addresses"
    yield compare(title, "times as long", rounds, at_most=MAX_POSTAL_BUILD_RATIO)
    rounds = list(zip(imports, plain_imports, strict=True))
    yield compare(f"daily import {with_requests}", "times as long", rounds, at_most=MAX_IMPORT_RATIO)
    yield Figure("recording a request, slowest", max(recordings), "s", at_most=MAX_RECORDING_SECONDS)
    yield Figure("recording objections in batches", len(objectors) / seconds, "per second", detail=f"{seconds:.1f} s")
    yield Figure("importing a list", count / list_seconds, "numbers per second", detail=f"{list_seconds:.1f} s")
    yield Figure("importing and matching the list of names and addresses", postal_seconds, "s")


def _import_register(tenant: Tenant, count: int) -> float:
    """Import `count` numbers, including those of the contacts that follow the objectors, and return the seconds."""
    lines = (f"{'030' if n % OBJECTOR_STEP == 1 else '040'} {20_000_000 + n}\n" for n in range(count))
    file = BytesIO("".join(lines).encode())
    register = ListFactory.create(tenant=tenant, name=REGISTER)
    options: dict[str, Any] = {"target": ImportTarget.LIST, "target_list": register, "mode": ImportMode.FULL}
    start = time.monotonic()
    record = run_as("api", partial(import_file, tenant.id, file, created_by="bench", **options))
    assert record.added == count, record.detail
    return time.monotonic() - start


def _import_returns(tenant: Tenant, contacts: Path) -> None:
    """Import the names and addresses of the contacts that follow the objectors."""
    with contacts.open("rb") as file:
        lines = [next(file), *islice(file, 1, None, OBJECTOR_STEP)]
    returns = ListFactory.create(tenant=tenant, name=RETURNS, kind="name_postal")
    options: dict[str, Any] = {"target": ImportTarget.LIST, "target_list": returns, "mode": ImportMode.FULL}
    record = run_as("api", partial(import_file, tenant.id, BytesIO(b"".join(lines)), created_by="bench", **options))
    assert record.added == len(lines) - 1, record.detail


def _time_daily_work(
    bench: Bench, tenant: Tenant, worker: Executor, filters: list[Any], rows: int
) -> tuple[list[float], list[float]]:
    """Return the seconds that each round's build took, and the mean of its two imports, to day 1 and back."""
    builds = []
    imports = []
    for _ in range(bench.rounds):
        vacuum(bench)
        builds.append(worker.submit(_time_build, tenant.id, filters, rows).result())
        seconds = 0.0
        for day in (1, 0):
            upload(tenant, get_crm_file(bench.directory, bench.sizes.contacts, day))
            seconds += worker.submit(time_import).result()
            assert ContactImport.objects.latest("created_at").changed == bench.sizes.contacts // 100
        imports.append(seconds / 2)
    return builds, imports


def _time_builds(bench: Bench, tenant: Tenant, worker: Executor, filters: list[Any], rows: int) -> list[float]:
    builds = []
    for _ in range(bench.rounds):
        vacuum(bench)  # as before every other build
        builds.append(worker.submit(_time_build, tenant.id, filters, rows).result())
    return builds


def _time_build(tenant_id: UUID, filters: list[Any], rows: int) -> float:
    start = time.monotonic()
    file = run_as(
        "worker", build, uuid4(), uuid4(), tenant_id, make_contract(columns=EXPORTED, filters=filters), StopSignal()
    )
    seconds = time.monotonic() - start
    file.delete()
    # A few others are near matches.
    assert MIN_ROW_SHARE * rows <= file.rows <= rows, f"The file has {file.rows:,} rows instead of about {rows:,}."
    return seconds


def _record_objections(tenant: Tenant, objectors: range) -> None:
    for start in range(0, len(objectors), BATCH_SIZE):
        batch = [
            (PrivacyRequest(tenant=tenant, kind=RequestKind.OBJECTION), Subject(external_id=f"C-{number:08}"))
            for number in objectors[start : start + BATCH_SIZE]
        ]
        assert not any(run_as("api", record_objections, tenant.id, batch))


def _time_recordings(tenant: Tenant, count: int) -> Iterator[float]:
    """Record an objection by each kind of identifier, for several contacts."""
    ids = [f"C-{number:08}" for number in range(1, count, count // SAMPLED_CONTACTS)]
    for contact in Contact.objects.filter(tenant=tenant, external_id__in=ids):
        values = contact.values
        name = f"{values['given_name']} {values['family_name']}"
        for subject in (
            Subject(external_id=str(contact)),
            Subject(email=values["email"]),
            Subject(phone=values["phone"], country=values["country"]),
            Subject(name=name, street=values["street"], postal_code=values["postal_code"]),
        ):
            request = PrivacyRequest(tenant=tenant, kind=RequestKind.OBJECTION)
            yield measure_seconds(run_as, "api", record_request, request, subject)
            assert request.contact_ids == [contact.id]


def _remove_requests(bench: Bench) -> None:
    with bench.session() as admin:
        admin.execute("TRUNCATE privacy_requests, list_entries, list_matches CASCADE")
        admin.execute("DELETE FROM contact_imports WHERE target = 'list'; DELETE FROM feeds WHERE target = 'list'")
        admin.execute("DELETE FROM lists")
