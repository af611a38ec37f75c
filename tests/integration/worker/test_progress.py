"""How far an attempt is, as its worker counts: the same as the file, told by its own attempt only, gone with it."""

from __future__ import annotations

import re
import time
import uuid
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest
from django.db import connections

from exports.contacts.store import save_contacts
from exports.models import AttemptProgress
from exports.states import Status
from exports.worker import spool_clean_up
from exports.worker.progress import Phase, ProgressSnapshot, ProgressTracker, delete_stale_progress, save_progress
from exports.worker.stop_watcher import StopWatcher
from tests.support.builds import build_file
from tests.support.factories import ExportFactory, Recipient, UserFactory
from tests.support.queries import reload
from tests.support.routing import RoleClient, bind_role, run_as
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from pathlib import Path

    from exports.models import ExportJob

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "lossy"]),
    pytest.mark.usefixtures("short_leases"),
]


def attempt_of(job: ExportJob) -> uuid.UUID:
    found = reload(job).attempt_id
    assert found is not None
    return found


def read_progress(job: ExportJob) -> AttemptProgress | None:
    return AttemptProgress.objects.filter(attempt_id=attempt_of(job)).first()


def has_told(job: ExportJob, **values: Any) -> bool:
    return AttemptProgress.objects.filter(attempt_id=attempt_of(job), **values).exists()


def more_contacts(recipient: Recipient, count: int) -> None:
    save_contacts(recipient.tenant.id, {f"more-{at}": {"notes": "n" * 500} for at in range(count)})


def test_what_is_counted_while_building_is_what_stands_in_the_file(recipient: Recipient, spool: Path) -> None:
    spool.mkdir(exist_ok=True, mode=0o700)
    more_contacts(recipient, 2_000)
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


def test_build_and_upload_are_told_while_they_run_and_shown_on_the_exports_page(
    recipient: Recipient, spool: Path, local_worker: LocalWorker
) -> None:
    more_contacts(recipient, 500)
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.after") as built, paused_at("delivery.after_close") as uploaded:
        running = local_worker.start(job)
        built.wait()
        (file,) = [each for each in spool.iterdir() if each.stat().st_size]
        content = file.read_bytes()
        wait_until(lambda: has_told(job, phase="building", rows_done=content.count(b"\n") - 1, bytes_done=len(content)))
        assert "520 rows so far" in shown(recipient, job)
        built.resume()
        uploaded.wait()
        wait_until(lambda: has_told(job, phase="uploading", bytes_done=len(content), bytes_total=len(content)))
        page = shown(recipient, job)
        assert f"100% of {len(content) / 1024:.1f} KB" in page
        uploaded.resume()
        running.result()

    assert reload(job).status == Status.COMPLETED
    assert reload(job).expected_file_bytes == len(content)
    wait_until(lambda: read_progress(job) is None)
    assert "100% of" not in shown(recipient, job)


def shown(recipient: Recipient, job: ExportJob) -> str:
    viewer = RoleClient()
    viewer.force_login(UserFactory.create(tenants=[recipient.tenant], role="Export viewers"))
    page = viewer.get(f"/admin/exports/exportjob/{job.id}/change/", headers={"X-Part": "head"}).content.decode()
    return " ".join(re.sub(r"<[^>]+>", " ", page).split())


def test_a_short_attempt_writes_no_progress(recipient: Recipient, local_worker: LocalWorker, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, stop_poll_seconds=60.0)
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)

    assert reload(job).status == Status.COMPLETED
    assert not AttemptProgress.objects.exists()


def a_count(done: int) -> ProgressSnapshot:
    return ProgressSnapshot(Phase.BUILDING, done, done * 10, None, 1.5)


def test_only_the_attempt_that_owns_its_export_is_told_of(recipient: Recipient) -> None:
    job, ended = (
        ExportFactory.create(destination=recipient.destination, running=True),
        ExportFactory.create(destination=recipient.destination, running=True),
    )
    overtaken = uuid.uuid4()
    with connections["default"].cursor() as cursor:
        cursor.execute("UPDATE export_jobs SET status = 'Stopped', lease_expires_at = NULL WHERE id = %s", [ended.id])

    assert job.attempt_id is not None
    assert ended.attempt_id is not None
    run_as(
        "worker",
        save_progress,
        {
            (job.id, job.attempt_id): a_count(3),
            (job.id, overtaken): a_count(9),
            (ended.id, ended.attempt_id): a_count(9),
        },
    )

    found = AttemptProgress.objects.values_list("attempt_id", "job_id", "rows_done", "bytes_done", "phase_seconds")
    assert list(found) == [(job.attempt_id, job.id, 3, 30, 1.5)]


def test_nothing_is_told_again_that_has_not_moved_and_little_however_often_it_is_looked(recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    assert job.attempt_id is not None
    watcher, progress_tracker = bind_role("worker", StopWatcher()), ProgressTracker()
    progress_tracker.built(1, 10)
    watcher.watch(job.id, job.attempt_id, lambda: None, progress_tracker)
    wait_until(lambda: has_told(job, rows_done=1))
    first = read_progress(job)
    progress_tracker.built(2, 20)
    began = time.monotonic()
    wait_until(lambda: has_told(job, rows_done=2))

    assert first is not None
    moved = read_progress(job)
    assert moved is not None
    assert (moved.updated_at - first.updated_at).total_seconds() > 0.9  # looked for stops every tenth of a second
    wait_until(lambda: time.monotonic() - began > 2.5)
    unmoved = read_progress(job)
    assert unmoved is not None
    assert unmoved.updated_at == moved.updated_at
    watcher.forget(job.attempt_id)
    wait_until(lambda: read_progress(job) is None)


def test_counts_of_killed_workers_go_after_a_day(recipient: Recipient, spool: Path) -> None:
    spool.mkdir(exist_ok=True, mode=0o700)
    old, young = (
        ExportFactory.create(destination=recipient.destination, running=True),
        ExportFactory.create(destination=recipient.destination, running=True),
    )
    for job in (old, young):
        assert job.attempt_id is not None
        run_as("worker", save_progress, {(job.id, job.attempt_id): a_count(1)})
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE attempt_progress SET updated_at = updated_at - interval '25 hours' WHERE job_id = %s", [old.id]
        )

    spool_clean_up.run()

    assert list(AttemptProgress.objects.values_list("job_id", flat=True)) == [young.id]
    assert run_as("worker", delete_stale_progress) == 0
