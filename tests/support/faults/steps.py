"""One scenario's step in a process of its own, which can be killed or frozen at any failpoint.

The processes are forked from one that has loaded everything, so each starts within milliseconds.
"""

from __future__ import annotations

import multiprocessing
import os
import signal
from contextlib import contextmanager
from multiprocessing.context import ForkServerProcess
from typing import TYPE_CHECKING, Any

import django
from django.apps import apps
from django.conf import settings

from tests.support.waiting import wait_until

if not apps.ready:  # in the process that the steps are forked from
    django.setup()

from django.db import connections

from exports import failpoints
from exports.conf import ExportSettings, get_settings
from tests.support.faults.scenarios import BY_NAME
from tests.support.processes import is_stopped

if TYPE_CHECKING:
    import uuid
    from collections.abc import Callable, Iterator

END_SECONDS = 60.0
_FORKING = multiprocessing.get_context("forkserver")
_FORKING.set_forkserver_preload([__name__])


class Step:
    """The process of one step."""

    def __init__(self, process: ForkServerProcess) -> None:
        self._process = process

    def wait(self) -> int | None:
        """Wait for its end; return its exit code, negative for a signal."""
        self._process.join(END_SECONDS)
        return self._process.exitcode

    def wait_until_frozen(self) -> None:
        """Wait until it stands still at its point."""
        wait_until(lambda: self._process.exitcode is not None or is_stopped(self.pid))
        assert self._process.exitcode is None, "it ended before its point"

    def go_on(self) -> None:
        """Let it go on as if nothing had happened, to its end."""
        os.kill(self.pid, signal.SIGCONT)
        assert self.wait() == 0

    @property
    def pid(self) -> int:
        """Its process id."""
        assert self._process.pid is not None
        return self._process.pid


def start(points: str, work: Callable[..., object], *arguments: Any) -> ForkServerProcess:
    """Do some work on this test's database in a process with these points armed, as EXPORT_FAILPOINTS names them."""
    database = connections["default"].settings_dict["NAME"]
    process = _FORKING.Process(target=_do, args=(points, database, get_settings(), work, *arguments), daemon=True)
    process.start()
    return process


@contextmanager
def stepping(scenario: str, job_id: uuid.UUID, points: str) -> Iterator[Step]:
    """Take a scenario's step with these points armed; end it with the block."""
    process = start(points, _take_step, scenario, job_id)
    try:
        yield Step(process)
    finally:
        process.kill()
        process.join()


def _do(points: str, database: str, its_limits: ExportSettings, work: Callable[..., object], *arguments: Any) -> None:
    for alias in connections:
        connections.databases[alias]["NAME"] = database
    settings.EXPORTS = its_limits
    failpoints.arm_from(points)
    work(*arguments)


def _take_step(scenario: str, job_id: uuid.UUID) -> None:
    BY_NAME[scenario].act(job_id, BY_NAME[scenario].role)
