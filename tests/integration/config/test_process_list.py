"""The process list covers all background work."""

from __future__ import annotations

import re
import signal
import sys
from typing import TYPE_CHECKING

import psutil
import pytest
from django.contrib.auth.models import User

from config.celery import QUEUES, app
from config.processes import PROCESSES
from exports.actions import bulk_action
from exports.models import BulkAction
from exports.states import Status
from tests.support.factories import ExportFactory, Recipient
from tests.support.installation import run_python, run_service, wait_for
from tests.support.processes import worker_environment
from tests.support.queries import reload
from tests.support.routing import run_as

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.stack import Stack


pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]


def test_every_queue_has_a_process_with_the_right_role() -> None:
    consumed = {
        (process.roles[0], queue)
        for process in PROCESSES.values()
        for queue in re.findall(r"-Q (\w+)", process.arguments)
    }
    assert consumed >= {(role, queue) for role, queues in QUEUES.items() for queue in queues}
    assert {entry["options"]["queue"] for entry in app.conf.beat_schedule.values()} <= {queue for _, queue in consumed}


def test_preload_reads_no_settings_and_starts_no_threads() -> None:
    """The fork server would ignore an ImportError. Reading Django's settings raises here, as none are configured."""
    result = run_python({}, "-c", "import config.preload, threading; print(threading.active_count())")
    assert result.stdout == "1\n", result.stderr


def test_bulk_process_runs_confirmed_action_and_exits_with_parent(
    stack: Stack, spool: Path, recipient: Recipient
) -> None:
    jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(20)]
    omar = User.objects.create(username="omar")
    action = run_as(
        "api", bulk_action.plan, "cancel", omar, [job.id for job in jobs], requested_by="user:omar", chosen_by=None
    )
    bulk_action.confirm(action, "the wrong list")
    command = [sys.executable, "manage.py", "serve", "bulk", "beat"]
    with run_service(command, worker_environment(stack.broker.url(), spool, "api"), spool.parent / "log") as service:
        wait_for(service, lambda: BulkAction.objects.filter(id=action.id, finished_at__isnull=False).exists())
        descendants = psutil.Process(service.pid).children(recursive=True)
        service.send(signal.SIGKILL)
    _, remaining = psutil.wait_procs(descendants, timeout=60)
    assert all(process.status() == psutil.STATUS_ZOMBIE for process in remaining)
    assert {reload(job).status for job in jobs} == {Status.CANCELED}
