"""The marker `soak_except`, which keeps a sample of a slow test's cases in CI, and leaves the others to `make soak`."""

from collections.abc import Generator
from fnmatch import fnmatchcase
from typing import Any

import pytest


@pytest.hookimpl(wrapper=True)
def pytest_pycollect_makeitem() -> Generator[None, Any, Any]:
    """Mark the cases of one function. A later hook would see only those that the command line names."""
    cases = yield
    marker = cases[0].get_closest_marker("soak_except") if isinstance(cases, list) and cases else None
    if marker is None:
        return cases

    kept = set()
    for pattern in marker.args:
        matches = {case for case in cases if fnmatchcase(case.callspec.id, pattern)}
        assert matches, f"{cases[0].originalname} has no case {pattern!r}, so CI would run fewer than intended."
        kept |= matches
    for case in cases:
        if case not in kept:
            case.add_marker("soak")
    return cases
