"""Temporary files for uploads and imports, within the budget of `EXPORT_TEMPORARY_BYTES`."""

import io
import shutil
import tempfile
import threading
from collections import Counter
from typing import IO, Any, Final

from exports.conf import get_settings
from exports.errors import NoSpaceError

_lock: Final = threading.RLock()  # The garbage collector may close a file while its thread holds the lock.
_used: Counter[str] = Counter()


def open_temporary(owner: str = "", max_bytes: int | None = None) -> IO[bytes]:
    """Return a new file without a name, for writing and then reading. Closing or truncating it releases its space.

    A write raises NoSpaceError if the owner, the process or the disk has no room for it.

    Args:
        owner: The user or API client whose files share a budget. By default, that is this thread: it runs one import,
            and a tenant's imports run one at a time.
        max_bytes: The owner's budget, if it is less than half of the process's.
    """
    budget = get_settings().temporary_bytes // 2
    if max_bytes:
        budget = min(budget, max_bytes)
    return io.BufferedRandom(_ChargedFile(owner, budget))


class _ChargedFile(io.FileIO):
    """A temporary file that counts each write against its owner's budget."""

    def __init__(self, owner: str, max_bytes: int) -> None:
        self._owner = owner or f"thread:{threading.get_ident()}"
        self._is_import = not owner
        self._max_bytes = max_bytes
        self._size = 0
        self._file = tempfile.TemporaryFile(buffering=0)  # noqa: SIM115 - closed with this object
        super().__init__(self._file.fileno(), "r+", closefd=False)

    def write(self, data: Any) -> int:
        settings = get_settings()
        size = len(data)
        # A sender's other requests end by themselves, but an import needs all its files at once.
        needed_bytes = _used[self._owner] if self._is_import else self._size
        if needed_bytes + size > self._max_bytes:
            message = f"The data needs more than {self._max_bytes / 2**20:,.0f} MiB of temporary space. Split it."
            raise NoSpaceError(message, is_permanent=True)
        if shutil.disk_usage(tempfile.gettempdir()).free - size < settings.spool_min_free_bytes:
            raise NoSpaceError("The disk for temporary files is nearly full. Free some space, and try again.")
        with _lock:
            if _used[self._owner] + size > self._max_bytes or _used.total() + size > settings.temporary_bytes:
                raise NoSpaceError
            _used[self._owner] += size
        self._size += size
        return super().write(data)

    def truncate(self, size: int | None = None) -> int:
        size = super().truncate(size)
        with _lock:
            _used[self._owner] += size - self._size
            self._size = size
        return size

    def close(self) -> None:
        super().close()
        self._file.close()
        with _lock:
            _used[self._owner] -= self._size
            self._size = 0
            if not _used[self._owner]:
                del _used[self._owner]
