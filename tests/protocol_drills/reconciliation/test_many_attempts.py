"""Tests the recovery job with a large backlog of expired attempts, and with many attempts of one export."""

import time
from collections import Counter
from collections.abc import Callable

import pytest

from config.dev.partner import PartnerAccount
from exports.models import Destination, ExportJob
from exports.states import FailureReason
from reconciliation import recovery
from tests.support.audit import run_audit
from tests.support.constants import ALIASES, CONTENT
from tests.support.factories import BatchState, DestinationFactory, ExportBatchFactory, ExportFactory
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.transitions import claim

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.mark.parametrize("size", [200, pytest.param(5_000, marks=pytest.mark.soak)])
def test_recovery_handles_all_expired_attempts_in_one_run(
    reachable: Destination,
    partner: PartnerAccount,
    record_property: Callable[[str, object], None],
    monkeypatch: pytest.MonkeyPatch,
    size: int,
) -> None:
    # Allow extra time, because other tests run on the same machine.
    monkeypatch.setattr(recovery, "MAX_RUN_SECONDS", 2 * recovery.MAX_RUN_SECONDS)
    unreachable = DestinationFactory.create(approved=True)
    tenth = size // 10
    ExportBatchFactory.create(destination=unreachable, state=BatchState.RUNNING, count=3 * tenth)
    ExportBatchFactory.create(destination=unreachable, state=BatchState.STOP_REQUESTED, count=2 * tenth)
    ExportBatchFactory.create(destination=unreachable, state=BatchState.LAST_ATTEMPT, count=tenth)
    ExportBatchFactory.create(destination=unreachable, state=BatchState.PUBLISHED, count=tenth)
    ExportBatchFactory.create(
        destination=unreachable, state=BatchState.ABOUT_TO_PUBLISH, count=tenth, expired_seconds=10_000
    )
    announced = ExportBatchFactory.create(destination=reachable, state=BatchState.ABOUT_TO_PUBLISH, count=2 * tenth)
    for _, name in announced[:tenth]:
        (partner.directory / name).write_bytes(CONTENT)

    started_at = time.monotonic()
    recovered = recover()
    record_property("seconds", time.monotonic() - started_at)

    assert recovered.unfinished == 0
    assert (recovered.requeued, recovered.stopped, recovered.exhausted) == (3 * tenth, 2 * tenth, tenth)
    assert (recovered.completed, recovered.outcome_unknown) == (2 * tenth, 2 * tenth)
    assert Counter(ExportJob.objects.values_list("status", flat=True)) == {
        "Queued": 3 * tenth,
        "Stopped": 2 * tenth,
        "Failed": tenth,
        "Completed": 2 * tenth,
        "OutcomeUnknown": 2 * tenth,
    }
    assert [str(finding) for finding in run_audit()] == []


def test_export_fails_after_fifty_gracefully_interrupted_attempts(approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination)
    for _ in range(50):
        attempt_id = claim(reload(job), approved_destination)
        ExportJob.objects.db_manager("worker").return_lease(job_id=job.id, attempt_id=attempt_id)
        recover()

    assert (reload(job).failure_reason, reload(job).attempt_count) == (FailureReason.ATTEMPTS_EXHAUSTED, 50)
