"""Tests for losing the database connection at each SQL statement of a cancellation.

The caller must get either the saved outcome or an "outcome unknown" result. The caller must never
get an outcome that was not saved (invariants I6, I9).
"""

from typing import TYPE_CHECKING

import pytest
from django.db import connections

from exports.actions.request_cancellation import Busy, BusyCause, Recorded, request_cancellation
from exports.models import CancellationRequest
from exports.states import CancellationOutcome, Status
from tests.support.cancellation import build_cancellation
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault, containing
from tests.support.faults.wire_proxy import statement as registered
from tests.support.queries import reload
from tests.support.roles import run_as

if TYPE_CHECKING:
    from collections.abc import Callable

    from exports.actions.request_cancellation import CancellationResult
    from exports.models import ExportJob
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_api"]),
    pytest.mark.usefixtures("check_invariants"),
]

STEPS: dict[str, Callable[[str], bool]] = {
    "lock timeout": containing("set_config('lock_timeout'"),
    "locking read": registered("lock_for_cancellation"),
    "lookup": containing('FROM "cancellation_requests" WHERE'),
    "update": registered("cancel_queued"),
    "insert": registered("record_cancellation"),
}
"""The SQL statements that a cancellation runs before it commits its transaction."""
LOSSES = (Fault.CUT_REPLY, Fault.DROP_REQUEST)
each_loss = pytest.mark.parametrize("loss", LOSSES, ids=[loss.name for loss in LOSSES])


def outcome_of(result: CancellationResult) -> str:
    assert isinstance(result, Recorded)
    return result.request.outcome


def assert_nothing_happened(job: ExportJob) -> None:
    assert CancellationRequest.objects.count() == 0
    assert (reload(job).status, reload(job).cancellation_request_id) == (Status.QUEUED, None)


@pytest.mark.soak_except("lock timeout-CUT_REPLY", "lookup-CUT_REPLY", "update-DROP_REQUEST", "insert-DROP_REQUEST")
@each_loss
@pytest.mark.parametrize("step", STEPS)
def test_cancellation_changes_nothing_if_it_is_interrupted_before_commit(
    step: str, loss: Fault, proxy: WireProxy, proxied_api: str, recipient: Recipient
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    request = build_cancellation(job)
    injected = proxy.inject(STEPS[step], loss)

    assert run_as(proxied_api, request_cancellation, request) == Busy(request.request_id, BusyCause.UNKNOWN)

    injected.wait()
    assert_nothing_happened(job)
    # The lost session holds no lock, so a retry succeeds.
    assert outcome_of(run_as(proxied_api, request_cancellation, request)) == CancellationOutcome.CANCELED_WHILE_QUEUED
    assert (reload(job).status, reload(job).cancellation_request_id) == (Status.CANCELED, request.request_id)


def test_cancellation_can_be_retried_after_a_dropped_commit(
    proxy: WireProxy, proxied_api: str, recipient: Recipient
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    request = build_cancellation(job)
    injected = proxy.inject(containing("COMMIT"), Fault.DROP_REQUEST)

    assert run_as(proxied_api, request_cancellation, request) == Busy(request.request_id, BusyCause.UNKNOWN)

    injected.wait()
    assert_nothing_happened(job)
    assert outcome_of(run_as(proxied_api, request_cancellation, request)) == CancellationOutcome.CANCELED_WHILE_QUEUED
    assert CancellationRequest.objects.count() == 1


@pytest.mark.parametrize(
    ("arrange", "outcome"),
    [
        (
            lambda recipient: ExportFactory.create(destination=recipient.destination),
            CancellationOutcome.CANCELED_WHILE_QUEUED,
        ),
        (
            lambda recipient: ExportFactory.create(destination=recipient.destination, running=True),
            CancellationOutcome.STOP_REQUESTED,
        ),
    ],
    ids=["queued", "running"],
)
def test_cancellation_returns_its_outcome_if_the_commit_response_is_lost(
    arrange: Callable[[Recipient], ExportJob],
    outcome: CancellationOutcome,
    proxy: WireProxy,
    proxied_api: str,
    recipient: Recipient,
) -> None:
    job = arrange(recipient)
    request = build_cancellation(job)
    injected = proxy.inject(containing("COMMIT"), Fault.CUT_REPLY)

    result = run_as(proxied_api, request_cancellation, request)

    injected.wait()
    assert outcome_of(result) == outcome
    assert outcome_of(run_as(proxied_api, request_cancellation, request)) == outcome
    assert CancellationRequest.objects.count() == 1


def test_database_outage_during_commit_leaves_cancellation_outcome_unknown(
    proxy: WireProxy, proxied_api: str, recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.database.lost_response.REREAD_TIMEOUT_SECONDS", 0.3)
    job = ExportFactory.create(destination=recipient.destination)
    request = build_cancellation(job)
    injected = proxy.inject(
        containing("COMMIT"), Fault.CUT_REPLY, then=lambda: proxy.set_accept_mode(AcceptMode.CLOSED)
    )

    assert run_as(proxied_api, request_cancellation, request) == Busy(request.request_id, BusyCause.UNKNOWN)

    injected.wait()
    proxy.set_accept_mode(AcceptMode.OPEN)
    connections[proxied_api].close()
    assert outcome_of(run_as(proxied_api, request_cancellation, request)) == CancellationOutcome.CANCELED_WHILE_QUEUED
    assert CancellationRequest.objects.count() == 1
