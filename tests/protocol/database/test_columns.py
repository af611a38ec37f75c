"""Tests that each database role can update only its permitted columns of the export table.

The tests cover each export status and each status change.
"""

import uuid
from typing import Any

import pytest

from exports.models import ExportJob
from exports.states import TRANSITIONS, Role, Status
from tests.support.database.guards import DENIED, FAILED_CONDITION, FORBIDDEN_COLUMN, NON_OWNER_ROLES, OK, Sandbox
from tests.support.database.initial_states import FUTURE, PAST, Row, changes_for, job, replacement, row_before

OTHER_VALUE: Row = {
    "id": uuid.uuid4(),
    "tenant_id": uuid.uuid4(),
    "version": 7,
    "destination_id": uuid.uuid4(),
    "attempt_id": uuid.uuid4(),
    "attempt_count": 7,
    "claimed_by": "somebody",
    "lease_expires_at": FUTURE,
    "stop_request_id": uuid.uuid4(),
    "cancellation_request_id": uuid.uuid4(),
    "expected_file_name": "another",
    "expected_file_bytes": 77,
    "expected_file_sha256": b"another",
    "delivery_authorized_at": FUTURE,
    "woken_at": FUTURE,
    "failure_reason": "BuildFailed",
    "delivery_key": "another",
    "replaces_job_id": uuid.uuid4(),
    "created_by": "user:somebody",
    "replacement_reason": "another",
    "overwrite_agreement_ref": "another",
    "sweep_count": 7,
    "created_at": PAST,
}
IMMUTABLE = {
    "id",
    "tenant_id",
    "delivery_key",
    "replaces_job_id",
    "created_by",
    "replacement_reason",
    "overwrite_agreement_ref",
    "created_at",
}
"""The export columns that never change after creation.

No role except the table owner has the UPDATE privilege on these columns. Even if another role is
granted that privilege, a trigger rejects its changes.
"""

# The results of changing a single column without changing the status. All other such updates are rejected.
SINGLE_COLUMN_UPDATES: dict[tuple[Status, str, str], str] = {
    (Status.QUEUED, Role.WORKER, "woken_at"): OK,
    (Status.QUEUED, Role.WORKER, "sweep_count"): FAILED_CONDITION,
    (Status.RUNNING, Role.WORKER, "lease_expires_at"): OK,
    (Status.RUNNING, Role.API, "stop_request_id"): OK,
    (Status.DELIVERING, Role.WORKER, "lease_expires_at"): OK,
}
STATUS_CHANGES = [transition for transition in TRANSITIONS if transition[0] is not None]


def test_sample_values_cover_every_export_column_except_status() -> None:
    assert OTHER_VALUE.keys() | {"status"} == {field.column for field in ExportJob._meta.concrete_fields}


@pytest.mark.parametrize("status", Status)
@pytest.mark.parametrize("role", NON_OWNER_ROLES)
def test_roles_can_update_only_permitted_columns_if_the_status_is_unchanged(
    sandbox: Sandbox, role: str, status: Status
) -> None:
    sandbox.grant_all()
    row = job(status)
    sandbox.seed(row)
    results = {column: sandbox.update(role, row, {column: value}) for column, value in OTHER_VALUE.items()}
    other = FAILED_CONDITION if role == Role.API and status in {Status.QUEUED, Status.RUNNING} else FORBIDDEN_COLUMN
    assert results == {column: SINGLE_COLUMN_UPDATES.get((status, role, column), other) for column in OTHER_VALUE}


@pytest.mark.parametrize("transition", STATUS_CHANGES)
def test_unrelated_columns_cannot_be_updated_during_a_status_change(
    sandbox: Sandbox, transition: tuple[Status, Status]
) -> None:
    sandbox.grant_all()
    role = next(iter(TRANSITIONS[transition]))
    row = row_before(*transition)
    changes = changes_for(*transition)
    sandbox.seed(row)
    own = set(changes) | ({"failure_reason"} if Status.FAILED in transition else set())
    if transition[0] is Status.RUNNING and transition[1] is Status.QUEUED:
        own -= {"woken_at"}
    others = {column: value for column, value in OTHER_VALUE.items() if column not in own}
    results = {column: sandbox.update(role, row, changes | {column: value}) for column, value in others.items()}
    assert {
        column: result for column, result in results.items() if result not in {FORBIDDEN_COLUMN, FAILED_CONDITION}
    } == {column: OK for column in ("woken_at",) if transition == (Status.RUNNING, Status.QUEUED)}


