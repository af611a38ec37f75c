"""Every rejection reaches a person, and none is stated as certain for another file."""

import hashlib
import os
from collections.abc import AsyncIterator
from contextlib import suppress
from datetime import timedelta
from typing import Any
from unittest.mock import patch

import asyncssh
import pytest
from django.db.models import F

from exports.models import Destination, ExportJob, FeedEvent, Tenant
from exports.states import Status
from tests.support.console.banners import fetch_banner
from tests.support.console.pages import sign_in_as
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory
from tests.support.polls import pass_time, poll_once
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.sftp.flaky_server import FlakyFiles
from tests.support.sftp.scripted import Hook, ScriptedServer, allow, die, fail, hang_up, poll, refuse
from tests.support.situations import mark_as_not_delivered
from tests.support.transitions import expire_lease
from tests.support.worker import LocalWorker, armed, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)
audited = pytest.mark.usefixtures("check_invariants")

REJECTED = "rejected/{name}"
FIXED_NAME: dict[str, Any] = {"file_name": "c.csv", "rejection_name": REJECTED}
ACKNOWLEDGES: dict[str, Any] = {"acknowledgment_name": "ok-{name}", "acknowledgment_completes": True}
CERTAIN = "Print shop rejected the file"
UNCLEAR = "Print shop may have rejected the file"


@pytest.fixture(autouse=True)
def _slow_partner(server: ScriptedServer) -> None:
    server.collects_at_once = False


def send(server: ScriptedServer, worker: LocalWorker, **terms: Any) -> ExportJob:
    job = server.add_export(**terms)
    worker.run(job)
    return job


def send_next(previous: ExportJob, worker: LocalWorker) -> ExportJob:
    job = ExportFactory.create(destination=previous.destination)
    worker.run(job)
    return job


def list_warnings() -> dict[ExportJob, str]:
    """Return the banner's heading for each export that has a rejection's event. Each must need attention."""
    clerk = sign_in_as("Reconciliation staff", *Tenant.objects.all())
    attention = clerk.get("/admin/attention/").text
    events = FeedEvent.objects.filter(kind="export.RejectedByPartner")
    jobs = ExportJob.objects.filter(id__in=events.values("job_id"))
    assert all(str(job.id) in attention for job in jobs)
    return {job: fetch_banner(clerk, job).partition(" | ")[0] for job in jobs}


def wait(job: ExportJob, *, days: int) -> None:
    ExportJob.objects.update(delivery_authorized_at=F("delivery_authorized_at") - timedelta(days=days))
    pass_time(job.destination, days=days)


@audited
@pytest.mark.parametrize("content", [b"", ("Bad row: " + "a" * 64).encode("utf-16")], ids=["empty", "UTF-16"])
def test_rejection_under_a_fixed_name_needs_attention(
    server: ScriptedServer, local_worker: LocalWorker, content: bytes
) -> None:
    first = send(server, local_worker, may_read=True, **FIXED_NAME)
    server.collect()
    second = send_next(first, local_worker)
    server.respond("rejected/c.csv", content)

    poll(second)

    assert list_warnings() == {second: UNCLEAR}


@audited
def test_rejection_of_a_replacement_needs_attention(server: ScriptedServer, local_worker: LocalWorker) -> None:
    original = server.add_export(rejection_name=REJECTED)
    with armed("authorize.after", die), suppress(SystemExit):
        local_worker.run(original)
    expire_lease(original)
    recover()
    replacement = ExportFactory.create(original=original)
    local_worker.run(replacement)
    server.collect(REJECTED)

    poll(replacement)

    assert list_warnings() == {replacement: UNCLEAR}


@audited
@pytest.mark.parametrize("check", ["stat", "list"])
def test_rejection_in_a_new_folder_is_recorded(server: ScriptedServer, local_worker: LocalWorker, check: str) -> None:
    job = send(server, local_worker, file_name="c{yy}{mm}{dd}.csv", rejection_name=REJECTED, existence_check=check)
    server.collect(REJECTED)

    poll(job)

    assert list_warnings() == {job: CERTAIN}


