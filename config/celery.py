"""The Celery application: queues, the beat schedule, settings and signal handlers."""

import logging.config
import os
import signal
import sys
from collections.abc import Collection
from datetime import UTC, datetime
from importlib import import_module
from typing import Any

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings.base")
os.environ.setdefault("EXPORT_ROLE", "worker")
# Django's system checks load every page of the console; config.startup runs the essential checks instead.
os.environ.setdefault("CELERY_SKIP_CHECKS", "1")

from celery import Celery, signals
from celery.beat import Scheduler, SchedulingError, Service
from django.apps import apps
from django.conf import settings
from django.db import close_old_connections
from kombu import Queue
from redis.exceptions import RedisError

from config import startup
from exports.compat.celery_connections import PERSISTENT_CONNECTION_SETTINGS
from exports.compat.kombu_redis import get_redis_client
from exports.conf import QUEUES, QUEUES_BY_ROLE, get_settings
from exports.support.background_task import BackgroundTask
from exports.support.redis_failover import read_from_primary
from exports.support.server_errors import describe_server_error

# These require loaded apps.
lazy from exports.background import heartbeats, jobs
lazy from exports.operations.prometheus import serve_counters

MAX_QUEUE_LENGTH = 100
"""The queue length at which Celery beat stops sending periodic tasks.

More tasks would only duplicate those already in the queue.
"""

TASK_MODULES = {"worker": ("exports.tasks", "reconciliation.tasks"), "acknowledger": ("reconciliation.tasks",)}
"""Maps each database role to the modules that define its Celery tasks. Any other background job gets a generated task.

Celery's autodiscovery is not used, because it would import every module in every process.
"""

MAX_CLOCK_SKEW_SECONDS = 900.0
"""The maximum difference between the clocks of Celery beat and a worker.

This margin is added to the expiry time of each periodic task.
"""

PING = "exports.ping"
HEARTBEATS_PER_PING = 3

logger = logging.getLogger(__name__)

startup.load_settings("celery")
if not apps.apps_ready:  # Celery itself has imported this module, so the process is a worker or beat.
    startup.omit_console()
app = Celery("contact-exports")


def configure() -> dict[str, Any]:
    export_settings = get_settings()
    has_sentinel = settings.CELERY_BROKER_URL.startswith("sentinel://")
    return {
        # The `celery` command overrides `broker_url` with the raw BROKER_URL variable, which lacks the options that
        # verify the server's certificate. These two settings take precedence over it.
        "broker_read_url": settings.CELERY_BROKER_URL,
        "broker_write_url": settings.CELERY_BROKER_URL,
        "broker_transport": None if has_sentinel else "exports.support.redis_failover:PrimaryTransport",
        "broker_connection_retry_on_startup": True,
        "broker_connection_max_retries": None,  # with the default of 100, a worker exits after an hour
        "broker_connection_timeout": export_settings.broker_timeout_seconds,
        "broker_transport_options": {
            "socket_timeout": export_settings.broker_timeout_seconds,
            "socket_connect_timeout": export_settings.broker_timeout_seconds,
            # Publishers retry on their own; retries in kombu would keep the dispatcher's rows locked.
            "max_retries": 1,
            "interval_start": 0,
            # Unacknowledged messages are redelivered after this time, which affects only unclaimed exports.
            # It exceeds the statement timeout plus the redelivery delay.
            "visibility_timeout": 120,
            "master_name": settings.BROKER_MASTER,  # used only with sentinel://
            "sentinel_kwargs": {
                "socket_timeout": export_settings.broker_timeout_seconds,
                "socket_connect_timeout": export_settings.broker_timeout_seconds,
                "retry": None,  # Try the next Sentinel instead of retrying one that is down.
            },
            # kombu polls for unacknowledged messages every interval x throttle seconds (100 by default).
            "unacked_restore_interval": 5,
            "unacked_restore_throttle": 1,
            # A worker that dies during a poll leaves this lock, which stops all redelivery (300 seconds by default).
            "unacked_mutex_expire": 10,
        },
        "task_queues": [Queue(name) for name in QUEUES_BY_ROLE.get(settings.EXPORT_ROLE, QUEUES)],
        "task_default_queue": "maintenance",
        "task_routes": {"exports.run_export": {"queue": "exports"}},
        "task_ignore_result": True,
        "task_serializer": "json",
        "accept_content": ["json"],  # unpickling a forged message would execute code
        "task_publish_retry": False,  # the dispatcher and beat retry on their own
        # Acknowledging right after the confirmed claim needs the request object in the thread that runs the task.
        "worker_pool": "threads",
        "worker_prefetch_multiplier": 1,
        "worker_enable_remote_control": settings.WORKER_REMOTE_CONTROL,
        "worker_cancel_long_running_tasks_on_connection_loss": False,  # never interrupt a running delivery
        # close_stale_connections() closes only expired or broken connections, as Django does for requests.
        **PERSISTENT_CONNECTION_SETTINGS,
        "beat_scheduler": "config.celery:BoundedScheduler",
        "beat_schedule": _make_beat_schedule(),
        "timezone": "UTC",
    }


