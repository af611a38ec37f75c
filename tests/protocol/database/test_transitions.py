"""Tests for the database trigger that restricts how an export's status may change.

Every pair of statuses is tested under every database role.
"""

from typing import Any

import pytest

from exports.states import TRANSITIONS, Role, Status
from tests.support.database.guards import (
    DENIED,
    FAILED_CONDITION,
    FORBIDDEN_COLUMN,
    FORBIDDEN_TRANSITION,
    MISSING_PROOF,
    NON_OWNER_ROLES,
    OK,
    Sandbox,
    insert_event,
    insert_wake_up,
)
from tests.support.database.initial_states import changes_for, job, row_before

# The results of a no-op update, where the role may change some column in that status.
UNCHANGED: dict[tuple[Status, str], str] = {
    (Status.QUEUED, Role.WORKER): OK,
    (Status.RUNNING, Role.WORKER): OK,
    (Status.DELIVERING, Role.WORKER): OK,
    (Status.QUEUED, Role.API): FAILED_CONDITION,
    (Status.RUNNING, Role.API): FAILED_CONDITION,
}
REQUIRED_EVENTS = {
    (Status.QUEUED, Status.RUNNING): ["Claimed"],
    (Status.RUNNING, Status.DELIVERING): ["DeliveryAuthorized"],
    (Status.RUNNING, Status.STOPPED): ["Stopped", "StoppedByRecovery"],
    (Status.RUNNING, Status.FAILED): ["Failed"],
    (Status.RUNNING, Status.QUEUED): ["RequeuedByRecovery"],
    (Status.DELIVERING, Status.COMPLETED): ["Finished", "ResolvedByRecovery"],
    (Status.DELIVERING, Status.FAILED): ["Finished", "ResolvedByRecovery"],
    (Status.DELIVERING, Status.OUTCOME_UNKNOWN): ["Finished", "ResolvedByRecovery"],
    (Status.OUTCOME_UNKNOWN, Status.COMPLETED): ["Reconciled"],
    (Status.OUTCOME_UNKNOWN, Status.FAILED): ["Reconciled"],
    (Status.COMPLETED, Status.FAILED): ["Corrected"],
    (Status.FAILED, Status.COMPLETED): ["Corrected"],
}
EVENT_CASES = [(transition, kind) for transition, kinds in REQUIRED_EVENTS.items() for kind in kinds]


def expected(role: str, source: Status, target: Status) -> str:
    if source == target:
        return UNCHANGED.get((source, role), FORBIDDEN_COLUMN)
    return OK if role in TRANSITIONS.get((source, target), ()) else FORBIDDEN_TRANSITION


@pytest.mark.parametrize("source", Status)
@pytest.mark.parametrize("role", NON_OWNER_ROLES)
def test_trigger_allows_exactly_the_declared_transitions(sandbox: Sandbox, role: str, source: Status) -> None:
    sandbox.grant_all()
    results = {}
    for target in Status:
        row = row_before(source, target)
        sandbox.seed(row)
        changes = {"status": target} if source == target else changes_for(source, target)
        results[target] = sandbox.update(role, row, changes)
    assert results == {target: expected(role, source, target) for target in Status}


WRITERS = {Role.API, Role.WORKER, Role.RECONCILER, Role.ACKNOWLEDGER}
"""The database roles that may update an export's status column."""


@pytest.mark.parametrize("source", Status)
@pytest.mark.parametrize("role", [role for role in Role if role is not Role.OWNER])
def test_forbidden_status_transitions_fail_for_every_runtime_role(sandbox: Sandbox, role: Role, source: Status) -> None:
    row = job(source)
    sandbox.seed(row)
    forbidden = [target for target in Status if expected(role, source, target) == FORBIDDEN_TRANSITION]
    results = {target: sandbox.update(role, row, {"status": target}) for target in forbidden}
    assert results == dict.fromkeys(forbidden, FORBIDDEN_TRANSITION if role in WRITERS else DENIED)


@pytest.mark.parametrize("source", Status)
def test_database_owner_role_can_make_any_status_change(sandbox: Sandbox, source: Status) -> None:
    for target in Status:
        row = row_before(source, target)
        sandbox.seed(row)
        assert sandbox.update(Role.OWNER, row, changes_for(source, target), check_deferred=True) == OK, target


@pytest.mark.parametrize(("transition", "kind"), EVENT_CASES)
def test_status_change_cannot_be_committed_without_its_event(
    sandbox: Sandbox, transition: tuple[Status, Status], kind: str
) -> None:
    row = row_before(*transition)
    changes = changes_for(*transition)
    sandbox.seed(row)
    role = next(iter(TRANSITIONS[transition]))
    claimed_row = row | {"attempt_id": changes.get("attempt_id") or row["attempt_id"]}
    extra: list[Any] = [insert_event(claimed_row, kind)]
    if transition[1] == Status.QUEUED:
        extra.append(insert_wake_up(row))
    assert sandbox.update(role, row, changes, check_deferred=True) == MISSING_PROOF
    assert sandbox.update(role, row, changes, extra, check_deferred=True) == OK


@pytest.mark.parametrize("transition", REQUIRED_EVENTS)
def test_status_change_fails_if_the_wrong_kind_of_event_is_recorded(
    sandbox: Sandbox, transition: tuple[Status, Status]
) -> None:
    row = row_before(*transition)
    changes = changes_for(*transition)
    sandbox.seed(row)
    sandbox.grant_all()
    role = next(iter(TRANSITIONS[transition]))
    claimed_row = row | {"attempt_id": changes.get("attempt_id") or row["attempt_id"]}
    extra = [insert_event(claimed_row, "DeliveryEvidence"), insert_wake_up(row)]
    assert sandbox.update(role, row, changes, extra, check_deferred=True) == MISSING_PROOF
