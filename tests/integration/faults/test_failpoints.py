"""A crash at every point: an exception, a lost line, SIGKILL. Ordinary recovery follows, and the promises hold."""

from __future__ import annotations

import os
import signal
import socket
import time
from contextlib import suppress
from typing import TYPE_CHECKING, Any

import pytest
from django.conf import settings
from django.db import DatabaseError, InterfaceError, connections

from exports import failpoints
from exports.worker import spool_clean_up
from tests.support.constants import ALIASES
from tests.support.factories import Recipient
from tests.support.faults.convergence import assert_promises_hold, come_to_rest
from tests.support.faults.failpoint_list import all_points
from tests.support.faults.scenarios import BY_PEOPLE, SCENARIOS, Scenario
from tests.support.faults.steps import stepping
from tests.support.routing import run_as

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from pathlib import Path
    from uuid import UUID

    from config.dev.partner import PartnerAccount
    from exports.models import ExportJob
    from tests.support.plugins.fixtures import Count

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

CASES = [(scenario, point) for scenario in SCENARIOS for point in scenario.points]
ONE_STATEMENT = {"create", "reject", "cancel", "edit", "sweep", "wake", "requeue", "exhaust", "stop expired"}
"""Ways whose one transaction protects them, however they end; a kill shows that."""


def at_each(cases: list[tuple[Scenario, str]]) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("case", cases, ids=[f"{scenario.name}-{point}" for scenario, point in cases])


at_each_with_more_to_do = at_each([case for case in CASES if case[0].name not in ONE_STATEMENT])


@pytest.fixture(autouse=True)
def _as_before(settings: Any) -> Iterator[None]:
    """Leave nothing armed, and the limits as they were."""
    settings.EXPORTS = settings.EXPORTS
    yield
    failpoints.disarm()


def test_every_point_in_the_source_is_crashed_at() -> None:
    assert all_points() == {point for _, point in CASES} | BY_PEOPLE


def test_a_point_that_nobody_armed_does_nothing() -> None:
    failpoints.failpoint("no such point")


@at_each_with_more_to_do
def test_an_exception_at_a_point_breaks_no_promise(
    case: tuple[Scenario, str], partner: PartnerAccount, count: Count
) -> None:
    count("failpoints: an exception at each")
    assert_promises_hold(*survive(case, partner, lambda job_id: fail_at(case, job_id, failpoints.ACTIONS["raise"])))


@at_each_with_more_to_do
def test_a_line_lost_at_a_point_breaks_no_promise(
    case: tuple[Scenario, str], partner: PartnerAccount, count: Count
) -> None:
    count("failpoints: a lost line at each")
    assert_promises_hold(*survive(case, partner, lambda job_id: fail_at(case, job_id, lambda: lose_line(case[0].role))))


@at_each(CASES)
def test_a_process_killed_at_a_point_breaks_no_promise(
    case: tuple[Scenario, str], partner: PartnerAccount, spool: Path, count: Count
) -> None:
    count("failpoints: a real process killed at each")
    scenario, point = case

    def kill(job_id: UUID) -> None:
        with stepping(scenario.name, job_id, f"{point}=kill") as step:
            assert step.wait() == -signal.SIGKILL

    recipient, job = survive(case, partner, kill)
    clean_up(spool)
    assert_promises_hold(recipient, job)


def survive(
    case: tuple[Scenario, str], partner: PartnerAccount, crash: Callable[[UUID], None]
) -> tuple[Recipient, ExportJob]:
    """Let a scenario's step crash, and the deployment go on until the export rests."""
    scenario, _ = case
    recipient = scenario.recipient(partner)
    settings.EXPORTS = scenario.get_settings()
    job_id = scenario.arrange(recipient)

    crash(job_id)

    job = come_to_rest(scenario, job_id)
    assert job.status in scenario.ends
    return recipient, job


def fail_at(case: tuple[Scenario, str], job_id: UUID, action: Callable[[], None]) -> None:
    """Take a scenario's step in this process, with a failure the first time it reaches the point."""
    scenario, point = case
    struck: list[str] = []

    def once() -> None:
        if not struck:
            struck.append(point)
            action()

    failpoints.arm(point, once)
    with suppress(failpoints.Crashed, DatabaseError, InterfaceError):
        scenario.act(job_id, scenario.role)
    failpoints.disarm()
    assert struck == [point]


def lose_line(using: str) -> None:
    """Shut this thread's line to the database, if it has one."""
    raw = connections[using].connection
    if raw is not None and not raw.closed:
        with suppress(OSError), socket.socket(fileno=os.dup(raw.fileno())) as line:
            line.shutdown(socket.SHUT_RDWR)


def clean_up(spool: Path) -> None:
    """Delete the local files of dead attempts, as it is done when they are old enough."""
    long_ago = time.time() - 3600
    for file in spool.iterdir():
        os.utime(file, (long_ago, long_ago))
    run_as("worker", spool_clean_up.run_once, 100)
