"""Tests that the database enforces the rules for an export's history (invariants I2 and I7).

Each role may write only certain kinds of event. Each status change must be recorded in the history.
"""

import uuid
from typing import Any

import pytest

from exports.states import EVENT_WRITERS, EventKind, Role, Status
from tests.support.database.guards import (
    CHECK_VIOLATED,
    DENIED,
    FORBIDDEN_KIND,
    MISSING_PROOF,
    NON_OWNER_ROLES,
    OK,
    Sandbox,
    Step,
    insert_event,
    insert_wake_up,
    update_job,
)
from tests.support.database.initial_states import Row, ago, changes_for, job


@pytest.mark.parametrize("role", NON_OWNER_ROLES)
def test_trigger_rejects_forbidden_event_kinds_even_from_fully_privileged_roles(sandbox: Sandbox, role: str) -> None:
    sandbox.grant_all()
    row = job(Status.OUTCOME_UNKNOWN)
    sandbox.seed(row)
    another = row | {"attempt_id": uuid.uuid4()}
    results = {kind: sandbox.attempt(role, insert_event(another, kind)) for kind in EventKind}
    assert results == {kind: OK if role in EVENT_WRITERS[kind] else FORBIDDEN_KIND for kind in EventKind}


@pytest.mark.parametrize("role", [role for role in Role if role is not Role.OWNER])
def test_database_roles_cannot_insert_forbidden_event_kinds(sandbox: Sandbox, role: Role) -> None:
    row = job(Status.OUTCOME_UNKNOWN)
    sandbox.seed(row)
    another = row | {"attempt_id": uuid.uuid4()}
    writers = {Role.WORKER, Role.ACKNOWLEDGER, Role.RECONCILER}
    results = {kind: sandbox.attempt(role, insert_event(another, kind)) for kind in EventKind}
    refused = dict.fromkeys(EventKind, FORBIDDEN_KIND if role in writers else DENIED)
    if role is Role.WORKER:  # These kinds require `evidence_ref`, which the worker may not write.
        refused |= {EventKind.RECONCILED: DENIED, EventKind.CORRECTED: DENIED}
    assert results == {kind: OK if role in EVENT_WRITERS[kind] else refused[kind] for kind in EventKind}


def test_unknown_event_kind_violates_check_constraint(sandbox: Sandbox) -> None:
    row = job(Status.RUNNING)
    sandbox.seed(row)
    assert sandbox.attempt(Role.WORKER, insert_event(row, "Invented")) == CHECK_VIOLATED


@pytest.mark.parametrize(
    ("kind", "columns"),
    [
        ("Finished", {"outcome": None}),
        ("Finished", {"outcome": "Stopped"}),
        ("Finished", {"evidence_ref": "ticket 1"}),
        ("ResolvedByRecovery", {"explanation": None}),
        ("Reconciled", {"outcome": "OutcomeUnknown"}),
        ("Reconciled", {"evidence_ref": None}),
        ("Reconciled", {"evidence_conclusion": "Invented"}),
        ("Reconciled", {"is_self_approved": True}),
        ("Corrected", {"explanation": None}),
        ("Corrected", {"evidence_conclusion": "Invented"}),
        ("Finished", {"evidence_conclusion": "Completed"}),
        ("Corrected", {"justification": "seen"}),
        ("Stopped", {"outcome": "Completed"}),
        ("DeliveryEvidence", {"explanation": "seen"}),
    ],
)
def test_event_columns_must_match_the_event_kind(sandbox: Sandbox, kind: str, columns: dict[str, Any]) -> None:
    row = job(Status.RUNNING)
    sandbox.seed(row)
    assert sandbox.attempt(Role.OWNER, insert_event(row, kind, **columns)) == CHECK_VIOLATED
    assert sandbox.attempt(Role.OWNER, insert_event(row, kind)) == OK


def _request(row: Row, request_id: uuid.UUID, outcome: str) -> tuple[str, list[Any]]:
    statement = (
        "INSERT INTO cancellation_requests (tenant_id, id, job_id, requested_by, outcome, found_status,"
        " found_attempt_count) VALUES (%s, %s, %s, 'user:ann', %s, 'Queued', 0)"
    )
    return statement, [row["tenant_id"], request_id, row["id"], outcome]


CANCELLATIONS = [
    (Status.QUEUED, "CanceledWhileQueued", "cancellation_request_id"),
    (Status.RUNNING, "StopRequested", "stop_request_id"),
]


