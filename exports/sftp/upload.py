"""Writes a file through a window of requests and sees the answer to every one, in whatever order they come.

Waiting for each answer costs a round trip each; sending everything and looking at some answers loses errors, and with
them the knowledge of what the server has.
"""

from collections.abc import Callable
from contextlib import suppress
from typing import BinaryIO, Final

from exports.sftp.channel import Lost, SftpStatus, Wire, raise_for_status
from exports.sftp.packets import Garbled, Kind, Reader, long_number, number, text
from exports.sftp.requests import AROUND_A_WRITE_BYTES, Requests

Progress = Callable[[int], None]
"""Receives how many bytes of the file the server has confirmed so far; cheap, and must not raise."""

WRITE_BYTES: Final = 32_256
"""What every server takes in one write, and what fits one SSH packet with any handle."""

MAX_WRITE_BYTES: Final = 260_000
"""The longest write to a server that says it takes it: eight SSH packets, almost as long as OpenSSH takes."""

WORTH_ASKING_BYTES: Final = 1024 * 1024
"""Of a file shorter than this, longer writes would save less than asking for the server's limit costs."""

UNANSWERED_BYTES: Final = 2 * 1024 * 1024
"""What OpenSSH lets a channel hold. Whoever sends more waits inside a write until the server has read another."""

MOST_UNANSWERED: Final = 64
"""Writes under way at a time; more gained nothing at 20 ms round trip."""

PROGRESS_BYTES: Final = 1024 * 1024
"""Progress is reported once per MiB: often enough for a screen, too seldom to cost anything."""


def begin_write(wire: Wire, handle: bytes, source: BinaryIO, size: int, progress: Progress) -> Callable[[], object]:
    """Write all `size` bytes of `source`; returns how to wait for the last answers.

    Waiting raises the first SftpStatus that any write was answered with, or Lost. OSError, raised here, says that the
    source cannot be read or has another size: that is our own disk, not the partner.
    """
    stated = Requests(wire).longest_write() if size >= WORTH_ASKING_BYTES else None
    length = WRITE_BYTES if stated is None else min(stated, MAX_WRITE_BYTES)
    window = _Window(wire, handle, min(MOST_UNANSWERED, UNANSWERED_BYTES // (length + AROUND_A_WRITE_BYTES)), progress)
    with suppress(SftpStatus, Lost):  # waiting raises it again
        while block := source.read(length):
            window.write(block)
        if window.offset != size:
            raise OSError(f"The file has {window.offset} bytes instead of {size}.")
    return window.finish


class _Window:
    """The writes to one file, of which at most `most_unanswered` wait for an answer."""

    def __init__(self, wire: Wire, handle: bytes, most_unanswered: int, progress: Progress) -> None:
        self._wire: Final = wire
        self._handle: Final = text(handle)
        self._most_unanswered: Final = most_unanswered
        self._progress: Final = progress
        self._unanswered = 0
        self._refused: SftpStatus | None = None
        self.offset = 0
        self._confirmed = 0
        self._reported = 0

    def write(self, block: bytes) -> None:
        """Send the next block, after waiting for room in the window."""
        self._take_answers(self._most_unanswered - 1)
        size = len(block)
        self._wire.request(
            lambda kind, reader: self._take_answer(size, kind, reader),
            Kind.WRITE,
            self._handle,
            long_number(self.offset),
            number(size),
            block,
        )
        self._unanswered += 1
        self.offset += size

    def finish(self) -> None:
        """Wait for every answer."""
        self._take_answers(0)
        self._progress(self._confirmed)

    def _take_answers(self, most_left: int) -> None:
        """Read answers until few enough are missing, and any further one that is already here."""
        while self._unanswered > most_left or (self._unanswered and self._wire.has_answer):
            self._wire.take_answer()
        if self._refused is not None:
            raise self._refused
        if self._confirmed - self._reported >= PROGRESS_BYTES:
            self._reported = self._confirmed
            self._progress(self._confirmed)

    def _take_answer(self, size: int, kind: Kind, reader: Reader) -> None:
        self._unanswered -= 1
        if kind is not Kind.STATUS:
            raise Garbled("a write was answered with something else than a status")
        try:
            raise_for_status(reader)
            self._confirmed += size
        except SftpStatus as status:
            self._refused = self._refused or status
