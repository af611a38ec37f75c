"""Heartbeats of processes and queues, timestamped by the database's clock.

A worker records its own heartbeat. When it receives a task, it also records a heartbeat for that task's queue.

Celery beat regularly sends a ping to every queue. A stale queue heartbeat therefore means that the queue's worker
has stopped receiving messages, even if that worker is still alive.
"""

import os
import secrets
import socket
import threading
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cache, partial

from celery import Task, signals
from django.conf import settings
from django.db import connection
from django.utils import timezone

from exports import metrics
from exports.compat.connection_params import get_role_name
from exports.conf import QUEUES, get_settings
from exports.models import ProcessHeartbeat
from exports.models.base import ClockTimestamp
from exports.sql import execute
from exports.support.periodic import PeriodicThread

_STOPPED_AFTER = timedelta(seconds=12)
"""For an upgrade, a process that has missed two heartbeats counts as stopped."""
MAX_PROCESS_AGE_SECONDS = 20.0
"""The maximum age of a process's heartbeat. After three missed heartbeats, a process is considered down."""
MAX_QUEUE_AGE_SECONDS = 45.0
"""The maximum age of a Celery queue's heartbeat.

This limit is longer than `MAX_PROCESS_AGE_SECONDS`, because the pings that update the
heartbeat may wait behind other messages in the queue.
"""
RETENTION = timedelta(hours=1)
"""How long the heartbeat row of a stopped process is kept for incident analysis."""

BEAT = "beat"
MAX_AGE_SECONDS = {
    "worker": MAX_PROCESS_AGE_SECONDS,
    "dispatcher": MAX_PROCESS_AGE_SECONDS,
    **dict.fromkeys((BEAT, *QUEUES), MAX_QUEUE_AGE_SECONDS),
}
"""The maximum heartbeat age of each component, as used by the readiness check."""
_RECORD = """
    INSERT INTO process_heartbeats AS heartbeat (process_id, role, label, problem)
    SELECT unnest(%(names)s::text[]), %(role)s::text, %(label)s::text, %(problem)s::text
    ON CONFLICT (process_id) DO UPDATE
    SET seen_at = excluded.seen_at, problem = excluded.problem,
        started_at = CASE WHEN excluded.seen_at - heartbeat.seen_at > make_interval(secs => %(max_age)s::float8)
                          THEN excluded.seen_at ELSE heartbeat.started_at END"""


@cache
def get_process_name(kind: str) -> str:
    """Return this process's unique name: kind, host, PID, and a random suffix because PIDs are reused."""
    return f"{kind}:{socket.gethostname()}:{os.getpid()}:{secrets.token_hex(3)}"


def record_heartbeats(names: Iterable[str], problem: str = "", label: str = "") -> None:
    """Record that the named processes or queues are alive. Rows are written in sorted order to avoid deadlocks."""
    values = {"names": sorted(set(names)), "role": get_role_name(connection), "label": label, "problem": problem}
    execute(_RECORD, values | {"max_age": MAX_QUEUE_AGE_SECONDS})


