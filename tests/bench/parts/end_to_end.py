"""Measures what a small export costs with every process of `manage.py serve`, for a nearby and a distant partner."""

import time
from collections.abc import Iterator
from dataclasses import astuple, dataclass
from functools import partial
from statistics import median

import psutil

from config.embedded.directory import LOOPBACK
from exports.models import Destination
from exports.states import Status
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.results import Figure, format_rounds
from tests.bench.usage import read_cpu
from tests.bench.workload import create_destination, run_partner, wait_for_status
from tests.support import neighbours
from tests.support.database.peak_connections import watch_connections
from tests.support.factories import TenantFactory
from tests.support.faults.relay import DelayedTraffic, Relay

EXPORTS = 600
WARM_UP_EXPORTS = 100
CONTACTS = 100
CONCURRENT_EXPORTS = 32
"""The partner's limit. With the default of four, a distant partner would leave the installation mostly idle."""
ROUND_TRIP_SECONDS = 0.1
MAX_COST_OF_DISTANCE = 1.3
MAX_CONNECTIONS = 100
"""What docs/reference/installation.md tells operators to allow."""

# Only a transaction that writes or notifies gets an ID.
_COUNTERS = """
    SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint, sessions, pg_database_size(datid)
    FROM pg_stat_database WHERE datname = current_database()"""


@dataclass(frozen=True, slots=True)
class _Cost:
    """Counters, or their increase per export."""

    application_cpu: float
    database_cpu: float
    broker_cpu: float
    commits: float
    sessions: float
    stored_bytes: float
    seconds: float

    @property
    def cpu(self) -> float:
        return self.application_cpu + self.database_cpu + self.broker_cpu


def run(bench: Bench) -> Iterator[Figure]:
    """Deliver backlogs to one OpenSSH server, alternately over loopback and through a relay that delays the traffic."""
    tenant = TenantFactory.create(contacts=CONTACTS)
    delayed = partial(DelayedTraffic, seconds=ROUND_TRIP_SECONDS / 2)
    with (
        run_partner() as partner,
        Relay(LOOPBACK, partner.terms.port, delayed) as relay,
        deployment.run_installation(bench) as service,
    ):
        application = psutil.Process(service.popen.pid)
        nearby = create_destination(partner, tenant, max_running=CONCURRENT_EXPORTS)
        distant = create_destination(partner, tenant, max_running=CONCURRENT_EXPORTS, port=relay.port)
        wait_for_status(neighbours.create_backlog(nearby, WARM_UP_EXPORTS), Status.COMPLETED)
        rounds = [
            (_measure(bench, application, nearby), _measure(bench, application, distant)) for _ in range(bench.rounds)
        ]
    for name, results in zip(("loopback", "100 ms"), zip(*rounds, strict=True), strict=True):
        costs = [astuple(cost) for cost, _peak in results]
        cost = _Cost(*map(median, zip(*costs, strict=True)))
        shares = (
            f"application {cost.application_cpu * 1000:.1f}, PostgreSQL {cost.database_cpu * 1000:.1f},"
            f" broker {cost.broker_cpu * 1000:.1f}; {1 / cost.seconds:.0f} exports/s"
        )
        yield Figure(f"{name}: CPU per export", cost.cpu * 1000, "ms", detail=shares)
        detail = f"{cost.sessions:.2f} new sessions, {cost.stored_bytes / 1000:.1f} kB stored"
        yield Figure(f"{name}: commits per export", cost.commits, "", detail=detail)
        yield Figure(f"{name}: peak connections", max(peak for _, peak in results), "", at_most=MAX_CONNECTIONS)
    ratios = [far.cpu / near.cpu for (near, _), (far, _) in rounds]
    yield Figure(
        "CPU time for a partner 100 ms away",
        median(ratios),
        "times loopback",
        at_most=MAX_COST_OF_DISTANCE,
        detail=format_rounds(ratios),
    )


def _measure(bench: Bench, application: psutil.Process, destination: Destination) -> tuple[_Cost, int]:
    """Return the cost per export, and the most connections that all processes had at once."""
    with watch_connections(bench.url(), "exports%") as peak:
        before = astuple(_read_counters(bench, application))
        wait_for_status(neighbours.create_backlog(destination, EXPORTS), Status.COMPLETED)
        after = astuple(_read_counters(bench, application))
    return _Cost(*((end - start) / EXPORTS for start, end in zip(before, after, strict=True))), peak.connections


def _read_counters(bench: Bench, application: psutil.Process) -> _Cost:
    with bench.session() as admin:
        ((commits, sessions, size),) = admin.execute(_COUNTERS)
    cpu = read_cpu(bench, application)
    return _Cost(cpu.application, cpu.database, cpu.broker, commits, sessions, size, time.monotonic())
