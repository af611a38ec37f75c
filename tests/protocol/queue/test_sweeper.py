"""Tests for the sweeper (invariant I5).

If an export stays queued for too long, the sweeper creates a new wake-up message for that export. If these
messages are lost repeatedly, the sweeper logs a warning.
"""

import json
import logging
from dataclasses import replace
from io import StringIO
from typing import Any

import psycopg
import pytest
from django.core.management import call_command
from django.db import connections

from exports.models import Destination, ExportJob, OutboxMessage
from exports.models.for_policy import ExportForPolicy
from exports.queue import policy, sweeper
from exports.states import Claim, Status
from exports.support import failpoints
from tests.support.background import run_job
from tests.support.console.pages import text_of
from tests.support.constants import ALIASES
from tests.support.database.parameters import claim_parameters
from tests.support.database.sessions import BackgroundCall, run_statement, session
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.monitoring import CounterSnapshot
from tests.support.queries import get_wake_up_ids, reload
from tests.support.roles import RoleClient, run_as
from tests.support.transitions import backdate_wake_up

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

MINUTE = 60.0


@pytest.fixture
def destination() -> Destination:
    return DestinationFactory.create(approved=True)


def sweep(batch: int = 500, *, seconds: float = 30.0) -> sweeper.SweepResult:
    return run_as("worker", sweeper.run_once, batch, time_budget_seconds=seconds)


def publish(job: ExportJob) -> None:
    """Mark the export's wake-up messages as published, without sending them to the broker."""
    OutboxMessage.objects.db_manager("dispatcher").mark_published(message_ids=get_wake_up_ids(job))


def test_sweeper_re_enqueues_an_export_only_after_30_minutes(destination: Destination) -> None:
    lost = ExportFactory.create(destination=destination)
    control = ExportFactory.create(destination=destination)
    backdate_wake_up(lost, seconds=31 * MINUTE)
    backdate_wake_up(control, seconds=29 * MINUTE)
    counters = CounterSnapshot()

    assert sweep() == sweeper.SweepResult(woken=1, batches=1)
    assert [len(get_wake_up_ids(lost)), len(get_wake_up_ids(control))] == [2, 1]
    assert reload(lost).woken_at > lost.woken_at
    assert [reload(lost).sweep_count, reload(control).sweep_count] == [1, 0]
    assert counters.increase("sweeps_per_job_count") == 1


def test_health_page_shows_the_last_sweep_that_woke_an_export(destination: Destination, viewer: RoleClient) -> None:
    backdate_wake_up(ExportFactory.create(destination=destination), seconds=31 * MINUTE)

    run_job("exports.sweep")
    run_job("exports.sweep")

    assert "Sent a new wake-up message for 1 queued export." in text_of(viewer.get("/admin/health/"))


