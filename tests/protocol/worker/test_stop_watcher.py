"""Tests for the stop watcher, a background thread that detects stop requests for running exports."""

import threading
import uuid
from typing import TYPE_CHECKING

import pytest
from django.db import connections

from exports.states import Status
from exports.worker.stop_watcher import StopWatcher
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode
from tests.support.queries import get_attempt_id, get_transitions, reload
from tests.support.roles import bind_role
from tests.support.transitions import cancel
from tests.support.waiting import lock_contacts, other_sessions, wait_until
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from exports.models import ExportJob
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "proxied_worker"]),
    pytest.mark.usefixtures("short_intervals"),
]
TIMEOUT_SECONDS = 10.0


def watch(watcher: StopWatcher, job: ExportJob) -> threading.Event:
    """Register a claimed export with `watcher`, and return a `threading.Event`.

    The event is set when the watcher detects a stop request for the export.
    """
    seen = threading.Event()
    assert job.attempt_id is not None
    watcher.watch(job.id, job.attempt_id, seen.set)
    return seen


def test_stop_request_does_not_affect_other_exports(recipient: Recipient) -> None:
    watcher = bind_role("worker", StopWatcher())
    stopped = ExportFactory.create(destination=recipient.destination, running=True)
    other = ExportFactory.create(destination=recipient.destination, running=True)
    seen = watch(watcher, stopped)
    not_seen = watch(watcher, other)
    cancel(stopped)
    assert seen.wait(TIMEOUT_SECONDS)
    assert not not_seen.is_set()
    for job in (stopped, other):
        watcher.forget(get_attempt_id(job))


def test_cancellation_stops_only_the_current_attempt(recipient: Recipient) -> None:
    watcher = bind_role("worker", StopWatcher())
    job = ExportFactory.create(destination=recipient.destination, running=True)
    earlier = threading.Event()
    earlier_id = uuid.uuid4()
    watcher.watch(job.id, earlier_id, earlier.set)
    current = watch(watcher, job)
    cancel(job)
    assert current.wait(TIMEOUT_SECONDS)
    assert not earlier.is_set()
    watcher.forget(earlier_id)


def test_watcher_ignores_an_attempt_after_it_is_unregistered(recipient: Recipient) -> None:
    watcher = bind_role("worker", StopWatcher())
    forgotten = ExportFactory.create(destination=recipient.destination, running=True)
    other = ExportFactory.create(destination=recipient.destination, running=True)
    forgotten_stop = watch(watcher, forgotten)
    other_stop = watch(watcher, other)
    watcher.forget(get_attempt_id(forgotten))
    cancel(forgotten)
    cancel(other)
    assert other_stop.wait(TIMEOUT_SECONDS)
    assert not forgotten_stop.is_set()


def test_watcher_detects_a_stop_request_after_a_database_outage(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient
) -> None:
    watcher = bind_role(proxied_worker, StopWatcher())
    job = ExportFactory.create(destination=recipient.destination, running=True)
    proxy.set_accept_mode(AcceptMode.RESET)
    seen = watch(watcher, job)
    wait_until(lambda: proxy.accepted >= 2)
    cancel(job)
    proxy.set_accept_mode(AcceptMode.OPEN)
    assert seen.wait(TIMEOUT_SECONDS)


def test_watcher_closes_its_database_connection_when_idle(recipient: Recipient) -> None:
    watcher = bind_role("worker", StopWatcher())
    job = ExportFactory.create(destination=recipient.destination, running=True)
    seen = watch(watcher, job)
    cancel(job)
    assert seen.wait(TIMEOUT_SECONDS)  # A stopped attempt is no longer watched.
    for alias in ("api", "worker"):
        connections[alias].close()
    wait_until(lambda: not any(role_name == "exports_worker" for _, role_name, _ in other_sessions()))


def test_stop_request_interrupts_a_build_during_a_lock_wait(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with lock_contacts():
        running = local_worker.start(job)
        wait_until(lambda: reload(job).status == Status.RUNNING)
        cancel(job)
        running.result(TIMEOUT_SECONDS)

    assert reload(job).status == Status.STOPPED
    assert get_transitions(job) == ["Claimed", "Stopped"]
