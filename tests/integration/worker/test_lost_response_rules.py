"""The lost-response rules: what an exception from a write says, and whom to ask when it says nothing."""

from __future__ import annotations

import time
from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import pytest
from django.db import DatabaseError, IntegrityError, connections

from exports.database import lost_response
from exports.database.lost_response import Failure, classify_failure, retry_read, write_or_reread
from exports.database.sessions import end_session, get_session
from exports.models import Tenant
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault, containing
from tests.support.routing import run_as
from tests.support.waiting import is_alive, lock_export_row, wait_until
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    import psycopg

    from tests.support.faults.wire_proxy import WireProxy

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "lossy"])

UNKNOWN, FROM_THE_ROW, ANSWERED = "unknown", "from the row", "answered"


def run(statement: str, using: str = "worker") -> None:
    with connections[using].cursor() as cursor:
        cursor.execute(statement)


def raising(code: str) -> str:
    """Return a statement the server refuses with this SQLSTATE."""
    return f"DO $$ BEGIN RAISE EXCEPTION USING ERRCODE = '{code}'; END $$"


class Write:
    """Refused with a code so many times, then answered."""

    def __init__(self, code: str, times: int) -> None:
        self.left = times
        self.tries = 0
        self._statement = raising(code)

    def __call__(self) -> str:
        self.tries += 1
        if self.left:
            self.left -= 1
            run(self._statement)
        return ANSWERED


def settled(write: Any, *, seconds: float = 5.0, using: str = "worker") -> str:
    return write_or_reread(
        write, lambda: FROM_THE_ROW, unknown=UNKNOWN, give_up_at=time.monotonic() + seconds, using=using
    )


@pytest.mark.parametrize("code", sorted(lost_response.NOT_APPLIED))
def test_a_definite_not_now_is_tried_again_without_asking_the_row(code: str) -> None:
    write = Write(code, times=2)
    assert settled(write) == ANSWERED
    assert write.tries == 3


@pytest.mark.parametrize("code", sorted(lost_response.NOT_APPLIED))
def test_not_now_until_the_bound_is_asked_of_the_row(code: str) -> None:
    write = Write(code, times=1_000)
    assert settled(write, seconds=0.0) == FROM_THE_ROW
    assert write.tries == 1


def test_a_real_database_error_is_raised_and_never_tried_again() -> None:
    write = Write("23505", times=1)
    with pytest.raises(IntegrityError):
        settled(write)
    assert write.tries == 1


def test_an_error_that_is_not_the_databases_is_raised() -> None:
    def write() -> str:
        raise ZeroDivisionError

    with pytest.raises(ZeroDivisionError):
        settled(write)


def test_a_lock_that_is_held_too_long_is_a_definite_not_now(recipient: Recipient, local_worker: LocalWorker) -> None:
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


def test_an_error_on_a_line_that_is_gone_by_now_is_no_answer_to_build_on() -> None:
    with pytest.raises(IntegrityError) as refusal:
        run(raising("23505"))
    assert classify_failure(refusal.value, "worker") is Failure.ERROR

    connections["worker"].connection.close()

    assert classify_failure(refusal.value, "worker") is Failure.NO_ANSWER


@pytest.mark.parametrize("fault", [Fault.CUT_REPLY, Fault.DROP_REQUEST])
def test_a_lost_line_says_nothing_and_the_row_is_asked(fault: Fault, proxy: WireProxy, lossy: str) -> None:
    proxy.inject(containing("SELECT 42"), fault)
    assert settled(lambda: run("SELECT 42", lossy), using=lossy) == FROM_THE_ROW


def test_a_session_ended_by_an_administrator_says_nothing_and_the_row_is_asked(
    superuser_connection: psycopg.Connection[Any],
) -> None:
    run("SELECT 1")
    old = get_session("worker")
    assert old is not None
    superuser_connection.execute("SELECT pg_terminate_backend(%s, 5000)", [old.pid])
    assert settled(lambda: run("SELECT 1")) == FROM_THE_ROW


def test_a_database_that_cannot_be_reached_leaves_it_unknown_within_the_bound(
    proxy: WireProxy, lossy: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lost_response, "REREAD_SECONDS", 0.3)
    proxy.inject(containing("SELECT 42"), Fault.CUT_REPLY, then=lambda: proxy.set_accept_mode(AcceptMode.CLOSED))
    began = time.monotonic()
    assert settled(lambda: run("SELECT 42", lossy), using=lossy) == UNKNOWN
    assert time.monotonic() - began < lost_response.REREAD_SECONDS + 2


def test_an_idle_line_that_was_lost_is_found_out_by_asking_again(superuser_connection: psycopg.Connection[Any]) -> None:
    name = Tenant.objects.create(slug="asked", name="Asked").name

    def asked() -> str:
        return Tenant.objects.using("worker").get(slug="asked").name

    assert asked() == name
    old = get_session("worker")
    assert old is not None
    superuser_connection.execute("SELECT pg_terminate_backend(%s, 5000)", [old.pid])

    assert run_as("worker", retry_read, asked, give_up_at=time.monotonic() + 5) == name


def test_a_question_is_given_up_at_its_bound(proxy: WireProxy, lossy: str) -> None:
    proxy.set_accept_mode(AcceptMode.CLOSED)
    with pytest.raises(DatabaseError):
        run_as(lossy, retry_read, lambda: run("SELECT 1", lossy), give_up_at=time.monotonic() + 0.2)


def test_a_question_the_database_refuses_for_good_is_not_asked_again() -> None:
    tries: list[None] = []

    def question() -> None:
        tries.append(None)
        run("SELECT * FROM no_such_table")

    with pytest.raises(DatabaseError):
        run_as("worker", retry_read, question, give_up_at=time.monotonic() + 5)
    assert len(tries) == 1


def test_an_old_session_is_ended_and_then_gone() -> None:
    run("SELECT 1", "worker")
    old = get_session("worker")
    assert old is not None
    line, connections["worker"].connection = connections["worker"].connection, None  # the server knows nothing of it
    assert is_alive(old.pid)

    assert end_session(old, "worker")

    wait_until(lambda: not is_alive(old.pid))
    line.close()


def test_a_session_of_another_server_cannot_be_called_gone() -> None:
    run("SELECT 1", "worker")
    here = get_session("worker")
    assert here is not None
    assert not end_session(replace(here, port=1), "worker")
    assert not end_session(replace(here, address="192.0.2.1"), "worker")


def test_a_session_of_a_server_that_was_restarted_since_is_gone() -> None:
    run("SELECT 1", "worker")
    here = get_session("worker")
    assert here is not None
    assert end_session(replace(here, server_started=here.server_started - timedelta(days=1)), "worker")
    assert is_alive(here.pid)


def test_a_reused_pid_is_not_ended() -> None:
    run("SELECT 1", "worker")
    run("SELECT 1", "api")
    stranger = get_session("api")
    assert stranger is not None
    assert end_session(replace(stranger, backend_start=stranger.backend_start - timedelta(days=1)), "worker")
    assert is_alive(stranger.pid)


def test_no_session_but_the_latest_is_remembered() -> None:
    run("SELECT 1", "worker")
    first = get_session("worker")
    connections["worker"].close()
    assert get_session("worker") == first  # what was lost can still be ended
    run("SELECT 1", "worker")
    assert get_session("worker") != first
