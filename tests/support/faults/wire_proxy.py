"""A proxy that parses PostgreSQL's wire protocol to inject a fault at a specific SQL statement.

The proxy supports the simple and extended query protocols, but not TLS.

To simulate a lost response, the proxy waits for the server's ReadyForQuery message and then drops
the response. In autocommit mode, the statement has already committed by then.
"""

import re
import struct
import threading
from collections import deque
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import TYPE_CHECKING

from django.db import connections

from exports.sql import STATEMENTS
from tests.support.faults.relay import Link, Relay, TrafficHandler

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

TRIGGER_TIMEOUT_SECONDS = 20


_NO_TLS = {80877103, 80877104}  # SSLRequest, GSSENCRequest
_CANCEL = 80877102
_SEND = {b"Q", b"S"}  # The server responds to Query and Sync with messages that end in ReadyForQuery.


class Fault(Enum):
    """The network fault to inject."""

    DROP_REQUEST = auto()
    """The request never reaches the server; the connection is reset."""
    CUT_REPLY = auto()
    """The SQL statement completes, but the proxy drops the response and resets the connection."""
    HOLD_REPLY = auto()
    """The SQL statement completes, but the proxy delays the response until `release()` is called."""
    LOSE_CLIENT = auto()
    """The proxy forwards the request, then disconnects the client. The session on the server stays open."""
    BLACK_HOLE = auto()
    """The request reaches the server. The connection stays open, but all further traffic is discarded."""


def _no_op() -> None:
    """Do nothing."""


@dataclass
class InjectedFault:
    """A network fault that the proxy injects once.

    The fault is triggered by the first SQL statement for which `matches()` returns True. Set `countdown`
    to 2 to use the second matching statement, and so on.
    """

    matches: Callable[[str], bool]
    fault: Fault
    countdown: int = 1
    then: Callable[[], None] = _no_op
    """A callback that the proxy runs just before the fault affects the database client."""
    triggered: threading.Event = field(default_factory=threading.Event)
    released: threading.Event = field(default_factory=threading.Event)

    def wait(self) -> None:
        """Wait until an SQL statement triggers this fault."""
        assert self.triggered.wait(TRIGGER_TIMEOUT_SECONDS), f"{self.fault} did not trigger: no statement matched"

    def release(self) -> None:
        """Forward a response that HOLD_REPLY has delayed."""
        self.released.set()

    def run_callback(self) -> None:
        """Run this fault's callback, and close any database connections that the callback opened in this thread."""
        self.then()
        connections.close_all()


def statement(name: str) -> Callable[[str], bool]:
    """Return a predicate that matches the named SQL statement with any parameters."""
    parts = re.split(r"%\(\w+\)s", STATEMENTS[name].text)
    pattern = re.compile(".*?".join(re.escape(part) for part in parts), re.DOTALL)
    return lambda text: pattern.search(text) is not None


def containing(fragment: str) -> Callable[[str], bool]:
    """Return a predicate that matches any SQL containing `fragment`."""
    return lambda text: fragment in text


class WireProxy(Relay):
    """A relay in front of PostgreSQL that records statements and injects faults."""

    def __init__(self, host: str, port: int) -> None:
        super().__init__(host, port, self._create_handler)
        self._faults: list[InjectedFault] = []
        self._faults_lock = threading.Lock()
        self.statements: list[str] = []
        """Every statement that reached the server, in order, as text."""
        self.watch: Callable[[str], None] = self.statements.append
        """A callback that receives each SQL statement that the proxy forwards to PostgreSQL."""

    def inject(
        self,
        matches: Callable[[str], bool] | str,
        fault: Fault,
        *,
        nth: int = 1,
        then: Callable[[], None] = _no_op,
    ) -> InjectedFault:
        """Schedule a fault for a future SQL statement.

        Args:
            matches: The name of a registered statement, or a predicate on the SQL text.
            fault: The fault to inject.
            nth: Which match triggers the fault: 1 for the first, 2 for the second, and so on.
            then: A callback. It runs when the fault is triggered, before the fault reaches the client.
        """
        matches = statement(matches) if isinstance(matches, str) else matches
        injected = InjectedFault(matches, fault, nth, then)
        with self._faults_lock:
            self._faults.append(injected)
        return injected

    def sent(self, name: str) -> int:
        """Return how many times the SQL statement `name` reached the database server."""
        return sum(map(statement(name), list(self.statements)))

    def find(self, text: str) -> InjectedFault | None:
        """Return the fault to inject for this SQL statement, or None.

        Each fault has a countdown. A matching statement decrements the countdown, and the fault triggers at zero.
        Call this method only once per statement, because every call counts.
        """
        with self._faults_lock:
            for injected in [each for each in self._faults if each.matches(text)]:
                injected.countdown -= 1
                if injected.countdown == 0:
                    self._faults.remove(injected)
                    return injected
        return None

    def _create_handler(self, link: Link) -> TrafficHandler:
        return _PostgresHandler(link, self)


