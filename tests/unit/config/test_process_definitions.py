"""Tests for the completeness and consistency of the process list and the list of background jobs."""

import re
from collections import Counter
from typing import Any
from unittest.mock import patch

import pytest
from django.conf import settings

from config.celery import PING, app
from config.processes import PROCESSES
from exports.background import jobs
from exports.background.backlogs import Backlog
from exports.conf import QUEUES, QUEUES_BY_ROLE
from exports.queue import sweeper
from exports.tasks import sweep
from reconciliation import recovery
from reconciliation.tasks import recover


def test_every_queue_has_a_consumer_with_the_right_database_role() -> None:
    consumed = {
        (process.roles[0], queue)
        for process in PROCESSES.values()
        for queue in re.findall(r"-Q (\w+)", process.arguments)
    }
    assert consumed >= {(role, queue) for role, queues in QUEUES_BY_ROLE.items() for queue in queues}
    assert {entry["options"]["queue"] for entry in app.conf.beat_schedule.values()} <= {queue for _, queue in consumed}


def test_every_job_refers_to_existing_functions() -> None:
    for job in settings.BACKGROUND_JOBS:
        assert not job.function or callable(job.load())
        assert {type(each) for each in job.load_backlogs()} == ({Backlog} if job.backlogs else set())


@pytest.mark.parametrize(("task", "work"), [(sweep, sweeper.run), (recover, recovery.recover)])
def test_beat_sends_the_sweeper_and_recovery(task: Any, work: object) -> None:
    with patch.object(jobs, "run", return_value=None) as run:
        task()

    run.assert_called_once_with(jobs.find_task(app.conf.beat_schedule[task.name]["task"]), work)


def test_every_monitored_queue_is_pinged() -> None:
    pinged = {entry["options"]["queue"] for entry in app.conf.beat_schedule.values() if entry["task"] == PING}
    assert pinged >= set(QUEUES)


def test_no_job_has_to_wait_for_a_thread() -> None:
    commands = " ".join(process.arguments for process in PROCESSES.values())
    threads = {queue: int(count) for queue, count in re.findall(r"-Q (\w+) -c (\d+)", commands)}
    jobs = Counter(job.queue for job in settings.BACKGROUND_JOBS if job.queue)
    assert [queue for queue, count in jobs.items() if count >= threads[queue]] == []
