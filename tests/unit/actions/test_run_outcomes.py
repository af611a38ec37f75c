"""Tests for how the scheduler decides whether to create an export for a run that is due."""

import pytest

from exports.actions.run_schedules import decide
from exports.models import RunOutcome


@pytest.mark.parametrize(
    ("is_late", "is_blocked", "waits", "outcome"),
    [
        (False, False, False, RunOutcome.STARTED),
        (True, False, True, RunOutcome.MISSED),
        (False, True, False, RunOutcome.SKIPPED),
        (False, True, True, None),
        (True, True, True, RunOutcome.SKIPPED),
    ],
)
def test_scheduler_does_not_start_runs_that_are_late_or_blocked(
    *, is_late: bool, is_blocked: bool, waits: bool, outcome: RunOutcome | None
) -> None:
    assert decide(is_late=is_late, is_blocked=is_blocked, waits=waits) is outcome
