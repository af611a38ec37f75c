"""Tests for progress reporting during builds and uploads."""

import re
import time
import uuid
from dataclasses import replace
from typing import TYPE_CHECKING, Any
from unittest.mock import Mock, patch

import pytest
from django.db import connections

from exports.contacts.store import save_contacts
from exports.models import AttemptProgress
from exports.states import Status
from exports.worker import spool_clean_up, stop_watcher
from exports.worker.progress import Phase, ProgressSnapshot, ProgressTracker, delete_stale_progress, save_progress
from exports.worker.stop_watcher import StopWatcher
from tests.support.builds import build_file
from tests.support.factories import ExportFactory, Recipient, UserFactory
from tests.support.queries import get_attempt_id, reload
from tests.support.roles import RoleClient, run_as
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from pathlib import Path

    from exports.models import ExportJob

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "proxied_worker"]),
    pytest.mark.usefixtures("short_intervals"),
]


def read_progress(job: ExportJob) -> AttemptProgress | None:
    return AttemptProgress.objects.filter(attempt_id=get_attempt_id(reload(job))).first()


def has_progress(job: ExportJob, **values: Any) -> bool:
    return AttemptProgress.objects.filter(attempt_id=get_attempt_id(reload(job)), **values).exists()


def add_contacts(recipient: Recipient, count: int) -> None:
    save_contacts(recipient.tenant.id, {f"more-{at}": {"notes": "n" * 500} for at in range(count)})


def test_reported_progress_matches_the_rows_and_bytes_written(recipient: Recipient, spool: Path) -> None:
    spool.mkdir(exist_ok=True, mode=0o700)
    add_contacts(recipient, 2_000)
    progress_tracker = ProgressTracker()
    progress_tracker.begin(Phase.BUILDING)
    counted = []

    def count(rows: int, written: int) -> None:
        progress_tracker.built(rows, written)
        assert progress_tracker.latest is not None
        counted.append((progress_tracker.latest.rows, progress_tracker.latest.size))

    file = build_file(recipient.tenant, progress=count)

    content = file.path.read_bytes()
    assert len(counted) > 10
    assert counted == [(content[:size].count(b"\n") - 1, size) for _, size in counted]
    assert counted[-1] == (file.rows, file.bytes)
    file.delete()


def test_export_page_shows_build_and_upload_progress(
    recipient: Recipient, spool: Path, local_worker: LocalWorker
) -> None:
    add_contacts(recipient, 500)
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.after") as built, paused_at("delivery.after_close") as uploaded:
        running = local_worker.start(job)
        built.wait()
        (file,) = [each for each in spool.iterdir() if each.stat().st_size]
        content = file.read_bytes()
        wait_until(
            lambda: has_progress(job, phase="building", rows_done=content.count(b"\n") - 1, bytes_done=len(content))
        )
        assert "520 rows so far" in get_page_text(recipient, job)
        built.resume()
        uploaded.wait()
        wait_until(lambda: has_progress(job, phase="uploading", bytes_done=len(content), bytes_total=len(content)))
        page = get_page_text(recipient, job)
        assert f"100% of {len(content) / 1024:.1f} KB" in page
        uploaded.resume()
        running.result()

    assert reload(job).status == Status.COMPLETED
    assert reload(job).expected_file_bytes == len(content)
    wait_until(lambda: read_progress(job) is None)
    assert "100% of" not in get_page_text(recipient, job)


def get_page_text(recipient: Recipient, job: ExportJob) -> str:
    viewer = RoleClient()
    viewer.force_login(UserFactory.create(tenants=[recipient.tenant], role="Export viewers"))
    page = viewer.get(f"/admin/exports/exportjob/{job.id}/change/", headers={"X-Part": "head"}).content.decode()
    return " ".join(re.sub(r"<[^>]+>", " ", page).split())


def test_progress_is_not_saved_for_a_fast_export(
    recipient: Recipient, local_worker: LocalWorker, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, stop_poll_seconds=60.0)
    job = ExportFactory.create(destination=recipient.destination)
    with patch("exports.worker.progress.save_progress", wraps=save_progress) as save:
        local_worker.run(job)

    assert reload(job).status == Status.COMPLETED
    save.assert_not_called()


def make_snapshot(done: int) -> ProgressSnapshot:
    return ProgressSnapshot(Phase.BUILDING, done, done * 10, None, 1.5)


def test_only_the_running_attempt_can_save_progress(recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    ended = ExportFactory.create(destination=recipient.destination, running=True)
    overtaken = uuid.uuid4()
    with connections["default"].cursor() as cursor:
        cursor.execute("UPDATE export_jobs SET status = 'Stopped', lease_expires_at = NULL WHERE id = %s", [ended.id])

    assert job.attempt_id is not None
    assert ended.attempt_id is not None
    run_as(
        "worker",
        save_progress,
        {
            (job.id, job.attempt_id): make_snapshot(3),
            (job.id, overtaken): make_snapshot(9),
            (ended.id, ended.attempt_id): make_snapshot(9),
        },
    )

    found = AttemptProgress.objects.values_list("attempt_id", "job_id", "rows_done", "bytes_done", "phase_seconds")
    assert list(found) == [(job.attempt_id, job.id, 3, 30, 1.5)]


def test_progress_updates_are_throttled(recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    assert job.attempt_id is not None
    tracker = ProgressTracker()
    watcher = StopWatcher()
    watched = {job.attempt_id: stop_watcher._WatchedAttempt(job.id, lambda: None, tracker)}
    watcher._watched = watched

    def report_at(seconds: float) -> AttemptProgress:
        with patch.object(stop_watcher, "time", Mock(monotonic=lambda: started_at + seconds)):
            run_as("worker", watcher._report_progress, watched)
        return AttemptProgress.objects.get()

    started_at = time.monotonic()
    tracker.built(1, 10)
    assert report_at(0).rows_done == 1
    tracker.built(2, 20)
    assert report_at(0.9).rows_done == 1
    changed = report_at(1.1)
    assert changed.rows_done == 2
    assert report_at(5).updated_at == changed.updated_at


def test_cleanup_deletes_stale_progress_records_after_a_day(recipient: Recipient, spool: Path) -> None:
    spool.mkdir(exist_ok=True, mode=0o700)
    old = ExportFactory.create(destination=recipient.destination, running=True)
    young = ExportFactory.create(destination=recipient.destination, running=True)
    for job in (old, young):
        assert job.attempt_id is not None
        run_as("worker", save_progress, {(job.id, job.attempt_id): make_snapshot(1)})
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE attempt_progress SET updated_at = updated_at - interval '25 hours' WHERE job_id = %s", [old.id]
        )

    spool_clean_up.run()

    assert list(AttemptProgress.objects.values_list("job_id", flat=True)) == [young.id]
    assert run_as("worker", delete_stale_progress) == 0
