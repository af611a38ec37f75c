"""Tests for when a worker's slot stops waiting for its export."""

import threading
import time
import uuid
from collections.abc import Iterator
from uuid import UUID

import pytest

from exports.support.network import before_remote_wait
from exports.worker import threads
from exports.worker.threads import AttemptThreads

SLOW, OTHER = uuid.uuid4(), uuid.uuid4()


@pytest.fixture
def released(monkeypatch: pytest.MonkeyPatch) -> Iterator[threading.Event]:
    monkeypatch.setattr(threads, "PATIENCE_SECONDS", 0)
    event = threading.Event()
    yield event
    event.set()


def start_slow_export(pool: AttemptThreads, destination_id: UUID, released: threading.Event) -> None:
    def upload() -> None:
        pool.begin_step(destination_id)
        before_remote_wait.get()()
        released.wait(20)

    pool.run(upload)


@pytest.mark.usefixtures("released")
def test_build_keeps_its_slot_and_its_exception_propagates() -> None:
    def build() -> None:
        threading.Event().wait(3 * threads.CHECK_SECONDS)
        raise ValueError("no disk")

    with pytest.raises(ValueError, match="no disk"):
        AttemptThreads().run(build)


def test_one_partner_gets_at_most_half_of_the_threads(
    released: threading.Event, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(threads, "MAX_SLOW_EXPORTS", 4)
    pool = AttemptThreads()
    start_slow_export(pool, SLOW, released)
    assert pool.has_room_for(SLOW)

    start_slow_export(pool, SLOW, released)
    assert (pool.has_room_for(SLOW), pool.has_room_for(OTHER)) == (False, True)

    released.set()
    pool.join(deadline=time.monotonic() + 20)
    assert pool.has_room_for(SLOW)


def test_shutdown_stops_waiting_for_a_stuck_thread_at_the_deadline(
    released: threading.Event, caplog: pytest.LogCaptureFixture
) -> None:
    pool = AttemptThreads()
    start_slow_export(pool, SLOW, released)

    pool.join(deadline=time.monotonic())

    assert "slow_export_abandoned" in caplog.messages
