"""A test deployment that injects random faults.

It kills and suspends processes, resets connections, simulates the loss of the broker, and makes clocks jump.
"""

import os
import random
import signal
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import redis
from django.conf import settings

from config.dev.stack import Stack
from config.env import URL_VARIABLE
from tests.support.faults.failpoint_list import all_points
from tests.support.faults.relay import Relay
from tests.support.machines.deployment import READY_SECONDS, Launcher
from tests.support.machines.network import Machine, one_machine, skewed_clocks
from tests.support.processes import Process, through_relay

TIMINGS = {"LEASE": 3, "RENEW": 1, "DRAIN": 2, "SWEEP_AFTER": 4, "SWEEP_EVERY": 1, "SESSION": 1_000_000}
ENVIRONMENT = {
    "SECRET_KEY": settings.SECRET_KEY,
    "EXPORT_SECOND_FACTOR": "false",
    "FAKETIME_CACHE_DURATION": "1",
    **{f"EXPORT_{name}_SECONDS": str(seconds) for name, seconds in TIMINGS.items()},
    **{f"EXPORT_API_{kind}_PER_MINUTE": "1000000" for kind in ("READS", "WRITES", "CANCELS")},
}
CRASH_POINTS = {
    "web": ("cancel.", "create.", "replace.", "terms."),
    "worker": ("authorize.", "build.", "claim.", "delivery.", "evidence.", "finished.", "recover."),
    "beat": (),
    "dispatcher": ("dispatch.",),
}
"""The failpoints at which a test may crash each process, given as name prefixes."""
MAX_FREEZE_SECONDS = 6.0
"""The longest time for which a test suspends a process.

This is longer than an export attempt's lease, and longer than the API client's timeout.
"""


class Deployment:
    """A test deployment with one application process of each type. All network traffic passes through `relays`."""

    def __init__(self, launcher: Launcher, relays: dict[str, Relay], directory: Path, seed: int) -> None:
        self.relays = relays
        self._launcher = launcher
        self._directory = directory
        self._random = random.Random(seed)  # noqa: S311 - not used for security
        self._crashes = random.Random(seed)  # noqa: S311 - not used for security
        self._points = sorted(all_points())
        self.processes: dict[str, Process] = {}
        self._clock = skewed_clocks(0)[1]
        del self._clock["FAKETIME"]  # Each process reads its offset from a file instead, so that the offset can change.
        self.restart_processes()

    def restart_processes(self) -> bool:
        """Start each process that is not running, and configure it to crash at a random failpoint.

        Always return True, so that a test can include this call in a condition that it polls.
        """
        for name, prefixes in CRASH_POINTS.items():
            if name not in self.processes or not self.processes[name].is_running:
                variables = {"FAKETIME_TIMESTAMP_FILE": str(self._directory / f"{name}.clock")}
                if points := [point for point in self._points if point.startswith(prefixes)]:
                    # Skip at least nine hits, or each new gunicorn worker would crash before serving a request.
                    variables["EXPORT_FAILPOINTS"] = (
                        f"{self._crashes.choice(points)}=kill:{self._crashes.randint(10, 200)}"
                    )
                machine = Machine(name, "127.0.0.1", ENVIRONMENT | self._clock | variables)
                self.processes[name] = getattr(self._launcher, name)(machine)
        self.relays["web"].redirect(urlsplit(self._launcher.addresses[-1]).port or 0)
        return True

    def inject_fault(self) -> str:
        """Inject one random fault, and return its description."""
        name = self._random.choice(tuple(CRASH_POINTS))
        relay = self._random.choice(sorted(self.relays))
        match kind := self._random.choice(("kill", "end", "freeze", "cut", "cut", "flush", "shift")):
            case "cut":
                self.relays[relay].cut()
                return f"cut {relay}"
            case "flush":
                with redis.Redis.from_url(settings.CELERY_BROKER_URL) as broker:
                    broker.flushall()
                return "flush broker"
            case "shift":
                (self._directory / f"{name}.clock").write_text(f"{self._random.randint(-300, 300):+}s")
            case "freeze":
                self._signal(name, signal.SIGSTOP)
                time.sleep(self._random.uniform(0.1, MAX_FREEZE_SECONDS))
                self._signal(name, signal.SIGCONT)
            case _:
                self._signal(name, signal.SIGKILL if kind == "kill" else signal.SIGTERM)
        return f"{kind} {name}"

    def _signal(self, name: str, number: signal.Signals) -> None:
        """Send a signal to a process and its children, unless the process has exited."""
        if self.processes[name].is_running:
            os.killpg(self.processes[name].pid, number)


@contextmanager
def run_deployment(stack: Stack, directory: Path, seed: int) -> Iterator[Deployment]:
    """Run a deployment for the duration of the block."""
    ports = {"database": stack.postgres.port, "broker": stack.broker.port, "partner": stack.partner.port, "web": 0}
    with ExitStack() as cleanup, pytest.MonkeyPatch.context() as patch:
        relays = {name: cleanup.enter_context(Relay("127.0.0.1", port)) for name, port in ports.items()}
        for role in ("api", "worker", "dispatcher"):
            patch.setenv(URL_VARIABLE[role], through_relay(relays["database"], os.environ[URL_VARIABLE[role]]))
        launcher = Launcher(one_machine(), through_relay(relays["broker"], stack.broker.url()), directory)
        cleanup.callback(launcher.kill_all)
        deployment = Deployment(launcher, relays, directory, seed)
        deployment.processes["web"].wait_for("Booting worker", READY_SECONDS)
        yield deployment
