r"""Benchmarks the building of export files.

The speed is compared with that of psql's \copy for the same query. Memory use and the cost of formatting
values are also measured.
"""

import time
from collections.abc import Iterator, Sequence
from uuid import UUID, uuid4

from exports.files.builder import build
from exports.files.layout import compose_copy
from exports.files.source import ContactQuery
from exports.support.stop_signal import StopSignal
from tests.bench.bench import Bench
from tests.bench.contacts import load_contacts
from tests.bench.crm_file import EXPORTED, FORMATTED, HEADER
from tests.bench.programs import find_postgres_client, get_libpq_environment, run_program
from tests.bench.results import Figure, compare, get_peak_memory, measure_seconds
from tests.support.contracts import make_contract
from tests.support.roles import run_as

MIN_SPEED_OF_PSQL = 1
MAX_FORMATTING_RATIO = 1.3
MAX_MEMORY_GROWTH = 1.05
MAX_MAILING_RATIO = 3
MAILING = {
    # Nearly all contacts match, so that the file is about as large as the plain one.
    "filters": [
        {
            "any_of": [
                {"field": "score", "operator": "greater", "values": ["50"]},
                {"field": "birthday", "operator": "after", "values": ["1940-12-31"]},
            ]
        }
    ],
    "one_row_per": {"field": "postal-address", "prefer": "score"},
}


def run(bench: Bench) -> Iterator[Figure]:
    """Measure how fast an export file with all 20 contact fields is built.

    Also measure the cost of column formatting and of a household mailing, and the growth in peak memory.
    """
    small = load_contacts(bench, bench.sizes.small_contacts)
    large = load_contacts(bench, bench.sizes.contacts)
    with bench.start_child() as worker:
        worker.submit(_time_build, small.id, HEADER).result()
        small_peak = worker.submit(get_peak_memory).result()

        def time_build(columns: Sequence[object], **terms: object) -> float:
            return worker.submit(_time_build, large.id, columns, **terms).result()

        time_build(EXPORTED)  # warms up the caches
        speeds = [(_time_psql(bench, large.id), time_build(HEADER)) for _ in range(bench.rounds)]
        formats = [(time_build(FORMATTED), time_build(EXPORTED)) for _ in range(bench.rounds)]
        mailings = [(time_build(HEADER, **MAILING), time_build(HEADER)) for _ in range(bench.rounds)]
        peak = worker.submit(get_peak_memory).result()
    yield compare(f"{bench.sizes.contacts:,} contacts", "of psql's speed", speeds, at_least=MIN_SPEED_OF_PSQL)
    yield compare("E.164 and date columns", "times as long", formats, at_most=MAX_FORMATTING_RATIO)
    yield compare("a group and one row per address", "times as long", mailings, at_most=MAX_MAILING_RATIO)
    detail = f"{peak:.0f} MiB; {small_peak:.0f} MiB after {bench.sizes.small_contacts:,} contacts"
    yield Figure("growth of peak memory", peak / small_peak, "times", at_most=MAX_MEMORY_GROWTH, detail=detail)


def _time_build(tenant_id: UUID, columns: Sequence[object], **terms: object) -> float:
    contract = make_contract(columns=columns, **terms)
    start = time.monotonic()
    file = run_as("worker", build, uuid4(), uuid4(), tenant_id, contract, StopSignal())
    seconds = time.monotonic() - start
    file.delete()
    return seconds


def _time_psql(bench: Bench, tenant_id: UUID) -> float:
    """Return the number of seconds that psql takes to write the export query's results to a file."""
    target = bench.directory / "psql.csv"
    query = ContactQuery.load(tenant_id, make_contract(columns=HEADER))
    statement = compose_copy(query.select_rows(), query.contract).as_string().replace("\n", " ")
    copy = statement.replace("COPY", r"\copy", 1).replace("TO STDOUT", f"TO '{target}'")
    # The parallel plan that the role's settings would give it is slower on two processors.
    settings = "SET statement_timeout = 0; SET max_parallel_workers_per_gather = 0"
    command = [find_postgres_client("psql"), "-X", "-q", "-c", settings, "-c", copy]
    seconds = measure_seconds(run_program, command, **get_libpq_environment(bench.url("exports_worker")))
    target.unlink()
    return seconds
