"""A deploy, as it comes to real worker processes: SIGTERM, the bound, exit 0, and the next worker."""

from __future__ import annotations

import signal
import time
from contextlib import ExitStack
from typing import TYPE_CHECKING

import pytest

from exports.models import ExportAttemptEvent
from exports.queue import dispatcher
from exports.states import Status
from reconciliation import recovery
from tests.support.broker.messages import held_by
from tests.support.contacts import builds_blocked
from tests.support.factories import ExportFactory, Recipient
from tests.support.processes import running_dispatcher, running_worker, worker_environment
from tests.support.queries import get_lease_expiry, get_transitions, is_lease_expired, reload
from tests.support.routing import run_as
from tests.support.waiting import lock_contacts, wait_until

if TYPE_CHECKING:
    from datetime import timedelta
    from pathlib import Path

    import redis

    from config.dev.stack import Stack
    from exports.models import ExportJob
    from tests.support.processes import Process

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("audited"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]


def dispatch() -> None:
    run_as("dispatcher", dispatcher.run_once, 100)


def is_running(job: ExportJob) -> bool:
    return reload(job).status == Status.RUNNING


def test_a_build_goes_on_after_sigterm_and_a_second_one_changes_nothing(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    del empty_broker
    job = ExportFactory.create(destination=recipient.destination)
    dispatch()
    with running_worker(worker_environment(stack.broker.url(), spool), spool.parent / "worker.log") as worker:
        with lock_contacts():
            wait_until(lambda: is_running(job))
            worker.send(signal.SIGTERM)
            worker.send(signal.SIGTERM)
            late = ExportFactory.create(destination=recipient.destination)
            dispatch()
            renewed = get_lease_expiry(job)
            wait_until(lambda: get_lease_expiry(job) > renewed)  # it keeps its lease through the drain
        assert worker.wait() == 0

    assert reload(job).status == Status.COMPLETED
    assert reload(late).status == Status.QUEUED


def test_at_the_bound_the_attempt_is_given_back_and_waiting_messages_are_not_lost(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(3)]
    dispatch()
    environment = worker_environment(stack.broker.url(), spool, EXPORT_DRAIN_SECONDS="0.5")
    with lock_contacts(), running_worker(environment, spool.parent / "worker.log", slots=1) as worker:
        wait_until(lambda: any(map(is_running, jobs)))
        (building,) = filter(is_running, jobs)
        worker.send(signal.SIGTERM)
        assert worker.wait() == 0

    assert get_transitions(building) == ["Claimed"]
    assert is_lease_expired(building)
    assert list(spool.iterdir()) == []
    others = {job.id for job in jobs} - {building.id}
    assert {message.job_id for message in held_by(empty_broker)} == others


def test_a_new_worker_and_dispatcher_take_over_from_old_ones_while_exports_come_in(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    del empty_broker
    worker = worker_environment(stack.broker.url(), spool)
    dispatching = worker_environment(stack.broker.url(), spool, "dispatcher")
    with ExitStack() as processes:
        old = [
            processes.enter_context(running_dispatcher(dispatching, spool.parent / "old-dispatcher.log")),
            processes.enter_context(running_worker(worker, spool.parent / "old.log")),
        ]
        jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(10)]
        wait_until(lambda: any(reload(job).status == Status.COMPLETED for job in jobs))
        processes.enter_context(running_dispatcher(dispatching, spool.parent / "new-dispatcher.log"))
        new = processes.enter_context(running_worker(worker, spool.parent / "new.log"))
        jobs += [ExportFactory.create(destination=recipient.destination) for _ in range(10)]
        for process in old:
            process.send(signal.SIGTERM)
            jobs += [ExportFactory.create(destination=recipient.destination) for _ in range(5)]
        assert [process.wait() for process in old] == [0, 0]
        new.until(lambda: all(reload(job).status == Status.COMPLETED for job in jobs))

    assert {reload(job).attempt_count for job in jobs} == {1}
    assert recipient.list_files() == sorted(recipient.file_path(job).name for job in jobs)


BUILD_SECONDS = 60.0
MINUTE_LONG = {
    "EXPORT_DRAIN_SECONDS": "1",
    "EXPORT_MAX_ATTEMPTS": "1",
}
"""A cap of one: a single attempt that counted would be the last."""


@pytest.mark.soak
def test_three_workers_restarted_in_turn_during_a_build_of_a_minute_burn_no_attempt(
    stack: Stack, spool: Path, recipient: Recipient, empty_broker: redis.Redis
) -> None:
    del empty_broker
    job = ExportFactory.create(destination=recipient.destination)
    environment = worker_environment(stack.broker.url(), spool, **MINUTE_LONG)
    with ExitStack() as processes, ExitStack() as blocked:
        blocked.enter_context(builds_blocked())

        def another(name: str) -> Process:
            return processes.enter_context(running_worker(environment, spool.parent / f"{name}.log"))

        workers = [another(f"old{number}") for number in range(3)]
        for number in range(3):
            dispatch()
            wait_until(lambda: is_running(job) and not is_lease_expired(job))
            builds_it = next(worker for worker in workers if f":{worker.pid}:" in str(reload(job).claimed_by))
            builds_it.send(signal.SIGTERM)
            assert builds_it.wait() == 0
            workers[workers.index(builds_it)] = another(f"new{number}")
            assert run_as("worker", recovery.recover)["returned"] == 1
        dispatch()
        wait_until(lambda: is_running(job))
        time.sleep(BUILD_SECONDS)
        blocked.close()
        wait_until(lambda: reload(job).status == Status.COMPLETED)

    requeued = ExportAttemptEvent.objects.filter(job_id=job.id, kind="RequeuedByRecovery")
    assert [event.detail for event in requeued] == ["returned"] * 3
    assert (reload(job).attempt_count, len(set(get_transitions(job)))) == (4, 4)
    assert seconds_of_last_build(job) >= BUILD_SECONDS
    assert recipient.list_files() == [recipient.file_path(job).name]


def seconds_of_last_build(job: ExportJob) -> float:
    """Return what lay between the last claim and cutoff 2, by the database's clock."""
    events = ExportAttemptEvent.objects.filter(job_id=job.id).order_by("id")
    claimed, authorized = events.filter(kind="Claimed").last(), events.get(kind="DeliveryAuthorized")
    assert claimed is not None
    took: timedelta = authorized.recorded_at - claimed.recorded_at
    return took.total_seconds()
