"""Clicks on cancel at random moments of many exports' lives: what each was told is where its export ended."""

from __future__ import annotations

import random
import threading
import uuid
from collections import Counter
from concurrent.futures import Future, ThreadPoolExecutor
from typing import TYPE_CHECKING

import pytest
from django.db import connections

from exports import failpoints
from exports.actions.request_cancellation import CancellationInput, Recorded, request_cancellation
from exports.contracts.delivery import ControlFile
from exports.models import CancellationRequest, ExportJob
from exports.states import CancellationOutcome, Status
from exports.worker.process import WorkerProcess
from exports.worker.runner import run_wake_up
from tests.support.audit import run_audit
from tests.support.constants import ACTOR
from tests.support.factories import ExportFactory, RecipientFactory
from tests.support.faults.scenarios import AFTER_CUTOFF_2, BEFORE_CUTOFF_2
from tests.support.queries import get_transitions
from tests.support.routing import run_as

if TYPE_CHECKING:
    from collections.abc import Iterator

    from config.dev.partner import PartnerAccount

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "auditor"])

SLOTS = 4
BEFORE, AFTERWARDS = "before it starts", "after it ended"
PARTS = ((BEFORE,), BEFORE_CUTOFF_2, AFTER_CUTOFF_2, (AFTERWARDS,))
"""Parts of a life between which a click finds something else; the first two pass quickly and are met as often."""
MOMENTS = tuple(moment for part in PARTS for moment in part)

MAY_END = {
    CancellationOutcome.CANCELED_WHILE_QUEUED: {Status.CANCELED},
    CancellationOutcome.STOP_REQUESTED: {Status.STOPPED},
    CancellationOutcome.STOP_ALREADY_REQUESTED: {Status.STOPPED},
    CancellationOutcome.ALREADY_CANCELED: {Status.CANCELED},
    CancellationOutcome.ALREADY_ENDED: {Status.STOPPED},
    CancellationOutcome.TOO_LATE: {Status.COMPLETED},
}


class Clicking:
    """Lets wake-ups run in a few slots, and clicks twice at a random moment of each export's life."""

    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)  # noqa: S311 - a moment, not a secret
        self._moments: dict[uuid.UUID, str] = {}
        self._here = threading.local()
        self._clicks: list[Future[None]] = []
        self._clickers = ThreadPoolExecutor(SLOTS, thread_name_prefix="click")
        self._workers = ThreadPoolExecutor(SLOTS, thread_name_prefix="slot")
        self._worker = WorkerProcess()

    def run(self, jobs: list[ExportJob]) -> None:
        """Take every export to its end."""
        for job in jobs:
            self._moments[job.id] = self._random.choice(self._random.choice(PARTS))
        for point in MOMENTS:
            failpoints.arm(point, lambda point=point: self._at(point))  # type: ignore[misc] # bound early
        for done in [self._workers.submit(self._live, job) for job in jobs]:
            done.result()
        for clicked in self._clicks:
            clicked.result()
        self._workers.submit(connections["worker"].close)

    def _live(self, job: ExportJob) -> None:
        self._here.job = job
        self._at(BEFORE)
        run_as("worker", run_wake_up, job.id, lambda: None, self._worker)
        self._at(AFTERWARDS)
        connections["worker"].close()

    def _at(self, moment: str) -> None:
        """Start the clicks when this is the export's moment; the attempt goes on at once."""
        job: ExportJob = self._here.job
        if self._moments.get(job.id) == moment:
            del self._moments[job.id]
            self._clicks += [self._clickers.submit(self._click, job) for _ in range(2)]

    def _click(self, job: ExportJob) -> None:
        click = CancellationInput(tenant_id=job.tenant_id, job_id=job.id, request_id=uuid.uuid4(), requested_by=ACTOR)
        try:
            assert isinstance(run_as("api", request_cancellation, click), Recorded)
        finally:
            connections["api"].close()


@pytest.fixture(autouse=True)
def _disarmed() -> Iterator[None]:
    yield
    failpoints.disarm()


@pytest.mark.parametrize("count", [60, pytest.param(1_000, marks=pytest.mark.soak)])
def test_what_every_click_was_told_agrees_with_where_its_export_ended(count: int, partner: PartnerAccount) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"control_files": (ControlFile(suffix=".done"),)})
    seed = random.randrange(1_000_000)  # noqa: S311 - printed, so that a failure can be repeated
    print(f"seed {seed}")  # noqa: T201 - the same
    jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(count)]

    Clicking(seed).run(jobs)

    clicks = list(CancellationRequest.objects.all())
    assert len(clicks) == 2 * count
    assert [click for click in clicks if not agrees(click)] == []
    assert [str(finding) for finding in run_audit() if finding.rule.is_violation] == []
    outcomes = Counter(click.outcome for click in clicks)
    print(dict(outcomes))  # noqa: T201 - which moments were met
    assert {CancellationOutcome.CANCELED_WHILE_QUEUED, CancellationOutcome.STOP_REQUESTED} <= set(outcomes)
    assert CancellationOutcome.TOO_LATE in outcomes


def agrees(click: CancellationRequest) -> bool:
    """Whether this record is true of its export as it ended."""
    job = ExportJob.objects.get(id=click.job_id)
    outcome = CancellationOutcome(click.outcome)
    if job.status not in MAY_END[outcome]:
        return False
    if outcome is CancellationOutcome.CANCELED_WHILE_QUEUED:
        return job.attempt_count == 0 and get_transitions(job) == [] and job.cancellation_request_id == click.id
    if outcome is CancellationOutcome.STOP_REQUESTED:
        return job.stop_request_id == click.id and job.delivery_authorized_at is None
    if outcome is CancellationOutcome.TOO_LATE:
        return job.delivery_authorized_at is not None and click.found_delivery_authorized_at is not None
    return True
