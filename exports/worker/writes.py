"""One attempt's conditional writes, each with an answer that is known even when the database's was lost (I1, I6).

An attempt that no longer owns its job writes nothing to the row. Evidence of what it did is still appended.
"""

import logging
import time
from collections.abc import Callable
from enum import StrEnum
from functools import partial
from typing import Any, TypeVar
from uuid import UUID

from exports import conf, metrics
from exports.database.lost_response import write_or_reread
from exports.failpoints import failpoint
from exports.files.spool import ExportFile
from exports.models import ExportAttemptEvent, ExportJob
from exports.states import Authorization, Claim, EventKind, FailureReason, PublishingRecord, Status, WriteResult
from exports.worker.recipients import Recipients

logger = logging.getLogger(__name__)

Answer = TypeVar("Answer")

CLAIM_RETRY_SECONDS = 10.0
"""How long a claim is tried again after a definite refusal; the message stays unacknowledged and comes back."""


class FinalWrite(StrEnum):
    """What an attempt's last write came to; NOT_YET: not applied, and the attempt still owns the row."""

    APPLIED = "Applied"
    REFUSED = "Refused"
    NOT_YET = "NotYet"
    UNKNOWN = "Unknown"


metrics.terminal_writes.labels(Status.FAILED, FailureReason.BUILD_FAILED, FinalWrite.APPLIED)  # a rate needs its zero


