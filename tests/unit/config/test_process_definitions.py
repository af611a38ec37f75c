"""Tests for the completeness and consistency of the process list and the list of periodic jobs."""

import re

from django.conf import settings

from config.celery import QUEUES, app
from config.processes import PROCESSES
from exports.queue import heartbeats
from tests.support.installation import run_python


def test_every_queue_has_a_consumer_with_the_right_database_role() -> None:
    consumed = {
        (process.roles[0], queue)
        for process in PROCESSES.values()
        for queue in re.findall(r"-Q (\w+)", process.arguments)
    }
    assert consumed >= {(role, queue) for role, queues in QUEUES.items() for queue in queues}
    assert {entry["options"]["queue"] for entry in app.conf.beat_schedule.values()} <= {queue for _, queue in consumed}


def test_preload_module_reads_no_settings_and_starts_no_threads() -> None:
    """Import the module in a plain subprocess, because a fork server would hide import errors.

    The subprocess has no Django settings, so reading a setting raises an exception.
    """
    result = run_python({}, "-c", "import config.preload, threading; print(threading.active_count())")
    assert result.stdout == "1\n", result.stderr


def test_every_periodic_job_refers_to_an_existing_function() -> None:
    assert all(callable(job.load()) for job in settings.PERIODIC_JOBS)


def test_every_queue_with_periodic_tasks_is_monitored() -> None:
    assert {job.queue for job in settings.PERIODIC_JOBS if job.queue} == set(heartbeats.QUEUES)
