"""Helpers that move an existing export from one status to the next.

They run the same SQL statements as production, under the same database roles.
"""

from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from uuid import UUID

from django.db import connections
from django.db.models import F

from exports.delivery.evidence import (
    AboutToPublish,
    Document,
    Evidence,
    FileToPublish,
    Found,
    Published,
    PublishedFile,
    Reply,
    ServerResponse,
    StatResult,
    encode,
)
from exports.models import CancellationRequest, Destination, ExportAttemptEvent, ExportJob
from exports.states import Authorization, Claim, FailureReason, Status, WriteResult
from exports.worker.contact_bitmap import BitmapPiece
from tests.support.cancellation import assert_recorded, build_cancellation, submit
from tests.support.constants import CONTENT, LEASE_SECONDS, SHA256, WORKER_ID
from tests.support.database.parameters import authorization_parameters, claim_parameters
from tests.support.queries import get_attempt_id, get_file_hash, reload

INCONCLUSIVE_EVIDENCE = Document(
    reference="ticket 1", observed_by="user:ann", observed_at=datetime(2026, 5, 3, tzinfo=UTC)
)


def claim(
    job: ExportJob, destination: Destination, *, version: int | None = None, lease_seconds: float = LEASE_SECONDS
) -> UUID:
    """Claim a queued export, using the contract of `destination`, and return the attempt ID."""
    arguments = claim_parameters(job, destination, version=version, lease_seconds=lease_seconds)
    assert ExportJob.objects.db_manager("worker").claim(**arguments) is Claim.CLAIMED
    attempt_id: UUID = arguments["attempt_id"]
    return attempt_id


def authorize(
    job: ExportJob,
    destination: Destination,
    *,
    attempt_id: UUID | None = None,
    size: int = len(CONTENT),
    sha256: bytes = SHA256,
    piece: BitmapPiece | None = None,
    revision: int = 0,
    counts: str = "{}",
) -> Authorization:
    """Request delivery authorization, by default for the export's current attempt and a file without contacts."""
    arguments = authorization_parameters(
        job, destination, attempt_id=attempt_id, file_bytes=size, file_sha256=sha256, revision=revision, counts=counts
    )
    if piece:
        arguments.update(parts=piece.parts, members=piece.members)
    return ExportJob.objects.db_manager("worker").authorize_delivery(**arguments)


def finish(
    job: ExportJob,
    outcome: Status = Status.COMPLETED,
    reason: FailureReason | None = None,
    *,
    evidence: Sequence[Evidence] = (INCONCLUSIVE_EVIDENCE,),
    summary: str = "test",
) -> ExportJob:
    """Record the evidence and outcome of a delivery, and return the updated export."""
    append_evidence(job, *evidence)
    written = ExportJob.objects.db_manager("worker").finish_delivery(
        job_id=job.id,
        attempt_id=get_attempt_id(job),
        worker_id=WORKER_ID,
        outcome=outcome,
        reason=reason,
        explanation=summary,
    )
    assert written is WriteResult.APPLIED
    return reload(job)


def fail(job: ExportJob, reason: FailureReason = FailureReason.BUILD_FAILED, detail: str | None = None) -> ExportJob:
    """Mark a running export as failed, and return the updated export.

    The export's delivery must not have been authorized yet.
    """
    written = ExportJob.objects.db_manager("worker").finish_failed(
        job_id=job.id, attempt_id=get_attempt_id(job), worker_id=WORKER_ID, reason=reason, detail=detail
    )
    assert written is WriteResult.APPLIED
    return reload(job)


def stop(job: ExportJob) -> ExportJob:
    """Mark a running export as stopped, and return the updated export.

    This makes the same database write that a worker makes after a stop request.
    """
    written = ExportJob.objects.db_manager("worker").finish_stopped(
        job_id=job.id, attempt_id=get_attempt_id(job), worker_id=WORKER_ID, stop_point="build"
    )
    assert written is WriteResult.APPLIED
    return reload(job)


def reject(job: ExportJob, *reasons: str) -> ExportJob:
    """Reject a queued export, and return the updated export."""
    written = ExportJob.objects.db_manager("worker").reject(job_id=job.id, checked_version=job.version, reasons=reasons)
    assert written is WriteResult.APPLIED
    return reload(job)


def cancel(job: ExportJob, requested_by: str = "user:ann", reason: str | None = "wrong list") -> CancellationRequest:
    """Request cancellation of an export, and return the recorded request."""
    return assert_recorded(submit(build_cancellation(job, requested_by=requested_by, reason=reason)))


def append_evidence(job: ExportJob, *records: Evidence | str) -> None:
    """Append evidence to the export's current attempt. Strings are stored verbatim."""
    for record in records:
        detail = record if isinstance(record, str) else encode(record)
        written = ExportAttemptEvent.objects.db_manager("worker").append_evidence(
            job_id=job.id, attempt_id=get_attempt_id(job), observed_by=WORKER_ID, detail=detail
        )
        assert written is WriteResult.APPLIED


def about_to_publish(job: ExportJob, before: Found = Found.ABSENT) -> AboutToPublish:
    """Return an `AboutToPublish` evidence record, as a worker would write before renaming the file."""
    name = str(job.expected_file_name)
    file = FileToPublish(temporary=f".{name}.part", final=name, before=StatResult(found=before))
    return AboutToPublish(files=(file,))


def published(job: ExportJob, reply: Reply = Reply.ACCEPTED, after: StatResult | None = None) -> Published:
    """Return a `Published` evidence record like the one that a worker writes after renaming an uploaded file.

    With the default arguments, the record proves that the file was delivered.
    """
    after = after or StatResult(found=Found.PRESENT, size=job.expected_file_bytes, sha256=get_file_hash(job))
    file = PublishedFile(final=str(job.expected_file_name), response=ServerResponse(reply=reply), after=after)
    return Published(files=(file,))


def expire_lease(*jobs: ExportJob, seconds: float = 1.0) -> None:
    """Make each export's lease expire the given number of seconds in the past."""
    _backdate("lease_expires_at", jobs, seconds)


def backdate_wake_up(*jobs: ExportJob, seconds: float) -> None:
    """Make it look as if each export's last wake-up message was sent `seconds` ago."""
    _backdate("woken_at", jobs, seconds)


def backdate_creation(job: ExportJob, seconds: float) -> None:
    """Set an export's creation time to `seconds` ago."""
    _backdate("created_at", [job], seconds)


def backdate_history(job: ExportJob, age: timedelta) -> None:
    """Make an export's creation, its authorization and all of its events older by `age`."""
    ExportJob.objects.filter(id=job.id).update(
        created_at=F("created_at") - age, delivery_authorized_at=F("delivery_authorized_at") - age
    )
    ExportAttemptEvent.objects.filter(job=job).update(recorded_at=F("recorded_at") - age)


def backdate_authorization(job: ExportJob, seconds: float) -> None:
    _backdate("delivery_authorized_at", [job], seconds)


def _backdate(column: str, jobs: Sequence[ExportJob], seconds: float) -> None:
    # No production statement moves a timestamp back, so this runs as the table owner.
    with connections["default"].cursor() as cursor:
        cursor.execute(
            f"UPDATE export_jobs SET {column} = clock_timestamp() - make_interval(secs => %s) WHERE id = ANY(%s)",
            [seconds, [job.id for job in jobs]],
        )
