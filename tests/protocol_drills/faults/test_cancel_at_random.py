"""Cancel many exports at random moments, and compare each reported outcome with the export's final status."""

import random
import threading
import uuid
from collections import Counter
from concurrent.futures import Future, ThreadPoolExecutor
from typing import TYPE_CHECKING

import pytest
from django.db import connections

from exports.actions.request_cancellation import CancellationInput, Recorded, request_cancellation
from exports.contracts.delivery import ControlFile
from exports.models import CancellationRequest, ExportJob
from exports.states import CancellationOutcome, Status
from exports.support import failpoints
from exports.worker.process import WorkerProcess
from exports.worker.runner import run_wake_up
from tests.support.audit import find_violations
from tests.support.constants import ACTOR, ALIASES
from tests.support.factories import ExportFactory, RecipientFactory
from tests.support.faults.scenarios import AFTER_AUTHORIZATION, BEFORE_AUTHORIZATION
from tests.support.queries import get_transitions
from tests.support.roles import run_as
from tests.support.scale import SCALE, SEED

if TYPE_CHECKING:
    from config.dev.partner import PartnerAccount

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

SLOTS = 4
BEFORE = "before the worker starts"
AFTERWARDS = "after the worker finishes"
PHASES = ((BEFORE,), BEFORE_AUTHORIZATION, AFTER_AUTHORIZATION, (AFTERWARDS,))
"""The points at which the test may cancel an export, grouped by phase of the export's lifecycle.

The outcome of a cancellation depends on the phase. Each phase is equally likely to be chosen.
"""
MOMENTS = tuple(moment for phase in PHASES for moment in phase)

ALLOWED_STATUSES = {
    CancellationOutcome.CANCELED_WHILE_QUEUED: {Status.CANCELED},
    CancellationOutcome.STOP_REQUESTED: {Status.STOPPED},
    CancellationOutcome.STOP_ALREADY_REQUESTED: {Status.STOPPED},
    CancellationOutcome.ALREADY_CANCELED: {Status.CANCELED},
    CancellationOutcome.ALREADY_ENDED: {Status.STOPPED},
    CancellationOutcome.TOO_LATE: {Status.COMPLETED},
}


class RandomCanceler:
    """Runs exports concurrently and tries to cancel them at random moments.

    For each export, one point in `PHASES` is chosen at random. Two cancellation requests are sent when the export
    reaches that point.
    """

    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)  # noqa: S311 - not used for security
        self._moments: dict[uuid.UUID, str] = {}
        self._local = threading.local()
        self._requests: list[Future[None]] = []
        self._cancelers = ThreadPoolExecutor(SLOTS, thread_name_prefix="cancel")
        self._workers = ThreadPoolExecutor(SLOTS, thread_name_prefix="slot")
        self._worker = WorkerProcess()

    def run(self, jobs: list[ExportJob]) -> None:
        """Run the exports, and try to cancel each one at a random point.

        Block until all exports and cancellation requests have finished.
        """
        for job in jobs:
            self._moments[job.id] = self._random.choice(self._random.choice(PHASES))
        for point in MOMENTS:
            failpoints.arm(point, lambda point=point: self._cancel_if_due(point))
        for done in [self._workers.submit(self._run_export, job) for job in jobs]:
            done.result()
        for future in self._requests:
            future.result()
        self._workers.submit(connections["worker"].close)

    def _run_export(self, job: ExportJob) -> None:
        self._local.job = job
        self._cancel_if_due(BEFORE)
        run_as("worker", run_wake_up, job.id, lambda: None, self._worker)
        self._cancel_if_due(AFTERWARDS)
        connections["worker"].close()

    def _cancel_if_due(self, moment: str) -> None:
        """Send two cancellation requests in the background if `moment` is the current export's chosen point."""
        job: ExportJob = self._local.job
        if self._moments.get(job.id) == moment:
            del self._moments[job.id]
            self._requests += [self._cancelers.submit(self._cancel, job) for _ in range(2)]

    def _cancel(self, job: ExportJob) -> None:
        request = CancellationInput(tenant_id=job.tenant_id, job_id=job.id, request_id=uuid.uuid4(), requested_by=ACTOR)
        try:
            assert isinstance(run_as("api", request_cancellation, request), Recorded)
        finally:
            connections["api"].close()


@pytest.mark.soak
@pytest.mark.parametrize("count", [60, pytest.param(200 * SCALE, marks=pytest.mark.soak)])
def test_randomly_timed_cancellations_report_the_correct_outcome(count: int, partner: PartnerAccount) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"control_files": (ControlFile(suffix=".done"),)})
    print(f"seed {SEED}")  # noqa: T201 - needed to reproduce a failure
    jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(count)]

    RandomCanceler(SEED).run(jobs)

    requests = list(CancellationRequest.objects.all())
    assert len(requests) == 2 * count
    assert [request for request in requests if not is_consistent(request)] == []
    assert find_violations() == []
    outcomes = Counter(request.outcome for request in requests)
    print(dict(outcomes))  # noqa: T201 - shown on failure
    assert {CancellationOutcome.CANCELED_WHILE_QUEUED, CancellationOutcome.STOP_REQUESTED} <= set(outcomes)
    assert CancellationOutcome.TOO_LATE in outcomes


def is_consistent(request: CancellationRequest) -> bool:
    """Return whether a cancellation's recorded outcome is consistent with the export's final state."""
    job = ExportJob.objects.get(id=request.job_id)
    outcome = CancellationOutcome(request.outcome)
    if job.status not in ALLOWED_STATUSES[outcome]:
        return False
    if outcome is CancellationOutcome.CANCELED_WHILE_QUEUED:
        return job.attempt_count == 0 and get_transitions(job) == [] and job.cancellation_request_id == request.id
    if outcome is CancellationOutcome.STOP_REQUESTED:
        return job.stop_request_id == request.id and job.delivery_authorized_at is None
    if outcome is CancellationOutcome.TOO_LATE:
        return job.delivery_authorized_at is not None and request.found_delivery_authorized_at is not None
    return True
