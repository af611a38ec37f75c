"""The list of all background jobs. See `exports.background.jobs` for how they run."""

from exports.conf import RETENTION_EVERY_SECONDS, ExportSettings
from exports.support.background_task import BackgroundTask


def get_jobs(settings: ExportSettings) -> list[BackgroundTask]:
    return [
        # These three have their tasks in exports/tasks.py and reconciliation/tasks.py.
        BackgroundTask("exports.sweep", "maintenance", settings.sweep_every_seconds),
        BackgroundTask("reconciliation.recover", "maintenance", settings.recover_every_seconds),
        BackgroundTask(
            "reconciliation.poll_partners", "acknowledgments", 15, backlogs="reconciliation.polling.BACKLOGS"
        ),
        BackgroundTask("exports.report_late", "maintenance", 60, function="exports.notifications.watch.run"),
        BackgroundTask("exports.recheck_holds", "maintenance", 15, function="exports.worker.rechecks.run"),
        BackgroundTask(
            "exports.wake_held",
            "maintenance",
            30,
            function="exports.queue.holds.run",
            backlogs="exports.queue.holds.BACKLOGS",
        ),
        BackgroundTask(
            "exports.notify",
            "maintenance",
            60,
            function="exports.notifications.sending.run",
            backlogs="exports.notifications.sending.BACKLOGS",
        ),
        BackgroundTask(
            "exports.process_privacy",
            "maintenance",
            60,
            function="exports.privacy.processing.run",
            backlogs="exports.privacy.processing.BACKLOGS",
        ),
        BackgroundTask(
            "exports.mail_links",
            "maintenance",
            60,
            function="exports.transports.link.mailing.run",
            backlogs="exports.transports.link.mailing.BACKLOGS",
        ),
        # Workers on the bulk queue have the API's database role, so they can create and cancel exports.
        BackgroundTask(
            "exports.run_bulk_actions",
            "bulk",
            60,
            function="exports.actions.bulk_action.run",
            backlogs="exports.actions.bulk_action.BACKLOGS",
        ),
        BackgroundTask(
            "exports.start_scheduled",
            "bulk",
            30,
            function="exports.actions.run_schedules.run",
            backlogs="exports.actions.run_schedules.BACKLOGS",
        ),
        BackgroundTask(
            "exports.schedule_imports",
            "bulk",
            60,
            function="exports.imports.background.schedule_imports",
            backlogs="exports.imports.background.SCHEDULING_BACKLOGS",
        ),
        # An import can take minutes, and must not delay scheduled exports.
        BackgroundTask(
            "exports.run_imports",
            "imports",
            60,
            function="exports.imports.background.run_queued_imports",
            backlogs="exports.imports.background.BACKLOGS",
            may_overlap=True,
        ),
        # `manage.py remove_expired` runs this, because no Celery worker has the database role that may delete history.
        BackgroundTask("retention", None, RETENTION_EVERY_SECONDS),
    ]
