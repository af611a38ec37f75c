"""Tests that the database refuses to change an export's status unless every precondition is met."""

import uuid

import pytest

from exports.states import TRANSITIONS, FailureReason, Role, Status
from tests.support.database.guards import CHECK_VIOLATED, FAILED_CONDITION, OK, Sandbox
from tests.support.database.initial_states import (
    EPOCH,
    FUTURE,
    PAST,
    Row,
    ago,
    changes_for,
    job,
    replacement,
    row_before,
)

# (source status, target status, overrides for the row, overrides for the update)
BROKEN: list[tuple[Status, Status, Row, Row]] = [
    (Status.QUEUED, Status.RUNNING, {}, {"attempt_count": 0}),
    (Status.QUEUED, Status.RUNNING, {}, {"attempt_count": 2}),
    (Status.QUEUED, Status.RUNNING, {}, {"attempt_id": None}),
    (Status.QUEUED, Status.RUNNING, {}, {"claimed_by": None}),
    (Status.QUEUED, Status.RUNNING, {}, {"lease_expires_at": None}),
    (Status.RUNNING, Status.DELIVERING, {"stop_request_id": uuid.uuid4()}, {}),
    (Status.RUNNING, Status.DELIVERING, {"lease_expires_at": PAST}, {}),
    (Status.RUNNING, Status.DELIVERING, {"lease_expires_at": EPOCH}, {}),
    (Status.RUNNING, Status.DELIVERING, {}, {"delivery_authorized_at": None}),
    (Status.RUNNING, Status.DELIVERING, {}, {"delivery_authorized_at": PAST}),
    (Status.RUNNING, Status.DELIVERING, {}, {"delivery_authorized_at": FUTURE}),
    (Status.RUNNING, Status.DELIVERING, {}, {"expected_file_name": None}),
    (Status.RUNNING, Status.DELIVERING, {}, {"expected_file_bytes": None}),
    (Status.RUNNING, Status.DELIVERING, {}, {"expected_file_sha256": None}),
    (Status.RUNNING, Status.DELIVERING, {"expected_file_name": "another"}, {}),
    (Status.RUNNING, Status.DELIVERING, {"delivery_authorized_at": PAST}, {}),
    (Status.RUNNING, Status.STOPPED, {"stop_request_id": None}, {}),
    (Status.RUNNING, Status.STOPPED, {}, {"lease_expires_at": FUTURE}),
    (Status.RUNNING, Status.FAILED, {}, {"lease_expires_at": FUTURE}),
    (Status.RUNNING, Status.FAILED, {}, {"failure_reason": FailureReason.NOT_DELIVERED}),
    (Status.RUNNING, Status.FAILED, {}, {"failure_reason": FailureReason.ORIGINAL_DELIVERED}),
    (Status.RUNNING, Status.FAILED, {}, {"failure_reason": FailureReason.ATTEMPTS_EXHAUSTED}),
    (
        Status.RUNNING,
        Status.FAILED,
        {"lease_expires_at": PAST, "stop_request_id": uuid.uuid4()},
        {"failure_reason": FailureReason.ATTEMPTS_EXHAUSTED},
    ),
    (Status.RUNNING, Status.QUEUED, {"lease_expires_at": FUTURE}, {}),
    (Status.RUNNING, Status.QUEUED, {"stop_request_id": uuid.uuid4()}, {}),
    (Status.DELIVERING, Status.COMPLETED, {}, {"lease_expires_at": FUTURE}),
    (Status.DELIVERING, Status.OUTCOME_UNKNOWN, {}, {"lease_expires_at": FUTURE}),
    (Status.DELIVERING, Status.FAILED, {}, {"lease_expires_at": FUTURE}),
    (Status.DELIVERING, Status.FAILED, {}, {"failure_reason": FailureReason.BUILD_FAILED}),
    (Status.DELIVERING, Status.FAILED, {}, {"failure_reason": FailureReason.ATTEMPTS_EXHAUSTED}),
    (Status.DELIVERING, Status.FAILED, {}, {"failure_reason": FailureReason.ORIGINAL_DELIVERED}),
    (Status.OUTCOME_UNKNOWN, Status.FAILED, {}, {"failure_reason": FailureReason.ORIGINAL_DELIVERED}),
    (Status.OUTCOME_UNKNOWN, Status.FAILED, {}, {"failure_reason": FailureReason.FINAL_NAME_OCCUPIED}),
    (Status.COMPLETED, Status.FAILED, {}, {"failure_reason": FailureReason.ORIGINAL_DELIVERED}),
    (Status.COMPLETED, Status.FAILED, {}, {"failure_reason": FailureReason.BUILD_FAILED}),
    (Status.COMPLETED, Status.FAILED, {"delivery_authorized_at": None}, {}),
    (Status.FAILED, Status.COMPLETED, {"delivery_authorized_at": None}, {}),
]
REASONS: dict[tuple[Status, Status], set[FailureReason]] = {
    (Status.RUNNING, Status.FAILED): {
        FailureReason.BUILD_FAILED,
        FailureReason.FINAL_NAME_OCCUPIED,
        FailureReason.ORIGINAL_DELIVERED,
    },
    (Status.DELIVERING, Status.FAILED): {
        FailureReason.NOT_DELIVERED,
        FailureReason.FINAL_NAME_OCCUPIED,
        FailureReason.ORIGINAL_DELIVERED,
    },
    (Status.OUTCOME_UNKNOWN, Status.FAILED): {FailureReason.NOT_DELIVERED},
    (Status.COMPLETED, Status.FAILED): {FailureReason.NOT_DELIVERED, FailureReason.ORIGINAL_DELIVERED},
}
"""The failure reasons that are valid when a replacement export changes status.

Each key is an `(old status, new status)` pair.
"""


