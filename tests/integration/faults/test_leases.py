"""Leases of attempts that take long, of paused workers, and of those whose renewals get no answer.

An attempt that takes long is one that stands at a named point while leases pass. A paused worker is one that does not
renew: that is all anybody else can see of a pause.
"""

from __future__ import annotations

import threading
import time
import uuid
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest

from exports import failpoints
from exports.files.spool import ExportFile
from exports.states import Status
from exports.worker.lease_renewer import HeldLease, LeaseRenewer
from tests.support import transitions
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.wire_proxy import Fault
from tests.support.queries import get_transitions, is_lease_expired, reload
from tests.support.recovery import recover
from tests.support.routing import bind_role, run_as
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from collections.abc import Callable

    from tests.support.faults.wire_proxy import WireProxy

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "lossy"]),
    pytest.mark.usefixtures("short_leases", "audited"),
]

DELIVERED = ["Claimed", "DeliveryAuthorized", "Finished"]


@pytest.fixture
def paused(short_leases: None, settings: Any) -> None:  # noqa: ARG001 - changes what that has set
    """Set leases that lapse before the renewer's first renewal, as those of a paused worker do."""
    settings.EXPORTS = replace(settings.EXPORTS, lease_seconds=0.2, renew_seconds=60.0)


@pytest.mark.parametrize("point", ["build.after", "delivery.after_close"])
def test_an_attempt_that_outlasts_its_first_lease_keeps_renewing_and_delivers_once(
    point: str, proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at(point) as stand:
        running = local_worker.start(job, lossy)
        stand.wait()
        renewals = proxy.sent("renew_lease")
        wait_until(lambda: proxy.sent("renew_lease") >= renewals + 4)  # more than a whole lease
        assert not any(vars(recover()).values())
        stand.resume()
        assert running.result()

    assert (reload(job).status, get_transitions(job)) == (Status.COMPLETED, DELIVERED)
    assert recipient.list_files() == [recipient.file_path(job).name]


@pytest.mark.usefixtures("paused")
def test_a_worker_paused_past_its_lease_is_refused_at_cutoff_2_renews_and_delivers(
    proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.after") as building:
        running = local_worker.start(job, lossy)
        building.wait()
        wait_until(lambda: is_lease_expired(job))
        building.resume()
        running.result()

    # Refused once, renewed once because no takeover had committed, and then let through.
    assert proxy.sent("authorize_delivery") == 2
    assert proxy.sent("renew_lease") == 1
    assert get_transitions(job) == DELIVERED
    assert recipient.has_authorized_file(job)


@pytest.mark.usefixtures("paused")
def test_a_worker_whose_attempt_was_taken_over_before_its_renewal_stops(
    proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    taken: list[int] = []
    injected = proxy.inject("authorize_delivery", Fault.HOLD_REPLY, then=lambda: taken.append(recover().requeued))
    with paused_at("build.after") as building:
        running = local_worker.start(job, lossy)
        building.wait()
        wait_until(lambda: is_lease_expired(job))
        building.resume()
        injected.wait()
        injected.release()
        running.result()

    # A takeover committed between the refusal and the renewal: the renewal changes nothing, and it stops.
    assert taken == [1]
    assert proxy.sent("renew_lease") == 1
    assert proxy.sent("authorize_delivery") == 1
    assert get_transitions(job) == ["Claimed", "RequeuedByRecovery"]
    assert reload(job).status == Status.QUEUED
    assert recipient.list_files() == []


@pytest.mark.usefixtures("paused")
def test_an_attempt_taken_over_by_another_worker_cannot_end_that_ones_delivery(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.after") as stand:
        first = local_worker.start(job)
        stand.wait()
        wait_until(lambda: is_lease_expired(job))
        recover()
        stand.resume()
        local_worker.start(job).result()
        first.result()

    assert get_transitions(job) == ["Claimed", "RequeuedByRecovery", *DELIVERED]
    assert reload(job).attempt_count == 2
    assert recipient.list_files() == [recipient.file_path(job).name]


@pytest.mark.parametrize("fault", [Fault.CUT_REPLY, Fault.DROP_REQUEST])
def test_a_renewal_that_throws_does_not_stop_a_healthy_build(
    fault: Fault, proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("renew_lease", fault)
    with paused_at("build.before") as building:
        running = local_worker.start(job, lossy)
        injected.wait()
        wait_until(lambda: proxy.sent("renew_lease") >= 2)  # it was tried again
        building.resume()
        assert running.result()

    assert reload(job).status == Status.COMPLETED
    assert reload(job).attempt_count == 1


@pytest.mark.usefixtures("short_timeouts")
def test_a_renewal_whose_answer_is_swallowed_is_given_up_in_time_and_made_on_another_connection(
    proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("renew_lease", Fault.BLACK_HOLE)
    with paused_at("build.before") as building:
        running = local_worker.start(job, lossy)
        injected.wait()
        wait_until(lambda: proxy.sent("renew_lease") >= 3)
        assert not is_lease_expired(job)
        building.resume()
        running.result()

    assert get_transitions(job) == DELIVERED


def test_a_renewal_on_demand_waits_for_the_scheduled_one_under_way(
    proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    injected = proxy.inject("renew_lease", Fault.HOLD_REPLY)
    lease = bind_role(lossy, LeaseRenewer()).hold(job.id, attempt_of(job), lambda: None, time.monotonic())
    injected.wait()  # the scheduled one is under way

    on_demand = local_worker.call(lambda: run_as("worker", lease.renew_now))
    assert lease._one_at_a_time.locked()
    assert not on_demand.done()
    injected.release()

    assert on_demand.result() is True
    lease.finish()


def test_a_renewal_under_way_at_the_terminal_write_that_finds_no_row_is_no_loss(
    proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker, caplog: pytest.LogCaptureFixture
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("finish_delivery", Fault.HOLD_REPLY)  # committed; its answer takes longer than a renewal
    running = local_worker.start(job, lossy)
    injected.wait()
    (lease,) = local_worker.worker(lossy).renewer._leases
    wait_until(lambda: lease.is_finished)  # the renewer has seen that its renewal changed no row
    injected.release()

    assert running.result()
    assert reload(job).status == Status.COMPLETED
    assert "lease_lost" not in caplog.text


@pytest.mark.parametrize("end", ["finished", "stopped"])
def test_renewals_are_finished_right_after_the_terminal_write_before_anything_is_tidied_up(
    end: str, recipient: Recipient, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    order: list[str] = []
    if end == "stopped":
        failpoints.arm("authorize.before", lambda: transitions.cancel(job))
    failpoints.arm(f"{end}.after", lambda: order.append("written"))
    monkeypatch.setattr(HeldLease, "finish", noting(order, "renewals finished", HeldLease.finish))
    monkeypatch.setattr(ExportFile, "delete", noting(order, "file deleted", ExportFile.delete))

    try:
        local_worker.run(job)
    finally:
        failpoints.disarm()

    assert order[:3] == ["written", "renewals finished", "file deleted"]


def noting(order: list[str], what: str, method: Callable[..., Any]) -> Callable[..., Any]:
    """Note each call, then do what it does."""

    def noted(*args: Any) -> Any:
        order.append(what)
        return method(*args)

    return noted


def test_a_lease_that_was_finished_is_never_renewed_nor_reported_lost(recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    lost = threading.Event()
    lease = bind_role("worker", LeaseRenewer()).hold(job.id, uuid.uuid4(), lost.set, time.monotonic())
    lease.finish()

    assert run_as("worker", lease.renew) is None
    assert not lost.is_set()


def test_a_renewal_that_changes_no_row_reports_the_loss_once(recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    losses: list[Any] = []
    lease = bind_role("worker", LeaseRenewer()).hold(
        job.id, uuid.uuid4(), lambda: losses.append(None), time.monotonic() - 60
    )

    wait_until(lambda: lease.is_finished)

    assert len(losses) == 1


def attempt_of(job: Any) -> uuid.UUID:
    attempt_id = reload(job).attempt_id
    assert attempt_id is not None
    return attempt_id
