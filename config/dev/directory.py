"""The directory of a stack: locked by one run at a time, with its passwords, ports and processes."""

import contextlib
import fcntl
import json
import secrets
import shutil
import socket
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

from config.dev.processes import DevstackError, Processes, wait_until, write_private

LOOPBACK = "127.0.0.1"
STANDARD_PORTS = frozenset({22, 2022, 2222, 5432, 5433, 5671, 5672, 6379, 6380, 8000, 8080, 8443})
"""Ports that people expect other servers on."""

CONSOLE_PORTS = range(8000, 8100)
SETTINGS_FILE = "settings.env"
"""Exists only in the directory of `make run`, whose data must never be deleted or mixed with sample data."""

_KEPT = "passwords-and-ports.json"
_START_SECONDS = 120  # each starts within a second; PostgreSQL may have to replay its log after a crash
_STARTS = 3


def is_listening(port: int) -> bool:
    """Return whether a server accepts connections on this port of loopback."""
    with socket.socket() as client:
        client.settimeout(1)  # loopback answers or refuses at once
        return client.connect_ex((LOOPBACK, port)) == 0


def is_ready(host: str, port: int) -> bool:
    """Return whether the web process at this address reports that all servers and processes are up.

    A database rewind is ignored, because its review needs the installation to start.
    """
    with (
        contextlib.suppress(OSError, ValueError),
        contextlib.closing(HTTPConnection(host, port, timeout=2)) as connection,
    ):
        connection.request("GET", "/healthz/ready")
        checks = json.load(connection.getresponse())["checks"]
        return all(result == "ok" for name, result in checks.items() if name != "database_history")
    return False


def find_free_port() -> int:
    """Return a port that nobody uses now and that is not a standard one."""
    while True:
        with socket.create_server((LOOPBACK, 0)) as server:
            port: int = server.getsockname()[1]
        if port not in STANDARD_PORTS:
            return port


def listen_on_free_port(ports: Iterable[int]) -> socket.socket:
    """Return a listening socket on the first free port, for a server to inherit: nobody else can take it."""
    for port in ports:
        with contextlib.suppress(OSError):
            if not is_listening(port):  # some systems let two servers listen on one port
                return socket.create_server((LOOPBACK, port))
    raise DevstackError(f"No port of {ports} is free on {LOOPBACK}; stop a server on one of them.")


class StackDirectory:
    """A locked directory in which nothing runs yet. Raises DevstackError if another run holds it."""

    def __init__(self, path: Path) -> None:
        self.path = path.resolve()
        # Others may pass through, because root's PostgreSQL runs as `nobody`; all files and folders in it are closed.
        self.path.mkdir(mode=0o711, parents=True, exist_ok=True)
        self._lock = (self.path / "lock").open("w")
        try:
            # The kernel ends the lock with this process, however that ends.
            fcntl.flock(self._lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            self._lock.close()
            message = f"{self.path} is in use by another devstack; stop that one or choose another directory."
            raise DevstackError(message) from None
        self.env_file.unlink(missing_ok=True)
        self.processes = Processes(self.path)
        self.processes.stop_all()
        self._kept_file = self.path / _KEPT
        self._kept: dict[str, Any] = json.loads(self._kept_file.read_text()) if self._kept_file.exists() else {}

    @property
    def env_file(self) -> Path:
        """The file that tells processes how to reach the servers; a new start deletes it until they can be reached."""
        return self.path / "env"

    def get_password(self, name: str, make: Callable[[], str] = secrets.token_hex) -> str:
        """Return the secret of this name, made at the first call and kept with the directory."""
        if name not in self._kept:
            self._keep(name, make())
        return str(self._kept[name])

    def start_server(
        self, name: str, command: Callable[[int], Sequence[str | Path]], ready: str, **options: Any
    ) -> int:
        """Start a server on the port it had last time or on a free one; return the port when its output says `ready`.

        Tries again on another port: somebody may have taken it in between, and after a crash of PostgreSQL its sessions
        need a moment to end.
        """
        port = self._kept.get(f"{name} port")
        for _ in range(_STARTS):
            if port is None or is_listening(port):
                port = find_free_port()
                self._keep(f"{name} port", port)
            process = self.processes.start(name, command(port), **options)
            wait_until(lambda: ready in process.read_output() or not process.is_running(), _START_SECONDS)  # noqa: B023 - called at once
            if process.is_running() and ready in process.read_output():
                return port
            self.processes.stop([name])
            port = None
            time.sleep(1)
        raise DevstackError(f"{name} did not start: {process.read_last_lines()}")

    def close(self) -> None:
        """Stop every process and let others use the directory."""
        self.processes.stop_all()
        self._lock.close()

    def remove(self) -> None:
        """Stop every process and delete the directory."""
        self.processes.stop_all()
        database = self.path / "postgres"
        if database.is_symlink():
            shutil.rmtree(database.resolve(), ignore_errors=True)
        shutil.rmtree(self.path, ignore_errors=True)  # somebody may just be starting anew in it
        self._lock.close()

    def _keep(self, name: str, value: str | int) -> None:
        self._kept[name] = value
        write_private(self._kept_file, json.dumps(self._kept, indent=1))


def main() -> None:
    """Delete a directory for `make clean`, but none that is not a stack's."""
    path = Path(sys.argv[1])
    if (path / SETTINGS_FILE).exists():
        sys.exit(f"{path} holds a real installation; nothing was deleted.")
    if not (path / _KEPT).exists():
        sys.exit(f"{path} is not the directory of a devstack; nothing was deleted.")
    StackDirectory(path).remove()


if __name__ == "__main__":
    main()
