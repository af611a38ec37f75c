"""The writes an attempt cannot go on without: how each is made, and what must be known when it got no answer."""

from __future__ import annotations

import time
import uuid
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from exports.files.spool import ExportFile
from exports.models import ExportAttemptEvent, ExportJob
from exports.states import Authorization, Claim, FailureReason, Status
from exports.worker.recipients import Recipients
from exports.worker.writes import AttemptWrites, FinalWrite
from tests.support.factories import ExportFactory, Recipient
from tests.support.queries import reload
from tests.support.routing import bind_role

if TYPE_CHECKING:
    from collections.abc import Callable


PATIENCE_SECONDS = 3.0
FILE = ExportFile(Path("/nowhere"), rows=1, bytes=10, sha256=b"\1" * 32)
WORKER_ID = "worker:tests"


@dataclass(frozen=True)
class Situation:
    """A job in the state before a write, and the attempt about to write."""

    recipient: Recipient
    job: ExportJob
    writes: AttemptWrites

    def status(self) -> str:
        """Return the job's status now."""
        return reload(self.job).status

    def events(self, kind: str) -> int:
        """Count the job's events of one kind."""
        return ExportAttemptEvent.objects.filter(job_id=self.job.id, kind=kind).count()


@dataclass(frozen=True)
class AttemptWrite:
    """One write: the state it needs, the call, and what it does to the job.

    `applied` is the answer when it was applied. `refused_once` is the answer after it certainly was not applied,
    once: for claims and authorizations the caller goes on, the attempt's last writes try again by themselves.
    """

    name: str
    statement: str | Callable[[str], bool]
    arrange: Callable[[Recipient], ExportJob]
    write: Callable[[Situation], Any]
    applied: Any
    refused_once: Any
    unknown: Any
    before: Status
    after: Status
    event: str | None

    def situation(self, recipient: Recipient, using: str) -> Situation:
        """Bring a job to the state before this write; the writes go over `using`."""
        job = self.arrange(recipient)
        attempt_id = reload(job).attempt_id or uuid.uuid4()
        writes = bind_role(
            using, AttemptWrites(job.id, attempt_id, WORKER_ID, lambda: time.monotonic() + PATIENCE_SECONDS)
        )
        return Situation(recipient, job, writes)

    def tries_again(self) -> bool:
        """Whether the write itself tries again after a certain refusal."""
        return bool(self.refused_once == self.applied)


def claim(job: ExportJob, recipient: Recipient, lease_seconds: float = 60.0) -> None:
    """Claim an export for an attempt of its own."""
    claim = ExportJob.objects.db_manager("worker").claim(
        job_id=job.id,
        checked_version=job.version,
        attempt_id=uuid.uuid4(),
        worker_id=WORKER_ID,
        contract_id=recipient.contract.id,
        lease_seconds=lease_seconds,
        destination_id=job.destination_id,
        max_running=1_000,
    )
    assert claim is Claim.CLAIMED


def running(recipient: Recipient, lease_seconds: float = 60.0) -> ExportJob:
    """Return a claimed job."""
    job = ExportFactory.create(destination=recipient.destination)
    claim(job, recipient, lease_seconds)
    return reload(job)


def stop_requested(recipient: Recipient, lease_seconds: float = 60.0) -> ExportJob:
    """Return a claimed job somebody asked to stop."""
    job = running(recipient, lease_seconds)
    ExportJob.objects.filter(id=job.id).update(stop_request_id=uuid.uuid4())
    return reload(job)


def delivering(recipient: Recipient, lease_seconds: float = 60.0) -> ExportJob:
    """Return an authorized job."""
    job = running(recipient, lease_seconds)
    assert job.attempt_id is not None
    word = ExportJob.objects.db_manager("worker").authorize_delivery(
        job_id=job.id,
        attempt_id=job.attempt_id,
        final_name=recipient.file_path(job).name,
        file_rows=FILE.rows,
        file_bytes=FILE.bytes,
        file_sha256=FILE.sha256,
        parts=[],
        members=b"",
    )
    assert word is Authorization.AUTHORIZED
    return reload(job)


def _claim(at: Situation) -> Claim:
    return at.writes.claim(at.job, at.recipient.contract.id, max_running=2)


def _authorize(at: Situation) -> Authorization:
    name = at.recipient.file_path(at.job).name
    return at.writes.authorize(FILE, name, Recipients([], b""), lease_until=time.monotonic() + PATIENCE_SECONDS)


ATTEMPT_WRITES = (
    AttemptWrite(
        "claim",
        "claim",
        lambda recipient: ExportFactory.create(destination=recipient.destination),
        _claim,
        Claim.CLAIMED,
        Claim.UNKNOWN,  # still queued: its message goes back, which is its wake-up
        Claim.UNKNOWN,
        Status.QUEUED,
        Status.RUNNING,
        "Claimed",
    ),
    AttemptWrite(
        "authorize",
        "authorize_delivery",
        running,
        _authorize,
        Authorization.AUTHORIZED,
        Authorization.LEASE_LAPSED,  # nothing refuses it any more: one renewal, one retry
        Authorization.UNKNOWN,
        Status.RUNNING,
        Status.DELIVERING,
        "DeliveryAuthorized",
    ),
    AttemptWrite(
        "stopped",
        "finish_stopped",
        stop_requested,
        lambda at: at.writes.finish_stopped("while building"),
        FinalWrite.APPLIED,
        FinalWrite.APPLIED,
        FinalWrite.UNKNOWN,
        Status.RUNNING,
        Status.STOPPED,
        "Stopped",
    ),
    AttemptWrite(
        "failed",
        "finish_failed",
        running,
        lambda at: at.writes.finish_failed(FailureReason.BUILD_FAILED, "no disk"),
        FinalWrite.APPLIED,
        FinalWrite.APPLIED,
        FinalWrite.UNKNOWN,
        Status.RUNNING,
        Status.FAILED,
        "Failed",
    ),
    AttemptWrite(
        "finished",
        "finish_delivery",
        delivering,
        lambda at: at.writes.finish_delivery(Status.COMPLETED, None, "Completed: seen"),
        FinalWrite.APPLIED,
        FinalWrite.APPLIED,
        FinalWrite.UNKNOWN,
        Status.DELIVERING,
        Status.COMPLETED,
        "Finished",
    ),
    AttemptWrite(
        "returned",
        "return_lease",
        running,
        lambda at: at.writes.return_lease(),
        FinalWrite.APPLIED,
        FinalWrite.APPLIED,
        FinalWrite.UNKNOWN,
        Status.RUNNING,
        Status.RUNNING,
        None,
    ),
    AttemptWrite(
        "evidence",
        "append_evidence",
        delivering,
        lambda at: at.writes.append('{"v":1,"kind":"test"}'),
        True,  # noqa: FBT003 - the answer itself
        True,  # noqa: FBT003 - the answer itself
        False,  # noqa: FBT003 - the answer itself
        Status.DELIVERING,
        Status.DELIVERING,
        "DeliveryEvidence",
    ),
)
"""Every write whose lost answer matters. Cancellation is its own action, with its own tests."""
