"""The in-process signal that stops an attempt.

It is set when the lease is lost, a stop is requested, or the drain timeout passes. The signal is only an optimization.
Even without it, a stopped or superseded attempt would be refused delivery authorization (invariants I3 and I4).
"""

import logging
import threading
from collections.abc import Callable
from enum import StrEnum, unique
from typing import Final

logger = logging.getLogger(__name__)


@unique
class StopReason(StrEnum):
    """The reason why an attempt must stop before delivery authorization."""

    STOP_REQUESTED = "stop_requested"
    LEASE_LOST = "lease_lost"
    DRAINING = "draining"


class StopSignal:
    """A thread-safe, one-shot event with a reason and callbacks."""

    def __init__(self) -> None:
        self._lock: Final = threading.Lock()
        self._set: Final = threading.Event()
        self._reason: StopReason | None = None
        self._callbacks: list[Callable[[], object]] = []

    @property
    def reason(self) -> StopReason | None:
        """The reason for the stop, or None if the signal is not set."""
        return self._reason

    @property
    def is_set(self) -> bool:
        """Whether the attempt has to stop."""
        return self._set.is_set()

    def set(self, reason: StopReason) -> None:
        """Set the signal and run its callbacks in the calling thread. Later calls have no effect."""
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
        """Block until the signal is set or the timeout passes, and return whether it is set."""
        return self._set.wait(timeout_seconds)

    def on_set(self, callback: Callable[[], object]) -> Callable[[], None]:
        """Run a callback when the signal is set, or immediately if it already is.

        Args:
            callback: Must not block, because it may run in the thread that renews other attempts' leases.

        Returns:
            A function that unregisters the callback, without waiting for a call in progress.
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
