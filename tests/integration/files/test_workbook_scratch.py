"""A workbook's plaintext stays in the spool and leaves it, however its build ends."""

import errno
import gc
import os
import shutil
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest
from xlsxwriter import Workbook

from config.dev.partner import PartnerAccount
from exports.errors import ExportBuildError
from exports.files.builder import build
from exports.files.workbook import WorkbookWriter
from exports.states import Status
from exports.worker import spool_clean_up
from tests.support import transitions
from tests.support.builds import build_file
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, RecipientFactory, TenantFactory
from tests.support.layouts import WORKBOOK
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@contextmanager
def paused_before(owner: type, method: str) -> Iterator[threading.Event]:
    """Let calls of a method wait until the block ends. The event is set once one does."""
    is_waiting, may_continue = threading.Event(), threading.Event()
    original = getattr(owner, method)

    def wait(*args: Any) -> Any:
        is_waiting.set()
        assert may_continue.wait(30)
        return original(*args)

    with patch.object(owner, method, wait):
        try:
            yield is_waiting
        finally:
            may_continue.set()


def list_open_files(spool: Path) -> list[str]:
    links = (str(link.resolve()) for link in Path("/proc/self/fd").iterdir())
    return [path for path in links if path.startswith(f"{spool}/")]


@pytest.mark.soak_except("zip")
@pytest.mark.usefixtures("short_intervals", "check_invariants")
@pytest.mark.parametrize(("owner", "method"), [(WorkbookWriter, "write"), (Workbook, "close")], ids=["rows", "zip"])
def test_lease_is_renewed_and_a_cancellation_obeyed_while_a_workbook_is_written(
    partner: PartnerAccount,
    local_worker: LocalWorker,
    spool: Path,
    monkeypatch: pytest.MonkeyPatch,
    *,
    owner: type,
    method: str,
) -> None:
    recipient = RecipientFactory.create(account=partner, terms=WORKBOOK)
    job = ExportFactory.create(destination=recipient.destination)

    finished = []
    original_end = WorkbookWriter.end
    monkeypatch.setattr(WorkbookWriter, "end", lambda *args: finished.append(original_end(*args)))

    with patch("exports.worker.preparing.build", wraps=build) as built, paused_before(owner, method) as is_waiting:
        attempt = local_worker.start(job)
        assert is_waiting.wait(20)
        lease = reload(job).lease_expires_at
        wait_until(lambda: reload(job).lease_expires_at > lease)
        transitions.cancel(job)
        stop = built.call_args.args[4]
        wait_until(lambda: stop.is_set)
    attempt.result(timeout=20)

    assert finished == []
    assert reload(job).status == Status.STOPPED
    assert (recipient.list_files(), list(spool.iterdir()), list_open_files(spool)) == ([], [], [])
    gc.collect()  # An abandoned archive must not complain.


def test_full_disk_is_named_and_leaves_nothing(spool: Path) -> None:
    tenant = TenantFactory.create(contacts=3)

    with (
        patch("exports.files.builder._HashedFile.write", side_effect=OSError(errno.ENOSPC, "full")),
        pytest.raises(ExportBuildError, match="The disk of the spool directory is full"),
    ):
        build_file(tenant, **WORKBOOK)

    assert (list(spool.iterdir()), list_open_files(spool)) == ([], [])


def test_scratch_files_are_in_the_spool_and_are_swept_after_a_crash(
    spool: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path / "missing"))
    tenant = TenantFactory.create(contacts=3)
    crashed = tmp_path / "crashed"

    # What the spool has in the middle of a build is what a killed worker leaves.
    file = build_file(tenant, progress=lambda *_: crashed.exists() or shutil.copytree(spool, crashed), **WORKBOOK)
    file.delete()
    shutil.copytree(crashed, spool, dirs_exist_ok=True)
    (scratch,) = spool.glob("*.scratch")
    assert list(scratch.iterdir())
    for entry in spool.iterdir():
        os.utime(entry, (0, 0))

    assert run_as("worker", spool_clean_up.run_once, 10).removed == 2
    assert list(spool.iterdir()) == []
