"""Tests for failures and interruptions while an export file is being built.

The build must end promptly and leave no file behind. Its error message must not contain contact data.
"""

import threading
import uuid
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

import psycopg
import pytest
from django.db import connections

from exports.errors import BuildInterruptedError, BuildStoppedError, ExportBuildError
from exports.files.spool import ExportFile
from exports.models import Tenant
from exports.support.stop_signal import StopReason, StopSignal
from tests.support import samples
from tests.support.builds import RunningBuild, build_file, load_large_contacts, wait_until_blocked
from tests.support.factories import ContactFactory
from tests.support.waiting import wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "worker"])


@pytest.fixture
def failing_query() -> Iterator[None]:
    """Make the worker's queries on the contacts table fail. The error message contains an email address."""
    with connections["default"].cursor() as owner:
        owner.execute("ALTER TABLE contacts ENABLE ROW LEVEL SECURITY")
        owner.execute("CREATE POLICY failing ON contacts USING (originals[1]::int > 0)")
        yield
        owner.execute("DROP POLICY failing ON contacts; ALTER TABLE contacts DISABLE ROW LEVEL SECURITY")


@pytest.mark.usefixtures("failing_query")
def test_query_error_is_reported_without_contact_data(tenant: Tenant, spool: Path) -> None:
    ContactFactory.create(tenant=tenant, external_id="1", email="private@example.org")

    with pytest.raises(ExportBuildError, match=r"^The database refused .* \(SQLSTATE 22P02\)\.$") as failed:
        build_file(tenant)

    assert "private" not in repr(failed.value.__cause__) + repr(failed.value.__context__)
    assert not spool.exists() or not list(spool.iterdir())


def test_raw_database_error_contains_contact_data(tenant: Tenant) -> None:
    ContactFactory.create(tenant=tenant, external_id="1", email="private@example.org")

    with pytest.raises(psycopg.Error, match="private"), connections["worker"].cursor() as cursor:
        cursor.cursor.execute("SELECT originals[1]::int FROM contacts")


@pytest.mark.parametrize(
    "fields", [{"columns": ("email", "shoe_size")}, {"filters": ({"field": "shoe_size", "operator": "not_empty"},)}]
)
def test_unknown_field_error_lists_the_available_fields(tenant: Tenant, fields: dict[str, Any]) -> None:
    with pytest.raises(ExportBuildError, match=r"no field shoe_size\. The fields are: external_id, email, "):
        build_file(tenant, **fields)


def test_missing_database_privilege_raises_an_error_that_suggests_provisioning(tenant: Tenant) -> None:
    with connections["default"].cursor() as owner:
        owner.execute("REVOKE SELECT ON contacts FROM exports_worker")
    try:
        with pytest.raises(ExportBuildError, match="Run provision_roles"):
            build_file(tenant)
    finally:
        with connections["default"].cursor() as owner:
            owner.execute("GRANT SELECT ON contacts TO exports_worker")


def test_unreachable_database_interrupts_the_build(tenant: Tenant, spool: Path) -> None:
    connections["worker"].close()
    values = connections["worker"].settings_dict
    port = values["PORT"]
    values["PORT"] = 1
    try:
        with pytest.raises(BuildInterruptedError, match="The database could not be reached"):
            build_file(tenant)
    finally:
        values["PORT"] = port
    assert list(spool.glob("*")) == []


def test_build_is_interrupted_if_its_database_session_is_terminated(
    tenant: Tenant, spool: Path, admin_url: str
) -> None:
    load_large_contacts(tenant)
    running = RunningBuild(tenant)
    running.wait_until_streaming()

    with psycopg.connect(admin_url) as superuser_connection:
        superuser_connection.execute(
            "SELECT pg_terminate_backend(%s)", [running.find_server_process(superuser_connection)]
        )

    assert isinstance(running.wait_for_result(), BuildInterruptedError)
    assert list(spool.iterdir()) == []


def test_failed_build_does_not_reveal_the_unexpected_exception_message(tenant: Tenant, spool: Path) -> None:
    def fail(_rows: int, _size: int) -> None:
        raise RuntimeError("private")

    with pytest.raises(ExportBuildError, match=r"could not be built: RuntimeError\.$"):
        build_file(tenant, progress=fail)

    assert list(spool.iterdir()) == []


def test_repeated_build_does_not_overwrite_the_existing_export_file(tenant: Tenant) -> None:
    ids: dict[str, Any] = {"job_id": uuid.uuid4(), "attempt_id": uuid.uuid4()}
    first = build_file(tenant, **ids)

    with pytest.raises(ExportBuildError, match="already exists"):
        build_file(tenant, **ids)

    assert first.path.exists()


