"""Benchmarks for importing and searching contacts.

Importing is compared with PostgreSQL's COPY. A typical daily run (an import and then an export) is compared
with a plain script.
"""

import hashlib
import os
import resource
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import Executor
from itertools import pairwise
from pathlib import Path
from statistics import median
from typing import NamedTuple

import psutil
from django.test import override_settings

from config import startup
from config.processes import PROCESSES
from exports.imports.state.lifecycle import cancel_import
from exports.models import Contact, ContactImport, ExportJob, ImportMode, ImportStatus, Tenant
from exports.support.program import BASE_DIR
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.contacts import get_tenant, time_import, upload, vacuum
from tests.bench.crm_file import FORMATTED, HEADER, deliver_with_script, get_crm_file
from tests.bench.results import Figure, compare, get_peak_memory, measure_seconds, percentile
from tests.bench.usage import read_cpu
from tests.bench.workload import create_destination, deliver, run_partner
from tests.support.factories import TenantFactory, UserFactory
from tests.support.roles import RoleClient
from tests.support.waiting import wait_until

SAMPLED_CONTACTS = 20
MAX_FIRST_RATIO_TO_COPY = 10
MAX_RATIO_TO_COPY = 0.9
MIN_SPEEDUP_OVER_SCRIPT = 3
MAX_CPU_RATIO_TO_SCRIPT = 1.8
MAX_BYSTANDER_SECONDS = 5
MAX_COMMAND_SECONDS = 1.25
MAX_MEMORY_MIB = 300
MAX_PAGE_MS = 300
MIB = 1024 * 1024


class Cost(NamedTuple):
    """What one import took: the elapsed time, the CPU time of each side, and the size of its write-ahead log."""

    seconds: float
    python_seconds: float
    database_seconds: float
    wal_mib: float

    @property
    def cpu_seconds(self) -> float:
        return self.python_seconds + self.database_seconds


def run(bench: Bench) -> Iterator[Figure]:
    """Benchmark the first contact import, the subsequent daily imports and the console's contact pages."""
    count = bench.sizes.contacts
    small_count = bench.sizes.small_contacts
    bench.delete_tenants()
    with bench.start_child() as worker:
        upload(get_tenant(small_count), get_crm_file(bench.directory, small_count, day=0))
        worker.submit(time_import).result()
        small_peak = worker.submit(get_peak_memory).result()
        tenant = get_tenant(count)
        yield from _measure_first_import(bench, tenant, worker)
        yield from _measure_daily_job(bench, tenant, worker)
        yield from _measure_worst_night(bench, tenant, worker)
        yield _measure_idle_merge(bench, tenant, worker)
        peak = worker.submit(get_peak_memory).result()
    detail = f"{small_peak:.0f} MiB after {small_count:,} rows"
    yield Figure("worker's peak memory", peak, "MiB", at_most=MAX_MEMORY_MIB, detail=detail)
    yield from _measure_pages(tenant, count)
    yield _measure_command(bench)
    yield _measure_bystander(bench)
    bench.delete_tenants()  # Other parts expect the first file's scores, and a table that has not been rewritten.


def _measure_first_import(bench: Bench, tenant: Tenant, worker: Executor) -> Iterator[Figure]:
    count = bench.sizes.contacts
    file = get_crm_file(bench.directory, count, day=0)
    copy_seconds = _time_copy(bench, file)
    size_before = _get_database_mib(bench)
    upload(tenant, file)
    cost = _run_import(bench, worker)
    vacuum(bench)

    title = f"first import of {count:,} contacts"
    yield compare(title, "times COPY", [(cost.seconds, copy_seconds)], at_most=MAX_FIRST_RATIO_TO_COPY)
    yield _describe_costs(title, [cost])
    detail = f"the file has {file.stat().st_size / MIB:,.0f} MiB"
    yield Figure("database space for those contacts", _get_database_mib(bench) - size_before, "MiB", detail=detail)


def _measure_command(bench: Bench) -> Figure:
    file = get_crm_file(bench.directory, 5, day=0)
    environment = {**os.environ, **bench.values, "EXPORT_ROLE": "api"}
    seconds = []
    for tenant in TenantFactory.create_batch(bench.rounds):
        command = [sys.executable, "manage.py", "import_contacts", str(file), "--tenant", tenant.slug]
        command.append("--answer=opt_out:consent=none")
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        subprocess.run(command, env=environment, cwd=BASE_DIR, capture_output=True, check=True, timeout=60)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        seconds.append(after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime)
    return Figure("CPU time of a command that imports five rows", median(seconds), "s", at_most=MAX_COMMAND_SECONDS)


