"""One signed-in SFTP connection under one contract: requests in, evidence out.

A session is used by one thread and raises nothing for what the world can break. Once `is_broken`, every further call
reports that there was no answer; close the session then and open another.
"""

import time
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from typing import BinaryIO, Final

from exports.contracts.contract import Contract
from exports.contracts.delivery import ExistenceCheck
from exports.delivery.verdicts.evidence import Found, Reply, ServerResponse, StatResult
from exports.periodic import PeriodicThread
from exports.sftp.channel import ConnectionLostError, StatusError
from exports.sftp.connection import SftpConnection
from exports.sftp.packets import (
    NO_SUCH_FILE,
    OPEN_WRITE_NEW,
    OPEN_WRITE_REPLACE,
    OPEN_WRITE_UNUSED,
    PERMISSION_DENIED,
    Attributes,
)
from exports.sftp.requests import FSYNC, POSIX_RENAME, Requests
from exports.sftp.upload import Progress, begin_write

DEADLINE_SECONDS: Final = 0.2
"""How late a connection may be broken."""
_NOT_ALLOWED: Final = StatResult(found=Found.HIDDEN, text="the contract allows no look at files")
_ACCEPTED: Final = ServerResponse(reply=Reply.ACCEPTED)


@dataclass(frozen=True)
class OpenFile:
    """A file at the partner that we created and have not closed yet."""

    name: str
    handle: bytes


