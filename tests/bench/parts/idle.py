"""Measures what an installation uses while it has nothing to do: CPU time, statements, commands, WAL and memory."""

import time
from collections.abc import Iterator
from dataclasses import astuple, dataclass
from datetime import timedelta
from pathlib import Path

import psutil
import redis

from exports.models import Destination, ExportJob
from exports.models.base import ClockTimestamp
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.results import Figure
from tests.bench.usage import find_postmaster, list_family, read_cpu
from tests.bench.workload import create_destination, run_partner
from tests.support.factories import ExportFactory, TenantFactory

PARTNERS = (4, 500)
WARM_UP_SECONDS = 15
SECONDS = 60
"""The longest interval of any job except retention."""
MAX_CPU_PERCENT = 4
MAX_STATEMENTS_PER_SECOND = 15
MAX_MEMORY_MIB = 600


@dataclass(frozen=True, slots=True)
class _Counters:
    application_cpu: float
    database_cpu: float
    broker_cpu: float
    statements: float
    commands: float
    wal_bytes: float


def run(bench: Bench) -> Iterator[Figure]:
    """Run `manage.py serve` with a few and with many partners, which send acknowledgment files and owe none."""
    tenant = TenantFactory.create()
    created = 0
    with run_partner() as partner:
        for count in PARTNERS:
            for number in range(created, count):
                terms = {"file_name": f"{number}-{{key}}.csv", "acknowledgment_name": "{name}.ack"}
                ExportFactory.create(destination=create_destination(partner, tenant, **terms), completed=True)
            ExportJob.objects.update(delivery_authorized_at=ClockTimestamp() - timedelta(days=30))
            Destination.objects.update(polled_at=ClockTimestamp() - timedelta(hours=2))
            created = count
            yield from _measure(bench, f"{count} partners")


def _measure(bench: Bench, name: str) -> Iterator[Figure]:
    with bench.session() as admin:
        admin.execute("VACUUM ANALYZE")
        admin.execute("ALTER SYSTEM SET log_statement = 'all'")
        admin.execute("SELECT pg_reload_conf()")
        try:
            with deployment.run_installation(bench) as service:
                time.sleep(WARM_UP_SECONDS)
                application = psutil.Process(service.popen.pid)
                before = astuple(_read_counters(bench, application))
                time.sleep(SECONDS)
                after = astuple(_read_counters(bench, application))
                memory = sum(process.memory_full_info().pss for process in list_family(application)) / 2**20
        finally:
            admin.execute("ALTER SYSTEM RESET log_statement")
            admin.execute("SELECT pg_reload_conf()")
    rate = _Counters(*((end - start) / SECONDS for start, end in zip(before, after, strict=True)))
    detail = f"application {rate.application_cpu:.1%}, PostgreSQL {rate.database_cpu:.1%}, broker {rate.broker_cpu:.1%}"
    cpu = 100 * (rate.application_cpu + rate.database_cpu + rate.broker_cpu)
    yield Figure(f"{name}: CPU", cpu, "% of a core", at_most=MAX_CPU_PERCENT, detail=detail)
    yield Figure(f"{name}: statements", rate.statements, "per second", at_most=MAX_STATEMENTS_PER_SECOND)
    yield Figure(f"{name}: broker commands", rate.commands, "per second")
    yield Figure(f"{name}: WAL", rate.wal_bytes * 86_400 / 1e6, "MB per day")
    yield Figure(f"{name}: application memory", memory, "MiB", at_most=MAX_MEMORY_MIB, detail="proportional set size")


def _read_counters(bench: Bench, application: psutil.Process) -> _Counters:
    with bench.session() as admin, redis.Redis.from_url(bench.values["BROKER_URL"]) as broker:
        ((wal_bytes,),) = admin.execute("SELECT (pg_current_wal_lsn() - '0/0')::float8")
        info = broker.info()
    log = Path(f"/proc/{find_postmaster(bench).pid}/fd/2").read_bytes()
    cpu = read_cpu(bench, application)
    return _Counters(
        cpu.application,
        cpu.database,
        cpu.broker,
        log.count(b"LOG:  statement: ") + log.count(b"LOG:  execute "),
        info["total_commands_processed"],
        wal_bytes,
    )
