"""The program that runs the embedded SFTP server: `python -m config.dev.partner_server DIR PORT`.

The server offers only SFTP version 3 and logs every file operation. Tests use this log to verify that each
file is published at most once, and is complete before it gets its final name.
"""

import asyncio
import hmac
import json
import os
import signal
import sys
from collections import Counter
from collections.abc import Awaitable, Callable
from dataclasses import asdict, dataclass
from enum import StrEnum, unique
from pathlib import Path
from typing import Any

import asyncssh

from config.embedded.directory import LOOPBACK


@unique
class FileOperation(StrEnum):
    CREATED = "created"
    OPENED = "opened"
    """The file was opened for writing without the exclusive flag."""
    LINKED = "linked"
    RENAMED = "renamed"
    REPLACED = "replaced"
    """A rename with the `posix-rename` extension, which can overwrite an existing file."""
    REMOVED = "removed"


@dataclass(frozen=True)
class Event:
    """An entry in the embedded SFTP server's log of file operations.

    Attributes:
        existed: Whether a file already existed at the path.
        half_written: Whether the file was still open for writing.
    """

    operation: FileOperation
    path: str
    existed: bool = False
    half_written: bool = False


_Completion = Awaitable[None] | None
"""The return type of an asyncssh file operation, which may be synchronous or asynchronous."""


class JournalingSFTPServer(asyncssh.SFTPServer):
    """An SFTP session that is confined to one directory and records each successful file operation."""

    _open_for_writing: Counter[str] = Counter()

    def __init__(
        self, chan: asyncssh.SSHServerChannel[bytes], root: os.PathLike[str], record: Callable[[Event], None]
    ) -> None:
        super().__init__(chan, chroot=os.fsencode(root))
        self._record = record
        self._written: dict[object, str] = {}

    def open(self, path: bytes, pflags: int, attrs: asyncssh.SFTPAttrs) -> object:
        opened = super().open(path, pflags, attrs)
        name = self._map(path)
        if pflags & asyncssh.FXF_WRITE:
            self._written[opened] = name
            self._open_for_writing[name] += 1
            if pflags & asyncssh.FXF_EXCL:
                self._record(Event(FileOperation.CREATED, name))
            else:
                self._record(Event(FileOperation.OPENED, name))
        return opened

    def close(self, file_obj: object) -> _Completion:
        if name := self._written.pop(file_obj, None):
            self._open_for_writing[name] -= 1
        return super().close(file_obj)

    def exit(self) -> None:
        self._open_for_writing.subtract(self._written.values())
        self._written.clear()
        super().exit()

    def link(self, oldpath: bytes, newpath: bytes) -> _Completion:
        return self._apply_and_record(FileOperation.LINKED, oldpath, newpath, super().link)

    def rename(self, oldpath: bytes, newpath: bytes) -> _Completion:
        return self._apply_and_record(FileOperation.RENAMED, oldpath, newpath, super().rename)

    def posix_rename(self, oldpath: bytes, newpath: bytes) -> _Completion:
        return self._apply_and_record(FileOperation.REPLACED, oldpath, newpath, super().posix_rename)

    def remove(self, path: bytes) -> _Completion:
        result = super().remove(path)
        self._record(Event(FileOperation.REMOVED, self._map(path)))
        return result

    def _apply_and_record(
        self, operation: FileOperation, old: bytes, new: bytes, apply: Callable[[bytes, bytes], _Completion]
    ) -> _Completion:
        source = self._map(old)
        target = self._map(new)
        event = Event(operation, target, os.path.lexists(target), self._open_for_writing[source] > 0)
        result = apply(old, new)
        self._record(event)
        return result

    def _map(self, path: bytes) -> str:
        return os.fsdecode(self.map_path(path))


class _SlowSFTPServer(JournalingSFTPServer):
    """An SFTP session that delays `lstat` responses for nonexistent files named `contacts-*`."""

    def __init__(
        self,
        chan: asyncssh.SSHServerChannel[bytes],
        root: os.PathLike[str],
        record: Callable[[Event], None],
        delay_seconds: float,
    ) -> None:
        super().__init__(chan, root, record)
        self._delay_seconds = delay_seconds

    async def lstat(self, path: bytes) -> Any:
        file = self._map(path)
        if Path(file).name.startswith("contacts-") and not await asyncio.to_thread(os.path.lexists, file):
            await asyncio.sleep(self._delay_seconds)
        return super().lstat(path)


class _AuthenticatingServer(asyncssh.SSHServer):
    """An SSH server that authenticates by password or public key.

    It rereads the accounts file for each authentication, so adding an account does not require a restart.
    """

    def __init__(self, accounts: Path) -> None:
        self._accounts = accounts

    def password_auth_supported(self) -> bool:
        return True

    def public_key_auth_supported(self) -> bool:
        return True

    def validate_password(self, username: str, password: str) -> bool:
        account = self._get_account(username)
        return account is not None and hmac.compare_digest(account["password"].encode(), password.encode())

    def validate_public_key(self, username: str, key: asyncssh.SSHKey) -> bool:
        account = self._get_account(username)
        return account is not None and asyncssh.import_public_key(account["public_key"]) == key

    def _get_account(self, username: str) -> dict[str, str] | None:
        accounts: dict[str, dict[str, str]] = json.loads(self._accounts.read_text())
        return accounts.get(username)


async def serve(directory: Path, port: int) -> None:
    stop_requested = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, stop_requested.set)
    files = directory / "partner-server"
    with (files / "journal.jsonl").open("a", buffering=1, encoding="utf-8") as journal:

        def record(event: Event) -> None:
            print(json.dumps(asdict(event)), file=journal)

        def create_sftp_server(channel: asyncssh.SSHServerChannel[bytes]) -> JournalingSFTPServer:
            username = channel.get_extra_info("username")
            root = directory / "partner" / username
            accounts = json.loads((files / "accounts.json").read_text())
            if delay := accounts[username].get("stat_delay_seconds"):
                return _SlowSFTPServer(channel, root, record, delay)
            return JournalingSFTPServer(channel, root, record)

        async with await asyncssh.create_server(
            lambda: _AuthenticatingServer(files / "accounts.json"),
            LOOPBACK,
            port,
            server_host_keys=[str(files / "host_key")],
            sftp_factory=create_sftp_server,
            sftp_version=3,
            allow_scp=False,
        ):
            print("listening", flush=True)  # noqa: T201 - the parent process waits for this line
            await stop_requested.wait()


if __name__ == "__main__":
    os.umask(0o077)
    asyncio.run(serve(Path(sys.argv[1]), int(sys.argv[2])))
