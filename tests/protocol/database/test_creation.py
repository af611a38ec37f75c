"""Tests for the triggers and constraints that check a newly inserted export (invariant I10)."""

import uuid
from typing import TYPE_CHECKING, Any

import pytest
from psycopg import sql

from exports.states import Role, Status
from tests.support.database.guards import DENIED, INVALID_CREATION, MISSING_PROOF, NON_OWNER_ROLES, OK, insert_wake_up
from tests.support.database.initial_states import PAST, Row, job, replacement

if TYPE_CHECKING:
    from tests.support.database.guards import Sandbox

ATTEMPT_COLUMNS: dict[str, Any] = {
    "version": 2,
    "attempt_count": 1,
    "sweep_count": 1,
    "attempt_id": uuid.uuid4(),
    "claimed_by": "worker",
    "lease_expires_at": PAST,
    "stop_request_id": uuid.uuid4(),
    "cancellation_request_id": uuid.uuid4(),
    "expected_file_name": "f",
    "expected_file_bytes": 1,
    "expected_file_sha256": b"h",
    "delivery_authorized_at": PAST,
}
NO_SUCH_ORIGINAL = "23503"


def insert_job(row: Row) -> list[Any]:
    """Return the two INSERT statements that create an export and its delivery key."""
    key = (row["tenant_id"], row["delivery_key"], row["id"])
    columns = {name: value for name, value in row.items() if value is not None}
    names = sql.SQL(", ").join(map(sql.Identifier, columns))
    placeholders = [sql.Placeholder()] * len(columns)
    insert = sql.SQL("INSERT INTO export_jobs ({}) VALUES ({})").format(names, sql.SQL(", ").join(placeholders))
    return [
        ("INSERT INTO deliveries (tenant_id, delivery_key, original_job_id) VALUES (%s, %s, %s)", key),
        (insert, list(columns.values())),
    ]


def insert_request(row: Row) -> tuple[str, list[Any]]:
    columns = "job_id, tenant_id, destination_id, requested_by"
    statement = f"INSERT INTO creation_requests ({columns}) VALUES (%s, %s, %s, 'user:ann')"
    return statement, [row["id"], row["tenant_id"], row["destination_id"]]


@pytest.mark.parametrize("role", NON_OWNER_ROLES)
def test_only_the_api_role_can_insert_exports_and_only_as_queued(sandbox: Sandbox, role: str) -> None:
    sandbox.grant_all()
    results = {status: sandbox.attempt(role, *insert_job(job(status))) for status in Status}
    allowed = {Status.QUEUED} if role == Role.API else set()
    assert results == {status: OK if status in allowed else INVALID_CREATION for status in Status}


@pytest.mark.parametrize("column", ATTEMPT_COLUMNS)
def test_cannot_insert_an_export_that_already_has_attempt_data(sandbox: Sandbox, column: str) -> None:
    sandbox.grant_all()
    row = job(Status.QUEUED, **{column: ATTEMPT_COLUMNS[column]})
    assert sandbox.attempt(Role.API, *insert_job(row)) == INVALID_CREATION


@pytest.mark.parametrize("column", sorted(ATTEMPT_COLUMNS.keys() - {"version"}))
def test_api_role_cannot_set_attempt_columns_on_insert(sandbox: Sandbox, column: str) -> None:
    row = job(Status.QUEUED, **{column: ATTEMPT_COLUMNS[column]})
    assert sandbox.attempt(Role.API, *insert_job(row)) == DENIED


@pytest.mark.parametrize("status", Status)
def test_table_owner_can_create_an_export_with_any_status(sandbox: Sandbox, status: Status) -> None:
    assert sandbox.attempt(Role.OWNER, *insert_job(job(status)), check_deferred=True) == OK


def test_new_export_requires_an_outbox_message(sandbox: Sandbox) -> None:
    row = job(Status.QUEUED)
    assert sandbox.attempt(Role.API, *insert_job(row), insert_request(row), check_deferred=True) == MISSING_PROOF


def test_export_cannot_be_committed_without_a_request_record(sandbox: Sandbox) -> None:
    row = job(Status.QUEUED)
    assert sandbox.attempt(Role.API, *insert_job(row), insert_wake_up(row), check_deferred=True) == MISSING_PROOF


def test_valid_new_export_can_be_committed(sandbox: Sandbox) -> None:
    row = job(Status.QUEUED)
    assert (
        sandbox.attempt(Role.API, *insert_job(row), insert_request(row), insert_wake_up(row), check_deferred=True) == OK
    )


def test_two_original_exports_cannot_share_a_delivery_key(sandbox: Sandbox) -> None:
    first = job(Status.QUEUED)
    sandbox.seed(first)
    second = job(Status.QUEUED, tenant_id=first["tenant_id"], delivery_key=first["delivery_key"])
    assert sandbox.attempt(Role.API, insert_job(second)[1]) == "23505"


@pytest.mark.parametrize("changed", ["tenant_id", "delivery_key"])
def test_replacement_must_keep_the_original_tenant_and_delivery_key(sandbox: Sandbox, changed: str) -> None:
    original = job(Status.OUTCOME_UNKNOWN)
    other = job(Status.QUEUED)
    sandbox.seed(original, other)
    row = replacement(original, Status.QUEUED) | {changed: other[changed]}
    assert sandbox.attempt(Role.API, insert_job(row)[1]) == NO_SUCH_ORIGINAL


def test_database_rejects_a_replacement_that_points_to_another_replacement(sandbox: Sandbox) -> None:
    original = job(Status.OUTCOME_UNKNOWN)
    first = replacement(original, Status.OUTCOME_UNKNOWN)
    sandbox.seed(original, first)
    assert sandbox.attempt(Role.API, insert_job(replacement(first, Status.QUEUED))[1]) == NO_SUCH_ORIGINAL
