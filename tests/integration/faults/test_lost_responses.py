"""The test matrix's row "Lost responses": whole attempts against a real partner, with the database's answers lost."""

from __future__ import annotations

import json
from itertools import product
from typing import TYPE_CHECKING

import pytest

from exports.database import lost_response
from exports.states import Status, WriteResult
from reconciliation import recovery
from reconciliation.managers import outcomes
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault
from tests.support.queries import get_evidence, get_transitions, reload
from tests.support.routing import run_as
from tests.support.transitions import expire_lease
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from exports.models import ExportJob
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "lossy"]),
    pytest.mark.usefixtures("audited"),
]

DELIVERED = ["Claimed", "DeliveryAuthorized", "Finished"]


@pytest.fixture(autouse=True)
def _short_rereads(monkeypatch: pytest.MonkeyPatch) -> None:
    """Give an unreachable database up as in production, only sooner."""
    monkeypatch.setattr(lost_response, "REREAD_SECONDS", 0.3)


def test_a_connection_lost_after_the_claim_committed_is_found_running_as_its_own_and_goes_on(
    proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("claim", Fault.CUT_REPLY)

    assert local_worker.run(job, lossy)

    injected.wait()
    # The worker reads the row again, finds the expected state with its own attempt, and continues.
    assert get_transitions(job) == DELIVERED
    assert reload(job).status == Status.COMPLETED
    assert reload(job).attempt_count == 1
    assert recipient.list_files() == [recipient.file_path(job).name]


def test_a_connection_lost_after_cutoff_2_committed_is_found_delivering_as_its_own_and_goes_on(
    proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("authorize_delivery", Fault.CUT_REPLY)

    assert local_worker.run(job, lossy)

    injected.wait()
    # The same again after cutoff 2: state and ownership agree, and the delivery goes on, once.
    assert proxy.sent("authorize_delivery") == 1
    assert get_transitions(job) == DELIVERED
    assert reload(job).status == Status.COMPLETED
    assert recipient.has_authorized_file(job)


def test_a_claim_lost_before_it_committed_with_a_failed_reread_is_delivered_again_and_runs_once(
    proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("claim", Fault.DROP_REQUEST, then=lambda: proxy.set_accept_mode(AcceptMode.CLOSED))

    # Lost before the claim commits, and the re-read fails: the message stays unsettled.
    assert not local_worker.run(job, lossy)
    injected.wait()
    assert local_worker.message.acknowledged == 0
    assert reload(job).status == Status.QUEUED

    # It is delivered again, and the next claim runs the job once.
    proxy.set_accept_mode(AcceptMode.OPEN)
    assert local_worker.run(job, lossy)
    assert get_transitions(job) == DELIVERED
    assert reload(job).attempt_count == 1
    assert recipient.list_files() == [recipient.file_path(job).name]


def test_a_claim_lost_after_it_committed_with_a_failed_reread_is_left_to_recovery(
    proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("claim", Fault.CUT_REPLY, then=lambda: proxy.set_accept_mode(AcceptMode.CLOSED))

    assert not local_worker.run(job, lossy)
    injected.wait()
    proxy.set_accept_mode(AcceptMode.OPEN)

    # The redelivered message finds the job Running and does nothing.
    assert local_worker.run(job, lossy)
    assert get_transitions(job) == ["Claimed"]
    assert recipient.list_files() == []

    # Recovery takes the attempt over when its lease expires.
    expire_lease(job)
    assert run_as("worker", recovery.recover)["requeued"] == 1
    assert reload(job).status == Status.QUEUED
    assert local_worker.run(job, lossy)
    assert reload(job).status == Status.COMPLETED
    assert recipient.list_files() == [recipient.file_path(job).name]


def test_an_attempt_that_recovery_resolved_before_the_reread_does_nothing_further(
    proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("authorize_delivery", Fault.CUT_REPLY, then=lambda: resolve_as_unknown(job))

    assert local_worker.run(job, lossy)

    injected.wait()
    # Recovery moved the attempt to OutcomeUnknown first: the worker sees its own id in the wrong state …
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    # … and does nothing further: no write to the row, no evidence of an upload, nothing at the partner.
    assert get_transitions(job) == ["Claimed", "DeliveryAuthorized", "ResolvedByRecovery"]
    assert get_evidence(job) == []
    assert recipient.list_files() == []


def resolve_as_unknown(job: ExportJob) -> None:
    """Let the lease lapse and a recovery run resolve the attempt, from whatever thread this is."""
    expire_lease(job)
    expired = reload(job).attempt_id
    assert expired is not None
    written = outcomes.db_manager("worker").resolve(
        job_id=job.id,
        expired_attempt_id=expired,
        resolution=Status.OUTCOME_UNKNOWN,
        evidence_summary="nothing was seen",
        recovery_run_id="recovery:test",
    )
    assert written is WriteResult.APPLIED


@pytest.mark.parametrize(
    "lost", [*product(["record_publishing", "finish_delivery"], [Fault.CUT_REPLY, Fault.DROP_REQUEST])]
)
def test_a_lost_answer_after_cutoff_2_is_asked_of_the_database_and_nothing_is_published_or_written_twice(
    lost: tuple[str, Fault], proxy: WireProxy, lossy: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject(*lost)

    local_worker.run(job, lossy)

    injected.wait()
    assert reload(job).status == Status.COMPLETED
    assert get_transitions(job) == DELIVERED
    assert [json.loads(each)["kind"] for each in get_evidence(job)] == ["about_to_publish", "published"]
    assert recipient.list_files() == [recipient.file_path(job).name]
    assert recipient.has_authorized_file(job)
