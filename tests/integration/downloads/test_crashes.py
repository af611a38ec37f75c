"""SIGKILL and lost database responses at each step of storing and downloading."""

import signal
from collections.abc import Callable
from pathlib import Path

import pytest
from django.db import connections

from exports.models import Download, StoredFile, StoredFileChunk
from exports.states import TERMINAL, FailureReason, Status
from exports.support import failpoints
from tests.support import transitions
from tests.support.downloads import CONTENT, SMALL_CHUNK_BYTES, PrintShop, download_in_child, store_in_child
from tests.support.faults.child_processes import ChildProcess, start
from tests.support.faults.connections import break_connection
from tests.support.faults.scenarios import DOWNLOAD_POINTS, STORE_POINTS
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.django_db(transaction=True, databases="__all__"), pytest.mark.usefixtures("check_invariants")]

UNCOMMITTED = ("authorize.after", "finished.before", *STORE_POINTS)


def kill(action: str, work: Callable[..., None], *arguments: object) -> None:
    assert ChildProcess(start(action, work, *arguments)).wait() == -signal.SIGKILL


@pytest.mark.soak_except("build.after", "finished.before", "finished.after")
@pytest.mark.usefixtures("spool")
@pytest.mark.parametrize("point", ["build.after", "authorize.before", *UNCOMMITTED, "finished.after"])
def test_killed_worker_leaves_the_whole_file_or_nothing(shop: PrintShop, local_worker: LocalWorker, point: str) -> None:
    job = shop.start()

    kill(f"{point}=kill", store_in_child, job.id)

    def has_ended() -> bool:
        if reload(job).status == Status.QUEUED:
            local_worker.run(job)
        elif reload(job).status not in TERMINAL:
            transitions.expire_lease(job)
            recover()
        return reload(job).status in TERMINAL

    wait_until(has_ended)
    if point in UNCOMMITTED:
        assert reload(job).failure_reason == FailureReason.NOT_DELIVERED
        assert (StoredFile.objects.count(), StoredFileChunk.objects.count(), shop.download(job)) == (0, 0, None)
    else:
        assert shop.download(job) == CONTENT


KILLS = {
    "download.before_chunk=kill": (0, 0),
    "download.before=kill": (0, 0),
    "download.after=kill": (1, 0),
    "download.before_chunk=kill:2": (1, SMALL_CHUNK_BYTES),
}
"""Maps each moment to the number of records, and of bytes that have left."""


@pytest.mark.soak_except("download.before_chunk=kill", "download.before_chunk=kill:2")
@pytest.mark.parametrize("action", KILLS)
def test_killed_web_process_has_sent_no_byte_without_its_record(
    shop: PrintShop, local_worker: LocalWorker, tmp_path: Path, action: str
) -> None:
    assert {each.partition("=")[0] for each in KILLS} == set(DOWNLOAD_POINTS)
    job = shop.store(local_worker)
    records, size = KILLS[action]

    kill(action, download_in_child, job.id, shop.user.id, tmp_path / "received")

    assert (Download.objects.count(), (tmp_path / "received").read_bytes()) == (records, CONTENT[:size])
    assert shop.download(job) == CONTENT


def lose_response_at(point: str, alias: str) -> None:
    """Break the connection, and fail as the driver does if it happens before a response has been read."""

    def lose() -> None:
        failpoints.disarm(point)
        break_connection(alias)
        connections[alias].cursor().execute("SELECT 1")

    failpoints.arm(point, lose)


@pytest.mark.soak_except("store.after_chunk", "finished.after")
@pytest.mark.parametrize("point", [*STORE_POINTS, "finished.after"])
def test_file_is_stored_once_despite_a_lost_connection(shop: PrintShop, local_worker: LocalWorker, point: str) -> None:
    lose_response_at(point, "worker")

    assert shop.download(shop.store(local_worker)) == CONTENT


@pytest.mark.parametrize(("point", "records"), [("download.before", 0), ("download.after", 1)])
def test_lost_response_releases_the_file_only_if_it_was_recorded(
    shop: PrintShop, local_worker: LocalWorker, point: str, records: int
) -> None:
    job = shop.store(local_worker)
    lose_response_at(point, "api")

    assert (shop.download(job), Download.objects.count()) == (CONTENT if records else None, records)
