"""The list of all periodic jobs.

The Celery beat schedule is built from this list. So are the tasks, threads and commands that run
the jobs.
"""

from exports.conf import ExportSettings
from exports.periodic import PeriodicJob


def get_periodic_jobs(settings: ExportSettings) -> list[PeriodicJob]:
    """Return all periodic jobs, with the intervals from `settings`."""
    return [
        PeriodicJob(
            "reconciliation.recover",
            "reconciliation.recovery.recover",
            settings.recover_every_seconds,
            queue="maintenance",
        ),
        PeriodicJob("exports.sweep", "exports.queue.sweeper.run", settings.sweep_every_seconds, queue="maintenance"),
        PeriodicJob("exports.wake_held", "exports.queue.holds.run", 1, queue="maintenance"),
        PeriodicJob("exports.check_broker", "exports.queue.broker_loss.wake_after_broker_loss", 5, queue="maintenance"),
        PeriodicJob("exports.report_late", "exports.notifications.feed.report_late_exports", 60, queue="maintenance"),
        PeriodicJob(
            "exports.clean_up",
            "exports.worker.spool_clean_up.run",
            settings.clean_up_every_seconds,
            queue="maintenance",
        ),
        # Workers on the bulk queue have the API's database role, so they can create and cancel exports.
        PeriodicJob("exports.run_bulk_actions", "exports.actions.bulk_action.run", 1, queue="bulk"),
        PeriodicJob("exports.start_scheduled", "exports.actions.run_schedules.run", 5, queue="bulk"),
        PeriodicJob("exports.schedule_imports", "exports.contacts.background.schedule_imports", 5, queue="bulk"),
        # An import can take minutes, and must not delay scheduled exports.
        PeriodicJob("exports.run_imports", "exports.contacts.background.run_queued_imports", 1, queue="imports"),
        # The interval is the shortest rewind that the high-water mark is certain to reveal.
        PeriodicJob("check_for_rewind", "exports.database.rewinds.check_for_rewind", 1, threads_in=("worker",)),
        # Each host has its own spool directory.
        PeriodicJob(
            "clean_up_spool",
            "exports.worker.spool_clean_up.clean_local_spool",
            settings.clean_up_every_seconds,
            threads_in=("worker",),
        ),
        # As tasks, these would let a slow receiver occupy the threads that recovery needs.
        PeriodicJob("notifications", "exports.notifications.sending.run", 1, threads_in=("worker",)),
        PeriodicJob("privacy", "exports.privacy.processing.run", 5, threads_in=("worker",)),
        # The acknowledger queues its own polls, so that no tasks accumulate while it is down.
        PeriodicJob("poll_partners", "reconciliation.tasks.request_polls", 2, threads_in=("acknowledger",)),
        # Runs as `manage.py remove_expired`, under a database role that no Celery worker has.
        PeriodicJob("retention", "exports.operations.pruning.apply_retention", 86_400),
        # Liveness monitoring.
        PeriodicJob(
            "exports.ping_exports", "exports.queue.heartbeats.receive_ping", settings.heartbeat_seconds, queue="exports"
        ),
        PeriodicJob(
            "exports.ping_maintenance",
            "exports.queue.heartbeats.receive_ping",
            settings.heartbeat_seconds,
            queue="maintenance",
        ),
        PeriodicJob(
            "web_heartbeat",
            "exports.queue.heartbeats.record_web_heartbeat",
            settings.heartbeat_seconds,
            threads_in=("web",),
        ),
        PeriodicJob(
            "worker_heartbeat",
            "exports.queue.heartbeats.record_worker_heartbeat",
            settings.heartbeat_seconds,
            threads_in=("worker", "acknowledger", "api"),
        ),
    ]
