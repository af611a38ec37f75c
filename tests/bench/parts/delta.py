"""Deltas with 1% of the contacts changed: compared with a full build, and again after 100 of them."""

import time
import uuid
from collections.abc import Iterator
from statistics import median
from typing import LiteralString

from exports.files.builder import build
from exports.models import ExportJob
from exports.states import Authorization, Status
from exports.stop_signal import StopSignal
from exports.worker.recipients import Recipients
from exports.worker.writes import FinalWrite
from tests.bench.bench import Bench
from tests.bench.datasets import CONTACTS
from tests.bench.deliveries import claim
from tests.bench.places import BenchDestination, make_place
from tests.bench.results import Figure, format_rounds
from tests.support.contracts import make_contract
from tests.support.routing import run_as

DELTAS = 100
ROUNDS = 5
MAX_RATIO_TO_FULL = 3.0
MAX_GROWTH = 1.3

CHANGE: LiteralString = """
    UPDATE contacts SET originals[2] = 'Name ' || %(step)s
    WHERE tenant_id = %(tenant_id)s AND mod(id, 100) = mod(%(step)s, 100)"""


def run(bench: Bench) -> Iterator[Figure]:
    """Yield build times, including compaction. Each delta changes different contacts."""
    size = bench.sizes.delta_contacts
    columns = [*make_contract().columns, {"header": "change", "format": "change", "value": "A/C/R"}]
    place = make_place(make_contract(only_changes=True, key_column="email", columns=columns), contacts=0)
    deltas, full = [], []
    with bench.session() as admin:
        admin.execute(CONTACTS, [place.tenant_id, size])
        admin.execute("VACUUM ANALYZE contacts")
        initial = _time_delta(place, size)
        for step in range(DELTAS + ROUNDS):
            changed = admin.execute(CHANGE, {"step": step, "tenant_id": place.tenant_id}).rowcount
            if step % 20 == 0:  # as autovacuum does by default, once a fifth of the rows are dead
                admin.execute("VACUUM ANALYZE contacts, delta_rows")
            deltas.append(_time_delta(place, changed))
            if step < ROUNDS:
                full.append(_time_full_build(place))
        admin.execute("TRUNCATE delta_rows")
    first, last = median(deltas[:ROUNDS]), median(deltas[DELTAS:])
    ratios = [delta / whole for delta, whole in zip(deltas[:ROUNDS], full, strict=True)]
    detail = f"{first:.2f} s, full build {median(full):.2f} s; {format_rounds(ratios)}"
    yield Figure(f"delta of {size:,} contacts", median(ratios), "full builds", at_most=MAX_RATIO_TO_FULL, beside=detail)
    yield Figure(f"after {DELTAS} deltas", last / first, "times the first", at_most=MAX_GROWTH, beside=f"{last:.2f} s")
    yield Figure("initial file, which fills the baseline", initial, "s")


def _time_full_build(place: BenchDestination) -> float:
    began = time.monotonic()
    file = run_as("worker", build, uuid.uuid4(), uuid.uuid4(), place.tenant_id, make_contract(), StopSignal())
    seconds = time.monotonic() - began
    file.delete()
    return seconds


def _time_delta(place: BenchDestination, expected_rows: int) -> float:
    """Build a delta and record it as delivered; return the seconds that the build took."""
    job = place.create()
    writes = claim(place, job)
    ExportJob.objects.db_manager("worker").renew_lease(job_id=job.id, attempt_id=writes.attempt_id, lease_seconds=3_600)
    began = time.monotonic()
    file = run_as("worker", build, job.id, writes.attempt_id, place.tenant_id, place.contract, StopSignal())
    seconds = time.monotonic() - began
    file.delete()
    assert file.rows == expected_rows
    name = place.contract.final_name(job.delivery_key)
    result = writes.authorize(file, name, Recipients([], b""), lease_until=time.monotonic() + 60)
    assert result is Authorization.AUTHORIZED
    assert writes.finish_delivery(Status.COMPLETED, None, "Completed: benchmark") is FinalWrite.APPLIED
    return seconds
