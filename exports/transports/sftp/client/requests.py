"""Sends individual SFTP requests.

StatusError is raised if the server responds with an error status. ConnectionLostError is raised if
there is no valid response.
"""

import hashlib
import itertools
from collections import deque
from collections.abc import Callable, Iterator
from typing import Final

from exports.transports.sftp.client.channel import ConnectionLostError, SftpChannel, StatusError
from exports.transports.sftp.client.packets import (
    EOF,
    NO_ATTRIBUTES,
    OPEN_READ,
    UNSUPPORTED,
    Attributes,
    MalformedPacketError,
    PacketReader,
    PacketType,
    string,
    uint32,
    uint64,
)

FSYNC: Final = "fsync@openssh.com"
POSIX_RENAME: Final = "posix-rename@openssh.com"
CHECK_FILE: Final = "check-file-name"
LIMITS: Final = "limits@openssh.com"
OPENSSH_ONLY: Final = "lsetstat@openssh.com"
"""The name of an SFTP extension that only OpenSSH's SFTP server supports. Used to detect that server.

The SSH version string is not enough, because OpenSSH's sshd can also run other SFTP servers.
"""

WRITE_OVERHEAD_BYTES: Final = 1_024
"""The number of bytes reserved in an SFTP write request for the packet header and the file handle."""

_MAX_HANDLE_BYTES: Final = 256  # Set by the protocol.
_MAX_LISTED_NAMES: Final = 20_000

_READ_BYTES: Final = 32_256
_MIN_READ_BYTES: Final = 4_096
_MAX_PENDING_READS: Final = 32
_MIN_WRITE_LIMIT: Final = 1_024
"""An SFTP server's write size limit is ignored if it is below this number of bytes.

A value of zero, which means "no limit", is therefore ignored too.
"""
_SHA256_BYTES: Final = 32


