"""The partner's process: `python -m config.dev.partner_server DIR PORT`.

It offers SFTP version 3 as real partners do, no shell and no forwarding, and notes what is done to which file name: the
tests prove with this journal that no final name is written twice or seen half-written.
"""

import asyncio
import hmac
import json
import os
import signal
import sys
from collections import Counter
from collections.abc import Callable
from dataclasses import asdict, dataclass
from enum import StrEnum, unique
from pathlib import Path
from typing import Any

import asyncssh

from config.dev.directory import LOOPBACK


@unique
class Did(StrEnum):
    """What was done to a name."""

    CREATED = "created"
    OPENED = "opened"
    """For writing, without asking that it be new."""
    LINKED = "linked"
    RENAMED = "renamed"
    REPLACED = "replaced"
    """By posix-rename, the request that may overwrite."""
    REMOVED = "removed"


@dataclass(frozen=True)
class Event:
    """One thing done: `stood` if the name was taken, `half_written` if the file was still open for writing."""

    did: Did
    path: str
    stood: bool = False
    half_written: bool = False


class JournaledFiles(asyncssh.SFTPServer):
    """One connection's view of a directory; each successful request that concerns a name is noted."""

    _open_for_writing: Counter[str] = Counter()

    def __init__(self, chan: Any, root: os.PathLike[str], note: Callable[[Event], None]) -> None:
        super().__init__(chan, chroot=os.fsencode(root))
        self._note = note
        self._written: dict[object, str] = {}

    def open(self, path: bytes, pflags: int, attrs: Any) -> Any:
        """Open a file."""
        opened, name = super().open(path, pflags, attrs), self._map(path)
        if pflags & asyncssh.FXF_WRITE:
            self._written[opened] = name
            self._open_for_writing[name] += 1
            self._note(Event(Did.CREATED if pflags & asyncssh.FXF_EXCL else Did.OPENED, name))
        return opened

    def close(self, file_obj: object) -> Any:
        """Close a file."""
        if name := self._written.pop(file_obj, None):
            self._open_for_writing[name] -= 1
        return super().close(file_obj)

    def exit(self) -> None:
        """End the connection, which closes its files."""
        self._open_for_writing.subtract(self._written.values())
        self._written.clear()
        super().exit()

    def link(self, oldpath: bytes, newpath: bytes) -> Any:
        """Give a file a second name."""
        return self._name(Did.LINKED, oldpath, newpath, super().link)

    def rename(self, oldpath: bytes, newpath: bytes) -> Any:
        """Rename a file."""
        return self._name(Did.RENAMED, oldpath, newpath, super().rename)

    def posix_rename(self, oldpath: bytes, newpath: bytes) -> Any:
        """Rename a file and replace another one."""
        return self._name(Did.REPLACED, oldpath, newpath, super().posix_rename)

    def remove(self, path: bytes) -> Any:
        """Remove a file."""
        done = super().remove(path)
        self._note(Event(Did.REMOVED, self._map(path)))
        return done

    def _name(self, did: Did, old: bytes, new: bytes, act: Callable[[bytes, bytes], Any]) -> Any:
        source, target = self._map(old), self._map(new)
        event = Event(did, target, os.path.lexists(target), self._open_for_writing[source] > 0)
        done = act(old, new)
        self._note(event)
        return done

    def _map(self, path: bytes) -> str:
        return os.fsdecode(self.map_path(path))


class _SlowFiles(JournaledFiles):
    """Responds slowly when asked about an export's file that does not exist yet."""

    def __init__(self, chan: Any, root: os.PathLike[str], note: Callable[[Event], None], delay_seconds: float) -> None:
        super().__init__(chan, root, note)
        self._delay_seconds = delay_seconds

    async def lstat(self, path: bytes) -> Any:
        file = self._map(path)
        if Path(file).name.startswith("contacts-") and not await asyncio.to_thread(os.path.lexists, file):
            await asyncio.sleep(self._delay_seconds)
        return super().lstat(path)


class _Login(asyncssh.SSHServer):
    """Lets in the accounts of a file by password or key; read at each sign-in, so that new ones need no restart."""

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
    """Serve the accounts of a stack's directory until SIGTERM or SIGINT."""
    ended = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, ended.set)
    files = directory / "partner-server"
    with (files / "journal.jsonl").open("a", buffering=1, encoding="utf-8") as journal:

        def note(event: Event) -> None:
            print(json.dumps(asdict(event)), file=journal)

        def view(channel: Any) -> JournaledFiles:
            username = channel.get_extra_info("username")
            root = directory / "partner" / username
            delay = json.loads((files / "accounts.json").read_text())[username].get("stat_delay_seconds")
            return _SlowFiles(channel, root, note, delay) if delay else JournaledFiles(channel, root, note)

        async with await asyncssh.create_server(
            lambda: _Login(files / "accounts.json"),
            LOOPBACK,
            port,
            server_host_keys=[str(files / "host_key")],
            sftp_factory=view,
            sftp_version=3,
            allow_scp=False,
        ):
            print("listening", flush=True)  # noqa: T201 - its parent waits for this word
            await ended.wait()


if __name__ == "__main__":
    os.umask(0o077)
    asyncio.run(serve(Path(sys.argv[1]), int(sys.argv[2])))
