"""A large file is read by two PostgreSQL processes. It has the same content, and both end with the build."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import psycopg
import pytest

from exports.errors import BuildInterruptedError, BuildStoppedError, ExportBuildError
from exports.files import builder
from exports.files.spool import ExportFile
from exports.models import Tenant
from exports.sql import execute
from tests.support import samples
from tests.support.builds import RunningBuild, build_file, read
from tests.support.contacts import import_text
from tests.support.factories import TenantFactory
from tests.support.waiting import wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

CONTACTS = 60_000
WORKER = "parallel worker"
SESSION = "client backend"
_PROCESSES = "SELECT backend_type, pid FROM pg_stat_activity WHERE application_name = %s"


@pytest.fixture
def rows(tenant: Tenant) -> list[samples.Row]:
    rows = list(samples.edge_case_rows(CONTACTS))
    samples.load(tenant, reversed(rows))
    execute("ANALYZE contacts", prepare=False)
    return rows


@pytest.fixture
def admin(admin_url: str) -> Iterator[psycopg.Connection[Any]]:
    with psycopg.connect(admin_url, autocommit=True) as connection:
        yield connection


def list_processes(admin: psycopg.Connection[Any], running: RunningBuild) -> dict[str, int]:
    return dict(admin.execute(_PROCESSES, [f"contact-exports build {running.attempt_id}"]).fetchall())


@contextmanager
def paused_build(tenant: Tenant, admin: psycopg.Connection[Any]) -> Iterator[RunningBuild]:
    """Yield a build that has both processes, and reads no rows until the block ends."""
    resumed = threading.Event()

    def pause(_rows: int, _size: int) -> None:
        assert resumed.wait(20)

    running = RunningBuild(tenant, pause)
    try:
        wait_until(lambda: list_processes(admin, running).keys() == {SESSION, WORKER})
        yield running
    finally:
        resumed.set()
        running.wait_for_result()


def test_large_file_has_one_snapshot_in_order_without_objectors(
    tenant: Tenant, rows: list[samples.Row], admin: psycopg.Connection[Any]
) -> None:
    objectors = {row[0] for row in rows[::1_500]}
    import_text(tenant, "\n".join(["id", *objectors]), "--confirm", command="import_objections")
    numbers = set(tenant.contacts.exclude(external_id__in=objectors).values_list("id", flat=True))

    with paused_build(tenant, admin) as running:
        tenant.contacts.filter(external_id__gte=rows[-500][0]).update(originals=["changed@example.org"])

    file = running.wait_for_result()
    assert isinstance(file, ExportFile)
    assert read(file) == samples.csv_file(row for row in rows if row[0] not in objectors).encode()
    assert file.rows == file.counts.selected == len(numbers) == CONTACTS - len(objectors)
    bitmaps = {part: int.from_bytes(bits, "little") for part, bits in file.contacts}
    assert sum(map(int.bit_count, bitmaps.values())) == len(numbers)
    assert all(bitmaps[number >> 16] & 1 << (number & 0xFFFF) for number in numbers)


@pytest.mark.usefixtures("rows")
def test_interrupted_large_build_leaves_no_process_and_no_file(
    tenant: Tenant, spool: Path, admin: psycopg.Connection[Any]
) -> None:
    def check_end(running: RunningBuild, error: type[Exception]) -> None:
        assert isinstance(running.wait_for_result(), error)
        wait_until(lambda: not list_processes(admin, running))
        assert list(spool.iterdir()) == []

    with paused_build(tenant, admin) as running:
        running.request_stop()
    check_end(running, BuildStoppedError)

    # A statement's timeout has the effect of a cancellation.
    for function, process, error in (
        ("pg_cancel_backend", SESSION, ExportBuildError),
        ("pg_terminate_backend", SESSION, BuildInterruptedError),
        ("pg_terminate_backend", WORKER, BuildInterruptedError),
    ):
        with paused_build(tenant, admin) as running:
            admin.execute(f"SELECT {function}(%s)", [list_processes(admin, running)[process]])
        check_end(running, error)


@pytest.mark.usefixtures("rows")
def test_small_file_beside_a_large_organization_starts_no_worker(
    tenant: Tenant, monkeypatch: pytest.MonkeyPatch
) -> None:
    small = TenantFactory.create()
    samples.load(small, samples.edge_case_rows(2_000))
    plans: list[str] = []

    def explain(_copy: object, _server: object, statements: str, _writer: object) -> tuple[()]:
        settings, _, _ = statements.partition("LOCK TABLE")
        query = statements.partition("COPY (")[2].rpartition(") TO STDOUT")[0]
        execute(settings, prepare=False)
        plans.append(str(execute(f"EXPLAIN {query}", prepare=False)))
        execute("ROLLBACK", prepare=False)
        return ()

    monkeypatch.setattr(builder._CopyReader, "pass_on", explain)
    build_file(small)
    execute("ANALYZE contacts", prepare=False)
    build_file(small)
    build_file(tenant)

    assert ["Gather" in plan for plan in plans] == [False, False, True]