class Requests:
    """Sends SFTP requests over one channel. Each `begin_*` method returns a function that waits for the result."""

    def __init__(self, channel: SftpChannel) -> None:
        self._channel: Final = channel

    def begin_lstat(self, path: str) -> Callable[[], Attributes]:
        """Request the attributes of a path, without following symbolic links."""
        wait = self._channel.send(PacketType.ATTRS, PacketType.LSTAT, string(path))
        return lambda: self._read(wait(), PacketReader.attributes)

    def stat(self, path: str) -> Attributes:
        """Return the attributes of the file that a path leads to, following symbolic links."""
        wait = self._channel.send(PacketType.ATTRS, PacketType.STAT, string(path))
        return self._read(wait(), PacketReader.attributes)

    def begin_create(self, path: str, flags: int) -> Callable[[], bytes]:
        """Send a request to create a file, and return a function that waits for the file's handle.

        `flags` must be one of the `OPEN_WRITE_*` constants.
        """
        return self._begin_open(PacketType.OPEN, string(path), uint32(flags), NO_ATTRIBUTES)

    def begin_open(self, path: str) -> Callable[[], bytes]:
        """Send a request to open a file for reading, and return a function that waits for the file's handle."""
        return self._begin_open(PacketType.OPEN, string(path), uint32(OPEN_READ), NO_ATTRIBUTES)

    def begin_close(self, handle: bytes) -> Callable[[], object]:
        """Send a request to close a remote file handle.

        Some servers report an exceeded disk quota only in the response to this request.
        """
        return self._begin_ordered(PacketType.CLOSE, string(handle))

    def begin_fsync(self, handle: bytes) -> Callable[[], object]:
        """Send a request to flush a remote file to disk.

        An "unsupported" response is ignored, because some servers announce fsync without implementing it.
        """
        wait = self._begin_ordered(PacketType.EXTENDED, string(FSYNC), string(handle))

        def flush() -> None:
            try:
                wait()
            except StatusError as status:
                if status.code != UNSUPPORTED:
                    raise

        return flush

    def query_write_limit(self) -> int | None:
        """Return the maximum payload of a write request, or None if the server states no limit."""
        if LIMITS not in self._channel.extensions:
            return None
        try:
            reader = self._channel.call(PacketType.EXTENDED_REPLY, PacketType.EXTENDED, string(LIMITS))
            packet, _read, write = (self._read(reader, PacketReader.uint64) for _ in range(3))
        except StatusError, ConnectionLostError:
            return None
        stated = [limit for limit in (packet - WRITE_OVERHEAD_BYTES, write) if limit >= _MIN_WRITE_LIMIT]
        return min(stated, default=None)

    def begin_rename(self, old: str, new: str) -> Callable[[], object]:
        """Send a request to rename a file.

        If the new name is already in use, some servers overwrite that file and others return an error.
        """
        return self._begin_ordered(PacketType.RENAME, string(old), string(new))

    def begin_posix_rename(self, old: str, new: str) -> Callable[[], object]:
        """Send a request to rename a file atomically. An existing file with the new name is replaced."""
        return self._begin_ordered(PacketType.EXTENDED, string(POSIX_RENAME), string(old), string(new))

    def remove(self, path: str) -> None:
        self._begin_ordered(PacketType.REMOVE, string(path))()

    def sha256(self, path: str) -> str | None:
        """Return a file's hexadecimal SHA-256 as computed by the server.

        Return None if the server used another hash algorithm.
        """
        whole_file = uint64(0) + uint64(0) + uint32(0)
        reader = self._channel.call(
            PacketType.EXTENDED_REPLY,
            PacketType.EXTENDED,
            string(CHECK_FILE),
            string(path),
            string("sha256"),
            whole_file,
        )
        algorithm = self._read(reader, PacketReader.string)
        if algorithm == b"check-file":  # some servers repeat the extension's name before the algorithm's
            algorithm = self._read(reader, PacketReader.string)
        digest = reader.rest()
        return digest.hex() if algorithm == b"sha256" and len(digest) == _SHA256_BYTES else None

    def download_sha256(self, opened: Callable[[], bytes], size: int | None) -> str:
        """Download a file and return its hexadecimal SHA-256.

        Args:
            opened: The result of `begin_open`.
            size: The size of the file, if known. With the size, no extra read is needed to detect the end of the file.
        """
        digest = hashlib.sha256()
        for block in self._download(opened, size):
            digest.update(block)
        return digest.hexdigest()

    def download(self, path: str, max_bytes: int) -> bytes | None:
        """Return the content of a small file, or None if it exceeds `max_bytes`."""
        content = bytearray()
        for block in self._download(self.begin_open(path)):
            content += block
            if len(content) > max_bytes:
                return None
        return bytes(content)

    def stream(self, path: str) -> Iterator[bytes]:
        """Yield the blocks of a file of any size."""
        return self._download(self.begin_open(path))

    def list_names(self, folder: str) -> dict[bytes, Attributes] | None:
        """Return a dictionary that maps each name in a folder to its attributes.

        Return None if the folder has more than `_MAX_LISTED_NAMES` entries.
        """
        handle = self._begin_open(PacketType.OPENDIR, string(folder))()
        # Count entries, not distinct names: a server could repeat one name forever.
        found = list(itertools.islice(self._read_directory_entries(handle), _MAX_LISTED_NAMES + 1))
        self.begin_close(handle)
        return None if len(found) > _MAX_LISTED_NAMES else dict(found)

    def _begin_ordered(self, kind: PacketType, *fields: bytes) -> Callable[[], object]:
        """Send a request that the server must process after all earlier requests."""
        self._channel.barrier()
        return self._channel.send(PacketType.STATUS, kind, *fields)

    def _begin_open(self, kind: PacketType, *fields: bytes) -> Callable[[], bytes]:
        wait = self._channel.send(PacketType.HANDLE, kind, *fields)

        def handle() -> bytes:
            opened = self._read(wait(), PacketReader.string)
            if len(opened) > _MAX_HANDLE_BYTES:
                raise self._channel.fail("a handle longer than the protocol allows")
            return opened

        return handle

    def _read[T](self, reader: PacketReader, field: Callable[[PacketReader], T]) -> T:
        """Read one field of an SFTP response.

        If the field is malformed, mark the SFTP channel as unusable and raise ConnectionLostError.
        """
        try:
            return field(reader)
        except MalformedPacketError as error:
            raise self._channel.fail(str(error)) from error

    def _download(self, opened: Callable[[], bytes], size: int | None = None) -> Iterator[bytes]:
        """Yield a file's blocks in order, then close the file.

        Each full block lets one more request be in flight. A small file thus takes no needless request, and a large one
        does not wait a round trip for every block.
        """
        handle = opened()
        offset = 0
        length = _READ_BYTES
        window = 1
        pending: deque[Callable[[], PacketReader]] = deque()
        try:
            while size is None or offset < size:
                end = offset + window * length
                for position in range(offset + len(pending) * length, min(end, size or end), length):
                    fields = (string(handle), uint64(position), uint32(length))
                    pending.append(self._channel.send(PacketType.DATA, PacketType.READ, *fields))
                if not (block := self._read_block(pending.popleft())):
                    return
                offset += len(block)
                if len(block) == length:
                    window = min(window + 1, _MAX_PENDING_READS)
                else:
                    # The later requests have the wrong offsets. Some servers always return less than was asked for.
                    pending.clear()
                    window = 1
                    length = min(max(len(block), _MIN_READ_BYTES), _READ_BYTES)
                yield block
        finally:
            if self._channel.error is None:
                self.begin_close(handle)  # The response is not needed.

    def _read_block(self, wait: Callable[[], PacketReader]) -> bytes:
        """Return the next block of a download, or empty bytes at the end of the file."""
        try:
            reader = wait()
        except StatusError as status:
            if status.code == EOF:
                return b""
            raise
        block = self._read(reader, PacketReader.string)
        if not block:
            raise self._channel.fail("an empty block before the end of a file")
        return block

    def _read_directory_entries(self, handle: bytes) -> Iterator[tuple[bytes, Attributes]]:
        while True:
            try:
                reader = self._channel.call(PacketType.NAME, PacketType.READDIR, string(handle))
            except StatusError as status:
                if status.code == EOF:
                    return
                raise
            count = self._read(reader, PacketReader.uint32)
            if count == 0:
                raise self._channel.fail("a listing response contains no names")
            for _ in range(count):
                name = self._read(reader, PacketReader.string)
                self._read(reader, PacketReader.string)  # Skip the `ls -l` form of the entry.
                yield name, self._read(reader, PacketReader.attributes)
