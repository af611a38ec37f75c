"""The lease renewer: one thread renews every attempt of its process, and no attempt's trouble is another's."""

from __future__ import annotations

import threading
import time
from statistics import median
from typing import TYPE_CHECKING

import pytest
from django.db import connections

from exports.conf import get_settings
from exports.models import ExportJob
from exports.states import Status, WriteResult
from exports.worker import lease_renewer as keeping
from exports.worker.lease_renewer import HeldLease, LeaseRenewer
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault
from tests.support.queries import get_lease_expiry, is_lease_expired
from tests.support.routing import bind_role, run_as
from tests.support.transitions import expire_lease
from tests.support.waiting import lock_export_row, other_sessions, wait_until

if TYPE_CHECKING:
    from collections.abc import Iterator

    from tests.support.faults.wire_proxy import WireProxy

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "lossy"]),
    pytest.mark.usefixtures("short_leases"),
]


class Keeping:
    """A renewer, and the leases a test let it hold."""

    def __init__(self, using: str = "worker") -> None:
        self.renewer = bind_role(using, LeaseRenewer())
        self.lost: list[ExportJob] = []
        self.leases: list[HeldLease] = []

    def hold(self, job: ExportJob) -> HeldLease:
        """Keep a claimed job's lease."""
        assert job.attempt_id is not None
        lease = self.renewer.hold(job.id, job.attempt_id, lambda: self.lost.append(job), time.monotonic())
        self.leases.append(lease)
        return lease


@pytest.fixture
def kept() -> Iterator[Keeping]:
    """Keep leases until the test ends."""
    keeping_some = Keeping()
    yield keeping_some
    for lease in keeping_some.leases:
        lease.finish()


def renewals(job: ExportJob, count: int) -> None:
    """Wait until the lease was extended so many times."""
    for _ in range(count):
        expires = get_lease_expiry(job)
        wait_until(lambda: get_lease_expiry(job) > expires)  # noqa: B023 - used up within the turn


@pytest.mark.parametrize("status", [Status.RUNNING, Status.DELIVERING])
def test_a_lease_is_renewed_from_the_claim_through_the_delivery(
    status: Status, recipient: Recipient, kept: Keeping
) -> None:
    job = ExportFactory.create(
        destination=recipient.destination, status=status, lease_seconds=get_settings().lease_seconds
    )
    kept.hold(job)
    renewals(job, 4)
    assert not is_lease_expired(job)
    assert kept.lost == []


def test_a_lease_that_lapsed_without_a_takeover_is_renewed(recipient: Recipient, kept: Keeping) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    expire_lease(job)
    kept.hold(job)
    wait_until(lambda: not is_lease_expired(job))
    assert kept.lost == []


def test_a_row_that_somebody_holds_delays_no_other_lease(recipient: Recipient, kept: Keeping) -> None:
    held, free = (
        ExportFactory.create(
            destination=recipient.destination, running=True, lease_seconds=get_settings().lease_seconds
        ),
        ExportFactory.create(
            destination=recipient.destination, running=True, lease_seconds=get_settings().lease_seconds
        ),
    )
    with lock_export_row(held):
        kept.hold(held)
        kept.hold(free)
        renewals(free, 4)
        assert not is_lease_expired(free)
    renewals(held, 1)  # a wait that was given up is tried again
    assert kept.lost == []


def test_a_lost_attempt_stops_alone(recipient: Recipient, kept: Keeping) -> None:
    lost, other = (
        ExportFactory.create(
            destination=recipient.destination, running=True, lease_seconds=get_settings().lease_seconds
        ),
        ExportFactory.create(
            destination=recipient.destination, running=True, lease_seconds=get_settings().lease_seconds
        ),
    )
    ExportJob.objects.filter(id=lost.id).update(attempt_id=None, status="Queued")
    kept.hold(lost)
    kept.hold(other)
    wait_until(lambda: kept.lost == [lost])
    renewals(other, 2)
    assert kept.lost == [lost]