@pytest.mark.parametrize(("status", "outcome", "column"), CANCELLATIONS)
def test_database_requires_a_request_record_for_every_cancellation(
    sandbox: Sandbox, status: Status, outcome: str, column: str
) -> None:
    row = job(status)
    another = job(status)
    request_id = uuid.uuid4()
    sandbox.seed(row, another)
    changes = changes_for(Status.QUEUED, Status.CANCELED) if status is Status.QUEUED else {}
    changes |= {column: request_id}
    recorded = {
        "nothing": [],
        "another outcome": [_request(row, request_id, "TooLate")],
        "another id": [_request(row, uuid.uuid4(), outcome)],
        "another job": [_request(another, request_id, outcome)],
        "the request": [_request(row, request_id, outcome)],
    }
    results = {
        what: sandbox.update(Role.API, row, changes, extra, check_deferred=True) for what, extra in recorded.items()
    }
    assert results == {what: OK if what == "the request" else MISSING_PROOF for what in recorded}


def test_rejecting_an_export_requires_a_reason_for_its_current_version(sandbox: Sandbox) -> None:
    row = job(Status.QUEUED, version=3)
    sandbox.seed(row)
    reasons = "INSERT INTO export_rejections (job_id, version, reasons) VALUES (%s, %s, '[]')"
    changes = {"status": Status.REJECTED}
    assert sandbox.update(Role.WORKER, row, changes, check_deferred=True) == MISSING_PROOF
    assert sandbox.update(Role.WORKER, row, changes, [(reasons, [row["id"], 2])], check_deferred=True) == MISSING_PROOF
    assert sandbox.update(Role.WORKER, row, changes, [(reasons, [row["id"], 3])], check_deferred=True) == OK


def test_editing_an_export_requires_history_and_outbox_rows(sandbox: Sandbox) -> None:
    row = job(Status.QUEUED)
    sandbox.seed(row)
    changes = {"version": 2, "destination_id": uuid.uuid4(), "woken_at": ago()}
    columns = "job_id, from_destination_id, to_destination_id, version, changed_by"
    insert = f"INSERT INTO terms_changes ({columns}) VALUES (%s, %s, %s, 2, 'user:ann')"
    change = (insert, [row["id"], row["destination_id"], changes["destination_id"]])
    assert sandbox.update(Role.API, row, changes, [change], check_deferred=True) == MISSING_PROOF
    assert sandbox.update(Role.API, row, changes, [insert_wake_up(row)], check_deferred=True) == MISSING_PROOF
    assert sandbox.update(Role.API, row, changes, [change, insert_wake_up(row)], check_deferred=True) == OK


def test_waking_a_queued_export_requires_a_new_outbox_message(sandbox: Sandbox) -> None:
    row = job(Status.QUEUED)
    another = job(Status.QUEUED)
    sandbox.seed(row, another)
    changes = {"woken_at": ago(), "sweep_count": 1}
    assert sandbox.update(Role.WORKER, row, changes, [insert_wake_up(another)], check_deferred=True) == MISSING_PROOF
    assert sandbox.update(Role.WORKER, row, changes, [insert_wake_up(row)], check_deferred=True) == OK


def test_unrelated_event_cannot_justify_a_status_change(sandbox: Sandbox) -> None:
    row = job(Status.DELIVERING)
    another = job(Status.DELIVERING)
    sandbox.seed(row, another)
    changes = changes_for(Status.DELIVERING, Status.COMPLETED)
    for elsewhere in (row | {"attempt_id": uuid.uuid4()}, another):
        finished = insert_event(elsewhere, "Finished")
        assert sandbox.update(Role.WORKER, row, changes, [finished], check_deferred=True) == MISSING_PROOF


@pytest.mark.parametrize("kind", ["Finished", "ResolvedByRecovery"])
def test_recovery_cannot_record_a_failure_once_publishing_has_begun(sandbox: Sandbox, kind: str) -> None:
    row = job(Status.DELIVERING)
    sandbox.seed(row)
    record = (
        "INSERT INTO export_attempt_events (job_id, attempt_id, kind, detail, recorded_at)"
        ' VALUES (%s, %s, \'DeliveryEvidence\', \'{"v": 1, "kind": "about_to_publish"}\', clock_timestamp())'
    )
    publishing = (record, [row["id"], row["attempt_id"]])
    end = insert_event(row, kind)
    changes = changes_for(Status.DELIVERING, Status.FAILED)
    assert sandbox.update(Role.WORKER, row, changes, [end], check_deferred=True) == OK
    allowed = OK if kind == "Finished" else MISSING_PROOF
    assert sandbox.update(Role.WORKER, row, changes, [publishing, end], check_deferred=True) == allowed


def test_event_for_a_status_change_can_be_inserted_inside_a_savepoint(sandbox: Sandbox) -> None:
    row = job(Status.DELIVERING)
    sandbox.seed(row)
    steps: list[Step] = [
        update_job(row, changes_for(Status.DELIVERING, Status.COMPLETED)),
        "SAVEPOINT inner_one",
        insert_event(row, "Finished"),
        "RELEASE SAVEPOINT inner_one",
    ]
    assert sandbox.attempt(Role.WORKER, *steps, check_deferred=True) == OK
    steps[-1] = "ROLLBACK TO SAVEPOINT inner_one"
    assert sandbox.attempt(Role.WORKER, *steps, check_deferred=True) == MISSING_PROOF