def _measure_bystander(bench: Bench) -> Figure:
    """Time a one-row import in the real `imports` process, while the first imports of two other tenants run there."""
    one_row = bench.directory / "one-row.csv"
    one_row.write_text("id\n1\n")
    unfinished = ContactImport.objects.filter(finished_at=None)
    with bench.process("imports", ["-m", *PROCESSES["imports"].get_arguments("")], "api") as worker:
        wait_until(lambda: "ready." in worker.read_output(), deployment.START_SECONDS)
        for tenant in TenantFactory.create_batch(2):
            upload(tenant, get_crm_file(bench.directory, bench.sizes.contacts, day=0))
        wait_until(lambda: unfinished.filter(rows_read__gt=0).count() == 2, deployment.START_SECONDS)
        bystander = TenantFactory.create()
        upload(bystander, one_row)
        wait_until(lambda: not unfinished.filter(tenant=bystander).exists(), deployment.START_SECONDS)
        running = [record for record in unfinished.all() if cancel_import(record, "benchmark")]
    record = ContactImport.objects.get(tenant=bystander, status=ImportStatus.COMPLETED)
    assert record.finished_at is not None
    assert record.waited is not None
    seconds = (record.finished_at - record.queued_at).total_seconds()
    detail = f"{record.waited.total_seconds():.2f} s in the queue; {len(running)} long imports were still running"
    return Figure("one-row import beside two long ones", seconds, "s", at_most=MAX_BYSTANDER_SECONDS, detail=detail)


def _measure_daily_job(bench: Bench, tenant: Tenant, worker: Executor) -> Iterator[Figure]:
    """Benchmark the daily routine of importing and exporting contacts.

    The routine is repeated for several rounds, alternating between two CRM files. It is compared with a
    plain script that delivers the same data. Both anchors run in each round, because a machine's speed drifts.
    """
    costs = []
    imports = []
    jobs = []
    script_output = bench.directory / "script.csv"
    with run_partner() as partner, deployment.run_workers(bench, 1), deployment.run_dispatcher(bench):
        deliver(create_destination(partner))  # warms up the processes
        destination = create_destination(partner, tenant, columns=FORMATTED)
        for day in range(1, bench.rounds + 1):
            file = get_crm_file(bench.directory, bench.sizes.contacts, day % 2)
            upload_seconds = measure_seconds(upload, tenant, file)
            cost = _run_import(bench, worker)
            costs.append(cost)
            assert ContactImport.objects.latest("created_at").changed == bench.sizes.contacts // 100
            job_seconds = upload_seconds + cost.seconds + measure_seconds(deliver, destination)
            imports.append((cost.seconds, _time_copy(bench, file)))
            jobs.append((measure_seconds(deliver_with_script, file, script_output, partner), job_seconds))
    with script_output.open("rb") as content:
        digest = hashlib.file_digest(content, "sha256").digest()
    script_output.unlink()
    assert ExportJob.objects.latest("created_at").expected_file_sha256 == digest, "The script's file differs."
    yield compare("daily full import, 1% changed", "times COPY", imports, at_most=MAX_RATIO_TO_COPY)
    yield _describe_costs("daily full import, 1% changed", costs)
    yield compare("upload, import and export", "of the script's speed", jobs, at_least=MIN_SPEEDUP_OVER_SCRIPT)


def _measure_worst_night(bench: Bench, tenant: Tenant, worker: Executor) -> Iterator[Figure]:
    """Measure the imports from a CRM that recomputes every contact's score, beside the script on the same files."""
    count = bench.sizes.contacts
    last_day = bench.rounds % 2
    script_output = bench.directory / "script.csv"
    sizes = [_get_database_mib(bench)]
    costs = []
    cpu_seconds = []
    with run_partner() as partner:
        for night in range(1, bench.rounds + 1):
            file = get_crm_file(bench.directory, count, last_day, score_increase=night % 2)
            upload(tenant, file)
            cost = _run_import(bench, worker)
            costs.append(cost)
            assert ContactImport.objects.latest("created_at").changed == count
            vacuum(bench)
            sizes.append(_get_database_mib(bench))

            start = time.process_time()
            deliver_with_script(file, script_output, partner)
            cpu_seconds.append((cost.cpu_seconds, time.process_time() - start))
    script_output.unlink()

    title = "full import, one number changed in every row"
    yield compare(title, "times the script's CPU time", cpu_seconds, at_most=MAX_CPU_RATIO_TO_SCRIPT)
    yield _describe_costs(title, costs)
    detail = "night by night: " + ", ".join(f"{after - before:,.0f}" for before, after in pairwise(sizes))
    yield Figure("database growth on those nights", sizes[-1] - sizes[0], "MiB", detail=detail)


