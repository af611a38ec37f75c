"""`manage.py dispatch_outbox` as it runs in a deployment: through outages of both sides, and until SIGTERM."""

from __future__ import annotations

import signal
from typing import TYPE_CHECKING

import pytest

from exports.models import OutboxMessage
from tests.support.broker.messages import queued
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.processes import running_dispatcher, through_relay, worker_environment
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    import redis

    from config.dev.stack import Stack
    from tests.support.faults.wire_proxy import WireProxy
    from tests.support.processes import Process

pytestmark = [
    pytest.mark.processes,
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]


@pytest.fixture
def relay(stack: Stack) -> Iterator[Relay]:
    """Stand between the dispatcher and the broker."""
    with Relay("127.0.0.1", stack.broker.port) as standing:
        yield standing


@pytest.fixture
def dispatching(stack: Stack, spool: Path, relay: Relay, proxy: WireProxy) -> Iterator[Process]:
    """Run the dispatcher with both its lines through the tests' hands."""
    environment = worker_environment(stack.broker.url(), spool, "dispatcher")
    environment["BROKER_URL"] = through_relay(relay, environment["BROKER_URL"])
    environment["DISPATCHER_DATABASE_URL"] = through_relay(proxy, environment["DISPATCHER_DATABASE_URL"])
    with running_dispatcher(environment, spool.parent / "dispatcher.log") as process:
        yield process


def all_published() -> bool:
    return not OutboxMessage.objects.filter(published_at=None).exists()


@pytest.mark.parametrize("accept_mode", [AcceptMode.CLOSED, AcceptMode.RESET])
def test_an_outage_of_the_broker_is_waited_out(
    accept_mode: AcceptMode, dispatching: Process, relay: Relay, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    ExportFactory.create(destination=recipient.destination)
    wait_until(all_published)
    relay.set_accept_mode(accept_mode)
    relay.cut()
    job = ExportFactory.create(destination=recipient.destination)
    dispatching.wait_for("dispatch_failed")
    assert not all_published()

    relay.set_accept_mode(AcceptMode.OPEN)
    wait_until(all_published)
    assert dispatching.is_running
    assert job.id in {message.job_id for message in queued(empty_broker)}


@pytest.mark.parametrize("accept_mode", [AcceptMode.CLOSED, AcceptMode.RESET])
def test_an_outage_of_the_database_is_waited_out(
    accept_mode: AcceptMode, dispatching: Process, proxy: WireProxy, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    ExportFactory.create(destination=recipient.destination)
    wait_until(all_published)
    proxy.set_accept_mode(accept_mode)
    proxy.cut()
    job = ExportFactory.create(destination=recipient.destination)
    dispatching.wait_for("dispatch_failed")
    assert not all_published()

    proxy.set_accept_mode(AcceptMode.OPEN)
    wait_until(all_published)
    assert job.id in {message.job_id for message in queued(empty_broker)}


def test_a_signal_ends_it_with_success_after_the_batch_in_hand_and_a_second_one_changes_nothing(
    dispatching: Process, recipient: Recipient
) -> None:
    ExportFactory.create(destination=recipient.destination)
    wait_until(all_published)
    dispatching.send(signal.SIGTERM)
    if dispatching.is_running:
        dispatching.send(signal.SIGTERM)
    assert dispatching.wait() == 0


def test_one_killed_between_publishing_and_marking_only_publishes_again(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    ExportFactory.create(destination=recipient.destination)
    environment = worker_environment(
        stack.broker.url(), spool, "dispatcher", EXPORT_FAILPOINTS="dispatch.publish.after=kill"
    )
    with running_dispatcher(environment, spool.parent / "killed.log") as process:
        assert process.wait(60) == -signal.SIGKILL
    assert not all_published()

    again = worker_environment(stack.broker.url(), spool, "dispatcher")
    with running_dispatcher(again, spool.parent / "again.log"):
        wait_until(all_published)
    one, other = queued(empty_broker)
    assert one.message_id == other.message_id
