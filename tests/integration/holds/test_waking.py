"""Holds keep exports waiting, and whatever ends one writes their wake-ups, as many as there is room for (I5)."""

from datetime import timedelta
from typing import Any

import pytest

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
from exports.states import HoldCause
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.database.sessions import run, session
from tests.support.factories import DestinationFactory, ExportBatchFactory, ExportFactory
from tests.support.holds import close
from tests.support.queries import evaluate_policy, get_contract_version, get_wake_up_ids, reload
from tests.support.routing import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def pause(destination: Destination, /, **scope: Any) -> Hold:
    chosen = scope or {"destination": destination, "tenant": destination.tenant}
    return Hold.objects.using("api").create(cause=HoldCause.PAUSED, reason="pause", created_by="user:ada", **chosen)


def end(hold: Hold) -> None:
    Hold.objects.using("api").filter(id=hold.id).update(ended_at=ClockTimestamp(), ended_by="user:ada")


def old(destination: Destination) -> ExportJob:
    """Return a queued export whose wake-up came long ago."""
    job = ExportFactory.create(destination=destination)
    transitions.backdate_wake_up(job, seconds=3600)
    return job


def wake() -> WakeResult:
    return run_as("worker", run_once)


def woken(*jobs: ExportJob) -> list[bool]:
    """Return of each export whether it got a wake-up beside its first."""
    return [len(get_wake_up_ids(job)) > 1 for job in jobs]


def test_policy_holds_what_its_destination_its_tenant_or_everything_holds_and_nothing_else() -> None:
    destination, elsewhere = DestinationFactory.create(approved=True), DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination)
    for scope in ({}, {"tenant": destination.tenant}, {"destination": None}):
        hold = pause(destination, **scope)
        assert isinstance(evaluate_policy(job), PolicyHold), scope
        end(hold)
    pause(elsewhere)
    run_as(
        "worker",
        hold_for_review,
        ExportFactory.create(destination=destination),
        [Finding(check=Check.NO_CONTACTS)],
        "worker:test",
    )
    assert isinstance(evaluate_policy(job), Allow)


def test_while_a_hold_stands_nothing_wakes_what_it_keeps_and_the_rest_is_swept() -> None:
    held, free = DestinationFactory.create(approved=True), DestinationFactory.create(approved=True)
    ExportBatchFactory.create(destination=held, count=5_000)
    waiting, due = old(held), old(free)
    pause(held)

    assert wake() == WakeResult()
    assert run_as("worker", sweeper.run_once, 500, time_budget_seconds=20).woken == 1
    assert [reload(job).sweep_count for job in (waiting, due)] == [0, 1]


def test_the_end_of_a_hold_wakes_what_it_kept_once_and_raises_no_sweep_count() -> None:
    destination = DestinationFactory.create(approved=True)
    jobs = [old(destination) for _ in range(3)]
    end(pause(destination))

    assert wake() == WakeResult(woken=3, released=1)
    assert woken(*jobs) == [True] * 3
    assert [reload(job).sweep_count for job in jobs] == [0] * 3
    assert wake() == WakeResult()


def test_as_many_are_woken_as_may_run_and_each_attempt_that_ends_wakes_the_next() -> None:
    destination = DestinationFactory.create(approved=True, terms={"max_running": 2})
    jobs = [old(destination) for _ in range(5)]
    for hold in (
        pause(destination),
        pause(destination, tenant=destination.tenant),
        pause(destination, destination=None),
    ):
        end(hold)
    assert wake().woken == 2, "though they waited behind three holds"
    assert wake() == WakeResult(), "the two are on their way"

    for job in jobs:
        if woken(job) == [True]:
            transitions.claim(reload(job), destination)
    assert wake() == WakeResult(), "there is no room, and others wait"
    for number in range(3, 6):
        run_as("worker", wake_next, destination.id)
        assert sum(woken(*jobs)) == number


def test_where_nobody_waits_for_room_the_end_of_an_attempt_wakes_nobody() -> None:
    destination = DestinationFactory.create(approved=True)
    job = old(destination)
    run_as("worker", wake_next, destination.id)
    assert woken(job) == [False]


