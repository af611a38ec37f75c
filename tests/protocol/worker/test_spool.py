"""Tests for the spool, the directory in which workers build export files.

The directory must be private, and symlinks must not be followed. Files must be removed after their export
attempt ends.
"""

import logging
import os
import stat
import subprocess
import sys
import time
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from io import StringIO
from pathlib import Path
from typing import Any

import psycopg
import pytest
from django.core.management import CommandError, call_command
from django.db import connections

from exports.conf import get_settings
from exports.files.spool import (
    ExportFile,
    SpoolError,
    create_file,
    file_name,
    open_spool,
    parse_file_name,
    require_space,
)
from exports.models import ExportJob
from exports.worker import spool_clean_up
from exports.worker.spool_clean_up import CleanUpResult
from tests.support import transitions
from tests.support.factories import ExportFactory
from tests.support.roles import run_as
from tests.support.waiting import wait_until

JOB = uuid.UUID(int=1)
ATTEMPT = uuid.UUID(int=2)
NAME = file_name(JOB, ATTEMPT)
OLD_SECONDS = 1_000.0


@pytest.fixture
def spool(spool: Path) -> Path:
    """Return the configured spool directory, which does not exist yet."""
    spool.rmdir()
    return spool


def write(spool: Path, content: bytes = b"id\n1\n") -> ExportFile:
    with create_file(JOB, ATTEMPT) as stream:
        stream.write(content)
    return ExportFile(spool / NAME, rows=1, bytes=len(content), sha256=b"")


def mode(path: Path) -> int:
    return stat.S_IMODE(path.lstat().st_mode)


def test_spool_is_private_regardless_of_umask(spool: Path) -> None:
    umask = os.umask(0)
    try:
        file = write(spool)
    finally:
        os.umask(umask)

    assert (mode(spool), mode(file.path)) == (0o700, 0o600)
    assert parse_file_name(file.path.name) == (JOB, ATTEMPT)


@pytest.mark.parametrize("shared", [0o701, 0o710, 0o750, 0o755, 0o777, 0o2750, 0o500])
def test_spool_directory_must_have_mode_0700(spool: Path, shared: int) -> None:
    spool.mkdir()
    spool.chmod(shared)

    with pytest.raises(SpoolError, match="must have mode 0700"):
        write(spool)

    assert list(spool.iterdir()) == []


def test_spool_directory_may_have_an_inherited_setgid_bit(spool: Path) -> None:
    spool.parent.chmod(0o2700)

    assert mode(write(spool).path) == 0o600


def test_unusable_spool_directory_is_rejected_with_the_reason(spool: Path, settings: Any) -> None:
    for directory, message in ((Path("spool"), "absolute path"), (spool / "missing" / "spool", "No such file")):
        settings.EXPORTS = replace(get_settings(), spool_dir=directory)
        with pytest.raises(SpoolError, match=message), open_spool():
            pass


@pytest.mark.parametrize("target", ["directory", "nothing", "file"])
def test_spool_directory_cannot_be_a_symlink_or_file(spool: Path, tmp_path: Path, target: str) -> None:
    elsewhere = tmp_path / "elsewhere"
    if target == "directory":
        elsewhere.mkdir(mode=0o700)
    if target == "file":
        spool.write_text("")
    else:
        spool.symlink_to(elsewhere)

    with pytest.raises(SpoolError, match="it is a link or a file"):
        write(spool)

    assert not elsewhere.exists() or list(elsewhere.iterdir()) == []


def test_spool_never_follows_symlinks(spool: Path, tmp_path: Path) -> None:
    other = tmp_path / "other"
    other.write_text("kept")
    spool.mkdir(mode=0o700)
    (spool / NAME).symlink_to(other)
    file = ExportFile(spool / NAME, rows=1, bytes=4, sha256=b"")

    with pytest.raises(FileExistsError):
        write(spool)
    with pytest.raises(OSError, match="Too many levels of symbolic links"):
        file.open()
    file.delete()

    assert not file.path.is_symlink()
    assert other.read_text() == "kept"


