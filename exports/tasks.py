"""The Celery tasks of the export worker and the sweeper. `config.jobs` has the beat schedule of all background jobs."""

from functools import partial
from typing import Any
from uuid import UUID

from celery import shared_task, signals

from exports.background import broker, jobs
from exports.background.heartbeats import worker_activity
from exports.compat.celery_requests import ManualAckTask
from exports.conf import get_settings
from exports.database import rewinds
from exports.files import spool
from exports.queue import sweeper
from exports.support.periodic import PeriodicThread
from exports.worker import spool_clean_up
from exports.worker.process import get_worker_process
from exports.worker.runner import run_wake_up
from exports.worker.threads import FINISH_TIMEOUT_SECONDS


@shared_task(base=ManualAckTask, name=broker.RUN_EXPORT)
def run_export(job_id: str) -> None:
    """Claim, build and deliver an export, if it is still queued and policy allows it."""
    worker = get_worker_process()
    broker.acknowledge_or_redeliver(
        lambda acknowledge: worker.threads.run(partial(run_wake_up, UUID(job_id), acknowledge, worker)),
        wait=worker.drain.wait_until_begun,
    )


@shared_task(name="exports.sweep")
def sweep() -> None:
    """Wake the queued exports whose wake-up may have been lost (invariant I5).

    Celery beat sends this task every EXPORT_SWEEP_EVERY_SECONDS.
    """
    jobs.run_task("exports.sweep", sweeper.run)


@signals.worker_ready.connect
def start_housekeeping(sender: Any, **_: object) -> None:
    """Start the checks that an export worker makes itself, whichever other processes run."""
    if broker.EXPORTS_QUEUE in sender.app.amqp.queues.consume_from:
        worker_activity.find_problem = spool.find_problem
        PeriodicThread("check_for_rewind", rewinds.SharedBrokerWatch().check, rewinds.CHECK_EVERY_SECONDS).start()
        PeriodicThread("wake_stranded", sweeper.wake_stranded, sweeper.STRANDED_CHECK_SECONDS).start()
        PeriodicThread("clean_up", spool_clean_up.run, get_settings().clean_up_every_seconds).start()


@signals.worker_shutting_down.connect
def begin_drain(**_: object) -> None:
    """Stop claiming exports, and give running exports EXPORT_DRAIN_SECONDS to finish."""
    get_worker_process().drain.begin()


@signals.worker_shutdown.connect
def wait_for_slow_exports(**_: object) -> None:
    """Before the worker exits, give the exports that have left their slots time to record their outcomes."""
    worker = get_worker_process()
    worker.drain.begin()
    worker.threads.join(deadline=worker.drain.ends_at + FINISH_TIMEOUT_SECONDS)
