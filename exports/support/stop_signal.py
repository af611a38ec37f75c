"""The in-process signal that stops a running export attempt.

The signal is set in three cases: the worker loses its lease, a cancellation is requested, or a graceful
shutdown times out.

The signal only avoids wasted work. Safety does not depend on it, because the database refuses to authorize the
delivery of a stopped or superseded attempt (invariants I3 and I4).
"""

import logging
import threading
from collections.abc import Callable
from enum import StrEnum, unique
from typing import Final

logger = logging.getLogger(__name__)


@unique
class StopReason(StrEnum):
    """The reason why a worker must stop an export attempt.

    An attempt can be stopped only before its delivery is authorized.
    """

    STOP_REQUESTED = "stop_requested"
    LEASE_LOST = "lease_lost"
    DRAINING = "draining"


class StopSignal:
    """A thread-safe signal that can be set once. Setting it stores a reason and runs the callbacks."""

    def __init__(self) -> None:
        self._lock: Final = threading.Lock()
        self._set: Final = threading.Event()
        self._reason: StopReason | None = None
        self._callbacks: list[Callable[[], object]] = []

    @property
    def reason(self) -> StopReason | None:
        return self._reason

    @property
    def is_set(self) -> bool:
        return self._set.is_set()

    def set(self, reason: StopReason) -> None:
        """Set the stop signal, and run its callbacks in the calling thread. Only the first call has an effect."""
        with self._lock:
            if self._reason is not None:
                return
            self._reason = reason
            self._set.set()
            callbacks = self._callbacks
            self._callbacks = []
        for callback in callbacks:
            _run(callback)

    def wait(self, timeout_seconds: float) -> bool:
        return self._set.wait(timeout_seconds)

    def on_set(self, callback: Callable[[], object]) -> Callable[[], None]:
        """Register a callback that runs when the stop signal is set.

        If the signal is already set, the callback runs immediately.

        Args:
            callback: Must not block. It may run in the thread that renews the leases of other export attempts.

        Returns:
            A function that unregisters the callback. Unregistering does not wait for a running callback to finish.
        """
        with self._lock:
            if self._reason is None:
                self._callbacks.append(callback)
                return lambda: self._unregister(callback)
        _run(callback)
        return lambda: None

    def _unregister(self, callback: Callable[[], object]) -> None:
        with self._lock:
            if callback in self._callbacks:
                self._callbacks.remove(callback)


def _run(callback: Callable[[], object]) -> None:
    """Run a callback and log any exception, so that the remaining callbacks still run."""
    try:
        callback()
    except Exception:
        logger.exception("stop_callback_failed")
