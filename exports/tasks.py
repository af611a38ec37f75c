"""Celery's way into the exports app: a delegating line a task. Arguments are ids only."""

from functools import partial
from uuid import UUID

from celery import shared_task

from exports.actions import bulk_action, run_schedules
from exports.contacts import background
from exports.notifications import feed
from exports.queue import broker, broker_loss, holds, sweeper
from exports.worker import spool_clean_up
from exports.worker.process import get_worker_process
from exports.worker.runner import run_wake_up


@shared_task(base=broker.WakeUpTask, name=broker.RUN_EXPORT)
def run_export(job_id: str) -> None:
    """Take a wake-up for one export as far as it goes."""
    worker = get_worker_process()
    broker.acknowledge_or_redeliver(partial(run_wake_up, UUID(job_id), worker=worker), wait=worker.drain.wait_begun)


@shared_task(name="exports.sweep", ignore_result=True)
def sweep() -> None:
    """Wake queued exports whose last wake-up is old."""
    sweeper.run()


@shared_task(name="exports.wake_held", ignore_result=True)
def wake_held() -> None:
    """Wake exports whose hold has ended or whose destination has room."""
    holds.run()


@shared_task(name="exports.wake_after_broker_loss", ignore_result=True)
def wake_after_broker_loss() -> None:
    """Wake queued exports whose messages the broker may have lost."""
    broker_loss.wake_after_broker_loss()


@shared_task(name="exports.clean_up", ignore_result=True)
def clean_up() -> None:
    """Remove local files whose attempt is no longer live."""
    spool_clean_up.run()


@shared_task(name="exports.run_bulk_actions", ignore_result=True)
def run_bulk_actions() -> None:
    """Go on with what people decided about many exports at once."""
    bulk_action.run()


@shared_task(name="exports.start_scheduled", ignore_result=True)
def start_scheduled() -> None:
    """Start the exports whose time has come."""
    run_schedules.run()


@shared_task(name="exports.schedule_imports", ignore_result=True)
def schedule_imports() -> None:
    """Queue due database syncs and recover interrupted imports."""
    background.schedule_imports()


@shared_task(name="exports.run_imports", ignore_result=True)
def run_imports() -> None:
    """Run queued contact imports."""
    background.run_queued_imports()


@shared_task(name="exports.report_late_exports", ignore_result=True)
def report_late_exports() -> None:
    """Tell whoever wants to know of exports that have waited too long."""
    feed.report_late_exports()


@shared_task(name=broker.HEARTBEAT, ignore_result=True)
def heartbeat() -> None:
    """Do nothing: that a worker started it shows that it takes from this queue."""
