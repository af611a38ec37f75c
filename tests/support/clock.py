"""A clock that a test sets forward, for PostgreSQL and for child processes."""

import platform
import subprocess
import tempfile
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from unittest.mock import patch

from django.db import connections

from config.dev.stack import Stack
from tests.support.dependencies import require_program, skip_or_fail


def get_faketime_variables() -> dict[str, str]:
    """Return the environment variables that let libfaketime change a process's wall clock, and no other."""
    libraries = sorted(Path("/usr/lib").glob(f"{platform.machine()}-*/faketime/libfaketimeMT.so.1"))
    if not libraries:
        skip_or_fail("faketime is not installed")
    return {
        "LD_PRELOAD": str(libraries[0]),
        "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        "FAKETIME_FORCE_MONOTONIC_FIX": "0",  # It distorts the timed waits of threads, including that for the GIL.
    }


def _compile_postgres_clock(offset_file: Path) -> Path:
    source = Path(__file__).with_name("postgres_clock.c")
    library = offset_file.with_suffix(".so")
    options = ["-shared", "-fPIC", f'-DOFFSET_FILE="{offset_file}"']
    subprocess.run([require_program("cc"), *options, "-o", library, source], check=True, timeout=60)
    library.chmod(0o755)
    return library


class Clock:
    """It keeps running between two settings. A process follows it with `variables`, or `postgres_variables`."""

    def __init__(self, file: Path) -> None:
        self._file = file
        self.variables = get_faketime_variables() | {
            "FAKETIME_TIMESTAMP_FILE": str(file),
            "FAKETIME_NO_CACHE": "1",
            "FAKETIME_DISABLE_SHM": "1",
        }
        self.postgres_variables = {"LD_PRELOAD": str(_compile_postgres_clock(file))}
        self.set(datetime.now(UTC))

    def now(self) -> datetime:
        return datetime.now(UTC) + timedelta(seconds=self._offset)

    def set(self, now: datetime) -> None:
        self._offset = round(now.timestamp() - time.time(), 3)
        draft = self._file.with_suffix(".new")
        draft.write_text(f"{self._offset:+.3f}\n")
        draft.chmod(0o644)
        draft.replace(self._file)


def restart_database(stack: Stack, variables: Mapping[str, str]) -> None:
    connections.close_all()
    stack.postgres.stop()
    with patch.object(stack.processes, "start", partial(stack.processes.start, environment=variables)):
        stack.postgres.start()


@contextmanager
def control_clock(stack: Stack) -> Iterator[Clock]:
    with tempfile.TemporaryDirectory() as directory:
        Path(directory).chmod(0o755)  # PostgreSQL may run as another user.
        clock = Clock(Path(directory, "clock"))
        try:
            restart_database(stack, clock.postgres_variables)
            yield clock
        finally:
            restart_database(stack, {})
