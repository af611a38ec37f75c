"""Tracks the progress of running exports. The figures are for display only, and may be incomplete.

Each export's thread updates counters in memory. The `StopWatcher` thread saves them about once a
second, so a very short export has no saved progress.
"""

import time
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum
from pathlib import Path
from uuid import UUID

from exports.models import AttemptProgress
from exports.models.base import ClockTimestamp
from exports.sql import execute, strip_header

MAX_AGE = timedelta(days=1)
"""How long a progress row is kept after its last update.

A worker that is killed leaves its progress rows behind. They are deleted once they reach this age.
"""

_SAVE = strip_header(Path(__file__).with_name("save_progress.sql").read_text(encoding="utf-8"))


class Phase(StrEnum):
    BUILDING = "building"
    UPLOADING = "uploading"


@dataclass(frozen=True, slots=True)
class ProgressSnapshot:
    """A snapshot of an attempt's progress in its current phase.

    `size` is the number of bytes processed so far. `total` is the expected number of bytes, if known.
    """

    phase: Phase
    rows: int | None
    size: int
    total: int | None
    seconds: float


class ProgressTracker:
    """The in-memory progress counters of one export attempt.

    The attempt's thread updates the counters, and the `StopWatcher` thread reads them.
    """

    def __init__(self) -> None:
        self.latest: ProgressSnapshot | None = None
        self._phase = Phase.BUILDING
        self._total: int | None = None
        self._started_at = time.monotonic()

    def begin(self, phase: Phase, total: int | None = None) -> None:
        """Start tracking the progress of a new phase of the attempt. `total` is the expected number of bytes."""
        self._phase = phase
        self._total = total
        self._started_at = time.monotonic()
        self._update(None, 0)

    def built(self, rows: int, size: int) -> None:
        self._update(rows, size)

    def uploaded(self, size: int) -> None:
        self._update(None, size)

    def _update(self, rows: int | None, size: int) -> None:
        # A single assignment is atomic, so readers need no lock.
        self.latest = ProgressSnapshot(self._phase, rows, size, self._total, time.monotonic() - self._started_at)


def save_progress(snapshots: Mapping[tuple[UUID, UUID], ProgressSnapshot]) -> None:
    """Save the progress of export attempts that are currently running.

    The keys of `snapshots` are pairs `(job ID, attempt ID)`. A snapshot is skipped if its attempt is no
    longer running.
    """
    reported = list(snapshots.values())
    execute(
        _SAVE,
        {
            "jobs": [job_id for job_id, _ in snapshots],
            "attempts": [attempt_id for _, attempt_id in snapshots],
            "phases": [snapshot.phase.value for snapshot in reported],
            "rows": [snapshot.rows for snapshot in reported],
            "sizes": [snapshot.size for snapshot in reported],
            "totals": [snapshot.total for snapshot in reported],
            "seconds": [snapshot.seconds for snapshot in reported],
        },
        prepare=False,
    )


def delete_progress(attempt_ids: Collection[UUID]) -> None:
    execute("DELETE FROM attempt_progress WHERE attempt_id = ANY(%(ids)s)", {"ids": list(attempt_ids)}, prepare=False)


def delete_stale_progress() -> int:
    old = AttemptProgress.objects.filter(updated_at__lt=ClockTimestamp() - MAX_AGE)
    removed, _ = old.delete()
    return removed
