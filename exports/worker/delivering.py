"""Runs an export attempt: prepares the file, delivers it, and records the outcome.

Once the delivery is authorized, a request to stop the export has no effect.

The attempt can still lose its lease. If the lease is lost before publishing begins, the delivery is
aborted. If it is lost later, the delivery continues.
"""

import logging
from contextlib import ExitStack
from typing import assert_never

from django.db import connection

from exports import metrics
from exports.delivery.evidence import Evidence, encode
from exports.delivery.proof_rules import Conclusion, Verdict
from exports.states import FailureReason, Status
from exports.worker.attempt import Attempt
from exports.worker.preparing import Prepared, prepare
from exports.worker.progress import Phase

logger = logging.getLogger(__name__)


def run_attempt(attempt: Attempt, claimed_at: float) -> None:
    """Build an export's file, authorize the delivery, and send the file to the partner.

    Nothing is sent if authorization is refused.

    Args:
        attempt: The export attempt that this worker has claimed.
        claimed_at: The value of `time.monotonic()` just before the worker sent the claim to the database.
    """
    attempt.worker.threads.begin_step(attempt.job.destination_id)
    with ExitStack() as cleanup:
        cleanup.callback(attempt.wake_next)
        cleanup.enter_context(attempt.watch(claimed_at))
        prepared = prepare(attempt)
        if prepared is None:
            return
        cleanup.callback(prepared.delivery.close)
        cleanup.callback(prepared.file.delete)
        cleanup.callback(attempt.lease.finish)
        cleanup.callback(attempt.worker.drain.on_drain_timeout(prepared.delivery.request_shutdown))
        cleanup.enter_context(metrics.phase_seconds.labels("deliver").time())
        attempt.progress_tracker.begin(Phase.UPLOADING, prepared.file.bytes)
        # Many deliveries can be pausing at once; none of them keeps a database connection meanwhile.
        _finish(attempt, prepared, prepared.delivery.run(between_tries=connection.close))


def _finish(attempt: Attempt, prepared: Prepared, verdict: Verdict) -> None:
    metrics.verdicts.labels(verdict.conclusion, verdict.proof).inc()
    if verdict.conclusion is Conclusion.COMPLETED:
        metrics.delivered_bytes.inc(prepared.file.bytes)
    _record(attempt, verdict, prepared.delivery.last_evidence)


def _record(attempt: Attempt, verdict: Verdict, evidence: Evidence | None) -> None:
    """Record the outcome of a delivery, together with the delivery evidence.

    If the outcome is unknown and the worker's shutdown grace period has ended, store only the evidence. The
    recovery job then determines the outcome later.
    """
    if verdict.conclusion is Conclusion.OUTCOME_UNKNOWN and attempt.worker.drain.is_over:
        logger.info("delivery_left_to_recovery")
        if evidence is not None:
            attempt.append(evidence)
        return
    status, reason = get_status(verdict.conclusion)
    last = None if evidence is None else encode(evidence)
    written = attempt.writes.finish_delivery(status, reason, verdict.reason, last)
    logger.info("delivery_ended", extra={"outcome": status, "proof": verdict.proof, "written": written})


def get_status(conclusion: Conclusion) -> tuple[Status, FailureReason | None]:
    """Return the export status and failure reason (or None) that correspond to a delivery's `Conclusion`."""
    match conclusion:
        case Conclusion.COMPLETED:
            return Status.COMPLETED, None
        case Conclusion.OUTCOME_UNKNOWN:
            return Status.OUTCOME_UNKNOWN, None
        case Conclusion.NOT_DELIVERED | Conclusion.FINAL_NAME_OCCUPIED | Conclusion.ORIGINAL_DELIVERED:
            return Status.FAILED, FailureReason(conclusion.value)
        case never:
            assert_never(never)
