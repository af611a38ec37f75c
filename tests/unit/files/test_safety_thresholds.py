"""Tests for the thresholds at which safety checks put an export on hold."""

import random
from datetime import UTC, datetime, timedelta
from itertools import pairwise
from typing import Any
from uuid import UUID

import pytest

from exports.files.counts import BuildCounts
from exports.files.safety import Check, Finding, MeasuredStep, check_step, run_checks
from tests.support.contracts import make_contract

NOW = datetime(2027, 1, 31, tzinfo=UTC)
LIST = {"id": UUID(int=1), "name": "Register", "version": 1}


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
        ({"imported_at": NOW - timedelta(hours=24, minutes=1)}, {"max_import_age_hours": 24}, [Check.STALE_IMPORT]),
        ({}, {"max_contacts": 100}, []),
        ({}, {"max_contacts": 99}, [Check.TOO_MANY_CONTACTS]),
        ({"cut": {"street": 1}}, {}, [Check.TOO_LONG]),
        ({"lists": [LIST]}, {}, [Check.UNFILLED_LIST]),
        ({"lists": [LIST | {"filled_at": NOW - timedelta(days=99)}]}, {}, []),
        ({"lists": [LIST | {"filled_at": NOW - timedelta(days=7), "max_age_days": 7}]}, {}, []),
        (
            {"lists": [LIST | {"filled_at": NOW - timedelta(days=7, hours=1), "max_age_days": 7}]},
            {},
            [Check.STALE_LIST],
        ),
    ],
)
def test_safety_checks_fail_only_if_a_threshold_is_crossed(
    counts: dict[str, Any], terms: dict[str, Any], expected: list[Check]
) -> None:
    built = BuildCounts.model_validate({"selected": 100} | counts)

    findings = run_checks(make_contract(**terms), built, rows=built.rows, previous_size=100, now=NOW)

    assert [finding.check for finding in findings] == expected


@pytest.mark.parametrize(
    ("check", "later", "is_covered"),
    [
        (Check.SIZE_CHANGED, {"value": 110}, True),
        (Check.SIZE_CHANGED, {"value": 111}, False),
        (Check.SIZE_CHANGED, {"value": 89}, False),
        (Check.SIZE_CHANGED, {"check": Check.MANY_REMOVALS}, False),
        (Check.INVALID_VALUES, {"field": "phone"}, False),
        (Check.INVALID_VALUES, {"value": 1}, True),
        (Check.INVALID_VALUES, {"reference": 400}, False),
        (Check.FEW_EXCLUDED, {"value": 200}, True),
        (Check.FEW_EXCLUDED, {"value": 89}, False),
    ],
)
def test_release_covers_only_what_the_user_has_seen(*, check: Check, later: dict[str, Any], is_covered: bool) -> None:
    accepted = Finding(check=check, value=100, reference=500, field="email")

    assert accepted.covers(accepted.model_copy(update=later)) is is_covered


@pytest.mark.parametrize(("before", "now", "is_held"), [(10, 4, True), (10, 5, False), (9, 0, False)])
def test_step_is_held_if_it_leaves_out_less_than_half_its_share(*, before: int, now: int, is_held: bool) -> None:
    steps = (MeasuredStep("rule", (), "Opt-out", excluded, 100) for excluded in (now, before))

    assert any(check_step(*steps)) is is_held


def test_step_after_a_date_window_is_rarely_held_by_chance_but_is_when_it_breaks() -> None:
    """Each week, another 150 people reach a step that leaves out a tenth of them."""
    generator = random.Random(1)  # noqa: S311 - sample data

    def measure(share: float) -> MeasuredStep:
        return MeasuredStep("rule", None, "Opt-out", sum(generator.random() < share for _ in range(150)), 150)

    weeks = [measure(0.1) for _ in range(20 * 52)]

    assert sum(any(check_step(now, before)) for before, now in pairwise(weeks)) <= 4, "once in five years"
    assert all(any(check_step(measure(0), before)) for before in weeks if before.excluded >= 10)


@pytest.mark.parametrize("check", [Check.FEW_EXCLUDED, Check.MANY_REMOVALS, Check.INVALID_VALUES])
def test_one_contact_is_described_in_the_singular(check: Check) -> None:
    assert "1 contact." in Finding(check=check, value=1, reference=1).describe()
    assert "2 contacts." in Finding(check=check, value=2, reference=2).describe()
