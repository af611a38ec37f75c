"""Tests for the thread that renews all leases in a worker process.

If one lease cannot be renewed, the thread must still renew the others.
"""

import threading
import time
from typing import TYPE_CHECKING

import pytest
from django.db import connections

from exports.conf import get_settings
from exports.models import ExportJob
from exports.states import Status, WriteResult
from exports.worker import lease_renewer
from exports.worker.lease_renewer import HeldLease, LeaseRenewer
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault
from tests.support.queries import get_attempt_id, get_lease_expiry, is_lease_expired
from tests.support.roles import bind_role, run_as
from tests.support.transitions import expire_lease
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, lock_export_row, other_sessions, wait_until

if TYPE_CHECKING:
    from collections.abc import Iterator

    from tests.support.faults.wire_proxy import WireProxy
    from tests.support.worker import LocalWorker

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "proxied_worker"]),
    pytest.mark.usefixtures("short_intervals"),
]


class LeaseHolder:
    """A test wrapper around `LeaseRenewer`.

    Attributes:
        leases: The leases that were passed to the renewer.
        lost: The exports whose leases were lost.
    """

    def __init__(self, using: str = "worker") -> None:
        self.renewer = bind_role(using, LeaseRenewer())
        self.lost: list[ExportJob] = []
        self.leases: list[HeldLease] = []

    def hold(self, job: ExportJob) -> HeldLease:
        """Start renewing a claimed export's lease, and return the `HeldLease`."""
        assert job.attempt_id is not None
        lease = self.renewer.start_renewing(job.id, job.attempt_id, lambda: self.lost.append(job), time.monotonic())
        self.leases.append(lease)
        return lease


@pytest.fixture
def holder() -> Iterator[LeaseHolder]:
    """Yield a `LeaseHolder`, and stop renewing its leases after the test."""
    holder = LeaseHolder()
    yield holder
    for lease in holder.leases:
        lease.finish()


def wait_for_renewals(job: ExportJob, count: int) -> None:
    """Wait until the export's lease has been extended `count` times."""
    for _ in range(count):
        expires = get_lease_expiry(job)
        wait_until(lambda: get_lease_expiry(job) > expires)  # noqa: B023 - called within this iteration


@pytest.mark.parametrize("status", [Status.RUNNING, Status.DELIVERING])
def test_lease_is_renewed_while_the_attempt_is_active(
    status: Status, recipient: Recipient, holder: LeaseHolder
) -> None:
    job = ExportFactory.create(destination=recipient.destination, status=status)
    holder.hold(job)
    wait_for_renewals(job, 4)
    assert holder.lost == []


def test_worker_can_renew_its_expired_lease(recipient: Recipient, holder: LeaseHolder) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    expire_lease(job)
    holder.hold(job)
    wait_until(lambda: not is_lease_expired(job))
    assert holder.lost == []


def test_leases_are_renewed_while_an_unrelated_export_is_locked(recipient: Recipient, holder: LeaseHolder) -> None:
    held = ExportFactory.create(destination=recipient.destination, running=True)
    free = ExportFactory.create(destination=recipient.destination, running=True)
    with lock_export_row(held):
        holder.hold(held)
        holder.hold(free)
        wait_for_renewals(free, 4)
    wait_for_renewals(held, 1)  # The renewal is retried after its lock timeout.
    assert holder.lost == []


def test_losing_one_lease_does_not_stop_the_renewal_of_others(recipient: Recipient, holder: LeaseHolder) -> None:
    lost = ExportFactory.create(destination=recipient.destination, running=True)
    other = ExportFactory.create(destination=recipient.destination, running=True)
    ExportJob.objects.filter(id=lost.id).update(attempt_id=None, status="Queued")
    holder.hold(lost)
    holder.hold(other)
    wait_until(lambda: holder.lost == [lost])
    wait_for_renewals(other, 2)
    assert holder.lost == [lost]


