"""SFTP servers with the habits of managed file transfer products. Pass one to `run_flaky_server()`."""

import os
import time
from pathlib import Path
from typing import Any

import asyncssh

from tests.support.sftp.flaky_server import FlakyFiles

COLLECTED = "collected"
"""The folder, beside the server's root, into which the partner moves files."""


class FailsForMissing(FlakyFiles):
    """Answers FAILURE where the protocol has NO_SUCH_FILE."""

    async def _do(self, name: str, act: Any) -> Any:
        try:
            return await super()._do(name, act)
        except FileNotFoundError:
            raise asyncssh.SFTPFailure("Failure") from None


class FailsAndCannotList(FailsForMissing):
    def scandir(self, _path: bytes) -> Any:
        raise asyncssh.SFTPPermissionDenied("Permission denied")


class OnlyCsv(FlakyFiles):
    async def open(self, path: bytes, pflags: int, attrs: Any) -> Any:
        if not path.endswith(b".csv"):
            raise asyncssh.SFTPPermissionDenied("Permission denied")
        return await super().open(path, pflags, attrs)


class Mailbox(FlakyFiles):
    """Hands out each file once, as IBM Sterling does with an extractability count of 1."""

    async def open(self, path: bytes, pflags: int, attrs: Any) -> Any:
        file = await super().open(path, pflags, attrs)
        if not pflags & asyncssh.FXF_WRITE:
            await self.remove(path)
        return file


class HiddenMailbox(Mailbox, FailsAndCannotList):
    """Only reading could show that a file exists."""


class CsvMailbox(Mailbox, OnlyCsv, FailsForMissing):
    """Each habit shows only after another has been dealt with."""


class CollectsOnClose(FlakyFiles):
    async def close(self, file_obj: Any) -> None:
        await super().close(file_obj)
        _collect(file_obj.name)


class CollectsAndFails(CollectsOnClose, FailsForMissing):
    """Answers FAILURE for a file that it has just accepted."""


class CollectsOnRename(FlakyFiles):
    async def rename(self, oldpath: bytes, newpath: bytes) -> None:
        await super().rename(oldpath, newpath)
        _collect(self.map_path(newpath))


class Scanned(FlakyFiles):
    """Runs on Windows, where a file cannot be changed, renamed or removed while a virus scanner has it open."""

    LOCK_SECONDS = 0.5

    def check_lock(self, path: bytes) -> None:
        file = Path(os.fsdecode(self.map_path(path)))
        if file.is_file() and time.time() < file.stat().st_mtime + self.LOCK_SECONDS:
            raise self.make_refusal()

    def make_refusal(self) -> asyncssh.SFTPError:
        return asyncssh.SFTPFailure("The process cannot access the file because it is being used by another process.")

    async def open(self, path: bytes, pflags: int, attrs: Any) -> Any:
        if pflags & asyncssh.FXF_WRITE:
            self.check_lock(path)
        return await super().open(path, pflags, attrs)

    async def rename(self, oldpath: bytes, newpath: bytes) -> None:
        self.check_lock(oldpath)
        await super().rename(oldpath, newpath)

    async def remove(self, path: bytes) -> None:
        self.check_lock(path)
        await super().remove(path)


class ScannedExclusively(Scanned):
    """The lock also forbids reading, and is reported like a missing right."""

    def make_refusal(self) -> asyncssh.SFTPError:
        return asyncssh.SFTPPermissionDenied("Permission denied")

    async def open(self, path: bytes, pflags: int, attrs: Any) -> Any:
        self.check_lock(path)
        return await super().open(path, pflags, attrs)


class HiddenAndRefusesOnce(FailsAndCannotList):
    """Each file is locked at its first rename, and nothing shows that the rename had no effect."""

    refused = b""

    async def rename(self, oldpath: bytes, newpath: bytes) -> None:
        if oldpath != self.refused:
            self.refused = oldpath
            raise asyncssh.SFTPFailure("Failure")
        await super().rename(oldpath, newpath)


class Overwrites(FlakyFiles):
    """Replaces a file on a plain rename and on an exclusive create, as SFTPGo does."""

    async def open(self, path: bytes, pflags: int, attrs: Any) -> Any:
        return await super().open(path, pflags & ~asyncssh.FXF_EXCL, attrs)

    async def rename(self, oldpath: bytes, newpath: bytes) -> None:
        await self.posix_rename(oldpath, newpath)


class ScannedAndOverwrites(Scanned, Overwrites):
    """While the lock lasts, it seems to protect a name that is taken."""


def _collect(local_path: bytes) -> None:
    path = Path(os.fsdecode(local_path))
    folder = path.parent.with_name(COLLECTED)
    folder.mkdir(exist_ok=True)
    path.rename(folder / path.name)
