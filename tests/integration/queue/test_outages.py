"""A worker whose broker is away: at its start, in the middle, and when it is told to go."""

from __future__ import annotations

import signal
from typing import TYPE_CHECKING

import pytest

from config.celery import configure
from exports.database.lost_response import REREAD_SECONDS
from exports.database.roles import DEFAULTS
from exports.database.sessions import RESPONSE_MARGIN_SECONDS
from exports.queue import broker, dispatcher
from exports.states import Role, Status
from exports.worker.writes import CLAIM_RETRY_SECONDS
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.processes import running_worker, through_relay, worker_environment
from tests.support.queries import reload
from tests.support.routing import run_as
from tests.support.waiting import lock_contacts

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from config.dev.stack import Stack

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]


@pytest.fixture
def relay(stack: Stack) -> Iterator[Relay]:
    """Stand between the worker and the broker."""
    with Relay("127.0.0.1", stack.broker.port) as standing:
        yield standing


def test_a_worker_started_before_its_broker_begins_to_work_when_it_comes(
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


def test_a_worker_told_to_go_while_its_broker_is_away_finishes_its_build_and_ends(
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


def test_no_unsettled_message_is_delivered_again_while_its_worker_may_still_settle_it() -> None:
    statement = float(DEFAULTS[Role.WORKER]["statement_timeout"].removesuffix("s"))
    one_answer = statement + RESPONSE_MARGIN_SECONDS
    longest_claim = CLAIM_RETRY_SECONDS + one_answer + REREAD_SECONDS + one_answer
    pause = broker.REDELIVERY_PAUSE_SECONDS[1]
    options = configure()["broker_transport_options"]
    assert options["visibility_timeout"] > longest_claim + pause
