"""Tests for how a worker shares its slots, threads and builds between exports."""

import threading
import time
import uuid
from collections.abc import Iterator
from contextlib import ExitStack
from uuid import UUID

import pytest

from exports.errors import BuildStoppedError
from exports.support.network import before_remote_wait
from exports.support.stop_signal import StopReason, StopSignal
from exports.worker.threads import MAX_BUILDS, MAX_EXPORTS, AttemptThreads


@pytest.fixture
def running() -> Iterator[ExitStack]:
    with ExitStack() as stack:
        yield stack


def fill(pool: AttemptThreads, running: ExitStack, tenant_id: UUID, destination_id: UUID | None = None) -> int:
    """Start exports of a tenant, by default each to another partner, and return how many were admitted."""
    admissions = (pool.admit(tenant_id, destination_id or uuid.uuid4()) for _ in range(MAX_EXPORTS))
    return sum(map(running.enter_context, admissions))


def test_export_keeps_its_slot_until_it_ends_and_its_exception_is_logged(caplog: pytest.LogCaptureFixture) -> None:
    def build() -> None:
        threading.Event().wait(0.05)
        raise ValueError("no disk")

    AttemptThreads().run(build)

    assert "no disk" in caplog.text


def test_one_partner_gets_half_of_the_threads_and_gives_them_back(running: ExitStack) -> None:
    pool, tenant_id, slow = AttemptThreads(), uuid.uuid4(), uuid.uuid4()

    assert fill(pool, running, tenant_id, slow) == 64
    assert fill(pool, running, tenant_id) == 32
    running.close()
    assert fill(pool, running, tenant_id, slow) == 64


def test_each_tenant_leaves_room_for_the_next(running: ExitStack) -> None:
    pool = AttemptThreads()

    assert [fill(pool, running, uuid.uuid4()) for _ in range(5)] == [96, 24, 6, 2, 0]


def test_export_can_be_stopped_while_it_waits_for_other_builds(running: ExitStack) -> None:
    pool, stop = AttemptThreads(), StopSignal()
    stop.set(StopReason.STOP_REQUESTED)
    for _ in range(MAX_BUILDS):
        running.enter_context(pool.building(stop))

    with pytest.raises(BuildStoppedError):
        running.enter_context(pool.building(stop))


def test_shutdown_stops_waiting_for_a_stuck_thread_at_the_deadline(caplog: pytest.LogCaptureFixture) -> None:
    def upload() -> None:
        before_remote_wait.get()()
        released.wait(20)

    pool, released = AttemptThreads(), threading.Event()
    pool.run(upload)

    pool.join(deadline=time.monotonic())
    released.set()

    assert "slow_export_abandoned" in caplog.messages