def test_build_fails_and_leaves_no_file_if_disk_is_full(tenant: Tenant, small_disk: Path) -> None:
    samples.load(tenant, samples.edge_case_rows(20_000))

    with pytest.raises(ExportBuildError, match=r"^The disk of the spool directory is full\.$"):
        build_file(tenant)

    assert list(small_disk.iterdir()) == []


# Stops


def has_ended(superuser_connection: psycopg.Connection[Any], pid: int) -> bool:
    return not superuser_connection.execute("SELECT 1 FROM pg_stat_activity WHERE pid = %s", [pid]).fetchall()


def test_stopping_a_build_also_ends_its_database_session(tenant: Tenant, spool: Path, admin_url: str) -> None:
    load_large_contacts(tenant)
    running = RunningBuild(tenant)
    running.wait_until_streaming()

    with psycopg.connect(admin_url, autocommit=True) as admin:
        pid = running.find_server_process(admin)
        running.request_stop()
        wait_until(partial(has_ended, admin, pid))

    assert isinstance(running.wait_for_result(), BuildStoppedError)
    assert list(spool.iterdir()) == []


def test_build_can_be_stopped_while_it_waits_for_a_lock(
    tenant: Tenant, spool: Path, holder: psycopg.Connection[Any], admin_url: str
) -> None:
    running = RunningBuild(tenant)
    wait_until_blocked(running, holder, admin_url)

    running.request_stop()

    assert isinstance(running.wait_for_result(), BuildStoppedError)
    assert list(spool.iterdir()) == []


def test_build_creates_no_file_if_the_stop_signal_is_already_set(tenant: Tenant, spool: Path) -> None:
    stop = StopSignal()
    stop.set(StopReason.DRAINING)

    with pytest.raises(BuildStoppedError):
        build_file(tenant, stop=stop)

    assert not spool.exists()


def test_build_leaves_no_file_if_stopped_after_the_last_row(tenant: Tenant, spool: Path) -> None:
    stop = StopSignal()

    with pytest.raises(BuildStoppedError):
        build_file(tenant, stop=stop, progress=lambda *_: stop.set(StopReason.LEASE_LOST))

    assert list(spool.iterdir()) == []


def test_reported_build_progress_increases_to_the_final_totals(tenant: Tenant) -> None:
    samples.load(tenant, samples.edge_case_rows(3_000))
    counts: list[tuple[int, int]] = []

    file = build_file(tenant, progress=lambda rows, size: counts.append((rows, size)))

    assert counts == sorted(counts)
    assert len(counts) > 3
    assert counts[-1] == (file.rows, file.bytes)


# Locks


def refill(holder: psycopg.Connection[Any], tenant: Tenant) -> None:
    """Replace all contacts with two new rows, using the connection `holder`. Do not commit."""
    holder.execute("TRUNCATE contacts CASCADE")
    for key in ("new-1", "new-2"):
        values = [tenant.id, key, hash(key)]
        holder.execute("INSERT INTO contacts (tenant_id, external_id, id_hash) VALUES (%s, %s, %s)", values)


def test_build_includes_contacts_committed_while_it_waits_for_a_lock(
    tenant: Tenant, holder: psycopg.Connection[Any], admin_url: str
) -> None:
    refill(holder, tenant)
    running = RunningBuild(tenant)
    wait_until_blocked(running, holder, admin_url)
    holder.commit()

    file = running.wait_for_result()

    assert isinstance(file, ExportFile)
    assert file.rows == 2


def test_unguarded_sql_copy_returns_no_rows_during_a_contact_reload(
    tenant: Tenant, holder: psycopg.Connection[Any], admin_url: str
) -> None:
    refill(holder, tenant)
    seen: list[bytes] = []
    bare = psycopg.connect(admin_url, dbname=connections["default"].settings_dict["NAME"], autocommit=True)

    def copy() -> None:
        with bare.cursor().copy("COPY (SELECT external_id FROM contacts) TO STDOUT") as rows:
            seen.extend(bytes(row) for row in rows)

    thread = threading.Thread(target=copy)
    thread.start()
    with psycopg.connect(admin_url, autocommit=True) as superuser_connection:
        query = "SELECT cardinality(pg_blocking_pids(%s)) > 0"
        wait_until(lambda: superuser_connection.execute(query, [bare.info.backend_pid]).fetchone() == (True,))
    holder.commit()
    thread.join(20)
    bare.close()

    assert seen == []
