"""Keeps tests from running across midnight UTC.

Relative date conditions, daily file names and the yearly sample schedule read the clock, in Python and in
PostgreSQL. A test that computed its expectation on one day would get its result on the next.
"""

import time
from collections.abc import Generator

import pytest

from tests.support.tiers import is_in_make_test

DAY_SECONDS = 86_400
SHORT_TEST_SECONDS = 30
LONG_TEST_SECONDS = 300
AFTER_MIDNIGHT_SECONDS = 2
"""Some tests need a moment that lies in the past, but in the current year."""


def get_wait_seconds(now: float, duration: float) -> float:
    """Return how long a test of `duration` seconds must wait at the Unix time `now`."""
    remaining = (AFTER_MIDNIGHT_SECONDS - now) % DAY_SECONDS
    return remaining if remaining <= duration + AFTER_MIDNIGHT_SECONDS else 0


@pytest.hookimpl(wrapper=True, tryfirst=True)  # First, so that the wait does not count toward the test's timeout.
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    duration = SHORT_TEST_SECONDS if is_in_make_test(item) else LONG_TEST_SECONDS
    time.sleep(get_wait_seconds(time.time(), duration))
    return (yield)