def test_lease_renewer_survives_a_database_outage(proxy: WireProxy, proxied_worker: str, recipient: Recipient) -> None:
    holder = LeaseHolder(proxied_worker)
    job = ExportFactory.create(destination=recipient.destination, running=True)
    holder.hold(job)
    wait_for_renewals(job, 1)
    refused = proxy.accepted
    proxy.set_accept_mode(AcceptMode.RESET)
    proxy.cut()
    wait_until(lambda: proxy.accepted >= refused + 2)
    proxy.set_accept_mode(AcceptMode.OPEN)
    wait_for_renewals(job, 2)
    assert holder.lost == []
    holder.leases[0].finish()


def test_renewed_lease_starts_when_the_worker_sends_the_renewal(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    injected = proxy.inject("renew_lease", Fault.HOLD_REPLY)
    lease = HeldLease(job.id, get_attempt_id(job), lambda: None, time.monotonic())
    renewal = local_worker.call(lambda: run_as(proxied_worker, lease.renew), proxied_worker)
    injected.wait()
    applied_at = time.monotonic()  # The renewal is committed, and the proxy holds its response.
    injected.release()

    assert renewal.result(WAIT_TIMEOUT_SECONDS) is WriteResult.APPLIED
    assert lease.current_until < applied_at + get_settings().lease_seconds


def test_renew_now_returns_whether_the_lease_is_held(recipient: Recipient) -> None:
    own = ExportFactory.create(destination=recipient.destination, running=True)
    lost = ExportFactory.create(destination=recipient.destination, running=True)
    ExportJob.objects.filter(id=lost.id).update(attempt_id=None, status="Queued")
    renewer = bind_role("worker", LeaseRenewer())
    for job, owned in ((own, True), (lost, False)):
        lease = renewer.start_renewing(job.id, get_attempt_id(job), lambda: None, time.monotonic())
        assert run_as("worker", lease.renew_now) is owned
        lease.finish()


def test_immediate_lease_renewal_gives_up_after_repeated_failures(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(time, "sleep", lambda _seconds: None)
    job = ExportFactory.create(destination=recipient.destination, running=True)
    lease = HeldLease(job.id, get_attempt_id(job), lambda: None, time.monotonic())
    proxy.set_accept_mode(AcceptMode.RESET)
    assert run_as(proxied_worker, lease.renew_now) is False
    assert proxy.accepted == lease_renewer.MAX_ON_DEMAND_TRIES

    proxy.set_accept_mode(AcceptMode.OPEN)
    assert run_as(proxied_worker, lease.renew) is WriteResult.APPLIED


def test_finishing_a_lease_waits_for_a_renewal_in_progress(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient
) -> None:
    holder = LeaseHolder(proxied_worker)
    injected = proxy.inject("renew_lease", Fault.HOLD_REPLY)
    lease = holder.hold(ExportFactory.create(destination=recipient.destination, running=True))
    injected.wait()
    finishing = threading.Thread(target=lease.finish)
    finishing.start()
    finishing.join(0.2)  # Waiting on a thread lock cannot be observed, so give the thread time to return too early.
    assert not lease.is_finished
    injected.release()
    finishing.join()
    assert lease.is_finished


def test_idle_lease_renewer_closes_its_database_connection(recipient: Recipient, holder: LeaseHolder) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    lease = holder.hold(job)
    wait_for_renewals(job, 1)
    connections["worker"].close()
    connections["api"].close()
    lease.finish()
    wait_until(lambda: not any(role_name == "exports_worker" for _, role_name, _ in other_sessions()))


def test_consecutive_attempts_share_one_thread_for_lease_renewal(recipient: Recipient, holder: LeaseHolder) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    existing = set(threading.enumerate())

    for _ in range(50):
        holder.hold(job).finish()

    assert [thread.name for thread in set(threading.enumerate()) - existing] == ["lease-renewer"]
