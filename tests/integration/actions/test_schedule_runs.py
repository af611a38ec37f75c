"""What becomes of runs that are due: one export each, however many workers, restarts and clocks there are."""

from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from django.db import connections
from django.utils import timezone

from exports.actions import run_schedules
from exports.actions.run_schedules import decide, run
from exports.models import ExportJob, FeedEvent, OutboxMessage, RunOutcome, Schedule, ScheduleRun
from tests.support.factories import DestinationFactory, ScheduleFactory
from tests.support.routing import run_as
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

STARTED, MISSED, SKIPPED = RunOutcome.STARTED, RunOutcome.MISSED, RunOutcome.SKIPPED


def new_year(years_ago: int = 0) -> datetime:
    return datetime(timezone.now().year - years_ago, 1, 1, tzinfo=UTC)


def schedule_one(**values: Any) -> Schedule:
    return ScheduleFactory.create(destination=DestinationFactory.create(), **values)


def let_another_be_due() -> None:
    Schedule.objects.update(next_run_at=new_year() + timedelta(seconds=1))


def outcomes(schedule: Schedule) -> list[str]:
    return list(schedule.runs.order_by("due_at").values_list("outcome", flat=True))


def test_many_workers_at_once_make_one_export() -> None:
    schedule = schedule_one()

    def work(_number: int) -> None:
        try:
            run_as("api", run)
        finally:
            connections.close_all()

    with ThreadPoolExecutor(4) as workers:
        list(workers.map(work, range(24)))

    job, made = ExportJob.objects.get(), ScheduleRun.objects.get()
    assert (made.outcome, made.job_id, made.due_at) == (STARTED, job.id, new_year())
    assert (job.destination_id, job.created_by) == (schedule.destination_id, f"schedule:{schedule.id}")
    assert OutboxMessage.objects.filter(job_id=job.id).count() == 1
    schedule.refresh_from_db()
    assert schedule.next_run_at == new_year(-1)


def test_a_clock_that_was_set_back_makes_no_second_export() -> None:
    schedule = schedule_one()
    run_as("api", run)
    Schedule.objects.update(next_run_at=new_year())  # what somebody who changes it by that clock writes
    cancel(ExportJob.objects.get())

    run_as("api", run)

    assert ExportJob.objects.count() == 1
    assert outcomes(schedule) == [STARTED]


def test_of_missed_runs_the_latest_is_made_up_and_the_others_are_listed() -> None:
    schedule = schedule_one(next_run_at=new_year(3))
    run_as("api", run)
    assert outcomes(schedule) == [MISSED, MISSED, MISSED, STARTED]
    told = FeedEvent.objects.filter(destination=schedule.destination)
    assert set(told.values_list("kind", "detail")) == {
        ("schedule.Missed", f"Due {new_year(years):%Y-%m-%d} 00:00 UTC.") for years in (1, 2, 3)
    }
    assert ExportJob.objects.count() == 1


def test_a_missed_run_is_not_made_up_after_its_window() -> None:
    schedule = schedule_one(window_hours=0)
    run_as("api", run)
    assert outcomes(schedule) == [MISSED]
    assert not ExportJob.objects.exists()


def test_a_run_is_skipped_while_the_export_before_it_has_not_ended() -> None:
    schedule = schedule_one()
    run_as("api", run)
    let_another_be_due()
    run_as("api", run)
    assert outcomes(schedule) == [STARTED, SKIPPED]
    assert ExportJob.objects.count() == 1


def test_a_run_that_waits_starts_when_the_export_before_it_has_ended() -> None:
    schedule = schedule_one(waits=True)
    run_as("api", run)
    let_another_be_due()
    run_as("api", run)
    assert outcomes(schedule) == [STARTED]

    cancel(ExportJob.objects.get())
    run_as("api", run)

    assert outcomes(schedule) == [STARTED, STARTED]


@pytest.mark.parametrize(
    ("is_late", "is_blocked", "waits", "outcome"),
    [
        (False, False, False, STARTED),
        (True, False, True, MISSED),
        (False, True, False, SKIPPED),
        (False, True, True, None),
        (True, True, True, SKIPPED),
    ],
)
def test_each_case_has_its_outcome(*, is_late: bool, is_blocked: bool, waits: bool, outcome: RunOutcome | None) -> None:
    assert decide(is_late=is_late, is_blocked=is_blocked, waits=waits) is outcome


def test_a_worker_lost_in_between_leaves_nothing_and_the_next_starts_it(monkeypatch: pytest.MonkeyPatch) -> None:
    schedule = schedule_one()

    def die(*_: Any, **__: Any) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(run_schedules.logger, "info", die)
    with pytest.raises(KeyboardInterrupt):
        run_as("api", run)
    monkeypatch.undo()
    assert not ExportJob.objects.exists()
    assert outcomes(schedule) == []

    run_as("api", run)

    assert outcomes(schedule) == [STARTED]


def test_a_schedule_that_fails_holds_up_no_other_and_one_that_is_off_does_nothing() -> None:
    schedule_one(next_run_at=new_year(1), time_zone="Atlantis/Capital")
    off, good = schedule_one(next_run_at=None), schedule_one()

    run_as("api", run)

    assert Counter(ScheduleRun.objects.values_list("schedule_id", flat=True)) == Counter([good.id])
    assert outcomes(off) == []
