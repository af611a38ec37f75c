"""Benchmarks sorted files, fixed width, workbooks and their editor, by the CPU time that each takes."""

import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from statistics import median
from typing import Any
from uuid import UUID, uuid4

import psutil
import xlsxwriter
from django.db import connection
from django.test import override_settings

from exports.admin.partners.base import destination_url
from exports.contacts.fields import MAX_FIELDS, get_fields
from exports.contracts.selection import MAX_COLUMNS
from exports.files.builder import build
from exports.files.source import ContactQuery
from exports.sql import execute
from exports.support.stop_signal import StopSignal
from tests.bench.bench import Bench
from tests.bench.contacts import load_contacts
from tests.bench.crm_file import HEADER
from tests.bench.results import Figure, compare, get_peak_memory
from tests.support.console.pages import sign_in_with_all_roles
from tests.support.contracts import make_contract
from tests.support.factories import ContactFieldFactory, DestinationFactory, TenantFactory
from tests.support.layouts import FIXED_WIDTH, WORKBOOK
from tests.support.roles import role

SMALL_SHARE = 50
LARGE_SHARE = 5
"""The two data sets, as divisors of `--rows`. By default, they have 20,000 and 200,000 contacts."""
MAX_RATIO = 1.5
MAX_MEMORY_GROWTH = 1.05
MAX_TIME_GROWTH = 12.5
"""For ten times the contacts. That is n log n."""
MAX_EDITOR_SECONDS = 0.9

_WIDTHS = {"email": 50, "company": 50, "job_title": 50, "street": 40, "notes": 40, "city": 30, "family_name": 30}
FILES: dict[str, dict[str, Any]] = {
    "sorted by postal code": {"order": ["postal_code"]},
    "sorted by family name": {"order": ["family_name"]},
    "sorted by three texts": {"order": ["postal_code", "street", "family_name"]},
    "fixed width": FIXED_WIDTH | {"columns": [{"field": key, "width": _WIDTHS.get(key, 15)} for key in HEADER]},
}


def run(bench: Bench) -> Iterator[Figure]:
    small = load_contacts(bench, bench.sizes.contacts // SMALL_SHARE).id
    large = load_contacts(bench, bench.sizes.contacts // LARGE_SHARE).id
    for name, terms in (FILES | {"workbook": WORKBOOK}).items():
        yield from _measure(bench, name, terms, small, large)
    yield _measure_editor(bench)


def _measure_editor(bench: Bench) -> Figure:
    tenant = TenantFactory.create(contacts=50)
    fields = ContactFieldFactory.create_batch(MAX_FIELDS - len(get_fields(tenant.id)), tenant=tenant)
    terms = {"columns": [field.key for field in fields[:MAX_COLUMNS]]}
    url = destination_url(DestinationFactory.create(tenant=tenant, approved=True, terms=terms), "contract_selection")
    web_client = sign_in_with_all_roles(tenant)
    seconds = []
    with override_settings(ALLOWED_HOSTS=["testserver"]):
        for _ in range(bench.rounds + 1):  # The first round loads the templates.
            start = time.process_time()
            assert web_client.get(url).status_code == 200
            seconds.append(time.process_time() - start)
    title = f"CPU time of the editor with {MAX_COLUMNS} columns and {MAX_FIELDS} fields"
    return Figure(title, median(seconds[1:]), "s", at_most=MAX_EDITOR_SECONDS)


def _measure(bench: Bench, name: str, terms: dict[str, Any], small: UUID, large: UUID) -> Iterator[Figure]:
    is_workbook = terms is WORKBOOK
    with bench.start_child() as worker:

        def get_seconds(function: Callable[..., None], *arguments: object) -> float:
            return worker.submit(get_cpu_seconds, function, *arguments).result()

        get_seconds(_build, small, terms)  # warms up the caches
        small_peak = worker.submit(get_peak_memory).result()
        growth = [(get_seconds(_build, large, terms), get_seconds(_build, small, terms)) for _ in range(bench.rounds)]
        peak = worker.submit(get_peak_memory).result()
        reference = (_run_script, large) if is_workbook else (_build, large, {})
        costs = [(seconds, get_seconds(*reference)) for seconds, _ in growth]

    unit, limit = ("the script's", 1) if is_workbook else ("the plain file's", MAX_RATIO)
    yield compare(name, f"times {unit} CPU time", costs, at_most=limit)
    yield compare(f"{name}: ten times the contacts", "times the CPU time", growth, at_most=MAX_TIME_GROWTH)
    yield Figure(f"{name}: growth of peak memory", peak / small_peak, "times", at_most=MAX_MEMORY_GROWTH)


def get_cpu_seconds(function: Callable[..., None], *arguments: object) -> float:
    with role("worker"):
        ((pid,),) = execute("SELECT pg_backend_pid()")
        session = psutil.Process(pid)
        postmaster = psutil.Process(session.ppid())

        def read() -> float:
            used = session.cpu_times()
            ended = postmaster.cpu_times()  # includes the build's parallel workers
            return time.process_time() + used.user + used.system + ended.children_user + ended.children_system

        start = read()
        function(*arguments)
        return read() - start


def _build(tenant_id: UUID, terms: dict[str, Any]) -> None:
    build(uuid4(), uuid4(), tenant_id, make_contract(**{"columns": HEADER} | terms), StopSignal()).delete()


def _run_script(tenant_id: UUID) -> None:
    """Write the same rows to a workbook as the library's manual would."""
    query = ContactQuery.load(tenant_id, make_contract(columns=HEADER)).select_rows()
    with (
        tempfile.TemporaryDirectory() as directory,
        xlsxwriter.Workbook(Path(directory, "script.xlsx"), {"constant_memory": True}) as book,
        connection.cursor() as cursor,
    ):
        cursor.execute("SET statement_timeout = 0")
        sheet = book.add_worksheet()
        sheet.write_row(0, 0, HEADER)
        with cursor.copy(f"COPY ({query.as_string()}) TO STDOUT") as copy:
            for number, row in enumerate(copy.rows(), start=1):
                sheet.write_row(number, 0, row)
