"""Tests for the plugin that keeps tests from running across midnight."""

from datetime import datetime

import pytest

from tests.support.plugins.midnight import get_wait_seconds


@pytest.mark.parametrize(
    ("now", "seconds"),
    [("2030-12-31T23:59:29", 0), ("2030-12-31T23:59:30", 32), ("2031-01-01T00:00:01", 1), ("2031-01-01T00:00:03", 0)],
)
def test_a_test_that_could_span_midnight_waits_for_the_next_day(now: str, seconds: int) -> None:
    assert get_wait_seconds(datetime.fromisoformat(f"{now}Z").timestamp(), duration=30) == seconds
