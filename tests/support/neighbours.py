"""Partners and tenants that could keep a bystander's export waiting. Shared by the tests and the benchmarks."""

import asyncio
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path
from typing import Any
from uuid import UUID

from django.db.models import F

from exports.choices import HoldCause
from exports.models import Destination, ExportAttemptEvent, ExportJob, Hold, OutboxMessage, Tenant
from exports.models.base import ClockTimestamp
from exports.sql import execute
from exports.states import TERMINAL, EventKind, Status
from tests.support.factories import DestinationFactory, ExportBatchFactory, ExportFactory, TenantFactory
from tests.support.sftp.flaky_server import PASSWORD, Behaviour, FlakyFiles, run_flaky_server
from tests.support.sftp.silent_server import SilentServer
from tests.support.waiting import wait_until

WORKER_CONNECTIONS = 15
"""The documented maximum of one export worker."""

_WAKE_UP = """
    INSERT INTO outbox (message_id, kind, job_id, tenant_id, destination_id, created_at)
    SELECT gen_random_uuid(), 'ExportReady', id, tenant_id, destination_id, clock_timestamp()
    FROM export_jobs WHERE id = ANY(%(ids)s)"""
_DELAY = """
    INSERT INTO holds (id, tenant_id, job_id, cause, reason, created_by, until)
    SELECT gen_random_uuid(), tenant_id, id, 'Delayed', 'Waiting for its start time.', created_by, now()
    FROM export_jobs WHERE id = ANY(%(ids)s)"""


def create_partner(port: int, tenant: Tenant | None = None, **terms: Any) -> Destination:
    """Create a destination on a local server, by default in a tenant of its own."""
    tenant = tenant or TenantFactory.create(contacts=3)
    return DestinationFactory.create(
        tenant=tenant, approved=True, contract__password=PASSWORD, terms={"port": port, **terms}
    )


@contextmanager
def silent_partners(count: int, **terms: Any) -> Iterator[SilentServer]:
    """Create one export for each of `count` partners that accept connections and say nothing."""
    with SilentServer() as server:
        for _ in range(count):
            ExportFactory.create(destination=create_partner(server.port, **terms))
        yield server


def count_outages() -> int:
    return Hold.objects.filter(cause=HoldCause.UNREACHABLE, ended_at=None).count()


@contextmanager
def slow_uploads(root: Path, partners: int, each: int) -> Iterator[list[ExportJob]]:
    """Start `each` uploads to each partner. Yield the exports when all are uploading, and then let them finish."""
    with _run_stalling_server(root) as (terms, released):
        destinations = [create_partner(**terms) for _ in range(partners)]
        jobs = [ExportFactory.create(destination=destination) for destination in destinations for _ in range(each)]
        exports = ExportJob.objects.filter(id__in=[job.id for job in jobs])
        try:
            wait_until(lambda: exports.filter(status=Status.DELIVERING).count() == len(jobs), 60)
            yield jobs
        finally:
            released.set()
        wait_until(lambda: exports.filter(status=Status.COMPLETED).count() == len(jobs), 60)


@contextmanager
def paused_partners(root: Path, partners: int, each: int) -> Iterator[list[ExportJob]]:
    """Queue `each` exports for each of one tenant's partners, whose servers answer no write until the block ends.

    Yield the exports when every partner has an upload. Afterwards, wait until all have ended.
    """
    tenant = TenantFactory.create(contacts=3)
    with _run_stalling_server(root) as (terms, released):
        destinations = [create_partner(tenant=tenant, **terms) for _ in range(partners)]
        jobs = [ExportFactory.create(destination=destination) for destination in destinations for _ in range(each)]
        exports = ExportJob.objects.filter(tenant=tenant)
        uploading = exports.filter(status=Status.DELIVERING).values("destination").distinct()
        try:
            wait_until(lambda: uploading.count() == partners, 120)
            yield jobs
        finally:
            released.set()
        wait_until(lambda: not exports.exclude(status__in=TERMINAL).exists(), 120)


@contextmanager
def _run_stalling_server(root: Path) -> Iterator[tuple[dict[str, Any], threading.Event]]:
    """Yield the terms of a server that answers no write, and the event that makes it continue."""

    async def stall(request: str, _files: FlakyFiles) -> None:
        while request == "write" and not released.is_set():  # noqa: ASYNC110 - the event is set by another thread
            await asyncio.sleep(0.1)

    released = threading.Event()
    # It stands for many partners' servers. By default, it would drop connections while ten are signing in.
    with run_flaky_server(root, Behaviour(before=stall), max_startups=None) as server:
        yield {"port": server.terms.port, "host_keys": server.terms.host_keys, "timeout_seconds": 300}, released


def create_backlog(destination: Destination, count: int) -> list[UUID]:
    """Queue `count` exports at once, and return their IDs."""
    ids = [job_id for job_id, _ in ExportBatchFactory.create(destination=destination, count=count)]
    ExportJob.objects.filter(id__in=ids).update(woken_at=F("created_at"))
    execute(_WAKE_UP, {"ids": ids})
    return ids


def reach_start_time(destination: Destination, count: int) -> None:
    """Create `count` exports whose common start time is now."""
    ids = [job_id for job_id, _ in ExportBatchFactory.create(destination=destination, count=count)]
    ExportJob.objects.filter(id__in=ids).update(woken_at=F("created_at") - timedelta(minutes=5))
    execute(_DELAY, {"ids": ids})


def crash_worker(destination: Destination) -> ExportJob:
    """Return an export whose worker has died, and whose lease expires now."""
    job: ExportJob = ExportFactory.create(destination=destination, running=True)
    OutboxMessage.objects.filter(job_id=job.id).update(published_at=ClockTimestamp())
    ExportJob.objects.filter(id=job.id).update(lease_expires_at=ClockTimestamp())
    return job


def wait_for_event(job: ExportJob, kind: EventKind, seconds: float = 60) -> ExportAttemptEvent:
    events = ExportAttemptEvent.objects.filter(job_id=job.id, kind=kind)
    wait_until(events.exists, seconds)
    return events.earliest("recorded_at")


def count_overtakers(job: ExportJob) -> int:
    """Wait until an export has started, and return how many others started while it was queued."""
    claim = wait_for_event(job, EventKind.CLAIMED)
    claims = ExportAttemptEvent.objects.filter(kind=EventKind.CLAIMED)
    return claims.filter(recorded_at__gt=job.created_at, recorded_at__lt=claim.recorded_at).count()
