"""Sweeping stale exports and recovering expired leases, in a table with few finished exports and in one with many."""

import time
from collections.abc import Iterator
from statistics import median
from unittest import mock

from django.db import connections

from exports.conf import get_settings
from exports.queue import sweeper
from reconciliation import recovery
from tests.bench.bench import Bench
from tests.bench.datasets import copy_of, jobs
from tests.bench.results import Figure, format_rounds
from tests.support.routing import run_as

FEW = 10_000
BATCH = 500
"""Attempts that recovery takes over for one figure."""
SECONDS = 10.0
"""How long the sweep goes on after its first batches; the rest of the rows would take minutes and tell nothing new."""
ROUNDS = 5
MOST = 1.5


def run(bench: Bench) -> Iterator[Figure]:
    """Yield the first batch's time in the large table as a multiple of that in the small one, and rows per second."""
    with copy_of(bench, jobs(bench, FEW)) as small, copy_of(bench, jobs(bench, bench.sizes.finished_jobs)) as large:
        few, many = bench.alias("few", "worker", small), bench.alias("many", "worker", large)
        beside = f"{bench.sizes.finished_jobs:,} finished exports in the table against {FEW:,}"
        for name, batch in (("sweep", _sweep), ("recover", _recover)):
            pairs = [(batch(few), batch(many)) for _ in range(ROUNDS)]
            assert all(first[0] == second[0] > 0 for first, second in pairs), pairs
            ratios = [second[1] / first[1] for first, second in pairs]
            words = f"{beside}; {format_rounds(ratios)}"
            yield Figure(f"{name}: first batches", median(ratios), "times as long", at_most=MOST, beside=words)
        swept, seconds = _sweep(many, SECONDS)
        recovered, recovery_seconds = _recover(many, recovery.MOST_ATTEMPTS)
        connections["few"].close()
        connections["many"].close()
    yield Figure("sweep", swept / seconds, "rows/s", beside=f"{bench.sizes.stale_jobs:,} stale rows")
    yield Figure(
        "recover", recovered / recovery_seconds, "rows/s", beside=f"{bench.sizes.expired_jobs:,} expired leases"
    )


def _sweep(using: str, budget_seconds: float = 0) -> tuple[int, float]:
    """Sweep one batch, or for so long; return exports and seconds, the connection made before."""
    connections[using].ensure_connection()
    began = time.monotonic()
    done = run_as(using, sweeper.run_once, get_settings().sweep_batch, time_budget_seconds=budget_seconds)
    return done.woken, time.monotonic() - began


def _recover(using: str, most: int = BATCH) -> tuple[int, float]:
    """Recover so many attempts; return how many were requeued, and seconds."""
    connections[using].ensure_connection()
    began = time.monotonic()
    with mock.patch.object(recovery, "MOST_ATTEMPTS", most):
        done = run_as(using, recovery.recover)
    return done["requeued"], time.monotonic() - began
