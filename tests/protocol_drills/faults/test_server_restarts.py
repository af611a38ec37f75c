"""Tests that restart PostgreSQL during and between a worker's database writes."""

from typing import TYPE_CHECKING

import pytest
from django.db import connections

from exports.database import lost_response
from exports.states import Status
from exports.support import failpoints
from tests.support.constants import ALIASES
from tests.support.database.sessions import wait_until_blocked_by
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.attempt_writes import ATTEMPT_WRITES, AttemptWrite
from tests.support.faults.wire_proxy import Fault
from tests.support.queries import get_transitions, reload
from tests.support.recovery import recover
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, lock_export_tables
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from config.dev.stack import Stack
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_worker"])
each_write = pytest.mark.parametrize("write", ATTEMPT_WRITES, ids=[write.name for write in ATTEMPT_WRITES])


@pytest.fixture
def restart(stack: Stack, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[[], None]]:
    """Yield a function that restarts PostgreSQL. Each pytest process has its own server."""
    monkeypatch.setattr(lost_response, "REREAD_TIMEOUT_SECONDS", WAIT_TIMEOUT_SECONDS)  # It must outlast the restart.

    def stop_and_start() -> None:
        failpoints.disarm()  # Otherwise, a retried write would trigger another restart.
        stack.postgres.stop()
        stack.postgres.start()

    yield stop_and_start
    connections.close_all()


@pytest.mark.soak_except("claim", "failed", "evidence")
@each_write
def test_worker_handles_a_database_restart_while_its_write_is_blocked(
    write: AttemptWrite, restart: Callable[[], None], recipient: Recipient, local_worker: LocalWorker
) -> None:
    context = write.prepare(recipient, "worker")
    with lock_export_tables() as holder:
        future = local_worker.call(lambda: write.write(context))
        wait_until_blocked_by(holder)
        restart()

    assert future.result() == write.after_lost_request
    connections["default"].close()
    assert context.status() == (write.after if write.retries() else write.before)


@pytest.mark.soak_except("claim", "failed", "evidence")
@each_write
def test_worker_confirms_its_write_after_a_database_restart(
    write: AttemptWrite, restart: Callable[[], None], proxy: WireProxy, proxied_worker: str, recipient: Recipient
) -> None:
    context = write.prepare(recipient, proxied_worker)
    injected = proxy.inject(write.statement, Fault.CUT_REPLY, then=restart)

    assert write.write(context) == write.applied

    injected.wait()
    connections["default"].close()
    assert context.status() == write.after
    assert write.event is None or context.events(write.event) == 1


@pytest.mark.soak_except("build.after", "finished.before")
@pytest.mark.parametrize("point", ["build.after", "connect.after", "delivery.after_close", "finished.before"])
def test_export_is_delivered_once_despite_a_database_restart(
    point: str, restart: Callable[[], None], recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    failpoints.arm(point, restart)

    local_worker.run(job)

    connections["default"].close()
    assert (reload(job).status, get_transitions(job)) == (
        Status.COMPLETED,
        ["Claimed", "DeliveryAuthorized", "Finished"],
    )
    assert recipient.list_files() == [recipient.file_path(job).name]


def test_worker_releases_the_lease_if_a_database_restart_interrupts_the_build(
    restart: Callable[[], None], recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    failpoints.arm("build.before", restart)

    local_worker.run(job)

    connections["default"].close()
    assert recover().returned == 1  # not counted against the export
    assert reload(job).status == Status.QUEUED
