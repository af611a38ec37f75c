"""Measures what processes lose by competing: for NOTIFY's lock, and for a partner's free slots."""

import time
import urllib.request
import uuid
from collections.abc import Iterator, Sequence
from concurrent.futures import Executor, ThreadPoolExecutor
from contextlib import ExitStack, closing
from statistics import median
from uuid import UUID

from django.db import connections
from prometheus_client.parser import text_string_to_metric_families

from config.embedded.directory import LOOPBACK, find_free_port
from exports.models import Destination, ExportJob
from exports.states import Status
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.results import Figure, format_rounds
from tests.bench.workload import create_destination, run_partner, wait_for_status
from tests.support import neighbours

COMMIT_DELAY_MICROSECONDS = 5_000
CREATOR_PROCESSES = 2
CREATOR_THREADS = 8
CREATION_SECONDS = 3.0
MIN_SHARE_OF_RATE = 0.7
WORKERS = 3
BACKLOG = 600
MAX_CLAIMS_PER_EXPORT = 1.3


def run(bench: Bench) -> Iterator[Figure]:
    with run_partner() as partner:
        yield _count_claims(bench, create_destination(partner, max_running=4))
        yield _compare_creation(bench, create_destination(partner))


def _count_claims(bench: Bench, destination: Destination) -> Figure:
    ports = [find_free_port() for _ in range(WORKERS)]
    with ExitStack() as stack:
        for port in ports:
            stack.enter_context(deployment.run_workers(bench, 1, EXPORT_METRICS_PORT=str(port)))
        stack.enter_context(deployment.run_dispatcher(bench))
        wait_for_status(neighbours.create_backlog(destination, BACKLOG), Status.COMPLETED)
        claims = sum(map(_read_claims, ports))
    name = f"{WORKERS} workers for a partner that allows 4 exports at a time"
    return Figure(name, claims / BACKLOG, "claims per export", at_most=MAX_CLAIMS_PER_EXPORT)


def _read_claims(port: int) -> float:
    with urllib.request.urlopen(f"http://{LOOPBACK}:{port}/metrics", timeout=10) as response:
        families = text_string_to_metric_families(response.read().decode())
    return sum(
        sample.value for family in families for sample in family.samples if sample.name == "exports_claims_total"
    )


def _compare_creation(bench: Bench, destination: Destination) -> Figure:
    """Create exports while each commit takes 5 ms, as with a synchronous standby, with and without notifications."""
    rounds = []
    with ExitStack() as stack:
        creators = [stack.enter_context(bench.start_child()) for _ in range(CREATOR_PROCESSES)]
        _measure_rate(creators, destination)  # Starts the processes.
        admin = stack.enter_context(bench.session())
        stack.enter_context(deployment.run_dispatcher(bench))
        stack.callback(admin.execute, "ALTER ROLE exports_api RESET commit_delay")
        stack.callback(admin.execute, "ALTER ROLE exports_api RESET commit_siblings")
        stack.callback(admin.execute, "ALTER TABLE outbox ENABLE TRIGGER tg_outbox_wake")
        admin.execute(f"ALTER ROLE exports_api SET commit_delay = {COMMIT_DELAY_MICROSECONDS}".encode())
        admin.execute("ALTER ROLE exports_api SET commit_siblings = 0")
        for _ in range(bench.rounds):
            admin.execute("ALTER TABLE outbox ENABLE TRIGGER tg_outbox_wake")
            notifying = _measure_rate(creators, destination)
            admin.execute("ALTER TABLE outbox DISABLE TRIGGER tg_outbox_wake")
            rounds.append((notifying, _measure_rate(creators, destination)))
    ratios = [notifying / silent for notifying, silent in rounds]
    rates = " / ".join(f"{median(values):,.0f}" for values in zip(*rounds, strict=True))
    detail = f"{rates} per second; {format_rounds(ratios)}"
    unit = "of the rate without NOTIFY"
    return Figure("creation with 5 ms commits", median(ratios), unit, at_least=MIN_SHARE_OF_RATE, detail=detail)


def _measure_rate(creators: Sequence[Executor], destination: Destination) -> float:
    counts = [creator.submit(_create_in_threads, destination.tenant_id, destination.id) for creator in creators]
    return sum(count.result() for count in counts) / CREATION_SECONDS


def _create_in_threads(tenant_id: UUID, destination_id: UUID) -> int:
    def create(_: int) -> int:
        jobs = ExportJob.objects.db_manager("api")
        count = 0
        with closing(connections["api"]):
            connections["api"].ensure_connection()
            ends_at = time.monotonic() + CREATION_SECONDS
            while time.monotonic() < ends_at:
                key = uuid.uuid4()
                jobs.create_export(
                    job_id=key,
                    tenant_id=tenant_id,
                    destination_id=destination_id,
                    delivery_key=str(key),
                    created_by="client:bench",
                )
                count += 1
        return count

    with ThreadPoolExecutor(CREATOR_THREADS) as threads:
        return sum(threads.map(create, range(CREATOR_THREADS)))
