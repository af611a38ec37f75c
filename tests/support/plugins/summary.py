"""Print counters, such as the number of interleavings and crashes tested, at the end of a run.

Under pytest-xdist, each worker sends its counters to the controller, which adds them up.
"""

from __future__ import annotations

from collections import Counter
from typing import Any

import pytest

SUMMARY_COUNTS = pytest.StashKey[list[dict[str, int]]]()
"""The pytest stash key for the counters that are printed after a test run.

To report counters, append a dictionary to `config.stash.setdefault(SUMMARY_COUNTS, [])`.
"""


@pytest.hookimpl(tryfirst=True)
def pytest_sessionfinish(session: pytest.Session) -> None:
    """Send this xdist worker's counters to the controller."""
    output = getattr(session.config, "workeroutput", None)
    if output is not None:
        output["counts"] = session.config.stash.get(SUMMARY_COUNTS, [])


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node: Any) -> None:
    """Collect the counters of a finished xdist worker."""
    counts = getattr(node, "workeroutput", {}).get("counts", [])
    node.config.stash.setdefault(SUMMARY_COUNTS, []).extend(counts)


def pytest_terminal_summary(terminalreporter: Any) -> None:
    """Print one line per counter."""
    totals: Counter[str] = sum(map(Counter, terminalreporter.config.stash.get(SUMMARY_COUNTS, [])), Counter())
    if not totals:
        return
    terminalreporter.section("cases tested")
    width = max(map(len, totals))
    for label, count in sorted(totals.items()):
        terminalreporter.write_line(f"{label:<{width}} {count:>7,}")
