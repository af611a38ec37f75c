"""Sends SFTP requests over one SSH channel, and matches each response to its request.

Responses may arrive in any order. After a timeout or a malformed packet, the start of the next packet
cannot be found, so the channel becomes unusable.
"""

from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Final

import paramiko

from exports.support.network import before_remote_wait
from exports.support.printable import make_printable
from exports.transports.sftp.client.packets import OK, MalformedPacketError, PacketReader, PacketType, uint32

MAX_RESPONSE_BYTES: Final = 512 * 1024
"""The maximum size of an SFTP response. The largest legitimate responses are folder listings of 256 KiB."""

PROTOCOL_VERSION: Final = 3

_HEADER_BYTES: Final = 5
"""The size of an SFTP packet's header, which consists of the packet type and the request ID."""
_RECEIVE_BYTES: Final = 64 * 1024
_BUFFER_BYTES: Final = 16 * 1024
"""The size of the buffer for outgoing SFTP requests. Buffering lets small requests share one SSH packet."""
_SEND_BYTES: Final = 32_600
"""The maximum number of bytes that are sent in one SSH packet.

Servers accept 32 KiB, but this value is deliberately a little lower. Memory copies are ten times
slower when the buffer size is very close to 32 KiB (measured on AMD EPYC with glibc 2.36).
"""
_MAX_EXTENSIONS: Final = 64

ResponseHandler = Callable[[PacketType, PacketReader], None]


class ConnectionLostError(Exception):
    """The connection is unusable, and the result of every pending request is unknown."""

    def __init__(self, text: str) -> None:
        self.text: Final = make_printable(text)
        super().__init__(self.text)


class UnexpectedTextError(ConnectionLostError):
    """The server sent `text` before its first packet. OpenSSH starts SFTP through the shell, which may print."""


class StatusError(Exception):
    """The server responded to a request with an error status. The connection remains usable."""

    def __init__(self, code: int, raw: bytes) -> None:
        self.code: Final = code
        self.text: Final = make_printable(raw)
        super().__init__(f"status {code}: {self.text}")