class WorkerActivity:
    """Tracks which queues this Celery worker consumes. Thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._concurrency = 1
        self._seen: set[str] = set()
        self._ever_seen: set[str] = set()
        self._queue_by_thread: dict[int, str] = {}
        self.heartbeat: PeriodicThread | None = None
        self.find_problem: Callable[[], str] = lambda: ""
        """Returns why this worker cannot take work although it is running, or an empty string."""

    def start(self, queues: Iterable[str], concurrency: int) -> None:
        self._concurrency = concurrency
        for queue in queues:
            metrics.last_task.labels(queue).set_to_current_time()
        signals.task_prerun.connect(self._on_task_started)
        signals.task_postrun.connect(self._on_task_finished)

    def mark_seen(self, component: str) -> None:
        """Record that a component, such as a Celery queue, is working.

        The worker's next heartbeat includes this component. The first time, that heartbeat is recorded at once,
        because a starting installation waits for it.
        """
        with self._lock:
            is_new = component not in self._ever_seen
            self._ever_seen.add(component)
            self._seen.add(component)
        if is_new and self.heartbeat is not None:
            self.heartbeat.wake()

    def collect(self) -> set[str]:
        """Return the names of the components, such as queues, that have been active since the last call.

        A queue normally counts as active when the worker starts one of its tasks. However, no task can start
        while all worker threads are busy. During that time, a queue also counts as active if one of its tasks
        is still running.
        """
        with self._lock:
            active = self._seen
            self._seen = set()
            if len(self._queue_by_thread) >= self._concurrency:
                active.update(self._queue_by_thread.values())
        return active

    def _on_task_started(self, task: Task[..., object], **_: object) -> None:
        queue = str((task.request.delivery_info or {})["routing_key"])
        self.mark_seen(queue)
        with self._lock:
            self._queue_by_thread[threading.get_ident()] = queue

    def _on_task_finished(self, **_: object) -> None:
        with self._lock:
            self._queue_by_thread.pop(threading.get_ident(), None)


worker_activity = WorkerActivity()


def receive_ping(sender: str) -> None:
    """Record that Celery beat is running.

    Only Celery beat schedules the task that calls this function, so each call shows that beat is alive.

    Args:
        sender: Beat's process name. Beat has no database role, so the worker records this heartbeat for it.
    """
    if settings.EXPORT_ROLE == "worker":  # Only one role can write each heartbeat.
        worker_activity.mark_seen(BEAT)
        worker_activity.mark_seen(sender)


def record_worker_heartbeat(label: str) -> None:
    active = worker_activity.collect()
    schedulers = {name for name in active if name.startswith(f"{BEAT}:")}
    for queue in active - {BEAT, *schedulers}:
        metrics.last_task.labels(queue).set_to_current_time()
    names = [get_process_name(settings.EXPORT_ROLE), *active.intersection(MAX_AGE_SECONDS)]
    record_heartbeats(names, worker_activity.find_problem(), label)
    if schedulers:
        record_heartbeats(schedulers)


def start_worker_heartbeat(label: str) -> None:
    record = partial(record_worker_heartbeat, label)
    worker_activity.heartbeat = PeriodicThread("heartbeat", record, get_settings().heartbeat_seconds)
    worker_activity.heartbeat.start()


def start_web_heartbeat() -> None:
    record = partial(record_heartbeats, [get_process_name("web")])
    PeriodicThread("heartbeat", record, get_settings().heartbeat_seconds).start()


def delete_old_heartbeats() -> int:
    deleted, _ = ProcessHeartbeat.objects.filter(seen_at__lt=ClockTimestamp() - RETENTION).delete()
    return deleted


@dataclass(frozen=True, slots=True)
class ComponentStatus:
    """The health of a monitored process type or queue.

    `age_seconds` is the age of the last heartbeat, or None if no heartbeat is recorded.
    """

    name: str
    age_seconds: float | None
    max_age_seconds: float
    problem: str = ""

    @property
    def is_healthy(self) -> bool:
        """Whether the last heartbeat is recent enough, and reports no problem."""
        return self.age_seconds is not None and self.age_seconds <= self.max_age_seconds and not self.problem

    @property
    def seen_at(self) -> datetime | None:
        return None if self.age_seconds is None else timezone.now() - timedelta(seconds=self.age_seconds)


@dataclass(frozen=True, slots=True)
class ProcessStatus:
    name: str
    host: str
    pid: str
    started_at: datetime
    seen_at: datetime
    age_seconds: float
    """The age of the last heartbeat."""
    problem: str

    @property
    def is_alive(self) -> bool:
        # Beat is seen only through its pings, which wait in the queues.
        max_age = MAX_QUEUE_AGE_SECONDS if self.name == BEAT else MAX_PROCESS_AGE_SECONDS
        return self.age_seconds <= max_age

    @property
    def time_since_start(self) -> timedelta:
        return self.seen_at - self.started_at + timedelta(seconds=self.age_seconds)


def read_heartbeats() -> tuple[list[ComponentStatus], list[ProcessStatus]]:
    """Return two lists: the status of each monitored component, and the status of each process.

    A process is listed if it has recorded a heartbeat. The most recently seen process comes first.
    """
    rows = ProcessHeartbeat.objects.annotate(now=ClockTimestamp()).order_by("-seen_at", "process_id")
    ages: dict[str, float] = {}
    processes = []
    for row in rows:
        kind, *address = row.process_id.split(":")
        age = (row.now - row.seen_at).total_seconds()
        ages.setdefault(kind, age)  # The first row of each kind is the newest.
        if address:  # The name of a queue has none.
            host, pid, *_ = address
            processes.append(ProcessStatus(row.label or kind, host, pid, row.started_at, row.seen_at, age, row.problem))

    components = [ComponentStatus(name, ages.get(name), max_age) for name, max_age in MAX_AGE_SECONDS.items()]
    return components, processes


def is_any_process_running() -> bool:
    """Return whether a process of any release is recording heartbeats. This can take `_STOPPED_AFTER`.

    A recent heartbeat may be the last of a process that has just stopped, so only a new one counts.
    """
    if ProcessHeartbeat._meta.db_table not in connection.introspection.table_names():  # noqa: SLF001 - a public API
        return False
    recent = ProcessHeartbeat.objects.filter(seen_at__range=(ClockTimestamp() - _STOPPED_AFTER, ClockTimestamp()))
    seen_at_first = set(recent.values_list("seen_at", flat=True))
    while seen := set(recent.values_list("seen_at", flat=True)):
        if seen - seen_at_first:
            return True
        time.sleep(0.5)
    return False
