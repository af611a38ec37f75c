"""Tests in which a database request or response is lost during an export.

Each test runs a complete export attempt against a real SFTP server.
"""

import json
import uuid
from functools import partial
from itertools import product
from typing import TYPE_CHECKING

import pytest

from exports.database import lost_response
from exports.states import Authorization, Status, WriteResult
from reconciliation import recovery
from reconciliation.managers import outcomes
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import AcceptMode
from tests.support.faults.wire_proxy import Fault
from tests.support.queries import get_evidence, get_transitions, reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.sftp.scripted import ScriptedServer
from tests.support.transitions import expire_lease
from tests.support.worker import LocalWorker, armed

if TYPE_CHECKING:
    from collections.abc import Callable

    from exports.models import ExportJob
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_worker"]),
    pytest.mark.usefixtures("check_invariants"),
]

DELIVERED = ["Claimed", "DeliveryAuthorized", "Finished"]


@pytest.fixture
def short_rereads(monkeypatch: pytest.MonkeyPatch) -> None:
    """Shorten the timeout of a reread that is meant to fail. On a busy machine, one that must succeed needs longer."""
    monkeypatch.setattr(lost_response, "REREAD_TIMEOUT_SECONDS", 0.3)


def test_worker_continues_after_losing_the_response_to_its_claim(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    ExportFactory.create(id=uuid.UUID(int=1), canceled=True)  # A re-read of the wrong row would find this one.
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("claim", Fault.CUT_REPLY)

    assert local_worker.run(job, proxied_worker)

    injected.wait()
    # The claim did commit, so losing its response costs no second attempt.
    assert get_transitions(job) == DELIVERED
    assert reload(job).status == Status.COMPLETED
    assert reload(job).attempt_count == 1
    assert recipient.list_files() == [recipient.file_path(job).name]


def test_worker_delivers_despite_a_lost_authorization_response(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("authorize_delivery", Fault.CUT_REPLY)

    assert local_worker.run(job, proxied_worker)

    injected.wait()
    # The reread confirms the status and the owner, so the statement is not repeated.
    assert proxy.sent("authorize_delivery") == 1
    assert get_transitions(job) == DELIVERED
    assert reload(job).status == Status.COMPLETED
    assert recipient.has_authorized_file(job)


def test_replacement_is_delivered_despite_a_lost_authorization_request(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    ExportFactory.create(completed=True)  # Only the delivery of its own original makes a replacement needless.
    job = ExportFactory.create(destination=recipient.destination, replacement=True)
    injected = proxy.inject("authorize_delivery", Fault.DROP_REQUEST)

    local_worker.run(job, proxied_worker)

    injected.wait()
    assert reload(job).status == Status.COMPLETED
    assert recipient.has_authorized_file(job)


def claim_elsewhere(job: ExportJob) -> None:
    transitions.claim(job, job.destination)


def test_worker_uploads_nothing_under_the_authorization_of_another_attempt(
    proxy: WireProxy, proxied_worker: str, server: ScriptedServer, local_worker: LocalWorker
) -> None:
    def authorize_another_attempt() -> None:
        expire_lease(job)
        recover()
        claim_elsewhere(job)
        assert transitions.authorize(reload(job), job.destination) is Authorization.AUTHORIZED

    job = server.add_export(file_name="c{key}.csv")
    injected = proxy.inject("authorize_delivery", Fault.DROP_REQUEST, then=authorize_another_attempt)

    local_worker.run(job, proxied_worker)

    injected.wait()
    assert "open" in server.requests, "The worker has prepared its upload."
    assert "write" not in server.requests
    assert (reload(job).status, get_evidence(job)) == (Status.DELIVERING, [])


def stop_by_recovery(job: ExportJob) -> None:
    transitions.cancel(job)
    expire_lease(job)
    recover()


@pytest.mark.parametrize(
    ("fault", "change", "status"),
    [(Fault.DROP_REQUEST, claim_elsewhere, Status.RUNNING), (Fault.CUT_REPLY, stop_by_recovery, Status.STOPPED)],
)
def test_worker_leaves_the_partner_alone_if_it_has_lost_the_export_during_its_claim(
    *,
    fault: Fault,
    change: Callable[[ExportJob], None],
    status: Status,
    proxy: WireProxy,
    proxied_worker: str,
    server: ScriptedServer,
    local_worker: LocalWorker,
) -> None:
    job = server.add_export(file_name="c{key}.csv")
    injected = proxy.inject("claim", fault, then=lambda: change(job))

    assert local_worker.run(job, proxied_worker)

    injected.wait()
    assert server.requests == []
    assert reload(job).status == status


def test_message_is_not_acknowledged_if_the_claim_request_is_lost(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("claim", Fault.DROP_REQUEST)

    assert not local_worker.run(job, proxied_worker)

    injected.wait()
    assert reload(job).status == Status.QUEUED


@pytest.mark.usefixtures("short_rereads")
def test_export_runs_once_if_the_first_claim_request_is_lost(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("claim", Fault.DROP_REQUEST, then=lambda: proxy.set_accept_mode(AcceptMode.CLOSED))

    # The claim is dropped and the reread fails, so the message is not acknowledged.
    assert not local_worker.run(job, proxied_worker)
    injected.wait()
    assert local_worker.message.acknowledged == 0
    assert reload(job).status == Status.QUEUED

    # The redelivered message runs the export once.
    proxy.set_accept_mode(AcceptMode.OPEN)
    assert local_worker.run(job, proxied_worker)
    assert get_transitions(job) == DELIVERED
    assert reload(job).attempt_count == 1
    assert recipient.list_files() == [recipient.file_path(job).name]


@pytest.mark.usefixtures("short_rereads")
def test_export_is_requeued_if_the_claim_response_is_lost_and_the_reread_fails(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("claim", Fault.CUT_REPLY, then=lambda: proxy.set_accept_mode(AcceptMode.CLOSED))

    assert not local_worker.run(job, proxied_worker)
    injected.wait()
    proxy.set_accept_mode(AcceptMode.OPEN)

    # The redelivered message finds the job Running and does nothing.
    assert local_worker.run(job, proxied_worker)
    assert get_transitions(job) == ["Claimed"]
    assert recipient.list_files() == []

    # Nobody works on the export now, so only recovery can queue it again.
    expire_lease(job)
    assert run_as("worker", recovery.recover)["requeued"] == 1
    assert reload(job).status == Status.QUEUED
    assert local_worker.run(job, proxied_worker)
    assert reload(job).status == Status.COMPLETED
    assert recipient.list_files() == [recipient.file_path(job).name]


def test_worker_uploads_nothing_after_the_outcome_becomes_unknown(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("authorize_delivery", Fault.CUT_REPLY, then=lambda: resolve_as_unknown(job))

    assert local_worker.run(job, proxied_worker)

    injected.wait()
    # The worker finds its own attempt ID with an unexpected status, so it neither writes nor uploads.
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert get_transitions(job) == ["Claimed", "DeliveryAuthorized", "ResolvedByRecovery"]
    assert get_evidence(job) == []
    assert recipient.list_files() == []


def resolve_as_unknown(job: ExportJob) -> None:
    """Expire the export's lease, and set its status to `OutcomeUnknown`, as recovery would."""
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
def test_export_is_delivered_once_despite_a_lost_database_write(
    lost: tuple[str, Fault], proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject(*lost)

    local_worker.run(job, proxied_worker)

    injected.wait()
    assert reload(job).status == Status.COMPLETED
    assert get_transitions(job) == DELIVERED
    assert [json.loads(each)["kind"] for each in get_evidence(job)] == ["about_to_publish", "published"]
    assert recipient.list_files() == [recipient.file_path(job).name]
    assert recipient.has_authorized_file(job)


def test_lease_is_returned_despite_a_lost_request(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("return_lease", Fault.DROP_REQUEST)

    with armed("build.after", lambda: delete(recipient.tenant, "000000")):
        local_worker.run(job, proxied_worker)

    injected.wait()
    recover()
    assert reload(job).status == Status.QUEUED


def test_evidence_of_an_earlier_attempt_is_not_taken_for_a_lost_record(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("append_evidence", Fault.DROP_REQUEST, nth=2)

    for external_id in ("000000", "000001"):
        with armed("build.after", partial(delete, recipient.tenant, external_id)):
            local_worker.run(job, proxied_worker)
        recover()

    injected.wait()
    assert [json.loads(each)["text"] for each in get_evidence(job)] == [
        "A contact was deleted after the file was built."
    ] * 2
