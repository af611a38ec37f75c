"""The dispatcher loses no wake-up messages, even if the broker or database fails (invariant I5).

A message is marked as published only after it has been sent to the broker.
"""

import threading
import uuid
from collections.abc import Iterator
from typing import Any

import psycopg
import pytest
import redis
from django.db import DatabaseError, connections

from config.dev.stack import Stack
from exports.background import broker
from exports.background.heartbeats import read_heartbeats
from exports.models import ExportJob, OutboxMessage
from exports.queue import dispatcher, sweeper
from exports.states import Status
from tests.support.broker.apps import use_broker
from tests.support.broker.messages import get_queued_messages
from tests.support.database.sessions import run_statement
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.processes import through_relay
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, wait_until
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"])


@pytest.fixture
def relay(stack: Stack) -> Iterator[Relay]:
    """Route this process's broker connections through a TCP relay that a test can interrupt."""
    with (
        Relay("127.0.0.1", stack.broker.port) as started_relay,
        use_broker(through_relay(started_relay, stack.broker.url())),
    ):
        yield started_relay


def dispatch(limit: int = 10) -> int:
    return run_as("dispatcher", dispatcher.run_once, limit).published


def get_unpublished_ids() -> set[uuid.UUID]:
    waiting = OutboxMessage.objects.filter(published_at=None)
    return set(waiting.values_list("message_id", flat=True))


def get_queued_ids(broker: redis.Redis) -> list[uuid.UUID]:
    return [message.message_id for message in get_queued_messages(broker)]


def test_dispatcher_publishes_each_message_with_its_outbox_id(recipient: Recipient, empty_broker: redis.Redis) -> None:
    jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(3)]
    rows = {row.message_id: row.job_id for row in OutboxMessage.objects.all()}

    assert dispatch() == 3

    assert {message.message_id: message.job_id for message in get_queued_messages(empty_broker)} == rows
    assert set(rows.values()) == {job.id for job in jobs}
    assert get_unpublished_ids() == set()
    assert dispatch() == 0


def test_dispatcher_limits_the_batch_size(recipient: Recipient, empty_broker: redis.Redis) -> None:
    for _ in range(5):
        ExportFactory.create(destination=recipient.destination)

    assert [dispatch(2), dispatch(2), dispatch(2), dispatch(2)] == [2, 2, 1, 0]
    assert len(set(get_queued_ids(empty_broker))) == 5


@pytest.mark.parametrize("accept_mode", [AcceptMode.CLOSED, AcceptMode.RESET, AcceptMode.SILENT])
def test_broker_outage_leaves_outbox_messages_unpublished(
    accept_mode: AcceptMode, recipient: Recipient, relay: Relay, empty_broker: redis.Redis
) -> None:
    ExportFactory.create(destination=recipient.destination)
    waiting = get_unpublished_ids()
    relay.set_accept_mode(accept_mode)
    relay.cut()
    with pytest.raises(broker.TRANSIENT_ERRORS):
        dispatch()
    assert get_unpublished_ids() == waiting

    relay.set_accept_mode(AcceptMode.OPEN)
    assert dispatch() == 1
    assert set(get_queued_ids(empty_broker)) == waiting
    assert get_unpublished_ids() == set()


def test_idle_dispatcher_does_not_fail_during_a_broker_outage(relay: Relay) -> None:
    relay.set_accept_mode(AcceptMode.RESET)

    assert dispatch() == 0


def test_running_dispatcher_is_reported_as_healthy(local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch) -> None:
    def is_healthy() -> bool:
        components, _ = read_heartbeats()
        return any(component.name == "dispatcher" and component.is_healthy for component in components)

    monkeypatch.setattr(dispatcher, "IDLE_SECONDS", 0.05)  # Shortens the wait for it to stop.
    stopped = threading.Event()

    running = local_worker.call(lambda: run_as("dispatcher", dispatcher.run, stopped), using="dispatcher")
    try:
        wait_until(is_healthy)
    finally:
        stopped.set()
    running.result(WAIT_TIMEOUT_SECONDS)


