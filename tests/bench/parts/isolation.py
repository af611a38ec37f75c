"""Measures how long a bystander's export waits while other partners and tenants misbehave."""

import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from django.db import connections

from exports.models import Destination, ExportJob
from exports.states import EventKind, Status
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.results import Figure
from tests.bench.workload import create_destination, run_partner, wait_for_status
from tests.support import neighbours
from tests.support.database.peak_connections import watch_connections
from tests.support.factories import ExportFactory
from tests.support.sftp.partner import TestPartner
from tests.support.waiting import wait_until

SILENT_PARTNERS = 8
SILENT_SECONDS = 60
PAUSED_PARTNERS = 36
BACKLOG = 2_000
SAME_START = 1_000
MAX_WAIT_SECONDS = 5
MAX_OVERTAKERS = 20
MAX_RECOVERY_SECONDS = 11
"""The default interval between recovery runs, plus one second."""


def run(bench: Bench) -> Iterator[Figure]:
    """Run each scenario against `manage.py serve` with the default settings."""
    scenarios: tuple[Callable[[TestPartner, Destination], Iterator[Figure]], ...]
    scenarios = (_silent_partners, _slow_uploads, _backlog, _same_start_time)
    with run_partner() as partner:
        yield from _paused_partners(bench, create_destination(partner))
        for scenario in scenarios:
            bench.delete_exports()
            with deployment.run_installation(bench):
                yield from scenario(partner, create_destination(partner))


def _paused_partners(bench: Bench, bystander: Destination) -> Iterator[Figure]:
    """Run only one export worker, so that its connections can be told from the maintenance worker's."""
    connections.close_all()
    with (
        tempfile.TemporaryDirectory() as root,
        deployment.run_workers(bench, 1),
        deployment.run_dispatcher(bench),
        watch_connections(bench.url(), "exports_worker") as peak,
        neighbours.paused_partners(Path(root), PAUSED_PARTNERS, each=4),
    ):
        wait = _measure_wait(bystander)
    name = f"{PAUSED_PARTNERS} paused partners of one tenant"
    yield Figure(f"{name}: wait", wait, "s", at_most=MAX_WAIT_SECONDS)
    yield Figure(f"{name}: worker's connections", peak.connections, "", at_most=neighbours.WORKER_CONNECTIONS)


def _silent_partners(_partner: TestPartner, bystander: Destination) -> Iterator[Figure]:
    with neighbours.silent_partners(SILENT_PARTNERS) as server:
        first = _measure_wait(bystander)
        wait_until(lambda: neighbours.count_outages() == SILENT_PARTNERS, 120)
        waits, polls = [], []
        ends_at = time.monotonic() + SILENT_SECONDS
        while time.monotonic() < ends_at:
            waits.append(_measure_wait(bystander))
            polls.append(server.count_open())
            time.sleep(2)
    name = f"{SILENT_PARTNERS} silent partners"
    detail = f"longest of {len(waits)}; {first:.2f} s before the holds exist"
    yield Figure(f"{name}: wait", max(waits), "s", at_most=MAX_WAIT_SECONDS, detail=detail)
    yield Figure(f"{name}: simultaneous polls", max(polls), "", at_most=SILENT_PARTNERS)


def _slow_uploads(_partner: TestPartner, bystander: Destination) -> Iterator[Figure]:
    for partners in (1, 8):
        with tempfile.TemporaryDirectory() as root, neighbours.slow_uploads(Path(root), partners, each=4):
            wait = _measure_wait(bystander)
        yield Figure(f"4 slow uploads each, partners: {partners}: wait", wait, "s", at_most=MAX_WAIT_SECONDS)


def _backlog(partner: TestPartner, bystander: Destination) -> Iterator[Figure]:
    busy = create_destination(partner)
    neighbours.create_backlog(busy, BACKLOG)
    wait_until(ExportJob.objects.filter(destination=busy, status=Status.COMPLETED).exists)
    for whose, other in (("another tenant", bystander), ("same tenant", create_destination(partner, busy.tenant))):
        counts = [neighbours.count_overtakers(ExportFactory.create(destination=other)) for _ in range(10)]
        detail = f"most of {len(counts)}; wait {_measure_wait(other):.2f} s"
        name = f"backlog of {BACKLOG:,}, {whose}: overtaken by"
        yield Figure(name, max(counts), "exports", at_most=MAX_OVERTAKERS, detail=detail)


def _same_start_time(partner: TestPartner, bystander: Destination) -> Iterator[Figure]:
    neighbours.reach_start_time(create_destination(partner, max_running=4), SAME_START)
    crashed = neighbours.crash_worker(bystander)
    wait = _measure_wait(bystander)
    recovered_at = neighbours.wait_for_event(crashed, EventKind.REQUEUED_BY_RECOVERY, 120).recorded_at
    recovery = (recovered_at - crashed.created_at).total_seconds()
    name = f"{SAME_START:,} with one start time"
    yield Figure(f"{name}: wait", wait, "s", at_most=MAX_WAIT_SECONDS)
    yield Figure(f"{name}: recovery", recovery, "s", at_most=MAX_RECOVERY_SECONDS)


def _measure_wait(destination: Destination) -> float:
    """Deliver an export, and return the seconds from its creation to its claim."""
    job: ExportJob = ExportFactory.create(destination=destination)
    wait_for_status([job.id], Status.COMPLETED)
    return (neighbours.wait_for_event(job, EventKind.CLAIMED).recorded_at - job.created_at).total_seconds()