@audited
@pytest.mark.parametrize("fault", [refuse, hang_up])
def test_first_rejection_is_read_on_a_server_without_stat(
    server: ScriptedServer, local_worker: LocalWorker, fault: Hook
) -> None:
    async def list_without_stat(files: FlakyFiles, path: bytes) -> AsyncIterator[Any]:
        for entry in list(os.scandir(files.map_path(path))):
            yield asyncssh.SFTPName(entry.name, attrs=asyncssh.SFTPAttrs.from_local(entry.stat()))

    server.before["lstat"] = [fault] * 100
    with patch.object(FlakyFiles, "scandir", list_without_stat):
        first = send(server, local_worker, existence_check="list", deadline_seconds=10, **FIXED_NAME)
        server.collect()
        second = send_next(first, local_worker)
        server.collect(REJECTED)
        poll(second)

    assert list_warnings() == {second: UNCLEAR}


@audited
def test_rejection_of_an_unchanged_list_warns_once(server: ScriptedServer, local_worker: LocalWorker) -> None:
    latest = send(server, local_worker, may_read=True, **FIXED_NAME)
    for _ in range(2):
        server.collect()
        latest = send_next(latest, local_worker)
    server.respond("rejected/c.csv", hashlib.sha256(server.data[0]).hexdigest().encode())

    poll(latest)
    poll(latest)

    assert list_warnings() == {latest: UNCLEAR}


def test_overdue_rejection_is_read_during_the_next_upload(server: ScriptedServer, local_worker: LocalWorker) -> None:
    first = send(server, local_worker, **FIXED_NAME)
    poll(first)
    server.collect(REJECTED)
    wait(first, days=2)

    with paused_at("delivery.before_write") as pause:
        attempt = local_worker.start(ExportFactory.create(destination=first.destination))
        pause.wait()
        poll_once(first.destination)
    attempt.result(timeout=30)

    assert list_warnings() == {first: UNCLEAR}


