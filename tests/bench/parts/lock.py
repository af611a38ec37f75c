"""What cancellations of other exports, at full speed, add to the time of a claim."""

import threading
import time
import uuid
from collections.abc import Iterator
from statistics import median

from exports.actions.request_cancellation import CancellationInput, Recorded, request_cancellation
from tests.bench.bench import Bench
from tests.bench.deliveries import claim
from tests.bench.places import BY, BenchDestination, make_place
from tests.bench.programs import run_child
from tests.bench.results import Figure, format_rounds, percentile
from tests.support.routing import run_as

CLAIMS = 300
A_SECOND = 100.0
ROUNDS = 3
MOST = 2.0


def run(bench: Bench) -> Iterator[Figure]:
    """Yield the p99 of claims beside cancellations as a multiple of the p99 without, rounds taken in turn."""
    rounds, cancelled = [], 0
    with run_child(bench, "parts.lock.cancel_exports", str(make_place().contract_id)) as other:
        _measure_claims(make_place())  # the first claims open and prepare everything
        for _ in range(ROUNDS):
            idle = _measure_claims(make_place())
            other.tell("go")
            busy = _measure_claims(make_place())
            cancelled += int(other.ask("stop"))
            rounds.append((idle, busy))
    idle, busy = (median(each) for each in zip(*rounds, strict=True))
    ratios = [busy / idle for idle, busy in rounds]
    words = f"idle {idle:.1f} ms, beside {cancelled} cancellations {busy:.1f} ms; {format_rounds(ratios)}"
    yield Figure("p99 of a claim", median(ratios), "times idle", at_most=MOST, beside=words)


def _measure_claims(place: BenchDestination) -> float:
    """Claim at a steady pace; return the p99 in milliseconds."""
    took = []
    for _ in range(CLAIMS):
        job = place.create()
        began = time.monotonic()
        claim(place, job)
        took.append((time.monotonic() - began) * 1000)
        time.sleep(max(0.0, 1 / A_SECOND - took[-1] / 1000))
    return percentile(took, 99)


def cancel_exports(orders: Iterator[str], contract_id: str) -> Iterator[object]:
    """From one line to the next, create exports and cancel them; yield how many (a measuring process)."""
    place = BenchDestination.find(contract_id)
    for _ in orders:
        stop, count = threading.Event(), [0]

        def cancel(stop: threading.Event = stop, count: list[int] = count) -> None:
            while not stop.is_set():
                job = place.create()
                click = CancellationInput(
                    tenant_id=job.tenant_id, job_id=job.id, request_id=uuid.uuid4(), requested_by=BY, reason=None
                )
                assert isinstance(run_as("api", request_cancellation, click), Recorded)
                count[0] += 1

        thread = threading.Thread(target=cancel)
        thread.start()
        next(orders)
        stop.set()
        thread.join()
        yield count[0]
