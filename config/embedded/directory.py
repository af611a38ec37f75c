"""The directory for the embedded servers. It stores their data, passwords, ports and process IDs."""

import contextlib
import fcntl
import json
import secrets
import shutil
import socket
import sys
import threading
import time
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from http.client import HTTPConnection
from pathlib import Path
from typing import Any, NamedTuple

from config.embedded.processes import DevstackError, Process, Processes, sleep_or_stop, wait_until, write_private
from config.local_installation import is_real_installation

LOOPBACK = "127.0.0.1"
SERVER_PORTS = range(23_000, 25_000)
"""Above the ports of common servers, and below those that a kernel assigns to connections and to `bind()` with 0."""

CONSOLE_PORTS = range(8000, 8100)
STATE_FILE = "passwords-and-ports.json"
_START_TIMEOUT_SECONDS = 120  # PostgreSQL may have to replay its WAL after a crash.
_MAX_START_ATTEMPTS = 3


def is_listening(port: int) -> bool:
    with socket.socket() as client:
        client.settimeout(1)
        return client.connect_ex((LOOPBACK, port)) == 0


def is_ready(host: str, port: int) -> bool:
    """Return whether the health check at `host:port` reports that all servers and processes are up.

    The `database_history` check is ignored. It fails until a user has reviewed a database restore or
    failover, and that review requires a running console. So are `spool` and `restarts`, which the console explains.
    """
    ignored = {"database_history", "spool", "restarts"}
    with (
        contextlib.suppress(OSError, ValueError),
        contextlib.closing(HTTPConnection(host, port, timeout=2)) as connection,
    ):
        connection.request("GET", "/healthz/ready")
        checks = json.load(connection.getresponse())["checks"]
        return all(result == "ok" for name, result in checks.items() if name not in ignored)
    return False


def find_free_port(count: int = 1) -> int:
    """Reserve `count` consecutive TCP ports until this process ends, and return the first.

    A port must stay free while its server starts or restarts. The kernel assigns none of `SERVER_PORTS`, and other
    callers, in any process, skip a port whose UDP counterpart is bound.
    """
    for first in secrets.SystemRandom().sample(SERVER_PORTS, len(SERVER_PORTS)):
        with contextlib.suppress(OSError, DevstackError):
            for port in range(first, first + count):
                _reserve(port)
            return first
    raise DevstackError(f"No port of {SERVER_PORTS} is free on {LOOPBACK}; stop a server on one of them.")


def find_console_port() -> int:
    """Reserve the first free port of `CONSOLE_PORTS`, as `find_free_port()` does, and return it."""
    for port in CONSOLE_PORTS:
        with contextlib.suppress(OSError, DevstackError):
            _reserve(port)
            return port
    raise DevstackError(f"No port of {CONSOLE_PORTS} is free on {LOOPBACK}; stop a server on one of them.")


def _reserve(port: int) -> None:
    """Bind a UDP port as a lock on the TCP port of that number. Raise an error if either is taken."""
    with socket.socket(type=socket.SOCK_DGRAM) as reservation:
        reservation.bind((LOOPBACK, port))
        listen_on_free_port([port]).close()
        reservation.detach()  # The descriptor stays open until this process ends.


def listen_on_free_port(ports: Iterable[int]) -> socket.socket:
    """Return a socket that listens on the first free port in `ports`.

    Pass the socket itself to the server. If only the port number were passed, another process could take the port
    first.
    """
    for port in ports:
        with contextlib.suppress(OSError):
            if not is_listening(port):  # some systems let two servers listen on one port
                return socket.create_server((LOOPBACK, port))
    raise DevstackError(f"No port of {ports} is free on {LOOPBACK}; stop a server on one of them.")


def read_state(path: Path) -> dict[str, Any]:
    """Return the passwords and ports that are stored in a data directory."""
    try:
        return dict(json.loads((path / STATE_FILE).read_text()))
    except FileNotFoundError, ValueError:  # A power failure can leave the file empty.
        return {}


class _Server(NamedTuple):
    """How to start a server again, on the port that it has."""

    start: Callable[[], Process]
    repair: Callable[[], None] | None