def test_outbox_message_is_published_again_after_a_broker_timeout(
    recipient: Recipient, relay: Relay, empty_broker: redis.Redis
) -> None:
    ExportFactory.create(destination=recipient.destination)
    assert dispatch() == 1
    job = ExportFactory.create(destination=recipient.destination)
    waiting = get_unpublished_ids()
    relay.mute()  # The connection stays open, but no response arrives.
    with pytest.raises(broker.TRANSIENT_ERRORS):
        dispatch()
    assert get_unpublished_ids() == waiting

    relay.cut()
    assert dispatch() == 1
    assert [message.job_id for message in get_queued_messages(empty_broker)].count(job.id) == 1


def test_export_runs_once_despite_a_duplicate_outbox_message(
    recipient: Recipient, empty_broker: redis.Redis, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    (message_id,) = get_unpublished_ids()
    assert dispatch() == 1
    OutboxMessage.objects.filter(message_id=message_id).update(published_at=None)  # as if the mark had been lost

    assert dispatch() == 1

    assert get_queued_ids(empty_broker) == [message_id, message_id]
    local_worker.run(job)
    local_worker.run(job)
    assert reload(job).attempt_count == 1
    assert reload(job).status == Status.COMPLETED


def test_sweeper_re_enqueues_an_export_if_its_message_is_lost(
    recipient: Recipient, empty_broker: redis.Redis, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    assert dispatch() == 1
    empty_broker.flushdb()
    assert dispatch() == 0  # The broker had confirmed the message.

    with connections["default"].cursor() as cursor:
        cursor.execute("UPDATE export_jobs SET woken_at = woken_at - interval '1 day'")
    assert run_as("worker", sweeper.run_once, 10, time_budget_seconds=10).woken == 1
    assert dispatch() == 1
    assert [message.job_id for message in get_queued_messages(empty_broker)] == [job.id]
    local_worker.run(job)
    assert reload(job).status == Status.COMPLETED


def test_concurrent_dispatchers_publish_each_outbox_message_once(
    recipient: Recipient, empty_broker: redis.Redis, local_worker: LocalWorker
) -> None:
    for _ in range(4):
        ExportFactory.create(destination=recipient.destination)
    with paused_at("dispatch.publish.before") as first:
        first_count = local_worker.call(lambda: dispatch(2), using="dispatcher")
        first.wait()  # The first dispatcher now holds its row locks.
        second_count = dispatch(10)
        first.resume()
        assert (first_count.result(), second_count) == (2, 2)

    assert len(get_queued_ids(empty_broker)) == len(set(get_queued_ids(empty_broker))) == 4
    assert get_unpublished_ids() == set()


def test_dispatcher_publishes_messages_committed_out_of_order(recipient: Recipient, empty_broker: redis.Redis) -> None:
    late_id = uuid.uuid4()
    with psycopg.connect(**connections["api"].get_connection_params()) as late:
        run_statement(
            late,
            "create_export",
            job_id=late_id,
            tenant_id=recipient.tenant.id,
            destination_id=recipient.destination.id,
            delivery_key="late",
        )
        job = ExportFactory.create(destination=recipient.destination)  # Created later, but committed earlier.
        assert dispatch() == 1
        assert [message.job_id for message in get_queued_messages(empty_broker)] == [job.id]
        late.commit()

    assert dispatch() == 1
    assert {message.job_id for message in get_queued_messages(empty_broker)} == {job.id, late_id}
    assert ExportJob.objects.get(id=late_id).created_at < ExportJob.objects.get(id=job.id).created_at


@pytest.mark.parametrize("point", ["dispatch.publish.before", "dispatch.publish.after", "dispatch.commit.before"])
def test_dispatcher_republishes_a_batch_after_losing_its_database_session(
    point: str,
    recipient: Recipient,
    empty_broker: redis.Redis,
    local_worker: LocalWorker,
    superuser_connection: psycopg.Connection[Any],
) -> None:
    ExportFactory.create(destination=recipient.destination)
    waiting = get_unpublished_ids()
    with paused_at(point) as pause_point:
        lost = local_worker.call(dispatch, using="dispatcher")
        pause_point.wait()
        terminate = "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE usename = 'exports_dispatcher'"
        assert set(superuser_connection.execute(terminate).fetchall()) == {(True,)}
        pause_point.resume()
        with pytest.raises(DatabaseError):
            lost.result()

    assert get_unpublished_ids() == waiting
    assert dispatch() == 1
    assert set(get_queued_ids(empty_broker)) == waiting
    assert len(get_queued_ids(empty_broker)) == 2  # The failure surfaced only after the first publish.