def test_sweeper_gives_each_new_outbox_message_a_new_id(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    backdate_wake_up(job, seconds=31 * MINUTE)
    sweep()

    first, second = get_wake_up_ids(job)
    assert first != second
    assert job.id not in {first, second}


def test_sweeper_skips_an_export_that_a_worker_is_claiming(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    backdate_wake_up(job, seconds=31 * MINUTE)
    with session("worker") as worker:
        worker.autocommit = False
        run_statement(worker, "claim", **claim_parameters(job, destination))
        swept = sweep()
        worker.commit()

    assert (swept.woken, sweep().woken) == (0, 0)
    assert (reload(job).status, len(get_wake_up_ids(job))) == (Status.RUNNING, 1)


def test_sweeper_skips_an_export_that_was_just_claimed(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    backdate_wake_up(job, seconds=31 * MINUTE)

    def claimed_meanwhile() -> None:
        with session("worker") as worker:
            run_statement(worker, "claim", **claim_parameters(job, destination))

    failpoints.arm("sweep.before", claimed_meanwhile)

    assert sweep() == sweeper.SweepResult(woken=0, batches=0)
    assert len(get_wake_up_ids(job)) == 1


def test_sweeper_skips_a_locked_export_until_the_next_sweep(destination: Destination) -> None:
    held = ExportFactory.create(destination=destination)
    free = ExportFactory.create(destination=destination)
    backdate_wake_up(held, free, seconds=31 * MINUTE)
    with session("api") as api, api.transaction():
        run_statement(api, "lock_for_cancellation", tenant_id=held.tenant_id, job_id=held.id)
        first = BackgroundCall(sweep).result()

    assert (first.woken, len(get_wake_up_ids(held)), len(get_wake_up_ids(free))) == (1, 1, 2)
    assert sweep().woken == 1
    assert len(get_wake_up_ids(held)) == 2


def test_each_sweep_increments_sweep_count(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    for republished in range(1, 4):
        backdate_wake_up(job, seconds=31 * MINUTE)
        sweep()
        assert reload(job).sweep_count == republished


def test_sweeper_warns_if_it_enqueues_the_same_export_repeatedly(
    destination: Destination, caplog: pytest.LogCaptureFixture
) -> None:
    ExportFactory.create(destination=destination)  # Its message stays in the outbox, which excuses no other export.
    not_overdue = ExportFactory.create(destination=destination)
    ExportJob.objects.filter(id=not_overdue.id).update(sweep_count=sweeper.MIN_SWEEPS_TO_WARN)
    publish(not_overdue)
    job = ExportFactory.create(destination=destination)
    with caplog.at_level(logging.WARNING, "exports.queue.sweeper"):
        reports = []
        for _ in range(sweeper.MIN_SWEEPS_TO_WARN):
            publish(job)
            backdate_wake_up(job, seconds=31 * MINUTE)
            reports.append(sweep().swept_repeatedly)

    assert reports == [0] * (sweeper.MIN_SWEEPS_TO_WARN - 1) + [1]
    assert [record.__dict__["job_id"] for record in caplog.records] == [str(job.id)]


def test_unpublished_messages_are_not_reported_as_lost(
    destination: Destination, caplog: pytest.LogCaptureFixture
) -> None:
    job = ExportFactory.create(destination=destination)
    with caplog.at_level(logging.WARNING, "exports.queue.sweeper"):
        for _ in range(sweeper.MIN_SWEEPS_TO_WARN + 1):
            backdate_wake_up(job, seconds=31 * MINUTE)
            assert sweep() == sweeper.SweepResult(woken=1, batches=1)
        publish(job)
        backdate_wake_up(job, seconds=31 * MINUTE)
        assert caplog.records == []
        assert sweep().swept_repeatedly == 1


class HoldingPolicy(policy.BuiltInPolicy):
    """A custom policy that holds every export."""

    def evaluate(self, export: ExportForPolicy) -> policy.Decision:  # noqa: ARG002 - inherited signature
        return policy.PolicyHold("Nothing goes out at night.")


class FailingPolicy(policy.BuiltInPolicy):
    """A custom policy that always raises an exception."""

    def evaluate(self, export: ExportForPolicy) -> policy.Decision:
        raise KeyError(export.job.id)


def count_loss_reports(job: ExportJob) -> int:
    """Simulate several lost wake-up messages for `job`, and return the number of sweeper warnings."""
    reports = 0
    for _ in range(sweeper.MIN_SWEEPS_TO_WARN + 1):
        publish(job)
        backdate_wake_up(job, seconds=31 * MINUTE)
        reports += sweep().swept_repeatedly
    return reports


def test_policy_hold_is_not_mistaken_for_a_lost_message(
    destination: Destination, settings: Any, caplog: pytest.LogCaptureFixture
) -> None:
    job = ExportFactory.create(destination=destination)
    before = settings.EXPORTS
    settings.EXPORTS = replace(before, policy=f"{__name__}.{HoldingPolicy.__name__}")
    with caplog.at_level(logging.WARNING, "exports.queue.sweeper"):
        assert count_loss_reports(job) == 0
    assert caplog.records == []

    settings.EXPORTS = before
    assert count_loss_reports(job) == sweeper.MIN_SWEEPS_TO_WARN + 1


def test_sweeper_does_not_mistake_missing_contracts_for_lost_messages(destination: Destination) -> None:
    Destination.objects.filter(id=destination.id).update(active_contract=None)

    assert count_loss_reports(ExportFactory.create(destination=destination)) == 0


def test_policy_error_does_not_suppress_warnings_about_lost_messages(destination: Destination, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, policy=f"{__name__}.{FailingPolicy.__name__}")

    assert count_loss_reports(ExportFactory.create(destination=destination)) == 2


def test_sweeper_checks_only_the_newest_stuck_exports_for_a_policy_hold(
    destination: Destination, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr(sweeper, "MAX_POLICY_CHECKS", 1)
    older = ExportFactory.create(destination=destination)
    newer = ExportFactory.create(destination=destination)
    count_loss_reports(older)
    for _ in range(sweeper.MIN_SWEEPS_TO_WARN):
        caplog.clear()
        publish(older)
        publish(newer)
        backdate_wake_up(older, newer, seconds=31 * MINUTE)
        sweep()

    assert [record.__dict__["job_id"] for record in caplog.records] == [str(newer.id)]


def test_export_without_a_contract_does_not_hide_the_lost_messages_of_another(
    destination: Destination, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr(sweeper, "MAX_POLICY_CHECKS", 1)
    unapproved = ExportFactory.create(destination=DestinationFactory.create())
    lost = ExportFactory.create(destination=destination)
    for job, sweep_count in ((unapproved, sweeper.MIN_SWEEPS_TO_WARN), (lost, sweeper.MIN_SWEEPS_TO_WARN + 1)):
        ExportJob.objects.filter(id=job.id).update(sweep_count=sweep_count)
        publish(job)
    backdate_wake_up(unapproved, lost, seconds=31 * MINUTE)

    sweep()

    assert [record.__dict__["job_id"] for record in caplog.records] == [str(lost.id)]


def test_sweeper_processes_batches_until_no_overdue_export_remains(destination: Destination) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(7)]
    backdate_wake_up(*jobs, seconds=31 * MINUTE)

    assert sweep(batch=3) == sweeper.SweepResult(woken=7, batches=3)
    assert {len(get_wake_up_ids(job)) for job in jobs} == {2}


def test_sweep_stops_after_current_batch_when_time_runs_out(destination: Destination) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(5)]
    backdate_wake_up(*jobs, seconds=31 * MINUTE)

    assert sweep(batch=2, seconds=0) == sweeper.SweepResult(woken=2, batches=1, finished=False)
    assert sweep(batch=2).woken == 3


def test_concurrent_sweeps_re_enqueue_each_export_once(destination: Destination) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(40)]
    backdate_wake_up(*jobs, seconds=31 * MINUTE)

    sweeps = [BackgroundCall(lambda: sweep(batch=5)) for _ in range(2)]

    assert sum(each.result().woken for each in sweeps) == len(jobs)
    assert {len(get_wake_up_ids(job)) for job in jobs} == {2}


def test_next_sweep_finishes_the_work_after_a_database_disconnection(destination: Destination, admin_url: str) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(4)]
    backdate_wake_up(*jobs, seconds=31 * MINUTE)

    def terminate_session() -> None:
        failpoints.disarm()
        pid = connections["worker"].connection.info.backend_pid
        with psycopg.connect(admin_url, autocommit=True) as admin:
            admin.execute("SELECT pg_terminate_backend(%s, 5000)", [pid])

    failpoints.arm("sweep.after", terminate_session)
    first = sweep(batch=2)
    second = sweep(batch=2)

    assert first.finished is False
    assert second.finished is True
    assert {len(get_wake_up_ids(job)) for job in jobs} == {2}


def test_export_enqueued_twice_is_claimed_once(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    backdate_wake_up(job, seconds=31 * MINUTE)
    sweep()
    jobs = ExportJob.objects.db_manager("worker")
    claims = [jobs.claim(**claim_parameters(job, destination)) for _ in get_wake_up_ids(job)]

    assert claims == [Claim.CLAIMED, Claim.LOST]


def test_sweep_command_prints_counters(destination: Destination, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, sweep_after_seconds=60.0)
    backdate_wake_up(ExportFactory.create(destination=destination), seconds=61)
    out = StringIO()

    call_command("sweep", "--once", stdout=out)

    assert json.loads(out.getvalue()) == {"woken": 1, "batches": 1, "swept_repeatedly": 0, "finished": True}
