"""Tests for a worker that loses its database connection while its write is waiting for a lock.

The orphaned (zombie) session stays alive on the server, and could still commit the write. The worker must therefore
terminate that session before it rereads the export's row. A negative control shows that the write otherwise commits
late.
"""

from __future__ import annotations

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
"""The worker's database writes that wait for a lock on the export's row. Inserting evidence does not wait."""
NON_RETRYING_WRITES = [write for write in BLOCKING_WRITES if not write.retries()]
"""The writes in `BLOCKING_WRITES` that are not retried automatically."""


@dataclass
class Zombie:
    """The PID of an orphaned database session, and a future for the worker's write that was sent in that session."""

    pid: int
    future: Future[Any]


def make_zombie(
    write: AttemptWrite, context: WriteContext, holder: int, proxy: WireProxy, local_worker: LocalWorker
) -> Zombie:
    """Create an orphaned database session by disconnecting a worker while its write waits for a row lock."""
    found: list[int] = []

    injected = proxy.inject(
        write.statement, Fault.LOSE_CLIENT, then=lambda: found.append(wait_until_blocked_by(holder))
    )
    future = local_worker.call(lambda: write.write(context), using="proxied_worker")
    injected.wait()
    return Zombie(found[0], future)


@pytest.mark.parametrize("write", BLOCKING_WRITES, ids=[write.name for write in BLOCKING_WRITES])
def test_worker_terminates_its_blocked_database_session_before_rereading_the_export(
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
    """Disable the termination of orphaned sessions."""
    monkeypatch.setattr("exports.database.lost_response.end_session", lambda _old, _using: True)


@pytest.mark.usefixtures("_without_termination")
@pytest.mark.parametrize("write", NON_RETRYING_WRITES, ids=[write.name for write in NON_RETRYING_WRITES])
def test_blocked_write_commits_late_if_its_orphaned_session_is_not_terminated(
    write: AttemptWrite, proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    context = write.prepare(recipient, proxied_worker)
    with lock_export_row(context.job) as holder:
        zombie = make_zombie(write, context, holder, proxy, local_worker)
        returned = zombie.future.result()
        assert is_alive(zombie.pid)

    assert returned == write.after_lost_request
    wait_until(lambda: context.status() == write.after)
