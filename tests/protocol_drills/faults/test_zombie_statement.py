"""Tests for a worker that loses its database connection while a write is waiting for a lock.

The worker's database session stays alive as a "zombie" and could still commit the write. The worker
must therefore terminate that session before rereading the export's row. As a negative control, one
test leaves the session alive and shows that the write commits late.
"""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

import pytest

from tests.support.constants import ALIASES
from tests.support.database.sessions import wait_until_blocked_by
from tests.support.factories import Recipient
from tests.support.faults.attempt_writes import ATTEMPT_WRITES, AttemptWrite
from tests.support.faults.wire_proxy import Fault
from tests.support.waiting import is_alive, lock_export_row, wait_until
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from concurrent.futures import Future

    from tests.support.faults.attempt_writes import WriteContext
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_worker"])

BLOCKING_WRITES = [write for write in ATTEMPT_WRITES if isinstance(write.statement, str) and write.name != "evidence"]
"""The worker's SQL statements that must wait if another session holds a lock on the export's row.

The statement that inserts delivery evidence does not wait, so it is not listed.
"""
NON_RETRYING_WRITES = [write for write in BLOCKING_WRITES if not write.retries()]
"""The worker's database writes that can wait for a row lock and are not retried automatically."""


@dataclass
class Zombie:
    """An orphaned database session in which a worker's write is still pending.

    `pid` is the session's PID. `future` provides the result of the write.
    """

    pid: int
    future: Future[Any]


def make_zombie(
    write: AttemptWrite, context: WriteContext, holder: int, proxy: WireProxy, local_worker: LocalWorker
) -> Zombie:
    """Create a zombie by disconnecting the worker while its write waits for a row lock."""
    found: list[int] = []

    injected = proxy.inject(
        write.statement, Fault.LOSE_CLIENT, then=lambda: found.append(wait_until_blocked_by(holder))
    )
    future = local_worker.call(lambda: write.write(context), using="proxied_worker")
    injected.wait()
    return Zombie(found[0], future)


@pytest.mark.soak_except("claim", "returned")
@pytest.mark.parametrize("write", BLOCKING_WRITES, ids=[write.name for write in BLOCKING_WRITES])
def test_worker_terminates_its_abandoned_database_session(
    write: AttemptWrite, proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    context = write.prepare(recipient, proxied_worker)
    with lock_export_row(context.job) as holder:
        zombie = make_zombie(write, context, holder, proxy, local_worker)
        wait_until(lambda: not is_alive(zombie.pid))

    assert zombie.future.result() == write.after_lost_request
    assert context.status() == (write.after if write.retries() else write.before)


@pytest.fixture
def _without_termination(monkeypatch: pytest.MonkeyPatch) -> None:
    """Prevent the worker from terminating its abandoned database session after losing the connection."""
    monkeypatch.setattr("exports.database.lost_response.end_session", lambda _old, _using: True)


@pytest.mark.usefixtures("_without_termination")
@pytest.mark.parametrize("write", NON_RETRYING_WRITES, ids=[write.name for write in NON_RETRYING_WRITES])
def test_abandoned_statement_commits_if_its_session_stays_alive(
    write: AttemptWrite, proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    context = write.prepare(recipient, proxied_worker)
    with lock_export_row(context.job) as holder:
        zombie = make_zombie(write, context, holder, proxy, local_worker)
        returned = zombie.future.result()
        assert is_alive(zombie.pid)

    assert returned == write.after_lost_request
    wait_until(lambda: context.status() == write.after)
