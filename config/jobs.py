"""The list of all background jobs. See `exports.background.jobs` for how they run."""

from exports.conf import RETENTION_EVERY_SECONDS, ExportSettings
from exports.support.periodic import Job


def get_jobs(settings: ExportSettings) -> list[Job]:
    return [
        Job("reconciliation.recover", "reconciliation.recovery.recover", "maintenance", settings.recover_every_seconds),
        Job("exports.sweep", "exports.queue.sweeper.run", "maintenance", settings.sweep_every_seconds),
        Job("exports.report_late", "exports.notifications.watch.run", "maintenance", 60),
        Job("exports.recheck_holds", "exports.worker.rechecks.run", "maintenance", 15),
        Job("exports.wake_held", "exports.queue.holds.run", "maintenance", 30, due="BACKLOGS"),
        Job("exports.notify", "exports.notifications.sending.run", "maintenance", 60, due="BACKLOGS"),
        Job("exports.process_privacy", "exports.privacy.processing.run", "maintenance", 60, due="BACKLOGS"),
        Job("reconciliation.poll_partners", "reconciliation.tasks.start_polls", "acknowledgments", 15, due="BACKLOGS"),
        # Workers on the bulk queue have the API's database role, so they can create and cancel exports.
        Job("exports.run_bulk_actions", "exports.actions.bulk_action.run", "bulk", 60, due="BACKLOGS"),
        Job("exports.start_scheduled", "exports.actions.run_schedules.run", "bulk", 30, due="BACKLOGS"),
        Job(
            "exports.schedule_imports",
            "exports.imports.background.schedule_imports",
            "bulk",
            60,
            due="SCHEDULING_BACKLOGS",
        ),
        # An import can take minutes, and must not delay scheduled exports.
        Job(
            "exports.run_imports",
            "exports.imports.background.run_queued_imports",
            "imports",
            60,
            due="BACKLOGS",
            may_overlap=True,
        ),
        # No Celery worker has the database role that may delete history.
        Job("retention", "exports.operations.pruning.apply_retention", None, RETENTION_EVERY_SECONDS),
    ]