def _make_beat_schedule() -> dict[str, dict[str, Any]]:
    """Schedule each background task, and for each queue a ping that shows whether it is served."""
    entries = {}
    for task in settings.BACKGROUND_JOBS:
        if task.queue:
            entries[task.name] = _make_beat_entry(task.name, task.queue, task.seconds)

    ping_seconds = HEARTBEATS_PER_PING * get_settings().heartbeat_seconds
    for queue in QUEUES:
        ping = _make_beat_entry(PING, queue, ping_seconds)
        # Beat would wait a whole interval first, and the installation is not ready until the pings arrive.
        ping["last_run_at"] = datetime.fromtimestamp(0, UTC)
        entries[f"{PING}_{queue}"] = ping
    return entries


def _make_beat_entry(task: str, queue: str, seconds: float) -> dict[str, Any]:
    options = {"queue": queue, "expires": seconds + MAX_CLOCK_SKEW_SECONDS}
    return {"task": task, "schedule": seconds, "options": options}


def _register_task(task: BackgroundTask) -> None:
    @app.task(name=task.name)
    def run() -> None:
        jobs.run_task(task.name, task.load())


class BoundedScheduler(Scheduler):
    """A Celery beat scheduler that stops adding periodic tasks to a full queue.

    Redis never removes expired messages, so the queue could otherwise grow without limit.
    """

    def setup_schedule(self) -> None:
        """Put this process's name into its pings, so that its restarts can be counted."""
        super().setup_schedule()
        for entry in self.schedule.values():
            if entry.task == PING:
                entry.args = (heartbeats.get_process_name(heartbeats.BEAT),)

    def apply_async(self, entry: Any, producer: Any = None, advance: bool = True, **options: Any) -> Any:  # noqa: FBT001, FBT002 - inherited signature
        """Send one periodic task to the broker.

        The task is skipped if the broker is unavailable, or if its queue already has MAX_QUEUE_LENGTH messages.
        """
        try:
            waiting = read_from_primary(get_redis_client(producer.channel), "LLEN", entry.options["queue"])
            if waiting < MAX_QUEUE_LENGTH:
                return super().apply_async(entry, producer=producer, advance=advance, **options)
        except (RedisError, SchedulingError) as error:  # omit the traceback; beat retries at the next interval
            logger.warning("periodic_task_not_sent", extra={"task": entry.task, **describe_server_error(error)})
        return None


app.add_defaults(configure)


@signals.setup_logging.connect
def configure_logging(**_: object) -> None:
    """Apply Django's LOGGING setting.

    Without this signal handler, Celery would set the root log level to WARNING.
    """
    logging.config.dictConfig(settings.LOGGING)


@signals.task_prerun.connect
@signals.task_postrun.connect
def close_stale_connections(**_: object) -> None:
    """Close this thread's broken or expired database connections. Healthy connections are reused."""
    close_old_connections()


@signals.beat_init.connect
def start_beat(sender: Service, **_: object) -> None:
    def stop(*_: object) -> None:
        # Celery's handler only raises SystemExit, which is lost if it causes another error while a task is being sent.
        sender.stop()
        raise SystemExit

    startup.check("beat")
    for signum in (signal.SIGTERM, signal.SIGINT):
        signal.signal(signum, stop)
    startup.freeze_gc()
    logger.info("beat_started")


@signals.worker_init.connect
def prepare_worker(sender: Any, **_: object) -> None:
    """Run the startup checks, and load the code for this worker's role and queues. Exit if either step fails."""
    startup.check("worker")
    queues = sender.app.amqp.queues.consume_from
    try:
        _load_tasks(queues)
    except Exception:  # Celery would ignore the error, and start a worker that discards its messages.
        logger.exception("task_import_failed")
        sys.exit(1)
    heartbeats.worker_activity.start(queues, sender.concurrency)


def _load_tasks(queues: Collection[str]) -> None:
    for module in TASK_MODULES.get(settings.EXPORT_ROLE, ()):
        import_module(module)
    app.task(name=PING)(heartbeats.receive_ping)
    for task in settings.BACKGROUND_JOBS:
        if not task.function:
            continue
        _register_task(task)
        if task.queue in queues:
            task.load()  # A module that cannot be imported must stop the worker now.


@signals.worker_ready.connect
def start_background_threads(sender: Any, **_: object) -> None:
    """Start this worker's heartbeat and metrics server, and the threads that wake its jobs."""
    queues = sender.app.amqp.queues.consume_from
    name, _at, _host = sender.hostname.partition("@")
    heartbeats.start_worker_heartbeat(name)
    jobs.waker.start([task for task in settings.BACKGROUND_JOBS if task.queue in queues])
    serve_counters()
    startup.freeze_gc(runs_imports="imports" in queues)
