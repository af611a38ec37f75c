"""Benchmarks for canceling an export.

They measure the response time under load, and how long it takes to stop an export that is blocked while
building its file.
"""

import time
from collections.abc import Iterator

from exports.models import Destination
from exports.states import Status
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.results import Figure, measure_seconds, percentile
from tests.bench.workload import (
    create_destination,
    create_in_background,
    measure_busy_rate,
    run_partner,
    wait_for_status,
)
from tests.support.factories import ExportFactory
from tests.support.waiting import lock_contacts

REQUEST_INTERVAL_SECONDS = 0.1
REQUESTS_PER_ROUND = 70
WARM_UP_REQUESTS = 30
"""The number of warm-up requests. They let each web thread open its database connection before timing starts."""
WARM_UP_SECONDS = 2
MAX_RESPONSE_MS = 100
MAX_STOP_SECONDS = 2

SECONDS_TO_STOP = """
    SELECT extract(epoch FROM e.recorded_at - c.recorded_at)::float8
    FROM cancellation_requests c JOIN export_attempt_events e ON e.job_id = c.job_id AND e.kind = 'Stopped'
    WHERE c.outcome = 'StopRequested'"""


def run(bench: Bench) -> Iterator[Figure]:
    """Benchmark cancellation requests.

    Yield two 99th percentiles: the time needed to stop a running export, and the API's response time.
    """
    with run_partner() as partner, deployment.run_dispatcher(bench), deployment.run_workers(bench, 1):
        destination = create_destination(partner)
        with deployment.run_web(bench, destination.tenant) as api:
            yield _measure_stops(bench, destination, api)
            yield _measure_responses(bench, destination, api)


def _measure_stops(bench: Bench, destination: Destination, api: deployment.Api) -> Figure:
    with lock_contacts():
        for _ in range(bench.rounds):
            ids = [job.id for job in ExportFactory.create_batch(deployment.SLOTS, destination=destination)]
            wait_for_status(ids, Status.RUNNING)
            for job_id in ids:
                api.cancel(job_id)
            wait_for_status(ids, Status.STOPPED)
    with bench.session() as admin:
        seconds = [row[0] for row in admin.execute(SECONDS_TO_STOP)]
    detail = f"{len(seconds)} builds, p50 {percentile(seconds, 50):.2f} s"
    return Figure("stop request to Stopped, p99", percentile(seconds, 99), "s", at_most=MAX_STOP_SECONDS, detail=detail)


def _measure_responses(bench: Bench, destination: Destination, api: deployment.Api) -> Figure:
    durations = []
    rate = measure_busy_rate(destination)
    with create_in_background(destination, rate) as ids:
        time.sleep(WARM_UP_SECONDS)
        for _ in range(WARM_UP_REQUESTS + REQUESTS_PER_ROUND * bench.rounds):
            durations.append(1000 * measure_seconds(api.cancel, ids[-1]))
            time.sleep(REQUEST_INTERVAL_SECONDS)
    del durations[:WARM_UP_REQUESTS]
    detail = f"{len(durations)} REST requests beside {rate:.0f} exports/s, p50 {percentile(durations, 50):.0f} ms"
    return Figure(
        "response at half of the capacity, p99", percentile(durations, 99), "ms", at_most=MAX_RESPONSE_MS, detail=detail
    )
