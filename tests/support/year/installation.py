"""The real processes and PostgreSQL, with default settings, under a clock that a test sets forward."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from pathlib import Path

from django.conf import settings
from django.db.models import Exists, OuterRef

from config.dev.stack import Stack
from config.embedded.directory import find_free_port
from exports.background import broker
from exports.models import BackgroundJob, ContactImport, ExportJob, FeedEvent, Hold, Schedule
from exports.models.base import ClockTimestamp
from exports.notifications.sending import MESSAGES
from exports.states import UNFINISHED, Status
from tests.support.clock import Clock, control_clock, restart_database
from tests.support.services import Services
from tests.support.waiting import wait_until

SETTLE_SECONDS = 120


class Installation:
    """Beat sleeps in real time, so this class sends its messages instead."""

    def __init__(self, stack: Stack, spool: Path, clock: Clock, mail_url: str) -> None:
        self._stack, self._spool, self._clock = stack, spool, clock
        self.address = f"127.0.0.1:{find_free_port()}"
        self._variables = clock.variables | {
            "PYTHONPATH": str(Path(__file__).parents[1] / "machines/clock"),
            "MAIL_URL": mail_url,
        }
        self._services = Services(stack.broker.url(), spool)
        self.set_clock(datetime.now(UTC))

    def set_clock(self, now: datetime) -> None:
        self.now = now
        self._clock.set(now)

    def start(self) -> None:
        names = ("worker", "maintenance", "dispatcher", "partners", "bulk", "imports", "web")
        self._services.start_shipped(*names, bind=self.address, **self._variables)

    def kill(self) -> None:
        self._services.stop()
        self._services = Services(self._stack.broker.url(), self._spool)

    def restart_database(self) -> None:
        restart_database(self._stack, self._clock.postgres_variables)

    def manage(self, role: str, *arguments: str) -> None:
        status, output = self._services.manage(role, *arguments, **self._variables)
        assert status == 0, output

    def settle(self, *names: str) -> None:
        """Run the named background jobs, or all, and wait until everything that can move has moved."""
        self._run_jobs(names)
        deadline = time.monotonic() + SETTLE_SECONDS
        while busy := _find_busy():
            assert time.monotonic() < deadline, f"Still busy at {self.now}: {busy}"
            time.sleep(0.05)
            self._run_jobs(busy)

    def _run_jobs(self, names: tuple[str, ...]) -> None:
        jobs = [job for job in settings.BACKGROUND_JOBS if job.queue and (job.name in names or not names)]
        before = dict(BackgroundJob.objects.values_list("name", "succeeded_at"))
        resend_at = 0.0

        def have_run() -> bool:
            nonlocal resend_at
            after = dict(BackgroundJob.objects.values_list("name", "succeeded_at"))
            pending = [job for job in jobs if after.get(job.name) == before.get(job.name)]
            if time.monotonic() > resend_at:
                resend_at = time.monotonic() + 1
                for job in pending:
                    broker.send_task(job)
            return not pending

        wait_until(have_run, SETTLE_SECONDS)


def _find_busy() -> tuple[str, ...]:
    """Return the job that moves the first unfinished work, looking at causes before their effects."""
    held = Hold.objects.filter(ended_at=None).exclude(cause__in=("Full", "Sources"))
    is_held = Exists(held.filter(job_id=OuterRef("id"))) | Exists(held.filter(destination=OuterRef("destination")))
    unfinished = ExportJob.objects.filter(status__in=UNFINISHED).exclude(is_held, status=Status.QUEUED)
    work = {
        "exports.run_imports": ContactImport.objects.filter(status__in=("Queued", "Running")),
        "exports.start_scheduled": Schedule.objects.filter(next_run_at__lte=ClockTimestamp()),
        "exports.wake_held": Hold.objects.filter(ended_at=None, cause="Sources"),
        "reconciliation.recover": unfinished,
        "exports.notify": FeedEvent.objects.filter(number=None),
    }
    busy = next((name for name, rows in work.items() if rows.exists()), None)
    return (busy,) if busy else ("exports.notify",) if MESSAGES.find_due().exists() else ()


@contextmanager
def simulate_time(stack: Stack, spool: Path, mail_url: str) -> Iterator[Installation]:
    with control_clock(stack) as clock:
        installation = Installation(stack, spool, clock, mail_url)
        try:
            yield installation
        finally:
            installation.kill()