class StackDirectory:
    """The embedded servers' data directory, locked for exclusive use.

    Opening the directory stops any processes left by an earlier run.

    Raises:
        DevstackError: Another process holds the lock.
    """

    def __init__(self, path: Path) -> None:
        self.path = path.resolve()
        # Other users may traverse the directory, because PostgreSQL runs as `nobody` when root starts it.
        self.path.mkdir(mode=0o711, parents=True, exist_ok=True)
        self._lock = (self.path / "lock").open("w")
        try:
            # The kernel releases the lock even if this process is killed.
            fcntl.flock(self._lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            self._lock.close()
            message = f"{self.path} is in use by a running installation, demo or backup. Stop that first."
            raise DevstackError(message) from None
        self.env_file.unlink(missing_ok=True)
        self.processes = Processes(self.path)
        self.processes.stop_all()
        self._state_file = self.path / STATE_FILE
        self._state = read_state(self.path)
        self._state_lock = threading.Lock()
        self._servers: dict[str, _Server] = {}

    @property
    def env_file(self) -> Path:
        """The path of the file that contains the connection settings for the embedded servers.

        The file is deleted at startup, and written again once the servers are ready.
        """
        return self.path / "env"

    def get_password(self, name: str, make: Callable[[], str] = secrets.token_hex) -> str:
        """Return a named secret, generating and storing it on first use."""
        if name not in self._state:
            self._save(name, make())
        return str(self._state[name])

    def get_earlier_port(self, server: str) -> int | None:
        return self._state.get(f"{server} port")

    def choose_port(self, server: str, *, may_reuse: bool = True) -> int:
        """Return the port that a server had before, if it is free. Otherwise, choose and store another."""
        port = self.get_earlier_port(server)
        if port is None or not may_reuse or is_listening(port):
            port = find_free_port()
            self._save(f"{server} port", port)
        return port

    def start_server(
        self,
        name: str,
        command: Callable[[int], Sequence[str | Path]],
        ready: str,
        repair: Callable[[], None] | None = None,
        **options: Any,
    ) -> int:
        """Start a server, preferably on its previous port, and return the port.

        If the server fails to start, try again on another port. This can happen if another program has taken
        the port, or if the sessions of a crashed PostgreSQL server have not yet exited.

        Args:
            command: A function that takes a port and returns the command line.
            ready: Text that the server prints once it accepts connections.
            repair: A last resort, which is called once if the server keeps failing to start or to restart.

        Raises:
            DevstackError: Every attempt failed.
        """
        try:
            port = self._start_on_any_port(name, command, ready, options)
        except DevstackError:
            if repair is None:
                raise
            repair()
            port = self._start_on_any_port(name, command, ready, options)
        self._servers[name] = _Server(partial(self._try_server, name, command(port), ready, options), repair)
        return port

    def _start_on_any_port(
        self, name: str, command: Callable[[int], Sequence[str | Path]], ready: str, options: dict[str, Any]
    ) -> int:
        for attempt in range(_MAX_START_ATTEMPTS):
            port = self.choose_port(name, may_reuse=attempt == 0)
            process = self._try_server(name, command(port), ready, options)
            if process.is_running():
                return port
            time.sleep(1)
        raise DevstackError(f"{name} did not start: {process.read_last_lines()}")

    def restart_exited_servers(self, report: Callable[[str], None]) -> None:
        """Call `restart_server()` for each server that has exited."""
        for name in self._servers:
            if process := self.processes.find_exited(name):
                report(f"{name} exited unexpectedly, and is being restarted: {process.read_last_lines()}")
                sleep_or_stop(1)
                self.restart_server(name)
                report(f"Restarted {name}")

    def restart_server(self, name: str) -> None:
        """Start a server that no longer runs, on the same port, because the running processes know only that one.

        Raises:
            DevstackError: The server could not be started for two minutes.
        """
        server = self._servers[name]
        deadline = time.monotonic() + _START_TIMEOUT_SECONDS
        failures = 0
        # PostgreSQL refuses to start until the sessions of a dead server have exited.
        while not (process := server.start()).is_running():
            if time.monotonic() > deadline:
                raise DevstackError(f"{name} did not start again: {process.read_last_lines()}")
            failures += 1
            if server.repair and failures == _MAX_START_ATTEMPTS:
                server.repair()
            sleep_or_stop(1)

    def _try_server(self, name: str, command: Sequence[str | Path], ready: str, options: dict[str, Any]) -> Process:
        """Start a server, and return its process, which is either ready or has exited."""
        process = self.processes.start(name, command, **options)
        wait_until(lambda: ready in process.read_output() or not process.is_running(), _START_TIMEOUT_SECONDS)
        if not process.is_running() or ready not in process.read_output():
            self.processes.stop([name])
        return process

    def close(self) -> None:
        self.processes.stop_all()
        self._lock.close()

    def remove(self) -> None:
        """Stop all processes of the development stack, and delete its data directory."""
        self.processes.stop_all()
        self.remove_folder("postgres")
        shutil.rmtree(self.path, ignore_errors=True)  # Another run may be starting in the same directory.
        self._lock.close()

    def remove_folder(self, name: str) -> None:
        """Delete the folder of a stopped server, if it exists. PostgreSQL's can be a link to another place."""
        folder = self.path / name
        shutil.rmtree(folder.resolve(), ignore_errors=True)
        if folder.is_symlink():
            folder.unlink()

    def _save(self, name: str, value: str | int) -> None:
        with self._state_lock:
            self._state[name] = value
            write_private(self._state_file, json.dumps(self._state, indent=1))


def main() -> None:
    """Delete the data directory of a development stack, for `make clean`.

    Refuse to delete a real installation or an unrelated directory.
    """
    path = Path(sys.argv[1])
    if is_real_installation(path):
        sys.exit(f"{path} holds a real installation; nothing was deleted.")
    if not (path / STATE_FILE).exists():
        sys.exit(f"{path} is not the directory of a devstack; nothing was deleted.")
    StackDirectory(path).remove()


if __name__ == "__main__":
    main()
