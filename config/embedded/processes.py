"""Starts and stops child processes.

Each child is recorded on disk before it runs. If the parent is killed, its orphaned children are
stopped at the next startup.
"""

import contextlib
import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO, Any, NamedTuple, cast

import psutil

from exports.errors import ExportError
from exports.support.program import WORK_DIR

SERVERS = frozenset({"postgres", "broker", "partner"})
"""The processes that are stopped last, because all others depend on them."""
MAX_LOG_BYTES = 10 * 2**20
MAX_OLD_LOGS = 5

_POLL_SECONDS = 0.02
_GRACE_SECONDS = 20  # Allows a worker to drain and PostgreSQL to checkpoint.
_KILL_TIMEOUT_SECONDS = 10  # SIGKILL takes effect at once, except during a slow write to disk
_COMMAND_TIMEOUT_SECONDS = 300
_PROBE_TIMEOUT_SECONDS = 20
_MAX_SHOWN_LINES = 8

# Delays the command until a line arrives on stdin. If the parent dies before recording the process, stdin closes and
# the command never runs.
_GATE = ("/bin/sh", "-c", 'read -r line && exec "$@" </dev/null', "sh")


class DevstackError(ExportError):
    """The embedded servers cannot run. The message gives the reason and the remedy."""


class ShutdownRequestedError(Exception):
    """The process received SIGINT, SIGTERM or SIGHUP."""


# Not an Event: if a second signal interrupted the first one's handler, it could wait forever for the Event's lock.
_stop_signals: list[int] = []


def handle_stop_signals() -> None:
    """Install signal handlers that only record a request to stop.

    The next call to `wait_until()` acts on the request. A signal therefore never interrupts an operation.
    """
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _frame: _stop_signals.append(received))


def wait_until(condition: Callable[[], bool], seconds: float) -> bool:
    """Poll `condition` and return whether it became true within `seconds`.

    Raises:
        ShutdownRequestedError: A stop signal was received.
    """
    deadline = time.monotonic() + seconds
    while not condition():
        if _stop_signals:
            raise ShutdownRequestedError
        if time.monotonic() > deadline:
            return False
        time.sleep(_POLL_SECONDS)
    return True


def sleep_or_stop(seconds: float) -> None:
    """Sleep for `seconds`, or raise ShutdownRequestedError as soon as a stop signal is received."""
    wait_until(lambda: False, seconds)


def can_run(command: Sequence[str | Path], account: Mapping[str, Any]) -> bool:
    """Return whether a command succeeds when the system user `account` runs it.

    The command is actually run, because a check of file permissions would overlook ACLs and mount options.
    """
    try:
        subprocess.run(command, cwd="/", timeout=_PROBE_TIMEOUT_SECONDS, check=True, capture_output=True, **account)
    except OSError, subprocess.SubprocessError:
        return False
    return True


def can_enter(directory: Path, account: Mapping[str, Any]) -> bool:
    return can_run(["/bin/sh", "-c", 'cd "$0"', directory], account)


def write_private(file: Path, text: str) -> None:
    """Atomically write a file that only the current user can read."""
    temporary = file.with_name(f".{file.name}.new")
    temporary.unlink(missing_ok=True)
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(descriptor, "w", encoding="utf-8") as stream:
        stream.write(text)
    temporary.replace(file)


class _RunningProcess(NamedTuple):
    pid: int
    stop_signal: signal.Signals


class FileIdentity(NamedTuple):
    """What differs once a file has been replaced. The ctime would also differ after a `chmod` or a new hard link."""

    inode: int
    mtime: float


def identify_file(file: Path) -> FileIdentity | None:
    """Return the identity of a file, or of a symbolic link's target. Return None if there is none."""
    try:
        status = file.stat()
    except OSError:
        return None
    return FileIdentity(status.st_ino, status.st_mtime)


@dataclass(frozen=True)
class Process:
    popen: subprocess.Popen[bytes]
    log: Path
    program: Path
    program_identity: FileIdentity | None
    """The file that was at `program` when the process started."""

    def is_running(self) -> bool:
        return self.popen.poll() is None

    def read_output(self) -> str:
        return self.log.read_text(errors="replace")

    def read_last_lines(self) -> str:
        return "\n".join([f"(from {self.log})", *self.read_output().splitlines()[-_MAX_SHOWN_LINES:]])


