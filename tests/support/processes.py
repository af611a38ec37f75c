"""Start the application's real processes against the test database, and capture their output."""

import os
import subprocess
import sys
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import urlsplit, urlunsplit

from django.db import connections

from config.env import URL_VARIABLE
from exports.support.program import BASE_DIR
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    import signal
    from collections.abc import Callable, Iterator, Mapping

    from tests.support.faults.relay import Relay

START_SECONDS = 60.0
"""The startup timeout. A process normally starts in two seconds, but takes much longer on a busy machine."""
END_SECONDS = 30.0

WEB_COMMAND = ("-m", "gunicorn", "config.asgi", "--config", "python:config.gunicorn_settings")
"""The arguments that start the web process as in production, except for `--bind`."""

TIMINGS = {
    "EXPORT_RENEW_SECONDS": "0.5",
    "EXPORT_STOP_POLL_SECONDS": "0.1",
    "EXPORT_DRAIN_SECONDS": "10",
    "EXPORT_RECOVER_EVERY_SECONDS": "0.5",
    "EXPORT_RESOLVE_AFTER_SECONDS": "5",
}
"""Shorter intervals for test processes. Leases keep their duration: a short one would expire on a busy machine."""


def worker_environment(broker_url: str, spool: Path, role: str = "worker", **extra: str) -> dict[str, str]:
    """Return the environment variables for a process that connects to the test database as `role`."""
    return {
        **os.environ,
        **TIMINGS,
        "DJANGO_SETTINGS_MODULE": "config.settings.local",
        "EXPORT_ROLE": role,
        **{variable: _in_test_database(os.environ[variable]) for variable in URL_VARIABLE.values()},
        "BROKER_URL": broker_url,
        "EXPORT_SPOOL_DIR": str(spool),
        "PYTHONUNBUFFERED": "1",
        **extra,
    }


def _in_test_database(url: str) -> str:
    return urlunsplit(urlsplit(url)._replace(path=f"/{connections['default'].settings_dict['NAME']}"))


def through_relay(relay: Relay, url: str) -> str:
    """Return the URL with its port replaced by the relay's port."""
    parts = urlsplit(url)
    return urlunsplit(parts._replace(netloc=parts.netloc.replace(f":{parts.port}", f":{relay.port}")))


class Process:
    """A child process in its own process group, with its output written to a log file."""

    def __init__(self, command: list[str], environment: Mapping[str, str], log: Path) -> None:
        self.log = log
        with log.open("ab") as output:
            self._child = subprocess.Popen(
                command,
                cwd=BASE_DIR,
                env=dict(environment),
                stdout=output,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )

    @property
    def pid(self) -> int:
        return self._child.pid

    @property
    def is_running(self) -> bool:
        return self._child.poll() is None

    def read_output(self) -> str:
        """Return the process's output so far."""
        return self.log.read_text(errors="replace")

    def wait_for(self, text: str, seconds: float = START_SECONDS) -> None:
        """Wait until the process's output contains `text`."""
        wait_until(lambda: text in self.read_output() or not self.is_running, seconds)
        assert text in self.read_output(), f"Exit code {self._child.returncode}. Output:\n{self.read_output()}"

    def until(self, condition: Callable[[], bool]) -> None:
        """Wait until `condition` returns True. On timeout, fail with the process's output."""
        try:
            wait_until(condition)
        except AssertionError as error:
            raise AssertionError(f"{error}; exit code: {self._child.poll()}. Output:\n{self.read_output()}") from None

    def send(self, number: signal.Signals) -> None:
        """Send a signal to the process."""
        self._child.send_signal(number)

    def wait(self, seconds: float = END_SECONDS) -> int:
        """Wait for the process to exit, and return its exit code (negative if killed by a signal)."""
        try:
            return self._child.wait(seconds)
        except subprocess.TimeoutExpired:
            raise AssertionError(f"Still running after {seconds} s. Output:\n{self.read_output()}") from None

    def kill(self) -> None:
        """Kill the process if it is still running."""
        if self.is_running:
            self._child.kill()
            self._child.wait()


@contextmanager
def running_worker(
    environment: Mapping[str, str], log: Path, *, app: str = "config", slots: int = 4, wait: bool = True
) -> Iterator[Process]:
    """Run a Celery worker on the exports queue until the `with` block ends.

    If `wait` is true, wait until the worker is ready before entering the block.
    """
    command = [sys.executable, "-m", "celery", "-A", app, "--quiet", "worker", "-Q", "exports", "-c", str(slots)]
    command += ["-n", f"{log.stem}@%h", "--without-gossip", "--without-mingle"]
    process = Process(command, environment, log)
    try:
        if wait:
            process.wait_for("ready.")
        yield process
    finally:
        process.kill()


@contextmanager
def running_dispatcher(environment: Mapping[str, str], log: Path) -> Iterator[Process]:
    """Run `manage.py dispatch_outbox` until the block ends."""
    process = Process([sys.executable, "manage.py", "dispatch_outbox"], environment, log)
    try:
        yield process
    finally:
        process.kill()


def is_stopped(pid: int) -> bool:
    """Return whether a process is suspended by SIGSTOP."""
    return Path(f"/proc/{pid}/stat").read_text(encoding="ascii").rsplit(")", 1)[1].split()[0] == "T"


def running_beat(environment: Mapping[str, str], log: Path) -> AbstractContextManager[Process]:
    """Run Celery beat during the block."""
    return _running_celery(environment, log, "beat", "--pidfile=", ready="beat_started")


def running_celery_worker(
    environment: Mapping[str, str], log: Path, *options: str, app: str = "config"
) -> AbstractContextManager[Process]:
    """Run a Celery worker during the `with` block.

    By default, the worker consumes from all the queues assigned to its role.
    """
    arguments = ("worker", "--without-gossip", "--without-mingle", *options)
    return _running_celery(environment, log, *arguments, ready="ready.", app=app)


@contextmanager
def _running_celery(
    environment: Mapping[str, str], log: Path, *arguments: str, ready: str, app: str = "config"
) -> Iterator[Process]:
    process = Process([sys.executable, "-m", "celery", "-A", app, "--quiet", *arguments], environment, log)
    try:
        process.wait_for(ready)
        yield process
    finally:
        process.kill()
