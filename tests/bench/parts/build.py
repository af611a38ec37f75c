r"""The file of five million contacts, against psql's \copy of the same query; and how much memory it takes.

Also what it costs to know whom it holds: against the same build without that, and to store.
"""

import time
import uuid
from collections.abc import Iterator
from pathlib import Path
from statistics import median
from unittest.mock import patch

from django.db.models import Func, IntegerField, Sum

from exports.files import builder as building
from exports.files.builder import build
from exports.files.layout import compose_copy
from exports.files.source import ContactQuery
from exports.models import ExportedContacts
from exports.stop_signal import StopSignal
from exports.worker.recipients import record_recipients, split
from tests.bench.bench import Bench
from tests.bench.datasets import LARGE_TENANT, SMALL_TENANT, contacts
from tests.bench.programs import Child, find_postgres_client, get_login, run_child
from tests.bench.programs import run as run_program
from tests.bench.results import Figure, format_rounds
from tests.support.contracts import make_contract
from tests.support.routing import run_as

ROUNDS = 5
MUST = 0.9
FLAT = 1.05
"""How much more memory fifty times the rows may take and still be called the same."""

SLOWER = 1.15
"""How many times as long a build may take that notes whom the file holds."""
MAX_FORMATTING = 1.3
"""How many times as long a build with E.164 and date columns may take."""


def run(bench: Bench) -> Iterator[Figure]:
    """Yield the speed of rounds taken in turn, and the peak of a process that built little and then much."""
    psql = find_postgres_client("psql")
    url = bench.url("exports_worker", contacts(bench))
    with run_child(bench, "parts.build.compose_statements", WORKER_DATABASE_URL=url) as composer:
        copy = composer.ask(str(LARGE_TENANT))
    with run_child(bench, "parts.build.build_files", WORKER_DATABASE_URL=url) as builder:
        _, small = _build(builder, SMALL_TENANT)
        pairs = [(_build(builder, LARGE_TENANT)[0], _copy(bench, psql, url, copy)) for _ in range(ROUNDS)]
        _, large = _build(builder, SMALL_TENANT)
    with run_child(bench, "parts.build.list_contacts", WORKER_DATABASE_URL=url) as builder:
        lists = [list(map(float, builder.ask(str(LARGE_TENANT)).split())) for _ in range(ROUNDS)]
    ours, theirs = (median(each) for each in zip(*pairs, strict=True))
    ratios = [their / our for our, their in pairs]
    words = f"{ours:.1f} s, psql {theirs:.1f} s; {format_rounds(ratios)}"
    million = f"{bench.sizes.contacts / 1e6:g} million contacts"
    yield Figure(million, median(ratios), "of psql's speed", at_least=MUST, beside=words)
    yield Figure("peak memory", large, "MiB", beside=f"{small:.0f} MiB after 100,000 rows")
    yield Figure("growth from 100,000 rows on", large / small, "times", at_most=FLAT)
    slower = [noting / plain for noting, plain, _, _ in lists]
    yield Figure("noting whom the file holds", median(slower), "times", at_most=SLOWER, beside=format_rounds(slower))
    seconds, size = (median(each) / bench.sizes.contacts for each in list(zip(*lists, strict=True))[2:])
    yield Figure("storing it", size, "bytes a contact", beside=f"{seconds * 1e9:.0f} ns a contact")
    with run_child(bench, "parts.build.compare_formats", WORKER_DATABASE_URL=url) as builder:
        costs = [float(builder.ask(str(LARGE_TENANT))) for _ in range(ROUNDS)]
    yield Figure("E.164 and date columns", median(costs), "times", at_most=MAX_FORMATTING, beside=format_rounds(costs))


def _build(builder: Child, tenant: uuid.UUID) -> tuple[float, float]:
    """Build one file; return seconds, and the process's peak memory since it began in MiB."""
    seconds, peak = builder.ask(str(tenant)).split()
    return float(seconds), float(peak)


def _copy(bench: Bench, program: str, url: str, copy: str) -> float:
    r"""Let psql write the same query to a file on the same disk; return seconds."""
    target = bench.directory / "psql.csv"
    command = copy.removeprefix("COPY").replace("TO STDOUT", f"TO '{target}'")
    began = time.monotonic()
    run_program([program, "-X", "-q", "-c", rf"\copy {command}"], **get_login(url))
    seconds = time.monotonic() - began
    target.unlink()
    return seconds


def compose_statements(orders: Iterator[str]) -> Iterator[object]:
    """Yield the COPY statement for each tenant's rows, on one line and without contact numbers."""
    for order in orders:
        query = run_as("worker", ContactQuery.load, uuid.UUID(order.strip()), make_contract())
        yield compose_copy(query.select_ordered(query.cells()), query.contract).as_string().replace("\n", " ")


def build_files(orders: Iterator[str]) -> Iterator[object]:
    """Build a file for each tenant told; yield seconds and peak memory (a measuring process)."""
    for order in orders:
        began = time.monotonic()
        file = run_as(
            "worker", build, uuid.uuid4(), uuid.uuid4(), uuid.UUID(order.strip()), make_contract(), StopSignal()
        )
        seconds = time.monotonic() - began
        file.delete()
        status = Path("/proc/self/status").read_text(encoding="ascii")
        peak = next(int(line.split()[1]) for line in status.splitlines() if line.startswith("VmHWM"))
        yield f"{seconds} {peak / 1024}"


def compare_formats(orders: Iterator[str]) -> Iterator[object]:
    """Yield the time of a build with formatted columns, relative to the same columns as imported."""
    common = ["external_id", "email", "given_name", "family_name", "company", "country"]
    formatted = [{"field": "phone", "format": "e164"}, {"field": "birthday", "format": "dd.mm.yyyy"}]
    for order in orders:
        seconds = []
        for columns in (formatted, ["phone", "birthday"]):
            contract = make_contract(columns=[*common, *columns])
            began = time.monotonic()
            run_as(
                "worker", build, uuid.uuid4(), uuid.uuid4(), uuid.UUID(order.strip()), contract, StopSignal()
            ).delete()
            seconds.append(time.monotonic() - began)
        yield seconds[0] / seconds[1]


def list_contacts(orders: Iterator[str]) -> Iterator[object]:
    """Yield the seconds of a build with and without its list of contacts, and the seconds and bytes to store that."""
    select_ordered = ContactQuery.select_ordered
    plainly = (
        patch.object(ContactQuery, "select_ordered", lambda query, _: select_ordered(query, query.cells())),
        patch.object(building._Copy, "_finish_lines", lambda _, lines: b"".join(lines)),
    )
    for order in orders:
        tenant, attempt = uuid.UUID(order.strip()), uuid.uuid4()
        began = time.monotonic()
        file = run_as("worker", build, uuid.uuid4(), attempt, tenant, make_contract(), StopSignal())
        noted = time.monotonic()
        file.delete()
        began_storing = time.monotonic()
        for piece in split(file.contacts):
            run_as("worker", record_recipients, tenant, attempt, 0, piece)
        stored = time.monotonic()
        with plainly[0], plainly[1]:
            run_as("worker", build, uuid.uuid4(), uuid.uuid4(), tenant, make_contract(), StopSignal()).delete()
        plain = time.monotonic() - stored
        kept = ExportedContacts.objects.using("worker").filter(attempt_id=attempt)
        size = kept.aggregate(size=Sum(Func("members", function="pg_column_size", output_field=IntegerField())))["size"]
        yield f"{noted - began} {plain} {stored - began_storing} {size}"
