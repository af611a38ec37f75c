"""A TCP relay that simulates network faults between a client and a real server.

Each connection uses one thread per direction. A `TrafficHandler` subclass can parse the traffic and
trigger a fault at a precise moment.
"""

import socket
import struct
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from enum import Enum, auto
from typing import TYPE_CHECKING, Self

if TYPE_CHECKING:
    from collections.abc import Callable

LOOPBACK = "127.0.0.1"
BUFFER_SIZE = 65_536
RESET = struct.pack("ii", 1, 0)
"""The SO_LINGER value for a zero timeout. With this value, close() sends a TCP reset."""


class AcceptMode(Enum):
    """How the relay treats new connections."""

    OPEN = auto()
    RESET = auto()
    """Accept the connection and reset it immediately."""
    SILENT = auto()
    """Accept the connection and never respond."""
    CLOSED = auto()
    """The relay refuses new connections."""


class Link:
    """The client and server sockets of one relayed connection."""

    def __init__(self, client: socket.socket, server: socket.socket) -> None:
        self.client = client
        self.server = server
        self.muted = threading.Event()
        """While this flag is set, the relay discards the connection's traffic in both directions."""

    def to_client(self, data: bytes) -> None:
        """Send data to the client, unless the relay is discarding this connection's traffic."""
        if not self.muted.is_set():
            self.client.sendall(data)

    def to_server(self, data: bytes) -> None:
        """Send data to the server, unless the relay is discarding this connection's traffic."""
        if not self.muted.is_set():
            self.server.sendall(data)

    def cut_client(self) -> None:
        """Reset the client's socket, and leave the server's socket open."""
        _reset(self.client)

    def cut(self) -> None:
        """Abort the client and server connections with a TCP reset."""
        _reset(self.client)
        _reset(self.server)


class TrafficHandler:
    """The relay's default traffic handler, which forwards data unchanged. Subclasses inject faults."""

    def __init__(self, link: Link) -> None:
        self.link = link

    def from_client(self, data: bytes) -> None:
        """Handle data received from the client."""
        self.link.to_server(data)

    def from_server(self, data: bytes) -> None:
        """Handle data received from the server."""
        self.link.to_client(data)


class DelayedTraffic(TrafficHandler):
    """Delays the data in each direction by `seconds`, without limiting the throughput."""

    def __init__(self, link: Link, seconds: float) -> None:
        super().__init__(link)
        self._seconds = seconds
        self._to_server = ThreadPoolExecutor(1)
        self._to_client = ThreadPoolExecutor(1)

    def from_client(self, data: bytes) -> None:
        self._to_server.submit(_send_at, time.monotonic() + self._seconds, self.link.to_server, data)

    def from_server(self, data: bytes) -> None:
        self._to_client.submit(_send_at, time.monotonic() + self._seconds, self.link.to_client, data)


def _send_at(moment: float, send: Callable[[bytes], None], data: bytes) -> None:
    time.sleep(max(0.0, moment - time.monotonic()))
    send(data)


class Relay:
    """A context manager that listens on a loopback port and forwards each connection to a server."""

    def __init__(self, host: str, port: int, wire: Callable[[Link], TrafficHandler] = TrafficHandler) -> None:
        self._target = (host, port)
        self._wire = wire
        self._links: list[Link] = []
        self._lock = threading.Lock()
        self.accept_mode = AcceptMode.OPEN
        self._listener = _listen(0)
        self.port: int = self._listener.getsockname()[1]
        self.accepted = 0

    def __enter__(self) -> Self:
        self._start()
        return self

    def __exit__(self, *_: object) -> None:
        self.accept_mode = AcceptMode.CLOSED
        _close(self._listener)
        self.cut()

    def redirect(self, port: int) -> None:
        """Relay new connections to another port of the same host."""
        self._target = (self._target[0], port)

    def set_accept_mode(self, accept_mode: AcceptMode) -> None:
        """Change how new connections are treated. Existing connections are unaffected."""
        if accept_mode is AcceptMode.CLOSED:
            self.accept_mode = accept_mode
            _close(self._listener)
            return
        was_closed = self.accept_mode is AcceptMode.CLOSED
        self.accept_mode = accept_mode
        if was_closed:
            self._listener = _listen(self.port)
            self._start()

    def cut(self) -> None:
        """Reset all open connections."""
        with self._lock:
            links, self._links = self._links, []
        for link in links:
            link.cut()

    def mute(self) -> None:
        """Discard the traffic of all open connections without closing them."""
        with self._lock:
            for link in self._links:
                link.muted.set()

    def _start(self) -> None:
        threading.Thread(target=self._accept, args=(self._listener,), name="relay", daemon=True).start()

    def _accept(self, listener: socket.socket) -> None:
        with suppress(OSError):
            while True:
                client, _ = listener.accept()
                self.accepted += 1
                self._connect(client)

    def _connect(self, client: socket.socket) -> None:
        if self.accept_mode is AcceptMode.RESET:
            _reset(client)
            return
        try:
            server = socket.create_connection(self._target)
        except OSError:
            _reset(client)
            return
        for side in (client, server):
            side.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._relay(Link(client, server))

    def _relay(self, link: Link) -> None:
        if self.accept_mode is AcceptMode.SILENT:
            link.muted.set()
        with self._lock:
            self._links.append(link)
        wire = self._wire(link)
        pumps = ((link.client, wire.from_client, link.server), (link.server, wire.from_server, link.client))
        for source, handle, other in pumps:
            threading.Thread(target=_pump, args=(source, handle, other, link), name="relay-pump", daemon=True).start()


def _pump(source: socket.socket, handle: Callable[[bytes], None], other: socket.socket, link: Link) -> None:
    """Pass each block of data from `source` to `handle()` until the socket closes.

    Then send EOF on the `other` socket, unless the relay is discarding this connection's traffic.
    """
    with suppress(OSError):
        while data := source.recv(BUFFER_SIZE):
            handle(data)
    if not link.muted.is_set():
        with suppress(OSError):
            other.shutdown(socket.SHUT_WR)


def _listen(port: int) -> socket.socket:
    return socket.create_server((LOOPBACK, port), backlog=128)


def _reset(side: socket.socket) -> None:
    with suppress(OSError):
        side.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET)
    _close(side)


def _close(side: socket.socket) -> None:
    """Close a socket, first shutting it down to wake any thread that is blocked on it."""
    with suppress(OSError):
        side.shutdown(socket.SHUT_RDWR)
    with suppress(OSError):
        side.close()
