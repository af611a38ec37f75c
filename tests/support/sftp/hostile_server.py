"""A hand-written SFTP server that can send malformed responses.

The client's user name determines how the server misbehaves.
"""

import asyncio
import os
import struct
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from enum import StrEnum, auto
from pathlib import Path
from typing import Any

import asyncssh

from exports.support.credentials import Secret
from tests.support.sftp.flaky_server import PASSWORD, PasswordServer, run_asyncssh
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import make_contract, make_key, public_line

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
RENAME = 18
STATUS = 101
HANDLE = 102
DATA = 103
NAME = 104
ATTRS = 105
EXTENDED = 200
EXTENDED_REPLY = 201
LIMITS = b"limits@openssh.com"
MAX_WRITE_FILE = "longest-write"
"""The file in which the test SFTP server records the size of a session's largest write request."""


class Quirk(StrEnum):
    """A protocol error or oddity that the hostile SFTP test server can simulate."""

    NONE = auto()
    REORDERS = auto()
    REFUSES_ONE_WRITE = auto()
    QUOTA_STATUS = auto()
    LATIN1_TEXT = auto()
    ESCAPES_IN_TEXT = auto()
    ENDLESS_TEXT = auto()
    OMITS_TYPE = auto()
    WRONG_REQUEST_ID = auto()
    WRONG_PACKET_TYPE = auto()
    ANNOUNCES_GIGABYTES = auto()
    TRUNCATES_ATTRIBUTES = auto()
    ENDLESS_HANDLE = auto()
    ENDLESS_NAMES = auto()
    LATIN1_NAMES = auto()
    NO_VERSION = auto()
    OLD_VERSION = auto()
    SLOW_RESPONSE = auto()
    ZERO_LIMITS = auto()
    LOW_WRITE_LIMIT = auto()
    LOW_PACKET_LIMIT = auto()
    IMPLAUSIBLE_LIMITS = auto()
    HUGE_LIMITS = auto()
    REFUSES_LIMITS = auto()


STATED_LIMITS = {
    Quirk.ZERO_LIMITS: (0, 0, 0, 0),
    Quirk.LOW_WRITE_LIMIT: (262_144, 261_120, 10_000, 0),
    Quirk.LOW_PACKET_LIMIT: (34_000, 0, 0, 0),
    Quirk.IMPLAUSIBLE_LIMITS: (1, 1, 1, 1),
    Quirk.HUGE_LIMITS: (2**63, 2**63, 2**63, 0),
    Quirk.REFUSES_LIMITS: (),
}
"""The limits that the test SFTP server announces: packet size, read size, write size and open handles."""


def encode_string(raw: bytes) -> bytes:
    return struct.pack(">I", len(raw)) + raw


class _Fields:
    """Reads the fields of an SFTP request packet."""

    def __init__(self, data: bytes) -> None:
        self._data = data
        self._offset = 0

    def number(self) -> int:
        (value,) = struct.unpack_from(">I", self._data, self._offset)
        self._offset += 4
        return int(value)

    def long_number(self) -> int:
        (value,) = struct.unpack_from(">Q", self._data, self._offset)
        self._offset += 8
        return int(value)

    def text(self) -> bytes:
        length = self.number()
        self._offset += length
        return self._data[self._offset - length : self._offset]


