"""Which processes and queues are alive: a row for each, stamped by the database's clock.

A worker stamps itself and the queues it took a task from. Beat sends each queue a task that does nothing, so that one
always comes: a consumer that lost its place at the broker takes none, though its process is alive.
"""

import os
import secrets
import socket
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cache

from django.db import connection

from exports import metrics
from exports.models import ProcessHeartbeat
from exports.models.base import ClockTimestamp
from exports.queue.broker import BEAT, find_served

EVERY_SECONDS = 5.0
"""A write this small costs nothing, and is missed within a quarter of a minute."""
PROCESS_SECONDS = 20.0
"""A process is missing when three heartbeats failed to come and the fourth is due."""
QUEUE_SECONDS = 45.0
"""The same for what beat sends, which waits behind other messages; a lost consumer is noticed within a minute."""
KEPT = timedelta(hours=1)
"""How long the row of a process that has ended stays, for whoever looks into an incident."""

QUEUES = ("exports", "maintenance", "bulk")
"""The queues without whose consumer no export goes out, or none starts by its schedule."""
BOUNDS = {"worker": PROCESS_SECONDS, "dispatcher": PROCESS_SECONDS, **dict.fromkeys((BEAT, *QUEUES), QUEUE_SECONDS)}
"""What exports need in order to go out, and how many seconds ago each may have been seen last."""


@cache
def name_process(kind: str) -> str:
    """Return this process's name: kind, host and pid, and a few digits because pids are used again."""
    return f"{kind}:{socket.gethostname()}:{os.getpid()}:{secrets.token_hex(3)}"


def record_heartbeats(names: Iterable[str]) -> None:
    """Record that these are alive now; database errors pass through.

    Sorted, so that two processes that stamp the same rows never wait for each other in a circle.
    """
    role = connection.settings_dict["USER"]
    rows = [ProcessHeartbeat(process_id=name, role=role) for name in sorted(set(names))]
    ProcessHeartbeat.objects.bulk_create(
        rows, update_conflicts=True, unique_fields=["process_id"], update_fields=["seen_at"]
    )


def make_worker_heartbeat(role: str, queues: Collection[str], slots: int) -> Callable[[], None]:
    """Return what a worker of so many slots on these queues does every few seconds."""
    for queue in queues:
        metrics.last_task.labels(queue).set_to_current_time()

    def record() -> None:
        served = find_served(slots)
        for queue in served.intersection(queues):
            metrics.last_task.labels(queue).set_to_current_time()
        record_heartbeats({name_process(role)} | served & BOUNDS.keys())

    return record


def forget_old_heartbeats() -> int:
    """Remove the rows of processes that ended more than an hour ago; return how many."""
    return ProcessHeartbeat.objects.filter(seen_at__lt=ClockTimestamp() - KEPT).delete()[0]


@dataclass(frozen=True, slots=True)
class SystemPart:
    """Something that exports need: when it was last seen (None: never, or not known), and how old that may be."""

    name: str
    age_seconds: float | None
    bound_seconds: float

    @property
    def is_well(self) -> bool:
        """Whether it was seen recently enough."""
        return self.age_seconds is not None and self.age_seconds <= self.bound_seconds


@dataclass(frozen=True, slots=True)
class SeenProcess:
    """One process that has a row, alive or not."""

    kind: str
    host: str
    pid: str
    seen_at: datetime
    is_alive: bool


def read_heartbeats() -> tuple[list[SystemPart], list[SeenProcess]]:
    """Return the state of each part, and every process seen within the hour, the latest first; database errors pass."""
    rows = ProcessHeartbeat.objects.annotate(now=ClockTimestamp()).order_by("-seen_at", "process_id")
    ages: dict[str, float] = {}
    processes = []
    for name, seen_at, now in rows.values_list("process_id", "seen_at", "now"):
        kind, *place = name.split(":")
        age = (now - seen_at).total_seconds()
        ages.setdefault(kind, age)  # the latest of a kind comes first
        if place:
            processes.append(SeenProcess(kind, place[0], place[1], seen_at, age <= PROCESS_SECONDS))
    return [SystemPart(name, ages.get(name), bound) for name, bound in BOUNDS.items()], processes
