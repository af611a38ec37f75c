"""Tests for handling a database error during a write.

Depending on the error, the worker either retries the write or checks whether it succeeded.
"""

import time
from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import pytest
from django.db import DatabaseError, IntegrityError, connections

from exports.database import lost_response
from exports.database.lost_response import Failure, classify_failure, retry_idempotent, write_or_reread
from exports.database.sessions import end_session, get_session
from exports.models import Tenant
from tests.support.factories import ExportFactory, Recipient, TenantFactory
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault, containing
from tests.support.roles import run_as
from tests.support.waiting import is_alive, lock_export_row, wait_until
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    import psycopg

    from tests.support.faults.wire_proxy import WireProxy

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "proxied_worker"])

UNKNOWN = "unknown"
REREAD = "reread"
APPLIED = "applied"


def run(statement: str, using: str = "worker") -> None:
    with connections[using].cursor() as cursor:
        cursor.execute(statement)


def raising(code: str) -> str:
    """Return an SQL statement that fails with the given SQLSTATE."""
    return f"DO $$ BEGIN RAISE EXCEPTION USING ERRCODE = '{code}'; END $$"


class Write:
    """A fake database write that fails with a SQLSTATE a given number of times, then succeeds."""

    def __init__(self, code: str, times: int) -> None:
        self.left = times
        self.tries = 0
        self._statement = raising(code)

    def __call__(self) -> str:
        self.tries += 1
        if self.left:
            self.left -= 1
            run(self._statement)
        return APPLIED


def resolve_write(write: Any, *, seconds: float = 5.0, using: str = "worker") -> str:
    return write_or_reread(write, lambda: REREAD, unknown=UNKNOWN, deadline=time.monotonic() + seconds, using=using)


@pytest.mark.parametrize("code", sorted(lost_response.TRANSIENT_SQLSTATES))
def test_database_write_is_retried_after_a_transient_error(code: str) -> None:
    write = Write(code, times=2)
    assert resolve_write(write) == APPLIED
    assert write.tries == 3


@pytest.mark.parametrize("code", sorted(lost_response.TRANSIENT_SQLSTATES))
def test_write_is_not_retried_once_the_deadline_has_passed(code: str) -> None:
    write = Write(code, times=1_000)
    assert resolve_write(write, seconds=0.0) == REREAD
    assert write.tries == 1


def test_permanent_database_error_is_raised_without_a_retry() -> None:
    write = Write("23505", times=1)
    with pytest.raises(IntegrityError):
        resolve_write(write)
    assert write.tries == 1


def test_unrelated_exception_is_not_caught() -> None:
    def write() -> str:
        raise ZeroDivisionError

    with pytest.raises(ZeroDivisionError):
        resolve_write(write)


def test_lock_timeout_is_classified_as_not_applied(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    failures: list[Failure] = []

    def waits() -> None:
        run("SET lock_timeout = '50ms'")
        try:
            run(f"SELECT FROM export_jobs WHERE id = '{job.id}' FOR UPDATE")
        except DatabaseError as error:
            failures.append(classify_failure(error, "worker"))

    with lock_export_row(job):
        local_worker.call(waits).result()
    assert failures == [Failure.NOT_APPLIED]


def test_error_is_classified_as_no_response_if_the_connection_is_closed() -> None:
    with pytest.raises(IntegrityError) as refusal:
        run(raising("23505"))
    assert classify_failure(refusal.value, "worker") is Failure.ERROR

    connections["worker"].connection.close()

    assert classify_failure(refusal.value, "worker") is Failure.NO_RESPONSE


@pytest.mark.parametrize("fault", [Fault.CUT_REPLY, Fault.DROP_REQUEST])
def test_row_is_reread_if_the_connection_drops_during_a_write(
    fault: Fault, proxy: WireProxy, proxied_worker: str
) -> None:
    proxy.inject(containing("SELECT 42"), fault)
    assert resolve_write(lambda: run("SELECT 42", proxied_worker), using=proxied_worker) == REREAD


def test_row_is_reread_after_the_database_session_is_terminated(
    superuser_connection: psycopg.Connection[Any],
) -> None:
    run("SELECT 1")
    old = get_session("worker")
    assert old is not None
    superuser_connection.execute("SELECT pg_terminate_backend(%s, 5000)", [old.pid])
    assert resolve_write(lambda: run("SELECT 1")) == REREAD


def test_result_of_a_write_is_unknown_if_the_database_stays_unreachable(
    proxy: WireProxy, proxied_worker: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lost_response, "REREAD_TIMEOUT_SECONDS", 0.3)
    proxy.inject(containing("SELECT 42"), Fault.CUT_REPLY, then=lambda: proxy.set_accept_mode(AcceptMode.CLOSED))
    assert resolve_write(lambda: run("SELECT 42", proxied_worker), using=proxied_worker) == UNKNOWN


def test_query_is_retried_after_an_idle_connection_is_lost(
    superuser_connection: psycopg.Connection[Any],
) -> None:
    name = TenantFactory.create(slug="acme").name

    def read_name() -> str:
        return Tenant.objects.using("worker").get(slug="acme").name

    assert read_name() == name
    old = get_session("worker")
    assert old is not None
    superuser_connection.execute("SELECT pg_terminate_backend(%s, 5000)", [old.pid])

    assert run_as("worker", retry_idempotent, read_name, deadline=time.monotonic() + 5) == name


def test_retry_idempotent_raises_a_database_error_at_the_deadline(proxy: WireProxy, proxied_worker: str) -> None:
    proxy.set_accept_mode(AcceptMode.CLOSED)
    with pytest.raises(DatabaseError):
        run_as(
            proxied_worker, retry_idempotent, lambda: run("SELECT 1", proxied_worker), deadline=time.monotonic() + 0.2
        )


def test_read_is_not_retried_after_a_permanent_error() -> None:
    tries: list[None] = []

    def read() -> None:
        tries.append(None)
        run("SELECT * FROM no_such_table")

    with pytest.raises(DatabaseError):
        run_as("worker", retry_idempotent, read, deadline=time.monotonic() + 5)
    assert len(tries) == 1


def test_abandoned_session_can_be_terminated() -> None:
    run("SELECT 1", "worker")
    old = get_session("worker")
    assert old is not None
    abandoned = connections["worker"].connection
    connections["worker"].connection = None
    assert is_alive(old.pid)

    assert end_session(old, "worker")

    wait_until(lambda: not is_alive(old.pid))
    abandoned.close()


def test_cannot_terminate_a_session_on_another_database_server() -> None:
    run("SELECT 1", "worker")
    here = get_session("worker")
    assert here is not None
    assert not end_session(replace(here, port=1), "worker")
    assert not end_session(replace(here, address="192.0.2.1"), "worker")


def test_end_session_succeeds_if_the_database_has_restarted() -> None:
    run("SELECT 1", "worker")
    here = get_session("worker")
    assert here is not None
    assert end_session(replace(here, server_started=here.server_started - timedelta(days=1)), "worker")
    assert is_alive(here.pid)


def test_end_session_spares_another_database_session_with_the_same_pid() -> None:
    run("SELECT 1", "worker")
    run("SELECT 1", "api")
    other = get_session("api")
    assert other is not None
    assert end_session(replace(other, backend_start=other.backend_start - timedelta(days=1)), "worker")
    assert is_alive(other.pid)


def test_database_session_id_is_kept_until_the_connection_reopens() -> None:
    run("SELECT 1", "worker")
    first = get_session("worker")
    connections["worker"].close()
    assert get_session("worker") == first  # Kept, so that a lost session can be terminated.
    run("SELECT 1", "worker")
    assert get_session("worker") != first
