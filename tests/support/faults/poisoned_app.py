"""A Celery application whose process is killed when it starts to build one particular export."""

import os
import signal

from structlog.contextvars import get_contextvars

from exports.support import failpoints
from tests.support.broker.short_visibility_app import app

__all__ = ["app"]


def _kill_if_poisoned() -> None:
    if get_contextvars().get("job_id") == (poison := os.environ["EXPORT_TEST_POISON"]):
        from exports.models import ExportJob  # noqa: PLC0415 - Celery imports this module before Django is set up
        from tests.support.waiting import wait_until  # noqa: PLC0415 - likewise

        # An export that waits for its partner has given up its slot, and would be interrupted too.
        others = ExportJob.objects.exclude(id=poison)
        wait_until(lambda: not others.filter(status__in=["Running", "Delivering"]).exists())
        os.kill(os.getpid(), signal.SIGKILL)


failpoints.arm("build.before", _kill_if_poisoned)
