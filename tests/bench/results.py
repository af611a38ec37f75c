"""Writes benchmark results and their targets as a table and as JSON."""

import json
import os
import platform
import tempfile
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass, field
from datetime import UTC, datetime
from fnmatch import fnmatchcase
from pathlib import Path
from statistics import median

from exports import __version__
from tests.bench.bench import Sizes

FSYNC_SAMPLES = 50
HEADERS = ("part", "measure", "value", "target", "", "detail")


@dataclass(frozen=True, slots=True)
class Figure:
    """A benchmark measurement with an optional target, which is either `at_least` or `at_most`.

    `detail` contains the raw numbers from which the value was calculated.
    """

    measure: str
    value: float
    unit: str
    at_least: float | None = None
    at_most: float | None = None
    detail: str = ""

    @property
    def is_missed(self) -> bool:
        if self.at_least is not None:
            return self.value < self.at_least
        return self.at_most is not None and self.value > self.at_most

    def format_value(self) -> str:
        value = f"{self.value:,.3g}" if abs(self.value) < 100 else f"{self.value:,.0f}"
        return f"{value} {self.unit}".strip()

    def format_target(self) -> str:
        if self.at_least is not None:
            return f"at least {self.at_least:g}"
        if self.at_most is not None:
            return f"at most {self.at_most:g}"
        return ""

    def get_cells(self) -> tuple[str, ...]:
        """Return the cells of this measurement's row in the benchmark report."""
        target = self.format_target()
        verdict = "missed" if self.is_missed else "met"
        return self.measure, self.format_value(), target, verdict if target else "", self.detail


@dataclass
class PartResult:
    """The result of one part of the benchmark: its measurements, its duration and the load on the machine.

    If the part was skipped or has failed, the reason is in `skipped` or `failed`.
    """

    part: str
    load_before: float = field(default_factory=lambda: os.getloadavg()[0])
    figures: list[Figure] = field(default_factory=list)
    skipped: str = ""
    failed: str = ""
    seconds: float = 0.0
    load_after: float = 0.0

    @property
    def is_complete(self) -> bool:
        return not self.skipped and not self.failed

    def get_rows(self) -> list[tuple[str, ...]]:
        """Return this benchmark's rows for the results table."""
        rows: list[tuple[str, ...]] = [(self.part, *figure.get_cells()) for figure in self.figures]
        if not self.is_complete:
            rows.append((self.part, "skipped" if self.skipped else "FAILED", "", "", "", self.skipped or self.failed))
        return rows


def find_figure(results: Sequence[PartResult], part: str, pattern: str) -> Figure | None:
    """Return the figure whose name matches a shell-style pattern, or None if its part was not completed."""
    for result in results:
        if result.part == part and result.is_complete:
            figures = [figure for figure in result.figures if fnmatchcase(figure.measure, pattern)]
            assert len(figures) == 1, f"{len(figures)} figures of the part {part} match {pattern!r}."
            return figures[0]
    return None


def format_table(results: list[PartResult]) -> str:
    """Format the benchmark results as a text table.

    The load average and duration of each part of the benchmark appear below the table.
    """
    rows = [HEADERS, *(row for result in results for row in result.get_rows())]
    widths = [max(len(row[column]) for row in rows) for column in range(len(HEADERS) - 1)]
    lines = ["  ".join(cell.ljust(width) for cell, width in zip(row, [*widths, 0], strict=True)) for row in rows]
    loads = [
        f"{result.part}: {result.load_before:.1f} → {result.load_after:.1f}, {result.seconds:.0f} s"
        for result in results
    ]
    return "\n".join([line.rstrip() for line in lines] + ["", "load before → after, time: " + "; ".join(loads)])


def write_results(file: Path, results: list[PartResult], sizes: Sizes) -> dict[str, object]:
    """Write the benchmark results and a description of the machine to a JSON file. Return the description."""
    machine = describe_machine()
    taken_at = datetime.now(UTC).isoformat(timespec="seconds")
    report = {
        "taken_at": taken_at,
        "release": __version__,
        "machine": machine,
        "sizes": asdict(sizes),
        "parts": [asdict(result) for result in results],
    }
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps(report, indent=1) + "\n", encoding="utf-8")
    return machine


def describe_machine() -> dict[str, object]:
    """Return the platform, core count, memory size and fsync latency of this machine."""
    with tempfile.NamedTemporaryFile() as file:
        start = time.monotonic()
        for _ in range(FSYNC_SAMPLES):
            file.write(b"x" * 8192)
            file.flush()
            os.fdatasync(file.fileno())
        sync_ms = (time.monotonic() - start) / FSYNC_SAMPLES * 1000
    return {
        "system": f"{platform.system()} {platform.machine()}",
        "python": platform.python_version(),
        "cores": os.cpu_count() or 1,
        "memory_gb": round(os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30),
        "fsync_ms": round(sync_ms, 2),
    }


def percentile(values: Sequence[float], percent: float) -> float:
    """Return a percentile of the values, using the nearest-rank method."""
    rank = max(1, -(-len(values) * percent // 100))
    return sorted(values)[int(rank) - 1]


def format_rounds(values: Sequence[float]) -> str:
    """Format the measurement from each benchmark round, so that a reader can see the variance."""
    return "rounds " + ", ".join(f"{value:.2f}" for value in values)


def compare(
    measure: str,
    unit: str,
    rounds: Sequence[tuple[float, float]],
    *,
    at_least: float | None = None,
    at_most: float | None = None,
) -> Figure:
    """Return a benchmark result (`Figure`) for the ratio of two durations.

    Each item of `rounds` is a (numerator, denominator) pair in seconds. The result is the median ratio
    across all rounds.
    """
    ratios = [numerator / denominator for numerator, denominator in rounds]
    durations = " / ".join(f"{median(seconds):.2f} s" for seconds in zip(*rounds, strict=True))
    return Figure(measure, median(ratios), unit, at_least, at_most, f"{durations}; {format_rounds(ratios)}")


def measure_seconds[**Params](function: Callable[Params, object], *args: Params.args, **kwargs: Params.kwargs) -> float:
    """Call a function and return the elapsed wall-clock time."""
    start = time.monotonic()
    function(*args, **kwargs)
    return time.monotonic() - start


def get_peak_memory() -> float:
    """Return this process's peak resident memory in MiB."""
    status = Path("/proc/self/status").read_text(encoding="ascii")
    return int(status.partition("VmHWM:")[2].split()[0]) / 1024