class SftpSession:
    """Asks one server. `folder` is a path; empty means the contract's folder, where final names stand."""

    def __init__(self, contract: Contract, connection: SftpConnection) -> None:
        self.server: Final = connection.server_version
        self.host_key: Final = connection.host_key.fingerprint
        self._contract: Final = contract
        self._connection: Final = connection
        self._channel: Final = connection.channel
        self._requests: Final = Requests(connection.channel)
        # Some servers (Erlang) close the channel on an unknown extension. ProFTPD supports this one unannounced.
        self._has_hashes = "mod_sftp" in self.server or any(
            name.startswith("check-file") for name in self._channel.extensions
        )
        self._ends_at = time.monotonic() + contract.deadline_seconds
        _open.add(self)
        _watch_deadlines()

    @property
    def is_broken(self) -> bool:
        """Whether an answer was lost or the server has gone, so that nothing more can be asked here."""
        return self._connection.is_broken

    @property
    def has_posix_rename(self) -> bool:
        """Whether the server offers a rename that is one step and replaces what stands under the new name."""
        return POSIX_RENAME in self._channel.extensions

    def inspect(self, name: str, folder: str = "") -> StatResult:
        """Look at one name; with the content's hash where the contract lets us read."""
        return self.identify(name, self.stat_many([name], folder)[name], folder)

    def stat(self, name: str, folder: str = "") -> StatResult:
        """Send a stat request for one name, whichever check method the contract specifies."""
        return self._begin_look(self._path(name, folder))()

    def identify(
        self, name: str, seen: StatResult, folder: str = "", opened: Callable[[], bytes] | None = None
    ) -> StatResult:
        """Add the content's hash to what was just seen under a name, where the contract lets us read.

        `opened` is what `open_early` returned for it, if it did.
        """
        if not self._contract.may_read or not seen.is_file or seen.found not in (Found.PRESENT, Found.HIDDEN):
            return seen
        return self._read_content(self._path(name, folder), seen, opened)

    def open_early(self, names: Sequence[str], folder: str = "") -> dict[str, Callable[[], bytes]]:
        """Open files to read them once they were looked at, in the same round trip; none where that saves none."""
        if not (
            self._contract.may_read
            and self._contract.existence_check is ExistenceCheck.STAT
            and self._channel.is_sequential
        ):
            return {}
        return {name: self._requests.begin_open(self._path(name, folder)) for name in names}

    def close_unread(self, opened: Iterable[Callable[[], bytes]]) -> None:
        """Close what was opened early and is not wanted: a file that is open keeps its space when it is removed."""
        for wait in opened:
            with suppress(StatusError, ConnectionLostError):
                self._requests.begin_close(wait())

    def stat_many(self, names: Sequence[str], folder: str = "") -> dict[str, StatResult]:
        """Look at several names in one round trip, without their content.

        A name is absent only where its folder is there: a missing folder says nothing about a name in it.
        """
        match self._contract.existence_check:
            case ExistenceCheck.STAT:
                return self.begin_stat_many(names, folder)()
            case ExistenceCheck.LIST:
                listed = self._list(folder)
                if isinstance(listed, StatResult):
                    return self._probe_hidden(dict.fromkeys(names, listed), folder)
                return {name: listed.get(name, StatResult(found=Found.ABSENT)) for name in names}
            case ExistenceCheck.NOT_ALLOWED:
                return self._probe_hidden(dict.fromkeys(names, _NOT_ALLOWED), folder)

    def begin_stat_many(self, names: Sequence[str], folder: str = "") -> Callable[[], dict[str, StatResult]]:
        """Begin to look at several names, after all that was asked before; return how to wait for what is seen."""
        if self._contract.existence_check is not ExistenceCheck.STAT:
            return lambda: self.stat_many(names, folder)
        self._channel.barrier()
        waits = {name: self._begin_look(self._path(name, folder)) for name in names}

        def collect() -> dict[str, StatResult]:
            seen = {name: wait() for name, wait in waits.items()}
            return self._check_folder(self._probe_hidden(seen, folder), folder)

        return collect

    def list_names(self, folder: str = "") -> dict[str, StatResult] | None:
        """List a folder, whatever `existence_check` says; None where that tells nothing. Only ASCII names are listed."""
        listed = self._list(folder)
        return None if isinstance(listed, StatResult) else listed

    def read(self, name: str, folder: str, max_bytes: int) -> bytes | None:
        """Read a small file; None where we may not, it cannot be read, or it has more than `max_bytes`."""
        if not self._contract.may_read:
            return None
        with suppress(StatusError, ConnectionLostError):
            return self._requests.download(self._path(name, folder), max_bytes)
        return None

    def create(self, name: str, folder: str = "", *, replace: bool = False) -> OpenFile | ServerResponse:
        """Create an empty file and keep it open; refused when the name is taken, unless `replace`."""
        created = self._begin_create(name, folder, OPEN_WRITE_REPLACE if replace else OPEN_WRITE_NEW)()
        if replace or isinstance(created, OpenFile) or created.reply is not Reply.REFUSED:
            return created
        # The server may require TRUNC, which is harmless only if the name is free.
        is_free = self.stat_many([name], folder)[name].found is Found.ABSENT
        return self.create_unused(name, folder) if is_free else created

    def create_unused(self, name: str, folder: str) -> OpenFile | ServerResponse:
        """Create an empty file under a name that no other file has, such as a temporary name, and keep it open."""
        return self._begin_create(name, folder, OPEN_WRITE_UNUSED)()

    def stat_and_create(
        self, finals: Sequence[str], temporary: str
    ) -> tuple[dict[str, StatResult], OpenFile | ServerResponse]:
        """Look at final names and create an empty temporary file, in one round trip where we may ask for names."""
        if self._contract.existence_check is not ExistenceCheck.STAT:
            return self.stat_many(finals), self.create_unused(temporary, self._contract.temporary_folder)
        waits = {name: self._begin_look(self._path(name, "")) for name in finals}
        created = self._begin_create(temporary, self._contract.temporary_folder, OPEN_WRITE_UNUSED)
        seen, file = {name: wait() for name, wait in waits.items()}, created()
        seen = self._probe_hidden(seen, "")
        shares_folder = isinstance(file, OpenFile) and not self._contract.temporary_folder
        return (seen if shares_folder else self._check_folder(seen, "")), file

    def write(
        self, file: OpenFile, source: BinaryIO, size: int, progress: Progress = lambda _: None
    ) -> Callable[[], ServerResponse]:
        """Write all `size` bytes of `source`, onto the disk where the server offers that, and close the file.

        Returns how to wait for the answer: the first refusal, if there is one. Raises OSError when `source` cannot be
        read or has another size: that is our own disk, not the partner.
        """
        steps = [begin_write(self._channel, file.handle, source, size, progress)]
        if FSYNC in self._channel.extensions:
            steps.append(self._requests.begin_fsync(file.handle))
        steps.append(self._requests.begin_close(file.handle))  # some servers say only here that they refuse the file

        def wait() -> ServerResponse:
            answers = [_ask(step) for step in steps]
            return next((each for each in answers if each.reply is not Reply.ACCEPTED), _ACCEPTED)

        return wait

    def close_file(self, file: OpenFile) -> None:
        """Close a file that is not written, or not to its end."""
        _ask(self._requests.begin_close(file.handle))

    def put(self, name: str, folder: str, source: BinaryIO, size: int, *, replace: bool = False) -> ServerResponse:
        """Create, write and close a small file; return the first refusal, if there is one."""
        file = self.create(name, folder, replace=replace)
        return file if isinstance(file, ServerResponse) else self.write(file, source, size)()

    def rename(self, temporary: str, final: str, *, replace: bool) -> ServerResponse:
        """Give a temporary file its final name. `replace` uses the form that replaces a file, where there is one."""
        return self.begin_rename(temporary, final, replace=replace)()

    def begin_rename(self, temporary: str, final: str, *, replace: bool) -> Callable[[], ServerResponse]:
        """Begin to rename; return how to wait for the answer."""
        old, new = self._path(temporary, self._contract.temporary_folder), self._path(final, "")
        rename = self._requests.begin_posix_rename if replace and self.has_posix_rename else self._requests.begin_rename
        wait = rename(old, new)
        return lambda: _ask(wait)

    def remove(self, name: str, folder: str = "") -> ServerResponse:
        """Remove one of our own files; one that is gone already counts as accepted."""
        answer = _ask(lambda: self._requests.remove(self._path(name, folder)))
        return _ACCEPTED if answer.code == NO_SUCH_FILE else answer

    def set_deadline(self, seconds: float) -> None:
        """Break the connection so many seconds from now, whatever it is doing then. Any thread may call this."""
        self._ends_at = time.monotonic() + seconds

    def break_if_overdue(self) -> None:
        """Break the connection if its time is over."""
        if time.monotonic() >= self._ends_at:
            _open.discard(self)
            self._connection.close("the deadline passed")

    def flush(self) -> None:
        """Send what nobody waits for, such as that a file was read to its end."""
        with suppress(ConnectionLostError):  # `is_broken` says so
            self._channel.flush()

    def close(self) -> None:
        """End the connection, whatever state it is in. Never raises."""
        _open.discard(self)
        self._connection.close("the connection was closed")

    def _path(self, name: str, folder: str) -> str:
        where = folder or self._contract.folder
        return name if where == "." else f"{where.rstrip('/')}/{name}"

    def _begin_look(self, path: str) -> Callable[[], StatResult]:
        wait = self._requests.begin_lstat(path)
        return lambda: _look(wait)

    def _begin_create(self, name: str, folder: str, flags: int) -> Callable[[], OpenFile | ServerResponse]:
        wait = self._requests.begin_create(self._path(name, folder), flags)

        def create() -> OpenFile | ServerResponse:
            handles: list[bytes] = []
            answer = _ask(lambda: handles.append(wait()))
            return OpenFile(name, handles[0]) if handles else answer

        return create

    def _probe_hidden(self, seen: dict[str, StatResult], folder: str) -> dict[str, StatResult]:
        """Open hidden names to find out whether they exist, if the contract allows reading."""
        if not self._contract.may_read:
            return seen
        hidden = [name for name, result in seen.items() if result.found is Found.HIDDEN]
        return seen | {name: self._probe(self._path(name, folder)) for name in hidden}

    def _probe(self, path: str) -> StatResult:
        try:
            self._requests.begin_close(self._requests.begin_open(path)())
        except StatusError as status:
            return StatResult(found=Found.ABSENT if status.code == NO_SUCH_FILE else Found.HIDDEN, text=status.text)
        except ConnectionLostError as lost:
            return StatResult(found=Found.NO_RESPONSE, text=lost.text)
        return StatResult(found=Found.PRESENT)

    def _check_folder(self, seen: dict[str, StatResult], folder: str) -> dict[str, StatResult]:
        """Take back every absence when the folder itself is gone, as where a disk is not mounted."""
        found = {each.found for each in seen.values()}
        if Found.ABSENT not in found or Found.PRESENT in found:
            return seen
        where = folder or self._contract.folder
        if self._begin_look(where)().found in (Found.PRESENT, Found.HIDDEN):
            return seen
        missing = StatResult(found=Found.NO_RESPONSE, text=f"the folder {where} is not there")
        return {name: missing if each.found is Found.ABSENT else each for name, each in seen.items()}

    def _list(self, folder: str) -> dict[str, StatResult] | StatResult:
        """Return a folder's files by name, or why it shows none."""
        try:
            found = self._requests.list_names(folder or self._contract.folder)
        except StatusError as status:
            hidden = status.code == PERMISSION_DENIED
            return StatResult(found=Found.HIDDEN if hidden else Found.NO_RESPONSE, text=status.text)
        except ConnectionLostError as lost:
            return StatResult(found=Found.NO_RESPONSE, text=lost.text)
        if found is None:
            return StatResult(found=Found.NO_RESPONSE, text="the folder holds too many files to be listed")
        return {name.decode(): _describe(each) for name, each in found.items() if name.isascii()}

    def _read_content(self, path: str, seen: StatResult, opened: Callable[[], bytes] | None) -> StatResult:
        """Add the content's hash to what was seen; a file that can be read is there, also where names are hidden."""
        try:
            digest = self._ask_hash(path)
            if digest is None:
                digest = self._requests.download_sha256(opened or self._requests.begin_open(path), seen.size)
        except StatusError as status:
            is_absent = seen.found is Found.HIDDEN and status.code == NO_SUCH_FILE
            return StatResult(found=Found.ABSENT) if is_absent else seen
        except ConnectionLostError:
            return seen
        return StatResult(found=Found.PRESENT, size=seen.size, sha256=digest)

    def _ask_hash(self, path: str) -> str | None:
        """Ask the server for a hash; None where it tells none, which is then remembered."""
        if self._has_hashes:
            with suppress(StatusError):
                if digest := self._requests.sha256(path):
                    return digest
            self._has_hashes = False
        return None