@pytest.mark.parametrize("role", [role for role in Role if role is not Role.OWNER])
def test_database_roles_have_no_privilege_to_update_immutable_columns(sandbox: Sandbox, role: Role) -> None:
    row = job(Status.QUEUED)
    sandbox.seed(row)
    for column in IMMUTABLE:
        assert sandbox.update(role, row, {column: OTHER_VALUE[column]}) == DENIED, column


TERMS: list[tuple[str, dict[str, Any], str]] = [
    ("the version rises by one", {"version": 2}, OK),
    ("it may lead to the same destination", {"version": 2, "woken_at": FUTURE}, OK),
    ("a destination without a version", {"destination_id": uuid.uuid4()}, FAILED_CONDITION),
    ("a version that jumps", {"destination_id": uuid.uuid4(), "version": 3}, FAILED_CONDITION),
    ("a version that falls", {"destination_id": uuid.uuid4(), "version": 0}, FAILED_CONDITION),
    ("a wake-up alone", {"woken_at": FUTURE}, FAILED_CONDITION),
]


@pytest.mark.parametrize(("changes", "result"), [case[1:] for case in TERMS], ids=[case[0] for case in TERMS])
def test_database_requires_a_version_increment_when_an_export_is_edited(
    sandbox: Sandbox, changes: Row, result: str
) -> None:
    row = job(Status.QUEUED)
    sandbox.seed(row)
    assert sandbox.update(Role.API, row, changes) == result


def test_database_rejects_changing_the_destination_of_a_replacement_export(sandbox: Sandbox) -> None:
    original = job(Status.OUTCOME_UNKNOWN)
    row = replacement(original, Status.QUEUED)
    sandbox.seed(original, row)
    assert sandbox.update(Role.API, row, {"destination_id": uuid.uuid4(), "version": 2}) == FAILED_CONDITION


SWEEPS: list[tuple[str, dict[str, Any], str]] = [
    ("woken and counted", {"woken_at": FUTURE, "sweep_count": 3}, OK),
    ("woken alone", {"woken_at": FUTURE}, OK),
    ("woken earlier", {"woken_at": PAST}, FAILED_CONDITION),
    ("counted alone", {"sweep_count": 3}, FAILED_CONDITION),
    ("counted twice", {"woken_at": FUTURE, "sweep_count": 4}, FAILED_CONDITION),
    ("counted back", {"woken_at": FUTURE, "sweep_count": 1}, FAILED_CONDITION),
]


@pytest.mark.parametrize(("changes", "result"), [case[1:] for case in SWEEPS], ids=[case[0] for case in SWEEPS])
def test_database_rejects_inconsistent_updates_from_the_sweeper(sandbox: Sandbox, changes: Row, result: str) -> None:
    row = job(Status.QUEUED, sweep_count=2)
    sandbox.seed(row)
    assert sandbox.update(Role.WORKER, row, changes) == result


@pytest.mark.parametrize(
    ("row", "changes"),
    [
        (job(Status.RUNNING, stop_request_id=uuid.uuid4()), {"stop_request_id": uuid.uuid4()}),
        (job(Status.RUNNING, stop_request_id=uuid.uuid4()), {"stop_request_id": None}),
        (job(Status.QUEUED, cancellation_request_id=uuid.uuid4()), changes_for(Status.QUEUED, Status.CANCELED)),
    ],
    ids=["a second stop request", "a stop request withdrawn", "a second cancellation"],
)
def test_cannot_change_a_stored_cancellation_request_id(sandbox: Sandbox, row: Row, changes: Row) -> None:
    sandbox.seed(row)
    assert sandbox.update(Role.API, row, changes) == FAILED_CONDITION


@pytest.mark.parametrize("status", [Status.RUNNING, Status.DELIVERING])
def test_cannot_clear_the_lease_of_an_active_attempt(sandbox: Sandbox, status: Status) -> None:
    row = job(status)
    sandbox.seed(row)
    assert sandbox.update(Role.WORKER, row, {"lease_expires_at": None}) == FAILED_CONDITION
