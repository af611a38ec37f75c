"""Wake-ups run by the worker's own code, in this process, as exports_worker."""

from __future__ import annotations

import threading
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from typing import TYPE_CHECKING, TypeVar

from django.db import connections

from exports import failpoints
from exports.worker.process import Drain, WorkerProcess
from exports.worker.runner import run_wake_up
from tests.support.routing import bind_role, run_as
from tests.support.waiting import WAIT_TIMEOUT_SECONDS

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from exports.models import ExportJob

Result = TypeVar("Result")


class Message:
    """A broker's message, which is acknowledged at most once."""

    def __init__(self) -> None:
        self.acknowledged = 0

    def acknowledge(self) -> None:
        """Take it from the broker for good."""
        self.acknowledged += 1


class LocalWorker:
    """Takes wake-ups as a worker process would, one after the other or at the same time."""

    def __init__(self) -> None:
        self.message = Message()
        self._workers: dict[str, WorkerProcess] = {}
        self._pool = ThreadPoolExecutor(thread_name_prefix="waking")

    def worker(self, using: str = "worker") -> WorkerProcess:
        """Return this process's worker on an alias, with its one renewer and watcher."""
        if using not in self._workers:
            self._workers[using] = WorkerProcess()
        return self._workers[using]

    @property
    def drain(self) -> Drain:
        """The way out of the worker on its own alias."""
        return bind_role("worker", self.worker().drain)

    def run(self, job: ExportJob, using: str = "worker") -> bool:
        """Take one wake-up as far as it goes, in this thread; whether its message was acknowledged."""
        message = Message()

        def acknowledge() -> None:
            message.acknowledge()
            self.message.acknowledge()

        run_as(using, run_wake_up, job.id, acknowledge, self.worker(using))
        return message.acknowledged == 1

    def start(self, job: ExportJob, using: str = "worker") -> Future[bool]:
        """Take one wake-up in a thread of its own, so that the test can look on."""
        return self.call(lambda: self.run(job, using), using)

    def call(self, work: Callable[[], Result], using: str = "worker") -> Future[Result]:
        """Do something else in a thread of its own."""
        return self._pool.submit(_in_thread, work, using)

    def end(self) -> None:
        """Wait for everything that was started."""
        self._pool.shutdown(wait=True)
        for using in self._workers:
            connections[using].close()


def _in_thread(work: Callable[[], Result], using: str) -> Result:
    """Run in a thread that leaves no connection behind."""
    try:
        return work()
    finally:
        for alias in (using, "default"):
            connections[alias].close()


class Pause:
    """Holds whoever is first to reach a named point until it is let go; the test sees that it stands there."""

    def __init__(self, point: str) -> None:
        self.point = point
        self._reached = threading.Event()
        self._resumed = threading.Event()

    def __call__(self) -> None:
        if self._reached.is_set():
            return
        self._reached.set()
        assert self._resumed.wait(WAIT_TIMEOUT_SECONDS), f"nobody let the attempt go on from {self.point}"

    def wait(self) -> None:
        """Wait until somebody stands at the point."""
        assert self._reached.wait(WAIT_TIMEOUT_SECONDS), f"{self.point} was never reached"

    def resume(self) -> None:
        """Let it go on, now and every later time."""
        self._resumed.set()


@contextmanager
def paused_at(point: str) -> Iterator[Pause]:
    """Hold the attempt at a point for the time of the block, or until it is let go earlier."""
    stand = Pause(point)
    failpoints.arm(point, stand)
    try:
        yield stand
    finally:
        stand.resume()
        failpoints.disarm(point)
