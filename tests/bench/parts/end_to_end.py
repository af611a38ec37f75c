"""Compares how fast the application and a plain Celery task deliver small exports to an OpenSSH server."""

from collections.abc import Iterator

import redis

from config.embedded.processes import wait_until
from exports.models import Destination, Tenant
from exports.states import Status
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.results import Figure, compare
from tests.bench.workload import create_destination, run_partner, wait_for_status
from tests.support.factories import ExportFactory, TenantFactory
from tests.support.sftp.partner import TestPartner

JOBS = 1_000
CONTACTS = 100
PROCESSES = 2
MIN_SPEED_OF_PLAIN_TASK = 0.3
MAX_ROUND_SECONDS = 300.0
DURATION = """
    SELECT extract(epoch FROM max(e.recorded_at) - least(min(e.recorded_at), min(o.published_at)))::float8
    FROM export_attempt_events e JOIN outbox o USING (job_id)
    WHERE job_id = ANY (%s)"""
"""SQL that returns the duration of a batch of exports, in seconds.

The duration is measured from the publication of the first wake-up message to the last export event.
It excludes process startup, as does the baseline benchmark of a plain Celery task.
"""


def run(bench: Bench) -> Iterator[Figure]:
    """Compare the throughput of exports with that of a plain Celery task.

    Also count the SFTP connections that each worker process opens.
    """
    tenant = TenantFactory.create(contacts=CONTACTS)
    with run_partner() as partner:
        destination = create_destination(partner, tenant)
        rounds = [
            (_time_plain_tasks(bench, tenant, partner), _time_exports(bench, destination)) for _ in range(bench.rounds)
        ]
        log = (partner.root.parent / "sshd.log").read_text(errors="replace")
    yield compare(f"{JOBS:,} exports", "of the plain task's speed", rounds, at_least=MIN_SPEED_OF_PLAIN_TASK)
    # The log also has one connection for each slot of the plain task.
    connections = log.count("Accepted publickey") / bench.rounds / PROCESSES - deployment.SLOTS
    yield Figure("SFTP connections per worker process", connections, "", at_most=deployment.SLOTS)


def _time_exports(bench: Bench, destination: Destination) -> float:
    """Queue the exports, start the workers, and return the total delivery time in seconds."""
    ids = [job.id for job in ExportFactory.create_batch(JOBS, destination=destination)]
    with deployment.run_workers(bench, PROCESSES), deployment.run_dispatcher(bench):
        wait_for_status(ids, Status.COMPLETED)
    with bench.session() as admin:
        ((seconds,),) = admin.execute(DURATION, [ids])
    return float(seconds)


def _time_plain_tasks(bench: Bench, tenant: Tenant, partner: TestPartner) -> float:
    """Run the benchmark's uploads with a minimal Celery task, and return the duration in seconds.

    The result is a baseline for comparison with the application. To keep the comparison fair, the task
    gets as many processes and threads as the application does.
    """
    key = bench.directory / "plain_key"
    key.write_text(partner.secret.private_key)
    key.chmod(0o600)
    url = bench.values["BROKER_URL"].removesuffix("/0") + "/1"
    variables = {
        "BROKER_URL": url,
        "PLAIN_DATABASE": bench.url(),
        "PLAIN_TENANT": str(tenant.id),
        "PLAIN_KEY": str(key),
        "PLAIN_PORT": str(partner.terms.port),
        "PLAIN_USER": partner.terms.user,
        "PLAIN_FOLDER": partner.terms.folder,
    }
    with redis.Redis.from_url(url) as broker:
        broker.flushdb()
        send = f"from tests.bench.plain_task import deliver\nfor each in range({JOBS}): deliver.delay(each)"
        with bench.process("plain-send", ["-c", send], "worker", descriptor=None, **variables) as sender:
            is_sent = wait_until(lambda: broker.llen("celery") == JOBS, MAX_ROUND_SECONDS)
        assert is_sent, sender.read_output()
        with deployment.run_plain_workers(bench, PROCESSES, **variables):
            assert wait_until(lambda: broker.llen("times") >= JOBS, MAX_ROUND_SECONDS)
        times = [tuple(map(float, each.split())) for each in broker.lrange("times", 0, -1)]
        broker.flushdb()
    return max(end for _, end in times) - min(start for start, _ in times)
