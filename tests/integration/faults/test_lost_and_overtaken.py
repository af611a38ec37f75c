"""A write of an attempt that got no answer, while something else was done to the row: the row is believed, wholly.

State and ownership are read together: another attempt's Running or Delivering is not this one's, and what refuses
cutoff 2 by now is found although the write itself never arrived (I3, I6).
"""

from __future__ import annotations

import uuid
from dataclasses import dataclass
from typing import TYPE_CHECKING

import pytest

from exports.actions.request_cancellation import CancellationInput, request_cancellation
from exports.models import ExportJob
from exports.states import Authorization, Claim, Status
from exports.worker.writes import FinalWrite
from tests.support.constants import ACTOR
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.attempt_writes import ATTEMPT_WRITES, FILE, Situation, claim
from tests.support.faults.replacements import complete_original_of
from tests.support.faults.wire_proxy import Fault
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.routing import run_as
from tests.support.transitions import expire_lease

if TYPE_CHECKING:
    from collections.abc import Callable

    from tests.support.faults.wire_proxy import WireProxy

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "reconciliation", "lossy"]),
    pytest.mark.usefixtures("audited"),
]

WRITES = {write.name: write for write in ATTEMPT_WRITES}


def is_stopped_by_a_click(at: Situation) -> None:
    job = reload(at.job)
    click = CancellationInput(tenant_id=job.tenant_id, job_id=job.id, request_id=uuid.uuid4(), requested_by=ACTOR)
    run_as("api", request_cancellation, click)


def is_taken_over(at: Situation) -> None:
    expire_lease(at.job)
    recovered = recover()
    assert recovered.requeued + recovered.completed + recovered.outcome_unknown == 1


def is_claimed_by_another(at: Situation) -> None:
    claim(at.job, at.recipient)


def is_built_by_another(at: Situation) -> None:
    is_taken_over(at)
    is_claimed_by_another(at)


def is_delivered_by_another(at: Situation) -> None:
    is_built_by_another(at)
    attempt_id = reload(at.job).attempt_id
    assert attempt_id is not None
    word = ExportJob.objects.db_manager("worker").authorize_delivery(
        job_id=at.job.id,
        attempt_id=attempt_id,
        final_name=at.recipient.file_path(at.job).name,
        file_rows=FILE.rows,
        file_bytes=FILE.bytes,
        file_sha256=FILE.sha256,
        parts=[],
        members=b"",
    )
    assert word is Authorization.AUTHORIZED


def has_its_original_completed(at: Situation) -> None:
    complete_original_of(at.job)


def a_running_replacement(recipient: Recipient) -> ExportJob:
    job = ExportFactory.create(destination=recipient.destination, replacement=True)
    claim(job, recipient)
    return reload(job)


@dataclass(frozen=True)
class Overtaken:
    """A write that never arrives, what somebody else does meanwhile, and what the writer then knows."""

    write: str
    by: Callable[[Situation], None]
    answer: object
    status: Status
    arrange: Callable[[Recipient], ExportJob] | None = None
    still_owned: bool = False

    def __str__(self) -> str:
        return f"{self.write}, {self.by.__name__.replace('_', ' ')}"


CASES = (
    Overtaken("claim", is_stopped_by_a_click, Claim.LOST, Status.CANCELED),
    Overtaken("claim", is_claimed_by_another, Claim.LOST, Status.RUNNING),
    Overtaken("authorize", is_stopped_by_a_click, Authorization.STOP_RECORDED, Status.RUNNING, still_owned=True),
    Overtaken("authorize", is_taken_over, Authorization.NOT_OWNER, Status.QUEUED),
    Overtaken("authorize", is_built_by_another, Authorization.NOT_OWNER, Status.RUNNING),
    Overtaken("authorize", is_delivered_by_another, Authorization.NOT_OWNER, Status.DELIVERING),
    Overtaken(
        "authorize",
        has_its_original_completed,
        Authorization.ORIGINAL_COMPLETED,
        Status.RUNNING,
        a_running_replacement,
        still_owned=True,
    ),
    Overtaken("failed", is_taken_over, FinalWrite.REFUSED, Status.QUEUED),
    Overtaken("failed", is_built_by_another, FinalWrite.REFUSED, Status.RUNNING),
    Overtaken("returned", is_built_by_another, FinalWrite.REFUSED, Status.RUNNING),
)


@pytest.mark.parametrize("case", CASES, ids=str)
def test_what_was_done_to_the_row_meanwhile_is_the_answer(
    case: Overtaken, proxy: WireProxy, lossy: str, recipient: Recipient
) -> None:
    write, at = WRITES[case.write], situation(case, recipient, lossy)
    injected = proxy.inject(write.statement, Fault.DROP_REQUEST, then=lambda: case.by(at))

    assert write.write(at) == case.answer

    injected.wait()
    row = reload(at.job)
    assert row.status == case.status
    assert (row.attempt_id == at.writes.attempt_id) == case.still_owned


def situation(case: Overtaken, recipient: Recipient, using: str) -> Situation:
    """Bring an export to the state before the write, or to a state of its own."""
    at = WRITES[case.write].situation(recipient, using)
    if case.arrange is None:
        return at
    job = case.arrange(recipient)
    assert job.attempt_id is not None
    at.writes.job_id, at.writes.attempt_id = job.id, job.attempt_id
    return Situation(recipient, job, at.writes)
