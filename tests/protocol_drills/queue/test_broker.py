"""Tests for message acknowledgment and redelivery with a real worker.

They also check that Celery and kombu still behave as the application's helpers expect.
"""

import signal
from pathlib import Path

import pytest
import redis

from config.dev.stack import Stack
from exports.background import broker
from exports.compat.kombu_redis import get_redis_client
from exports.models import ExportJob, OutboxMessage
from exports.queue import dispatcher
from exports.states import Status
from tests.support.broker.messages import get_all_messages, get_unacknowledged_messages
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.faults.wire_proxy import WireProxy
from tests.support.processes import Process, is_stopped, running_worker, through_relay, worker_environment
from tests.support.queries import get_transitions, reload
from tests.support.roles import run_as
from tests.support.waiting import lock_contacts, wait_until

pytestmark = [
    pytest.mark.processes,
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]

DELIVERED = ["Claimed", "DeliveryAuthorized", "Finished"]


def dispatch_export(recipient: Recipient) -> ExportJob:
    """Create an export, and publish its wake-up message to the broker."""
    job = ExportFactory.create(destination=recipient.destination)
    run_as("dispatcher", dispatcher.run_once, 10)
    return job


def wait_until_stopped(process: Process) -> None:
    """Wait until a failpoint has suspended the process."""
    wait_until(lambda: is_stopped(process.pid))


def test_message_stays_unacknowledged_until_the_export_is_claimed(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    environment = worker_environment(stack.broker.url(), spool, EXPORT_FAILPOINTS="acknowledge.before=stop")
    with running_worker(environment, spool.parent / "worker.log") as worker:
        job = dispatch_export(recipient)
        wait_until_stopped(worker)

        assert reload(job).status == Status.RUNNING
        assert [message.job_id for message in get_unacknowledged_messages(empty_broker)] == [job.id]


def test_message_is_acknowledged_before_the_build_finishes(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    with running_worker(worker_environment(stack.broker.url(), spool), spool.parent / "worker.log"), lock_contacts():
        job = dispatch_export(recipient)
        wait_until(lambda: reload(job).status == Status.RUNNING)

        # The build is blocked by the lock on the contacts.
        wait_until(lambda: not get_all_messages(empty_broker))
        assert reload(job).status == Status.RUNNING


@pytest.mark.parametrize(
    "point",
    [
        "claim.before",
        pytest.param("claim.after", marks=pytest.mark.soak),
        pytest.param("acknowledge.before", marks=pytest.mark.soak),
    ],
)
def test_message_is_redelivered_if_worker_dies_before_acknowledging(
    point: str, stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    environment = worker_environment(stack.broker.url(), spool, EXPORT_FAILPOINTS=f"{point}=kill")
    with running_worker(
        environment, spool.parent / "killed.log", app="tests.support.broker.short_visibility_app"
    ) as worker:
        job = dispatch_export(recipient)
        assert worker.wait() == -signal.SIGKILL
    assert [message.job_id for message in get_unacknowledged_messages(empty_broker)] == [job.id]

    next_environment = worker_environment(stack.broker.url(), spool)
    # The second worker claims the export, or finds it Running and leaves it to recovery.
    expected = DELIVERED if point == "claim.before" else ["Claimed"]
    with running_worker(next_environment, spool.parent / "next.log", app="tests.support.broker.short_visibility_app"):
        wait_until(lambda: not get_all_messages(empty_broker) and get_transitions(job) == expected)
    assert OutboxMessage.objects.filter(job_id=job.id).count() == 1


def test_message_is_not_redelivered_if_worker_dies_after_acknowledging(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    environment = worker_environment(stack.broker.url(), spool)
    with running_worker(environment, spool.parent / "killed.log") as worker, lock_contacts():
        job = dispatch_export(recipient)
        wait_until(lambda: reload(job).status == Status.RUNNING and not get_all_messages(empty_broker))
        worker.send(signal.SIGKILL)
        assert worker.wait() == -signal.SIGKILL

    assert get_all_messages(empty_broker) == []
    assert get_transitions(job) == ["Claimed"]  # Recovery needs only the row.


def test_message_is_requeued_during_database_outage(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis, proxy: WireProxy
) -> None:
    environment = worker_environment(stack.broker.url(), spool)
    environment["WORKER_DATABASE_URL"] = through_relay(proxy, environment["WORKER_DATABASE_URL"])
    with running_worker(environment, spool.parent / "worker.log"):
        proxy.set_accept_mode(AcceptMode.RESET)
        proxy.cut()
        tries = proxy.accepted
        job = dispatch_export(recipient)
        wait_until(lambda: proxy.accepted >= tries + 2)  # At least two failed connection attempts.
        assert reload(job).status == Status.QUEUED
        # While the worker takes or returns the message, it can be seen in neither place or in both.
        wait_until(lambda: [message.job_id for message in get_all_messages(empty_broker)] == [job.id])

        proxy.set_accept_mode(AcceptMode.OPEN)
        wait_until(lambda: reload(job).status == Status.COMPLETED)
    assert get_unacknowledged_messages(empty_broker) == []
    assert reload(job).attempt_count == 1


def test_worker_resumes_after_a_broker_outage(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    with Relay("127.0.0.1", stack.broker.port) as relay:
        url = through_relay(relay, stack.broker.url())
        environment = worker_environment(url, spool, EXPORT_FAILPOINTS="build.after=stop")
        with running_worker(environment, spool.parent / "worker.log") as worker:
            first = dispatch_export(recipient)
            wait_until_stopped(worker)
            relay.set_accept_mode(AcceptMode.CLOSED)
            relay.cut()
            worker.send(signal.SIGCONT)
            wait_until(lambda: reload(first).status == Status.COMPLETED)
            relay.set_accept_mode(AcceptMode.OPEN)
            second = dispatch_export(recipient)
            wait_until(lambda: reload(second).status == Status.COMPLETED)

    assert reload(first).attempt_count == 1
    assert get_unacknowledged_messages(empty_broker) == []


def test_kombu_channel_exposes_the_redis_client_of_the_broker(empty_broker: redis.Redis) -> None:
    empty_broker.set("probe", "value")

    with broker.open_producer() as producer:
        assert get_redis_client(producer.channel).get("probe") == b"value"
