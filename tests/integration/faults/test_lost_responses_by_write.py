"""Tests for connection failures during the worker's database writes.

Each database write is tested with each kind of failure. The worker must always report correctly whether
the write was applied, was not applied, or has an unknown result.
"""

from __future__ import annotations

import threading
from concurrent.futures import wait
from typing import TYPE_CHECKING, Any

import pytest

from exports.database import lost_response
from exports.states import Status
from tests.support.constants import ALIASES
from tests.support.database.sessions import wait_until_blocked_by
from tests.support.factories import Recipient
from tests.support.faults import attempt_writes
from tests.support.faults.attempt_writes import ATTEMPT_WRITES, AttemptWrite
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, lock_export_tables, wait_until
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    import psycopg

    from tests.support.faults.attempt_writes import WriteContext
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_worker"])
RETRYING_WRITES = [write for write in ATTEMPT_WRITES if write.retries()]
"""The writes that the worker retries until a deadline if the database is unreachable."""
each_write = pytest.mark.parametrize("write", ATTEMPT_WRITES, ids=[write.name for write in ATTEMPT_WRITES])


@each_write
def test_worker_detects_a_successful_write_despite_a_lost_response(
    write: AttemptWrite, proxy: WireProxy, proxied_worker: str, recipient: Recipient
) -> None:
    context = write.prepare(recipient, proxied_worker)
    injected = proxy.inject(write.statement, Fault.CUT_REPLY)

    assert write.write(context) == write.applied

    injected.wait()
    assert_applied_once(write, context)


@pytest.mark.representative("authorize")
@each_write
def test_worker_writes_at_most_once_if_its_database_request_is_lost(
    write: AttemptWrite, proxy: WireProxy, proxied_worker: str, recipient: Recipient
) -> None:
    context = write.prepare(recipient, proxied_worker)
    injected = proxy.inject(write.statement, Fault.DROP_REQUEST)

    assert write.write(context) == write.after_lost_request

    injected.wait()
    if write.retries():
        assert_applied_once(write, context)
    else:
        assert_untouched(write, context)


@pytest.mark.representative("authorize")
@each_write
def test_write_result_is_unknown_if_the_database_stays_unreachable(
    write: AttemptWrite, proxy: WireProxy, proxied_worker: str, recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lost_response, "REREAD_TIMEOUT_SECONDS", 0.3)
    monkeypatch.setattr(attempt_writes, "RETRY_SECONDS", 0.3)
    context = write.prepare(recipient, proxied_worker)
    injected = proxy.inject(write.statement, Fault.CUT_REPLY, then=lambda: proxy.set_accept_mode(AcceptMode.CLOSED))

    assert write.write(context) == write.unknown

    injected.wait()
    assert_applied_once(write, context)


@pytest.mark.representative("finished")
@pytest.mark.parametrize("write", RETRYING_WRITES, ids=[write.name for write in RETRYING_WRITES])
def test_write_is_applied_once_despite_a_long_outage(
    write: AttemptWrite, proxy: WireProxy, proxied_worker: str, recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lost_response, "REREAD_TIMEOUT_SECONDS", 0.1)
    context = write.prepare(recipient, proxied_worker)
    refused = threading.Event()

    def start_outage() -> None:
        proxy.set_accept_mode(AcceptMode.RESET)
        accepted_before = proxy.accepted
        threading.Thread(target=end_outage, args=(proxy, accepted_before, refused)).start()

    proxy.inject(write.statement, Fault.CUT_REPLY, then=start_outage)

    assert write.write(context) == write.applied

    assert refused.is_set()
    assert_applied_once(write, context)


def end_outage(proxy: WireProxy, accepted_before: int, refused: threading.Event) -> None:
    """End the simulated database outage after the proxy has reset four connection attempts."""
    wait_until(lambda: proxy.accepted >= accepted_before + 4)
    refused.set()
    proxy.set_accept_mode(AcceptMode.OPEN)


@pytest.mark.representative("authorize")
@each_write
@pytest.mark.usefixtures("short_timeouts")
def test_worker_detects_that_a_write_committed_despite_a_timeout(
    write: AttemptWrite, proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    context = write.prepare(recipient, proxied_worker)
    injected = proxy.inject(write.statement, Fault.BLACK_HOLE)
    future = local_worker.call(lambda: write.write(context), using=proxied_worker)
    injected.wait()

    done, _ = wait([future], WAIT_TIMEOUT_SECONDS)
    proxy.cut()  # Unblock the thread if the timeout did not work.
    assert done, "The write did not time out"

    assert future.result() == write.applied
    assert_applied_once(write, context)


@pytest.mark.representative("authorize")
@each_write
def test_worker_handles_a_disconnection_during_a_blocked_write(
    write: AttemptWrite,
    proxied_worker: str,
    recipient: Recipient,
    local_worker: LocalWorker,
    superuser_connection: psycopg.Connection[Any],
) -> None:
    context = write.prepare(recipient, proxied_worker)
    with lock_export_tables() as holder:
        future = local_worker.call(lambda: write.write(context), using=proxied_worker)
        end_session(superuser_connection, wait_until_blocked_by(holder))

    assert future.result() == write.after_lost_request
    assert context.status() == (write.after if write.retries() else write.before)


def end_session(superuser_connection: psycopg.Connection[Any], pid: int) -> None:
    """Terminate a database session, and wait for it to exit."""
    assert superuser_connection.execute("SELECT pg_terminate_backend(%s, 5000)", [pid]).fetchone() == (True,)


def assert_applied_once(write: AttemptWrite, context: WriteContext) -> None:
    assert context.status() == write.after
    if write.event is not None:
        assert context.events(write.event) == 1


def assert_untouched(write: AttemptWrite, context: WriteContext) -> None:
    assert context.status() == write.before
    assert write.event is None or context.events(write.event) == 0
    assert write.before is not Status.QUEUED or context.job.attempt_count == 0
