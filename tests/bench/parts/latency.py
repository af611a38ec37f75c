"""A benchmark of how long a new export waits until a worker claims it.

It runs on both an idle system and a busy system.
"""

import time
from collections.abc import Iterator
from uuid import UUID

from exports.models import ExportAttemptEvent
from exports.states import EventKind, Status
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.results import Figure, percentile
from tests.bench.workload import (
    create_at_rate,
    create_destination,
    create_in_background,
    measure_busy_rate,
    run_partner,
    wait_for_status,
)

IDLE_RATE = 4
SECONDS_PER_ROUND = 8
MAX_IDLE_P50_MS = 50
MAX_IDLE_P99_MS = 250
MAX_BUSY_P99_MS = 60


def run(bench: Bench) -> Iterator[Figure]:
    """Yield latency percentiles.

    Latency is the time that a new export waits until a worker claims it, measured by the database's clock.
    """
    seconds = SECONDS_PER_ROUND * bench.rounds
    with run_partner() as partner, deployment.run_dispatcher(bench), deployment.run_workers(bench):
        destination = create_destination(partner)
        busy_rate = measure_busy_rate(destination)
        idle = _get_latencies(create_at_rate(destination, IDLE_RATE, seconds))
        with create_in_background(destination, busy_rate) as ids:
            time.sleep(seconds)
        busy = _get_latencies(ids)
    yield Figure("idle, p50", percentile(idle, 50), "ms", at_most=MAX_IDLE_P50_MS, detail=f"{len(idle)} exports")
    yield Figure("idle, p99", percentile(idle, 99), "ms", at_most=MAX_IDLE_P99_MS)
    detail = f"{len(busy) / seconds:.0f} exports/s to OpenSSH, p50 {percentile(busy, 50):.0f} ms"
    yield Figure("at half of the capacity, p99", percentile(busy, 99), "ms", at_most=MAX_BUSY_P99_MS, detail=detail)


def _get_latencies(ids: list[UUID]) -> list[float]:
    """Wait for the exports to complete, and return their latencies in milliseconds.

    Latency is measured from an export's creation until a worker claims it.
    """
    wait_for_status(ids, Status.COMPLETED)
    claims = ExportAttemptEvent.objects.filter(job_id__in=ids, kind=EventKind.CLAIMED)
    times = claims.values_list("job__created_at", "recorded_at")
    return [1000 * (claimed_at - created_at).total_seconds() for created_at, claimed_at in times]