def test_an_outage_of_the_database_is_outlived(proxy: WireProxy, lossy: str, recipient: Recipient) -> None:
    kept = Keeping(lossy)
    job = ExportFactory.create(
        destination=recipient.destination, running=True, lease_seconds=get_settings().lease_seconds
    )
    kept.hold(job)
    renewals(job, 1)
    refused = proxy.accepted
    proxy.set_accept_mode(AcceptMode.RESET)
    proxy.cut()
    wait_until(lambda: proxy.accepted >= refused + 2)
    proxy.set_accept_mode(AcceptMode.OPEN)
    renewals(job, 2)
    assert kept.lost == []
    kept.leases[0].finish()


def test_the_own_deadline_is_counted_from_before_the_renewal_was_sent(
    proxy: WireProxy, lossy: str, recipient: Recipient
) -> None:
    kept = Keeping(lossy)
    job = ExportFactory.create(
        destination=recipient.destination, running=True, lease_seconds=get_settings().lease_seconds
    )
    injected = proxy.inject("renew_lease", Fault.HOLD_REPLY)
    lease = kept.hold(job)
    injected.wait()
    answered_at = time.monotonic()  # the database has renewed; the answer is still on its way
    expires_at = get_lease_expiry(job)
    injected.release()
    wait_until(lambda: lease.due_at > answered_at)

    assert lease.current_until < answered_at + get_settings().lease_seconds
    assert get_lease_expiry(job) >= expires_at
    lease.finish()


def test_a_renewal_on_demand_answers_whether_the_attempt_still_owns_its_job(recipient: Recipient) -> None:
    own, lost = (
        ExportFactory.create(destination=recipient.destination, running=True),
        ExportFactory.create(destination=recipient.destination, running=True),
    )
    ExportJob.objects.filter(id=lost.id).update(attempt_id=None, status="Queued")
    renewer = bind_role("worker", LeaseRenewer())
    for job, owned in ((own, True), (lost, False)):
        lease = renewer.hold(job.id, job.attempt_id, lambda: None, time.monotonic())  # type: ignore[arg-type] # claimed
        assert run_as("worker", lease.renew_now) is owned
        lease.finish()


def test_a_renewal_on_demand_tries_a_few_times_and_gives_up(
    proxy: WireProxy, lossy: str, recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(time, "sleep", lambda _seconds: None)
    job = ExportFactory.create(destination=recipient.destination, running=True)
    lease = HeldLease(job.id, job.attempt_id, lambda: None, time.monotonic())  # type: ignore[arg-type] # claimed
    proxy.set_accept_mode(AcceptMode.RESET)
    assert run_as(lossy, lease.renew_now) is False
    assert proxy.accepted == keeping.MAX_ON_DEMAND_TRIES

    proxy.set_accept_mode(AcceptMode.OPEN)
    assert run_as(lossy, lease.renew) is WriteResult.APPLIED


def test_finishing_waits_for_the_renewal_under_way(proxy: WireProxy, lossy: str, recipient: Recipient) -> None:
    kept = Keeping(lossy)
    injected = proxy.inject("renew_lease", Fault.HOLD_REPLY)
    lease = kept.hold(ExportFactory.create(destination=recipient.destination, running=True))
    injected.wait()
    finishing = threading.Thread(target=lease.finish)
    finishing.start()
    assert not lease.is_finished
    injected.release()
    finishing.join()
    assert lease.is_finished


def test_without_leases_no_session_is_kept(recipient: Recipient, kept: Keeping) -> None:
    job = ExportFactory.create(
        destination=recipient.destination, running=True, lease_seconds=get_settings().lease_seconds
    )
    lease = kept.hold(job)
    renewals(job, 1)
    connections["worker"].close()
    connections["api"].close()
    lease.finish()
    wait_until(lambda: not any(login == "exports_worker" for _, login, _ in other_sessions()))


def test_a_short_attempt_pays_next_to_nothing_for_being_kept(recipient: Recipient, kept: Keeping) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    seconds = []
    for _ in range(50):
        began = time.perf_counter()
        kept.hold(job).finish()
        seconds.append(time.perf_counter() - began)
    assert median(seconds) < 0.005
