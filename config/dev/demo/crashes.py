"""Kills the demo's worker at a chosen step of a chosen export.

An export takes a fraction of a second, so a signal from outside would miss the step. Instead, a file in DIR/crashes
names the export and a failpoint, and the worker sends itself SIGKILL when it gets there.
"""

import os
import signal
from enum import StrEnum
from functools import partial
from pathlib import Path
from uuid import UUID

from structlog.contextvars import get_contextvars

from exports.support import failpoints


class Crash(StrEnum):
    WHILE_PREPARING = "build.after"
    WHILE_SENDING = "delivery.after_publish"
    """The worst moment: the partner has the file, and the database does not say so yet."""


def plan_crash(directory: Path, export_id: UUID, crash: Crash) -> None:
    """Make the worker die once during an export. Call this before the export is created."""
    marker = _get_marker(directory, str(export_id), crash)
    marker.parent.mkdir(mode=0o700, exist_ok=True)
    marker.touch()


def arm_crashes(directory: Path) -> None:
    for crash in Crash:
        failpoints.arm(crash, partial(_crash_if_planned, directory, crash))


def _crash_if_planned(directory: Path, crash: Crash) -> None:
    export_id = get_contextvars().get("job_id", "")
    marker = _get_marker(directory, export_id, crash)
    if marker.exists():
        marker.unlink()  # The next attempt must survive.
        os.kill(os.getpid(), signal.SIGKILL)


def _get_marker(directory: Path, export_id: str, crash: Crash) -> Path:
    return directory / "crashes" / f"{export_id}.{crash}"
