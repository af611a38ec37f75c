"""The connection of one delivery: opened again whenever it breaks, until the delivery's time is over."""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Final, Protocol, TypeVar

from exports.contracts.contract import Contract
from exports.delivery.connections import Partner
from exports.delivery.session import SftpSession
from exports.delivery.verdicts.evidence import AboutToPublish, Evidence, Interrupted, NotPublishedReason
from exports.errors import BuildStopped
from exports.failpoints import failpoint
from exports.sftp.connection import ConnectError
from exports.states import HoldCause
from exports.stop_signal import StopSignal

PAUSES: Final = (0.0, 1.0, 2.0, 5.0, 10.0, 20.0, 30.0)
"""Seconds before each further try; the last pause repeats."""
MAX_DISCONNECTED_SECONDS: Final = 600.0
"""A partner that cannot be reached for this long does not keep the worker."""
GRACE_SECONDS: Final = 60.0
"""For a last look after the deadline. Nothing is published then: the database refuses to record it."""
SHUTDOWN_SECONDS: Final = 5.0
"""For ending what was begun, once the process has to go. What stops a process waits longer than this."""

T = TypeVar("T")


class RetryableError(Exception):
    """A step did not succeed and can be tried again. `is_refusal`: the server refuses what every export needs."""

    def __init__(self, step: str, text: str, *, is_refusal: bool = False) -> None:
        self.step: Final = step
        self.text: Final = text
        self.is_refusal: Final = is_refusal
        super().__init__(f"{step}: {text}")


class DeliveryAbortedError(Exception):
    """The delivery cannot go on."""

    def __init__(self, why: NotPublishedReason, text: str = "") -> None:
        self.why: Final = why
        self.text: Final = text
        super().__init__(f"{why}: {text}")


class Records(Protocol):
    """Where a delivery writes down what happens. No method raises."""

    def append(self, record: Evidence) -> None:
        """Append evidence of this attempt."""

    def announce(self, record: AboutToPublish) -> bool:
        """Record that the files are about to be published; False when they must not be."""

    def confirm_ownership(self) -> bool:
        """Return whether the attempt still owns the export."""

    def hold(self, cause: HoldCause, words: str) -> None:
        """Let other exports to this partner wait."""

    def end_hold(self) -> None:
        """Let them go on, because this export is through."""


class DeliveryConnection:
    """One delivery's way to its partner."""

    def __init__(self, contract: Contract, partner: Partner, records: Records) -> None:
        self._contract: Final = contract
        self._partner: Final = partner
        self._records: Final = records
        self._session: SftpSession | None = None
        self._leaving: Final = threading.Event()
        self._is_publishing = False
        self._setbacks = 0
        self._ends_at = 0.0
        self._connected_at = 0.0
        self._is_held = False

    @property
    def session(self) -> SftpSession:
        """The connection that was opened last; it may have broken since."""
        assert self._session is not None, "a delivery begins with an open connection"  # noqa: S101 - only a bug
        return self._session

    def open(self, stop: StopSignal) -> SftpSession:
        """Open the first connection, before cutoff 2; raises ConnectError, or BuildStopped when `stop` is set."""
        failpoint("connect.before")
        try:
            self._session = self._partner.open(stop)
        except ConnectError:
            if stop.is_set:
                raise BuildStopped from None
            raise
        failpoint("connect.after")
        return self._session

    def start(self) -> None:
        """Let the contract's deadline run, right after cutoff 2."""
        self._connected_at = time.monotonic()
        self._ends_at = self._connected_at + self._contract.deadline_seconds + GRACE_SECONDS
        self.session.set_deadline(self._ends_at - self._connected_at)

    def repeat(self, step: Callable[[SftpSession], T]) -> T:
        """Retry a step until it succeeds, reconnecting if necessary. Raises DeliveryAbortedError at the deadline."""
        while True:
            try:
                return step(self.connect())
            except RetryableError as setback:
                self.record(setback)
                self.back_off(setback)

    def record(self, setback: RetryableError) -> None:
        """Record a failed step as evidence. If the server refused it, hold the partner's other exports."""
        self._records.append(Interrupted(step=setback.step, text=setback.text))
        if setback.is_refusal:
            self._hold(HoldCause.REFUSED, setback.text)

    def back_off(self, setback: RetryableError) -> None:
        """Pause before a retry, longer each time. Raises DeliveryAbortedError at the deadline or on shutdown."""
        pause = PAUSES[min(self._setbacks, len(PAUSES) - 1)]
        self._setbacks += 1
        self.wait(pause, setback.text)

    def wait(self, seconds: float, text: str) -> None:
        """Pause; raises Ended when the delivery's time is over or the process has to go."""
        if self._leaving.wait(max(0.0, min(seconds, self._ends_at - time.monotonic()))):
            raise DeliveryAbortedError(NotPublishedReason.SHUTDOWN, text)
        if time.monotonic() >= self._ends_at:
            raise DeliveryAbortedError(NotPublishedReason.DEADLINE, text)

    @contextmanager
    def publishing(self) -> Iterator[None]:
        """Wait for the answers within this block even when the process has to go: they tell what was published."""
        self._is_publishing = True
        try:
            yield
        finally:
            self._is_publishing = False

    def leave(self) -> None:
        """Ask for an early end, because the process has to go. Any thread may call this."""
        self._leaving.set()
        if not self._is_publishing:
            self.session.set_deadline(SHUTDOWN_SECONDS)

    def end_hold(self) -> None:
        """Let other exports go on, if this delivery made them wait."""
        if self._is_held:
            self._records.end_hold()

    def close(self, clean_up: Callable[[SftpSession], None], *, is_needed: bool) -> None:
        """Let `clean_up` use the connection, or a new one where it is needed; keep it for the next export."""
        if is_needed and self._ends_at and self.session.is_broken and not self._leaving.is_set():
            with suppress(ConnectError):
                self._session = self._partner.open()
        if self._session is not None:
            seconds = SHUTDOWN_SECONDS if self._leaving.is_set() else self._contract.timeout_seconds
            self._session.set_deadline(seconds)
            clean_up(self._session)
            self._partner.keep(self._session)

    def connect(self) -> SftpSession:
        """Return the session, or a new one where it is broken."""
        if not self.session.is_broken:
            self._connected_at = time.monotonic()
            return self.session
        self.session.close()
        try:
            self._session = self._partner.open()
        except ConnectError as error:
            if time.monotonic() - self._connected_at >= MAX_DISCONNECTED_SECONDS:
                raise DeliveryAbortedError(NotPublishedReason.NO_CONNECTION, str(error)) from None
            self._hold(HoldCause.UNREACHABLE, str(error))
            raise RetryableError("connect", str(error)) from None
        self._session.set_deadline(self._ends_at - time.monotonic())
        return self._session

    def _hold(self, cause: HoldCause, words: str) -> None:
        self._records.hold(cause, words)
        self._is_held = self._is_held or cause is HoldCause.REFUSED
