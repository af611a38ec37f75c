"""Exports brought where a test needs them, by the statements and roles that bring them there."""

from __future__ import annotations

import hashlib
import uuid
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from exports.actions.request_cancellation import Click, Recorded, request_cancellation
from exports.contracts.contract import Contract
from exports.delivery.verdicts.evidence import Evidence, Found, Reply, StatResult, encode
from exports.models import DestinationContract, ExportAttemptEvent, ExportJob
from exports.states import Authorization, Claim, FailureReason, Status, Written
from tests.support.people import an_export
from tests.support.routing import run_as
from tests.support.stages import NOBODYS_KEY, about_to_publish, published

if TYPE_CHECKING:
    from exports.models import CancellationRequest, Destination

CONTENT = b"external_id\r\n1\r\n"
SHA256 = hashlib.sha256(CONTENT)
WORKER = "worker-1"


@dataclass
class Attempted:
    """One export and its current attempt."""

    job: ExportJob
    attempt_id: uuid.UUID

    @property
    def name(self) -> str:
        return f"contacts-{self.job.delivery_key}.csv"

    def write(self, statement: str, **values: Any) -> Any:
        """Write as its worker does, and have `job` say what it is now."""
        jobs = ExportJob.objects.db_manager("worker")
        answer = getattr(jobs, statement)(job_id=self.job.id, attempt_id=self.attempt_id, **values)
        self.job = ExportJob.objects.get(id=self.job.id)
        return answer

    def show(self, record: Evidence) -> None:
        self.append(encode(record))

    def append(self, detail: str) -> None:
        events = ExportAttemptEvent.objects.db_manager("worker")
        events.append_evidence(job_id=self.job.id, attempt_id=self.attempt_id, observed_by=WORKER, detail=detail)

    def authorize(self) -> Attempted:
        word = self.write(
            "authorize_delivery",
            final_name=self.name,
            file_rows=1,
            file_bytes=len(CONTENT),
            file_sha256=SHA256.digest(),
            parts=[],
            members=b"",
        )
        assert word is Authorization.AUTHORIZED
        return self

    def fail(self, reason: FailureReason) -> Attempted:
        applied(self.write("finish_failed", worker_id=WORKER, reason=reason, detail=None))
        return self

    def stop(self) -> Attempted:
        applied(self.write("finish_stopped", worker_id=WORKER, stop_point="build"))
        return self

    def finish(self, outcome: Status, reason: FailureReason | None = None, why: str = "No reason.") -> Attempted:
        detail = f"{outcome.value}: {why}"
        applied(self.write("finish_delivery", worker_id=WORKER, outcome=outcome, reason=reason, detail=detail))
        return self

    def cancel(self, who: str = "user:ann", reason: str | None = "wrong list") -> CancellationRequest:
        return cancel(self.job, who, reason)


def applied(written: Written) -> None:
    assert written is Written.APPLIED


def cancel(job: ExportJob, who: str = "user:ann", reason: str | None = "wrong list") -> CancellationRequest:
    click = Click(tenant_id=job.tenant_id, job_id=job.id, request_id=uuid.uuid4(), requested_by=who, reason=reason)
    answer = run_as("api", request_cancellation, click)
    assert isinstance(answer, Recorded)
    return answer.request


def running(destination: Destination, **values: Any) -> Attempted:
    return claimed(an_export(destination, **values), destination)


def claimed(job: ExportJob, destination: Destination) -> Attempted:
    attempted = Attempted(job, uuid.uuid4())
    claim = attempted.write(
        "claim",
        checked_version=1,
        worker_id=WORKER,
        contract_id=a_contract(destination).id,
        lease_seconds=60,
        destination_id=destination.id,
        max_running=1_000,
    )
    assert claim is Claim.CLAIMED
    return attempted


def delivering(destination: Destination) -> Attempted:
    return running(destination).authorize()


def delivered(destination: Destination) -> Attempted:
    attempted = delivering(destination)
    attempted.show(about_to_publish(attempted.job))
    attempted.show(published(attempted.job))
    return attempted.finish(Status.COMPLETED, why="The file is in the partner's folder with the right content.")


def unknown(destination: Destination) -> Attempted:
    attempted = delivering(destination)
    attempted.show(about_to_publish(attempted.job))
    attempted.show(published(attempted.job, Reply.NO_RESPONSE, StatResult(found=Found.NO_RESPONSE)))
    return attempted.finish(Status.OUTCOME_UNKNOWN)


def rejected(destination: Destination, *reasons: str) -> ExportJob:
    job = an_export(destination)
    applied(ExportJob.objects.db_manager("worker").reject(job_id=job.id, checked_version=1, reasons=reasons))
    return job


def a_contract(destination: Destination) -> DestinationContract:
    terms = Contract(
        host="sftp.example.org", user="crm", columns=("email",), host_keys=(NOBODYS_KEY,), folder="/in"
    ).model_dump(mode="json")
    contract, _ = DestinationContract.objects.get_or_create(
        destination=destination, version=1, defaults={"terms": terms, "reason": "first", "created_by": "user:ann"}
    )
    return contract
