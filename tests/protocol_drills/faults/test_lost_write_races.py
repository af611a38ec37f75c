"""Tests in which a worker's write never reaches the database, and another process changes the export.

The worker must then reread the export's status and check which attempt owns the export. Otherwise, it
could mistake another attempt's progress for its own (invariants I3, I6).
"""

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

import pytest

from exports.models import ExportJob
from exports.states import Authorization, Claim, Status
from exports.worker.writes import FinalWriteResult
from tests.support.constants import ALIASES
from tests.support.decisions import complete_original_of
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.attempt_writes import ATTEMPT_WRITES, WriteContext
from tests.support.faults.wire_proxy import Fault
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.transitions import authorize, cancel, claim, expire_lease

if TYPE_CHECKING:
    from collections.abc import Callable

    from tests.support.faults.wire_proxy import WireProxy

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_worker"]),
    pytest.mark.usefixtures("check_invariants"),
]

WRITES = {write.name: write for write in ATTEMPT_WRITES}


def cancel_export(context: WriteContext) -> None:
    cancel(context.job)


def take_over(context: WriteContext) -> None:
    expire_lease(context.job)
    recovered = recover()
    assert recovered.requeued + recovered.completed + recovered.outcome_unknown == 1


def claim_elsewhere(context: WriteContext) -> None:
    claim(context.job, context.recipient.destination)


def take_over_and_claim(context: WriteContext) -> None:
    take_over(context)
    claim_elsewhere(context)


def take_over_and_authorize(context: WriteContext) -> None:
    take_over_and_claim(context)
    assert authorize(reload(context.job), context.recipient.destination) is Authorization.AUTHORIZED


def complete_original(context: WriteContext) -> None:
    complete_original_of(context.job)


def running_replacement(recipient: Recipient) -> ExportJob:
    return ExportFactory.create(destination=recipient.destination, replacement=True, running=True)


@dataclass(frozen=True)
class Case:
    """A test case for a race between a worker and another process.

    The worker starts the database write in this case's `write` field, but the SQL statement never reaches the database.
    Meanwhile, the other process changes the export. The method must then return `result`.
    """

    write: str
    change: Callable[[WriteContext], None]
    result: object
    status: Status
    arrange: Callable[[Recipient], ExportJob] | None = None
    still_owned: bool = False

    def __str__(self) -> str:
        return f"{self.write}, {self.change.__name__.replace('_', ' ')}"


CASES = (
    Case("claim", cancel_export, Claim.LOST, Status.CANCELED),
    Case("claim", claim_elsewhere, Claim.LOST, Status.RUNNING),
    Case("authorize", cancel_export, Authorization.STOP_RECORDED, Status.RUNNING, still_owned=True),
    Case("authorize", take_over, Authorization.NOT_OWNER, Status.QUEUED),
    Case("authorize", take_over_and_claim, Authorization.NOT_OWNER, Status.RUNNING),
    Case("authorize", take_over_and_authorize, Authorization.NOT_OWNER, Status.DELIVERING),
    Case(
        "authorize",
        complete_original,
        Authorization.ORIGINAL_COMPLETED,
        Status.RUNNING,
        running_replacement,
        still_owned=True,
    ),
    Case("failed", take_over, FinalWriteResult.REFUSED, Status.QUEUED),
    Case("failed", take_over_and_claim, FinalWriteResult.REFUSED, Status.RUNNING),
    Case("returned", take_over_and_claim, FinalWriteResult.REFUSED, Status.RUNNING),
)


@pytest.mark.soak_except(
    "claim, cancel export", "authorize, cancel export", "authorize, complete original", "returned, take over and claim"
)
@pytest.mark.parametrize("case", CASES, ids=str)
def test_retried_write_detects_a_concurrent_change(
    case: Case, proxy: WireProxy, proxied_worker: str, recipient: Recipient
) -> None:
    write = WRITES[case.write]
    context = replace(write, arrange=case.arrange or write.arrange).prepare(recipient, proxied_worker)
    injected = proxy.inject(write.statement, Fault.DROP_REQUEST, then=lambda: case.change(context))

    assert write.write(context) == case.result

    injected.wait()
    row = reload(context.job)
    assert row.status == case.status
    assert (row.attempt_id == context.writes.attempt_id) == case.still_owned
