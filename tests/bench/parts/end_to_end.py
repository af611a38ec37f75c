"""Small exports from the dispatcher to a real OpenSSH server, beside a plain Celery task that uploads the same."""

from collections.abc import Iterator
from statistics import median

import redis

from config.dev.processes import wait_until
from exports.models import ExportJob
from exports.states import TERMINAL, Status
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.places import BenchDestination, make_place, run_partner
from tests.bench.results import Figure, format_rounds
from tests.support.sftp.partner import TestPartner

JOBS = 1_000
CONTACTS = 100
PROCESSES = 2
ROUNDS = 5
MUST = 0.4
SECONDS = 300.0
"""Bound on a round; it takes well under a minute on a quiet machine."""
TOOK = """
    SELECT extract(epoch FROM max(e.recorded_at) - least(min(e.recorded_at), min(o.published_at)))::float8
    FROM export_attempt_events e JOIN outbox o USING (job_id) JOIN export_jobs j ON j.id = e.job_id
    WHERE j.created_at >= %s"""
"""From dispatch to the last end: a process that starts is not measured, neither of ours nor of theirs."""


def run(bench: Bench) -> Iterator[Figure]:
    """Yield exports per second as a part of the plain task's, rounds taken in turn."""
    with run_partner() as partner:
        place = make_place(partner.contract, partner.secret, contacts=CONTACTS)
        rounds = [(JOBS / _run_ours(bench, place), JOBS / _run_plain(bench, place, partner)) for _ in range(ROUNDS)]
        log = (partner.root.parent / "sshd.log").read_text(errors="replace")
    ours, plain = (median(each) for each in zip(*rounds, strict=True))
    ratios = [mine / theirs for mine, theirs in rounds]
    words = f"{ours:.1f} exports/s, the task {plain:.0f} files/s; {format_rounds(ratios)}"
    yield Figure(f"{JOBS:,} exports", median(ratios), "of a plain task", at_least=MUST, beside=words)
    connections = log.count("Accepted publickey") / ROUNDS / PROCESSES - deployment.SLOTS
    yield Figure("SFTP connections a worker process", connections, "", at_most=deployment.SLOTS)


def _run_ours(bench: Bench, place: BenchDestination) -> float:
    """Create the exports, then run them; return seconds."""
    with bench.session() as owner:
        row = owner.execute("SELECT clock_timestamp()").fetchone()
        for _ in range(JOBS):
            place.create()
        with deployment.run_workers(bench, PROCESSES), deployment.run_dispatcher(bench):
            _wait_for_all()
        took = owner.execute(TOOK, row).fetchone()
    assert took is not None
    return float(took[0])


def _run_plain(bench: Bench, place: BenchDestination, partner: TestPartner) -> float:
    """Send as many tasks, then run them in as many processes and threads; return seconds."""
    key = bench.directory / "plain_key"
    key.write_text(partner.secret.private_key)
    key.chmod(0o600)
    url = bench.values["BROKER_URL"].removesuffix("/0") + "/1"
    variables = {
        "BROKER_URL": url,
        "PLAIN_DATABASE": bench.url(),
        "PLAIN_TENANT": str(place.tenant_id),
        "PLAIN_KEY": str(key),
        "PLAIN_PORT": str(place.contract.port),
        "PLAIN_USER": place.contract.user,
        "PLAIN_FOLDER": place.contract.folder,
    }
    with redis.Redis.from_url(url) as broker:
        broker.flushdb()
        send = f"from tests.bench.plain_task import deliver\nfor each in range({JOBS}): deliver.delay(each)"
        with bench.process("plain-send", ["-c", send], "worker", descriptor=None, **variables) as sender:
            sender_ended = wait_until(lambda: broker.llen("celery") == JOBS, SECONDS)
        assert sender_ended, sender.read_output()
        with deployment.run_plain_workers(bench, PROCESSES, **variables):
            wait_until(lambda: broker.llen("times") >= JOBS, SECONDS)
        times = [tuple(map(float, each.split())) for each in broker.lrange("times", 0, -1)]
        broker.flushdb()
    return max(end for _, end in times) - min(start for start, _ in times)


def _wait_for_all() -> None:
    """Wait until all are delivered. Anything that ended otherwise is an error."""
    wait_until(lambda: not ExportJob.objects.exclude(status__in=TERMINAL).exists(), SECONDS)
    if ExportJob.objects.exclude(status=Status.COMPLETED).exists():
        raise RuntimeError(f"not all of {JOBS} exports were completed within {SECONDS:.0f} s")
