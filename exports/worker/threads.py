"""Keeps slow partners from occupying a worker's slots.

Each of Celery's threads is a slot. It hands its export to a helper thread and waits. If the export spends more than
a moment on the partner's server, the slot leaves that helper to finish alone, and takes the next message with a new
helper. Builds use this machine and the database, so they keep their slot.
"""

import contextvars
import logging
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, wait
from queue import SimpleQueue
from typing import Final
from uuid import UUID

from django.db import close_old_connections, connection, connections

from exports.support.network import before_remote_wait

logger = logging.getLogger(__name__)

PATIENCE_SECONDS: Final = 0.5
"""How long a slot waits for a partner. It does not wait for one that already has a slow export in this process."""
CHECK_SECONDS: Final = 0.05
MAX_SLOW_EXPORTS: Final = 128
"""The maximum number of exports per process that run without a slot. Each uses an SSH connection and a spool file.

Half of them are reserved for partners that have no slow export yet.
"""
MAX_IDLE_CONNECTIONS: Final = 4
"""With more slow exports than this, helpers close their database connection before they wait for a partner."""
FINISH_TIMEOUT_SECONDS: Final = 60.0
"""The extra time allowed for recording delivery outcomes after the shutdown grace period has ended."""


class _Helper(threading.Thread):
    """A thread that runs one slot's exports in turn, so that they share a database connection."""

    def __init__(self) -> None:
        super().__init__(name="export", daemon=True)
        self.destination_id: UUID | None = None
        self.waiting_since: float | None = None
        self._work: SimpleQueue[tuple[Callable[[], None], Future[None]] | None] = SimpleQueue()

    def submit(self, work: Callable[[], None]) -> Future[None]:
        self.waiting_since = None
        done: Future[None] = Future()
        self._work.put((work, done))
        return done

    def retire(self) -> None:
        self._work.put(None)

    def run(self) -> None:
        while item := self._work.get():
            work, done = item
            try:
                close_old_connections()
                work()
                close_old_connections()
            except BaseException as error:  # noqa: BLE001 - passed to whoever waits for the result
                done.set_exception(error)
            else:
                done.set_result(None)
        connections.close_all()


class AttemptThreads:
    """The helper threads of a worker process. Thread-safe."""

    def __init__(self) -> None:
        self._slot = threading.local()
        self._slow: set[_Helper] = set()
        self._lock = threading.Lock()

    def run(self, work: Callable[[], None]) -> None:
        """Call `work` in this slot's helper, and return when it has finished or is waiting for a slow partner.

        An exception propagates in the first case, and is logged in the second.
        """
        helper: _Helper | None = getattr(self._slot, "helper", None)
        if helper is None:
            helper = _Helper()
            helper.start()
            self._slot.helper = helper
        context = contextvars.copy_context()
        context.run(before_remote_wait.set, lambda: self._before_wait(helper))
        done = helper.submit(lambda: context.run(work))
        while wait([done], CHECK_SECONDS).not_done:
            if self._leave_if_slow(helper):
                self._slot.helper = None
                helper.retire()
                done.add_done_callback(lambda _: self._forget(helper, done))
                return
        done.result()

    def begin_step(self, destination_id: UUID) -> None:
        """Note which destination the calling thread works for, and keep its slot until it next waits for the server."""
        if isinstance(helper := threading.current_thread(), _Helper):
            helper.destination_id = destination_id
            helper.waiting_since = None

    def has_room_for(self, destination_id: UUID) -> bool:
        """Return whether this process should start another export to a destination."""
        with self._lock:
            return len(self._slow) < MAX_SLOW_EXPORTS // 2 or not self._is_slow(destination_id)

    def join(self, *, deadline: float) -> None:
        """Wait until the slow exports have finished or `deadline` (a `time.monotonic()` value) is reached.

        An export that is still running then ends with the process, and is left to recovery.
        """
        with self._lock:
            slow = list(self._slow)
        for helper in slow:
            helper.join(max(0.0, deadline - time.monotonic()))
            if helper.is_alive():
                logger.warning("slow_export_abandoned")

    def _before_wait(self, helper: _Helper) -> None:
        if helper.waiting_since is None:
            helper.waiting_since = time.monotonic()
        if len(self._slow) > MAX_IDLE_CONNECTIONS and not connection.in_atomic_block:
            connection.close()

    def _is_slow(self, destination_id: UUID | None) -> bool:
        return any(helper.destination_id == destination_id for helper in self._slow)

    def _leave_if_slow(self, helper: _Helper) -> bool:
        with self._lock:
            since = helper.waiting_since
            if since is None or len(self._slow) >= MAX_SLOW_EXPORTS:
                return False
            if time.monotonic() - since < PATIENCE_SECONDS and not self._is_slow(helper.destination_id):
                return False
            self._slow.add(helper)
            return True

    def _forget(self, helper: _Helper, done: Future[None]) -> None:
        with self._lock:
            self._slow.remove(helper)
        if error := done.exception():  # The lease is no longer renewed, so recovery takes the attempt over.
            logger.error("slow_export_failed", exc_info=error)
