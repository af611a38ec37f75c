"""An SFTP server that drops connections at random.

A connection can drop before or after a request is processed. Tests can add hooks at both points.
"""

import asyncio
import os
import threading
from collections import Counter
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from random import Random
from typing import Any

import asyncssh

from exports.support.credentials import Secret
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import make_contract, make_key, public_line

PASSWORD = "correct horse"
_COLLECT_INTERVAL_SECONDS = 0.002


@dataclass
class Behaviour:
    """The fault settings of an unreliable test SFTP server, and a log of the requests it received.

    Attributes:
        chance: The probability that the server drops the connection during a request.
        before: A hook that is called with the request's name before each request.
        after: A hook that is called with the request's name after each request.
    """

    chance: float = 0.0
    random: Random = field(default_factory=lambda: Random(1))  # noqa: S311 - reproducible faults
    published: Counter[str] = field(default_factory=Counter)
    requests: list[str] = field(default_factory=list)
    breaks: int = 0
    opened: list[Any] = field(default_factory=list)
    before: Callable[[str, FlakyFiles], Coroutine[Any, Any, None]] | None = None
    after: Callable[[str, FlakyFiles], Coroutine[Any, Any, None]] | None = None


class PasswordServer(asyncssh.SSHServer):
    """An SSH server that accepts PASSWORD for any user."""

    def begin_auth(self, username: str) -> bool:
        del username
        return True

    def password_auth_supported(self) -> bool:
        return True

    def validate_password(self, username: str, password: str) -> bool:
        del username
        return password == PASSWORD


class FlakyFiles(asyncssh.SFTPServer):
    """An AsyncSSH SFTP server that serves `root` and applies the faults in `behaviour`."""

    def __init__(self, chan: Any, root: Path, behaviour: Behaviour) -> None:
        super().__init__(chan, chroot=os.fsencode(root))
        self.behaviour = behaviour

    async def _do(self, name: str, act: Callable[[], Any]) -> Any:
        behaviour = self.behaviour
        behaviour.requests.append(name)
        if behaviour.before:
            await behaviour.before(name, self)
        breaks = behaviour.random.random() < behaviour.chance
        if breaks and behaviour.random.random() < 1 / 2:
            await self.drop()
        done = act()
        result = await done if asyncio.iscoroutine(done) else done
        if behaviour.after:
            await behaviour.after(name, self)
        if breaks:
            await self.drop()
        return result

    async def drop(self) -> None:
        """Abort the connection and the current request."""
        self.behaviour.breaks += 1
        self.connection.abort()
        raise asyncssh.SFTPConnectionLost("dropped by the test")

    def _publish(self, new: bytes, act: Callable[[], Any]) -> None:
        act()
        self.behaviour.published[os.fsdecode(new).rpartition("/")[2]] += 1

    async def open(self, path: bytes, pflags: int, attrs: Any) -> Any:
        def act() -> Any:
            opened = asyncssh.SFTPServer.open(self, path, pflags, attrs)
            self.behaviour.opened.append(opened)
            return opened

        return await self._do("open", act)

    async def close(self, file_obj: Any) -> Any:
        return await self._do("close", lambda: asyncssh.SFTPServer.close(self, file_obj))

    async def write(self, file_obj: Any, offset: int, data: bytes) -> Any:
        return await self._do("write", lambda: asyncssh.SFTPServer.write(self, file_obj, offset, data))

    async def lstat(self, path: bytes) -> Any:
        return await self._do("lstat", lambda: asyncssh.SFTPServer.lstat(self, path))

    async def fsync(self, file_obj: Any) -> Any:
        return await self._do("fsync", lambda: asyncssh.SFTPServer.fsync(self, file_obj))

    async def remove(self, path: bytes) -> Any:
        return await self._do("remove", lambda: asyncssh.SFTPServer.remove(self, path))

    async def rename(self, oldpath: bytes, newpath: bytes) -> Any:
        act = partial(asyncssh.SFTPServer.rename, self, oldpath, newpath)
        return await self._do("rename", lambda: self._publish(newpath, act))

    async def posix_rename(self, oldpath: bytes, newpath: bytes) -> Any:
        act = partial(asyncssh.SFTPServer.posix_rename, self, oldpath, newpath)
        return await self._do("posix_rename", lambda: self._publish(newpath, act))


@contextmanager
def run_asyncssh(login: type[asyncssh.SSHServer] = PasswordServer, **options: Any) -> Iterator[int]:
    """Run an AsyncSSH server in a background thread, and yield its port."""
    loop = asyncio.new_event_loop()
    thread = threading.Thread(target=loop.run_forever, daemon=True)
    thread.start()

    accepted: list[asyncssh.SSHServerConnection] = []

    async def listen() -> Any:
        return await asyncssh.create_server(login, "127.0.0.1", 0, acceptor=accepted.append, **options)

    server = asyncio.run_coroutine_threadsafe(listen(), loop).result(30)
    try:
        yield server.get_port()
    finally:
        asyncio.run_coroutine_threadsafe(_stop(server, accepted), loop).result(30)
        loop.call_soon_threadsafe(loop.stop)
        thread.join(10)
        loop.close()


@contextmanager
def run_flaky_server(
    root: Path, behaviour: Behaviour, server: type[FlakyFiles] = FlakyFiles, **options: Any
) -> Iterator[TestPartner]:
    """Serve `root` over SFTP with the given faults. `options` are those of AsyncSSH's server."""
    root.mkdir(parents=True, exist_ok=True)
    key = make_key()
    files: dict[str, Any] = {"sftp_factory": lambda chan: server(chan, root, behaviour), "sftp_version": 3}
    with run_asyncssh(server_host_keys=[key], **files, **options) as port:
        contract = make_contract(port, "anybody", public_line(key), Path("/"))
        yield TestPartner("flaky", root, contract, Secret(password=PASSWORD))
    for each in behaviour.opened:
        each.close()  # Dropped connections leave files open.


async def _stop(server: Any, accepted: list[asyncssh.SSHServerConnection]) -> None:
    server.close()
    for connection in accepted:  # A worker may still have them in its pool.
        connection.abort()
        await connection.wait_closed()
    while True:
        await asyncio.sleep(0)  # A connection that is still signing in may have data, which starts a task.
        tasks = asyncio.all_tasks() - {asyncio.current_task()}
        if not tasks:
            return
        await asyncio.sleep(0)  # A task that is cancelled before it starts leaves a coroutine that was never awaited.
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)


@contextmanager
def collect_files_immediately(root: Path) -> Iterator[Counter[str]]:
    """Simulate a partner that removes each file within milliseconds after it is published.

    Yield a `Counter` of the removed files, by file name.
    """
    taken: Counter[str] = Counter()
    is_over = threading.Event()

    def take() -> None:
        is_last = False
        while not is_last:
            is_last = is_over.wait(_COLLECT_INTERVAL_SECONDS)  # Collect once more after the block exits.
            for path in root.glob("contacts-*"):
                path.unlink()
                taken[path.name] += 1

    thread = threading.Thread(target=take, daemon=True)
    thread.start()
    try:
        yield taken
    finally:
        is_over.set()
        thread.join()
