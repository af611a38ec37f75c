"""The Celery application: queues, the beat schedule, settings and signal handlers."""

import logging.config
import os
import sys
from typing import Any

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings.base")
os.environ.setdefault("EXPORT_ROLE", "worker")
# Django's system checks load every page of the console; config.startup runs the essential checks instead.
os.environ.setdefault("CELERY_SKIP_CHECKS", "1")

from celery import Celery, signals
from celery.beat import Scheduler, SchedulingError
from django.conf import settings
from django.db import close_old_connections
from django.utils.module_loading import import_string
from kombu import Queue
from redis.exceptions import RedisError

from config.periodic_jobs import BeatJob, ThreadJob, get_periodic_jobs
from exports.conf import get_settings
from exports.periodic import PeriodicThread

MOST_WAITING = 100
"""The queue length at which beat stops publishing. The tasks already queued will do the same work."""

QUEUES = {"worker": ("exports", "maintenance"), "acknowledger": ("acknowledgments",), "api": ("bulk", "imports")}
"""The default queues of a worker, by database role."""

logger = logging.getLogger(__name__)
app = Celery("contact-exports")


def configure() -> dict[str, Any]:
    """Return Celery's settings."""
    timing = get_settings()
    return {
        "broker_url": settings.CELERY_BROKER_URL,
        "broker_connection_retry_on_startup": True,
        "broker_connection_max_retries": None,  # with the default of 100, a worker exits after an hour
        "broker_connection_timeout": timing.broker_timeout_seconds,
        "broker_transport_options": {
            "socket_timeout": timing.broker_timeout_seconds,
            "socket_connect_timeout": timing.broker_timeout_seconds,
            # Publishers retry on their own; retries in kombu would keep the dispatcher's rows locked.
            "max_retries": 1,
            "interval_start": 0,
            # Unacknowledged messages are redelivered after this time, which affects only unclaimed exports.
            # It exceeds the statement timeout plus the redelivery delay.
            "visibility_timeout": 120,
            "master_name": settings.BROKER_MASTER,  # used only with sentinel://
            # kombu polls for unacknowledged messages every interval x throttle seconds (100 by default).
            "unacked_restore_interval": 5,
            "unacked_restore_throttle": 1,
        },
        "task_queues": [Queue(name) for name in QUEUES.get(settings.EXPORT_ROLE, sum(QUEUES.values(), ()))],
        "task_default_queue": "maintenance",
        "task_routes": {"exports.run_export": {"queue": "exports"}},
        "task_ignore_result": True,
        "task_serializer": "json",
        "accept_content": ["json"],  # a forged message can carry an id and nothing else
        "task_publish_retry": False,  # the dispatcher and beat retry on their own
        # Acknowledging right after the confirmed claim needs the request object in the thread that runs the task.
        "worker_pool": "threads",
        "worker_prefetch_multiplier": 1,
        "worker_cancel_long_running_tasks_on_connection_loss": False,  # never interrupt a running delivery
        # By default, Celery reconnects for each task, which repeats authentication and query planning.
        # close_old_sessions() closes only expired or broken connections, as Django does for requests.
        "CELERY_DB_REUSE_MAX": sys.maxsize,
        "beat_scheduler": "config.celery:BoundedScheduler",
        "beat_schedule": {job.name: job.as_beat_entry() for job in get_periodic_jobs() if isinstance(job, BeatJob)},
        "timezone": "UTC",
    }


class BoundedScheduler(Scheduler):
    """A scheduler that limits queue length, because Redis never removes expired messages from a queue."""

    def apply_async(self, entry: Any, producer: Any = None, advance: bool = True, **options: Any) -> Any:  # noqa: FBT001, FBT002 - Celery's
        """Send one periodic task, unless MOST_WAITING messages wait in its queue or the broker is unavailable."""
        try:
            if producer.channel.client.llen(entry.options["queue"]) < MOST_WAITING:
                return super().apply_async(entry, producer=producer, advance=advance, **options)
        except (RedisError, SchedulingError) as error:  # omit the traceback; beat retries at the next interval
            logger.warning("periodic_task_not_sent", extra={"task": entry.task, "error": type(error).__name__})
        return None


app.add_defaults(configure)
app.autodiscover_tasks()


@signals.setup_logging.connect
def keep_logging(**_: object) -> None:
    """Apply Django's LOGGING. Without this receiver, Celery would set the root logger's level to WARNING."""
    logging.config.dictConfig(settings.LOGGING)


@signals.task_prerun.connect
@signals.task_postrun.connect
def close_old_sessions(**_: object) -> None:
    """Close this thread's broken or expired database connections. Healthy connections are reused."""
    close_old_connections()


# These receivers import project code lazily, because Django must be set up first.


@signals.beat_init.connect
def start_beat(**_: object) -> None:
    """Run the startup checks for beat, and exit if they fail."""
    from config import startup  # noqa: PLC0415

    startup.check("beat")
    logger.info("beat_started")


@signals.worker_init.connect
def check_worker(**_: object) -> None:
    """Run the startup checks for a worker, and exit if they fail."""
    from config import startup  # noqa: PLC0415

    startup.check("worker")


@signals.worker_ready.connect
def start_periodic_work(sender: Any, **_: object) -> None:
    """Start the heartbeat and the periodic threads of this worker's role."""
    from config import startup  # noqa: PLC0415
    from exports.operations.prometheus import serve_counters  # noqa: PLC0415
    from exports.queue.heartbeats import EVERY_SECONDS, make_worker_heartbeat  # noqa: PLC0415

    # The heartbeat is not in the list of periodic jobs because it reports on this worker's own pool.
    record = make_worker_heartbeat(settings.EXPORT_ROLE, sender.app.amqp.queues.consume_from, sender.pool.limit)
    PeriodicThread("heartbeat", record, EVERY_SECONDS).start()
    for job in get_periodic_jobs():
        if isinstance(job, ThreadJob) and job.role == settings.EXPORT_ROLE:
            PeriodicThread(job.name, import_string(job.function), job.seconds).start()
    serve_counters()
    startup.freeze_gc()


@signals.worker_shutting_down.connect
def begin_drain(**_: object) -> None:
    """Stop claiming exports, and give running exports EXPORT_DRAIN_SECONDS to finish."""
    from exports.worker.process import get_worker_process  # noqa: PLC0415

    get_worker_process().drain.begin()


@signals.worker_shutdown.connect
def wait_for_retries(**_: object) -> None:
    """Keep the process alive until the deliveries outside Celery's pool have recorded their outcomes."""
    from exports.worker.process import get_worker_process  # noqa: PLC0415

    get_worker_process().drain.begin()
    get_worker_process().retries.join()
