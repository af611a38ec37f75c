"""Tests for the thresholds at which safety checks put an export on hold."""

from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from exports.files.counts import BuildCounts
from exports.files.safety import Check, run_checks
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
