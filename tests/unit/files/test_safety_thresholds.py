"""Tests for the thresholds at which safety checks put an export on hold."""

import random
from datetime import UTC, datetime, timedelta
from itertools import pairwise
from typing import Any

import pytest

from exports.files.counts import BuildCounts
from exports.files.safety import Check, MeasuredStep, check_step, run_checks
from tests.support.contracts import make_contract

NOW = datetime(2027, 1, 31, tzinfo=UTC)


@pytest.mark.parametrize(
    ("counts", "terms", "expected"),
    [
        ({}, {}, []),
        ({"selected": 50}, {}, []),
        ({"selected": 49}, {}, [Check.SIZE_CHANGED]),
        ({"selected": 200}, {}, []),
        ({"selected": 201}, {}, [Check.SIZE_CHANGED]),
        ({"selected": 201}, {"check_size_change": False}, []),
        ({"selected": 1, "before_narrowing": 100}, {}, []),
        ({"selected": 0, "before_narrowing": 100}, {}, [Check.NO_CONTACTS]),
        ({"selected": 0}, {"send_empty": True}, [Check.SIZE_CHANGED]),
        ({"removed": 20, "baseline": 100}, {}, []),
        ({"removed": 21, "baseline": 100}, {}, [Check.MANY_REMOVALS]),
        ({"removed": 100, "baseline": 100}, {"max_removed_percent": 100}, []),
        ({"invalid": {"email": 10}}, {}, []),
        ({"invalid": {"email": 11}}, {}, [Check.INVALID_VALUES]),
        ({}, {"max_import_age_hours": 24}, [Check.NO_IMPORT]),
        ({"imported_at": NOW - timedelta(hours=24)}, {"max_import_age_hours": 24}, []),
    ],
)
def test_safety_checks_fail_only_if_a_threshold_is_crossed(
    counts: dict[str, Any], terms: dict[str, Any], expected: list[Check]
) -> None:
    built = BuildCounts.model_validate({"selected": 100} | counts)

    findings = run_checks(make_contract(**terms), built, rows=0, previous_size=100, now=NOW)

    assert [finding.check for finding in findings] == expected


def test_step_after_a_date_window_is_rarely_held_by_chance_but_is_when_it_breaks() -> None:
    """Each week, another 150 people reach a step that leaves out a tenth of them."""
    generator = random.Random(1)  # noqa: S311 - sample data

    def measure(share: float) -> MeasuredStep:
        return MeasuredStep("rule", None, "Opt-out", sum(generator.random() < share for _ in range(150)), 150)

    weeks = [measure(0.1) for _ in range(20 * 52)]

    assert sum(any(check_step(now, before)) for before, now in pairwise(weeks)) <= 4, "once in five years"
    assert all(any(check_step(measure(0), before)) for before in weeks if before.excluded >= 10)
