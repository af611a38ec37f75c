"""Starts scheduled exports. At most one export is created for each scheduled run, even with concurrent workers."""

import logging
import time
from datetime import datetime, timedelta
from uuid import UUID

from django.db import transaction

from exports.actions.create_export import get_cancellation_window
from exports.errors import describe_internal_error
from exports.leases import time_until
from exports.models import ExportJob, RunOutcome, Schedule, ScheduleRun
from exports.models.base import ClockTimestamp
from exports.queries.rewinds import find_open_rewind
from exports.states import TERMINAL, derive_delivery_key

logger = logging.getLogger(__name__)

MAX_RUN_SECONDS = 20.0
"""The time limit for each call to `run()`. Any schedules that are still due wait for the next call."""


def run() -> None:
    """Process all schedules that are due.

    If one schedule raises an error, the other schedules still run. The failed schedule is retried later.
    """
    deadline = time.monotonic() + MAX_RUN_SECONDS
    due = Schedule.objects.filter(next_run_at__lte=ClockTimestamp()).order_by("next_run_at")
    for schedule_id in list(due.values_list("id", flat=True)):
        try:
            while time.monotonic() < deadline and run_next(schedule_id):
                pass
        except Exception as error:
            logger.exception("schedule_run_failed", extra={"schedule_id": str(schedule_id)})
            Schedule.objects.filter(id=schedule_id).update(problem=describe_internal_error(error))


def get_time_until_due() -> timedelta | None:
    return time_until(Schedule.objects.all(), "next_run_at")


def run_next(schedule_id: UUID) -> bool:
    """Process a schedule's next run.

    A single transaction creates the export, records the run and advances the schedule. A missed or skipped
    run creates no export. All times come from the database's clock.

    Returns:
        True if the schedule was advanced. False in these cases:

        - No run is due.
        - Another worker has locked the schedule.
        - The run must wait until the previous export finishes, or until a database rewind is reviewed.
    """
    with transaction.atomic(durable=True):
        due = Schedule.objects.filter(id=schedule_id, next_run_at__lte=ClockTimestamp())
        locked = due.select_related("destination__tenant").select_for_update(skip_locked=True, of=("self",))
        schedule = locked.annotate(now=ClockTimestamp()).first()
        if schedule is None or schedule.next_run_at is None:
            return False
        if find_open_rewind() is not None:
            return False  # The run may already have been delivered; the review decides.
        due_at = schedule.next_run_at
        following = next(schedule.due_times(due_at), None)
        # A due time can recur if the clock was set back and the schedule was then edited.
        if not schedule.runs.filter(due_at=due_at).exists():
            is_late = schedule.now - due_at > timedelta(hours=schedule.window_hours)
            is_overtaken = following is not None and following <= schedule.now
            is_blocked = _is_previous_unfinished(schedule)
            outcome = decide(is_late=is_late or is_overtaken, is_blocked=is_blocked, waits=schedule.waits)
            if not (schedule.destination.is_enabled and schedule.destination.tenant.is_active):
                outcome = RunOutcome.DISABLED  # The policy would reject the export.
            if outcome is None:
                return False
            record_run(schedule, due_at, outcome)
        Schedule.objects.filter(id=schedule.id).update(next_run_at=following, problem="")
    return True


def decide(*, is_late: bool, is_blocked: bool, waits: bool) -> RunOutcome | None:
    """Return the outcome of a scheduled run (started, missed or skipped), or None if the run should wait.

    Args:
        is_late: True if the run is more than `window_hours` overdue, or the next run is already due.
        is_blocked: True if the schedule's previous export is still unfinished.
        waits: True if the schedule is configured to delay a blocked run instead of skipping it.
    """
    if is_blocked:
        return None if waits and not is_late else RunOutcome.SKIPPED
    return RunOutcome.MISSED if is_late else RunOutcome.STARTED


def _is_previous_unfinished(schedule: Schedule) -> bool:
    started = schedule.runs.filter(outcome=RunOutcome.STARTED).order_by("-due_at")
    return started.values_list("job__status", flat=True).first() not in {None, *TERMINAL}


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
