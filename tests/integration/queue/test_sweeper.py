"""The matrix row "The sweeper": a test a sentence, quoted in our own words."""

from __future__ import annotations

import json
import logging
from dataclasses import replace
from io import StringIO
from typing import TYPE_CHECKING, Any

import psycopg
import pytest
from django.core.management import call_command
from django.db import connections

from exports import failpoints
from exports.models import Destination, ExportJob, OutboxMessage
from exports.queue import policy, sweeper
from exports.states import Claim, Status
from tests.support.constants import ALIASES
from tests.support.database.sessions import Background, run, session
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_wake_up_ids, reload
from tests.support.routing import run_as
from tests.support.transitions import backdate_wake_up, claim_arguments

if TYPE_CHECKING:
    from collections.abc import Iterator

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

MINUTE = 60.0


@pytest.fixture(autouse=True)
def _disarmed() -> Iterator[None]:
    yield
    failpoints.disarm()


@pytest.fixture
def destination() -> Destination:
    return DestinationFactory.create(approved=True)


def sweep(batch: int = 500, *, seconds: float = 30.0) -> sweeper.SweepResult:
    return run_as("worker", sweeper.run_once, batch, time_budget_seconds=seconds)


def publish(job: ExportJob) -> None:
    """Mark every wake-up of this export as its dispatcher does."""
    OutboxMessage.objects.db_manager("dispatcher").mark_published(message_ids=get_wake_up_ids(job))


def test_a_job_woken_31_minutes_ago_is_republished_and_one_of_29_minutes_is_not(destination: Destination) -> None:
    """The only message lost and woken_at 31 minutes old: republished; the control at 29 minutes is not."""
    lost, control = ExportFactory.create(destination=destination), ExportFactory.create(destination=destination)
    backdate_wake_up(lost, seconds=31 * MINUTE)
    backdate_wake_up(control, seconds=29 * MINUTE)

    assert sweep() == sweeper.SweepResult(woken=1, batches=1)
    assert [len(get_wake_up_ids(lost)), len(get_wake_up_ids(control))] == [2, 1]
    assert reload(lost).woken_at > lost.woken_at
    assert [reload(lost).sweep_count, reload(control).sweep_count] == [1, 0]


