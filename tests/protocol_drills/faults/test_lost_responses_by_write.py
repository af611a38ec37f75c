"""Tests for connection failures during the worker's database writes.

Each database write is tested with each kind of failure. The worker must always report correctly whether
the write was applied, was not applied, or has an unknown result.
"""

from typing import TYPE_CHECKING, Any

import pytest
from django.db import connections

from exports.compat.driver_connection import open_driver_connection
from exports.compat.psycopg_timeout import set_response_timeout
from exports.database import lost_response
from exports.states import Status
from tests.support.constants import ALIASES
from tests.support.database.sessions import wait_until_blocked_by
from tests.support.factories import Recipient
from tests.support.faults import attempt_writes
from tests.support.faults.attempt_writes import ATTEMPT_WRITES, AttemptWrite
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault
from tests.support.waiting import lock_export_tables
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    import psycopg

    from tests.support.faults.attempt_writes import WriteContext
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_worker"])
RETRYING_WRITES = [write for write in ATTEMPT_WRITES if write.retries()]
"""The writes that the worker retries until a deadline if the database is unreachable."""
each_write = pytest.mark.parametrize("write", ATTEMPT_WRITES, ids=[write.name for write in ATTEMPT_WRITES])


@pytest.mark.soak_except("claim", "failed", "evidence")
@each_write
def test_worker_detects_a_successful_write_despite_a_lost_response(
    write: AttemptWrite, proxy: WireProxy, proxied_worker: str, recipient: Recipient
) -> None:
    context = write.prepare(recipient, proxied_worker)
    injected = proxy.inject(write.statement, Fault.CUT_REPLY)

    assert write.write(context) == write.applied

    injected.wait()
    assert_applied_once(write, context)


@pytest.mark.soak_except("claim", "failed", "evidence")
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


@pytest.mark.soak_except("claim", "failed", "evidence")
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


@pytest.mark.soak_except("stopped", "evidence")
@pytest.mark.parametrize("write", RETRYING_WRITES, ids=[write.name for write in RETRYING_WRITES])
def test_write_is_applied_once_despite_a_long_outage(
    write: AttemptWrite, proxy: WireProxy, proxied_worker: str, recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lost_response, "REREAD_TIMEOUT_SECONDS", 0.1)
    context = write.prepare(recipient, proxied_worker)
    reread_after_loss = lost_response.reread_after_loss
    rereads: list[object] = []

    def reread_during_outage(*args: Any, **kwargs: Any) -> object:
        rereads.append(reread_after_loss(*args, **kwargs))
        if len(rereads) == 2:  # The outage ends just after the check before a retry has given up.
            proxy.set_accept_mode(AcceptMode.OPEN)
        return rereads[-1]

    monkeypatch.setattr(lost_response, "reread_after_loss", reread_during_outage)
    proxy.inject(write.statement, Fault.CUT_REPLY, then=lambda: proxy.set_accept_mode(AcceptMode.RESET))

    assert write.write(context) == write.applied

    assert len(rereads) == 2
    assert_applied_once(write, context)


@pytest.mark.soak_except("claim", "failed", "evidence")
@each_write
def test_worker_detects_that_a_write_committed_despite_a_timeout(
    write: AttemptWrite, proxy: WireProxy, proxied_worker: str, recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    context = write.prepare(recipient, proxied_worker)
    injected = proxy.inject(write.statement, Fault.HOLD_REPLY)
    reread_after_loss = lost_response.reread_after_loss

    def reread_after_commit(*args: Any, **kwargs: Any) -> object:
        injected.wait()  # A reread ends the session, which would roll back a slow write.
        injected.release()
        return reread_after_loss(*args, **kwargs)

    monkeypatch.setattr(lost_response, "reread_after_loss", reread_after_commit)
    # Only the client gives up early. The server must finish the write, however slow it is.
    session = open_driver_connection(connections[proxied_worker])
    session.execute("SET client_connection_check_interval = 0")
    set_response_timeout(session, 1)

    assert write.write(context) == write.applied

    assert injected.released.is_set(), "The write did not time out"
    assert_applied_once(write, context)


@pytest.mark.soak_except("claim", "failed", "evidence")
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