def test_who_found_the_destination_full_is_woken_after_half_a_minute_though_no_attempt_there_ended() -> None:
    destination = DestinationFactory.create(approved=True, terms={"max_running": 1})
    job = ExportFactory.create(destination=destination)
    for _ in range(3):
        run_as("worker", hold_full, destination.id, "worker:test")
    assert Hold.objects.count() == 1, "however many find it full"
    assert wake() == WakeResult()
    transitions.backdate_wake_up(job, seconds=31)
    assert wake() == WakeResult(woken=1)
    transitions.claim(reload(job), destination)
    assert wake() == WakeResult(released=1), "nobody else waits there"
    assert Hold.objects.get().ended_by == MAINTENANCE


def test_at_a_closed_destination_everybody_is_woken_to_be_refused() -> None:
    destination = DestinationFactory.create(approved=True, terms={"max_running": 1})
    ExportFactory.create(destination=destination, delivering=True)
    jobs = [old(destination) for _ in range(3)]
    run_as("worker", hold_full, destination.id, "worker:test")
    close(destination)
    assert wake().woken == 3
    assert all(isinstance(evaluate_policy(job), Reject) for job in jobs)


def test_many_exports_that_resume_keeps_nobody_else_waiting() -> None:
    busy = DestinationFactory.create(approved=True)
    ExportBatchFactory.create(destination=busy, count=1_000)
    alone = old(DestinationFactory.create(approved=True))
    end(pause(busy, destination=None))
    assert wake() == WakeResult(woken=Contract.model_fields["max_running"].default + 1, released=1)
    assert woken(alone) == [True]


def test_the_end_of_a_wide_hold_does_not_wake_what_a_narrow_one_still_keeps() -> None:
    held, guarded, free = (
        DestinationFactory.create(approved=True),
        DestinationFactory.create(approved=True),
        DestinationFactory.create(approved=True),
    )
    jobs = [old(destination) for destination in (held, guarded, free)]
    everything = pause(held, destination=None)
    pause(held)
    run_as("worker", hold_for_review, jobs[1], [Finding(check=Check.NO_CONTACTS)], "worker:test")
    end(everything)
    wake()
    assert woken(*jobs) == [False, False, True]


def test_a_guarded_export_alone_is_woken_when_a_person_lets_it_go_on() -> None:
    destination = DestinationFactory.create(approved=True)
    guarded, other = old(destination), old(destination)
    run_as("worker", hold_for_review, guarded, [Finding(check=Check.NO_CONTACTS)], "worker:test")
    end(Hold.objects.get())
    assert wake() == WakeResult(woken=1, released=1)
    assert woken(guarded, other) == [True, False]


def test_a_row_that_somebody_locks_is_woken_later() -> None:
    destination = DestinationFactory.create(approved=True)
    job = old(destination)
    end(pause(destination))
    with session("api") as holder:
        holder.execute("BEGIN")
        run(holder, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
        assert wake().woken == 0
    assert wake().woken == 1


def test_what_an_outage_held_is_woken_when_its_time_is_over() -> None:
    destination = DestinationFactory.create(approved=True)
    job = old(destination)
    run_as("worker", hold_destination, destination.id, HoldCause.UNREACHABLE, "nobody answered", "worker:test")
    assert (wake(), isinstance(evaluate_policy(job), PolicyHold)) == (WakeResult(), True)
    Hold.objects.update(until=ClockTimestamp() - timedelta(seconds=1))
    assert wake() == WakeResult(woken=1, released=1)


def test_a_contract_that_cannot_be_read_holds_its_exports_and_stops_no_others() -> None:
    broken, sound = DestinationFactory.create(approved=True), DestinationFactory.create(approved=True)
    DestinationContract.objects.filter(id=get_contract_version(broken).id).update(terms={"format": 99})
    jobs = [old(broken), old(sound)]
    end(pause(broken, destination=None))
    assert wake().woken == 2
    decision = evaluate_policy(jobs[0])
    assert isinstance(decision, PolicyHold)
    assert "no longer passes validation" in decision.reason
