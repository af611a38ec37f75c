"""Tests for the decision whether a due scheduled run creates an export."""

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
def test_outcome_of_a_scheduled_run_depends_on_its_delay_and_the_previous_export(
    *, is_late: bool, is_blocked: bool, waits: bool, outcome: RunOutcome | None
) -> None:
    assert decide(is_late=is_late, is_blocked=is_blocked, waits=waits) is outcome
