"""Run the production worker code inside the test process, and pause it at failpoints."""

import threading
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import contextmanager
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from django.conf import settings
from django.db import connections
from django.test import override_settings

from exports.support import failpoints
from exports.worker.process import Drain, WorkerProcess
from exports.worker.runner import run_wake_up
from tests.support.roles import bind_role, run_as
from tests.support.waiting import WAIT_TIMEOUT_SECONDS

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from exports.models import ExportJob


class Message:
    """A fake broker message that counts acknowledgments."""

    def __init__(self) -> None:
        self.acknowledged = 0

    def acknowledge(self) -> None:
        self.acknowledged += 1


class LocalWorker:
    """Processes exports like a worker process, but without a broker.

    The `using` argument selects the database alias: `worker`, or `proxied_worker` to connect through the fault proxy.
    """

    def __init__(self) -> None:
        self.message = Message()
        self._workers: dict[str, WorkerProcess] = {}
        self._pool = ThreadPoolExecutor(thread_name_prefix="local-worker")
        self._calls: list[Future[Any]] = []

    def worker(self, using: str = "worker") -> WorkerProcess:
        """Return the `WorkerProcess` for a database alias, creating the instance on first use.

        The instance contains the services that worker threads share, such as `LeaseRenewer` and `StopWatcher`.
        """
        if using not in self._workers:
            self._workers[using] = WorkerProcess()
        return self._workers[using]

    @property
    def drain(self) -> Drain:
        """The object that controls the worker's graceful shutdown."""
        return bind_role("worker", self.worker().drain)

    def run(self, job: ExportJob, using: str = "worker") -> bool:
        """Process one wake-up message in the calling thread, and return whether the message was acknowledged."""
        message = Message()

        def acknowledge() -> None:
            message.acknowledge()
            self.message.acknowledge()

        run_as(using, run_wake_up, job.id, acknowledge, self.worker(using))
        return message.acknowledged == 1

    def start(self, job: ExportJob, using: str = "worker") -> Future[bool]:
        """Process one wake-up message for an export in a background thread, and return a `Future` for the result."""
        return self.call(lambda: self.run(job, using), using)

    def call[Result](self, work: Callable[[], Result], using: str = "worker") -> Future[Result]:
        """Call a function in a background thread, and close the thread's database connections afterwards."""
        future = self._pool.submit(_call_and_disconnect, work, using)
        self._calls.append(future)
        return future

    def join_threads(self) -> None:
        """Wait for all background threads. Shut the workers down if a failed test has left one retrying."""
        if wait(self._calls, WAIT_TIMEOUT_SECONDS).not_done:
            with override_settings(EXPORTS=replace(settings.EXPORTS, drain_seconds=0)):
                for using, worker in self._workers.items():
                    bind_role(using, worker.drain).begin()
                wait(self._calls, WAIT_TIMEOUT_SECONDS)
        self._pool.shutdown(wait=True)


def _call_and_disconnect[Result](work: Callable[[], Result], using: str) -> Result:
    try:
        return work()
    finally:
        for alias in (using, "default"):
            connections[alias].close()


class Pause:
    """A failpoint action that blocks the first thread to reach the failpoint. `resume()` unblocks the thread."""

    def __init__(self, point: str) -> None:
        self.point = point
        self._reached = threading.Event()
        self._resumed = threading.Event()

    def __call__(self) -> None:
        if self._reached.is_set():
            return
        self._reached.set()
        assert self._resumed.wait(WAIT_TIMEOUT_SECONDS), f"The test did not resume the thread paused at {self.point}"

    def wait(self) -> None:
        """Wait until a thread has reached the failpoint."""
        assert self._reached.wait(WAIT_TIMEOUT_SECONDS), f"{self.point} was never reached"

    def resume(self) -> None:
        """Unblock the paused thread."""
        self._resumed.set()


@contextmanager
def paused_at(point: str) -> Iterator[Pause]:
    """Pause the first thread that reaches a failpoint.

    The thread continues when `resume()` is called or the block exits.
    """
    pause = Pause(point)
    failpoints.arm(point, pause)
    try:
        yield pause
    finally:
        pause.resume()
        failpoints.disarm(point)


@contextmanager
def armed(point: str, action: Callable[[], object]) -> Iterator[None]:
    failpoints.arm(point, action)
    try:
        yield
    finally:
        failpoints.disarm(point)


@contextmanager
def broken_at(point: str) -> Iterator[None]:
    """Interrupt each delivery at a failpoint. Unlike a killed worker, this one records that its sending has ended."""

    def interrupt() -> None:
        raise ConnectionResetError

    with armed(point, interrupt):
        yield
