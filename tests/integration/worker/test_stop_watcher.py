"""The stop watcher: it sees stop requests soon, for every attempt of its process with one query."""

from __future__ import annotations

import threading
import time
import uuid
from typing import TYPE_CHECKING

import pytest
from django.db import connections

from exports.conf import get_settings
from exports.states import Status
from exports.worker.stop_watcher import StopWatcher
from tests.support import transitions
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode
from tests.support.queries import get_transitions, reload
from tests.support.routing import bind_role
from tests.support.waiting import lock_contacts, other_sessions, wait_until
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from exports.models import ExportJob
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "lossy"]),
    pytest.mark.usefixtures("short_leases"),
]
SEEN_SECONDS = 10.0


def watch(watcher: StopWatcher, job: ExportJob) -> threading.Event:
    """Watch a claimed job; the event is set when a stop is seen."""
    seen = threading.Event()
    assert job.attempt_id is not None
    watcher.watch(job.id, job.attempt_id, seen.set)
    return seen


def cancel(job: ExportJob) -> None:
    transitions.cancel(job)


def test_a_stop_request_is_seen_by_the_attempt_it_is_for_and_by_no_other(recipient: Recipient) -> None:
    watcher = bind_role("worker", StopWatcher())
    stopped, other = (
        ExportFactory.create(destination=recipient.destination, running=True),
        ExportFactory.create(destination=recipient.destination, running=True),
    )
    seen, not_seen = watch(watcher, stopped), watch(watcher, other)
    cancel(stopped)
    assert seen.wait(SEEN_SECONDS)
    assert not not_seen.is_set()
    for job in (stopped, other):
        watcher.forget(job.attempt_id)  # type: ignore[arg-type] # claimed


def test_a_stop_request_for_a_later_attempt_is_not_an_earlier_ones(recipient: Recipient) -> None:
    watcher = bind_role("worker", StopWatcher())
    job = ExportFactory.create(destination=recipient.destination, running=True)
    earlier = threading.Event()
    earlier_id = uuid.uuid4()
    watcher.watch(job.id, earlier_id, earlier.set)
    current = watch(watcher, job)
    cancel(job)
    assert current.wait(SEEN_SECONDS)
    assert not earlier.is_set()
    watcher.forget(earlier_id)


def test_an_attempt_that_was_forgotten_hears_nothing(recipient: Recipient) -> None:
    watcher = bind_role("worker", StopWatcher())
    forgotten, other = (
        ExportFactory.create(destination=recipient.destination, running=True),
        ExportFactory.create(destination=recipient.destination, running=True),
    )
    not_heard, heard = watch(watcher, forgotten), watch(watcher, other)
    watcher.forget(forgotten.attempt_id)  # type: ignore[arg-type] # claimed
    cancel(forgotten)
    cancel(other)
    assert heard.wait(SEEN_SECONDS)
    assert not not_heard.is_set()


def test_an_outage_of_the_database_is_outlived(proxy: WireProxy, lossy: str, recipient: Recipient) -> None:
    watcher = bind_role(lossy, StopWatcher())
    job = ExportFactory.create(destination=recipient.destination, running=True)
    proxy.set_accept_mode(AcceptMode.RESET)
    seen = watch(watcher, job)
    wait_until(lambda: proxy.accepted >= 2)
    cancel(job)
    proxy.set_accept_mode(AcceptMode.OPEN)
    assert seen.wait(SEEN_SECONDS)


def test_with_nobody_to_watch_no_session_is_kept(recipient: Recipient) -> None:
    watcher = bind_role("worker", StopWatcher())
    job = ExportFactory.create(destination=recipient.destination, running=True)
    seen = watch(watcher, job)
    cancel(job)
    assert seen.wait(SEEN_SECONDS)  # and it is forgotten by that
    for alias in ("api", "worker"):
        connections[alias].close()
    wait_until(lambda: not any(login == "exports_worker" for _, login, _ in other_sessions()))


def test_an_attempt_over_before_it_was_seen_leaves_nothing_that_is_kept_for_attempts() -> None:
    idle = threading.Semaphore(0)
    watcher = bind_role("worker", StopWatcher(when_idle=idle.release))
    for _ in range(3):
        with watcher._changed:  # the watching thread sees both at once
            watcher.watch(uuid.uuid4(), attempt_id := uuid.uuid4(), lambda: None)
            watcher.forget(attempt_id)
        assert idle.acquire(timeout=SEEN_SECONDS)


def test_a_build_that_waits_for_a_lock_is_stopped_within_the_poll_and_a_second(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with lock_contacts():
        running = local_worker.start(job)
        wait_until(lambda: reload(job).status == Status.RUNNING)
        cancel(job)
        asked_at = time.monotonic()
        running.result()
        took = time.monotonic() - asked_at

    assert reload(job).status == Status.STOPPED
    assert get_transitions(job) == ["Claimed", "Stopped"]
    assert took < get_settings().stop_poll_seconds + 1
