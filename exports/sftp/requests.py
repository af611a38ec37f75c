"""The SFTP requests this client sends. Each raises Status for a server's error and Lost when no usable answer came."""

import hashlib
import itertools
from collections.abc import Callable, Iterator
from typing import Final, TypeVar

from exports.sftp.channel import Lost, SftpStatus, Wire, is_end
from exports.sftp.packets import (
    NO_ATTRIBUTES,
    OPEN_READ,
    UNSUPPORTED,
    Attributes,
    Garbled,
    Kind,
    Reader,
    long_number,
    number,
    text,
)

FSYNC: Final = "fsync@openssh.com"
POSIX_RENAME: Final = "posix-rename@openssh.com"
CHECK_FILE: Final = "check-file-name"
LIMITS: Final = "limits@openssh.com"
OPENSSH_ONLY: Final = "lsetstat@openssh.com"
"""Tells OpenSSH's own SFTP server from others that are run behind its name."""

AROUND_A_WRITE_BYTES: Final = 1_024
"""Of one request, what is not the file's: its header and the handle."""

_LONGEST_HANDLE: Final = 256  # bytes, by the protocol
_MOST_NAMES: Final = 20_000
"""Names of one listing that are read; a partner with more gets none, which is an answer too."""

_READ_BYTES: Final = 32_256
_SHORTEST_LIMIT: Final = 1_024
"""A limit below this is taken for none: zero says so by the extension's words, and nobody means the others."""
_SHA256_BYTES: Final = 32

T = TypeVar("T")