def test_the_new_wake_up_has_an_id_of_its_own(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    backdate_wake_up(job, seconds=31 * MINUTE)
    sweep()

    first, second = get_wake_up_ids(job)
    assert first != second
    assert job.id not in {first, second}


def test_a_job_that_leaves_queued_while_the_sweep_runs_gets_no_outbox_row(destination: Destination) -> None:
    """A job leaving Queued during the sweep gets no wake-up."""
    job = ExportFactory.create(destination=destination)
    backdate_wake_up(job, seconds=31 * MINUTE)
    with session("worker") as worker:
        worker.autocommit = False
        run(worker, "claim", **claim_arguments(job, destination))
        swept = sweep()
        worker.commit()

    assert (swept.woken, sweep().woken) == (0, 0)
    assert (reload(job).status, len(get_wake_up_ids(job))) == (Status.RUNNING, 1)


def test_a_job_that_left_queued_just_before_the_statement_gets_no_outbox_row(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    backdate_wake_up(job, seconds=31 * MINUTE)

    def claimed_meanwhile() -> None:
        with session("worker") as worker:
            run(worker, "claim", **claim_arguments(job, destination))

    failpoints.arm("sweep.before", claimed_meanwhile)

    assert sweep().woken == 0
    assert len(get_wake_up_ids(job)) == 1


def test_a_row_locked_by_a_cancellation_is_skipped_and_taken_by_the_next_sweep(destination: Destination) -> None:
    """A row that a cancellation holds is skipped, and picked up by the next sweep."""
    held, free = ExportFactory.create(destination=destination), ExportFactory.create(destination=destination)
    backdate_wake_up(held, free, seconds=31 * MINUTE)
    with session("api") as api, api.transaction():
        run(api, "lock_for_cancellation", tenant_id=held.tenant_id, job_id=held.id)
        first = Background(sweep).result()

    assert (first.woken, len(get_wake_up_ids(held)), len(get_wake_up_ids(free))) == (1, 1, 2)
    assert sweep().woken == 1
    assert len(get_wake_up_ids(held)) == 2


def test_each_republication_raises_sweep_count(destination: Destination) -> None:
    """Each republication increments sweep_count."""
    job = ExportFactory.create(destination=destination)
    for republished in range(1, 4):
        backdate_wake_up(job, seconds=31 * MINUTE)
        sweep()
        assert reload(job).sweep_count == republished


def test_a_count_that_keeps_rising_is_a_warning_that_names_the_job(
    destination: Destination, caplog: pytest.LogCaptureFixture
) -> None:
    job = ExportFactory.create(destination=destination)
    with caplog.at_level(logging.WARNING, "exports.queue.sweeper"):
        often = []
        for _ in range(sweeper.MIN_SWEEPS_TO_WARN):
            publish(job)
            backdate_wake_up(job, seconds=31 * MINUTE)
            often.append(sweep().swept_repeatedly)

    assert often == [0] * (sweeper.MIN_SWEEPS_TO_WARN - 1) + [1]
    assert [record.__dict__["job_id"] for record in caplog.records] == [str(job.id)]


def test_an_export_that_waits_in_the_outbox_all_the_while_has_lost_nothing_and_is_no_warning(
    destination: Destination, caplog: pytest.LogCaptureFixture
) -> None:
    """A long backlog, or a dispatcher that is away: woken again for safety's sake, counted, and not called lost."""
    job = ExportFactory.create(destination=destination)
    with caplog.at_level(logging.WARNING, "exports.queue.sweeper"):
        for _ in range(sweeper.MIN_SWEEPS_TO_WARN + 1):
            backdate_wake_up(job, seconds=31 * MINUTE)
            assert sweep() == sweeper.SweepResult(woken=1, batches=1)
        publish(job)
        backdate_wake_up(job, seconds=31 * MINUTE)
        assert caplog.records == []
        assert sweep().swept_repeatedly == 1


class AtNight(policy.BuiltInPolicy):
    """A company's own."""

    def evaluate(self, job: ExportJob) -> policy.Decision:  # noqa: ARG002 - what it is like
        return policy.PolicyHold("Nothing goes out at night.")


class Broken(policy.BuiltInPolicy):
    """A company's own that no worker gets an answer from."""

    def evaluate(self, job: ExportJob) -> policy.Decision:
        raise KeyError(job.id)


def swept_repeatedly(job: ExportJob) -> int:
    """Lose each wake-up of an export until it has been swept often, and once more; return how often that was told."""
    reports = 0
    for _ in range(sweeper.MIN_SWEEPS_TO_WARN + 1):
        publish(job)
        backdate_wake_up(job, seconds=31 * MINUTE)
        reports += sweep().swept_repeatedly
    return reports


def test_what_policy_holds_is_woken_again_and_again_and_called_lost_only_once_it_may_go(
    destination: Destination, settings: Any, caplog: pytest.LogCaptureFixture
) -> None:
    """No hold is on record for that: workers look at it each time, and leave it."""
    job, before = ExportFactory.create(destination=destination), settings.EXPORTS
    settings.EXPORTS = replace(before, policy=f"{__name__}.{AtNight.__name__}")
    with caplog.at_level(logging.WARNING, "exports.queue.sweeper"):
        assert swept_repeatedly(job) == 0
    assert caplog.records == []

    settings.EXPORTS = before
    assert swept_repeatedly(job) == sweeper.MIN_SWEEPS_TO_WARN + 1


def test_what_waits_for_a_contract_is_not_called_lost(destination: Destination) -> None:
    Destination.objects.filter(id=destination.id).update(active_contract=None)

    assert swept_repeatedly(ExportFactory.create(destination=destination)) == 0


def test_a_policy_that_fails_ends_no_sweep_and_what_it_leaves_is_told(destination: Destination, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, policy=f"{__name__}.{Broken.__name__}")

    assert swept_repeatedly(ExportFactory.create(destination=destination)) == 2


def test_policy_is_asked_about_so_many_of_a_batch_and_first_about_those_lost_lately(
    destination: Destination, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr(sweeper, "MAX_POLICY_CHECKS", 1)
    older, newer = ExportFactory.create(destination=destination), ExportFactory.create(destination=destination)
    swept_repeatedly(older)
    for _ in range(sweeper.MIN_SWEEPS_TO_WARN):
        caplog.clear()
        publish(older)
        publish(newer)
        backdate_wake_up(older, newer, seconds=31 * MINUTE)
        sweep()

    assert [record.__dict__["job_id"] for record in caplog.records] == [str(newer.id)]


def test_a_sweep_goes_on_batch_after_batch_until_nothing_is_due(destination: Destination) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(7)]
    backdate_wake_up(*jobs, seconds=31 * MINUTE)

    assert sweep(batch=3) == sweeper.SweepResult(woken=7, batches=3)
    assert {len(get_wake_up_ids(job)) for job in jobs} == {2}


def test_a_sweep_out_of_time_ends_after_the_batch_in_hand_and_says_so(destination: Destination) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(5)]
    backdate_wake_up(*jobs, seconds=31 * MINUTE)

    assert sweep(batch=2, seconds=0) == sweeper.SweepResult(woken=2, batches=1, finished=False)
    assert sweep(batch=2).woken == 3


def test_two_sweeps_at_once_wake_each_job_once(destination: Destination) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(40)]
    backdate_wake_up(*jobs, seconds=31 * MINUTE)

    sweeps = [Background(lambda: sweep(batch=5)) for _ in range(2)]

    assert sum(each.result().woken for each in sweeps) == len(jobs)
    assert {len(get_wake_up_ids(job)) for job in jobs} == {2}


def test_a_lost_connection_ends_the_sweep_and_the_next_one_finishes_it(
    destination: Destination, admin_url: str
) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(4)]
    backdate_wake_up(*jobs, seconds=31 * MINUTE)

    def lose() -> None:
        failpoints.disarm()
        pid = connections["worker"].connection.info.backend_pid
        with psycopg.connect(admin_url, autocommit=True) as admin:
            admin.execute("SELECT pg_terminate_backend(%s, 5000)", [pid])

    failpoints.arm("sweep.after", lose)
    first = sweep(batch=2)
    second = sweep(batch=2)

    assert first.finished is False
    assert second.finished is True
    assert {len(get_wake_up_ids(job)) for job in jobs} == {2}


def test_a_swept_job_is_still_claimed_only_once(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    backdate_wake_up(job, seconds=31 * MINUTE)
    sweep()
    jobs = ExportJob.objects.db_manager("worker")
    claims = [jobs.claim(**claim_arguments(job, destination)) for _ in get_wake_up_ids(job)]

    assert claims == [Claim.CLAIMED, Claim.LOST]


def test_sweep_once_prints_its_counts(destination: Destination, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, sweep_after_seconds=60.0)
    backdate_wake_up(ExportFactory.create(destination=destination), seconds=61)
    out = StringIO()

    call_command("sweep", "--once", stdout=out)

    assert json.loads(out.getvalue()) == {"woken": 1, "batches": 1, "swept_repeatedly": 0, "finished": True}
