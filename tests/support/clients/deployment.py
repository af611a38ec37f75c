"""A deployment to which everything happens: its processes die and freeze, its lines are cut, its clocks jump."""

from __future__ import annotations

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
from tests.support.machines.deployment import READY_SECONDS, Builder
from tests.support.machines.network import Machine, clocks_apart, one_machine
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
"""What the points begin with at which each process may end itself."""
LONGEST_FREEZE_SECONDS = 6.0
"""Longer than a lease, and than a client waits."""


class Deployment:
    """One process of each kind, and `lines`, through which they and their clients reach each other."""

    def __init__(self, builder: Builder, lines: dict[str, Relay], directory: Path, seed: int) -> None:
        self.lines = lines
        self._builder, self._directory = builder, directory
        self._random, self._crashes = random.Random(seed), random.Random(seed)  # noqa: S311 - faults, not secrets
        self._points = sorted(all_points())
        self.processes: dict[str, Process] = {}
        self._clock = clocks_apart(0)[1]
        del self._clock["FAKETIME"]  # each process has a file for it, so that its clock can jump
        self.go_on()

    def go_on(self) -> bool:
        """Start whatever does not run; most will end themselves at a failpoint, sooner or later."""
        for name, its_points in CRASH_POINTS.items():
            if name not in self.processes or not self.processes[name].is_running:
                its = {"FAKETIME_TIMESTAMP_FILE": str(self._directory / f"{name}.clock")}
                if points := [point for point in self._points if point.startswith(its_points)]:
                    # Not the first time: gunicorn's next worker would end itself as soon, and the next after it.
                    its["EXPORT_FAILPOINTS"] = f"{self._crashes.choice(points)}=kill:{self._crashes.randint(10, 200)}"
                machine = Machine(name, "127.0.0.1", ENVIRONMENT | self._clock | its)
                self.processes[name] = getattr(self._builder, name)(machine)
        self.lines["web"]._target = ("127.0.0.1", urlsplit(self._builder.addresses[-1]).port or 0)
        return True

    def strike(self) -> str:
        """Let one thing go wrong; return what."""
        name, line = self._random.choice(tuple(CRASH_POINTS)), self._random.choice(sorted(self.lines))
        match kind := self._random.choice(("kill", "end", "freeze", "cut", "cut", "flush", "shift")):
            case "cut":
                self.lines[line].cut()
                return f"cut {line}"
            case "flush":
                with redis.Redis.from_url(settings.CELERY_BROKER_URL) as broker:
                    broker.flushall()
                return "flush broker"
            case "shift":
                (self._directory / f"{name}.clock").write_text(f"{self._random.randint(-300, 300):+}s")
            case "freeze":
                self._signal(name, signal.SIGSTOP)
                time.sleep(self._random.uniform(0.1, LONGEST_FREEZE_SECONDS))  # itself what goes wrong
                self._signal(name, signal.SIGCONT)
            case _:
                self._signal(name, signal.SIGKILL if kind == "kill" else signal.SIGTERM)
        return f"{kind} {name}"

    def _signal(self, name: str, number: signal.Signals) -> None:
        """Send it to a process and all that it has forked, unless it has just ended by itself."""
        if self.processes[name].is_running:
            os.killpg(self.processes[name].pid, number)


@contextmanager
def deployed(stack: Stack, directory: Path, seed: int) -> Iterator[Deployment]:
    """Run everything until the block ends, with a relay in each line that can be cut."""
    ports = {"database": stack.postgres.port, "broker": stack.broker.port, "partner": stack.partner.port, "web": 0}
    with ExitStack() as undo, pytest.MonkeyPatch.context() as patch:
        lines = {name: undo.enter_context(Relay("127.0.0.1", port)) for name, port in ports.items()}
        for role in ("api", "worker", "dispatcher"):
            patch.setenv(URL_VARIABLE[role], through_relay(lines["database"], os.environ[URL_VARIABLE[role]]))
        builder = Builder(one_machine(), through_relay(lines["broker"], stack.broker.url()), directory)
        undo.callback(builder.end)
        running = Deployment(builder, lines, directory, seed)
        running.processes["web"].wait_for("Booting worker", READY_SECONDS)
        yield running
