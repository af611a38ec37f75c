"""Tests for sending new wake-up messages when a hold ends (invariant I5).

The number of exports woken at once does not exceed the destination's concurrency limit, unless the destination is
disabled.
"""

from datetime import timedelta
from typing import Any

import pytest

from exports.actions.change_destination import change_destination
from exports.choices import HoldCause
from exports.contracts.contract import Contract
from exports.files.safety import Check, Finding
from exports.models import Destination, DestinationContract, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.queue import sweeper
from exports.queue.holds import (
    MAINTENANCE,
    WakeResult,
    hold_destination,
    hold_for_review,
    hold_full,
    run_once,
    wake_next,
)
from exports.queue.policy import Allow, PolicyHold, Reject
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.database.sessions import run_statement, session
from tests.support.factories import DestinationFactory, ExportBatchFactory, ExportFactory, HoldFactory
from tests.support.queries import evaluate_policy, get_contract_version, get_wake_up_ids, reload
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def pause(destination: Destination, /, **scope: Any) -> Hold:
    chosen = scope or {"destination": destination, "tenant": destination.tenant}
    return run_as("api", HoldFactory.create, **chosen)


def end_hold(hold: Hold) -> None:
    Hold.objects.using("api").filter(id=hold.id).update(ended_at=ClockTimestamp(), ended_by="user:ada")


def create_overdue_export(destination: Destination) -> ExportJob:
    """Create a queued export whose last wake-up message is an hour old."""
    job = ExportFactory.create(destination=destination)
    transitions.backdate_wake_up(job, seconds=3600)
    return job


def wake_after_holds() -> WakeResult:
    return run_as("worker", run_once)


def were_woken(*jobs: ExportJob) -> list[bool]:
    """Return a list that shows whether each export has an additional wake-up message.

    Every export gets its first message when it is created.
    """
    return [len(get_wake_up_ids(job)) > 1 for job in jobs]


def test_policy_ignores_holds_that_do_not_apply_to_the_export() -> None:
    destination = DestinationFactory.create(approved=True)
    elsewhere = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination)
    for scope in ({}, {"tenant": destination.tenant}, {"destination": None}):
        hold = pause(destination, **scope)
        assert isinstance(evaluate_policy(job), PolicyHold), scope
        end_hold(hold)
    pause(elsewhere)
    run_as(
        "worker",
        hold_for_review,
        ExportFactory.create(destination=destination),
        [Finding(check=Check.NO_CONTACTS)],
        "worker:test",
    )
    assert isinstance(evaluate_policy(job), Allow)


def test_sweeper_does_not_enqueue_exports_that_are_on_hold() -> None:
    held = DestinationFactory.create(approved=True)
    free = DestinationFactory.create(approved=True)
    ExportBatchFactory.create(destination=held, count=5_000)
    waiting = create_overdue_export(held)
    due = create_overdue_export(free)
    pause(held)

    assert wake_after_holds() == WakeResult()
    assert run_as("worker", sweeper.run_once, 500, time_budget_seconds=20).woken == 1
    assert [reload(job).sweep_count for job in (waiting, due)] == [0, 1]


def test_held_exports_are_re_enqueued_once_when_the_hold_ends() -> None:
    destination = DestinationFactory.create(approved=True)
    jobs = [create_overdue_export(destination) for _ in range(3)]
    end_hold(pause(destination))

    assert wake_after_holds() == WakeResult(woken=3, released=1)
    assert were_woken(*jobs) == [True] * 3
    assert [reload(job).sweep_count for job in jobs] == [0] * 3
    assert wake_after_holds() == WakeResult()


def test_concurrency_limit_applies_to_exports_released_from_a_hold() -> None:
    destination = DestinationFactory.create(approved=True, terms={"max_running": 2})
    jobs = [create_overdue_export(destination) for _ in range(5)]
    for hold in (
        pause(destination),
        pause(destination, tenant=destination.tenant),
        pause(destination, destination=None),
    ):
        end_hold(hold)
    assert wake_after_holds().woken == 2, "three ended holds still wake only two exports"
    assert wake_after_holds() == WakeResult(), "wake-ups in flight occupy both slots"

    for job in jobs:
        if were_woken(job) == [True]:
            transitions.claim(reload(job), destination)
    assert wake_after_holds() == WakeResult(), "running exports occupy both slots"
    for number in range(3, 6):
        run_as("worker", wake_next, destination.id)
        assert sum(were_woken(*jobs)) == number