@pytest.mark.parametrize("error_type", [RuntimeError, KeyboardInterrupt, SystemExit])
def test_unfinished_file_is_removed_on_any_exception(spool: Path, error_type: type[BaseException]) -> None:
    with pytest.raises(error_type), create_file(JOB, ATTEMPT):
        raise error_type

    assert list(spool.iterdir()) == []


def test_failed_file_deletion_is_logged_with_the_attempt_id(spool: Path, caplog: pytest.LogCaptureFixture) -> None:
    file = write(spool)
    file.delete()
    file.delete()
    assert caplog.records == []
    file.path.mkdir()  # unlink fails on a directory, even for root

    file.delete()

    [record] = caplog.records
    assert (record.levelno, record.message) == (logging.ERROR, "spool_file_not_removed")
    context: dict[str, Any] = vars(record)
    assert (context["job_id"], context["attempt_id"]) == (str(JOB), str(ATTEMPT))


@pytest.mark.parametrize("name", ["", "x.part", f"../{NAME}", f"{NAME}\n", f"{JOB}.part", "." + NAME])
def test_malformed_spool_file_name_is_not_parsed(name: str) -> None:
    assert parse_file_name(name) is None


@pytest.mark.usefixtures("spool")
def test_low_disk_space_raises_spool_error(settings: Any) -> None:
    settings.EXPORTS = replace(get_settings(), spool_min_free_bytes=1)
    require_space()

    settings.EXPORTS = replace(get_settings(), spool_min_free_bytes=2**62)
    with pytest.raises(SpoolError, match="MiB free"):
        require_space()


# Cleaning up

in_database = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


def create_leftover(spool: Path, job: ExportJob | None = None, *, age_seconds: float = OLD_SECONDS) -> Path:
    """Create a spool file that is `age_seconds` old.

    The file is named after the current attempt of `job`. If `job` is None, the name contains random export
    and attempt IDs.
    """
    spool.mkdir(mode=0o700, exist_ok=True)
    job_id, attempt_id = (job.id, job.attempt_id) if job else (uuid.uuid4(), None)
    file = spool / file_name(job_id, attempt_id or uuid.uuid4())
    file.write_bytes(b"a contact")
    set_age(file, age_seconds)
    return file


def set_age(file: Path, seconds: float) -> None:
    then = time.time() - seconds
    os.utime(file, (then, then), follow_symlinks=False)


def clean_up(limit: int = 100) -> CleanUpResult:
    return run_as("worker", spool_clean_up.run_once, limit)


@in_database
def test_spool_cleanup_keeps_the_files_of_unfinished_attempts(spool: Path, caplog: pytest.LogCaptureFixture) -> None:
    expired = ExportFactory.create(running=True)
    transitions.expire_lease(expired)
    kept = [create_leftover(spool, job) for job in (expired, ExportFactory.create(delivering=True))]
    ended = transitions.finish(ExportFactory.create(delivering=True))
    gone = [create_leftover(spool), create_leftover(spool, ended)]

    assert clean_up() == CleanUpResult(removed=2, kept=2)

    assert [file.exists() for file in (*kept, *gone)] == [True, True, False, False]
    assert [each.message for each in caplog.records] == ["spool_leftover_removed"] * 2


@in_database
@pytest.mark.parametrize(("leases", "removed"), [(1.9, 0), (2.1, 1)])
def test_spool_cleanup_keeps_files_for_twice_the_lease_duration(spool: Path, leases: float, removed: int) -> None:
    create_leftover(spool, age_seconds=leases * get_settings().lease_seconds)

    assert clean_up() == CleanUpResult(removed=removed)


@in_database
def test_spool_cleanup_ignores_unrelated_directory_entries(spool: Path, tmp_path: Path) -> None:
    create_leftover(spool).unlink()
    outside = tmp_path / file_name(uuid.uuid4(), uuid.uuid4())
    outside.write_text("not in the spool")
    (spool / "notes.txt").write_text("mine")
    (spool / file_name(uuid.uuid4(), uuid.uuid4())).mkdir()
    (spool / file_name(uuid.uuid4(), uuid.uuid4())).symlink_to(outside)
    for each in (outside, *spool.iterdir()):
        set_age(each, OLD_SECONDS)

    assert clean_up() == CleanUpResult()
    assert len(list(spool.iterdir())) == 3
    assert outside.exists()


