"""Background jobs run one at a time, are woken by the database and by timers, and record their results."""

import threading
from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from typing import Any
from unittest.mock import patch

import psycopg
import pytest
from django.conf import settings
from django.db import DatabaseError, connection
from django.utils import timezone

from exports.background import jobs
from exports.feed_kinds import FeedKind
from exports.models import BackgroundJob, ExportJob, FeedEvent, OutboxMessage
from exports.queue import dispatcher
from exports.support.background_task import BackgroundTask
from tests.support.background import run_job
from tests.support.constants import ALIASES
from tests.support.database.sessions import BackgroundCall
from tests.support.factories import DestinationFactory, ExportFactory, Recipient, ScheduleFactory, SubscriptionFactory
from tests.support.monitoring import set_heartbeats
from tests.support.roles import role, run_as
from tests.support.services import Services
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

JOB = BackgroundTask("test", "maintenance", 60)


def run(work: Callable[[], object], job: BackgroundTask = JOB) -> float | None:
    return run_as("worker", jobs.run, job, work)


@pytest.mark.soak_except(
    "reconciliation.poll_partners", "exports.wake_held", "exports.run_bulk_actions", "exports.run_imports"
)
@pytest.mark.parametrize("job", [job for job in settings.BACKGROUND_JOBS if job.queue], ids=lambda job: job.name)
@pytest.mark.usefixtures("empty_broker")
def test_idle_job_succeeds_under_its_role_and_sets_no_timer(job: BackgroundTask) -> None:
    with patch.object(jobs.waker, "wake") as set_timer:
        run_job(job.name)

    set_timer.assert_not_called()
    row = BackgroundJob.objects.get()
    assert (row.problem, row.running_in, row.succeeded_at is None) == ("", None, False)


def test_triggers_notify_exactly_the_jobs_that_listen() -> None:
    with connection.cursor() as cursor:
        cursor.execute("SELECT tgargs FROM pg_trigger WHERE tgfoid = 'exports_wake'::regproc")
        notified = {
            name for (arguments,) in cursor.fetchall() for name in bytes(arguments).decode().split("\0") if name
        }

    assert notified == {dispatcher.CHANNEL, *(job.name for job in settings.BACKGROUND_JOBS if job.backlogs)}


def test_job_does_not_overlap_itself_in_one_process() -> None:
    runs = []
    released = threading.Event()

    def work() -> None:
        runs.append(1)
        released.wait(WAIT_TIMEOUT_SECONDS)

    first = BackgroundCall(lambda: run(work))
    wait_until(lambda: bool(runs))
    retry_after = run(work)
    released.set()
    first.result()

    assert (len(runs), retry_after) == (1, jobs.MIN_RETRY_SECONDS)


@pytest.mark.parametrize(("heartbeat_age", "expected_runs"), [(5, 0), (25, 1)])
def test_another_process_keeps_the_lock_only_while_it_is_alive(heartbeat_age: int, expected_runs: int) -> None:
    run(list)
    BackgroundJob.objects.update(running_in="worker:other:1:aa")
    set_heartbeats("worker:other:1:aa", seconds_ago=heartbeat_age)
    runs = []

    run(lambda: runs.append(1))

    assert len(runs) == expected_runs


def test_role_cannot_lock_another_roles_job() -> None:
    run(list)

    with role("api"):
        assert BackgroundJob.objects.update(running_in="web:host:1:aa") == 0
        with pytest.raises(DatabaseError, match="row-level security"), jobs.try_lock(JOB.name):
            pass


def test_exception_is_recorded_logged_and_retried(caplog: pytest.LogCaptureFixture) -> None:
    on_demand = replace(JOB, backlogs="exports.queue.holds.BACKLOGS")

    assert run(lambda: 1 / 0, on_demand) == jobs.MAX_RETRY_SECONDS
    row = BackgroundJob.objects.get()
    assert (row.problem, row.succeeded_at, row.running_in) == ("ZeroDivisionError", None, None)
    assert [record.message for record in caplog.records if record.exc_info] == ["job_failed"]

    run(list)
    assert BackgroundJob.objects.get().problem == ""


@pytest.mark.soak
@pytest.mark.processes
def test_work_is_done_on_demand_without_beat_and_after_a_reconnection(
    recipient: Recipient, services: Services, superuser_connection: psycopg.Connection[Any]
) -> None:
    SubscriptionFactory.create(tenant=recipient.tenant, by_email=True, kinds=[FeedKind.COMPLETED])
    services.start("worker", "bulk", "dispatcher")
    wait_until(lambda: BackgroundJob.objects.exclude(succeeded_at=None).count() >= 7)
    superuser_connection.execute(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = %s AND query ^@ 'LISTEN'",
        [connection.settings_dict["NAME"]],
    )
    soon = timezone.now() + timedelta(seconds=2)

    delayed = ExportFactory.create(destination=recipient.destination, not_before=soon)
    schedule = ScheduleFactory.create(destination=DestinationFactory.create(), next_run_at=soon)

    wait_until(recipient.file_path(delayed).exists)
    wait_until(ExportJob.objects.filter(id=schedule.export_id(soon)).exists)
    wait_until(FeedEvent.objects.filter(job_id=delayed.id, number__isnull=False).exists)
    wait_until(lambda: not OutboxMessage.objects.filter(published_at=None).exists())
