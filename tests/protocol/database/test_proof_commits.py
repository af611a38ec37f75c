"""Tests that an export's status cannot change without a matching event (invariant I2).

The event must be recorded in the same transaction. These tests use real commits.
"""

import uuid
from typing import TYPE_CHECKING, Any

import psycopg
import pytest

from exports.states import Role, Status
from tests.support.database.guards import MISSING_PROOF, insert_event, update_job
from tests.support.database.initial_states import Row, changes_for, insert, job
from tests.support.database.sessions import run_statement

if TYPE_CHECKING:
    from tests.support.database.guards import Connect

pytestmark = pytest.mark.usefixtures("truncate_after")


def commit_job(connect_as: Connect, row: Row) -> Row:
    with (owner := connect_as(Role.OWNER)).transaction():
        insert(owner, row)
    return row


def get_status(connect_as: Connect, row: Row) -> Any:
    found = connect_as(Role.OWNER).execute("SELECT status FROM export_jobs WHERE id = %s", [row["id"]]).fetchone()
    assert found is not None
    return found[0]


def mark_completed(session: psycopg.Connection[Any], row: Row) -> None:
    session.execute(*update_job(row, changes_for(Status.DELIVERING, Status.COMPLETED)))


def test_status_change_cannot_use_a_previously_committed_event(connect_as: Connect) -> None:
    row = commit_job(connect_as, job(Status.DELIVERING))
    worker = connect_as(Role.WORKER)
    worker.execute(*insert_event(row, "Finished"))
    with pytest.raises(psycopg.Error) as refused:
        mark_completed(worker, row)
    assert refused.value.sqlstate == MISSING_PROOF
    assert get_status(connect_as, row) == Status.DELIVERING


def test_status_change_cannot_use_an_event_from_a_concurrent_transaction(connect_as: Connect) -> None:
    row = commit_job(connect_as, job(Status.DELIVERING))
    worker = connect_as(Role.WORKER)
    another = connect_as(Role.WORKER)
    worker.execute("BEGIN")
    assert worker.execute("SELECT pg_current_xact_id()").fetchone()
    another.execute(*insert_event(row, "Finished"))  # has a later transaction ID, like a subtransaction
    mark_completed(worker, row)
    with pytest.raises(psycopg.Error) as refused:
        worker.execute("COMMIT")
    assert refused.value.sqlstate == MISSING_PROOF
    assert get_status(connect_as, row) == Status.DELIVERING


@pytest.mark.parametrize("isolation", ["REPEATABLE READ", "SERIALIZABLE"])
def test_status_cannot_be_changed_with_an_older_snapshot(connect_as: Connect, isolation: str) -> None:
    row = commit_job(connect_as, job(Status.DELIVERING))
    worker = connect_as(Role.WORKER)
    worker.execute(f"BEGIN ISOLATION LEVEL {isolation}")
    with pytest.raises(psycopg.errors.InvalidTransactionState, match="only under READ COMMITTED"):
        mark_completed(worker, row)
    worker.execute("ROLLBACK")


@pytest.mark.parametrize("savepoint", [False, True])
def test_event_may_be_written_in_a_subtransaction(
    connect_as: Connect,
    savepoint: bool,  # noqa: FBT001 - passed by pytest
) -> None:
    row = commit_job(connect_as, job(Status.DELIVERING))
    worker = connect_as(Role.WORKER)
    worker.execute("BEGIN")
    mark_completed(worker, row)
    if savepoint:
        worker.execute("SAVEPOINT inner_one")
    worker.execute(*insert_event(row, "Finished"))
    worker.execute("COMMIT")
    assert get_status(connect_as, row) == Status.COMPLETED


def test_cancellation_cannot_commit_unless_its_request_is_recorded(connect_as: Connect) -> None:
    row = commit_job(connect_as, job(Status.QUEUED))
    api = connect_as(Role.API)
    names = {"tenant_id": row["tenant_id"], "job_id": row["id"], "request_id": uuid.uuid4()}
    api.execute("BEGIN")
    assert run_statement(api, "cancel_queued", **names) == [(row["id"],)]
    with pytest.raises(psycopg.Error) as refused:
        api.execute("COMMIT")
    assert refused.value.sqlstate == MISSING_PROOF
    assert get_status(connect_as, row) == Status.QUEUED


def test_status_change_requires_an_event_even_if_constraints_are_checked_early(connect_as: Connect) -> None:
    row = commit_job(connect_as, job(Status.DELIVERING))
    worker = connect_as(Role.WORKER)
    worker.execute("BEGIN")
    mark_completed(worker, row)
    with pytest.raises(psycopg.Error) as refused:
        worker.execute("SET CONSTRAINTS tg_export_jobs_proof IMMEDIATE")
    assert refused.value.sqlstate == MISSING_PROOF
    worker.execute("ROLLBACK")


def test_table_owner_bypasses_triggers_but_superuser_does_not(connect_as: Connect, database: str) -> None:
    row = commit_job(connect_as, job(Status.DELIVERING))
    with psycopg.connect(database, autocommit=True) as superuser, pytest.raises(psycopg.Error) as refused:
        mark_completed(superuser, row)
    assert refused.value.sqlstate == "XJ002"
    mark_completed(connect_as(Role.OWNER), row)
    assert get_status(connect_as, row) == Status.COMPLETED


def test_each_status_change_requires_its_own_event(connect_as: Connect) -> None:
    row = commit_job(connect_as, job(Status.RUNNING))
    worker = connect_as(Role.WORKER)
    both = [changes_for(Status.RUNNING, Status.DELIVERING), changes_for(Status.DELIVERING, Status.COMPLETED)]
    for kinds, commits in (
        (["DeliveryAuthorized"], False),
        (["Finished"], False),
        (["DeliveryAuthorized", "Finished"], True),
    ):
        worker.execute("BEGIN")
        for changes in both:
            worker.execute(*update_job(row, changes))
        for kind in kinds:
            worker.execute(*insert_event(row, kind))
        if commits:
            worker.execute("COMMIT")
        else:
            with pytest.raises(psycopg.Error) as refused:
                worker.execute("COMMIT")
            assert refused.value.sqlstate == MISSING_PROOF
    assert get_status(connect_as, row) == Status.COMPLETED
