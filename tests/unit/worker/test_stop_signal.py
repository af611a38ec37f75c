"""Tests for the stop signal, which interrupts a running export attempt, and for the signal's callbacks."""

import threading
from typing import TYPE_CHECKING

import pytest

from exports.support.stop_signal import StopReason, StopSignal

if TYPE_CHECKING:
    import pytest


def test_first_stop_reason_is_not_overwritten() -> None:
    stop = StopSignal()
    assert (stop.is_set, stop.reason) == (False, None)

    stop.set(StopReason.LEASE_LOST)
    stop.set(StopReason.STOP_REQUESTED)

    assert (stop.is_set, stop.reason) == (True, StopReason.LEASE_LOST)


def test_stop_signal_runs_each_callback_once() -> None:
    stop = StopSignal()
    calls = list[str]()
    stop.on_set(lambda: calls.append("first"))
    stop.on_set(lambda: calls.append("second"))
    assert calls == []

    stop.set(StopReason.DRAINING)
    stop.set(StopReason.DRAINING)

    assert calls == ["first", "second"]


def test_callback_runs_immediately_if_the_stop_signal_is_already_set() -> None:
    stop = StopSignal()
    calls = list[bool]()
    stop.set(StopReason.DRAINING)

    unregister = stop.on_set(lambda: calls.append(stop.is_set))
    unregister()

    assert calls == [True]


def test_callback_does_not_run_after_it_is_unregistered() -> None:
    stop = StopSignal()
    calls = list[str]()
    unregister = stop.on_set(lambda: calls.append("taken back"))
    stop.on_set(lambda: calls.append("kept"))

    unregister()
    unregister()
    stop.set(StopReason.DRAINING)

    assert calls == ["kept"]


def test_failing_callback_does_not_prevent_other_callbacks_from_running(
    caplog: pytest.LogCaptureFixture,
) -> None:
    stop = StopSignal()
    calls = list[str]()

    def fail() -> None:
        raise RuntimeError

    stop.on_set(fail)
    stop.on_set(lambda: calls.append("ran"))
    stop.set(StopReason.STOP_REQUESTED)

    assert calls == ["ran"]
    assert [record.message for record in caplog.records] == ["stop_callback_failed"]


def test_stop_signal_allows_a_callback_to_register_another_callback() -> None:
    stop = StopSignal()
    calls = list[StopReason | None]()
    stop.on_set(lambda: stop.on_set(lambda: calls.append(stop.reason)))

    stop.set(StopReason.STOP_REQUESTED)

    assert calls == [StopReason.STOP_REQUESTED]


def test_wait_returns_whether_the_stop_signal_is_set() -> None:
    stop = StopSignal()
    assert stop.wait(0.01) is False

    thread = threading.Timer(0.01, stop.set, [StopReason.DRAINING])
    thread.start()

    assert stop.wait(20) is True
    thread.join()


def race(stop: StopSignal, calls: list[int]) -> None:
    """Start six threads at once: three set the stop signal, each with a different reason, and three add callbacks."""
    start = threading.Barrier(6)

    def setting(reason: StopReason) -> None:
        start.wait(20)
        stop.set(reason)

    def registering(number: int) -> None:
        start.wait(20)
        stop.on_set(lambda: calls.append(number))

    threads = [threading.Thread(target=setting, args=[reason]) for reason in StopReason]
    threads += [threading.Thread(target=registering, args=[number]) for number in range(3)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(20)


def test_concurrent_stop_requests_run_each_callback_once() -> None:
    for _ in range(200):
        stop = StopSignal()
        calls = list[int]()

        race(stop, calls)

        assert stop.reason is not None
        assert sorted(calls) == [0, 1, 2]
