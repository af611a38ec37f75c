"""Tests for `manage.py dispatch_outbox` during outages, shutdown and crashes."""

import signal
from collections.abc import Iterator
from pathlib import Path

import pytest
import redis

from config.dev.stack import Stack
from exports.models import OutboxMessage
from tests.support.broker.messages import get_queued_messages
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.faults.wire_proxy import WireProxy
from tests.support.processes import Process, running_dispatcher, through_relay, worker_environment
from tests.support.waiting import wait_until

pytestmark = [
    pytest.mark.processes,
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]


@pytest.fixture
def relay(stack: Stack) -> Iterator[Relay]:
    """Run a TCP relay in front of the broker, so that a test can simulate a broker outage."""
    with Relay("127.0.0.1", stack.broker.port) as started_relay:
        yield started_relay


@pytest.fixture
def dispatcher(stack: Stack, spool: Path, relay: Relay, proxy: WireProxy) -> Iterator[Process]:
    """Run a dispatcher that connects to both the broker and the database through TCP relays."""
    environment = worker_environment(stack.broker.url(), spool, "dispatcher")
    environment["BROKER_URL"] = through_relay(relay, environment["BROKER_URL"])
    environment["DISPATCHER_DATABASE_URL"] = through_relay(proxy, environment["DISPATCHER_DATABASE_URL"])
    with running_dispatcher(environment, spool.parent / "dispatcher.log") as process:
        yield process


def all_published() -> bool:
    return not OutboxMessage.objects.filter(published_at=None).exists()


@pytest.mark.parametrize("accept_mode", [pytest.param(AcceptMode.CLOSED, marks=pytest.mark.soak), AcceptMode.RESET])
def test_dispatcher_resumes_after_broker_outage(
    accept_mode: AcceptMode, dispatcher: Process, relay: Relay, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    ExportFactory.create(destination=recipient.destination)
    wait_until(all_published)
    relay.set_accept_mode(accept_mode)
    relay.cut()
    job = ExportFactory.create(destination=recipient.destination)
    dispatcher.wait_for("dispatch_failed")
    assert not all_published()

    relay.set_accept_mode(AcceptMode.OPEN)
    wait_until(all_published)
    assert dispatcher.is_running
    assert job.id in {message.job_id for message in get_queued_messages(empty_broker)}


@pytest.mark.parametrize("accept_mode", [pytest.param(AcceptMode.CLOSED, marks=pytest.mark.soak), AcceptMode.RESET])
def test_dispatcher_resumes_after_database_outage(
    accept_mode: AcceptMode, dispatcher: Process, proxy: WireProxy, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    ExportFactory.create(destination=recipient.destination)
    wait_until(all_published)
    proxy.set_accept_mode(accept_mode)
    proxy.cut()
    job = ExportFactory.create(destination=recipient.destination)
    dispatcher.wait_for("dispatch_failed")
    assert not all_published()

    proxy.set_accept_mode(AcceptMode.OPEN)
    wait_until(all_published)
    assert job.id in {message.job_id for message in get_queued_messages(empty_broker)}


def test_dispatcher_exits_cleanly_after_repeated_sigterm(dispatcher: Process, recipient: Recipient) -> None:
    ExportFactory.create(destination=recipient.destination)
    wait_until(all_published)
    dispatcher.send(signal.SIGTERM)
    if dispatcher.is_running:
        dispatcher.send(signal.SIGTERM)
    assert dispatcher.wait() == 0


def test_dispatcher_publishes_a_message_again_after_a_crash(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    ExportFactory.create(destination=recipient.destination)
    environment = worker_environment(
        stack.broker.url(), spool, "dispatcher", EXPORT_FAILPOINTS="dispatch.publish.after=kill"
    )
    with running_dispatcher(environment, spool.parent / "killed.log") as process:
        assert process.wait(60) == -signal.SIGKILL
    assert not all_published()

    next_environment = worker_environment(stack.broker.url(), spool, "dispatcher")
    with running_dispatcher(next_environment, spool.parent / "again.log"):
        wait_until(all_published)
    first, second = get_queued_messages(empty_broker)
    assert first.message_id == second.message_id
