"""Tests that heartbeats show whether a system component is stalled or merely busy."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from django.db import connections

from config.celery import app
from config.dev.stack import Stack
from exports.background import heartbeats
from exports.background.heartbeats import delete_old_heartbeats, get_process_name, read_heartbeats, record_heartbeats
from exports.conf import get_settings
from exports.models import ProcessHeartbeat
from exports.queue import dispatcher
from exports.states import Status
from exports.support.periodic import PeriodicThread
from tests.support.factories import ExportFactory, Recipient
from tests.support.monitoring import set_heartbeats
from tests.support.processes import running_beat, running_celery_worker, running_dispatcher, worker_environment
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.waiting import lock_contacts, wait_until

pytestmark = pytest.mark.django_db(
    transaction=True, databases=["default", "api", "worker", "dispatcher", "acknowledger"]
)


WORKER_NAME = "monitored@test"
WORKER_APP = "tests.support.broker.remote_control_app"


@pytest.fixture
def _running_processes(stack: Stack, spool: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Run Celery beat, the dispatcher and a single-threaded worker, with frequent heartbeats."""
    monitored = heartbeats.MAX_AGE_SECONDS.keys() - {"acknowledgments", "bulk", "imports"}  # These need other roles.
    monkeypatch.setattr(heartbeats, "MAX_AGE_SECONDS", dict.fromkeys(monitored, 2.0))
    timings = {"EXPORT_HEARTBEAT_SECONDS": "0.3"}
    environment = worker_environment(stack.broker.url(), spool) | timings
    dispatcher_environment = worker_environment(stack.broker.url(), spool, "dispatcher") | timings
    with (
        running_dispatcher(dispatcher_environment, spool.parent / "dispatcher.log"),
        running_celery_worker(environment, spool.parent / "worker.log", "-c", "1", "-n", WORKER_NAME, app=WORKER_APP),
        running_beat(environment, spool.parent / "beat.log"),
    ):
        wait_until_down()
        yield


def wait_until_down(*names: str) -> None:
    """Wait until the given components are unhealthy and all others are healthy."""
    wait_until(lambda: {each.name for each in read_heartbeats()[0] if not each.is_healthy} == set(names), 40)


@contextmanager
def revoke_outbox_access() -> Iterator[None]:
    """Prevent the dispatcher from marking outbox messages as published, but still allow it to connect."""
    with connections["default"].cursor() as cursor:
        cursor.execute("REVOKE UPDATE (published_at) ON outbox FROM exports_dispatcher")
        try:
            yield
        finally:
            cursor.execute("GRANT UPDATE (published_at) ON outbox TO exports_dispatcher")


@pytest.mark.soak
@pytest.mark.processes
@pytest.mark.usefixtures("empty_broker", "_running_processes")
def test_stalled_consumer_and_dispatcher_are_reported_as_down(recipient: Recipient) -> None:
    app.control.cancel_consumer("exports", destination=[WORKER_NAME])
    wait_until_down("exports")
    app.control.add_consumer("exports", destination=[WORKER_NAME])
    wait_until_down()

    with revoke_outbox_access():
        ExportFactory.create(destination=recipient.destination)
        wait_until_down("dispatcher")
    wait_until_down()


@pytest.mark.soak
@pytest.mark.processes
@pytest.mark.usefixtures("empty_broker", "_running_processes")
def test_queue_heartbeat_continues_while_every_worker_thread_is_busy(recipient: Recipient) -> None:
    with lock_contacts():
        job = ExportFactory.create(destination=recipient.destination)
        wait_until(lambda: reload(job).status == Status.RUNNING, 40)
        wait_until_down("beat", "maintenance")  # Beat's tasks cannot start while the only thread is busy.
        heartbeat = ProcessHeartbeat.objects.filter(process_id="exports")
        wait_until(heartbeat.filter(seen_at__gt=heartbeat.get().seen_at).exists)
        assert reload(job).status == Status.RUNNING
    wait_until(lambda: reload(job).status == Status.COMPLETED, 40)


@pytest.mark.parametrize("alias", ["api", "worker", "dispatcher", "acknowledger"])
def test_each_database_role_can_record_its_heartbeat(alias: str) -> None:
    for _ in range(2):
        run_as(alias, record_heartbeats, [get_process_name("kind")])

    row = ProcessHeartbeat.objects.get()
    assert (row.process_id, row.role) == (get_process_name("kind"), f"exports_{alias}")
    assert row.seen_at > row.started_at


def test_first_ping_is_recorded_without_waiting_for_the_next_heartbeat() -> None:
    activity = heartbeats.WorkerActivity()
    recorded: list[set[str]] = []
    activity.heartbeat = PeriodicThread("heartbeat", lambda: recorded.append(activity.collect()), 3600).start()
    try:
        wait_until(lambda: recorded == [set()])
        activity.mark_seen("bulk")
        wait_until(lambda: recorded == [set(), {"bulk"}])
    finally:
        activity.heartbeat.stop()


def test_heartbeats_are_deleted_after_an_hour() -> None:
    set_heartbeats("worker:gone:1:aa", seconds_ago=3601)
    set_heartbeats("worker:silent:2:bb", seconds_ago=3000)

    assert run_as("worker", delete_old_heartbeats) == 1
    assert [process.host for process in read_heartbeats()[1]] == ["silent"]


def test_heartbeat_timeouts_tolerate_short_delays() -> None:
    assert 5 * get_settings().heartbeat_seconds < heartbeats.MAX_QUEUE_AGE_SECONDS < 50
    assert dispatcher.MAX_BACKOFF_SECONDS + get_settings().heartbeat_seconds < heartbeats.MAX_PROCESS_AGE_SECONDS
