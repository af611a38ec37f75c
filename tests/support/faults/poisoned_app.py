"""A Celery application whose process is killed when it starts to build one particular export."""

import os
import signal

from structlog.contextvars import get_contextvars

from exports.support import failpoints
from tests.support.broker.short_visibility_app import app

__all__ = ["app"]


def _kill_if_poisoned() -> None:
    if get_contextvars().get("job_id") == os.environ["EXPORT_TEST_POISON"]:
        os.kill(os.getpid(), signal.SIGKILL)


failpoints.arm("build.before", _kill_if_poisoned)
