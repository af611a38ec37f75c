"""Starts processes that are surely stopped: each is recorded in a directory before its first instruction.

If the program that started them is killed, its next run finds them there and ends them.
"""

import contextlib
import json
import os
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO, Any, cast

import psutil

PROJECT = Path(__file__).resolve().parents[2]
SERVERS = frozenset({"postgres", "broker", "partner"})
"""These are stopped last, because the other processes use them."""

_LOOK_EVERY_SECONDS = 0.02
_GRACE_SECONDS = 20  # a worker ends its exports first, PostgreSQL writes its data out
_KILLED_SECONDS = 10  # SIGKILL takes effect at once, except during a slow write to disk
_COMMAND_SECONDS = 300  # the longest, `migrate`, takes seconds on an idle machine
_LINES_SHOWN = 8

# Runs a command once a line arrives on its input. If we die before we have recorded the process, the input ends and so
# does the process, without having run anything.
_GATE = ("/bin/sh", "-c", 'read -r line && exec "$@" </dev/null', "sh")


class DevstackError(Exception):
    """The servers cannot run; the message says why and what to do."""


class StopAsked(Exception):  # noqa: N818 - a request, not an error
    """SIGINT, SIGTERM or SIGHUP asked for the end."""


_stop_requested = threading.Event()


def handle_stop_signals() -> None:
    """Make the next `wait_until` raise Interrupted after a signal, so that it never interrupts half-done work."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: _stop_requested.set())


def wait_until(condition: Callable[[], bool], seconds: float) -> bool:
    """Return whether `condition` came true within `seconds`; raise Interrupted if a signal asked for the end."""
    deadline = time.monotonic() + seconds
    while not condition():
        if _stop_requested.is_set():
            raise StopAsked
        if time.monotonic() > deadline:
            return False
        time.sleep(_LOOK_EVERY_SECONDS)
    return True


def write_private(file: Path, text: str) -> None:
    """Replace `file` as a whole, readable by this account alone."""
    draft = file.with_name(f".{file.name}.new")
    draft.unlink(missing_ok=True)
    with os.fdopen(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w", encoding="utf-8") as stream:
        stream.write(text)
    draft.replace(file)


@dataclass(frozen=True)
class Process:
    """A process of this run, and the file with its output."""

    popen: subprocess.Popen[bytes]
    log: Path

    def is_running(self) -> bool:
        """Return whether it has not ended yet."""
        return self.popen.poll() is None

    def read_output(self) -> str:
        """Return what it has written so far."""
        return self.log.read_text(errors="replace")

    def read_last_lines(self) -> str:
        """Return the end of its output and where to find the rest, for an error message."""
        return "\n".join([f"(from {self.log})", *self.read_output().splitlines()[-_LINES_SHOWN:]])


@dataclass
class Processes:
    """The processes of one directory, to be used by whoever holds the lock on it."""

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
        """Start a command in a session of its own, with nothing but `environment`; `options` are Popen's."""
        log = self.directory / "logs" / f"{name}.log"
        log.parent.mkdir(mode=0o700, exist_ok=True)
        if log.exists():
            log.replace(log.with_suffix(".previous"))
        with log.open("wb") as output:
            popen = subprocess.Popen(
                [*_GATE, *map(str, command)],
                stdin=subprocess.PIPE,
                stdout=output,
                stderr=subprocess.STDOUT,
                env={"PATH": os.defpath, "LC_ALL": "C", **(environment or {})},
                start_new_session=True,
                **{"cwd": PROJECT, **options},
            )
        self._started[name] = Process(popen, log)
        with cast("IO[bytes]", popen.stdin) as gate:
            record = {"pid": popen.pid, "started": _get_start_time(psutil.Process(popen.pid)), "signal": stop_signal}
            self._get_record(name).parent.mkdir(mode=0o700, exist_ok=True)
            write_private(self._get_record(name), json.dumps(record))
            gate.write(b"go\n")
        return self._started[name]

    def run(self, name: str, command: Sequence[str | Path], **options: Any) -> str:
        """Run a command to its end and return its output; raise DevstackError if it fails."""
        process = self.start(name, command, **options)
        wait_until(lambda: not process.is_running(), _COMMAND_SECONDS)
        self.stop([name])
        if process.popen.returncode != 0:
            raise DevstackError(f"{name} failed: {process.read_last_lines()}")
        return process.read_output()

    def stop(self, names: Iterable[str], grace_seconds: float | None = None) -> None:
        """End these processes together, with all that they started: ask, wait, kill."""
        names = list(names)
        running = {name: found for name in names if (found := self._find(name))}
        for pid, stop_signal in running.values():
            _send(os.kill, pid, stop_signal)
        self._wait_for_end(running, grace_seconds or _GRACE_SECONDS)
        for pid, _ in running.values():
            _send(os.killpg, pid, signal.SIGKILL)
        self._wait_for_end(running, _KILLED_SECONDS)
        for name in names:
            if process := self._started.pop(name, None):
                process.popen.wait()
            self._get_record(name).unlink(missing_ok=True)

    def stop_all(self) -> None:
        """End everything that is recorded, by this run or one that was killed; the servers last."""
        names = {record.stem for record in self.directory.glob("processes/*.json")} | set(self._started)
        self.stop(names - SERVERS)
        self.stop(names & SERVERS)

    def refuse_ended(self) -> None:
        """Raise DevstackError if a process has ended that nobody stopped."""
        for name, process in self._started.items():
            if not process.is_running():
                raise DevstackError(f"{name} ended by itself: {process.read_last_lines()}")

    def _find(self, name: str) -> tuple[int, signal.Signals] | None:
        """Return pid and stop signal of a recorded process that still runs.

        The number may meanwhile be that of another process, which started at another time.
        """
        with contextlib.suppress(FileNotFoundError, psutil.NoSuchProcess):
            record = json.loads(self._get_record(name).read_text())
            process = psutil.Process(record["pid"])
            if process.status() != psutil.STATUS_ZOMBIE and _get_start_time(process) == record["started"]:
                return record["pid"], signal.Signals(record["signal"])
        return None

    def _wait_for_end(self, names: Iterable[str], seconds: float) -> None:
        """Wait, whatever signals arrive: a second Ctrl-C must not leave processes behind."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and any(self._find(name) for name in names):
            time.sleep(_LOOK_EVERY_SECONDS)

    def _get_record(self, name: str) -> Path:
        return self.directory / "processes" / f"{name}.json"


def _get_start_time(process: psutil.Process) -> float:
    """Return when a process started. On Linux in seconds since boot, because psutil's time moves with the clock."""
    since = psutil.boot_time() if psutil.LINUX else 0.0
    return round(float(process.create_time() - since), 2)


def _send(kill: Callable[[int, int], None], pid: int, number: signal.Signals) -> None:
    with contextlib.suppress(ProcessLookupError, PermissionError):
        kill(pid, number)
