"""Gives each tenant its own thread within a background job, so that its slow receivers delay only itself."""

import contextvars
import threading
import time
from collections.abc import Callable, Iterable
from concurrent.futures import FIRST_COMPLETED, Future, wait
from contextlib import closing
from functools import partial
from typing import Any, Final
from uuid import UUID

from django.db import connection
from django.db.models import Min, QuerySet

MAX_THREADS: Final = 8
"""How many tenants one job serves at once. Each thread has a database connection."""
CHECK_SECONDS: Final = 0.25
"""How often a job looks for other tenants' work while a thread is busy."""
REST_FACTOR: Final = 20
"""A long backlog slows that search. The pause is then this many times as long, so that the cost stays linear."""


class TenantThreads:
    """The threads of one job. A thread that is still waiting for a receiver outlives the run that started it."""

    def __init__(self) -> None:
        self._busy: dict[UUID, Future[bool]] = {}

    def run(
        self, find_due: Callable[[], Iterable[UUID]], process_next: Callable[[UUID], bool], max_seconds: float
    ) -> None:
        """Work until nothing is due or `max_seconds` have passed. A thread's exception propagates.

        Args:
            find_due: Returns the IDs of the tenants with due work, the most overdue first.
            process_next: Processes one item of a tenant, and returns False if it found none.
            max_seconds: The time after which no item is started.
        """
        deadline = time.monotonic() + max_seconds
        blocked: set[UUID] = set()  # Their due work is locked by someone else.
        while time.monotonic() < deadline:
            started_at = time.monotonic()
            for tenant_id in find_due():
                if tenant_id not in self._busy and tenant_id not in blocked and len(self._busy) < MAX_THREADS:
                    self._busy[tenant_id] = _start(partial(process_next, tenant_id), deadline)
            if not self._busy:
                return
            pause = max(CHECK_SECONDS, REST_FACTOR * (time.monotonic() - started_at))
            wait(self._busy.values(), min(pause, max_seconds), FIRST_COMPLETED)
            finished = [tenant_id for tenant_id, future in self._busy.items() if future.done()]
            for tenant_id in finished:
                has_found_work = self._busy.pop(tenant_id).result()
                if not has_found_work:
                    blocked.add(tenant_id)


def list_tenants(due: QuerySet[Any], tenant: str, due_at: str) -> list[UUID]:
    """Return the distinct values of the field `tenant`, in the order of their earliest `due_at`."""
    groups = due.values(tenant).annotate(earliest=Min(due_at)).order_by("earliest")
    return [group[tenant] for group in groups]


def _start(process_next: Callable[[], bool], deadline: float) -> Future[bool]:
    """Call `process_next` in a new thread until it finds nothing. The result is whether it found anything."""
    done: Future[bool] = Future()

    def work() -> None:
        try:
            with closing(connection):
                has_found = process_next()
                while has_found and time.monotonic() < deadline and process_next():
                    pass
        except BaseException as error:  # noqa: BLE001 - passed to the job
            done.set_exception(error)
        else:
            done.set_result(has_found)

    threading.Thread(target=contextvars.copy_context().run, args=(work,), name="tenant", daemon=True).start()
    return done
