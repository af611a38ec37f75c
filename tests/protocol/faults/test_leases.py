"""Tests for lease renewal when an export takes a long time, a worker is paused, or a connection fails.

To make an export take a long time, a test stops it at a failpoint. To simulate a paused worker, a test delays the
renewals of its lease.
"""

import threading
import time
import uuid
from contextlib import ExitStack
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest
from django.db import connections

from exports.files.spool import ExportFile
from exports.states import Status
from exports.support import failpoints
from exports.worker import lease_renewer
from exports.worker.lease_renewer import HeldLease, LeaseRenewer
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault
from tests.support.queries import (
    get_attempt_id,
    get_evidence,
    get_lease_expiry,
    get_transitions,
    is_lease_expired,
    reload,
)
from tests.support.recovery import recover
from tests.support.roles import bind_role, run_as
from tests.support.waiting import (
    WAIT_TIMEOUT_SECONDS,
    blocked_by,
    lock_contacts,
    lock_export_row,
    other_sessions,
    wait_until,
)
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from collections.abc import Callable

    from exports.models import ExportJob
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_worker"]),
    pytest.mark.usefixtures("short_intervals", "check_invariants"),
]

DELIVERED = ["Claimed", "DeliveryAuthorized", "Finished"]


@pytest.fixture
def paused(short_intervals: None, settings: Any) -> None:  # noqa: ARG001 - overrides that fixture
    """Simulate a paused worker by scheduling no renewal. A lease expires only when the test expires it."""
    settings.EXPORTS = replace(settings.EXPORTS, lease_seconds=600.0, renew_seconds=600.0)


