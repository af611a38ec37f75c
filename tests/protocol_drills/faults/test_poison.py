"""Tests for a "poison" export, which kills every worker that runs it.

That export must fail after its last allowed attempt, and other exports must still be delivered.
"""

from contextlib import ExitStack
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest

from exports.models import ExportJob
from exports.queue import dispatcher
from exports.states import FailureReason, Status
from reconciliation import recovery
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, Recipient
from tests.support.processes import Process, running_worker, worker_environment
from tests.support.queries import get_transitions, reload
from tests.support.roles import run_as
from tests.support.transitions import expire_lease
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.stack import Stack

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=ALIASES),
]

HEALTHY = 10
ATTEMPTS = 2
TIMEOUT_SECONDS = 120.0


class Supervisor:
    """Restarts the worker process whenever it dies."""

    def __init__(self, environment: dict[str, str], directory: Path, stack: ExitStack) -> None:
        self._environment = environment
        self._directory = directory
        self._stack = stack
        self.crashes = -1
        self._worker: Process | None = None

    def poll(self) -> None:
        """Restart the worker if necessary, then run the recovery job and the dispatcher once each."""
        if self._worker is None or not self._worker.is_running:
            self.crashes += 1
            expire_lease(*ExportJob.objects.filter(status=Status.RUNNING))
            log = self._directory / f"worker{self.crashes}.log"
            # Use one slot, because a crash also costs every concurrent export an attempt.
            worker = running_worker(self._environment, log, app="tests.support.faults.poisoned_app", slots=1)
            self._worker = self._stack.enter_context(worker)
        run_as("worker", recovery.recover)
        run_as("dispatcher", dispatcher.run_once, 100)


def poison_variables(poison: ExportJob) -> dict[str, str]:
    """Return the environment variables that make a worker crash on the given export."""
    return {
        "EXPORT_MAX_ATTEMPTS": str(ATTEMPTS),
        "EXPORT_TEST_POISON": str(poison.id),
    }


def run_until_idle(environment: dict[str, str], directory: Path) -> int:
    """Supervise a worker until all exports have finished, and return the number of crashes."""
    with ExitStack() as processes:
        supervisor = Supervisor(environment, directory, processes)

        def is_idle() -> bool:
            supervisor.poll()
            return not ExportJob.objects.filter(status__in=["Queued", "Running", "Delivering"]).exists()

        wait_until(is_idle, TIMEOUT_SECONDS)
    return supervisor.crashes


@pytest.mark.soak
def test_export_fails_after_repeatedly_crashing_its_worker(
    stack: Stack, spool: Path, recipient: Recipient, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, max_attempts=ATTEMPTS)
    jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(HEALTHY)]
    poison = ExportFactory.create(destination=recipient.destination)

    crashes = run_until_idle(worker_environment(stack.broker.url(), spool, **poison_variables(poison)), spool.parent)

    assert (reload(poison).status, reload(poison).failure_reason) == (Status.FAILED, FailureReason.ATTEMPTS_EXHAUSTED)
    assert crashes == get_transitions(poison).count("Claimed") == ATTEMPTS
    assert {reload(job).status for job in jobs} == {Status.COMPLETED}
