"""Reads how much CPU time the application and its servers have used."""

from contextlib import suppress
from dataclasses import dataclass

import psutil
import redis

from tests.bench.bench import Bench


@dataclass(frozen=True, slots=True)
class CpuSeconds:
    application: float
    database: float
    broker: float

    @property
    def total(self) -> float:
        return self.application + self.database + self.broker


def read_cpu(bench: Bench, application: psutil.Process) -> CpuSeconds:
    with redis.Redis.from_url(bench.values["BROKER_URL"]) as broker:
        info = broker.info()
    return CpuSeconds(
        _get_cpu_seconds(application),
        _get_cpu_seconds(find_postmaster(bench)),
        info["used_cpu_sys"] + info["used_cpu_user"],
    )


def find_postmaster(bench: Bench) -> psutil.Process:
    with bench.session() as admin:
        return psutil.Process(psutil.Process(admin.info.backend_pid).ppid())


def list_family(root: psutil.Process) -> list[psutil.Process]:
    return [root, *root.children(recursive=True)]


def _get_cpu_seconds(root: psutil.Process) -> float:
    """Return the CPU time of a process and its descendants, including those that have exited."""
    total = 0.0
    for process in list_family(root):
        with suppress(psutil.NoSuchProcess):
            times = process.cpu_times()
            total += times.user + times.system + times.children_user + times.children_system
    return total
