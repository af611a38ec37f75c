"""The database's server is restarted at each write of an attempt, and between the writes of whole attempts."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from django.db import connections

from exports import failpoints
from exports.states import Status
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.attempt_writes import ATTEMPT_WRITES, AttemptWrite
from tests.support.faults.wire_proxy import Fault
from tests.support.queries import get_transitions, reload
from tests.support.recovery import recover
from tests.support.waiting import lock_export_tables, wait_for_blocked_session
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from config.dev.stack import Stack
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "lossy"])
each_write = pytest.mark.parametrize("write", ATTEMPT_WRITES, ids=[write.name for write in ATTEMPT_WRITES])


@pytest.fixture
def restart(stack: Stack) -> Iterator[Callable[[], None]]:
    """Yield what restarts the server, which ends every session. No other process of the run uses it."""

    def stop_and_start() -> None:
        failpoints.disarm()  # a write that is tried again passes its point again
        stack.postgres.stop()
        stack.postgres.start()

    yield stop_and_start
    connections.close_all()  # also those of a test that failed


@each_write
def test_a_write_that_waited_when_the_server_went_down_is_known_as_not_applied_once_it_is_back(
    write: AttemptWrite, restart: Callable[[], None], recipient: Recipient, local_worker: LocalWorker
) -> None:
    at = write.situation(recipient, "worker")
    with lock_export_tables() as holder:
        answer = local_worker.call(lambda: write.write(at))
        wait_for_blocked_session(holder)
        restart()

    assert answer.result() == write.refused_once
    connections["default"].close()
    assert at.status() == (write.after if write.tries_again() else write.before)


@each_write
def test_a_write_whose_answer_was_lost_with_the_server_is_known_as_applied_once_it_is_back(
    write: AttemptWrite, restart: Callable[[], None], proxy: WireProxy, lossy: str, recipient: Recipient
) -> None:
    at = write.situation(recipient, lossy)
    injected = proxy.inject(write.statement, Fault.CUT_REPLY, then=restart)

    assert write.write(at) == write.applied

    injected.wait()
    connections["default"].close()
    assert at.status() == write.after
    assert write.event is None or at.events(write.event) == 1


@pytest.mark.parametrize("point", ["build.after", "connect.after", "delivery.after_close", "finished.before"])
def test_an_attempt_whose_server_is_restarted_between_its_writes_delivers_once(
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


def test_an_attempt_that_lost_the_server_when_it_began_to_build_is_given_back(
    restart: Callable[[], None], recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    failpoints.arm("build.before", restart)

    local_worker.run(job)

    connections["default"].close()
    assert recover().returned == 1  # not counted against the export
    assert reload(job).status == Status.QUEUED
