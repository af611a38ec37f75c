"""The embedded broker: a Valkey or Redis server."""

import re
import shutil
import sys
from functools import cached_property
from pathlib import Path

from config.embedded.builds import BROKER, Build, accepts_wheels, choose_build, save_origin
from config.embedded.directory import LOOPBACK, StackDirectory
from config.embedded.processes import write_private
from exports.database.rewinds import MARK_KEY

# With noeviction, a full server rejects new messages instead of dropping stored ones.
# Without the preamble, the data is a list of commands, which both Valkey and Redis can read.
_CONFIGURATION = """\
bind {host}
requirepass {password}
dir ./
save ""
appendonly yes
appendfsync everysec
aof-use-rdb-preamble no
maxmemory-policy noeviction
"""
# The mark's key and its value, a complete JSON object, as they appear in that list of commands.
_STORED_MARK = re.compile(re.escape(MARK_KEY) + r'\r\n\$\d+\r\n(\{[\w":,.+-]+\})\r\n')


class Broker:
    def __init__(self, directory: StackDirectory) -> None:
        self._directory = directory
        self._root = directory.path / "broker"
        self.port = 0

    @cached_property
    def build(self) -> Build:
        """The server's programs, installed if necessary. They need not be the ones that wrote the data."""
        may_use_wheels = accepts_wheels(self._directory.path, BROKER, has_data=self._root.exists())
        return choose_build(BROKER, may_use_wheels=may_use_wheels)

    def start(self) -> None:
        """Start the server, without its messages if it cannot load them. The sweeper sends them again (I5)."""
        save_origin(self._directory.path, BROKER, self.build)
        self._root.mkdir(mode=0o700, exist_ok=True)
        password = self._directory.get_password("broker")
        configuration = self._root / "valkey.conf"
        write_private(configuration, _CONFIGURATION.format(host=LOOPBACK, password=password))
        program = self.build.program
        self.port = self._directory.start_server(
            "broker",
            lambda port: [program, configuration, "--port", str(port)],
            ready="Ready to accept connections",
            repair=self._discard_all_but_mark,
            cwd=self._root,
        )

    def _discard_all_but_mark(self) -> None:
        """Replace the data with one command that sets the high-water mark.

        An external database has no other mark. It must be there before any process can connect, because a check
        that finds no mark accepts the database as it is.
        """
        command = ""
        if mark := self._find_last_mark():
            command = f"*3\r\n$3\r\nSET\r\n${len(MARK_KEY)}\r\n{MARK_KEY}\r\n${len(mark)}\r\n{mark}\r\n"
        # A server that has no appendonlydir creates one from this file.
        write_private(self._root / "appendonly.aof", command)
        shutil.rmtree(self._root / "appendonlydir", ignore_errors=True)
        sys.stderr.write("Emptied the broker, in case its data keeps it from starting. No export is lost.\n")

    def _find_last_mark(self) -> str | None:
        files = sorted(self._root.rglob("appendonly*.aof"), key=_get_load_order)
        for file in reversed(files):
            if marks := _STORED_MARK.findall(file.read_bytes().decode("ascii", errors="replace")):
                return str(marks[-1])
        return None

    def url(self) -> str:
        return f"redis://:{self._directory.get_password('broker')}@{LOOPBACK}:{self.port}/0"


def _get_load_order(file: Path) -> int:
    """Return 0 for a base file, and N for appendonly.aof.N.incr.aof, which holds later commands."""
    incremental = re.search(r"(\d+)\.incr\.aof$", file.name)
    return int(incremental[1]) if incremental else 0
