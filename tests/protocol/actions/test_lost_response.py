"""Tests for canceling an export when the database's response is lost (invariants I6 and I9).

`request_cancellation()` must not return an outcome unless it can read that outcome from the database.
"""

import psycopg
import pytest
from django.db import ProgrammingError, connections

from exports.actions.request_cancellation import Busy, BusyCause, Recorded, request_cancellation
from exports.database import lost_response
from exports.models import CancellationRequest
from exports.states import CancellationOutcome, Status
from exports.support import failpoints
from tests.support.cancellation import assert_recorded, build_cancellation, submit
from tests.support.constants import ALIASES
from tests.support.database.sessions import BackgroundCall, run_statement, session, wait_until_blocked_by
from tests.support.factories import ExportFactory
from tests.support.queries import reload
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def terminate_connection(alias: str, admin_url: str) -> None:
    """Terminate a database connection from the server side, and wait until the connection has closed."""
    connections[alias].ensure_connection()
    pid = connections[alias].connection.info.backend_pid
    with psycopg.connect(admin_url, autocommit=True) as admin:
        admin.execute("SELECT pg_terminate_backend(%s, 5000)", [pid])


def test_cancellation_can_be_retried_if_the_connection_drops_before_commit(admin_url: str) -> None:
    job = ExportFactory.create()
    cancellation = build_cancellation(job)
    failpoints.arm("cancel.commit.before", lambda: terminate_connection("api", admin_url))

    result = submit(cancellation)

    assert result == Busy(cancellation.request_id, BusyCause.UNKNOWN)
    assert (CancellationRequest.objects.count(), reload(job).status) == (0, Status.QUEUED)
    failpoints.disarm()
    assert assert_recorded(submit(cancellation)).outcome == CancellationOutcome.CANCELED_WHILE_QUEUED


def test_cancellation_succeeds_even_if_the_connection_drops_after_commit(
    admin_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    job = ExportFactory.create()
    cancellation = build_cancellation(job)
    commit = connections["api"].commit

    def commit_and_disconnect() -> None:
        monkeypatch.undo()
        commit()
        terminate_connection("api", admin_url)
        with connections["api"].cursor() as cursor:
            cursor.execute("SELECT 1")  # raises the same error as a lost response

    monkeypatch.setattr(connections["api"], "commit", commit_and_disconnect)
    result = submit(cancellation)

    assert isinstance(result, Recorded)
    assert result.request.outcome == CancellationOutcome.CANCELED_WHILE_QUEUED
    assert CancellationRequest.objects.count() == 1


def test_cancellation_returns_busy_if_the_database_disconnects_during_a_lock_wait(
    admin_url: str,
) -> None:
    job = ExportFactory.create()
    cancellation = build_cancellation(job)
    with session("api") as holder, holder.transaction():
        run_statement(holder, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
        submission = BackgroundCall(lambda: submit(cancellation))
        waiting = wait_until_blocked_by(holder)
        with psycopg.connect(admin_url, autocommit=True) as admin:
            admin.execute("SELECT pg_terminate_backend(%s, 5000)", [waiting])
        result = submission.result()

    assert result == Busy(cancellation.request_id, BusyCause.UNKNOWN)
    assert (CancellationRequest.objects.count(), reload(job).status) == (0, Status.QUEUED)


def test_missing_grant_is_not_reported_as_a_reason_to_retry() -> None:
    job = ExportFactory.create()

    with pytest.raises(ProgrammingError, match="permission denied"):
        run_as("worker", request_cancellation, build_cancellation(job))

    assert reload(job).status == Status.QUEUED


def test_cancellation_returns_busy_if_the_database_is_unreachable(monkeypatch: pytest.MonkeyPatch) -> None:
    job = ExportFactory.create()
    cancellation = build_cancellation(job)
    connections["api"].close()
    monkeypatch.setitem(connections["api"].settings_dict, "PORT", "9")
    monkeypatch.setattr(lost_response, "REREAD_TIMEOUT_SECONDS", 0.3)

    assert submit(cancellation) == Busy(cancellation.request_id, BusyCause.UNKNOWN)