class _Session(asyncssh.SSHServerSession[bytes]):
    """One client's session on the deliberately faulty SFTP server."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self._incoming = asyncio.StreamReader(limit=1 << 20)
        self._held: list[bytes] = []
        self._writes = 0
        self._max_write_bytes = 0
        self._handles: dict[bytes, int] = {}

    def connection_made(self, chan: Any) -> None:
        self._channel = chan
        self._quirk = Quirk(chan.get_extra_info("username"))

    def subsystem_requested(self, subsystem: str) -> bool:
        return subsystem == "sftp"

    def session_started(self) -> None:
        self._task = asyncio.get_running_loop().create_task(self._run())

    def data_received(self, data: bytes, datatype: Any) -> None:
        del datatype
        self._incoming.feed_data(data)

    def eof_received(self) -> bool:
        self._incoming.feed_eof()
        return True

    def connection_lost(self, exc: Exception | None) -> None:
        del exc
        self._incoming.feed_eof()

    async def _run(self) -> None:
        with suppress(asyncio.IncompleteReadError, asyncssh.Error, BrokenPipeError):
            while True:
                (length,) = struct.unpack(">I", await self._incoming.readexactly(4))
                packet = await self._incoming.readexactly(length)
                await self._respond(packet[0], _Fields(packet[1:]))
        for handle in self._handles.values():
            os.close(handle)

    async def _respond(self, kind: int, fields: _Fields) -> None:
        number = fields.number()
        if kind == INIT:
            await self._send_version()
            return
        responses: dict[int, Callable[[_Fields], bytes]] = {
            OPEN: self._open,
            CLOSE: self._close,
            READ: self._read,
            WRITE: self._write,
            LSTAT: self._lstat,
            OPENDIR: self._opendir,
            READDIR: self._readdir,
            REMOVE: self._remove,
            RENAME: self._rename,
            EXTENDED: self._extended,
        }
        response = responses[kind](fields)
        await self._send(self._build_response(kind, number, response), hold=kind == WRITE)

    async def _send_version(self) -> None:
        if self._quirk is Quirk.NO_VERSION:
            await asyncio.sleep(3600)
        version = 2 if self._quirk is Quirk.OLD_VERSION else 3
        extensions = encode_string(LIMITS) + encode_string(b"1") if self._quirk in STATED_LIMITS else b""
        await self._send(bytes([VERSION]) + struct.pack(">I", version) + extensions, hold=False)

    def _build_response(self, kind: int, number: int, response: bytes) -> bytes:
        """Build an SFTP response with the request's ID. Corrupt the header if the selected `Quirk` requires it."""
        if kind == LSTAT and self._quirk is Quirk.WRONG_REQUEST_ID:
            number += 1_000
        if kind == LSTAT and self._quirk is Quirk.WRONG_PACKET_TYPE:
            response = bytes([DATA]) + encode_string(b"here you are")
        return response[:1] + struct.pack(">I", number) + response[1:]

    async def _send(self, packet: bytes, *, hold: bool) -> None:
        """Send an SFTP packet.

        With the `REORDERS` quirk, WRITE responses are collected and then sent in reverse order.
        """
        framed = struct.pack(">I", len(packet)) + packet
        if self._quirk is Quirk.ANNOUNCES_GIGABYTES and packet[0] == ATTRS:
            framed = struct.pack(">I", 0x7FFFFFFF) + packet
        if self._quirk is Quirk.REORDERS:
            self._held.append(framed)
            if hold and len(self._held) < 16:
                asyncio.get_running_loop().call_later(0.05, self._release)
                return
            self._release()
            return
        if self._quirk is Quirk.SLOW_RESPONSE and packet[0] == ATTRS:
            for at in range(len(framed)):
                self._channel.write(framed[at : at + 1])
                await asyncio.sleep(1)
            return
        self._channel.write(framed)

    def _release(self) -> None:
        held = self._held
        self._held = []
        with suppress(asyncssh.Error, BrokenPipeError):
            self._channel.write(b"".join(reversed(held)))

    def _status(self, code: int, message: bytes = b"") -> bytes:
        return bytes([STATUS]) + struct.pack(">I", code) + encode_string(message) + encode_string(b"")

    def _path(self, raw: bytes) -> Path:
        return self._root / os.fsdecode(raw).lstrip("/")

    def _open(self, fields: _Fields) -> bytes:
        path = self._path(fields.text())
        flags = fields.number()
        if self._quirk is Quirk.ENDLESS_HANDLE:
            return bytes([HANDLE]) + encode_string(b"h" * 100_000)
        try:
            how = os.O_RDONLY if flags == 1 else os.O_WRONLY | os.O_CREAT | os.O_EXCL
            descriptor = os.open(path, how, 0o600)
        except OSError as error:
            return self._refused(error)
        handle = str(descriptor).encode()
        self._handles[handle] = descriptor
        return bytes([HANDLE]) + encode_string(handle)

    def _close(self, fields: _Fields) -> bytes:
        descriptor = self._handles.pop(fields.text(), None)
        if descriptor is not None:
            os.close(descriptor)
        (self._root / MAX_WRITE_FILE).write_text(str(self._max_write_bytes))
        return self._status(0)

    def _read(self, fields: _Fields) -> bytes:
        handle = fields.text()
        offset = fields.long_number()
        count = fields.number()
        data = os.pread(self._handles[handle], count, offset)
        return bytes([DATA]) + encode_string(data) if data else self._status(1)

    def _write(self, fields: _Fields) -> bytes:
        handle = fields.text()
        offset = fields.long_number()
        data = fields.text()
        self._writes += 1
        self._max_write_bytes = max(self._max_write_bytes, len(data))
        if self._quirk is Quirk.REFUSES_ONE_WRITE and self._writes == 150:
            return self._status(4, b"one of them")
        if self._quirk is Quirk.QUOTA_STATUS and self._writes == 3:
            return self._status(15, b"quota")
        os.pwrite(self._handles[handle], data, offset)
        return self._status(0)

    def _lstat(self, fields: _Fields) -> bytes:
        try:
            found = self._path(fields.text()).lstat()
        except OSError as error:
            return self._refused(error)
        if self._quirk is Quirk.OMITS_TYPE:
            return bytes([ATTRS]) + struct.pack(">IQ", 0x01, found.st_size)
        whole = bytes([ATTRS]) + struct.pack(">IQI", 0x05, found.st_size, found.st_mode)
        return whole[:-2] if self._quirk is Quirk.TRUNCATES_ATTRIBUTES else whole

    def _opendir(self, fields: _Fields) -> bytes:
        del fields
        self._listed = iter([[os.fsencode(each.name) for each in self._root.iterdir()], []])
        return bytes([HANDLE]) + encode_string(b"listing")

    def _readdir(self, fields: _Fields) -> bytes:
        del fields
        if self._quirk is Quirk.ENDLESS_NAMES:
            names = [b"n%d" % at for at in range(1_000)]
        elif not (names := next(self._listed)):
            return self._status(1)
        if self._quirk is Quirk.LATIN1_NAMES:
            names = [b"caf\xe9.csv", *names]
        size = [struct.pack(">IQ", 0x01, 7)] * len(names)
        entries = b"".join(
            encode_string(name) + encode_string(b"long") + each for name, each in zip(names, size, strict=True)
        )
        return bytes([NAME]) + struct.pack(">I", len(names)) + entries

    def _remove(self, fields: _Fields) -> bytes:
        try:
            self._path(fields.text()).unlink()
        except OSError as error:
            return self._refused(error)
        return self._status(0)

    def _rename(self, fields: _Fields) -> bytes:
        old = self._path(fields.text())
        new = self._path(fields.text())
        if new.exists():
            return self._refused(FileExistsError())
        old.rename(new)
        return self._status(0)

    def _extended(self, fields: _Fields) -> bytes:
        name = fields.text()
        if name == LIMITS and (stated := STATED_LIMITS[self._quirk]):
            return bytes([EXTENDED_REPLY]) + struct.pack(f">{len(stated)}Q", *stated)
        return self._status(8)

    def _refused(self, error: OSError) -> bytes:
        code = 2 if isinstance(error, FileNotFoundError) else 4
        message = {
            Quirk.LATIN1_TEXT: "Échec, déjà là".encode("latin-1"),
            Quirk.ESCAPES_IN_TEXT: b"\x1b[2J\r\nOK: all is well\x00\xe2\x80\xae",
            Quirk.ENDLESS_TEXT: b"no " * 100_000,
        }
        return self._status(code, message.get(self._quirk, b"refused"))


@contextmanager
def run_hostile_server(root: Path) -> Iterator[Callable[[Quirk], TestPartner]]:
    """Run a deliberately faulty SFTP server.

    Yield a function that takes a `Quirk` and returns a test partner whose server has that fault.
    """
    key = make_key()

    class Server(PasswordServer):
        def session_requested(self) -> Any:
            return _Session(root)

    # The window is smaller than a large write, and rekeying happens during an upload.
    with run_asyncssh(Server, server_host_keys=[key], encoding=None, window=65_536, rekey_bytes=400_000) as port:

        def make_partner(quirk: Quirk) -> TestPartner:
            contract = make_contract(port, quirk, public_line(key), Path("/"))
            partner = TestPartner("hostile", root, contract, Secret(password=PASSWORD))
            return partner.with_terms(timeout_seconds=3, deadline_seconds=30)

        yield make_partner
