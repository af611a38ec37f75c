"""What the worker relies on in Celery and the broker, held by a real worker process and the broker's own records."""

from __future__ import annotations

import signal
from typing import TYPE_CHECKING

import pytest

from exports.models import OutboxMessage
from exports.queue import dispatcher
from exports.states import Status
from tests.support.broker.messages import held_by, unsettled
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.processes import is_stopped, running_worker, through_relay, worker_environment
from tests.support.queries import get_transitions, reload
from tests.support.routing import run_as
from tests.support.waiting import lock_contacts, wait_until

if TYPE_CHECKING:
    from pathlib import Path

    import redis

    from config.dev.stack import Stack
    from exports.models import ExportJob
    from tests.support.faults.wire_proxy import WireProxy
    from tests.support.processes import Process

pytestmark = [
    pytest.mark.processes,
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]

DELIVERED = ["Claimed", "DeliveryAuthorized", "Finished"]


def woken(recipient: Recipient) -> ExportJob:
    """Return an export whose wake-up is at the broker."""
    job = ExportFactory.create(destination=recipient.destination)
    run_as("dispatcher", dispatcher.run_once, 10)
    return job


def stands(process: Process) -> None:
    """Wait until the process has stopped itself at its point."""
    wait_until(lambda: is_stopped(process.pid))


def test_a_message_is_unsettled_until_the_claim_is_confirmed(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    environment = worker_environment(stack.broker.url(), spool, EXPORT_FAILPOINTS="acknowledge.before=stop")
    with running_worker(environment, spool.parent / "worker.log") as worker:
        job = woken(recipient)
        stands(worker)

        assert reload(job).status == Status.RUNNING
        assert [message.job_id for message in unsettled(empty_broker)] == [job.id]


def test_settling_right_after_the_confirmed_claim_empties_the_brokers_unsettled_set(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    with running_worker(worker_environment(stack.broker.url(), spool), spool.parent / "worker.log"), lock_contacts():
        job = woken(recipient)
        wait_until(lambda: reload(job).status == Status.RUNNING)

        # The whole build and upload are still to come, and the broker already holds nothing.
        wait_until(lambda: not held_by(empty_broker))
        assert reload(job).status == Status.RUNNING


@pytest.mark.parametrize("point", ["claim.before", "claim.after", "acknowledge.before"])
def test_the_message_of_a_worker_killed_before_settlement_comes_back(
    point: str, stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    environment = worker_environment(stack.broker.url(), spool, EXPORT_FAILPOINTS=f"{point}=kill")
    with running_worker(
        environment, spool.parent / "killed.log", app="tests.support.broker.short_visibility_app"
    ) as worker:
        job = woken(recipient)
        assert worker.wait() == -signal.SIGKILL
    assert [message.job_id for message in unsettled(empty_broker)] == [job.id]

    again = worker_environment(stack.broker.url(), spool)
    # Delivered again it either claims the job, or finds it Running and does nothing: recovery's case.
    expected = DELIVERED if point == "claim.before" else ["Claimed"]
    with running_worker(again, spool.parent / "next.log", app="tests.support.broker.short_visibility_app"):
        wait_until(lambda: not held_by(empty_broker) and get_transitions(job) == expected)
    assert OutboxMessage.objects.filter(job_id=job.id).count() == 1


def test_the_message_of_a_worker_killed_after_settlement_does_not_come_back(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    environment = worker_environment(stack.broker.url(), spool)
    with running_worker(environment, spool.parent / "killed.log") as worker, lock_contacts():
        job = woken(recipient)
        wait_until(lambda: reload(job).status == Status.RUNNING and not held_by(empty_broker))
        worker.send(signal.SIGKILL)
        assert worker.wait() == -signal.SIGKILL

    assert held_by(empty_broker) == []
    assert get_transitions(job) == ["Claimed"]  # the row carries it, and recovery finds it there


def test_a_wake_up_that_cannot_be_settled_goes_back_and_is_delivered_again(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis, proxy: WireProxy
) -> None:
    environment = worker_environment(stack.broker.url(), spool)
    environment["WORKER_DATABASE_URL"] = through_relay(proxy, environment["WORKER_DATABASE_URL"])
    with running_worker(environment, spool.parent / "worker.log"):
        proxy.set_accept_mode(AcceptMode.RESET)
        proxy.cut()
        tries = proxy.accepted
        job = woken(recipient)
        wait_until(lambda: proxy.accepted >= tries + 2)  # refused, gone back, delivered again, refused again
        assert reload(job).status == Status.QUEUED
        assert [message.job_id for message in held_by(empty_broker)] == [job.id]

        proxy.set_accept_mode(AcceptMode.OPEN)
        wait_until(lambda: reload(job).status == Status.COMPLETED)
    assert unsettled(empty_broker) == []
    assert reload(job).attempt_count == 1


def test_a_broker_blip_sends_no_settled_message_again_and_the_worker_goes_on_consuming(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    with Relay("127.0.0.1", stack.broker.port) as relay:
        url = through_relay(relay, stack.broker.url())
        environment = worker_environment(url, spool, EXPORT_FAILPOINTS="build.after=stop")
        with running_worker(environment, spool.parent / "worker.log") as worker:
            first = woken(recipient)
            stands(worker)
            relay.set_accept_mode(AcceptMode.CLOSED)
            relay.cut()
            worker.send(signal.SIGCONT)
            wait_until(lambda: reload(first).status == Status.COMPLETED)
            relay.set_accept_mode(AcceptMode.OPEN)
            second = woken(recipient)
            wait_until(lambda: reload(second).status == Status.COMPLETED)

    assert reload(first).attempt_count == 1
    assert unsettled(empty_broker) == []
