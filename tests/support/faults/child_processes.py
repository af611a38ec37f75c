"""Run a scenario's action in a child process that can be killed or frozen at any failpoint.

Children are forked from a server process that has already loaded Django, so they start within milliseconds.
"""

import gc
import multiprocessing
import os
import signal
from contextlib import contextmanager
from multiprocessing.context import ForkServerProcess
from typing import TYPE_CHECKING, Any

import django
from django.apps import apps
from django.conf import settings

if not apps.ready:  # True in the fork server.
    django.setup()

from django.db import connections

from exports.conf import ExportSettings, get_settings
from exports.support import failpoints
from tests.support.faults.scenarios import BY_NAME
from tests.support.processes import is_stopped
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    import uuid
    from collections.abc import Callable, Iterator

EXIT_TIMEOUT_SECONDS = 60.0
_FORKING = multiprocessing.get_context("forkserver")
_FORKING.set_forkserver_preload([__name__])


class ChildProcess:
    """A child process that runs a scenario's action."""

    def __init__(self, process: ForkServerProcess) -> None:
        self._process = process

    def wait(self) -> int | None:
        """Wait for the process to exit, and return its exit code (negative if killed by a signal)."""
        self._process.join(EXIT_TIMEOUT_SECONDS)
        return self._process.exitcode

    def wait_until_frozen(self) -> None:
        """Wait until the process has suspended itself at a failpoint."""
        wait_until(lambda: self._process.exitcode is not None or is_stopped(self.pid))
        assert self._process.exitcode is None, "The process exited before reaching the failpoint"

    def resume_and_wait(self) -> None:
        """Resume the frozen process, and wait for it to exit successfully."""
        os.kill(self.pid, signal.SIGCONT)
        assert self.wait() == 0

    @property
    def pid(self) -> int:
        assert self._process.pid is not None
        return self._process.pid


def start(points: str, work: Callable[..., object], *arguments: Any) -> ForkServerProcess:
    """Call `work` in a child process. `points` lists the failpoints to enable, in the format of EXPORT_FAILPOINTS."""
    database = connections["default"].settings_dict["NAME"]
    process = _FORKING.Process(
        target=_run_child, args=(points, database, get_settings(), work, *arguments), daemon=True
    )
    process.start()
    return process


@contextmanager
def run_in_child(scenario: str, job_id: uuid.UUID, points: str) -> Iterator[ChildProcess]:
    """Run the action of `scenario` in a child process, and kill the process when the `with` block exits."""
    process = start(points, _run_scenario, scenario, job_id)
    try:
        yield ChildProcess(process)
    finally:
        process.kill()
        process.join()


def _run_child(
    points: str, database: str, export_settings: ExportSettings, work: Callable[..., object], *arguments: Any
) -> None:
    gc.freeze()  # A collection would touch, and therefore copy, every page inherited from the fork server.
    for alias in connections:
        connections.databases[alias]["NAME"] = database
    settings.EXPORTS = export_settings
    failpoints.arm_from(points)
    work(*arguments)


def _run_scenario(scenario: str, job_id: uuid.UUID) -> None:
    BY_NAME[scenario].act(job_id, BY_NAME[scenario].role)
