"""Keeps slow partners from using up a worker's slots, database connections or threads.

Each of Celery's threads is a slot. It starts a thread for its export, and takes the next message as soon as that
thread first waits for the partner's server. A nearby partner and a distant one therefore take the same path.
"""

import contextvars
import logging
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Final, NamedTuple
from uuid import UUID

from exports.database.pool import ConnectionPool
from exports.errors import BuildStoppedError
from exports.support.stop_signal import StopSignal

logger = logging.getLogger(__name__)

MAX_EXPORTS: Final = 128
"""The maximum number of exports per process. Each uses a thread, a connection to its partner and a spool file."""
MAX_BUILDS: Final = 4
MAX_CONNECTIONS: Final = MAX_BUILDS + 4
"""A build keeps its database connection throughout, so the short statements of the other exports need their own."""
STOP_POLL_SECONDS: Final = 0.1
MAX_SLOT_DELAY_SECONDS: Final = 60.0
"""How long a slot leaves its message unclaimed while the maximum number of builds is running."""
FINISH_TIMEOUT_SECONDS: Final = 60.0
"""The extra time allowed for recording delivery outcomes after the shutdown grace period has ended."""


class _AdmittedExport(NamedTuple):
    tenant_id: UUID
    destination_id: UUID


class AttemptThreads:
    """The threads in which a worker process runs its exports. Thread-safe."""

    def __init__(self) -> None:
        self._connections = ConnectionPool(MAX_CONNECTIONS)
        self._builds = threading.BoundedSemaphore(MAX_BUILDS)
        self._threads: set[threading.Thread] = set()
        self._admitted: list[_AdmittedExport] = []
        self._lock = threading.Lock()

    def run(self, work: Callable[[], None]) -> None:
        """Call `work` in a new thread, and return when it has ended or waits for a partner. Exceptions are logged."""
        # Wait until a build could start. A free slot does not show that: an export that contacts its partner before
        # its build has left its slot, and may be building now.
        if self._builds.acquire(timeout=MAX_SLOT_DELAY_SECONDS):
            self._builds.release()
        slot_freed = threading.Event()
        run_in_context = contextvars.copy_context().run
        thread = threading.Thread(target=run_in_context, args=(self._run, work, slot_freed), name="export", daemon=True)
        with self._lock:
            thread.start()
            self._threads.add(thread)
        slot_freed.wait()

    def _run(self, work: Callable[[], None], slot_freed: threading.Event) -> None:
        try:
            with self._connections.share(on_wait=slot_freed.set):
                work()
        except Exception:  # An unacknowledged message is redelivered, and recovery takes over a claimed export.
            logger.exception("wake_up_failed")
        finally:
            with self._lock:
                self._threads.remove(threading.current_thread())
            slot_freed.set()

    @contextmanager
    def admit(self, tenant_id: UUID, destination_id: UUID) -> Iterator[bool]:
        """Yield whether this process has room for an export. If so, the room is taken until the block ends.

        Half of the room is reserved for partners that have no export here yet. A tenant can take three quarters of
        what the other tenants leave.
        """
        export = _AdmittedExport(tenant_id, destination_id)
        with self._lock:
            free = MAX_EXPORTS - len(self._admitted)
            partner_has_export = export in self._admitted
            if partner_has_export:
                has_room = free > MAX_EXPORTS / 2
            else:
                tenant_exports = [other for other in self._admitted if other.tenant_id == tenant_id]
                left_by_other_tenants = free + len(tenant_exports)
                has_room = len(tenant_exports) < 0.75 * left_by_other_tenants
            if has_room:
                self._admitted.append(export)
        try:
            yield has_room
        finally:
            if has_room:
                with self._lock:
                    self._admitted.remove(export)

    @contextmanager
    def building(self, stop: StopSignal) -> Iterator[None]:
        """Run the block once fewer than MAX_BUILDS others do. Raise BuildStoppedError if `stop` is set before."""
        if not self._builds.acquire(blocking=False):
            # Other exports can use this thread's database connection while it waits.
            self._connections.give_back()
            while not self._builds.acquire(timeout=STOP_POLL_SECONDS):
                if stop.is_set:
                    raise BuildStoppedError
        try:
            yield
        finally:
            self._builds.release()

    def join(self, *, deadline: float) -> None:
        """Wait until the exports have finished or `deadline` (a `time.monotonic()` value) is reached.

        An export that is still running then ends with the process, and is left to recovery.
        """
        with self._lock:
            threads = list(self._threads)
        for thread in threads:
            thread.join(max(0.0, deadline - time.monotonic()))
            if thread.is_alive():
                logger.warning("slow_export_abandoned")
        self._connections.close()