class _PostgresHandler(TrafficHandler):
    """Splits a connection's traffic into PostgreSQL protocol messages."""

    def __init__(self, link: Link, proxy: WireProxy) -> None:
        super().__init__(link)
        self._proxy = proxy
        self._client_buffer = b""
        self._server_buffer = b""
        self._started = False
        self._extended: list[bytes] = []
        self._prepared: dict[bytes, str] = {}
        self._waiting: deque[InjectedFault | None] = deque()
        self._held = b""

    def from_client(self, data: bytes) -> None:
        self._client_buffer += data
        while not self._started and self._startup():
            pass
        if self._started:
            messages, self._client_buffer = _split_messages(self._client_buffer)
            for message in messages:
                self._request(message)

    def _startup(self) -> bool:
        """Consume one startup message of the PostgreSQL protocol. Return False if the message is incomplete."""
        if len(self._client_buffer) < 8:
            return False
        length, code = struct.unpack("!II", self._client_buffer[:8])
        if len(self._client_buffer) < length:
            return False
        message, self._client_buffer = self._client_buffer[:length], self._client_buffer[length:]
        if code in _NO_TLS:
            self.link.to_client(b"N")
            return True
        self._started = code != _CANCEL
        self._waiting.append(None)  # Authentication also ends with ReadyForQuery.
        self.link.to_server(message)
        return True

    def _request(self, message: bytes) -> None:
        """Buffer client messages until they form a complete statement."""
        kind = message[:1]
        if kind not in {b"P", b"B", b"D", b"E", b"C", b"H", b"Q", b"S"}:
            self.link.to_server(message)  # Authentication, COPY data or Terminate.
            return
        self._extended.append(message)
        if kind in _SEND:
            sent, self._extended = self._extended, []
            self._statement(b"".join(sent), " ".join(filter(None, map(self._text, sent))))

    def _text(self, message: bytes) -> str | None:
        kind = message[:1]
        body = message[5:]
        if kind == b"Q":
            return body.rstrip(b"\0").decode()
        if kind == b"P":
            name, query, _ = body.split(b"\0", 2)
            self._prepared[name] = query.decode()
        if kind == b"B":
            _, name, _ = body.split(b"\0", 2)
            return self._prepared.get(name)
        return None

    def _statement(self, data: bytes, text: str) -> None:
        injected = self._proxy.find(text) if text else None
        if injected is not None and injected.fault is Fault.DROP_REQUEST:
            injected.run_callback()
            self.link.cut()
            injected.triggered.set()
            return
        mutes_link = injected is not None and injected.fault in {Fault.LOSE_CLIENT, Fault.BLACK_HOLE}
        self._waiting.append(None if mutes_link else injected)
        if text:
            self._proxy.watch(text)
        if injected is not None and mutes_link:
            self._forward_and_mute(injected, data)
        else:
            self.link.to_server(data)

    def _forward_and_mute(self, injected: InjectedFault, request: bytes) -> None:
        # Mute first, or the response could reach the client. Muting also hides the disconnect from the server.
        self.link.muted.set()
        self.link.server.sendall(request)
        injected.run_callback()
        if injected.fault is Fault.LOSE_CLIENT:
            self.link.cut_client()
        injected.triggered.set()

    def from_server(self, data: bytes) -> None:
        self._server_buffer += data
        messages, self._server_buffer = _split_messages(self._server_buffer)
        for message in messages:
            self._reply(message)

    def _reply(self, message: bytes) -> None:
        """Forward a server message, or buffer the message if a fault applies to the response."""
        injected = self._waiting[0] if self._waiting else None
        ready = message[:1] == b"Z"
        if ready and self._waiting:
            self._waiting.popleft()
        if injected is None:
            self.link.to_client(message)
            return
        self._held += message
        if ready:
            held, self._held = self._held, b""
            self._intercept_response(injected, held)

    def _intercept_response(self, injected: InjectedFault, response: bytes) -> None:
        """Drop or delay PostgreSQL's response to a statement, as the injected fault specifies."""
        injected.run_callback()
        if injected.fault is Fault.CUT_REPLY:
            self.link.cut()
        injected.triggered.set()
        if injected.fault is Fault.HOLD_REPLY:
            injected.released.wait(TRIGGER_TIMEOUT_SECONDS)
            self.link.to_client(response)


def _split_messages(data: bytes) -> tuple[list[bytes], bytes]:
    """Split a buffer into complete protocol messages and the remaining bytes."""
    messages = list(_iter_complete_messages(data))
    return messages, data[sum(map(len, messages)) :]


def _iter_complete_messages(data: bytes) -> Iterator[bytes]:
    start = 0
    while len(data) >= start + 5:
        (length,) = struct.unpack("!I", data[start + 1 : start + 5])
        end = start + 1 + length
        if len(data) < end:
            return
        yield data[start:end]
        start = end
