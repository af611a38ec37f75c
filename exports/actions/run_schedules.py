"""Starts scheduled exports. At most one export is created for each scheduled run, even with concurrent workers."""

import logging
from datetime import datetime, timedelta

from django.db.models import F

from exports.actions.create_export import get_cancellation_window
from exports.background.backlogs import Backlog
from exports.background.cron import run_due
from exports.models import ExportJob, RunOutcome, Schedule, ScheduleRun
from exports.queries.empty_days import find_empty_outcome
from exports.queries.rewinds import find_open_rewind
from exports.queries.unfinished_runs import is_run_blocked
from exports.states import derive_delivery_key

logger = logging.getLogger(__name__)

SCHEDULES = Backlog(Schedule.objects.select_related("destination__tenant"), F("next_run_at"))
BACKLOGS = (SCHEDULES,)


def run() -> None:
    run_due(SCHEDULES, _start)


def _start(schedule: Schedule, now: datetime) -> datetime | None:
    """Record the outcome of a schedule's due run, and return its due time. Only a started run creates an export.

    Return None if the run must wait until an earlier export finishes, or until a database rewind is reviewed.
    """
    due_at = schedule.next_run_at
    if due_at is None or find_open_rewind() is not None:
        return None  # The run may already have been delivered; the review decides.
    # A due time can recur if the clock was set back and the schedule was then edited.
    if schedule.runs.filter(due_at=due_at).exists():
        return due_at

    if not (schedule.destination.is_enabled and schedule.destination.tenant.is_active):
        record_run(schedule, due_at, RunOutcome.DISABLED)  # The policy would reject the export.
        return due_at

    following = schedule.get_next_run(due_at)
    is_late = now - due_at > timedelta(hours=schedule.window_hours)
    is_overtaken = following is not None and following <= now
    outcome = decide(is_late=is_late or is_overtaken, is_blocked=is_run_blocked(schedule, due_at), waits=schedule.waits)
    if outcome is None:
        return None
    if outcome is RunOutcome.STARTED:
        outcome = find_empty_outcome(schedule, due_at) or outcome
    record_run(schedule, due_at, outcome)
    return due_at


def decide(*, is_late: bool, is_blocked: bool, waits: bool) -> RunOutcome | None:
    """Return the outcome of a scheduled run (started, missed or skipped), or None if the run should wait.

    Args:
        is_late: True if the run is more than `window_hours` overdue, or the next run is already due.
        is_blocked: True if an unfinished export is in the way; see `is_run_blocked()`.
        waits: True if the schedule is configured to delay a blocked run instead of skipping it.
    """
    if is_blocked and waits and not is_late:
        return None
    if is_blocked:
        return RunOutcome.SKIPPED
    if is_late:
        return RunOutcome.MISSED
    return RunOutcome.STARTED


def record_run(schedule: Schedule, due_at: datetime, outcome: RunOutcome) -> None:
    """Record a scheduled run, and create an export if the outcome is `Started`.

    The caller must hold the schedule's row lock.
    """
    job_id = None
    if outcome is RunOutcome.STARTED:
        job_id = schedule.export_id(due_at)
        ExportJob.objects.create_export(
            job_id=job_id,
            tenant_id=schedule.destination.tenant_id,
            destination_id=schedule.destination_id,
            delivery_key=derive_delivery_key(job_id),
            created_by=schedule.actor,
            selection_id=schedule.selection_id,
            name=schedule.name,
            column_values=schedule.column_values,
            window_seconds=get_cancellation_window(schedule.destination),
        )
    ScheduleRun.objects.create(schedule=schedule, due_at=due_at, outcome=outcome, job_id=job_id)
    fields = {"schedule_id": str(schedule.id), "job_id": str(job_id), "outcome": outcome.value}
    logger.info("schedule_run_recorded", extra=fields)
