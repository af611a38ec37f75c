"""What the attempts of one worker process share, and its way out when it is told to stop (DESIGN, correction 6)."""

import threading
import time
from collections.abc import Callable
from functools import cache

from exports.conf import get_settings
from exports.queue.heartbeats import get_process_name
from exports.worker.lease_renewer import LeaseRenewer
from exports.worker.retries import MAX_RETRY_THREADS, RetryThreads
from exports.worker.stop_watcher import StopWatcher


class Drain:
    """What SIGTERM means to a worker: a deploy must not burn attempts.

    Claims stop at once; builds and uploads go on for EXPORT_DRAIN_SECONDS. Then every attempt still building is
    stopped and given back, and an upload that has not sent its publish request ends with that evidence.
    """

    def __init__(self) -> None:
        self._began_at: float | None = None
        self._begun = threading.Event()
        self._at_the_bound: dict[int, Callable[[], None]] = {}
        self._lock = threading.Lock()

    @property
    def has_begun(self) -> bool:
        """Whether this process may no longer claim."""
        return self._began_at is not None

    @property
    def is_over(self) -> bool:
        """Whether the bound has passed, so that nothing new may be sent to a partner."""
        return self._began_at is not None and time.monotonic() >= self.ends_at

    @property
    def ends_at(self) -> float:
        """Monotonic seconds until which work may go on; far from now while the process is not shutting down."""
        start = time.monotonic() if self._began_at is None else self._began_at
        return start + get_settings().drain_seconds

    def begin(self) -> None:
        """Stop claiming and set the bound; beginning twice changes nothing.

        Called from a signal handler, and the thread it interrupted may hold the event's lock: another thread sets it.
        """
        if self._began_at is None:
            self._began_at = time.monotonic()
            threading.Thread(target=self._run, name="drain", daemon=True).start()

    def _run(self) -> None:
        self._begun.set()
        time.sleep(get_settings().drain_seconds)
        with self._lock:
            actions = list(self._at_the_bound.values())
        for action in actions:
            action()

    def wait_begun(self, seconds: float) -> bool:
        """Wait up to so many seconds for the shutdown to begin; whether it has."""
        return self._begun.wait(seconds)

    def on_drain_timeout(self, action: Callable[[], None]) -> Callable[[], None]:
        """Register what an attempt does when the bound is reached; return how to take it back."""
        key = id(action)
        with self._lock:
            self._at_the_bound[key] = action
        if self.is_over:
            action()
        return lambda: self._forget(key)

    def _forget(self, key: int) -> None:
        with self._lock:
            self._at_the_bound.pop(key, None)


class WorkerProcess:
    """One process of role exports_worker. `worker_id` is what claimed_by and observed_by record."""

    def __init__(self, max_retry_threads: int = 0) -> None:
        self.worker_id = get_process_name("worker")
        self.drain = Drain()
        self.retries = RetryThreads(max_retry_threads)
        self.renewer = LeaseRenewer()
        self.watcher = StopWatcher()


@cache
def get_worker_process() -> WorkerProcess:
    """Return the one worker that this process is."""
    return WorkerProcess(max_retry_threads=MAX_RETRY_THREADS)