_open: Final[set[SftpSession]] = set()
"""The sessions of this process that have a deadline."""


@cache
def _watch_deadlines() -> PeriodicThread:
    """Break what is overdue, from one thread for all: a timer for each deadline costs as much as a request."""
    return PeriodicThread("partner-deadlines", _break_overdue, DEADLINE_SECONDS).start()


def _break_overdue() -> None:
    for session in tuple(_open):
        session.break_if_overdue()


def _ask(call: Callable[[], object]) -> ServerResponse:
    try:
        call()
    except StatusError as status:
        return ServerResponse(reply=Reply.REFUSED, code=status.code, text=status.text)
    except ConnectionLostError as lost:
        return ServerResponse(reply=Reply.NO_RESPONSE, text=lost.text)
    return _ACCEPTED


def _look(call: Callable[[], Attributes]) -> StatResult:
    try:
        return _describe(call())
    except StatusError as status:
        found = {NO_SUCH_FILE: Found.ABSENT, PERMISSION_DENIED: Found.HIDDEN}.get(status.code, Found.NO_RESPONSE)
        return StatResult(found=found, text="" if found is Found.ABSENT else status.text)
    except ConnectionLostError as lost:
        return StatResult(found=Found.NO_RESPONSE, text=lost.text)


def _describe(attributes: Attributes) -> StatResult:
    return StatResult(found=Found.PRESENT, size=attributes.size, is_file=attributes.is_regular is not False)
