"""Tests that a cancellation request has the right outcome in each export status."""

import pytest

from exports.actions.request_cancellation import decide
from exports.states import CancellationOutcome, Status

DECISIONS = {
    Status.QUEUED: CancellationOutcome.CANCELED_WHILE_QUEUED,
    Status.RUNNING: CancellationOutcome.STOP_REQUESTED,
    Status.DELIVERING: CancellationOutcome.TOO_LATE,
    Status.CANCELED: CancellationOutcome.ALREADY_CANCELED,
    Status.REJECTED: CancellationOutcome.ALREADY_ENDED,
    Status.STOPPED: CancellationOutcome.ALREADY_ENDED,
    Status.FAILED: CancellationOutcome.ALREADY_ENDED,
    Status.COMPLETED: CancellationOutcome.TOO_LATE,
    Status.OUTCOME_UNKNOWN: CancellationOutcome.TOO_LATE,
}


def test_cancellation_outcome_is_defined_for_every_export_status() -> None:
    assert set(DECISIONS) == set(Status)


@pytest.mark.parametrize(("status", "outcome"), DECISIONS.items())
def test_export_status_determines_the_cancellation_outcome(status: Status, outcome: CancellationOutcome) -> None:
    assert decide(status, stop_requested=False) is outcome


def test_second_stop_request_returns_stop_already_requested() -> None:
    assert decide(Status.RUNNING, stop_requested=True) is CancellationOutcome.STOP_ALREADY_REQUESTED