@in_database
def test_spool_cleanup_removes_files_in_batches(spool: Path) -> None:
    for _ in range(5):
        create_leftover(spool)

    assert [clean_up(limit=2).removed for _ in range(4)] == [2, 2, 1, 0]


@in_database
def test_spool_cleanup_removes_nothing_while_the_database_is_down(spool: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    file = create_leftover(spool)
    connections["default"].close()
    monkeypatch.setitem(connections["default"].settings_dict, "PORT", 1)

    assert spool_clean_up.clean_local_spool() == CleanUpResult()
    assert file.exists()


@in_database
def test_cleanup_command_reports_its_result(spool: Path, tmp_path: Path, settings: Any) -> None:
    create_leftover(spool)
    out = StringIO()
    call_command("clean_up", once=True, stdout=out)
    assert out.getvalue().strip() == '{"removed": 1, "failed": 0, "kept": 0}'

    (tmp_path / "link").symlink_to(spool)
    settings.EXPORTS = replace(get_settings(), spool_dir=tmp_path / "link")
    with pytest.raises(CommandError, match="it is a link or a file"):
        call_command("clean_up", once=True)


BUILD = """
import sys, uuid, django
django.setup()
from exports.files.builder import build
from exports.support.stop_signal import StopSignal
from exports.contracts.contract import Contract
contract = Contract.from_flat(
    dict(host="a.example", user="us", folder="/", columns=("email",), host_keys=("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5",))
)
build(*map(uuid.UUID, sys.argv[1:]), contract, StopSignal())
"""


@contextmanager
def build_in_subprocess(job: ExportJob, spool: Path) -> Iterator[subprocess.Popen[bytes]]:
    """Build the export's file in a subprocess that connects to the database as the worker role."""
    values = connections["worker"].settings_dict
    url = f"postgresql://{values['USER']}:{values['PASSWORD']}@{values['HOST']}:{values['PORT']}/{values['NAME']}"
    changes = {
        "DJANGO_SETTINGS_MODULE": "config.settings.local",
        "EXPORT_ROLE": "worker",
        "WORKER_DATABASE_URL": url,
        "EXPORT_SPOOL_DIR": str(spool),
    }
    ids = map(str, (job.id, job.attempt_id, job.tenant_id))
    process = subprocess.Popen([sys.executable, "-c", BUILD, *ids], env=os.environ | changes, cwd=Path.cwd())
    try:
        yield process
    finally:
        process.kill()
        process.wait(20)


@in_database
def test_abandoned_file_is_removed_once_its_export_is_requeued(spool: Path, admin_url: str) -> None:
    job = ExportFactory.create(running=True)
    database = connections["default"].settings_dict["NAME"]
    with psycopg.connect(admin_url, autocommit=True) as admin, psycopg.connect(admin_url, dbname=database) as holder:
        holder.execute("LOCK TABLE contacts IN ACCESS EXCLUSIVE MODE")
        query = "SELECT 1 FROM pg_stat_activity WHERE application_name = %s AND %s = ANY (pg_blocking_pids(pid))"
        parameters = [f"contact-exports build {job.attempt_id}", holder.info.backend_pid]
        with build_in_subprocess(job, spool) as process:
            wait_until(lambda: admin.execute(query, parameters).rowcount > 0, seconds=60)
            process.kill()  # SIGKILL skips the worker's cleanup

    [file] = spool.iterdir()
    set_age(file, OLD_SECONDS)
    assert clean_up() == CleanUpResult(kept=1)
    with connections["default"].cursor() as owner:
        owner.execute("UPDATE export_jobs SET status = 'Queued', attempt_id = NULL WHERE id = %s", [job.id])
    assert clean_up() == CleanUpResult(removed=1)
    assert not file.exists()
