"""A worker starts and shuts down correctly during a broker outage."""

import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from config.dev.stack import Stack
from exports.queue import dispatcher
from exports.states import Status
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.processes import running_worker, through_relay, worker_environment
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.waiting import lock_contacts

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]


@pytest.fixture
def relay(stack: Stack) -> Iterator[Relay]:
    """Run a TCP relay in front of the broker, so that a test can simulate a broker outage."""
    with Relay("127.0.0.1", stack.broker.port) as started_relay:
        yield started_relay


@pytest.mark.soak
def test_worker_recovers_if_it_starts_during_a_broker_outage(
    stack: Stack, spool: Path, recipient: Recipient, relay: Relay
) -> None:
    relay.set_accept_mode(AcceptMode.RESET)
    environment = worker_environment(through_relay(relay, stack.broker.url()), spool)
    job = ExportFactory.create(destination=recipient.destination)
    run_as("dispatcher", dispatcher.run_once, 10)
    with running_worker(environment, spool.parent / "worker.log", wait=False) as worker:
        worker.until(lambda: relay.accepted >= 2)
        assert reload(job).status == Status.QUEUED
        relay.set_accept_mode(AcceptMode.OPEN)
        worker.until(lambda: reload(job).status == Status.COMPLETED)


@pytest.mark.soak
def test_worker_shuts_down_gracefully_during_a_broker_outage(
    stack: Stack, spool: Path, recipient: Recipient, relay: Relay
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    run_as("dispatcher", dispatcher.run_once, 10)
    environment = worker_environment(through_relay(relay, stack.broker.url()), spool)
    with running_worker(environment, spool.parent / "worker.log") as worker:
        with lock_contacts():
            worker.until(lambda: reload(job).status == Status.RUNNING)
            relay.set_accept_mode(AcceptMode.RESET)
            relay.cut()
            tried = relay.accepted
            worker.until(lambda: relay.accepted > tried)
            worker.send(signal.SIGTERM)
        worker.until(lambda: reload(job).status == Status.COMPLETED)
        assert worker.wait() == 0
