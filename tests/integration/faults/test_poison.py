"""One job whose build ends its process every time, among healthy ones: they arrive, and it alone is exhausted."""

from __future__ import annotations

from contextlib import ExitStack
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest

from exports.models import ExportJob
from exports.queue import dispatcher
from exports.states import FailureReason, Status
from reconciliation import recovery
from tests.support.factories import ExportFactory, Recipient
from tests.support.processes import Process, running_worker, worker_environment
from tests.support.queries import get_transitions, reload
from tests.support.routing import run_as
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.stack import Stack

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]

HEALTHY = 10
ATTEMPTS = 2
REST_SECONDS = 120.0


class Supervisor:
    """Starts the worker again whenever it dies, as whatever runs it in production does."""

    def __init__(self, environment: dict[str, str], directory: Path, stack: ExitStack) -> None:
        self._environment = environment
        self._directory = directory
        self._stack = stack
        self.deaths = -1
        self._worker: Process | None = None

    def look(self) -> None:
        """See whether it lives, and keep outbox and expired leases moving as beat and the dispatcher do."""
        if self._worker is None or not self._worker.is_running:
            self.deaths += 1
            log = self._directory / f"worker{self.deaths}.log"
            # One export at a time: what else ran in a process that dies loses an attempt too.
            worker = running_worker(self._environment, log, app="tests.support.poisoned", slots=1)
            self._worker = self._stack.enter_context(worker)
        run_as("worker", recovery.recover)
        run_as("dispatcher", dispatcher.run_once, 100)


def told_about(poison: ExportJob) -> dict[str, str]:
    """Return what makes workers die of this job."""
    return {
        "EXPORT_MAX_ATTEMPTS": str(ATTEMPTS),
        "EXPORT_TEST_POISON": str(poison.id),
    }


def to_rest(environment: dict[str, str], directory: Path) -> int:
    """Let a deployment go on until every export rests; return how often its worker died."""
    with ExitStack() as processes:
        supervisor = Supervisor(environment, directory, processes)

        def all_at_rest() -> bool:
            supervisor.look()
            return not ExportJob.objects.filter(status__in=["Queued", "Running", "Delivering"]).exists()

        wait_until(all_at_rest, REST_SECONDS)
    return supervisor.deaths


def test_a_job_that_kills_its_process_runs_out_of_attempts_and_no_healthy_one_does(
    stack: Stack, spool: Path, recipient: Recipient, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, max_attempts=ATTEMPTS)
    jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(HEALTHY)]
    poison = ExportFactory.create(destination=recipient.destination)

    deaths = to_rest(worker_environment(stack.broker.url(), spool, **told_about(poison)), spool.parent)

    assert (reload(poison).status, reload(poison).failure_reason) == (Status.FAILED, FailureReason.ATTEMPTS_EXHAUSTED)
    assert deaths == get_transitions(poison).count("Claimed") == ATTEMPTS
    assert {reload(job).status for job in jobs} == {Status.COMPLETED}
