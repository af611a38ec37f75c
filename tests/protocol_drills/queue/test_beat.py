"""Tests for Celery beat in three situations: a broker outage, two running instances, and no workers."""

from datetime import timedelta
from functools import partial
from pathlib import Path

import pytest
import redis
from django.utils import timezone

from config import celery
from config.celery import BoundedScheduler, app
from config.dev.stack import Stack
from exports.conf import QUEUES
from exports.models import ExportJob, Schedule
from tests.support.factories import DestinationFactory, ScheduleFactory
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.processes import running_beat, running_celery_worker, through_relay, worker_environment
from tests.support.waiting import blocked_by, lock_export_tables, wait_until


@pytest.mark.processes
@pytest.mark.django_db(transaction=True)
def test_celery_beat_resumes_after_broker_outage(stack: Stack, spool: Path, empty_broker: redis.Redis) -> None:
    with Relay("127.0.0.1", stack.broker.port) as relay:
        environment = worker_environment(through_relay(relay, stack.broker.url()), spool)
        with running_beat(environment, spool.parent / "beat.log") as beat:
            wait_until(lambda: empty_broker.llen("maintenance") > 0)
            relay.set_accept_mode(AcceptMode.RESET)
            relay.cut()
            beat.until(lambda: beat.read_output().count("periodic_task_not_sent") > 1)
            before = empty_broker.llen("maintenance")
            relay.set_accept_mode(AcceptMode.OPEN)
            beat.until(lambda: empty_broker.llen("maintenance") > before + 3)


@pytest.mark.processes
@pytest.mark.django_db(transaction=True)
@pytest.mark.usefixtures("empty_broker")
@pytest.mark.soak
def test_schedule_runs_once_despite_restarts_and_duplicate_schedulers(stack: Stack, spool: Path) -> None:
    due_at = timezone.now() + timedelta(seconds=5)
    schedule = ScheduleFactory.create(destination=DestinationFactory.create(), next_run_at=due_at)
    environment = worker_environment(stack.broker.url(), spool, "api")
    logs = spool.parent
    start_beat = partial(running_beat, environment)
    start_worker = partial(running_celery_worker, environment)
    options = ("-Q", "bulk", "-c", "2")

    with start_beat(logs / "beat-1"), start_beat(logs / "beat-2"):
        with start_worker(logs / "1", *options):
            pass  # Killed before the schedule is due.
        with lock_export_tables() as holder, start_worker(logs / "2", *options) as worker:
            worker.until(lambda: bool(blocked_by(holder)))  # killed while it creates the export
        with start_worker(logs / "3", *options) as worker:
            worker.until(schedule.runs.exists)
        Schedule.objects.update(next_run_at=due_at)  # Simulates a clock that was set back.
        with start_worker(logs / "4", *options) as worker:
            worker.until(Schedule.objects.exclude(next_run_at=due_at).exists)

    assert ExportJob.objects.get().id == schedule.export_id(due_at)


def test_celery_beat_pings_every_queue_as_soon_as_it_starts(empty_broker: redis.Redis) -> None:
    beat = BoundedScheduler(app)
    for _ in QUEUES:
        beat.tick()
    beat.close()

    assert {queue: empty_broker.llen(queue) for queue in QUEUES} == dict.fromkeys(QUEUES, 1)


def test_celery_beat_stops_publishing_tasks_to_a_full_queue(
    empty_broker: redis.Redis, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(celery, "MAX_QUEUE_LENGTH", 3)
    beat = BoundedScheduler(app)
    for _ in range(10):
        beat.apply_async(beat.schedule["exports.ping_exports"], producer=beat.producer, advance=False)
        beat.apply_async(beat.schedule["exports.sweep"], producer=beat.producer, advance=False)
    beat.close()

    assert [empty_broker.llen(queue) for queue in ("exports", "maintenance")] == [3, 3]
