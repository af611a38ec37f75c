"""Benchmarks for delta files, which contain only changed contacts.

One benchmark compares a full file with a delta in which 1% of the contacts have changed. Another checks
that a series of deltas does not get slower over time.
"""

import uuid
from collections.abc import Iterator

from exports.models import AuthorizedFile, Destination, ExportAttemptEvent
from exports.states import EventKind
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.contacts import load_contacts, vacuum
from tests.bench.crm_file import EXPORTED
from tests.bench.results import Figure, compare
from tests.bench.workload import create_destination, deliver, run_partner
from tests.support.sftp.partner import TestPartner

DELTAS = 100
DELTAS_PER_VACUUM = 20
"""The number of delta exports that the benchmark runs before each VACUUM.

This imitates autovacuum, whose default threshold is reached when a fifth of the rows are dead.
"""
MAX_RATIO_TO_FULL = 3.0
MAX_GROWTH = 1.3

COLUMNS = (*EXPORTED, {"header": "change", "format": "change", "value": "A/C/R"})
CHANGE_ONE_PERCENT = "UPDATE contacts SET originals[2] = %s WHERE tenant_id = %s AND mod(id, 100) = mod(%s, 100)"


def run(bench: Bench) -> Iterator[Figure]:
    """Measure how long delta files take to build, including the time to compact the baseline.

    There are two measurements:

    - On the small data set: whether builds get slower over a long series of deltas.
    - On the large data set: how the time for a delta compares with the time for a full file.
    """
    with run_partner() as partner, deployment.run_workers(bench, 1), deployment.run_dispatcher(bench):
        count = bench.sizes.small_contacts
        destination = _create_delta_destination(bench, partner, count)
        _time_build(destination, count)
        series = [_time_delta(bench, destination, step) for step in range(DELTAS + bench.rounds)]
        rounds = list(zip(series[DELTAS:], series, strict=False))
        yield compare(f"after {DELTAS} deltas of {count:,} contacts", "times the first", rounds, at_most=MAX_GROWTH)

        count = bench.sizes.contacts
        destination = _create_delta_destination(bench, partner, count)
        full = create_destination(partner, destination.tenant, columns=EXPORTED)
        yield Figure("initial file, which fills the baseline", _time_build(destination, count), "s")
        rounds = [(_time_delta(bench, destination, step), _time_build(full, count)) for step in range(bench.rounds)]
        yield compare(f"delta of {count:,} contacts", "full builds", rounds, at_most=MAX_RATIO_TO_FULL)


def _create_delta_destination(bench: Bench, partner: TestPartner, count: int) -> Destination:
    tenant = load_contacts(bench, count)
    return create_destination(partner, tenant, only_changes=True, key_column="external_id", columns=COLUMNS)


def _time_delta(bench: Bench, destination: Destination, step: int) -> float:
    """Modify 1% of the contacts, run a delta export, and return the export's build time in seconds.

    `step` determines which contacts are modified.
    """
    with bench.session() as admin:
        changed = admin.execute(CHANGE_ONE_PERCENT, [uuid.uuid4().hex[:8], destination.tenant_id, step]).rowcount
    if step % DELTAS_PER_VACUUM == 0:
        vacuum(bench)
    return _time_build(destination, changed)


def _time_build(destination: Destination, expected_rows: int) -> float:
    """Deliver an export, and return its build time in seconds, measured from claim to delivery authorization."""
    job = deliver(destination)
    assert AuthorizedFile.objects.get(job_id=job.id).rows == expected_rows
    assert job.delivery_authorized_at is not None
    claim = ExportAttemptEvent.objects.get(job_id=job.id, kind=EventKind.CLAIMED)
    return (job.delivery_authorized_at - claim.recorded_at).total_seconds()