def _role(source: Status, target: Status) -> Role:
    return next(iter(TRANSITIONS[source, target]))


@pytest.mark.parametrize(("source", "target", "row_overrides", "update_overrides"), BROKEN)
def test_status_change_is_rejected_if_any_precondition_fails(
    sandbox: Sandbox, source: Status, target: Status, row_overrides: Row, update_overrides: Row
) -> None:
    row = row_before(source, target) | row_overrides
    sandbox.seed(row)
    valid_row = row_before(source, target)
    sandbox.seed(valid_row)
    assert sandbox.update(_role(source, target), valid_row, changes_for(source, target)) == OK
    changes = changes_for(source, target) | update_overrides
    assert sandbox.update(_role(source, target), row, changes) == FAILED_CONDITION


@pytest.mark.parametrize("reason", FailureReason)
@pytest.mark.parametrize("transition", REASONS)
def test_failure_reason_must_match_the_status_transition(
    sandbox: Sandbox, transition: tuple[Status, Status], reason: FailureReason
) -> None:
    original = job(Status.OUTCOME_UNKNOWN)
    row = replacement(original, transition[0])
    sandbox.seed(original, row)
    changes = changes_for(*transition) | {"failure_reason": reason}
    assert sandbox.update(_role(*transition), row, changes) == (
        OK if reason in REASONS[transition] else FAILED_CONDITION
    )


@pytest.mark.parametrize("transition", REASONS)
def test_failed_export_must_have_a_failure_reason(sandbox: Sandbox, transition: tuple[Status, Status]) -> None:
    row = row_before(*transition)
    sandbox.seed(row)
    changes = changes_for(*transition) | {"failure_reason": None}
    assert sandbox.update(_role(*transition), row, changes) == CHECK_VIOLATED


def test_completed_export_cannot_have_a_failure_reason(sandbox: Sandbox) -> None:
    row = job(Status.FAILED)
    sandbox.seed(row)
    assert sandbox.update(Role.RECONCILER, row, {"status": Status.COMPLETED}) == CHECK_VIOLATED


def test_worker_needs_no_lease_to_mark_an_exhausted_export_as_failed(sandbox: Sandbox) -> None:
    row = job(Status.RUNNING, lease_expires_at=PAST)
    sandbox.seed(row)
    changes = changes_for(Status.RUNNING, Status.FAILED) | {"failure_reason": FailureReason.ATTEMPTS_EXHAUSTED}
    assert sandbox.update(Role.WORKER, row, changes) == OK


@pytest.mark.parametrize("original_status", Status)
def test_completed_export_prevents_delivery_of_its_replacement(sandbox: Sandbox, original_status: Status) -> None:
    original = job(original_status)
    row = replacement(original, Status.RUNNING)
    sandbox.seed(original, row)
    assert sandbox.update(Role.WORKER, row, changes_for(Status.RUNNING, Status.DELIVERING)) == (
        FAILED_CONDITION if original_status is Status.COMPLETED else OK
    )


def test_delivery_must_be_authorized_before_the_lease_expires(sandbox: Sandbox) -> None:
    moment = ago(minutes=-10)
    row = job(Status.RUNNING, lease_expires_at=moment)
    sandbox.seed(row)
    for authorized_at, result in ((moment, FAILED_CONDITION), (ago(minutes=-5), OK)):
        changes = changes_for(Status.RUNNING, Status.DELIVERING) | {"delivery_authorized_at": authorized_at}
        assert sandbox.update(Role.WORKER, row, changes) == result
