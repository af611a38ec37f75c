"""What a worker does if the database gives no answer to its intent to publish."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from exports.delivery.proof_rules import Conclusion
from exports.models import ExportAttemptEvent, Tenant
from exports.states import FailureReason, Status
from reconciliation.actions import evaluate_for_user
from tests.support.console.pages import sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ContactFactory, ExportFactory, Recipient
from tests.support.faults.wire_proxy import Fault, WireProxy
from tests.support.queries import get_evidence, reload
from tests.support.recovery import recover
from tests.support.sftp.troubles import run_troubled_server
from tests.support.transitions import expire_lease
from tests.support.worker import LocalWorker, armed

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_worker"]),
    pytest.mark.usefixtures("check_invariants"),
]


def test_short_drain_time_does_not_limit_the_retries_of_a_running_worker(
    recipient: Recipient, local_worker: LocalWorker, proxy: WireProxy, proxied_worker: str, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, drain_seconds=0.001)
    job = ExportFactory.create(destination=recipient.destination)
    lost = proxy.inject("record_publishing", Fault.DROP_REQUEST)

    local_worker.run(job, proxied_worker)

    lost.wait()
    assert recipient.file_path(job).exists()


def test_unknown_result_is_not_reported_as_a_takeover(
    recipient: Recipient, local_worker: LocalWorker, proxy: WireProxy, proxied_worker: str, settings: Any
) -> None:
    def end_drain() -> None:
        settings.EXPORTS = replace(settings.EXPORTS, drain_seconds=0.001)
        local_worker.worker(proxied_worker).drain.begin()

    job = ExportFactory.create(destination=recipient.destination)
    proxy.inject("record_publishing", Fault.DROP_REQUEST)

    with armed("authorize.after", end_drain):
        local_worker.run(job, proxied_worker)

    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, FailureReason.NOT_DELIVERED)
    assert recipient.list_files() == []
    page = text_of(sign_in_as("Export viewers", job.tenant).get(f"/admin/exports/exportjob/{job.id}/change/"))
    assert "Our database did not confirm that the file may be delivered" in page
    assert "was given up" not in page


@pytest.mark.parametrize(
    ("fault", "is_taken_over"), [(Fault.DROP_REQUEST, False), (Fault.CUT_REPLY, False), (Fault.DROP_REQUEST, True)]
)
def test_repeated_rename_needs_an_intent_of_its_own(
    fault: Fault,
    *,
    is_taken_over: bool,
    tenant: Tenant,
    local_worker: LocalWorker,
    proxy: WireProxy,
    proxied_worker: str,
    tmp_path: Path,
) -> None:
    def unlock() -> None:
        server.refuses_renames = False
        if is_taken_over:
            expire_lease(job)
            recover()

    ContactFactory.create(tenant=tenant)
    with run_troubled_server(tmp_path) as server:
        server.refuses_renames = True
        job = ExportFactory.create(destination=server.add_partner(tenant, "Print shop"))
        lost = proxy.inject("record_publishing", fault, nth=2, then=unlock)

        local_worker.run(job, proxied_worker)

    lost.wait()
    intents = sum("about_to_publish" in record for record in get_evidence(job))
    assert (intents, len(server.list_received())) == ((1, 0) if is_taken_over else (2, 1))


@pytest.mark.soak_except(
    "request-record_publishing-1",
    "request-append_evidence-1",
    "response-record_publishing-2",
    "late_commit-append_evidence-2",
)
@pytest.mark.parametrize("nth", [1, 2])
@pytest.mark.parametrize("statement", ["record_publishing", "append_evidence"])
@pytest.mark.parametrize("loss", ["request", "response", "late_commit"])
def test_crash_after_any_rename_would_leave_no_false_proof(
    *,
    loss: str,
    statement: str,
    nth: int,
    tenant: Tenant,
    local_worker: LocalWorker,
    proxy: WireProxy,
    proxied_worker: str,
    tmp_path: Path,
) -> None:
    """The first rename is refused. What is stored just after a rename is all that a crash would leave."""
    conclusions: list[Conclusion | None] = []

    def judge() -> None:
        server.refuses_renames = False
        verdict = evaluate_for_user(reload(job))
        conclusions.append(verdict.conclusion if verdict else None)

    def copy_if_late() -> None:
        if loss == "late_commit":  # Both the write and its repetition are stored.
            ExportAttemptEvent.objects.append_evidence(
                job_id=job.id, attempt_id=reload(job).get_attempt_id(), observed_by="late", detail=get_evidence(job)[-1]
            )

    ContactFactory.create(tenant=tenant)
    with run_troubled_server(tmp_path) as server, armed("delivery.after_publish", judge):
        server.refuses_renames = True
        job = ExportFactory.create(destination=server.add_partner(tenant, "Print shop"))
        fault = Fault.DROP_REQUEST if loss == "request" else Fault.CUT_REPLY
        lost = proxy.inject(statement, fault, nth=nth, then=copy_if_late)

        local_worker.run(job, proxied_worker)

    lost.wait()
    assert conclusions == [Conclusion.OUTCOME_UNKNOWN] * 2
    assert (reload(job).status, len(server.list_received())) == (Status.COMPLETED, 1)
