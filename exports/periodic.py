"""Runs periodic jobs, either in threads or as management commands.

The jobs are listed in `settings.PERIODIC_JOBS`.
"""

import atexit
import json
import logging
import signal
import threading
from collections.abc import Callable
from dataclasses import asdict, dataclass
from typing import Any, Self

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError, CommandParser
from django.db import close_old_connections, connections
from django.utils.module_loading import import_string

from exports.errors import ExportError

logger = logging.getLogger(__name__)


@dataclass(frozen=True, slots=True)
class PeriodicJob:
    """A function that runs at a fixed interval. It must be safe to run concurrently with itself.

    Attributes:
        name: The name in logs. For a job with a queue, this is also the name of its Celery task.
        function: The function's dotted path. Only the processes that run the job import the function.
        seconds: The interval between runs.
        queue: If set, Celery beat sends the job to this queue, and one worker runs it.
        threads_in: The kinds of process that run the job in a dedicated thread. A kind is "web" or a Celery
            worker's role. Every process of a listed kind runs the job.
    """

    name: str
    function: str
    seconds: float
    queue: str = ""
    threads_in: tuple[str, ...] = ()

    def load(self) -> Callable[[], object]:
        """Import and return the job's function."""
        function: Callable[[], object] = import_string(self.function)
        return function


class PeriodicThread:
    """A daemon thread that calls `work` once at startup and then at regular intervals.

    An exception in `work` does not stop the thread.
    """

    def __init__(self, name: str, work: Callable[[], object], every_seconds: float) -> None:
        self._name = name
        self._work = work
        self._every_seconds = every_seconds
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run, name=name, daemon=True)

    def start(self) -> Self:
        """Start the thread."""
        self._thread.start()
        return self

    def stop(self, timeout: float = 30.0) -> None:
        """Stop the thread, and wait up to `timeout` seconds for its current run to finish."""
        self._stopped.set()
        self._thread.join(timeout)

    def _run(self) -> None:
        while not self._stopped.is_set():
            close_old_connections()
            try:
                self._work()
            except Exception as error:  # noqa: BLE001 - the next run retries
                context = {"job": self._name, "error": type(error).__name__, "detail": str(error)}
                logger.warning("periodic_job_failed", extra=context)
                connections.close_all()
            self._stopped.wait(self._every_seconds)
        connections.close_all()


def start_periodic_threads(process_kind: str) -> None:
    """Start a thread for each periodic job whose `threads_in` attribute contains `process_kind`."""
    threads = [
        PeriodicThread(job.name, job.load(), job.seconds)
        for job in settings.PERIODIC_JOBS
        if process_kind in job.threads_in
    ]
    for thread in threads:
        thread.start()


def stop_on_signal() -> threading.Event:
    """Return an event that is set when the process receives SIGTERM or SIGINT."""
    stopped = threading.Event()
    for signum in (signal.SIGTERM, signal.SIGINT):
        # Setting the event in the handler would deadlock if the interrupted thread holds the event's lock.
        signal.signal(signum, lambda *_: threading.Thread(target=stopped.set).start())
        # Python removes its handlers during shutdown, when a repeated signal would change the exit status.
        atexit.register(signal.signal, signum, signal.SIG_IGN)
    return stopped


class PeriodicCommand(BaseCommand):
    """Base class for commands that run the periodic job `job_name` in the foreground."""

    job_name: str
    requires_system_checks = ()  # The checks would import the console; manage.py runs the startup checks instead.

    def add_arguments(self, parser: CommandParser) -> None:
        """Add the `--once` option to the command."""
        parser.add_argument("--once", action="store_true", help="run once and exit")

    def run_job(self, job: PeriodicJob, /) -> object:
        """Run the job once, and return its counters as a dictionary or dataclass."""
        return job.load()()

    def handle(self, *_: Any, once: bool, **__: Any) -> None:
        """Run the periodic job repeatedly until the process receives SIGTERM or SIGINT.

        After each run, print the job's counters as one line of JSON. With `--once`, run the job only once.
        """
        job = next(job for job in settings.PERIODIC_JOBS if job.name == self.job_name)
        stopped = threading.Event() if once else stop_on_signal()
        while True:
            close_old_connections()
            try:
                self.stdout.write(json.dumps(self.run_job(job), default=asdict))
            except ExportError as error:
                raise CommandError(str(error)) from error
            if once or stopped.wait(job.seconds):
                return
