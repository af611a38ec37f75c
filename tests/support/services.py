"""Starts the application's real processes for tests.

Each process is started separately and uses the test database.
"""

import os
import signal
import sys
from pathlib import Path

from config.processes import PROCESSES
from tests.support.processes import TIMINGS, WEB_COMMAND, Process, worker_environment

_CELERY = ("-m", "celery", "-A", "config", "--quiet")
_WORKER = (*_CELERY, "worker", "-c", "4", "--without-gossip", "--without-mingle")
_SERVICES = {
    "web": ("api", WEB_COMMAND, "Booting worker"),
    "worker": ("worker", _WORKER, "ready."),
    "export worker": ("worker", (*_WORKER, "-Q", "exports"), "ready."),
    "partners": ("acknowledger", _WORKER, "ready."),
    "bulk": ("api", _WORKER, "ready."),
    "beat": ("worker", (*_CELERY, "beat", "--pidfile="), "beat_started"),
    "dispatcher": ("dispatcher", ("manage.py", "dispatch_outbox"), ""),
}
"""Maps each service name to a tuple: (database role, command arguments, startup message).

The service logs the startup message when it is ready.
"""


class Services:
    """Starts application processes for a test, using the default timeouts and intervals unless overridden."""

    def __init__(self, broker_url: str, spool: Path) -> None:
        self._broker_url = broker_url
        self._spool = spool
        self._started: list[Process] = []

    def start(self, *names: str, **variables: str) -> Process:
        """Start the named services with extra environment variables, and wait until all are ready.

        Return the process of the first named service.
        """
        processes = {name: self._spawn(*_SERVICES[name][:2], variables) for name in names}
        for name, process in processes.items():
            process.wait_for(_SERVICES[name][2])
        return processes[names[0]]

    def start_shipped(self, *names: str, bind: str, **variables: str) -> None:
        """Start processes with the commands that an installation uses. The last one must be `web`, which is awaited."""
        for name in names:
            shipped = PROCESSES[name]
            process = self._spawn(shipped.roles[0], ("-m", *shipped.get_arguments(bind)), variables)
        process.wait_for(_SERVICES["web"][2])

    def manage(self, role: str, *arguments: str, **variables: str) -> tuple[int, str]:
        """Run a management command with extra environment variables, and return its exit status and output."""
        process = self._spawn(role, ("manage.py", *arguments), variables)
        return process.wait(60), process.read_output()

    def stop(self) -> None:
        """Kill all processes that this object started, and their child processes."""
        for process in self._started:
            if process.is_running:
                os.killpg(process.pid, signal.SIGKILL)
            process.kill()

    def _spawn(self, role: str, arguments: tuple[str, ...], variables: dict[str, str]) -> Process:
        environment = worker_environment(self._broker_url, self._spool, role)
        defaults = {name: value for name, value in environment.items() if name not in TIMINGS}
        log = self._spool.parent / f"{len(self._started)}-{role}.log"
        self._started.append(Process([sys.executable, *arguments], defaults | variables, log))
        return self._started[-1]