class AttemptWrites:
    """The writes of one attempt of one job. `patience` says until when (monotonic) its last writes are tried."""

    def __init__(self, job_id: UUID, attempt_id: UUID, worker_id: str, patience: Callable[[], float]) -> None:
        self.job_id = job_id
        self.attempt_id = attempt_id
        self.worker_id = worker_id
        self._patience = patience
        self._jobs = ExportJob.objects
        self._events = ExportAttemptEvent.objects
        self.before_last_write: Callable[[], None] = lambda: None
        """Told that the attempt's last write is about to be sent; from there on no renewal may report a loss."""

    def claim(self, job: ExportJob, contract_id: UUID, max_running: int) -> Claim:
        """Cutoff 1. UNKNOWN leaves the message unacknowledged.

        A row found still Queued counts as UNKNOWN too: nobody has the job, and this message is its wake-up (I5).
        """

        def write() -> Claim:
            failpoint("claim.before")
            claim = self._jobs.claim(
                job_id=self.job_id,
                checked_version=job.version,
                attempt_id=self.attempt_id,
                worker_id=self.worker_id,
                contract_id=contract_id,
                lease_seconds=conf.get_settings().lease_seconds,
                destination_id=job.destination_id,
                max_running=max_running,
            )
            failpoint("claim.after")
            return claim

        def reread() -> Claim:
            row = self._row()
            if row is not None and row["status"] == Status.QUEUED:
                return Claim.UNKNOWN
            own = row is not None and (row["status"], row["attempt_id"]) == (Status.RUNNING, self.attempt_id)
            return Claim.CLAIMED if own else Claim.LOST

        give_up_at = time.monotonic() + CLAIM_RETRY_SECONDS
        answer = write_or_reread(write, reread, unknown=Claim.UNKNOWN, give_up_at=give_up_at)
        metrics.claims.labels(answer).inc()
        return answer

    def authorize(
        self, file: ExportFile, final_name: str, recipients: Recipients, *, lease_until: float
    ) -> Authorization:
        """Cutoff 2: the export can no longer be stopped. Tried again after a definite refusal within the lease."""

        def write() -> Authorization:
            failpoint("authorize.before")
            word = self._jobs.authorize_delivery(
                job_id=self.job_id,
                attempt_id=self.attempt_id,
                final_name=final_name,
                file_rows=file.rows,
                revision=file.revision,
                counts=file.counts.model_dump_json(),
                file_bytes=file.bytes,
                file_sha256=file.sha256,
                parts=recipients.parts,
                members=recipients.members,
            )
            failpoint("authorize.after")
            return word

        word = write_or_reread(write, self._authorization_now, unknown=Authorization.UNKNOWN, give_up_at=lease_until)
        metrics.authorizations.labels(word).inc()
        return word

    def _authorization_now(self) -> Authorization:
        """Say from the row which side of cutoff 2 this attempt is on, and if before it, what refuses it.

        Not atomic with the refusal: a row that nothing refuses any more counts as LeaseLapsed, with its one
        renewal and retry.
        """
        row = self._row()
        if row is None or row["attempt_id"] != self.attempt_id:
            return Authorization.NOT_OWNER
        if row["status"] == Status.DELIVERING:
            return Authorization.AUTHORIZED
        if row["status"] != Status.RUNNING:
            return Authorization.NOT_OWNER
        if row["stop_request_id"] is not None:
            return Authorization.STOP_RECORDED
        return self._original_or_lease(row)

    def _original_or_lease(self, row: dict[str, Any]) -> Authorization:
        original = self._jobs.filter(id=row["replaces_job_id"], tenant_id=row["tenant_id"])
        if row["replaces_job_id"] and original.filter(status=Status.COMPLETED).exists():
            return Authorization.ORIGINAL_COMPLETED
        return Authorization.LEASE_LAPSED

    def finish_stopped(self, stop_point: str) -> FinalWrite:
        """Move Running → Stopped, where a stop request is recorded."""
        return self._terminal(
            "stopped",
            Status.RUNNING,
            Status.STOPPED,
            lambda: self._jobs.finish_stopped(
                job_id=self.job_id, attempt_id=self.attempt_id, worker_id=self.worker_id, stop_point=stop_point
            ),
        )

    def finish_failed(self, reason: FailureReason, detail: str | None) -> FinalWrite:
        """Move Running → Failed with its code; nothing has left the process."""
        return self._terminal(
            "failed",
            Status.RUNNING,
            Status.FAILED,
            lambda: self._jobs.finish_failed(
                job_id=self.job_id, attempt_id=self.attempt_id, worker_id=self.worker_id, reason=reason, detail=detail
            ),
            reason,
        )

    def finish_delivery(
        self, outcome: Status, reason: FailureReason | None, detail: str, evidence: str | None = None
    ) -> FinalWrite:
        """Move Delivering → Completed, Failed with its code, or OutcomeUnknown; the evidence is recorded either way."""
        answers: list[WriteResult] = []

        def finish() -> WriteResult:
            written = self._jobs.finish_delivery(
                job_id=self.job_id,
                attempt_id=self.attempt_id,
                worker_id=self.worker_id,
                outcome=outcome,
                reason=reason,
                detail=detail,
                evidence=evidence,
            )
            answers.append(written)
            return written

        try:
            return self._terminal("finished", Status.DELIVERING, outcome, finish, reason)
        finally:
            if evidence is not None and WriteResult.APPLIED not in answers:
                self.append(evidence, may_be_there=True)

    def return_lease(self) -> FinalWrite:
        """Give a Running attempt back to recovery, unburnt."""
        return self._terminal(
            "returned",
            Status.RUNNING,
            Status.RUNNING,
            lambda: self._jobs.return_lease(job_id=self.job_id, attempt_id=self.attempt_id),
        )

    def append(self, detail: str, *, may_be_there: bool = False) -> bool:
        """Append evidence of this attempt, whoever owns the job now; whether it is certainly recorded."""
        return self._append(
            detail,
            lambda: (
                self._events.append_evidence(
                    job_id=self.job_id, attempt_id=self.attempt_id, observed_by=self.worker_id, detail=detail
                )
                is WriteResult.APPLIED
            ),
            may_be_there=may_be_there,
        )

    def announce(self, detail: str, deadline_seconds: int) -> bool:
        """Record that files are about to be published; False when they must not be, or it is not certainly recorded."""
        return self._append(
            detail,
            lambda: (
                self._events.record_publishing(
                    job_id=self.job_id,
                    attempt_id=self.attempt_id,
                    observed_by=self.worker_id,
                    detail=detail,
                    deadline_seconds=deadline_seconds,
                )
                is PublishingRecord.RECORDED
            ),
        )

    def _append(self, detail: str, statement: Callable[[], bool], *, may_be_there: bool = False) -> bool:
        def write() -> bool | None:
            if may_be_there and reread():
                return True
            failpoint("evidence.before")
            is_written = statement()
            failpoint("evidence.after")
            return is_written

        def reread() -> bool | None:
            recorded = self._events.filter(
                job_id=self.job_id, attempt_id=self.attempt_id, kind=EventKind.DELIVERY_EVIDENCE, detail=detail
            )
            return recorded.exists() or None

        unknown: bool | None = None
        return bool(self._persist(write, reread, unknown=unknown, open_ends={unknown}))

    def _terminal(
        self,
        point: str,
        before: Status,
        after: Status,
        statement: Callable[[], WriteResult],
        reason: FailureReason | None = None,
    ) -> FinalWrite:
        """Write the attempt's last word; while it is certainly not applied and still ours, try again."""

        def write() -> FinalWrite:
            failpoint(f"{point}.before")
            written = statement()
            failpoint(f"{point}.after")
            return FinalWrite.APPLIED if written is WriteResult.APPLIED else FinalWrite.REFUSED

        def reread() -> FinalWrite:
            if before != after and self._stands(after):
                return FinalWrite.APPLIED
            return FinalWrite.NOT_YET if self._stands(before) else FinalWrite.REFUSED

        self.before_last_write()
        open_ends = {FinalWrite.NOT_YET, FinalWrite.UNKNOWN}
        end = self._persist(write, reread, unknown=FinalWrite.UNKNOWN, open_ends=open_ends)
        metrics.terminal_writes.labels(after, reason or "", end).inc()
        if before is Status.RUNNING and after is not before:  # the end of a delivery has a line that says more
            logger.info("attempt_ended", extra={"status": after, "reason": reason, "answer": end})
        return end

    def _persist(
        self, write: Callable[[], Answer], reread: Callable[[], Answer], *, unknown: Answer, open_ends: set[Answer]
    ) -> Answer:
        """Write until an end is not open any more, or patience is over; before each further try the row is asked.

        What got no answer may have been applied: written again it would be refused, or recorded a second time.
        """
        give_up_at = self._patience()
        run = partial(write_or_reread, unknown=unknown, give_up_at=give_up_at)
        end = run(write, reread)
        while end in open_ends and time.monotonic() < give_up_at:
            end = run(reread, reread)
            if end in open_ends:
                end = run(write, reread)
        return end

    def _stands(self, status: Status) -> bool:
        """Read state and ownership together."""
        return bool(self._jobs.filter(id=self.job_id, attempt_id=self.attempt_id, status=status).exists())

    def _row(self) -> dict[str, Any] | None:
        fields = ("tenant_id", "status", "attempt_id", "stop_request_id", "replaces_job_id")
        row: dict[str, Any] | None = self._jobs.filter(id=self.job_id).values(*fields).first()
        return row
