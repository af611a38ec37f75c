"""Print counters, such as the number of interleavings tested, and a summary of the skipped tests after a run.

Under pytest-xdist, each worker sends its counters to the controller, which adds them up.
"""

from collections import Counter
from typing import Any

import pytest

from exports.support.program import BASE_DIR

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
    _print_counters(terminalreporter)
    _print_skips(terminalreporter)


def _print_counters(terminalreporter: Any) -> None:
    totals: Counter[str] = sum(map(Counter, terminalreporter.config.stash.get(SUMMARY_COUNTS, [])), Counter())
    if not totals:
        return
    terminalreporter.section("cases tested")
    width = max(map(len, totals))
    for label, count in sorted(totals.items()):
        terminalreporter.write_line(f"{label:<{width}} {count:>7,}")


def _print_skips(terminalreporter: Any) -> None:
    """Print one line for all missing programs, the command that installs them, and one line per other reason."""
    skipped = terminalreporter.stats.get("skipped", [])
    if not skipped:
        return
    terminalreporter.section("skipped tests")
    reasons = Counter(report.longrepr[2].removeprefix("Skipped: ") for report in skipped)
    lines = (BASE_DIR / "tests/optional-programs.txt").read_text(encoding="utf-8").splitlines()
    packages = dict(line.split(": ") for line in lines if not line.startswith("#"))
    missing = {name: count for name in packages if (count := reasons.pop(f"{name} is not installed", 0))}
    if missing:
        needed = sorted({package for name in missing for package in packages[name].split()})
        terminalreporter.write_line(f"{sum(missing.values()):>4} not installed: {', '.join(missing)}. On Debian, run:")
        terminalreporter.write_line(f"     sudo apt-get install --no-install-recommends {' '.join(needed)}")
    for reason, count in reasons.most_common():
        terminalreporter.write_line(f"{count:>4} {reason}")
