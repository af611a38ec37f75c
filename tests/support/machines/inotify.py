"""Record all file events in a directory with inotify. Polling could miss short-lived files."""

import ctypes
import os
import select
import struct
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

import pytest

MODIFY = 0x2
CLOSE_WRITE = 0x8
MOVED_FROM = 0x40
MOVED_TO = 0x80
CREATE = 0x100
DELETE = 0x200
_ALL = MODIFY | CLOSE_WRITE | MOVED_FROM | MOVED_TO | CREATE | DELETE
_HEADER = struct.Struct("iIII")


@dataclass
class EventLog:
    """A chronological log of inotify events. Each event is a (file name, event mask) pair."""

    events: list[tuple[str, int]] = field(default_factory=list)

    def appearances(self, name: str) -> int:
        """Return how many times a file with this name was created or replaced."""
        return sum(1 for file, mask in self.events if file == name and mask & (CREATE | MOVED_TO))


@contextmanager
def watching(directory: Path) -> Iterator[EventLog]:
    """Record a directory's inotify events during the `with` block.

    Yield an `EventLog`, which stays empty until the block exits.
    """
    if sys.platform != "linux":
        pytest.skip("events are watched through inotify")
    libc = ctypes.CDLL(None, use_errno=True)
    descriptor = libc.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC)
    if descriptor < 0 or libc.inotify_add_watch(descriptor, os.fsencode(directory), _ALL) < 0:
        raise OSError(ctypes.get_errno(), "the directory cannot be watched")
    log = EventLog()
    try:
        yield log
        log.events.extend(_read(descriptor))
    finally:
        os.close(descriptor)


def _read(descriptor: int) -> Iterator[tuple[str, int]]:
    """Yield the file name and mask of each queued inotify event."""
    while select.select([descriptor], [], [], 0)[0]:
        data = os.read(descriptor, 65_536)
        offset = 0
        while offset < len(data):
            _watch, mask, _cookie, length = _HEADER.unpack_from(data, offset)
            offset += _HEADER.size
            yield data[offset : offset + length].rstrip(b"\0").decode(errors="replace"), mask
            offset += length
