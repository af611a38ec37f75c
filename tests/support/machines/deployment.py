"""A test deployment on three machines.

It runs three workers, two Celery beat schedulers, two dispatchers and two web processes.
"""

import sys
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING
from urllib.parse import urlsplit, urlunsplit

from config.embedded.directory import find_free_port
from tests.support.processes import WEB_COMMAND, Process, worker_environment

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from tests.support.machines.network import Machine, Network

READY_SECONDS = 180.0
"""The startup timeout. It is long because nine processes start at once."""
DEFAULT_VARIABLES = {
    "EXPORT_API_WRITES_PER_MINUTE": "1000000",
    "EXPORT_LEASE_SECONDS": "6",
    "EXPORT_RENEW_SECONDS": "2",
    "EXPORT_RESOLVE_AFTER_SECONDS": "10",
    "EXPORT_SWEEP_AFTER_SECONDS": "30",
    "EXPORT_SWEEP_EVERY_SECONDS": "5",
}


@dataclass(frozen=True)
class Deployment:
    """The running processes, and the base URLs of the web processes."""

    web: tuple[str, ...]
    workers: tuple[Process, ...]
    processes: tuple[Process, ...]

    def check_processes(self) -> bool:
        """Assert that all processes are still running.

        Return True, so that the call can be part of a `wait_until()` condition.
        """
        for process in self.processes:
            assert process.is_running, f"{process.log.name} exited. Output:\n{process.read_output()[-4000:]}"
        return True


@contextmanager
def run_deployment(network: Network, broker_url: str, directory: Path) -> Iterator[Deployment]:
    """Start all processes, wait until they are ready, and kill them when the block exits."""
    launcher = Launcher(network, broker_url, directory)
    with ExitStack() as cleanup:
        cleanup.callback(launcher.kill_all)
        workers = tuple(launcher.worker(machine) for machine in network.machines)
        for machine in network.machines[:2]:
            launcher.web(machine)
            launcher.beat(machine)
            launcher.dispatcher(machine)
        for process, ready_text in launcher.started:
            process.wait_for(ready_text, READY_SECONDS)
        yield Deployment(tuple(launcher.addresses), workers, tuple(process for process, _ in launcher.started))


class Launcher:
    """Starts application processes on simulated machines. A machine's environment variables override the defaults."""

    def __init__(self, network: Network, broker_url: str, directory: Path) -> None:
        self._network = network
        self._broker = broker_url
        self._directory = directory
        self.started: list[tuple[Process, str]] = []
        self.addresses: list[str] = []

    def kill_all(self) -> None:
        """Kill all started processes."""
        for process, _ in self.started:
            process.kill()

    def worker(self, machine: Machine) -> Process:
        options = ("worker", "-Q", "exports,maintenance", "-c", "4", "-n", f"{machine.name}@tests")
        return self._start(machine, "worker", "worker", (*_CELERY, *options), "ready.")

    def beat(self, machine: Machine) -> Process:
        return self._start(machine, "beat", "worker", (*_CELERY, "beat", "--pidfile="), "beat_started")

    def dispatcher(self, machine: Machine) -> Process:
        options = {"EXPORT_METRICS_PORT": "0"}
        return self._start(machine, "dispatcher", "dispatcher", ("manage.py", "dispatch_outbox"), "", **options)

    def web(self, machine: Machine) -> Process:
        port = find_free_port()
        self.addresses.append(f"http://{machine.address}:{port}")
        command = (*WEB_COMMAND, "--bind", f"{machine.address}:{port}", "--graceful-timeout", "5")
        hosts = {"ALLOWED_HOSTS": machine.address, "EXPORT_SECOND_FACTOR": "true"}
        return self._start(machine, "web", "api", command, "Booting worker", **hosts)

    def _start(
        self, machine: Machine, name: str, role: str, command: tuple[str, ...], ready: str, **options: str
    ) -> Process:
        spool = self._directory / f"spool-{machine.name}"
        spool.mkdir(mode=0o700, exist_ok=True)
        variables = DEFAULT_VARIABLES | {"EXPORT_ALLOWED_NETWORKS": "10.213.0.0/16"} | options | machine.environment
        environment = worker_environment(self._to_network_url(self._broker), spool, role, **variables)
        variable = f"{role.upper()}_DATABASE_URL"
        environment[variable] = self._to_network_url(environment[variable])
        log = self._directory / f"{name}-{machine.name}.log"
        process = Process([*machine.command_prefix, sys.executable, *command], environment, log)
        self.started.append((process, ready))
        return process

    def _to_network_url(self, url: str) -> str:
        """Replace 127.0.0.1 in a URL with an address that the simulated machines can reach."""
        parts = urlsplit(url)
        return urlunsplit(parts._replace(netloc=parts.netloc.replace("127.0.0.1", self._network.servers)))


_CELERY = ("-m", "celery", "-A", "tests.support.machines.app", "--quiet")
