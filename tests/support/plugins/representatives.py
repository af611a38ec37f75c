"""Implements the `representative` marker, which keeps a few cases of a parametrized test in `make test`.

`@pytest.mark.representative("gzip", "zip")` keeps each case whose ID contains one of the arguments, and marks all
other cases `exhaustive`. Without arguments, it keeps the first case.
"""

from collections.abc import Generator
from typing import Any

import pytest


@pytest.hookimpl(wrapper=True)
def pytest_pycollect_makeitem() -> Generator[None, Any, Any]:
    """Mark the other cases of one test function. Collection fails if an argument matches no case."""
    collected = yield
    if isinstance(collected, list) and collected and (marker := collected[0].get_closest_marker("representative")):
        kept = [] if marker.args else collected[:1]
        for part in marker.args:
            matches = [case for case in collected if part in case.name.partition("[")[2]]
            if not matches:
                pytest.fail(f"No case of {collected[0].originalname} has {part!r} in its ID.", pytrace=False)
            kept += matches
        for case in collected:
            if case not in kept:
                case.add_marker(pytest.mark.exhaustive)
    return collected
