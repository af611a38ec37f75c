"""The model manager that runs the SQL statements in reconciliation/sql."""

from uuid import UUID

from exports.delivery.proof_rules import Conclusion
from exports.managers import StatementManager
from exports.models import ExportJob
from exports.states import FailureReason, Status, WriteResult


class OutcomeManager(StatementManager[ExportJob]):
    """The model manager for recovering and reconciling exports.

    The recovery job uses it to take over attempts whose leases have expired (invariant I3). Staff use it
    to reconcile or correct an export's outcome.

    Some methods have an `evidence_count` argument: the number of evidence records that the caller has read.
    If the export now has a different number of records, these methods return `REFUSED`, so that new
    evidence is never overlooked.
    """

    def __init__(self) -> None:
        super().__init__()
        self.model = ExportJob  # not declared on the model, because `exports` must not import this app

    def requeue(
        self, *, job_id: UUID, expired_attempt_id: UUID, max_attempts: int, recovery_run_id: str
    ) -> WriteResult:
        """Requeue a running export whose lease has expired, and add a wake-up message for it to the outbox."""
        return self._write(
            "requeue",
            job_id=job_id,
            expired_attempt_id=expired_attempt_id,
            max_attempts=max_attempts,
            recovery_run_id=recovery_run_id,
        )

    def exhaust(
        self, *, job_id: UUID, expired_attempt_id: UUID, max_attempts: int, recovery_run_id: str
    ) -> WriteResult:
        """Mark a running export as `Failed` because it has used up its attempts.

        The export is updated only if its lease has expired and it has reached the attempt limit.
        """
        return self._write(
            "exhaust",
            job_id=job_id,
            expired_attempt_id=expired_attempt_id,
            max_attempts=max_attempts,
            recovery_run_id=recovery_run_id,
        )

    def stop_expired(self, *, job_id: UUID, expired_attempt_id: UUID, recovery_run_id: str) -> WriteResult:
        """Mark a running export as `Stopped` after its worker's lease has expired.

        This applies only if the export has a pending cancellation request.
        """
        return self._write(
            "stop_expired",
            job_id=job_id,
            expired_attempt_id=expired_attempt_id,
            recovery_run_id=recovery_run_id,
        )

    def resolve(
        self,
        *,
        job_id: UUID,
        expired_attempt_id: UUID,
        resolution: Status,
        evidence_summary: str,
        recovery_run_id: str,
    ) -> WriteResult:
        """Record a delivery's outcome on behalf of a worker whose lease has expired.

        A summary of the delivery evidence is stored with the outcome.
        """
        return self._write(
            "resolve",
            job_id=job_id,
            expired_attempt_id=expired_attempt_id,
            resolution=resolution.value,
            evidence_summary=evidence_summary,
            recovery_run_id=recovery_run_id,
        )

    def reconcile(
        self,
        *,
        tenant_id: UUID,
        job_id: UUID,
        attempt_id: UUID,
        resolution: Status,
        evidence_count: int,
        reconciled_by: str,
        evidence_ref: str,
        reason: str,
        evidence_conclusion: Conclusion | None = None,
        justification: str | None = None,
    ) -> WriteResult:
        """Change an export from `OutcomeUnknown` to `Completed`, or to `Failed` with the reason `NotDelivered`.

        Only the reconciler database role may run this statement.
        """
        return self._write(
            "reconcile",
            tenant_id=tenant_id,
            job_id=job_id,
            attempt_id=attempt_id,
            resolution=resolution.value,
            evidence_count=evidence_count,
            reconciled_by=reconciled_by,
            evidence_ref=evidence_ref,
            reason=reason,
            evidence_conclusion=evidence_conclusion.value if evidence_conclusion else None,
            justification=justification,
        )

    def correct(
        self,
        *,
        tenant_id: UUID,
        job_id: UUID,
        attempt_id: UUID,
        recorded_status: Status,
        corrected_status: Status,
        failure_reason: FailureReason | None,
        evidence_count: int,
        corrected_by: str,
        evidence_ref: str,
        reason: str,
        allow_same_user: bool,
        evidence_conclusion: Conclusion | None = None,
        is_self_approved: bool = False,
    ) -> WriteResult:
        """Correct an export's status from `Completed` to `Failed`, or the reverse.

        Only the reconciler database role may run this statement.

        Raises:
            IntegrityError: The export is a replacement, and another replacement of the same original is already
                active or delivered.
        """
        return self._write(
            "correct",
            tenant_id=tenant_id,
            job_id=job_id,
            attempt_id=attempt_id,
            recorded_status=recorded_status.value,
            corrected_status=corrected_status.value,
            failure_reason=failure_reason.value if failure_reason else None,
            evidence_count=evidence_count,
            corrected_by=corrected_by,
            evidence_ref=evidence_ref,
            reason=reason,
            allow_same_user=allow_same_user,
            evidence_conclusion=evidence_conclusion.value if evidence_conclusion else None,
            is_self_approved=is_self_approved,
        )

    def complete_acknowledged(
        self,
        *,
        tenant_id: UUID,
        job_id: UUID,
        attempt_id: UUID,
        evidence_count: int,
        reconciled_by: str,
        evidence_ref: str,
        reason: str,
    ) -> WriteResult:
        """Change an export from `OutcomeUnknown` to `Completed` after the partner has acknowledged the file.

        Only the database role `exports_acknowledger` may run this statement.
        """
        return self._write(
            "complete_acknowledged",
            tenant_id=tenant_id,
            job_id=job_id,
            attempt_id=attempt_id,
            evidence_count=evidence_count,
            reconciled_by=reconciled_by,
            evidence_ref=evidence_ref,
            reason=reason,
        )


outcomes = OutcomeManager()
