"""Manages the shared state and graceful shutdown of a worker process."""

import threading
import time
from collections.abc import Callable
from functools import cache

from exports.background.heartbeats import get_process_name
from exports.conf import get_settings
from exports.worker.lease_renewer import LeaseRenewer
from exports.worker.stop_watcher import StopWatcher
from exports.worker.threads import AttemptThreads


class Drain:
    """Tracks the graceful shutdown of a worker after SIGTERM.

    The worker immediately stops claiming exports. Exports that are already running may continue to build
    and upload their files for EXPORT_DRAIN_SECONDS. When that time is up:

    - If an export's delivery is not yet authorized, the worker releases the export. The interrupted
      attempt does not count toward the export's attempt limit.
    - If the delivery is authorized but publishing has not begun, the worker aborts the delivery.
    """

    def __init__(self) -> None:
        self._began_at: float | None = None
        self._begun = threading.Event()
        self._timeout_actions: dict[int, Callable[[], None]] = {}
        self._lock = threading.Lock()

    @property
    def has_begun(self) -> bool:
        """Whether the worker has begun to shut down. From then on, it must not claim any export."""
        return self._began_at is not None

    @property
    def is_over(self) -> bool:
        return self._began_at is not None and time.monotonic() >= self.ends_at

    @property
    def ends_at(self) -> float:
        """The `time.monotonic()` value at which the worker's grace period for shutting down ends.

        If the shutdown has not begun, the period is measured from the current time.
        """
        start = time.monotonic() if self._began_at is None else self._began_at
        return start + get_settings().drain_seconds

    def get_retry_deadline(self) -> float:
        """Return the `time.monotonic()` value until which a write that fails now may be retried.

        A short grace period must not make a worker give up early while it is not shutting down.
        """
        if self.has_begun:
            return self.ends_at
        return max(self.ends_at, time.monotonic() + get_settings().lease_seconds)

    def begin(self) -> None:
        """Begin the worker's graceful shutdown.

        This method is idempotent and safe to call in a signal handler.

        Other threads may be waiting for the shutdown to begin, and waking them requires a lock. A signal can
        interrupt a thread that already holds that lock. This method therefore starts a new thread to wake them.
        """
        if self._began_at is None:
            self._began_at = time.monotonic()
            threading.Thread(target=self._run, name="drain", daemon=True).start()

    def _run(self) -> None:
        self._begun.set()
        time.sleep(get_settings().drain_seconds)
        with self._lock:
            actions = list(self._timeout_actions.values())
        for action in actions:
            action()

    def wait_until_begun(self, seconds: float) -> bool:
        return self._begun.wait(seconds)

    def on_drain_timeout(self, action: Callable[[], None]) -> Callable[[], None]:
        """Register `action` to be called when the grace period for the worker's shutdown ends.

        If the period has already ended, `action` is called immediately. Return a function that unregisters `action`.
        """
        key = id(action)
        with self._lock:
            self._timeout_actions[key] = action
        if self.is_over:
            action()
        return lambda: self._unregister(key)

    def _unregister(self, key: int) -> None:
        with self._lock:
            self._timeout_actions.pop(key, None)


class WorkerProcess:
    """The services that all threads of a worker process share.

    `worker_id` identifies the process in the database columns `claimed_by` and `observed_by`.
    """

    def __init__(self) -> None:
        self.worker_id = get_process_name("worker")
        self.drain = Drain()
        self.threads = AttemptThreads()
        self.renewer = LeaseRenewer()
        self.watcher = StopWatcher()


@cache
def get_worker_process() -> WorkerProcess:
    return WorkerProcess()
