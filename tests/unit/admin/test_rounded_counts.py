"""The counts for users who may not view contacts."""

import pytest

from exports.support.rounding import describe_rounded, round_count


@pytest.mark.parametrize(
    ("count", "expected"),
    [(0, "fewer than 10"), (9, "fewer than 10"), (10, "about 10"), (626, "about 630"), (2_036, "about 2,000")],
)
def test_rounded_count_hides_its_last_digits(count: int, expected: str) -> None:
    assert describe_rounded(round_count(count)) == expected
