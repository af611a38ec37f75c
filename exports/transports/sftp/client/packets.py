"""The constants and field encodings of SFTP version 3. Responses are untrusted, so every length is validated."""

import struct
from dataclasses import dataclass
from enum import IntEnum, unique
from typing import Final


@unique
class PacketType(IntEnum):
    """Packet types (draft-ietf-secsh-filexfer-02)."""

    INIT = 1
    VERSION = 2
    OPEN = 3
    CLOSE = 4
    READ = 5
    WRITE = 6
    LSTAT = 7
    OPENDIR = 11
    READDIR = 12
    REMOVE = 13
    STAT = 17
    RENAME = 18
    STATUS = 101
    HANDLE = 102
    DATA = 103
    NAME = 104
    ATTRS = 105
    EXTENDED = 200
    EXTENDED_REPLY = 201


OK: Final = 0
EOF: Final = 1
NO_SUCH_FILE: Final = 2
PERMISSION_DENIED: Final = 3
UNSUPPORTED: Final = 8

OPEN_READ: Final = 0x01
OPEN_WRITE_NEW: Final = 0x02 | 0x08 | 0x20
"""The SFTP open flags for creating a file that must not exist yet: `WRITE`, `CREAT` and `EXCL`."""
OPEN_WRITE_UNUSED: Final = OPEN_WRITE_NEW | 0x10
"""The SFTP flags for creating a file whose name is known to be unused.

This is `OPEN_WRITE_NEW` plus `TRUNC`. Servers built on ssh2, a Node.js library, require `TRUNC`.

Never use `OPEN_WRITE_UNUSED` if the file might exist, because a server that ignores `EXCL` would
truncate the file.
"""
OPEN_WRITE_REPLACE: Final = 0x02 | 0x08 | 0x10
"""The SFTP open flags for overwriting an existing file: `WRITE`, `CREAT` and `TRUNC`."""

_ATTR_SIZE: Final = 0x01
_ATTR_OWNER: Final = 0x02
_ATTR_PERMISSIONS: Final = 0x04
_ATTR_TIMES: Final = 0x08
_ATTR_EXTENDED: Final = 0x80000000
_TYPE_MASK: Final = 0o170000
_REGULAR: Final = 0o100000
_LINK: Final = 0o120000
_MAX_EXTENDED_ATTRIBUTES: Final = 64


class MalformedPacketError(Exception):
    """A response violates the SFTP protocol."""


@dataclass(frozen=True)
class Attributes:
    """The attributes of a remote file. A value is None if the server omitted it."""

    size: int | None
    is_regular: bool | None
    modified_at: int | None = None
    """In seconds since 1970."""
    is_link: bool = False


def string(value: str | bytes) -> bytes:
    raw = value.encode("utf-8", "surrogateescape") if isinstance(value, str) else value
    return struct.pack(">I", len(raw)) + raw


def uint32(value: int) -> bytes:
    return struct.pack(">I", value)


def uint64(value: int) -> bytes:
    return struct.pack(">Q", value)


NO_ATTRIBUTES: Final = uint32(0)
"""An empty SFTP attribute block. The server then uses its default permissions and timestamps."""


class PacketReader:
    def __init__(self, data: bytes) -> None:
        self._data: Final = data
        self._offset = 0

    def raw(self, length: int) -> bytes:
        """Read `length` bytes, or raise MalformedPacketError if the packet is too short."""
        end = self._offset + length
        if end > len(self._data):
            raise MalformedPacketError("a field extends past the end of its packet")
        data = self._data[self._offset : end]
        self._offset = end
        return data

    def uint32(self) -> int:
        return int.from_bytes(self.raw(4), "big")

    def uint64(self) -> int:
        return int.from_bytes(self.raw(8), "big")

    def string(self) -> bytes:
        return self.raw(self.uint32())

    def rest(self) -> bytes:
        return self.raw(len(self._data) - self._offset)

    @property
    def is_at_end(self) -> bool:
        return self._offset >= len(self._data)

    def attributes(self) -> Attributes:
        flags = self.uint32()
        size = self.uint64() if flags & _ATTR_SIZE else None
        if flags & _ATTR_OWNER:
            self.raw(8)
        mode = self.uint32() if flags & _ATTR_PERMISSIONS else None
        modified_at = None
        if flags & _ATTR_TIMES:
            self.uint32()  # Skip the access time.
            modified_at = self.uint32()
        if flags & _ATTR_EXTENDED:
            self._skip_extended()
        is_link = mode is not None and mode & _TYPE_MASK == _LINK
        return Attributes(size, _is_regular(mode), modified_at, is_link)

    def _skip_extended(self) -> None:
        count = self.uint32()
        if count > _MAX_EXTENDED_ATTRIBUTES:
            raise MalformedPacketError("too many extended attributes")
        for _ in range(2 * count):
            self.string()


def _is_regular(mode: int | None) -> bool | None:
    """Return whether a mode denotes a regular file, or None if the server omitted the file type."""
    if mode is None:
        return None
    kind = mode & _TYPE_MASK
    if kind == 0:
        return None
    return kind == _REGULAR
