"""Each write of an attempt, each way to lose its answer: what the worker then knows is what the row says."""

from __future__ import annotations

import threading
from concurrent.futures import wait
from typing import TYPE_CHECKING, Any

import pytest

from exports.database import lost_response
from exports.states import Status
from tests.support.factories import Recipient
from tests.support.faults import attempt_writes
from tests.support.faults.attempt_writes import ATTEMPT_WRITES, AttemptWrite
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, lock_export_tables, wait_for_blocked_session, wait_until
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    import psycopg

    from tests.support.faults.attempt_writes import Situation
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "lossy"])
LAST = [write for write in ATTEMPT_WRITES if write.tries_again()]
"""The attempt's last writes, which are tried for as long as its process may."""
each_write = pytest.mark.parametrize("write", ATTEMPT_WRITES, ids=[write.name for write in ATTEMPT_WRITES])


@each_write
def test_an_answer_lost_after_the_commit_is_known_as_applied_from_the_row(
    write: AttemptWrite, proxy: WireProxy, lossy: str, recipient: Recipient
) -> None:
    at = write.situation(recipient, lossy)
    injected = proxy.inject(write.statement, Fault.CUT_REPLY)

    assert write.write(at) == write.applied

    injected.wait()
    assert_applied_once(write, at)


@each_write
def test_a_request_lost_on_its_way_is_known_as_not_applied_from_the_row(
    write: AttemptWrite, proxy: WireProxy, lossy: str, recipient: Recipient
) -> None:
    at = write.situation(recipient, lossy)
    injected = proxy.inject(write.statement, Fault.DROP_REQUEST)

    assert write.write(at) == write.refused_once

    injected.wait()
    if write.tries_again():
        assert_applied_once(write, at)
    else:
        assert_untouched(write, at)


@each_write
def test_without_an_answer_from_the_write_and_from_the_row_nothing_is_known(
    write: AttemptWrite, proxy: WireProxy, lossy: str, recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lost_response, "REREAD_SECONDS", 0.3)
    monkeypatch.setattr(attempt_writes, "PATIENCE_SECONDS", 0.3)
    at = write.situation(recipient, lossy)
    injected = proxy.inject(write.statement, Fault.CUT_REPLY, then=lambda: proxy.set_accept_mode(AcceptMode.CLOSED))

    assert write.write(at) == write.unknown

    injected.wait()
    assert_applied_once(write, at)


@pytest.mark.parametrize("write", LAST, ids=[write.name for write in LAST])
def test_an_outage_longer_than_a_reread_is_outlasted_and_what_was_applied_is_found_and_not_written_again(
    write: AttemptWrite, proxy: WireProxy, lossy: str, recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lost_response, "REREAD_SECONDS", 0.1)
    at = write.situation(recipient, lossy)
    refused = threading.Event()

    def go_away() -> None:
        proxy.set_accept_mode(AcceptMode.RESET)
        seen = proxy.accepted
        threading.Thread(target=come_back, args=(proxy, seen, refused)).start()

    proxy.inject(write.statement, Fault.CUT_REPLY, then=go_away)

    assert write.write(at) == write.applied

    assert refused.is_set()
    assert_applied_once(write, at)


def come_back(proxy: WireProxy, seen: int, refused: threading.Event) -> None:
    """Open the doors again after several tries were refused."""
    wait_until(lambda: proxy.accepted >= seen + 4)
    refused.set()
    proxy.set_accept_mode(AcceptMode.OPEN)


@each_write
@pytest.mark.usefixtures("short_timeouts")
def test_an_answer_that_is_swallowed_is_given_up_and_asked_of_the_row(
    write: AttemptWrite, proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    at = write.situation(recipient, lossy)
    injected = proxy.inject(write.statement, Fault.BLACK_HOLE)
    answer = local_worker.call(lambda: write.write(at), using=lossy)
    injected.wait()

    done, _ = wait([answer], WAIT_TIMEOUT_SECONDS)
    proxy.cut()  # whoever would wait for ever is let go
    assert done, "it waited for an answer that nobody sends"

    assert answer.result() == write.applied
    assert_applied_once(write, at)


@each_write
def test_a_session_ended_while_its_write_waits_is_known_as_not_applied_from_the_row(
    write: AttemptWrite,
    lossy: str,
    recipient: Recipient,
    local_worker: LocalWorker,
    superuser_connection: psycopg.Connection[Any],
) -> None:
    at = write.situation(recipient, lossy)
    with lock_export_tables() as holder:
        answer = local_worker.call(lambda: write.write(at), using=lossy)
        end_session(superuser_connection, wait_for_blocked_session(holder))

    assert answer.result() == write.refused_once
    assert at.status() == (write.after if write.tries_again() else write.before)


def end_session(superuser_connection: psycopg.Connection[Any], pid: int) -> None:
    """End a session as an administrator does, and wait until it is gone."""
    assert superuser_connection.execute("SELECT pg_terminate_backend(%s, 5000)", [pid]).fetchone() == (True,)


def assert_applied_once(write: AttemptWrite, at: Situation) -> None:
    assert at.status() == write.after
    if write.event is not None:
        assert at.events(write.event) == 1


def assert_untouched(write: AttemptWrite, at: Situation) -> None:
    assert at.status() == write.before
    assert write.event is None or at.events(write.event) == 0
    assert write.before is not Status.QUEUED or at.job.attempt_count == 0