@audited
def test_rejection_just_before_the_next_file_goes_to_the_earlier_one(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    first = send(server, local_worker, **FIXED_NAME)
    server.collect(REJECTED)

    poll(send_next(first, local_worker))

    assert list_warnings() == {first: UNCLEAR}


@audited
def test_rejection_stays_with_a_file_that_is_marked_as_not_delivered(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    first = send(server, local_worker, publishing="direct", **FIXED_NAME)
    server.collect()
    server.before["write"] = [hang_up]
    second = send_next(first, local_worker)
    server.collect(REJECTED)
    poll(second)

    poll(mark_as_not_delivered(reload(second)))

    assert list(list_warnings()) == [second]


@pytest.mark.parametrize(("days", "heading"), [(0, UNCLEAR), (2, CERTAIN)])
def test_acknowledged_file_may_be_the_rejected_one_until_its_deadline(
    server: ScriptedServer, local_worker: LocalWorker, days: int, heading: str
) -> None:
    first = send(server, local_worker, acknowledgment_name="{name}", acknowledged_by="disappears", **FIXED_NAME)
    server.collect()
    poll(first)
    wait(first, days=days)
    second = send_next(first, local_worker)
    server.respond("rejected/c.csv")

    poll(second)

    assert list_warnings() == {second: heading}


@audited
def test_unclear_rejection_does_not_spoil_later_acknowledgments(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    first = send(server, local_worker, **FIXED_NAME, **ACKNOWLEDGES)
    server.collect("ok-{name}")
    poll(first)
    (server.root / "ok-c.csv").unlink()
    second = send_next(first, local_worker)
    server.collect(REJECTED)
    poll(second)
    server.after["rename"] = [hang_up]
    with armed("delivery.after_publish", lambda: server.collect("ok-{name}")):
        third = send_next(first, local_worker)
    assert reload(third).status == Status.OUTCOME_UNKNOWN

    poll(third)

    assert reload(third).status == Status.COMPLETED


@audited
@pytest.mark.parametrize("is_old", [True, False])
def test_failed_check_before_sending_neither_renews_nor_hides_a_rejection(
    server: ScriptedServer, local_worker: LocalWorker, *, is_old: bool
) -> None:
    async def fail_for_the_rejection(files: FlakyFiles, path: bytes) -> Any:
        return await (fail(files) if path.endswith(b"rejected/c.csv") else lstat(files, path))

    lstat = FlakyFiles.lstat
    (server.root / "rejected").mkdir()
    first = send(server, local_worker, **FIXED_NAME)
    server.collect(REJECTED if is_old else "")
    poll(first)
    with patch.object(FlakyFiles, "lstat", fail_for_the_rejection):
        second = send_next(first, local_worker)
    server.collect("" if is_old else REJECTED)

    poll(second)

    assert list_warnings() == ({first: CERTAIN} if is_old else {second: UNCLEAR})


@pytest.mark.parametrize("fault", [hang_up, fail, refuse, None], ids=["broken", "failed", "denied", "no folder"])
def test_overdue_rejection_is_read_by_a_later_poll(
    server: ScriptedServer, local_worker: LocalWorker, fault: Hook | None
) -> None:
    folder = server.root / "in"
    folder.mkdir()
    job = send(server, local_worker, folder="/in", rejection_name=REJECTED)
    poll(job)
    server.respond("in/rejected/c1.csv")
    wait(job, days=9)
    server.before["lstat"] = [fault] if fault else []
    moved = folder if fault else folder.rename(server.root / "away")
    poll_once(job.destination)
    assert not FeedEvent.objects.filter(kind="export.RejectedByPartner").exists()
    moved.rename(folder)

    poll(job)

    assert list_warnings() == {job: CERTAIN}


@pytest.mark.parametrize(("faults", "days"), [([], 2), ([fail] * 100, 9)], ids=["no folder of rejections", "no answer"])
def test_waiting_for_a_rejection_ends(
    server: ScriptedServer, local_worker: LocalWorker, faults: list[Hook], days: int
) -> None:
    job = send(server, local_worker, rejection_name=REJECTED)
    poll(job)
    wait(job, days=days)
    server.before["lstat"] = list(faults)

    poll(job)
    poll(job)

    assert Destination.objects.get(id=job.destination_id).responses_unread_since is None


@audited
@pytest.mark.soak
@pytest.mark.parametrize("file_name", ["c.csv", "c{n}.csv"])
@pytest.mark.parametrize("moment", ["before the second file", "after the second file", "for the second file"])
@pytest.mark.parametrize("fault", [hang_up, fail, refuse])
@pytest.mark.parametrize("check_number", range(9))
def test_rejection_survives_the_failure_of_any_check(
    server: ScriptedServer, local_worker: LocalWorker, *, file_name: str, moment: str, fault: Hook, check_number: int
) -> None:
    """The sequences of faults in memory have only one export. Here, two can share a name."""

    def reject_if(now: str, job: ExportJob) -> None:
        if moment == now:
            server.respond(f"rejected/{reload(job).expected_file_name}")
            rejected.append(job)

    rejected: list[ExportJob] = []
    first = send(server, local_worker, file_name=file_name, rejection_name=REJECTED)
    server.collect()
    server.before["lstat"] = [*[allow] * check_number, fault]
    reject_if("before the second file", first)
    second = send_next(first, local_worker)
    if reload(second).status == Status.RUNNING:  # A check failed before sending began, which holds the partner.
        recover()
        poll_once(first.destination)
        local_worker.run(second)
    reject_if("after the second file", first)
    reject_if("for the second file", second)

    for _ in range(2):
        pass_time(first.destination, minutes=20)
        poll(first)

    warnings = list_warnings()
    assert not server.before["lstat"]
    assert len(warnings) == len(rejected) == 1
    assert all(job in rejected for job, heading in warnings.items() if heading == CERTAIN)
