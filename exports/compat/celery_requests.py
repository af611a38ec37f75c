"""Lets a Celery task acknowledge its message while it is still running.

Reason: Celery acknowledges either before or after a task, but a wake-up message must be acknowledged right after the
worker claims the export. With an earlier acknowledgment, a crash would lose the wake-up. With a later one, the broker
would redeliver the wake-up during a long export (invariant I5).

Custom request classes are public API. This module also relies on the undocumented fact that the thread pool calls
`on_accepted` in the thread that then runs the task.

Contract tests: tests/integration/queue/test_broker.py. Upper bound: celery in requirements/base.in.
"""

import threading
from typing import Any

from celery import Task
from celery.worker.request import Request

# Requests cannot be found by task ID, because a redelivered message has the same ID as the original.
_local = threading.local()


class _ThreadLocalRequest(Request):
    def on_accepted(self, pid: Any, time_accepted: float) -> None:
        _local.request = self
        super().on_accepted(pid, time_accepted)


class ManualAckTask(Task[..., None]):
    """A task that acknowledges its own message by calling `get_current_request().acknowledge()`."""

    Request = _ThreadLocalRequest  # type: ignore[assignment] # Celery accepts a class as well as a dotted path
    acks_late = True


def get_current_request() -> Request:
    """Return the request of the ManualAckTask that is running in this thread."""
    request: Request = _local.request
    return request
