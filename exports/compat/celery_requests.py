"""Lets a running Celery task acknowledge its message.

Reason: Celery acknowledges a message either before or after the task runs, but a wake-up message must
be acknowledged right after the worker claims the export. If it were acknowledged earlier, a crash would
lose the message. If it were acknowledged later, the broker would redeliver the message during a long
export (invariant I5).

This module uses a custom request class, a feature of Celery's public API. The module also relies on
undocumented behavior: in Celery's thread pool, `on_accepted` and the task run in the same thread.

The tests in tests/protocol_drills/queue/test_broker.py check this behavior. The Celery version has an upper
bound in requirements/base.in.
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
    """A Celery task that must acknowledge its broker message itself.

    To do so, the task calls `get_current_request().acknowledge()`.
    """

    Request = _ThreadLocalRequest  # type: ignore[assignment] # Celery accepts a class as well as a dotted path
    acks_late = True


def get_current_request() -> Request:
    """Return the Celery `Request` object for the ManualAckTask that is running in this thread."""
    request: Request = _local.request
    return request
