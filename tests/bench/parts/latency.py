"""How long an export waits from its creation to its claim: on an idle system, and under fifty a second."""

import signal
import threading
from collections.abc import Iterator

import psycopg
from django.db import connections

from exports.conf import get_settings
from exports.queue import dispatcher
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.flow import create_in_background, create_steadily, measure_waits
from tests.bench.places import BenchDestination, make_place, run_partner
from tests.bench.programs import run_child
from tests.bench.results import Figure, percentile
from tests.support.routing import run_as

IDLE_A_SECOND, IDLE_SECONDS = 4.0, 25.0
BUSY_A_SECOND, BUSY_SECONDS = 50.0, 20.0
SELDOM_MS = 1_000
"""A poll so seldom that a low latency is NOTIFY's."""
IDLE_P50_MS, IDLE_P99_MS, BUSY_P99_MS = 50, 250, 60
NOTIFYING = """
    CREATE OR REPLACE FUNCTION bench_tell() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NOTIFY outbox; RETURN NULL; END';
    CREATE OR REPLACE TRIGGER bench_tell AFTER INSERT ON outbox FOR EACH STATEMENT EXECUTE FUNCTION bench_tell()"""


def run(bench: Bench) -> Iterator[Figure]:
    """Yield percentiles, by the clock of the database alone."""
    with run_partner() as partner:
        place = make_place(partner.contract, partner.secret)
        with deployment.run_dispatcher(bench):
            p50, p99, words = _measure_idle(bench, place)
        words += f", a poll of {get_settings().dispatch_poll_ms} ms"
        yield Figure("idle, p50", p50, "ms", at_most=IDLE_P50_MS, beside=words)
        yield Figure("idle, p99", p99, "ms", at_most=IDLE_P99_MS, beside=words)
        with bench.session() as owner:
            owner.execute(NOTIFYING)
            with run_child(bench, "parts.latency.dispatch_when_notified", EXPORT_DISPATCH_POLL_MS=str(SELDOM_MS)):
                p50, p99, words = _measure_idle(bench, place)
            owner.execute("DROP FUNCTION bench_tell CASCADE")
        yield Figure("idle, woken by NOTIFY, p50", p50, "ms", beside=words)
        yield Figure("idle, woken by NOTIFY, p99", p99, "ms", beside=words)
        yield _measure_busy(bench, place)


def _measure_idle(bench: Bench, place: BenchDestination) -> tuple[float, float, str]:
    with deployment.run_workers(bench, 1):
        create_steadily(place, IDLE_A_SECOND, 2.0)  # the first exports open every connection
        waits = measure_waits(bench, create_steadily(place, IDLE_A_SECOND, IDLE_SECONDS))
    return percentile(waits, 50), percentile(waits, 99), f"{len(waits)} exports"


def _measure_busy(bench: Bench, place: BenchDestination) -> Figure:
    with deployment.run_workers(bench), deployment.run_dispatcher(bench):
        measure_waits(bench, create_steadily(place, BUSY_A_SECOND / 2, 2.0))  # every slot opens its sessions
        with create_in_background(place, BUSY_A_SECOND) as made:
            threading.Event().wait(BUSY_SECONDS)
        waits = measure_waits(bench, made)
    words = f"{len(made) / BUSY_SECONDS:.0f} exports/s to OpenSSH, p50 {percentile(waits, 50):.0f} ms"
    return Figure("under 50 a second, p99", percentile(waits, 99), "ms", at_most=BUSY_P99_MS, beside=words)


class _Notified(threading.Event):
    """Waits for its poll as the dispatcher does, or for word of a new row, whichever comes first."""

    def __init__(self) -> None:
        super().__init__()
        self._session = psycopg.connect(**connections["dispatcher"].get_connection_params(), autocommit=True)
        self._session.execute("LISTEN outbox")

    def wait(self, timeout: float | None = None) -> bool:
        """Return at once for what was said since the last wait."""
        list(self._session.notifies(timeout=timeout, stop_after=1))
        return self.is_set()


def dispatch_when_notified(_orders: Iterator[str]) -> Iterator[object]:
    """Run the dispatcher, woken by NOTIFY before its poll is due, until SIGTERM (a measuring process)."""
    stopped = _Notified()
    signal.signal(signal.SIGTERM, lambda *_: stopped.set())
    run_as("dispatcher", dispatcher.run, stopped)
    yield "stopped"
