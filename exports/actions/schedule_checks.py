"""Finds the ways in which a schedule would send a file that its author does not expect.

The schedule's form, partner files and their approval share these checks.
"""

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import NamedTuple
from zoneinfo import ZoneInfo

from django.db.models import Max
from django.utils import timezone

from exports.actions.proposed_schedules import ScheduleChange
from exports.models import ExportJob, RunOutcome, Schedule
from exports.states import Status
from exports.support.dates import format_zoned


def find_minute_problem(cron_line: str) -> str:
    """Return why an export's cron expression is refused, if it has `*` for the minute. That is rarely meant."""
    minute, rest = cron_line.split(maxsplit=1)
    if minute != "*":
        return ""
    return (
        f"“{cron_line}” sends a file every minute. To send on the hour, enter “0 {rest}”. "
        f"If you mean every minute, enter “*/1 {rest}”."
    )


class EarlyRun(NamedTuple):
    """A run that a change brings forward.

    A person decides whether it is wanted. Skipping it would lose a night's file when 01:00 is moved to 23:00.
    """

    schedule: Schedule
    last_run_at: datetime
    next_run_at: datetime

    def describe(self) -> str:
        zone = ZoneInfo(self.schedule.time_zone)
        last = self.last_run_at.astimezone(zone)
        following = self.next_run_at.astimezone(zone)
        return (
            f"The {_name(self.schedule)} last ran on {last:%a} {format_zoned(last)}. "
            f"With this change, the next run would be on {following:%a} {format_zoned(following)}."
        )


def find_early_run(old: Schedule, new: Schedule) -> EarlyRun | None:
    """Return the next run of `new` if it is earlier than that of `old`, unless `old` has never started an export."""
    if new.next_run_at is None:
        return None
    last_run_at = old.runs.filter(outcome=RunOutcome.STARTED).aggregate(last=Max("due_at"))["last"]
    if last_run_at is None:
        return None

    planned_at = old.get_next_run(timezone.now())
    is_brought_forward = old.times != new.times and planned_at is not None and new.next_run_at < planned_at
    # The times may have been changed in an earlier step, while the schedule was disabled. Then the last run is not
    # one of them, and it is close if none of them has passed since.
    first_due_at = new.get_next_run(last_run_at - timedelta(seconds=1))
    is_first_since_last_run = new.next_run_at == first_due_at and new.next_run_at > last_run_at
    was_moved_while_disabled = old.next_run_at is None and is_first_since_last_run
    if is_brought_forward or was_moved_while_disabled:
        return EarlyRun(old, last_run_at, new.next_run_at)
    return None


def list_early_runs(changes: Sequence[ScheduleChange]) -> list[EarlyRun]:
    """Return the runs that a proposal would bring forward if it were approved now."""
    early_runs = []
    for change in changes:
        # A file renames a schedule by disabling it and adding another.
        predecessors = [change.old] if change.old else _list_disabled(changes)
        with_same_times = [old for old in predecessors if old.times == change.new.times]
        for old in with_same_times or predecessors:
            if early_run := find_early_run(old, change.new):
                early_runs.append(early_run)
                break
    return early_runs


class WaitingExport(NamedTuple):
    """An export that a schedule has started, and that can still be cancelled."""

    schedule: Schedule
    job: ExportJob

    def describe(self) -> str:
        return (
            f"An export of the {_name(self.schedule)} is still waiting to be sent. "
            "Disabling the schedule does not cancel it."
        )


def list_waiting_exports(schedules: Sequence[Schedule]) -> list[WaitingExport]:
    by_actor = {schedule.actor: schedule for schedule in schedules}
    jobs = ExportJob.objects.filter(
        destination_id__in={schedule.destination_id for schedule in schedules},
        status__in=(Status.QUEUED, Status.RUNNING),
        created_by__in=by_actor,
    )
    return [WaitingExport(by_actor[job.created_by], job) for job in jobs.order_by("created_at")]


def list_exports_left_waiting(changes: Sequence[ScheduleChange]) -> list[WaitingExport]:
    """Return the waiting exports of the schedules that a proposal disables."""
    return list_waiting_exports(_list_disabled(changes))


def _list_disabled(changes: Sequence[ScheduleChange]) -> list[Schedule]:
    return [old for old, new in changes if old and old.next_run_at and not new.next_run_at]


def _name(schedule: Schedule) -> str:
    return f"schedule “{schedule.name}”" if schedule.name else "schedule"