@pytest.mark.parametrize("point", ["build.after", "delivery.after_close"])
def test_long_attempt_renews_its_lease_and_delivers_once(
    point: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at(point) as pause:
        running = local_worker.start(job)
        pause.wait()
        for _ in range(2):
            transitions.expire_lease(job)
            wait_until(lambda: not is_lease_expired(job))
        assert not any(vars(recover()).values())
        pause.resume()
        assert running.result()

    assert (reload(job).status, get_transitions(job)) == (Status.COMPLETED, DELIVERED)
    assert recipient.list_files() == [recipient.file_path(job).name]


@pytest.mark.usefixtures("paused")
def test_worker_retries_authorization_after_renewing_an_expired_lease(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.after") as building:
        running = local_worker.start(job, proxied_worker)
        building.wait()
        transitions.expire_lease(job)
        building.resume()
        running.result()

    # Authorization fails, the renewal succeeds because recovery has not run, and the retry is authorized.
    assert proxy.sent("authorize_delivery") == 2
    assert proxy.sent("renew_lease") == 1
    assert get_transitions(job) == DELIVERED
    assert recipient.has_authorized_file(job)


@pytest.mark.usefixtures("paused")
def test_worker_abandons_an_export_after_recovery_requeues_it(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    taken: list[int] = []
    injected = proxy.inject("authorize_delivery", Fault.HOLD_REPLY, then=lambda: taken.append(recover().requeued))
    with paused_at("build.after") as building:
        running = local_worker.start(job, proxied_worker)
        building.wait()
        transitions.expire_lease(job)
        building.resume()
        injected.wait()
        injected.release()
        running.result()

    # Recovery ran between the refused authorization and the renewal, so the renewal fails.
    assert taken == [1]
    assert proxy.sent("renew_lease") == 1
    assert proxy.sent("authorize_delivery") == 1
    assert get_transitions(job) == ["Claimed", "RequeuedByRecovery"]
    assert reload(job).status == Status.QUEUED
    assert recipient.list_files() == []


@pytest.mark.usefixtures("paused")
def test_superseded_attempt_does_not_affect_the_next_attempt(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.after") as pause:
        first = local_worker.start(job)
        pause.wait()
        transitions.expire_lease(job)
        recover()
        pause.resume()
        local_worker.start(job).result()
        first.result()

    assert get_transitions(job) == ["Claimed", "RequeuedByRecovery", *DELIVERED]
    assert reload(job).attempt_count == 2
    assert recipient.list_files() == [recipient.file_path(job).name]


def renew_lease(local_worker: LocalWorker) -> bool:
    """Run the scheduled renewal of the worker's only lease, and return whether the lease is still held."""
    (lease,) = local_worker.worker().renewer._leases
    return run_as("worker", lease.renew_now)


@pytest.mark.usefixtures("paused")
def test_lost_lease_stops_a_build_and_records_nothing(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with lock_contacts() as holder:  # The build cannot end by itself.
        running = local_worker.start(job)
        wait_until(lambda: bool(blocked_by(holder.info.backend_pid)))
        transitions.expire_lease(job)
        assert recover().requeued == 1
        assert not renew_lease(local_worker)
        running.result(WAIT_TIMEOUT_SECONDS)

    assert (reload(job).status, get_transitions(job)) == (Status.QUEUED, ["Claimed", "RequeuedByRecovery"])
    assert (get_evidence(job), recipient.list_files()) == ([], [])


@pytest.mark.usefixtures("paused")
def test_lost_lease_does_not_interrupt_publishing(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("delivery.before_publish") as pause:
        running = local_worker.start(job)
        pause.wait()
        transitions.expire_lease(job)
        assert recover().outcome_unknown == 1
        assert not renew_lease(local_worker)
    running.result()

    assert recipient.has_authorized_file(job)
    assert '"published"' in "".join(get_evidence(job))
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert get_transitions(job) == ["Claimed", "DeliveryAuthorized", "ResolvedByRecovery"]


@pytest.mark.parametrize("fault", [Fault.CUT_REPLY, Fault.DROP_REQUEST])
def test_build_continues_if_lease_renewal_raises_an_error(
    fault: Fault, proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("renew_lease", fault)
    with paused_at("build.before") as building:
        running = local_worker.start(job, proxied_worker)
        injected.wait()
        wait_until(lambda: proxy.sent("renew_lease") >= 2)  # The renewal was retried.
        building.resume()
        assert running.result()

    assert reload(job).status == Status.COMPLETED
    assert reload(job).attempt_count == 1


@pytest.mark.usefixtures("short_timeouts")
def test_lease_renewal_is_retried_if_the_query_hangs(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient
) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    injected = proxy.inject("renew_lease", Fault.BLACK_HOLE)
    lost = threading.Event()
    renewer = bind_role(proxied_worker, LeaseRenewer())
    lease = renewer.start_renewing(job.id, get_attempt_id(job), lost.set, time.monotonic())
    injected.wait()
    transitions.expire_lease(job)

    wait_until(lambda: not is_lease_expired(job))

    lease.finish()
    assert not lost.is_set()


def start_renewing(renewer: LeaseRenewer, job: ExportJob) -> HeldLease:
    return renewer.start_renewing(job.id, get_attempt_id(job), lambda: None, time.monotonic())


def test_lease_is_renewed_after_the_worker_was_idle(recipient: Recipient) -> None:
    def list_sessions() -> set[int]:
        return {pid for pid, _, _ in other_sessions()}

    jobs = ExportFactory.create_batch(2, destination=recipient.destination, running=True)
    transitions.expire_lease(*jobs)
    renewer = bind_role("worker", LeaseRenewer())
    earlier_sessions = list_sessions()

    for job in jobs:
        lease = start_renewing(renewer, job)
        try:
            wait_until(lambda: not is_lease_expired(job))  # noqa: B023 - called within this iteration
        finally:
            lease.finish()
        wait_until(lambda: list_sessions() <= earlier_sessions)  # The renewer disconnects once it is idle.


def test_lease_is_renewed_after_the_database_has_refused_connections(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient
) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    transitions.expire_lease(job)
    proxy.set_accept_mode(AcceptMode.RESET)

    lease = start_renewing(bind_role(proxied_worker, LeaseRenewer()), job)
    try:
        wait_until(lambda: proxy.accepted >= 2)
        proxy.set_accept_mode(AcceptMode.OPEN)
        wait_until(lambda: not is_lease_expired(job))
    finally:
        lease.finish()


def test_locked_export_does_not_block_the_renewal_of_other_leases(
    proxied_worker: str, recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    # The role's own timeouts would also end the wait, but only after seconds in which no lease is renewed.
    options = connections.databases[proxied_worker]["OPTIONS"]
    monkeypatch.setitem(options, "options", "-c lock_timeout=10min -c statement_timeout=10min")
    monkeypatch.setattr(lease_renewer, "LOCK_TIMEOUT_MS", 50)
    locked, free = ExportFactory.create_batch(2, destination=recipient.destination, running=True)
    transitions.expire_lease(free)
    renewer = bind_role(proxied_worker, LeaseRenewer())

    with ExitStack() as leases, lock_export_row(locked):
        for job in (locked, free):
            leases.callback(start_renewing(renewer, job).finish)
        wait_until(lambda: not is_lease_expired(free))


def test_immediate_lease_renewal_waits_for_the_renewal_in_progress(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    injected = proxy.inject("renew_lease", Fault.HOLD_REPLY)
    lease = bind_role(proxied_worker, LeaseRenewer()).start_renewing(
        job.id, get_attempt_id(job), lambda: None, time.monotonic()
    )
    injected.wait()  # The scheduled renewal is in progress.

    on_demand = local_worker.call(lambda: run_as("worker", lease.renew_now))
    assert lease._lock.locked()
    assert not on_demand.done()
    injected.release()

    assert on_demand.result() is True
    lease.finish()


def test_lease_is_not_logged_as_lost_after_the_attempt_finishes(
    proxy: WireProxy,
    proxied_worker: str,
    recipient: Recipient,
    local_worker: LocalWorker,
    caplog: pytest.LogCaptureFixture,
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("finish_delivery", Fault.HOLD_REPLY)  # The write commits, but its response is delayed.
    running = local_worker.start(job, proxied_worker)
    injected.wait()
    renewer = local_worker.worker(proxied_worker).renewer
    wait_until(lambda: not renewer._leases)  # The next renewal matches no row, so the renewer forgets the lease.
    injected.release()

    assert running.result()
    assert reload(job).status == Status.COMPLETED
    assert "lease_lost" not in caplog.text


@pytest.mark.parametrize("end", ["finished", "stopped"])
def test_worker_renews_its_lease_until_the_outcome_is_recorded(
    end: str, recipient: Recipient, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    order: list[str] = []
    if end == "stopped":
        failpoints.arm("authorize.before", lambda: transitions.cancel(job))
    failpoints.arm(f"{end}.after", lambda: order.append("written"))
    monkeypatch.setattr(HeldLease, "finish", record_calls(order, "renewals finished", HeldLease.finish))
    monkeypatch.setattr(ExportFile, "delete", record_calls(order, "file deleted", ExportFile.delete))

    local_worker.run(job)

    assert order[:3] == ["written", "renewals finished", "file deleted"]


def record_calls(order: list[str], label: str, method: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a method so that each call by the attempt appends `label` to `order`."""

    def wrapper(*args: Any) -> Any:
        # The renewer also finishes a lease, if a renewal happens to follow the last write.
        if threading.current_thread().name != "lease-renewer":
            order.append(label)
        return method(*args)

    return wrapper


def test_lease_is_not_renewed_after_the_attempt_finishes(recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    lost = threading.Event()
    lease = HeldLease(job.id, job.get_attempt_id(), lost.set, time.monotonic())
    lease.finish()

    assert run_as("worker", lease.renew) is None
    assert get_lease_expiry(job) == job.lease_expires_at
    assert not lost.is_set()


def test_losing_a_lease_runs_the_callback_once(recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    losses: list[Any] = []
    lease = bind_role("worker", LeaseRenewer()).start_renewing(
        job.id, uuid.uuid4(), lambda: losses.append(None), time.monotonic() - 60
    )

    wait_until(lambda: lease.is_finished)

    assert len(losses) == 1
