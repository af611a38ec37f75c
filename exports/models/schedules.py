"""Models for export schedules and for the outcome of each scheduled run."""

import uuid
from collections.abc import Iterator
from datetime import UTC, datetime
from zoneinfo import ZoneInfo

from cronsim import CronSim, CronSimError
from django.db import models

from exports.actor_names import ActorKind
from exports.models.base import ClockTimestamp, unconstrained_foreign_key
from exports.models.destinations import Destination
from exports.support.dates import format_utc
from exports.support.ids import derive_id

CRON_FIELDS = 5


def due_times(cron_line: str, time_zone: str, after: datetime) -> Iterator[datetime]:
    """Yield the times at which a cron expression is due, in UTC, starting after `after`.

    Daylight saving changes can skip or repeat a local time. A skipped time is due right after the clocks
    change. A repeated time is due only once.

    Raises:
        CronSimError: The expression is invalid or names a date that does not exist.
    """
    if len(cron_line.split()) != CRON_FIELDS:  # the library also takes seconds
        raise CronSimError("Wrong number of fields")
    for found in CronSim(cron_line, after.astimezone(ZoneInfo(time_zone))):
        due_at = found.astimezone(UTC)
        if due_at > after:  # daylight saving changes can produce duplicate or past times
            yield due_at
            after = due_at


class Recurring(models.Model):
    """Something that `exports.background.cron` runs on a cron expression. Without one, it runs only on demand."""

    cron_line = models.CharField(max_length=100, blank=True)
    time_zone = models.TextField()
    next_run_at = models.DateTimeField(null=True)
    problem = models.TextField(default="", db_default="")
    """The internal error that keeps the due run from starting, if any."""

    class Meta:
        abstract = True

    def due_times(self, after: datetime) -> Iterator[datetime]:
        return due_times(self.cron_line, self.time_zone, after)

    def get_next_run(self, after: datetime) -> datetime | None:
        if not self.cron_line:
            return None
        return next(self.due_times(after), None)


class Schedule(Recurring):
    """A cron schedule of exports to a destination.

    Attributes:
        name: Also the name of each export that the schedule creates.
        column_values: The text of the contract's per-export columns, by header.
        next_run_at: When the next run is due. None while the schedule is disabled.
        window_hours: The maximum number of hours by which a run may start late.
        waits: What happens if an unfinished export blocks a run; see `is_run_blocked()`. If true, the run
            waits for that export. If false, the run is skipped.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    destination = models.ForeignKey(Destination, on_delete=models.PROTECT, related_name="schedules")
    selection = unconstrained_foreign_key("exports.Selection", null=True)
    name = models.TextField(default="")
    column_values = models.JSONField(default=dict)
    cron_line = models.TextField()
    window_hours = models.PositiveIntegerField(default=12)
    waits = models.BooleanField(default=False)
    next_run_at = models.DateTimeField(null=True, db_index=True)

    class Meta:
        db_table = "schedules"

    def __str__(self) -> str:
        return f"{CronSim(self.cron_line, datetime.now(UTC)).explain()} ({self.time_zone})"

    @property
    def times(self) -> tuple[str, str]:
        """A value that changes with the cron expression or its time zone."""
        return self.cron_line, self.time_zone

    @property
    def actor(self) -> str:
        """The value stored in `created_by` on each export that this schedule creates: `schedule:<id>`."""
        return ActorKind.SCHEDULE.add_prefix(self.id)

    @staticmethod
    def parse_actor(actor: str) -> uuid.UUID | None:
        """Return the schedule ID in an export's `created_by`, or None if no schedule created the export."""
        if not ActorKind.SCHEDULE.matches(actor):
            return None
        return uuid.UUID(ActorKind.SCHEDULE.remove_prefix(actor))

    def export_id(self, due_at: datetime) -> uuid.UUID:
        """Return the ID of the export for the scheduled run at `due_at`.

        The ID is derived from the schedule and `due_at`, so one run can never create two exports.
        """
        return derive_id(self.id, due_at.astimezone(UTC).isoformat())


class RunOutcome(models.TextChoices):
    STARTED = "Started", "Started"
    MISSED = "Missed", "Missed: not started within the maximum delay"
    SKIPPED = "Skipped", "Skipped: an earlier export was unfinished"
    DISABLED = "Disabled", "Skipped: exports to the partner were disabled"
    NOBODY = "Nobody", "No file: nobody had an anniversary"
    ALL_SENT = "AllSent", "No file: everyone was sent recently"
    DROPPED = "Dropped", "Settled in the review after a restore or failover"


class ScheduleRun(models.Model):
    """An append-only record of one scheduled run.

    If the run creates an export, the record and the export are written in the same transaction.
    """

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
        return f"{format_utc(self.due_at)}: {self.outcome}"
