"""Polls for stop requests and saves the progress of running attempts, using one thread and connection per process.

Polling only makes an export stop sooner. Even without polling, a stop request prevents the delivery from being
authorized.
"""

import logging
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Final
from uuid import UUID

from django.db import close_old_connections, connection

from exports.conf import get_settings
from exports.models import ExportJob
from exports.worker import progress

logger = logging.getLogger(__name__)

REPORT_SECONDS: Final = 1.0
"""The minimum interval at which the progress of attempts is saved to the database."""


@dataclass(slots=True)
class _WatchedAttempt:
    job_id: UUID
    stop: Callable[[], None]
    progress_tracker: progress.ProgressTracker
    reported: progress.ProgressSnapshot | None = None


_Attempts = dict[UUID, _WatchedAttempt]


class StopWatcher:
    """Polls the database for stop requests, using one query for all attempts of the process.

    The polling thread starts when the first attempt is watched.
    """

    def __init__(self) -> None:
        self._watched: _Attempts = {}
        self._ended: set[UUID] = set()
        self._report_at = time.monotonic()
        self._changed = threading.Condition()
        self._thread: threading.Thread | None = None

    def watch(
        self,
        job_id: UUID,
        attempt_id: UUID,
        stop: Callable[[], None],
        progress_tracker: progress.ProgressTracker | None = None,
    ) -> None:
        """Call `stop` once if a stop is requested for the attempt, and save the attempt's progress periodically."""
        with self._changed:
            self._watched[attempt_id] = _WatchedAttempt(job_id, stop, progress_tracker or progress.ProgressTracker())
            self._ensure_thread()
            self._changed.notify()

    def forget(self, attempt_id: UUID) -> None:
        """Stop watching an attempt. Unknown attempts are ignored."""
        with self._changed:
            removed = self._watched.pop(attempt_id, None)
            if removed is not None and removed.reported is not None:
                self._ended.add(attempt_id)

    def _ensure_thread(self) -> None:
        if self._thread is None or not self._thread.is_alive():
            self._thread = threading.Thread(target=self._run, name="stop-watcher", daemon=True)
            self._thread.start()

    def _run(self) -> None:
        while True:
            self._wait_for_work()
            time.sleep(get_settings().stop_poll_seconds)
            with self._changed:
                watched = dict(self._watched)
            self._run_step("poll_stop_requests", self._poll_stop_requests, watched)
            self._run_step("report_progress", self._report_progress, watched)

    def _run_step(self, step: str, work: Callable[[_Attempts], None], watched: _Attempts) -> None:
        """Run one step of the polling loop, logging any error."""
        try:
            work(watched)
        except Exception as error:  # noqa: BLE001 - all attempts depend on this thread
            logger.warning("stop_watcher_failed", extra={"step": step, "error": type(error).__name__})
            connection.close()

    def _wait_for_work(self) -> None:
        with self._changed:
            if not self._watched and not self._ended:
                connection.close()  # Release the connection while idle.
                self._changed.wait()

    def _poll_stop_requests(self, watched: _Attempts) -> None:
        close_old_connections()
        jobs = ExportJob.objects.filter(attempt_id__in=list(watched), id__in=[each.job_id for each in watched.values()])
        for attempt_id in jobs.exclude(stop_request_id=None).values_list("attempt_id", flat=True):
            if attempt_id is not None:
                self.forget(attempt_id)
                watched[attempt_id].stop()

    def _report_progress(self, watched: _Attempts) -> None:
        """Save the progress of running attempts if it has changed, and delete the progress rows of ended attempts.

        A failed deletion is left to the periodic clean-up, so that an idle process sends no queries.
        """
        with self._changed:
            ended = self._ended
            self._ended = set()
        if ended:
            progress.delete_progress(ended)
        if time.monotonic() < self._report_at:
            return
        self._report_at = time.monotonic() + REPORT_SECONDS
        snapshots = {}
        for attempt_id, attempt in watched.items():
            latest = attempt.progress_tracker.latest
            if latest is not None and latest != attempt.reported:
                snapshots[attempt.job_id, attempt_id] = latest
        if snapshots:
            progress.save_progress(snapshots)
            self._mark_reported(watched, snapshots)

    def _mark_reported(
        self, watched: _Attempts, snapshots: Mapping[tuple[UUID, UUID], progress.ProgressSnapshot]
    ) -> None:
        """Remember which progress snapshots have been saved.

        If an attempt ended while its snapshot was being saved, schedule its progress row for deletion.
        """
        with self._changed:
            for (_, attempt_id), snapshot in snapshots.items():
                watched[attempt_id].reported = snapshot
                if attempt_id not in self._watched:
                    self._ended.add(attempt_id)
