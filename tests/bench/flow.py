"""Exports created at a steady pace, and what the database's own clock says of them afterwards."""

import threading
import time
import uuid
from collections.abc import Iterator
from contextlib import contextmanager

from django.db import connections

from config.dev.processes import wait_until
from exports.models import ExportJob
from exports.states import Status
from tests.bench.bench import Bench
from tests.bench.places import BenchDestination

WAITS = """
    SELECT extract(epoch FROM e.recorded_at - j.created_at)::float8 * 1000
    FROM export_jobs j JOIN export_attempt_events e ON e.job_id = j.id AND e.kind = 'Claimed'
    WHERE j.id = ANY (%s)"""
CLAIM_SECONDS = 120.0
"""Bound on waiting for the last claim; on any machine that keeps the pace it is there at once."""


def create_steadily(place: BenchDestination, a_second: float, seconds: float) -> list[uuid.UUID]:
    """Create exports at this pace for so long; a late one is not made up for. Return their ids."""
    made, began = [], time.monotonic()
    while (passed := time.monotonic() - began) < seconds:
        made.append(place.create().id)
        time.sleep(max(0.0, len(made) / a_second - passed))
    return made


@contextmanager
def create_in_background(place: BenchDestination, a_second: float, threads: int = 2) -> Iterator[list[uuid.UUID]]:
    """Create exports at this pace while the block lasts; the list yielded grows."""
    made: list[uuid.UUID] = []
    stop = threading.Event()

    def create() -> None:
        while not stop.is_set():
            made.extend(create_steadily(place, a_second / threads, 0.5))
        connections["api"].close()

    creating = [threading.Thread(target=create) for _ in range(threads)]
    for thread in creating:
        thread.start()
    try:
        yield made
    finally:
        stop.set()
        for thread in creating:
            thread.join()


def wait_for(status: Status, made: list[uuid.UUID], count: int, seconds: float = CLAIM_SECONDS) -> None:
    """Wait until so many of these exports have this status."""
    jobs = ExportJob.objects.filter(id__in=made, status=status)
    if not wait_until(lambda: jobs.count() == count, seconds):
        raise RuntimeError(f"{jobs.count()} of {len(made)} exports are {status}, not {count}, after {seconds:.0f} s")


def measure_waits(bench: Bench, made: list[uuid.UUID]) -> list[float]:
    """Return how many milliseconds each waited from its creation to its claim, once all are claimed."""
    wait_for(Status.QUEUED, made, 0)
    with bench.session() as owner:
        return [row[0] for row in owner.execute(WAITS, [made])]
