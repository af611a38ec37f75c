"""Schedules of exports, and the outcome of each run."""

import uuid
from collections.abc import Iterator
from datetime import UTC, datetime
from zoneinfo import ZoneInfo

from cronsim import CronSim, CronSimError
from django.db import models
from django.utils.translation import gettext_lazy

from exports.ids import derive_id
from exports.models.base import ClockTimestamp, unconstrained_foreign_key
from exports.models.destinations import Destination

CRON_FIELDS = 5


def due_times(cron_line: str, time_zone: str, after: datetime) -> Iterator[datetime]:
    """Yield when a cron line is due after a moment, in UTC; CronSimError for what is none, or for a day there is never.

    A time that the clock skips in spring is due right after the change, one that it shows twice in autumn only once.
    """
    if len(cron_line.split()) != CRON_FIELDS:  # the library also takes seconds
        raise CronSimError("Wrong number of fields")
    for found in CronSim(cron_line, after.astimezone(ZoneInfo(time_zone))):
        due_at = found.astimezone(UTC)
        if due_at > after:  # several times that the clock skips fall together, and one shown twice may be over
            yield due_at
            after = due_at


class Schedule(models.Model):
    """Starts exports to a destination at the times of a cron line; `next_run_at` is None while it is off.

    A run that could not start in time still starts within `window_hours`. `waits`: a run waits up to as long for the
    export before it; else it is skipped when that has not ended.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    destination = models.ForeignKey(Destination, on_delete=models.PROTECT, related_name="schedules")
    selection = unconstrained_foreign_key("exports.Selection", null=True)
    cron_line = models.TextField()
    time_zone = models.TextField()
    window_hours = models.PositiveIntegerField(default=12)
    waits = models.BooleanField(default=False)
    next_run_at = models.DateTimeField(null=True, db_index=True)

    class Meta:
        db_table = "schedules"

    def __str__(self) -> str:
        return f"{CronSim(self.cron_line, datetime.now(UTC)).explain()} ({self.time_zone})"

    @property
    def actor(self) -> str:
        """Who its exports are created by."""
        return f"schedule:{self.id}"

    def export_id(self, due_at: datetime) -> uuid.UUID:
        """Return the id of the export of a run: the same whoever starts it, and how often."""
        return derive_id(self.id, due_at.astimezone(UTC).isoformat())

    def due_times(self, after: datetime) -> Iterator[datetime]:
        """Yield when it is due after a moment, in UTC."""
        return due_times(self.cron_line, self.time_zone, after)


class RunOutcome(models.TextChoices):
    """What became of a run."""

    STARTED = "Started", gettext_lazy("Started")
    MISSED = "Missed", gettext_lazy("Missed: not started within the maximum delay")
    SKIPPED = "Skipped", gettext_lazy("Skipped: the previous export was unfinished")


class ScheduleRun(models.Model):
    """One due time of a schedule, written with its export in one transaction; append-only."""

    id = models.BigAutoField(primary_key=True)
    schedule = models.ForeignKey(Schedule, on_delete=models.PROTECT, related_name="runs", db_index=False)
    due_at = models.DateTimeField()
    outcome = models.TextField()
    job = unconstrained_foreign_key("exports.ExportJob", null=True)
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "schedule_runs"
        default_permissions = ()
        constraints = (models.UniqueConstraint(fields=("schedule", "due_at"), name="uq_schedule_runs_due"),)

    def __str__(self) -> str:
        return f"{self.due_at}: {self.outcome}"
