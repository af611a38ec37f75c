"""A cancellation request whose answer is lost on the wire, at each statement of its transaction.

The proxy loses a reply after the server's CommandComplete, or a request before it arrives. Whoever clicked is told
what is recorded, or that nobody knows; never an outcome without its record (I6, I9).
"""

from __future__ import annotations

import uuid
from typing import TYPE_CHECKING

import pytest
from django.db import connections

from exports.actions.request_cancellation import Busy, BusyCause, CancellationInput, Recorded, request_cancellation
from exports.models import CancellationRequest
from exports.states import CancellationOutcome, Status
from tests.support.constants import ACTOR
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault, containing
from tests.support.faults.wire_proxy import statement as registered
from tests.support.queries import reload
from tests.support.routing import run_as

if TYPE_CHECKING:
    from collections.abc import Callable

    from exports.actions.request_cancellation import CancellationResult
    from exports.models import ExportJob
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "lossy_api"]),
    pytest.mark.usefixtures("audited"),
]

STEPS: dict[str, Callable[[str], bool]] = {
    "lock timeout": containing("set_config('lock_timeout'"),
    "locking read": registered("lock_for_cancellation"),
    "lookup": containing("FROM cancellation_requests WHERE tenant_id"),
    "update": registered("cancel_queued"),
    "insert": registered("record_cancellation"),
}
"""The statements before the commit: without it, none of them has happened."""
LOSSES = (Fault.CUT_REPLY, Fault.DROP_REQUEST)
each_loss = pytest.mark.parametrize("loss", LOSSES, ids=[loss.name for loss in LOSSES])


def a_click(job: ExportJob) -> CancellationInput:
    return CancellationInput(tenant_id=job.tenant_id, job_id=job.id, request_id=uuid.uuid4(), requested_by=ACTOR)


def outcome_of(answer: CancellationResult) -> str:
    assert isinstance(answer, Recorded)
    return answer.request.outcome


def assert_nothing_happened(job: ExportJob) -> None:
    assert CancellationRequest.objects.count() == 0
    assert (reload(job).status, reload(job).cancellation_request_id) == (Status.QUEUED, None)


@each_loss
@pytest.mark.parametrize("step", STEPS)
def test_a_click_lost_before_its_commit_is_not_known_and_has_done_nothing(
    step: str, loss: Fault, proxy: WireProxy, lossy_api: str, recipient: Recipient
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    click = a_click(job)
    injected = proxy.inject(STEPS[step], loss)

    assert run_as(lossy_api, request_cancellation, click) == Busy(click.request_id, BusyCause.UNKNOWN)

    injected.wait()
    assert_nothing_happened(job)
    # It holds nothing either: the same click goes through, and nobody waits for the lost session.
    assert outcome_of(run_as(lossy_api, request_cancellation, click)) == CancellationOutcome.CANCELED_WHILE_QUEUED
    assert (reload(job).status, reload(job).cancellation_request_id) == (Status.CANCELED, click.request_id)


def test_a_click_whose_commit_never_arrived_is_not_known_and_counts_when_it_is_sent_again(
    proxy: WireProxy, lossy_api: str, recipient: Recipient
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    click = a_click(job)
    injected = proxy.inject(containing("COMMIT"), Fault.DROP_REQUEST)

    assert run_as(lossy_api, request_cancellation, click) == Busy(click.request_id, BusyCause.UNKNOWN)

    injected.wait()
    assert_nothing_happened(job)
    assert outcome_of(run_as(lossy_api, request_cancellation, click)) == CancellationOutcome.CANCELED_WHILE_QUEUED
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
def test_a_click_whose_committed_answer_was_lost_is_told_what_was_recorded(
    arrange: Callable[[Recipient], ExportJob],
    outcome: CancellationOutcome,
    proxy: WireProxy,
    lossy_api: str,
    recipient: Recipient,
) -> None:
    job = arrange(recipient)
    click = a_click(job)
    injected = proxy.inject(containing("COMMIT"), Fault.CUT_REPLY)

    answer = run_as(lossy_api, request_cancellation, click)

    injected.wait()
    assert outcome_of(answer) == outcome
    assert outcome_of(run_as(lossy_api, request_cancellation, click)) == outcome
    assert CancellationRequest.objects.count() == 1


def test_a_committed_click_is_not_known_while_the_database_is_away_and_told_when_it_is_back(
    proxy: WireProxy, lossy_api: str, recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.database.lost_response.REREAD_SECONDS", 0.3)
    job = ExportFactory.create(destination=recipient.destination)
    click = a_click(job)
    injected = proxy.inject(
        containing("COMMIT"), Fault.CUT_REPLY, then=lambda: proxy.set_accept_mode(AcceptMode.CLOSED)
    )

    assert run_as(lossy_api, request_cancellation, click) == Busy(click.request_id, BusyCause.UNKNOWN)

    injected.wait()
    proxy.set_accept_mode(AcceptMode.OPEN)
    connections[lossy_api].close()
    assert outcome_of(run_as(lossy_api, request_cancellation, click)) == CancellationOutcome.CANCELED_WHILE_QUEUED
    assert CancellationRequest.objects.count() == 1
