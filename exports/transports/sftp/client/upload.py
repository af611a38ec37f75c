"""Uploads a file over SFTP with several write requests in flight at once (a sliding window).

This avoids waiting for a round trip after each block. The status of every write request is still
checked, because an unnoticed failure could leave a gap in the file even though its size is correct.
"""

from collections.abc import Callable
from contextlib import suppress
from typing import BinaryIO, Final

from exports.transports.sftp.client.channel import ConnectionLostError, SftpChannel, StatusError, raise_for_status
from exports.transports.sftp.client.packets import (
    MalformedPacketError,
    PacketReader,
    PacketType,
    string,
    uint32,
    uint64,
)
from exports.transports.sftp.client.requests import WRITE_OVERHEAD_BYTES, Requests

Progress = Callable[[int], None]
"""A callback for upload progress. Its argument is the number of bytes confirmed by the server.

The callback must be fast and must not raise an exception.
"""

WRITE_BYTES: Final = 32_256
"""The default size of an SFTP write request. Every server accepts this size, and it fits in one SSH packet."""

MAX_WRITE_BYTES: Final = 260_000
"""The maximum size of an SFTP write request for servers that allow large requests.

A request of this size fits in eight SSH packets and is just under OpenSSH's limit.
"""

MIN_LIMIT_QUERY_BYTES: Final = 1024 * 1024
"""The file size at or above which the server's maximum write size is queried before an upload.

Larger writes are faster, but for a small file the query costs more time than it saves.
"""

MAX_PENDING_BYTES: Final = 2 * 1024 * 1024
"""The maximum number of bytes that may be sent but not yet confirmed by the server.

This is the size of OpenSSH's channel window. Beyond this limit, a write would block.
"""

MAX_PENDING_WRITES: Final = 64
"""The maximum number of SFTP write requests that may await a response.

A higher limit was no faster at a round-trip time of 20 ms.
"""

PROGRESS_BYTES: Final = 1024 * 1024


def begin_write(
    channel: SftpChannel, handle: bytes, source: BinaryIO, size: int, progress: Progress
) -> Callable[[], object]:
    """Start writing all `size` bytes of `source` to an open remote file.

    Returns:
        A function that waits until the server has responded to every write request. If a write failed,
        that function raises the first StatusError or ConnectionLostError that occurred.

    Raises:
        OSError: `source` is unreadable, or its length is not `size`.
    """
    stated = Requests(channel).query_write_limit() if size >= MIN_LIMIT_QUERY_BYTES else None
    length = WRITE_BYTES if stated is None else min(stated, MAX_WRITE_BYTES)
    window = _Window(
        channel, handle, min(MAX_PENDING_WRITES, MAX_PENDING_BYTES // (length + WRITE_OVERHEAD_BYTES)), progress
    )
    with suppress(StatusError, ConnectionLostError):  # finish() raises the error again.
        while block := source.read(length):
            window.write(block)
        if window.offset != size:
            raise OSError(f"The file has {window.offset} bytes instead of {size}.")
    return window.finish


class _Window:
    """Uploads the blocks of one file, with at most `max_pending` requests in flight."""

    def __init__(self, channel: SftpChannel, handle: bytes, max_pending: int, progress: Progress) -> None:
        self._channel: Final = channel
        self._handle: Final = string(handle)
        self._max_pending: Final = max_pending
        self._progress: Final = progress
        self._pending = 0
        self._first_error: StatusError | None = None
        self.offset = 0
        self._confirmed = 0
        self._reported = 0

    def write(self, block: bytes) -> None:
        """Send the next block of the file, waiting first if too many write requests are pending."""
        self._receive_responses(self._max_pending - 1)
        size = len(block)
        self._channel.request(
            lambda kind, reader: self._handle_response(size, kind, reader),
            PacketType.WRITE,
            self._handle,
            uint64(self.offset),
            uint32(size),
            block,
        )
        self._pending += 1
        self.offset += size

    def finish(self) -> None:
        self._receive_responses(0)
        self._progress(self._confirmed)

    def _receive_responses(self, max_pending: int) -> None:
        """Read the server's responses to earlier write requests.

        Wait until at most `max_pending` requests are unanswered. Then read any other responses that have
        already arrived.
        """
        try:
            while self._pending > max_pending or (self._pending and self._channel.has_response):
                self._channel.receive_response()
        except ConnectionLostError:
            # A refused block can leave a gap in the file. So a refusal is reported in place of the lost connection.
            if self._first_error is None:
                raise
        if self._first_error is not None:
            raise self._first_error
        if self._confirmed - self._reported >= PROGRESS_BYTES:
            self._reported = self._confirmed
            self._progress(self._confirmed)

    def _handle_response(self, size: int, kind: PacketType, reader: PacketReader) -> None:
        self._pending -= 1
        if kind is not PacketType.STATUS:
            raise MalformedPacketError("the response to a write is not a status")
        try:
            raise_for_status(reader)
            self._confirmed += size
        except StatusError as status:
            self._first_error = self._first_error or status
