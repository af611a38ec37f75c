"""Tests for graceful shutdown of real worker processes on SIGTERM."""

import signal
import time
from contextlib import ExitStack
from typing import TYPE_CHECKING

import pytest

from exports.models import ExportAttemptEvent
from exports.queue import dispatcher
from exports.states import Status
from reconciliation import recovery
from tests.support.broker.messages import get_all_messages
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, Recipient
from tests.support.processes import running_dispatcher, running_worker, worker_environment
from tests.support.queries import get_lease_expiry, get_transitions, is_lease_expired, reload
from tests.support.roles import run_as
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
    pytest.mark.usefixtures("check_invariants", "empty_broker"),
    pytest.mark.django_db(transaction=True, databases=ALIASES),
]


def dispatch() -> None:
    run_as("dispatcher", dispatcher.run_once, 100)


def is_running(job: ExportJob) -> bool:
    return reload(job).status == Status.RUNNING


@pytest.mark.soak
def test_build_finishes_despite_repeated_sigterm(stack: Stack, spool: Path, recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with running_worker(worker_environment(stack.broker.url(), spool), spool.parent / "worker.log") as worker:
        with lock_contacts():
            dispatch()
            wait_until(lambda: is_running(job))
            worker.send(signal.SIGTERM)
            worker.send(signal.SIGTERM)
            late = ExportFactory.create(destination=recipient.destination)
            dispatch()
            renewed = get_lease_expiry(job)
            wait_until(lambda: get_lease_expiry(job) > renewed)  # Renewals continue while draining.
        assert worker.wait() == 0

    assert reload(job).status == Status.COMPLETED
    assert reload(late).status == Status.QUEUED


def test_shutdown_releases_the_running_export_and_starts_no_other(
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
    assert {message.job_id for message in get_all_messages(empty_broker)} == others


@pytest.mark.soak
def test_rolling_deployment_delivers_every_export_once(stack: Stack, spool: Path, recipient: Recipient) -> None:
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
SINGLE_ATTEMPT = {
    "EXPORT_DRAIN_SECONDS": "1",
    "EXPORT_MAX_ATTEMPTS": "1",
}
"""Settings that give an export only one attempt.

If a worker restart wrongly counted toward the attempt limit, the export would fail.
"""


@pytest.mark.soak
def test_graceful_restart_does_not_count_toward_the_attempt_limit(
    stack: Stack, spool: Path, recipient: Recipient
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    environment = worker_environment(stack.broker.url(), spool, **SINGLE_ATTEMPT)
    with ExitStack() as processes, ExitStack() as blocked:
        blocked.enter_context(lock_contacts())

        def start_worker(name: str) -> Process:
            return processes.enter_context(running_worker(environment, spool.parent / f"{name}.log"))

        workers = [start_worker(f"old{number}") for number in range(3)]
        for number in range(3):
            dispatch()
            wait_until(lambda: is_running(job) and not is_lease_expired(job))
            owner = next(worker for worker in workers if f":{worker.pid}:" in str(reload(job).claimed_by))
            owner.send(signal.SIGTERM)
            assert owner.wait() == 0
            workers[workers.index(owner)] = start_worker(f"new{number}")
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
    """Return the duration of the export's last build, in seconds.

    It is measured on the database's clock, from the last `Claimed` event to the `DeliveryAuthorized` event.
    """
    events = ExportAttemptEvent.objects.filter(job_id=job.id).order_by("id")
    claimed = events.filter(kind="Claimed").last()
    authorized = events.get(kind="DeliveryAuthorized")
    assert claimed is not None
    duration: timedelta = authorized.recorded_at - claimed.recorded_at
    return duration.total_seconds()
