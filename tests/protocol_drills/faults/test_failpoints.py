"""Tests that the invariants survive an exception, a lost connection or SIGKILL at a failpoint."""

import os
import signal
import time
from contextlib import suppress
from typing import TYPE_CHECKING, Any

import pytest
from django.conf import settings
from django.db import DatabaseError, InterfaceError

from exports.support import failpoints
from exports.worker import spool_clean_up
from tests.support.constants import ALIASES
from tests.support.factories import Recipient
from tests.support.faults.child_processes import run_in_child
from tests.support.faults.connections import break_connection
from tests.support.faults.convergence import assert_invariants, converge
from tests.support.faults.failpoint_list import all_points
from tests.support.faults.scenarios import DOWNLOAD_POINTS, POINTS_WITHOUT_SCENARIO, SCENARIOS, STORE_POINTS, Scenario
from tests.support.roles import run_as

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path
    from uuid import UUID

    from config.dev.partner import PartnerAccount
    from exports.models import ExportJob
    from tests.support.plugins.fixtures import IncrementCounter

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

CASES = [(scenario, point) for scenario in SCENARIOS for point in scenario.points]
SINGLE_TRANSACTION = {"create", "reject", "cancel", "edit", "sweep", "wake", "requeue", "exhaust", "stop expired"}
"""The names of the crash scenarios that consist of a single transaction.

These scenarios are tested only with SIGKILL. Raising an exception would add nothing, because they
have no clean-up code.
"""


def get_marks(scenario: Scenario, point: str) -> list[pytest.MarkDecorator]:
    """Return the pytest marks for a failpoint's exception and lost connection tests.

    The regular suite tests every failpoint of the `deliver` scenario and the first failpoint of every
    other scenario. The remaining failpoints get the `soak` mark.
    """
    return [] if scenario.name == "deliver" or point == scenario.points[0] else [pytest.mark.soak]


all_cases = pytest.mark.parametrize("case", CASES, ids=[f"{scenario.name}-{point}" for scenario, point in CASES])
multi_step_cases = pytest.mark.parametrize(
    "case",
    [
        pytest.param((scenario, point), id=f"{scenario.name}-{point}", marks=get_marks(scenario, point))
        for scenario, point in CASES
        if scenario.name not in SINGLE_TRANSACTION
    ],
)


@pytest.fixture(autouse=True)
def _restore_settings(settings: Any) -> None:
    """Restore `settings.EXPORTS` after the test, because `crash_and_recover()` overwrites that setting."""
    settings.EXPORTS = settings.EXPORTS


def test_every_nonexempt_failpoint_has_a_scenario() -> None:
    assert all_points() == {point for _, point in CASES} | {*STORE_POINTS, *DOWNLOAD_POINTS} | POINTS_WITHOUT_SCENARIO


@pytest.mark.soak_except(
    "dispatch-dispatch.publish.before",
    "deliver-finished.after",
    "deliver encrypted-build.after",
    "stop-stopped.before",
    "fail-failed.before",
    "name*remove",
    "release-returned.before",
    "resolve-recover.stat.before",
    "acknowledge*",
)
@multi_step_cases
def test_invariants_hold_after_an_exception(
    case: tuple[Scenario, str], partner: PartnerAccount, increment_counter: IncrementCounter
) -> None:
    increment_counter("failpoints: exception")
    assert_invariants(
        *crash_and_recover(case, partner, lambda job_id: fail_at(case, job_id, failpoints.ACTIONS["raise"]))
    )


@pytest.mark.soak_except(
    "dispatch-dispatch.publish.before",
    "deliver-delivery.after_intent",
    "deliver encrypted-build.after",
    "stop-stopped.before",
    "fail-failed.before",
    "name*remove",
    "release-returned.before",
    "resolve-recover.stat.before",
    "acknowledge*",
)
@multi_step_cases
def test_invariants_hold_after_a_lost_connection(
    case: tuple[Scenario, str], partner: PartnerAccount, increment_counter: IncrementCounter
) -> None:
    increment_counter("failpoints: lost connection")
    assert_invariants(
        *crash_and_recover(case, partner, lambda job_id: fail_at(case, job_id, lambda: break_connection(case[0].role)))
    )


@pytest.mark.soak_except("create-*", "dispatch-*", "cancel-*", "deliver-*", "stop-*", "requeue-*", "resolve-*")
@all_cases
def test_invariants_hold_after_sigkill(
    case: tuple[Scenario, str], partner: PartnerAccount, spool: Path, increment_counter: IncrementCounter
) -> None:
    increment_counter("failpoints: SIGKILL")
    scenario, point = case

    def kill(job_id: UUID) -> None:
        with run_in_child(scenario.name, job_id, f"{point}=kill") as step:
            assert step.wait() == -signal.SIGKILL

    recipient, job = crash_and_recover(case, partner, kill)
    clean_up(spool)
    assert_invariants(recipient, job)


def crash_and_recover(
    case: tuple[Scenario, str], partner: PartnerAccount, crash: Callable[[UUID], None]
) -> tuple[Recipient, ExportJob]:
    """Set up a scenario, call `crash`, and run recovery until the export reaches its final status."""
    scenario, _ = case
    recipient = scenario.create_recipient(partner)
    settings.EXPORTS = scenario.get_settings()
    job_id = scenario.arrange(recipient)

    crash(job_id)

    job = converge(scenario, job_id)
    assert job.status in scenario.final_statuses
    return recipient, job


def fail_at(case: tuple[Scenario, str], job_id: UUID, action: Callable[[], None]) -> None:
    """Run a scenario in this process, and call `action` the first time that the failpoint is reached."""
    scenario, point = case
    reached: list[str] = []

    def once() -> None:
        if not reached:
            reached.append(point)
            action()

    failpoints.arm(point, once)
    with suppress(failpoints.FailpointError, DatabaseError, InterfaceError):
        scenario.act(job_id, scenario.role)
    failpoints.disarm()
    assert reached == [point]


def clean_up(spool: Path) -> None:
    """Backdate the spool files, and run the spool clean-up job."""
    long_ago = time.time() - 3600
    for file in spool.iterdir():
        os.utime(file, (long_ago, long_ago))
    run_as("worker", spool_clean_up.run_once, 100)