class SftpChannel:
    """An SFTP stream.

    Each wait for the server times out after `timeout_seconds`. The caller enforces the overall deadline.
    """

    def __init__(self, channel: paramiko.Channel, timeout_seconds: float) -> None:
        self.error: ConnectionLostError | None = None
        self.has_timed_out = False
        self.extensions: dict[str, bytes] = {}
        self.is_sequential = False
        """True if the server is known to handle SFTP requests strictly in order."""
        self._channel: Final = channel
        self._timeout_seconds: Final = timeout_seconds
        self._unsent: list[bytes] = []
        self._received = bytearray()
        self._handlers: dict[int, ResponseHandler] = {}
        self._request_id = 0
        channel.settimeout(timeout_seconds)

    def start(self) -> None:
        self._buffer(uint32(_HEADER_BYTES) + bytes([PacketType.INIT]) + uint32(PROTOCOL_VERSION))
        self._reject_text()
        kind, reader = self._receive_packet()
        try:
            version = reader.uint32() if kind is PacketType.VERSION else 0
            while not reader.is_at_end and len(self.extensions) < _MAX_EXTENSIONS:
                name = make_printable(reader.string(), 64)
                self.extensions[name] = reader.string()[:64]
        except MalformedPacketError as error:
            raise self.fail(str(error)) from error
        if version < PROTOCOL_VERSION:
            raise self.fail("the server offers no usable version of SFTP")

    def _reject_text(self) -> None:
        """Raise UnexpectedTextError if the server's first byte does not start a packet."""
        first = self._receive(1)
        self._received[:0] = first  # Put it back.
        if first != b"\0":  # Every valid packet length starts with a zero byte.
            text = self._received.partition(b"\0")[0].decode(errors="replace")
            raise UnexpectedTextError(" ".join(text.split()))

    def request(self, handler: ResponseHandler, kind: PacketType, *fields: bytes) -> None:
        self._request_id = (self._request_id + 1) & 0xFFFFFFFF
        self._handlers[self._request_id] = handler
        length = _HEADER_BYTES + sum(map(len, fields))
        # A single join copies the payload of a write request only once.
        self._buffer(b"".join((uint32(length), bytes([kind]), uint32(self._request_id), *fields)))

    def send(self, expected: PacketType, kind: PacketType, *fields: bytes) -> Callable[[], PacketReader]:
        """Send a request without waiting, so that several requests can share one round trip.

        Args:
            expected: The packet type of a successful response.

        Returns:
            A function that waits for the response and returns it, or raises StatusError or ConnectionLostError.
        """
        responses: list[tuple[PacketType, PacketReader]] = []
        with suppress(ConnectionLostError):  # wait() raises the error again.
            self.request(lambda *response: responses.append(response), kind, *fields)

        def wait() -> PacketReader:
            while not responses:
                self.receive_response()
            response_kind, reader = responses[0]
            return self._validate(response_kind, reader, expected)

        return wait

    def call(self, expected: PacketType, kind: PacketType, *fields: bytes) -> PacketReader:
        """Send a request and return its response, or raise StatusError or ConnectionLostError."""
        return self.send(expected, kind, *fields)()

    def barrier(self) -> None:
        """Ensure that the server completes all pending requests before it processes the next one.

        Normally this method waits for all outstanding responses. It returns immediately if the server is known to
        process requests in order.
        """
        with suppress(ConnectionLostError):  # The next wait for a response raises the error again.
            while self._handlers and not self.is_sequential:
                self.receive_response()

    def receive_response(self) -> None:
        kind, reader = self._receive_packet()
        try:
            handler = self._handlers.pop(reader.uint32())
            handler(kind, reader)
        except KeyError:
            raise self.fail("a response has an unknown request ID") from None
        except MalformedPacketError as error:
            raise self.fail(str(error)) from error

    @property
    def has_response(self) -> bool:
        return len(self._received) > 0 or self._channel.recv_ready()

    def fail(self, reason: str) -> ConnectionLostError:
        """Mark the SFTP channel as unusable, and return the error to raise.

        If the channel has already failed, the original reason is kept. This method is thread-safe.
        """
        if self.error is None:
            self.error = ConnectionLostError(reason)
        return self.error

    def flush(self) -> None:
        """Send the buffered requests. Raise ConnectionLostError if the connection fails."""
        # The view avoids copying the remainder of a large write for each SSH packet.
        remainder = memoryview(b"".join(self._unsent))
        self._unsent.clear()
        while remainder:
            sent = self._run_io(partial(self._channel.send, bytes(remainder[:_SEND_BYTES])))
            if sent <= 0:
                raise self.fail("the server closed the connection")
            remainder = remainder[sent:]

    def _validate(self, kind: PacketType, reader: PacketReader, expected: PacketType) -> PacketReader:
        try:
            if kind is PacketType.STATUS:
                raise_for_status(reader)
        except MalformedPacketError as error:
            raise self.fail(str(error)) from error
        if kind is not expected:
            raise self.fail(f"a response has the type {kind.name} instead of {expected.name}")
        return reader

    def _receive_packet(self) -> tuple[PacketType, PacketReader]:
        length = int.from_bytes(self._receive(4), "big")
        if not 1 <= length <= MAX_RESPONSE_BYTES:
            raise self.fail(f"a response has the invalid length {length}")
        data = self._receive(length)
        try:
            return PacketType(data[0]), PacketReader(data[1:])
        except ValueError:
            raise self.fail(f"a response has the unknown type {data[0]}") from None

    def _receive(self, count: int) -> bytes:
        self.flush()
        while len(self._received) < count:
            chunk = self._run_io(partial(self._channel.recv, _RECEIVE_BYTES))
            if not chunk:
                raise self.fail("the server closed the connection")
            self._received += chunk
        data = bytes(self._received[:count])
        del self._received[:count]
        return data

    def _buffer(self, packet: bytes) -> None:
        self._unsent.append(packet)
        if sum(map(len, self._unsent)) >= _BUFFER_BYTES:
            self.flush()

    def _run_io[T](self, operation: Callable[[], T]) -> T:
        """Send or receive data, and mark the channel as unusable after any error.

        An error can leave a request partly sent, so the channel must not be used again.
        """
        if self.error is not None:
            raise self.error
        before_remote_wait.get()()
        try:
            return operation()
        except TimeoutError as error:
            self.has_timed_out = True
            raise self.fail(f"no response within {self._timeout_seconds:g} s") from error
        except Exception as error:  # paramiko raises many unrelated types for a broken connection.
            raise self.fail(str(error) or type(error).__name__) from error


def raise_for_status(reader: PacketReader) -> None:
    code = reader.uint32()
    if code != OK:
        raise StatusError(code, b"" if reader.is_at_end else reader.string())
