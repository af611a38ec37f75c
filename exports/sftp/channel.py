"""Sends SFTP requests over one channel and gives each its own answer, whatever order answers come in.

Anything that breaks the stream makes it `lost` for good: after a timeout or a garbled packet nobody can tell which
answer belongs to which request.
"""

from collections.abc import Callable
from contextlib import suppress
from typing import Final, TypeVar

import paramiko

from exports.compat.joined_packets import JoinedPackets
from exports.printable import make_printable
from exports.sftp.packets import EOF, OK, Garbled, Kind, Reader, number

LONGEST_ANSWER: Final = 512 * 1024
"""Bytes of one answer that are read at all; listings are the longest real ones, at most 256 KiB."""

PROTOCOL_VERSION: Final = 3

_RECEIVE_BYTES: Final = 64 * 1024
_JOINED_BYTES: Final = 16 * 1024
"""Requests shorter than this together wait for each other, and travel in one packet."""
_SEND_BYTES: Final = 32_600
"""What is sent in one SSH packet, of which servers take 32 KiB.

Not more: what fills eight pages of memory but for a few bytes is copied ten times slower (AMD EPYC, glibc 2.36).
"""
_MOST_EXTENSIONS: Final = 64

T = TypeVar("T")


class Lost(Exception):  # noqa: N818 - says what happened to the connection
    """The connection cannot be used any more; nothing is known of requests that were not answered."""

    def __init__(self, text: str) -> None:
        self.text: Final = make_printable(text)
        super().__init__(self.text)


class SftpStatus(Exception):  # noqa: N818 - the protocol's own word
    """The server answered one request with an error. The connection is fine."""

    def __init__(self, code: int, raw: bytes) -> None:
        self.code: Final = code
        self.text: Final = make_printable(raw)
        super().__init__(f"status {code}: {self.text}")


Sink = Callable[[Kind, Reader], None]