class Requests:
    """What can be asked over one wire. `begin_…` sends a request and returns how to wait for its answer."""

    def __init__(self, wire: Wire) -> None:
        self._wire: Final = wire

    def begin_lstat(self, path: str) -> Callable[[], Attributes]:
        """Ask what stands under a name, not following a link."""
        wait = self._wire.send(Kind.ATTRS, Kind.LSTAT, text(path))
        return lambda: self._read(wait(), Reader.attributes)

    def begin_create(self, path: str, flags: int) -> Callable[[], bytes]:
        """Create a file with one of the OPEN_WRITE flag sets. The result is its handle."""
        return self._begin_open(Kind.OPEN, text(path), number(flags), NO_ATTRIBUTES)

    def begin_open(self, path: str) -> Callable[[], bytes]:
        """Open a file for reading; the answer is its handle."""
        return self._begin_open(Kind.OPEN, text(path), number(OPEN_READ), NO_ATTRIBUTES)

    def begin_close(self, handle: bytes) -> Callable[[], object]:
        """Close a handle. A server with a quota says only here that the file is gone."""
        return self._begin_next(Kind.CLOSE, text(handle))

    def begin_fsync(self, handle: bytes) -> Callable[[], object]:
        """Ask for the file to reach the disk, of servers that offer it; some cannot do it all the same."""
        wait = self._begin_next(Kind.EXTENDED, text(FSYNC), text(handle))

        def flush() -> None:
            try:
                wait()
            except SftpStatus as status:
                if status.code != UNSUPPORTED:
                    raise

        return flush

    def longest_write(self) -> int | None:
        """Ask how many bytes of a file one write may carry; None when the server does not say."""
        if LIMITS not in self._wire.extensions:
            return None
        try:
            reader = self._wire.ask(Kind.EXTENDED_REPLY, Kind.EXTENDED, text(LIMITS))
            packet, _read, write = (self._read(reader, Reader.long_number) for _ in range(3))
        except (SftpStatus, Lost):
            return None
        stated = [limit for limit in (packet - AROUND_A_WRITE_BYTES, write) if limit >= _SHORTEST_LIMIT]
        return min(stated, default=None)

    def begin_rename(self, old: str, new: str) -> Callable[[], object]:
        """Rename; whether it replaces an existing name depends on the server."""
        return self._begin_next(Kind.RENAME, text(old), text(new))

    def begin_posix_rename(self, old: str, new: str) -> Callable[[], object]:
        """Rename in one step, replacing what stands under the new name."""
        return self._begin_next(Kind.EXTENDED, text(POSIX_RENAME), text(old), text(new))

    def remove(self, path: str) -> None:
        """Remove a name."""
        self._begin_next(Kind.REMOVE, text(path))()

    def sha256(self, path: str) -> str | None:
        """Ask the server for a file's hash (hex); None when its answer is none of ours."""
        whole_file = long_number(0) + long_number(0) + number(0)
        reader = self._wire.ask(
            Kind.EXTENDED_REPLY, Kind.EXTENDED, text(CHECK_FILE), text(path), text("sha256"), whole_file
        )
        algorithm = self._read(reader, Reader.text)
        if algorithm == b"check-file":  # some servers repeat the extension's name before the algorithm's
            algorithm = self._read(reader, Reader.text)
        digest = reader.rest()
        return digest.hex() if algorithm == b"sha256" and len(digest) == _SHA256_BYTES else None

    def download_sha256(self, opened: Callable[[], bytes], size: int | None) -> str:
        """Download a file that was opened, of this size if it is known, and return its hash (hex)."""
        digest = hashlib.sha256()
        for block in self._download(opened, size):
            digest.update(block)
        return digest.hexdigest()

    def download(self, path: str, most_bytes: int) -> bytes | None:
        """Download a small file; None when it holds more than `most_bytes`, of which little more is read."""
        content = bytearray()
        for block in self._download(self.begin_open(path)):
            content += block
            if len(content) > most_bytes:
                return None
        return bytes(content)

    def list_names(self, folder: str) -> dict[bytes, Attributes] | None:
        """List a folder; None when it holds more names than anybody should read."""
        handle = self._begin_open(Kind.OPENDIR, text(folder))()
        # Counted as they come: a server that repeats one name for ever would never fill a dictionary.
        found = list(itertools.islice(self._entries(handle), _MOST_NAMES + 1))
        self.begin_close(handle)
        return None if len(found) > _MOST_NAMES else dict(found)

    def _begin_next(self, kind: Kind, *fields: bytes) -> Callable[[], object]:
        """Ask for a change that must come after all that was asked before."""
        self._wire.settle()
        return self._wire.send(Kind.STATUS, kind, *fields)

    def _begin_open(self, kind: Kind, *fields: bytes) -> Callable[[], bytes]:
        wait = self._wire.send(Kind.HANDLE, kind, *fields)

        def handle() -> bytes:
            opened = self._read(wait(), Reader.text)
            if len(opened) > _LONGEST_HANDLE:
                raise self._wire.lose("a handle longer than the protocol allows")
            return opened

        return handle

    def _read(self, reader: Reader, field: Callable[[Reader], T]) -> T:
        """Read one field of an answer; what does not follow the protocol ends the connection."""
        try:
            return field(reader)
        except Garbled as error:
            raise self._wire.lose(str(error)) from error

    def _download(self, opened: Callable[[], bytes], size: int | None = None) -> Iterator[bytes]:
        """Yield a file's blocks in order, up to its size if that is known; close it however the reading ends."""
        handle = opened()
        at = 0
        try:
            while (size is None or at < size) and (block := self._read_block(handle, at)):
                at += len(block)
                yield block
        finally:
            if self._wire.lost is None:
                self.begin_close(handle)  # nothing depends on the answer

    def _read_block(self, handle: bytes, at: int) -> bytes:
        """Return the next block, empty at the end of the file."""
        try:
            reader = self._wire.ask(Kind.DATA, Kind.READ, text(handle), long_number(at), number(_READ_BYTES))
        except SftpStatus as status:
            if is_end(status):
                return b""
            raise
        block = self._read(reader, Reader.text)
        if not block:
            raise self._wire.lose("an empty block before the end of a file")
        return block

    def _entries(self, handle: bytes) -> Iterator[tuple[bytes, Attributes]]:
        while True:
            try:
                reader = self._wire.ask(Kind.NAME, Kind.READDIR, text(handle))
            except SftpStatus as status:
                if is_end(status):
                    return
                raise
            count = self._read(reader, Reader.number)
            if count == 0:
                raise self._wire.lose("a listing went on without a name")
            for _ in range(count):
                name, _long = self._read(reader, Reader.text), self._read(reader, Reader.text)
                yield name, self._read(reader, Reader.attributes)
