"""Manages a delivery's SFTP connection, reconnecting with backoff until the delivery's deadline."""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Final

from django.utils.text import capfirst

from exports import metrics
from exports.choices import HoldCause
from exports.delivery.evidence import Interrupted, NotPublishedReason
from exports.errors import BuildStoppedError
from exports.support.failpoints import failpoint
from exports.support.stop_signal import StopSignal
from exports.transports.base import DeliveryRecorder
from exports.transports.remote.retries import (
    GRACE_SECONDS,
    MAX_DISCONNECTED_SECONDS,
    DeliveryAbortedError,
    RetryableError,
    get_backoff,
    wait_or_abort,
)
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.connections import SessionPool
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.terms import SftpTerms

SHUTDOWN_TIMEOUT_SECONDS: Final = 5.0
"""How long pending SFTP requests may take to finish when the worker shuts down.

The process manager must wait longer than this before it kills the worker.
"""


class DeliveryConnection:
    """Manages the SFTP session of one delivery: reconnects after failures, and enforces the delivery's deadline."""

    def __init__(self, terms: SftpTerms, pool: SessionPool, recorder: DeliveryRecorder) -> None:
        self._terms: Final = terms
        self._pool: Final = pool
        self._recorder: Final = recorder
        self._session: SftpSession | None = None
        self._shutdown: Final = threading.Event()
        self._is_publishing = False
        self._retries = 0
        self._deadline = 0.0
        self._connected_at = 0.0
        self._is_held = False

    @property
    def session(self) -> SftpSession:
        """The most recently opened SFTP session, which may no longer be connected."""
        assert self._session is not None, "a delivery begins with an open connection"  # noqa: S101 - a caller's bug
        return self._session

    def open(self, stop: StopSignal) -> SftpSession:
        """Open an SFTP session. Call this before the delivery is authorized.

        Raises:
            ConnectError: The connection could not be opened.
            BuildStoppedError: The `stop` signal was set.
        """
        failpoint("connect.before")
        try:
            self._session = self._pool.open(stop)
        except ConnectError:
            if stop.is_set:
                raise BuildStoppedError from None
            raise
        failpoint("connect.after")
        return self._session

    def start(self) -> None:
        """Start the countdown to the delivery's deadline. Call this as soon as the delivery is authorized."""
        self._connected_at = time.monotonic()
        self._deadline = self._connected_at + self._terms.deadline_seconds + GRACE_SECONDS
        self.session.set_deadline(self._deadline - self._connected_at)

    def retry[T](self, step: Callable[[SftpSession], T]) -> T:
        """Retry a step until it succeeds, reconnecting if necessary.

        Raise DeliveryAbortedError if the delivery's deadline passes or the worker shuts down.
        """
        while True:
            try:
                return step(self.connect())
            except RetryableError as error:
                self.record(error)
                self.back_off(error)

    def record(self, error: RetryableError) -> None:
        """Record a failed delivery step as evidence.

        If the server refused the step, also put the partner's other exports on hold.
        """
        metrics.sftp_errors.labels(error.step, "interrupted").inc()
        self._recorder.append(Interrupted(step=error.step, text=error.text, refusal=error.refusal))
        if error.refusal:
            self._recorder.hold(HoldCause.REFUSED, capfirst(error.text))
            self._is_held = True

    def back_off(self, error: RetryableError) -> None:
        """Pause before a retry. Later retries have longer pauses, up to a maximum.

        Raise DeliveryAbortedError if the delivery's deadline passes or the worker shuts down.
        """
        pause = get_backoff(self._retries)
        self._retries += 1
        self.wait(pause, error.text)

    def wait(self, seconds: float, text: str) -> None:
        wait_or_abort(seconds, text, deadline=self._deadline, shutdown=self._shutdown)

    @contextmanager
    def publishing(self) -> Iterator[None]:
        """Keep the SFTP session open inside the `with` block, even if the worker is shutting down.

        Closing the session could lose the server's responses, which prove that files were published.
        """
        self._is_publishing = True
        try:
            yield
        finally:
            self._is_publishing = False

    def request_shutdown(self) -> None:
        """End the delivery early because the process is shutting down. Thread-safe."""
        self._shutdown.set()
        if not self._is_publishing:
            self.session.set_deadline(SHUTDOWN_TIMEOUT_SECONDS)

    def end_hold(self) -> None:
        """End the hold that this delivery created, if any.

        When the server refuses a request, the delivery puts the partner on hold so that other exports wait.
        """
        if self._is_held:
            self._recorder.end_hold()

    def close(self, clean_up: Callable[[SftpSession], None], *, reconnect: bool) -> None:
        """Run a final clean-up on the partner's server, then return the SFTP session to the pool.

        Args:
            clean_up: A function that takes the session. It is not called if no session was ever opened.
            reconnect: Whether to reconnect before the clean-up if the session is broken.
        """
        has_started = self._deadline > 0
        if reconnect and has_started and self.session.is_broken and not self._shutdown.is_set():
            with suppress(ConnectError):
                self._session = self._pool.open()
        if self._session is not None:
            seconds = SHUTDOWN_TIMEOUT_SECONDS if self._shutdown.is_set() else self._terms.timeout_seconds
            self._session.set_deadline(seconds)
            clean_up(self._session)
            self._pool.release(self._session)

    def connect(self) -> SftpSession:
        if not self.session.is_broken:
            self._connected_at = time.monotonic()
            return self.session
        self.session.close()
        try:
            self._session = self._pool.open()
        except ConnectError as error:
            if time.monotonic() - self._connected_at >= MAX_DISCONNECTED_SECONDS:
                raise DeliveryAbortedError(NotPublishedReason.NO_CONNECTION, str(error)) from None
            self._recorder.hold_unreachable(error)
            raise RetryableError("connect", str(error)) from None
        self._session.set_deadline(self._deadline - time.monotonic())
        return self._session