class Wire:
    """One SFTP stream. `timeout_seconds` bounds each wait for the server; the owner bounds their sum."""

    def __init__(self, channel: paramiko.Channel, packets: JoinedPackets, timeout_seconds: float) -> None:
        self.lost: Lost | None = None
        self.extensions: dict[str, bytes] = {}
        self.is_sequential = False
        """Whether the server does one thing after the other, in the order it was asked."""
        self._channel: Final = channel
        self._packets: Final = packets
        self._timeout_seconds: Final = timeout_seconds
        self._unsent: list[bytes] = []
        self._received = bytearray()
        self._sinks: dict[int, Sink] = {}
        self._last = 0
        channel.settimeout(timeout_seconds)

    def start(self) -> None:
        """Agree on the protocol's version and keep the names of the server's extensions."""
        self._send(number(5) + bytes([Kind.INIT]) + number(PROTOCOL_VERSION))
        kind, reader = self._packet()
        try:
            version = reader.number() if kind is Kind.VERSION else 0
            while not reader.done and len(self.extensions) < _MOST_EXTENSIONS:
                name = make_printable(reader.text(), 64)
                self.extensions[name] = reader.text()[:64]
        except Garbled as error:
            raise self.lose(str(error)) from error
        if version < PROTOCOL_VERSION:
            raise self.lose("the server offers no usable version of SFTP")

    def request(self, sink: Sink, kind: Kind, *fields: bytes) -> None:
        """Send a request; its answer will go to `sink`."""
        self._last = (self._last + 1) & 0xFFFFFFFF
        self._sinks[self._last] = sink
        length = 5 + sum(map(len, fields))
        # One join, because a write request carries 32 KB that should be copied once.
        self._send(b"".join((number(length), bytes([kind]), number(self._last), *fields)))

    def send(self, wanted: Kind, kind: Kind, *fields: bytes) -> Callable[[], Reader]:
        """Send a request and return how to wait for its answer of the `wanted` kind: Status for an error, or Lost.

        Several requests can be under way at once; they then cost one round trip together.
        """
        answers: list[tuple[Kind, Reader]] = []
        with suppress(Lost):  # waiting raises it again
            self.request(lambda *answer: answers.append(answer), kind, *fields)

        def wait() -> Reader:
            while not answers:
                self.take_answer()
            return self._checked(*answers[0], wanted)

        return wait

    def ask(self, wanted: Kind, kind: Kind, *fields: bytes) -> Reader:
        """Send a request and wait for its answer; Status for an error, Lost for none."""
        return self.send(wanted, kind, *fields)()

    def settle(self) -> None:
        """Let what was asked before be done before what is asked next.

        Most servers work on several requests at once, so all answers are awaited; a sequential one needs no round trip.
        """
        with suppress(Lost):  # waiting for an answer raises it again
            while self._sinks and not self.is_sequential:
                self.take_answer()

    def _checked(self, kind: Kind, reader: Reader, wanted: Kind) -> Reader:
        try:
            if kind is Kind.STATUS:
                raise_for_status(reader)
        except Garbled as error:
            raise self.lose(str(error)) from error
        if kind is not wanted:
            raise self.lose(f"an answer of kind {kind.name} came instead of {wanted.name}")
        return reader

    def take_answer(self) -> None:
        """Wait for one answer, whosever it is, and give it to its sink."""
        kind, reader = self._packet()
        try:
            sink = self._sinks.pop(reader.number())
            sink(kind, reader)
        except KeyError:
            raise self.lose("an answer came to a request that was never sent") from None
        except Garbled as error:
            raise self.lose(str(error)) from error

    @property
    def has_answer(self) -> bool:
        """Whether something has come in that `take_answer` would at least begin with."""
        return len(self._received) > 0 or self._channel.recv_ready()

    def lose(self, why: str) -> Lost:
        """Give up the stream and return what to raise. The first reason stays. Any thread may call this."""
        if self.lost is None:
            self.lost = Lost(why)
        return self.lost

    def _packet(self) -> tuple[Kind, Reader]:
        length = int.from_bytes(self._take(4), "big")
        if not 1 <= length <= LONGEST_ANSWER:
            raise self.lose(f"an answer of {length} bytes was announced")
        data = self._take(length)
        try:
            return Kind(data[0]), Reader(data[1:])
        except ValueError:
            raise self.lose(f"an answer of unknown kind {data[0]}") from None

    def _take(self, count: int) -> bytes:
        self.flush()
        while len(self._received) < count:
            more = self._bounded(lambda: self._channel.recv(_RECEIVE_BYTES))
            if not more:
                raise self.lose("the server closed the connection")
            self._received += more
        taken = bytes(self._received[:count])
        del self._received[:count]
        return taken

    def _send(self, packet: bytes) -> None:
        """Send a packet; short ones wait for each other until an answer is wanted."""
        self._unsent.append(packet)
        if sum(map(len, self._unsent)) >= _JOINED_BYTES:
            self.flush()

    def flush(self) -> None:
        """Send what waits; Lost when it cannot be sent."""
        # A view, and no more of it than fits one SSH packet: a long write's rest is not copied once a packet.
        rest = memoryview(b"".join(self._unsent))
        self._unsent.clear()
        while rest:
            sent = self._bounded(lambda part=bytes(rest[:_SEND_BYTES]): self._channel.send(part))  # type: ignore[misc]
            if sent <= 0:
                raise self.lose("the server closed the connection")
            rest = rest[sent:]
            if not rest or not self._channel.out_window_size:  # no room is made before the server has what waits here
                self._bounded(self._packets.flush)

    def _bounded(self, act: Callable[[], T]) -> T:
        """Do one thing on the channel. Nothing but its end interrupts it, so no request is ever left half sent."""
        if self.lost is not None:
            raise self.lost
        try:
            return act()
        except TimeoutError as error:
            raise self.lose(f"no answer within {self._timeout_seconds:g} s") from error
        except Exception as error:  # the transport raises many types, and each means the same here
            raise self.lose(str(error) or type(error).__name__) from error


def raise_for_status(reader: Reader) -> None:
    """Read a status answer: return for success, raise Status for anything else. The text may be anything."""
    code = reader.number()
    if code != OK:
        raise SftpStatus(code, b"" if reader.done else reader.text())


def is_end(status: SftpStatus) -> bool:
    """Whether a status means the end of a file or listing."""
    return status.code == EOF