def _measure_idle_merge(bench: Bench, tenant: Tenant, worker: Executor) -> Figure:
    """Measure a merge that repeats every contact. All that it writes is its entry in the write log."""
    last_day = bench.rounds % 2
    file = get_crm_file(bench.directory, bench.sizes.contacts, last_day, score_increase=last_day)
    costs = []
    for _ in range(bench.rounds + 1):
        upload(tenant, file)
        ContactImport.objects.filter(status=ImportStatus.QUEUED).update(mode=ImportMode.MERGE)
        costs.append(_run_import(bench, worker))
        assert ContactImport.objects.latest("created_at").unchanged == bench.sizes.contacts
        vacuum(bench)
    # A merge hashes its rows differently from a full import, so the first one parses them all.
    return _describe_costs("merge of every contact, nothing changed", costs[1:])


def _run_import(bench: Bench, worker: Executor) -> Cost:
    process = psutil.Process(worker.submit(os.getpid).result())
    with bench.session() as admin:
        ((wal_start,),) = admin.execute("SELECT pg_current_wal_lsn()")
        before = read_cpu(bench, process)
        seconds = worker.submit(time_import).result()
        after = read_cpu(bench, process)
        ((wal_bytes,),) = admin.execute("SELECT pg_current_wal_lsn() - %s::pg_lsn", [wal_start])
    return Cost(seconds, after.application - before.application, after.database - before.database, int(wal_bytes) / MIB)


def _describe_costs(title: str, costs: list[Cost]) -> Figure:
    usual = Cost._make(median(values) for values in zip(*costs, strict=True))
    detail = (
        f"Python {usual.python_seconds:.2f} s, PostgreSQL {usual.database_seconds:.2f} s; "
        f"{usual.seconds:.2f} s elapsed; {usual.wal_mib:,.0f} MiB of WAL"
    )
    return Figure(f"{title}, CPU time", usual.cpu_seconds, "s", detail=detail)


def _get_database_mib(bench: Bench) -> float:
    with bench.session() as admin:
        ((size,),) = admin.execute("SELECT pg_database_size(current_database())")
    return int(size) / MIB


def _time_copy(bench: Bench, path: Path) -> float:
    """Measure how long a plain COPY takes to load the contact file, for comparison with an import.

    The target table has three indexes: on the primary key, the external ID and the email address.
    """
    columns = ", ".join(f"{name} text" for name in HEADER)
    with bench.session() as admin, path.open("rb") as file:
        admin.execute("DROP SCHEMA IF EXISTS anchor CASCADE; CREATE SCHEMA anchor; SET search_path = anchor")
        admin.execute(f"CREATE TABLE people (id bigserial PRIMARY KEY, {columns}, UNIQUE (external_id))")
        admin.execute("CREATE INDEX ON people (lower(email))")
        start = time.monotonic()
        with admin.cursor().copy(f"COPY people ({', '.join(HEADER)}) FROM STDIN (FORMAT csv, HEADER)") as copy:
            while block := file.read(64 * 1024):
                copy.write(block)
        seconds = time.monotonic() - start
        admin.execute("DROP SCHEMA anchor CASCADE")
    return seconds


def _measure_pages(tenant: Tenant, count: int) -> Iterator[Figure]:
    ids = [f"C-{number:08}" for number in range(0, count, count // SAMPLED_CONTACTS)]
    contacts = list(Contact.objects.filter(tenant=tenant, external_id__in=ids))
    web_client = RoleClient()
    web_client.force_login(UserFactory.create(tenants=[tenant], role="Contact managers"))

    def open_page(path: str, search: str = "") -> None:
        url = f"/admin/contacts/{path}"
        response = web_client.post(url, {"q": search}) if search else web_client.get(url)
        assert response.status_code == 200

    searches = []
    pages = []
    with override_settings(ALLOWED_HOSTS=["testserver"]):
        for path in ("", f"{contacts[0].id}/"):
            open_page(path)  # loads the templates
        startup.freeze_gc()  # as the web process does
        for contact in contacts:
            values = contact.values
            name = f"{values['given_name']} {values['family_name']}"
            texts = (str(contact), values["email"], name, name[:3], values["company"], "nobody")
            searches += [measure_seconds(open_page, "", text) for text in texts]
            pages.append(measure_seconds(open_page, f"{contact.id}/"))
    for name, seconds in (("contact search", searches), ("contact page", pages)):
        detail = f"p50 {1000 * percentile(seconds, 50):.0f} ms"
        yield Figure(f"{name}, p95", 1000 * percentile(seconds, 95), "ms", at_most=MAX_PAGE_MS, detail=detail)
