"""Sends HTTP requests by the rules for webhooks: public addresses, verified certificates, and the outbound proxy.

Each request has a connection of its own. On a reused one, a request could be lost to the server's idle timeout, and
nobody could tell whether it had arrived.
"""

import socket
import ssl
import time
from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from dataclasses import dataclass
from http import HTTPStatus
from typing import Final
from urllib.parse import urlsplit

import h11

from exports.conf import get_settings
from exports.support.network import (
    AddressError,
    AllowedNetworks,
    OutboundConnection,
    before_remote_wait,
    is_listed,
    resolve,
)
from exports.support.printable import make_printable
from exports.transports.s3.errors import NoResponseError, NotSentError
from exports.transports.s3.terms import DEFAULT_PORTS

MAX_CONTENT_BYTES: Final = 16 * 1024 * 1024
MAX_DOCUMENT_BYTES: Final = 2 * 1024 * 1024
"""The limit for a response that is parsed, which is any but an object's content."""
MIN_BYTES_PER_SECOND: Final = 16 * 1024
"""A request gets the response timeout, plus the time that its content takes at this speed."""
_BLOCK_BYTES: Final = 256 * 1024


@dataclass(frozen=True, slots=True)
class Request:
    method: str
    url: str
    headers: Mapping[str, bytes]
    body: bytes
    reads_object: bool = False


@dataclass(frozen=True, slots=True)
class Response:
    status: int
    headers: dict[str, str]
    """Their names are in lower case."""
    body: bytes


class Channel:
    """The requests of one session. Any thread may call any method."""

    def __init__(self, timeout_seconds: float, deadline_seconds: float, networks: AllowedNetworks) -> None:
        self._networks: Final = networks
        self._timeout_seconds: Final = timeout_seconds
        self._connections: Final[set[OutboundConnection]] = set()
        self.set_deadline(deadline_seconds)

    def set_deadline(self, seconds: float) -> None:
        self._deadline = time.monotonic() + seconds

    def interrupt(self) -> None:
        """Fail the requests in progress, and all others until a new deadline is set."""
        self.set_deadline(0)
        for connection in tuple(self._connections):
            connection.abort()

    def send(self, request: Request, before_sending: Callable[[], None]) -> Response:
        """Connect, call `before_sending`, and send the request once. Raise NotSentError or NoResponseError."""
        server = urlsplit(request.url).netloc
        connect_seconds = min(self._timeout_seconds, max(self._deadline - time.monotonic(), 0))
        connection = OutboundConnection(connect_seconds, get_settings().outbound_proxy)
        self._connections.add(connection)
        try:
            with closing(connection):
                stream = self._connect(connection, request.url)
                ends_at = time.monotonic() + self._timeout_seconds
                before_sending()
                if time.monotonic() >= min(ends_at, self._deadline):  # The process may have been frozen.
                    raise NotSentError(f"The time for the request to {server} ran out before it was sent.")
                before_remote_wait.get()()
                try:
                    return self._exchange(stream, request, ends_at + len(request.body) / MIN_BYTES_PER_SECOND)
                except (OSError, h11.ProtocolError) as error:
                    raise NoResponseError(f"{server} sent no complete response ({_describe(error)}).") from error
        finally:
            self._connections.discard(connection)

    def _connect(self, connection: OutboundConnection, url: str) -> socket.socket:
        parts = urlsplit(url)
        host = str(parts.hostname)
        port = parts.port or DEFAULT_PORTS[parts.scheme]
        networks = self._networks
        if time.monotonic() >= self._deadline:
            raise NotSentError(f"There was no time left for a request to {parts.netloc}.")
        before_remote_wait.get()()
        try:
            with connection:
                addresses = resolve(host, port, networks, connection.remaining_seconds)
                if parts.scheme == "http" and not all(is_listed(address, networks.private) for address in addresses):
                    raise NotSentError("The endpoint must start with https://.")
                return connection.connect(addresses, port, tls_hostname=host if parts.scheme == "https" else "")
        except AddressError as error:
            raise NotSentError(str(error)) from error
        except ssl.SSLCertVerificationError as error:
            message = f"The certificate of {host} is not valid ({error.verify_message}). Ask the partner to fix it."
            raise NotSentError(message) from error
        except OSError as error:
            raise NotSentError(f"{parts.netloc} cannot be reached ({_describe(error)}).") from error

    def _exchange(self, stream: socket.socket, request: Request, ends_at: float) -> Response:
        parts = urlsplit(request.url)
        headers = {"host": parts.netloc.encode(), "content-length": b"%d" % len(request.body)}
        for name, value in request.headers.items():
            if name.lower() != "expect":  # The body is sent without waiting for "100 Continue".
                headers[name.lower()] = value
        target = f"{parts.path or '/'}?{parts.query}".removesuffix("?")
        protocol = h11.Connection(h11.CLIENT)
        fields = [(name.encode(), value) for name, value in headers.items()]
        head = protocol.send(h11.Request(method=request.method, target=target, headers=fields))
        body = memoryview(request.body)
        with suppress(ConnectionError, ssl.SSLEOFError):  # A server may refuse, and close, before it has read it all.
            stream.sendall(head)
            for start in range(0, len(body), _BLOCK_BYTES):
                self._limit_wait(stream, ends_at)
                stream.sendall(body[start : start + _BLOCK_BYTES])
        return self._receive(stream, protocol, ends_at, request)

    def _receive(self, stream: socket.socket, protocol: h11.Connection, ends_at: float, request: Request) -> Response:
        status = 0
        headers: dict[str, str] = {}
        content = bytearray()
        is_object = False
        while not isinstance(event := protocol.next_event(), h11.EndOfMessage):
            if isinstance(event, h11.Response):
                status = event.status_code
                is_object = request.reads_object and status in {HTTPStatus.OK, HTTPStatus.PARTIAL_CONTENT}
                headers = {name.decode(): value.decode("latin-1") for name, value in event.headers}
            elif isinstance(event, h11.Data):
                content += event.data
                max_bytes = MAX_CONTENT_BYTES if is_object else MAX_DOCUMENT_BYTES
                if len(content) > max_bytes:
                    raise ConnectionError("the response is too large")
            elif not isinstance(event, h11.InformationalResponse):  # The parser needs more data.
                self._limit_wait(stream, ends_at + len(content) / MIN_BYTES_PER_SECOND)
                data = stream.recv(_BLOCK_BYTES)
                if not data and not status:
                    raise ConnectionError("the connection was closed")
                protocol.receive_data(data)
        # The XML parser expands the entities of a document type. In UTF-16, which has NUL bytes, one could hide.
        if not is_object and (b"<!DOCTYPE" in content or b"\0" in content):
            raise NoResponseError(f"The server's response ({status}) is not an S3 response. Check the endpoint.")
        return Response(status, headers, bytes(content))

    def _limit_wait(self, stream: socket.socket, ends_at: float) -> None:
        remaining = min(ends_at, self._deadline) - time.monotonic()
        if remaining <= 0:
            raise TimeoutError("timed out")
        stream.settimeout(min(remaining, self._timeout_seconds))


def _describe(error: Exception) -> str:
    return make_printable(getattr(error, "strerror", None) or str(error))
