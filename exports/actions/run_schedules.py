"""Start scheduled exports: one for each run, however many workers look, and how often."""

import logging
import time
from datetime import datetime, timedelta
from uuid import UUID

from django.db import transaction

from exports.actions.create_export import get_cancellation_window
from exports.models import ExportJob, RunOutcome, Schedule, ScheduleRun
from exports.models.base import ClockTimestamp
from exports.queries.rewinds import find_open_rewind
from exports.states import TERMINAL, derive_delivery_key

logger = logging.getLogger(__name__)

RUN_SECONDS = 20.0
"""How long one task goes on with runs that were missed; the next task continues."""


def run() -> None:
    """Decide about every run that is due; a schedule that fails is tried again, and holds up no other."""
    stop_at = time.monotonic() + RUN_SECONDS
    due = Schedule.objects.filter(next_run_at__lte=ClockTimestamp()).order_by("next_run_at")
    for schedule_id in list(due.values_list("id", flat=True)):
        try:
            while time.monotonic() < stop_at and run_next(schedule_id):
                pass
        except Exception:
            logger.exception("schedule_not_run", extra={"schedule_id": str(schedule_id)})


def run_next(schedule_id: UUID) -> bool:
    """Decide about a schedule's next run; False if none is due, if it waits, or if another worker has it.

    The export, the record of the run and the time of the next one are one transaction, by the database's clock.
    """
    with transaction.atomic(durable=True):
        due = Schedule.objects.filter(id=schedule_id, next_run_at__lte=ClockTimestamp())
        locked = due.select_related("destination").select_for_update(skip_locked=True, of=("self",))
        schedule = locked.annotate(now=ClockTimestamp()).first()
        if schedule is None or schedule.next_run_at is None:
            return False
        if find_open_rewind() is not None:
            return False  # The run may already have been delivered; the review decides.
        due_at = schedule.next_run_at
        following = next(schedule.due_times(due_at), None)
        # The time of a run comes again when a clock was set back and somebody changed the schedule.
        if not schedule.runs.filter(due_at=due_at).exists():
            is_late = schedule.now - due_at > timedelta(hours=schedule.window_hours)
            is_overtaken = following is not None and following <= schedule.now
            is_blocked = _is_previous_under_way(schedule)
            outcome = decide(is_late=is_late or is_overtaken, is_blocked=is_blocked, waits=schedule.waits)
            if outcome is None:
                return False
            record_run(schedule, due_at, outcome)
        Schedule.objects.filter(id=schedule.id).update(next_run_at=following)
    return True


def decide(*, is_late: bool, is_blocked: bool, waits: bool) -> RunOutcome | None:
    """Say what becomes of a run that is due; None: it waits.

    `is_late`: its window is over, or the next run is due as well. `is_blocked`: the export before it has not ended.
    """
    if is_blocked:
        return None if waits and not is_late else RunOutcome.SKIPPED
    return RunOutcome.MISSED if is_late else RunOutcome.STARTED


def _is_previous_under_way(schedule: Schedule) -> bool:
    started = schedule.runs.filter(outcome=RunOutcome.STARTED).order_by("-due_at")
    return started.values_list("job__status", flat=True).first() not in {None, *TERMINAL}


def record_run(schedule: Schedule, due_at: datetime, outcome: RunOutcome) -> None:
    """Record a run, and create its export if the outcome is Started. The caller holds the schedule's row lock."""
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
            window_seconds=get_cancellation_window(schedule.destination),
        )
    ScheduleRun.objects.create(schedule=schedule, due_at=due_at, outcome=outcome, job_id=job_id)
    facts = {"schedule_id": str(schedule.id), "job_id": str(job_id), "outcome": outcome.value}
    logger.info("schedule_run", extra=facts)
