"""Runs the embedded servers in a separate process that tests can signal and kill.

`python -m tests.support.servers.stack_process DIR` starts the servers without creating roles or tables.
"""

import contextlib
import json
import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import psutil

from config.dev.stack import Stack
from config.embedded.builds import SOURCE_VARIABLE
from config.embedded.processes import DevstackError, ShutdownRequestedError, can_run, handle_stop_signals
from exports.support.program import BASE_DIR

SERVERS = ("-m", "tests.support.servers.stack_process")
READY_SECONDS = 180  # a start takes seconds; the machine may be very busy
STOP_SECONDS = 60
SAME_SERVERS = {SOURCE_VARIABLE: os.environ.get(SOURCE_VARIABLE, "")}
"""Makes a child process take its servers from the same source as the test run."""


class RunningCommand:
    """A Python child process that runs with a minimal environment. Its output is captured."""

    def __init__(self, *command: str | Path, account: dict[str, Any] | None = None, project: Path = BASE_DIR) -> None:
        python = [*_get_account_prefix(account), sys.executable]
        environment = {"PATH": os.defpath, "PYTHONDONTWRITEBYTECODE": "1", "PYTHONUNBUFFERED": "1"}
        self.process = subprocess.Popen(
            [*python, *command],
            cwd=project,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env=environment | SAME_SERVERS,
        )
        self.output = ""

    def read_until(self, line: str) -> None:
        """Wait until the process prints `line`."""
        assert self.process.stdout is not None
        for printed in self.process.stdout:
            self.output += printed.decode()
            if printed.decode().strip() == line:
                return
        raise AssertionError(f"it ended with {self.wait()} and printed:\n{self.output}")

    def stop(self, number: signal.Signals = signal.SIGTERM) -> int:
        """Send a signal; return the exit code."""
        self.process.send_signal(number)
        return self.wait()

    def wait(self) -> int:
        """Wait for the process to exit and return its exit code."""
        rest, _ = self.process.communicate(timeout=READY_SECONDS)
        self.output += rest.decode()
        return self.process.returncode


@contextlib.contextmanager
def run_stack(directory: Path, account: dict[str, Any] | None = None) -> Iterator[RunningCommand]:
    """Run the embedded servers in a child process during the block. Their state is stored in `directory`."""
    run = RunningCommand(*SERVERS, directory, account=account)
    try:
        run.read_until("ready")
        yield run
    finally:
        if run.process.poll() is None:
            run.stop()


def find_processes(directory: Path) -> list[psutil.Process]:
    """Return the processes whose command line or working directory contains the path `directory`."""
    places = [str(directory), str((directory / "postgres").resolve())]
    found = []
    for process in psutil.process_iter(["cmdline", "cwd"]):
        words = [*(process.info["cmdline"] or []), process.info["cwd"] or ""]
        if any(place in word for place in places for word in words) and process.pid != os.getpid():
            found.append(process)
    return found


def get_database_url(directory: Path) -> str:
    """Return the superuser's URL for the embedded PostgreSQL server in the given directory."""
    kept = json.loads((directory / "passwords-and-ports.json").read_text())
    return f"postgresql://postgres:{kept['postgres']}@127.0.0.1:{kept['postgres port']}/postgres"


def _get_account_prefix(account: dict[str, Any] | None) -> list[str]:
    """Return a command prefix that runs a program as the operating system user `account`.

    If that user cannot access the Python installation, the prefix also grants the Linux capability to
    read all files.
    """
    if account is None:
        return []
    command = [shutil.which("setpriv") or "", f"--reuid={account['user']}", f"--regid={account['group']}"]
    command.append("--clear-groups")
    if not can_run([sys.executable, "-c", ""], account):
        command += ["--inh-caps=+dac_read_search", "--ambient-caps=+dac_read_search"]
    return command


def main() -> None:
    """Start the embedded servers, print `ready`, and keep running until the process receives a signal."""
    handle_stop_signals()
    try:
        with Stack(Path(sys.argv[1])) as stack:
            stack.partner.add_account("partner")
            print("ready", flush=True)  # noqa: T201 - the test reads it
            stack.serve()
    except ShutdownRequestedError:
        return
    except (DevstackError, OSError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
