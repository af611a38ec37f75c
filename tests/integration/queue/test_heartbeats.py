"""Each part is missed when it stops working, though its process may live, and none is missed while it is full."""

import sys
import time
from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from pathlib import Path

import psycopg
import pytest
from django.db import connections

from config.celery import app
from config.dev.stack import Stack
from exports.models import ProcessHeartbeat
from exports.queue import dispatcher, heartbeats
from exports.queue.heartbeats import delete_old_heartbeats, get_process_name, read_heartbeats, record_heartbeats
from exports.states import Status
from tests.support.factories import ExportFactory, Recipient
from tests.support.heartbeats import seen
from tests.support.processes import Process, running_dispatcher, worker_environment
from tests.support.queries import reload
from tests.support.routing import run_as
from tests.support.waiting import lock_contacts, wait_until

pytestmark = pytest.mark.django_db(
    transaction=True, databases=["default", "api", "worker", "dispatcher", "acknowledger"]
)


@contextmanager
def a_celery(environment: Mapping[str, str], log: Path, *options: str, ready: str) -> Iterator[Process]:
    process = Process([sys.executable, "-m", "celery", "-A", "config", "--quiet", *options], environment, log)
    try:
        process.wait_for(ready)
        yield process
    finally:
        process.end()


@contextmanager
def everything(stack: Stack, spool: Path, slots: int) -> Iterator[str]:
    """Run a worker on both queues, beat and the dispatcher; yield the worker's name."""
    worker = worker_environment(stack.broker.url(), spool)
    name = f"{spool.parent.name}@here"
    options = (
        "worker",
        "-Q",
        "exports,maintenance",
        "-c",
        str(slots),
        "-n",
        name,
        "--without-gossip",
        "--without-mingle",
    )
    with (
        a_celery(worker, spool.parent / "worker.log", *options, ready="ready."),
        a_celery(worker, spool.parent / "beat.log", "beat", "--pidfile=", ready="beat_started"),
        running_dispatcher(
            worker_environment(stack.broker.url(), spool, "dispatcher"), spool.parent / "dispatcher.log"
        ),
    ):
        yield name


def missing() -> set[str]:
    return {part.name for part in read_heartbeats()[0] if not part.is_healthy} - {"bulk", "imports"}


@pytest.fixture
def impatient(monkeypatch: pytest.MonkeyPatch) -> None:
    """Judge by the rhythm of the heartbeats, not by production's patience: the test need not wait a minute."""
    monkeypatch.setattr(heartbeats, "MAX_AGE_SECONDS", dict.fromkeys(heartbeats.MAX_AGE_SECONDS, 12.0))


@pytest.mark.processes
@pytest.mark.usefixtures("empty_broker", "short_timeouts")
def test_a_worker_that_lives_and_takes_nothing_and_a_dispatcher_that_gets_nothing_through_are_missed(
    stack: Stack, spool: Path, recipient: Recipient
) -> None:
    with everything(stack, spool, slots=2) as name:
        wait_until(lambda: missing() == set(), 40)

        app.control.cancel_consumer("exports", destination=[name])
        wait_until(lambda: missing() == {"exports"}, 40)
        app.control.add_consumer("exports", destination=[name])
        wait_until(lambda: missing() == set(), 40)

        with dispatcher_without_its_right():
            ExportFactory.create(destination=recipient.destination)
            wait_until(lambda: missing() == {"dispatcher"}, 40)
        wait_until(lambda: missing() == set(), 40)


@contextmanager
def dispatcher_without_its_right() -> Iterator[None]:
    """Let the dispatcher take nothing from the outbox, though it reaches the database."""
    with closing(psycopg.connect(**connections["default"].get_connection_params(), autocommit=True)) as connection:
        connection.execute("REVOKE UPDATE (published_at) ON outbox FROM exports_dispatcher")
        try:
            yield
        finally:
            connection.execute("GRANT UPDATE (published_at) ON outbox TO exports_dispatcher")


@pytest.mark.processes
@pytest.mark.usefixtures("empty_broker", "short_timeouts")
def test_a_queue_whose_exports_fill_every_slot_of_its_worker_is_not_missed(
    stack: Stack, spool: Path, recipient: Recipient
) -> None:
    with lock_contacts() as holder, everything(stack, spool, slots=1):
        wait_until(lambda: missing() == set(), 40)
        job = ExportFactory.create(destination=recipient.destination)
        wait_until(lambda: reload(job).status == Status.RUNNING, 40)
        # Nothing that beat sends can start in the one slot; a worker of `maintenance` alone would take the other queue.
        wait_until(lambda: missing() == {"beat", "maintenance"}, 40)
        time.sleep(heartbeats.HEARTBEAT_SECONDS)  # one more heartbeat must not change it
        assert missing() == {"beat", "maintenance"}
        holder.commit()
        wait_until(lambda: reload(job).status == Status.COMPLETED, 40)


@pytest.mark.parametrize("alias", ["api", "worker", "dispatcher", "acknowledger"])
def test_each_role_stamps_its_own_row(alias: str) -> None:
    for _ in range(2):
        run_as(alias, record_heartbeats, [get_process_name("kind")])

    row = ProcessHeartbeat.objects.get()
    assert (row.process_id, row.role) == (get_process_name("kind"), f"exports_{alias}")
    assert row.seen_at > row.started_at


def test_a_process_that_was_not_seen_for_an_hour_is_forgotten() -> None:
    seen("worker:gone:1:aa", seconds_ago=3601)
    seen("worker:silent:2:bb", seconds_ago=3000)

    assert run_as("worker", delete_old_heartbeats) == 1
    assert [process.host for process in read_heartbeats()[1]] == ["silent"]


def test_a_lost_consumer_is_noticed_within_a_minute_by_a_monitor_that_asks_every_ten_seconds() -> None:
    assert 5 * heartbeats.HEARTBEAT_SECONDS < heartbeats.MAX_QUEUE_AGE_SECONDS < 50
    assert dispatcher.BACKOFF_SECONDS[1] + heartbeats.HEARTBEAT_SECONDS < heartbeats.MAX_PROCESS_AGE_SECONDS