def test_freeing_a_slot_enqueues_nothing_if_the_destination_was_not_full() -> None:
    destination = DestinationFactory.create(approved=True)
    job = create_overdue_export(destination)
    run_as("worker", wake_next, destination.id)
    assert were_woken(job) == [False]


def test_export_waiting_for_capacity_is_eventually_enqueued() -> None:
    destination = DestinationFactory.create(approved=True, terms={"max_running": 1})
    job = ExportFactory.create(destination=destination)
    for _ in range(3):
        run_as("worker", hold_full, destination.id, "worker:test")
    assert Hold.objects.count() == 1, "the open hold is reused"
    assert wake_after_holds() == WakeResult()
    transitions.backdate_wake_up(job, seconds=31)
    assert wake_after_holds() == WakeResult(woken=1)
    transitions.claim(reload(job), destination)
    assert wake_after_holds() == WakeResult(released=1), "no other export is waiting"
    assert Hold.objects.get().ended_by == MAINTENANCE


def test_disabling_a_destination_rejects_all_of_its_waiting_exports() -> None:
    destination = DestinationFactory.create(approved=True, terms={"max_running": 1})
    ExportFactory.create(destination=destination, delivering=True)
    jobs = [create_overdue_export(destination) for _ in range(3)]
    run_as("worker", hold_full, destination.id, "worker:test")
    assert run_as("api", change_destination, destination, name=destination.name, is_enabled=False)
    assert wake_after_holds().woken == 3
    assert all(isinstance(evaluate_policy(job), Reject) for job in jobs)


def test_busy_destination_does_not_delay_other_destinations_after_a_global_hold() -> None:
    busy = DestinationFactory.create(approved=True)
    ExportBatchFactory.create(destination=busy, count=1_000)
    alone = create_overdue_export(DestinationFactory.create(approved=True))
    end_hold(pause(busy, destination=None))
    assert wake_after_holds() == WakeResult(woken=Contract.model_fields["max_running"].default + 1, released=1)
    assert were_woken(alone) == [True]


def test_other_holds_still_apply_after_a_global_hold_ends() -> None:
    held = DestinationFactory.create(approved=True)
    guarded = DestinationFactory.create(approved=True)
    free = DestinationFactory.create(approved=True)
    jobs = [create_overdue_export(destination) for destination in (held, guarded, free)]
    global_hold = pause(held, destination=None)
    pause(held)
    run_as("worker", hold_for_review, jobs[1], [Finding(check=Check.NO_CONTACTS)], "worker:test")
    end_hold(global_hold)
    wake_after_holds()
    assert were_woken(*jobs) == [False, False, True]


def test_releasing_a_safety_hold_wakes_only_the_held_export() -> None:
    destination = DestinationFactory.create(approved=True)
    guarded = create_overdue_export(destination)
    other = create_overdue_export(destination)
    run_as("worker", hold_for_review, guarded, [Finding(check=Check.NO_CONTACTS)], "worker:test")
    end_hold(Hold.objects.get())
    assert wake_after_holds() == WakeResult(woken=1, released=1)
    assert were_woken(guarded, other) == [True, False]


def test_export_is_not_woken_while_it_is_locked() -> None:
    destination = DestinationFactory.create(approved=True)
    job = create_overdue_export(destination)
    end_hold(pause(destination))
    with session("api") as holder:
        holder.execute("BEGIN")
        run_statement(holder, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
        assert wake_after_holds().woken == 0
    assert wake_after_holds().woken == 1


def test_exports_are_enqueued_again_when_a_refusal_hold_expires() -> None:
    destination = DestinationFactory.create(approved=True)
    job = create_overdue_export(destination)
    run_as("worker", hold_destination, destination.id, HoldCause.REFUSED, "Disk full", "worker:test")
    assert (wake_after_holds(), isinstance(evaluate_policy(job), PolicyHold)) == (WakeResult(), True)
    Hold.objects.update(until=ClockTimestamp() - timedelta(seconds=1))
    assert wake_after_holds() == WakeResult(woken=1, released=1)


def test_invalid_contract_does_not_block_other_destinations() -> None:
    broken = DestinationFactory.create(approved=True)
    valid = DestinationFactory.create(approved=True)
    DestinationContract.objects.filter(id=get_contract_version(broken).id).update(terms={})
    jobs = [create_overdue_export(broken), create_overdue_export(valid)]
    end_hold(pause(broken, destination=None))
    assert wake_after_holds().woken == 2
    decision = evaluate_policy(jobs[0])
    assert isinstance(decision, PolicyHold)
    assert "is damaged" in decision.reason
