"""The list of periodic jobs that Celery's processes run.

Every job must be safe to run concurrently with itself. Retention is not listed here: `manage.py remove_expired` runs
under a database role that no Celery worker has.
"""

from dataclasses import dataclass
from typing import Any

from exports.conf import get_settings

MAX_CLOCK_SKEW_SECONDS = 900.0
"""Added to each task's expiry time, which is set by beat's clock but compared with the worker's."""


@dataclass(frozen=True, slots=True)
class BeatJob:
    """A task that beat sends every `seconds`; one worker on `queue` runs it."""

    name: str
    task: str
    seconds: float
    queue: str = "maintenance"

    def as_beat_entry(self) -> dict[str, Any]:
        """Return the job as an entry of Celery's `beat_schedule`."""
        options = {"queue": self.queue, "expires": self.seconds + MAX_CLOCK_SKEW_SECONDS}
        return {"task": self.task, "schedule": self.seconds, "options": options}


@dataclass(frozen=True, slots=True)
class ThreadJob:
    """A function, given by dotted path, that every worker with `role` calls in a dedicated thread."""

    name: str
    function: str
    seconds: float
    role: str = "worker"


def get_periodic_jobs() -> list[BeatJob | ThreadJob]:
    """Return all periodic jobs, with the intervals from the current settings."""
    timing = get_settings()
    return [
        BeatJob("recover", "reconciliation.recover", timing.recover_every_seconds),
        BeatJob("sweep", "exports.sweep", timing.sweep_every_seconds),
        BeatJob("wake_held", "exports.wake_held", 1),
        BeatJob("wake_after_broker_loss", "exports.wake_after_broker_loss", 5),
        BeatJob("report_late_exports", "exports.report_late_exports", 60),
        BeatJob("clean_up", "exports.clean_up", timing.clean_up_every_seconds),
        BeatJob("heartbeat_maintenance", "exports.heartbeat", 5),
        BeatJob("heartbeat_exports", "exports.heartbeat", 5, queue="exports"),
        # Workers on the bulk queue have the API's database role, so they can create and cancel exports.
        BeatJob("run_bulk_actions", "exports.run_bulk_actions", 1, queue="bulk"),
        BeatJob("start_scheduled", "exports.start_scheduled", 5, queue="bulk"),
        # The interval is the shortest rewind that the high-water mark is certain to reveal.
        ThreadJob("check_for_rewind", "exports.database.rewinds.check_for_rewind", 1),
        BeatJob("schedule_imports", "exports.schedule_imports", 5, queue="bulk"),
        # An import can take minutes, and must not delay scheduled exports.
        BeatJob("run_imports", "exports.run_imports", 1, queue="imports"),
        # Each host has its own spool directory.
        ThreadJob("clean_up_spool", "exports.worker.spool_clean_up.run_here", timing.clean_up_every_seconds),
        # As tasks, these would let a slow receiver occupy the threads that recovery needs.
        ThreadJob("notifications", "exports.notifications.sending.run", 1),
        ThreadJob("privacy", "exports.privacy.processing.run", 5),
        # Sent by the queue's own consumer, so that nothing accumulates while it is not running.
        ThreadJob("poll_partners", "reconciliation.tasks.request_visits", 2, role="acknowledger"),
    ]