@dataclass
class Processes:
    """Manages the child processes of a development stack. The caller must hold the lock on the stack's directory."""

    directory: Path
    _started: dict[str, Process] = field(default_factory=dict)

    def start(
        self,
        name: str,
        command: Sequence[str | Path],
        environment: Mapping[str, str] | None = None,
        stop_signal: signal.Signals = signal.SIGTERM,
        **options: Any,
    ) -> Process:
        """Start a command as a child process in a new POSIX session.

        The child process does not inherit environment variables. `options` are passed to Popen.
        """
        log = self.directory / "logs" / f"{name}.log"
        log.parent.mkdir(mode=0o700, exist_ok=True)
        if log.exists():
            _keep_old_log(log, log)
        with log.open("ab") as output:  # Appending lets `rotate_logs()` empty the file under the process.
            popen = subprocess.Popen(
                [*_GATE, *map(str, command)],
                stdin=subprocess.PIPE,
                stdout=output,
                stderr=subprocess.STDOUT,
                env={"PATH": os.defpath, "LC_ALL": "C", **(environment or {})},
                start_new_session=True,
                **{"cwd": WORK_DIR, **options},
            )
        program = Path(command[0])
        self._started[name] = Process(popen, log, program, identify_file(program))

        # The command waits at the gate until its record is written.
        with cast("IO[bytes]", popen.stdin) as gate:
            started = _get_start_time(psutil.Process(popen.pid))
            record = {"pid": popen.pid, "started": started, "signal": stop_signal, "inode": self._get_inode()}
            self._get_record(name).parent.mkdir(mode=0o700, exist_ok=True)
            write_private(self._get_record(name), json.dumps(record))
            gate.write(b"go\n")
        return self._started[name]

    def run(
        self, name: str, command: Sequence[str | Path], timeout_seconds: float | None = None, **options: Any
    ) -> str:
        """Run a command and return its output. Raise DevstackError if it fails."""
        process = self.start(name, command, **options)
        has_exited = wait_until(lambda: not process.is_running(), timeout_seconds or _COMMAND_TIMEOUT_SECONDS)
        self.stop([name])
        if not has_exited:
            raise DevstackError(f"{name} took too long, and was stopped: {process.read_last_lines()}")
        if process.popen.returncode != 0:
            raise DevstackError(f"{name} failed: {process.read_last_lines()}")
        return process.read_output()

    def stop(self, names: Iterable[str], grace_seconds: float | None = None) -> None:
        """Ask the named processes to stop, and kill whatever is left after `grace_seconds`."""
        names = list(names)
        running = {}
        for name in names:
            if found := self._find(name):
                running[name] = found
                _send(os.kill, found.pid, found.stop_signal)
        self._wait_for_exit(running, grace_seconds or _GRACE_SECONDS)

        # Even a process that has exited may have left children in its group.
        for found in running.values():
            _send(os.killpg, found.pid, signal.SIGKILL)
        self._wait_for_exit(running, _KILL_TIMEOUT_SECONDS)

        for name in names:
            if process := self._started.pop(name, None):
                process.popen.wait()
            self._get_record(name).unlink(missing_ok=True)

    def stop_all(self) -> None:
        """Stop all devstack processes, including orphans from an earlier run. Servers are stopped last."""
        names = {record.stem for record in self.directory.glob("processes/*.json")} | set(self._started)
        self.stop(names - SERVERS)
        self.stop(names & SERVERS)

    def raise_if_exited(self) -> None:
        for name, process in self._started.items():
            if not process.is_running():
                raise DevstackError(f"{name} exited unexpectedly: {process.read_last_lines()}")

    def get(self, name: str) -> Process:
        """Return a process that was started and has not been stopped. It may have exited."""
        return self._started[name]

    def find_exited(self, name: str) -> Process | None:
        """Return the process called `name` if it has exited without being stopped."""
        process = self._started.get(name)
        if process is None or process.is_running():
            return None
        return process

    def rotate_logs(self) -> None:
        """Move the content of each log that exceeds `MAX_LOG_BYTES` to an old log.

        The processes keep their logs open, so a log is copied and emptied, as by logrotate's `copytruncate`.
        """
        for process in self._started.values():
            with contextlib.suppress(OSError):  # A full disk or a deleted log must not stop the installation.
                if process.log.stat().st_size > MAX_LOG_BYTES:
                    copy = process.log.with_suffix(".copy")
                    with process.log.open("r+b") as source, copy.open("wb") as target:
                        shutil.copyfileobj(source, target)
                        source.truncate(0)
                    _keep_old_log(copy, process.log)

    def _find(self, name: str) -> _RunningProcess | None:
        """Return the PID and stop signal of the process that was started as `name`, or None if it has exited.

        The process's start time is checked too, because its PID may since have been reused. So is the
        directory's inode, because a copy of the directory has the records of the original's processes.
        """
        # A power failure can leave the record empty.
        with contextlib.suppress(FileNotFoundError, json.JSONDecodeError, psutil.NoSuchProcess):
            record = json.loads(self._get_record(name).read_text())
            process = psutil.Process(record["pid"])
            is_same_process = _get_start_time(process) == record["started"]
            is_same_directory = self._get_inode() == record.get("inode")
            if is_same_process and is_same_directory and process.status() != psutil.STATUS_ZOMBIE:
                return _RunningProcess(record["pid"], signal.Signals(record["signal"]))
        return None

    def _wait_for_exit(self, names: Iterable[str], seconds: float) -> None:
        """Wait up to `seconds` for the named processes to exit.

        The wait continues even after a second Ctrl-C or another stop signal, so that no child processes
        are left running.
        """
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and any(self._find(name) for name in names):
            time.sleep(_POLL_SECONDS)

    def _get_record(self, name: str) -> Path:
        return self.directory / "processes" / f"{name}.json"

    def _get_inode(self) -> int:
        return self.directory.stat().st_ino


def _keep_old_log(file: Path, log: Path) -> None:
    """Rename `file` to `<log>.1`, after renumbering the older logs. The oldest one is dropped."""
    for number in range(MAX_OLD_LOGS - 1, 0, -1):
        with contextlib.suppress(FileNotFoundError):
            Path(f"{log}.{number}").replace(f"{log}.{number + 1}")
    file.replace(f"{log}.1")


def _get_start_time(process: psutil.Process) -> float:
    """Return the time at which a process started, in seconds.

    On Linux, the value is measured from boot, so clock changes do not affect it.
    """
    started_at = float(process.create_time())
    if psutil.LINUX:
        started_at -= psutil.boot_time()
    return round(started_at, 2)


def _send(kill: Callable[[int, int], None], pid: int, number: signal.Signals) -> None:
    with contextlib.suppress(ProcessLookupError, PermissionError):
        kill(pid, number)
