"""The recovery job, which takes over export attempts whose lease has expired.

Each takeover is a single conditional SQL statement, so any number of recovery jobs can run at the same
time (invariants I1 and I3). The recovery job never uploads or removes a file.
"""

import logging
import os
import secrets
import socket
import time
from collections import Counter
from collections.abc import Callable
from datetime import timedelta
from enum import StrEnum
from typing import TypedDict, assert_never
from uuid import UUID

from django.db import DatabaseError, InterfaceError, connection
from structlog.contextvars import bound_contextvars

from exports import metrics
from exports.background.jobs import record_action
from exports.conf import get_settings
from exports.database.lost_response import Failure, classify_failure
from exports.delivery.evidence import HistoryLost, LaterCheck, encode
from exports.delivery.facts import Case
from exports.delivery.proof_rules import Conclusion, Evaluator, evaluate
from exports.models import DatabaseRewind, ExportAttemptEvent, ExportJob
from exports.models.base import ClockTimestamp
from exports.queries.delivery_case import load_case
from exports.queue.problems import record_export_problem
from exports.sql import execute
from exports.states import Status, WriteResult
from exports.support.failpoints import failpoint
from reconciliation.managers import outcomes
from reconciliation.remote_file_checks import check_remote_files

logger = logging.getLogger(__name__)

MAX_ATTEMPTS_PER_RUN = 10_000
MAX_RUN_SECONDS = 60.0
"""The time limit for a single run of the recovery job.

The job starts by listing the attempts whose leases have expired. That list becomes out of date
within one lease duration, so the limit equals the default lease duration.
"""
LOCK_TIMEOUT_MS = 100
"""How long the recovery job waits to lock an export's row.

If the wait times out, the export is skipped until the next run. A short wait is enough, because
other transactions, such as a cancellation, lock the row only for milliseconds.
"""


class Result(StrEnum):
    """The result of trying to take over one attempt whose lease has expired.

    Attributes:
        RETURNED: The worker had released the lease. The export was requeued, and the attempt does not
            count toward `max_attempts`.
        WAITING: The partner's server has not responded yet.
        CHANGED: Before the takeover could be applied, the lease was renewed or the attempt ended.
        SKIPPED: A transient error, such as a lock timeout, prevented the takeover.
        FAILED: A permanent error prevented the takeover. This indicates a bug.
    """

    REQUEUED = "requeued"
    RETURNED = "returned"
    STOPPED = "stopped"
    EXHAUSTED = "exhausted"
    COMPLETED = "completed"
    NOT_DELIVERED = "not_delivered"
    OUTCOME_UNKNOWN = "outcome_unknown"
    WAITING = "waiting"
    CHANGED = "changed"
    SKIPPED = "skipped"
    FAILED = "failed"


TAKEOVERS = {
    Result.REQUEUED: "queued again",
    Result.STOPPED: "stopped as requested",
    Result.EXHAUSTED: "with no attempts left",
    Result.COMPLETED: "found to be delivered",
    Result.NOT_DELIVERED: "found not to be delivered",
    Result.OUTCOME_UNKNOWN: "with an unknown outcome",
}
"""The results that change an interrupted export, as the Health page words them. A returned lease is routine."""

for _result in Result:
    metrics.takeovers.labels(_result)  # Start at zero, or Prometheus would miss the first increment.


def recover() -> dict[str, int]:
    """Make one recovery pass over all export attempts whose leases have expired.

    Returns:
        A dictionary with the number of attempts for each `Result`. It also has an `unfinished` entry,
        which is 1 if the pass timed out or lost its database connection, and 0 otherwise.
    """
    run = _Run()
    try:
        unfinished = 0 if run.process_all() else 1
    except (DatabaseError, InterfaceError) as error:
        logger.warning("recovery_stopped", extra={"error": type(error).__name__, "detail": str(error)})
        unfinished = 1
        connection.close()
    metrics.recovery_unfinished.inc(unfinished)
    counts = {result.value: run.results[result] for result in Result} | {"unfinished": unfinished}
    if any(counts.values()):
        logger.info("recovery_finished", extra=counts)
    _record_takeovers(run.results)
    return counts


def _record_takeovers(results: Counter[Result]) -> None:
    takeovers = [f"{results[result]:,} {words}" for result, words in TAKEOVERS.items() if results[result]]
    if takeovers:
        record_action("reconciliation.recover", f"Took over interrupted exports: {', '.join(takeovers)}.")


def find_expired_attempts() -> list[ExportJob]:
    """Return the `Running` and `Delivering` exports with an expired lease, earliest expiry first."""
    live = ExportJob.objects.filter(status__in=(Status.RUNNING, Status.DELIVERING))
    expired = live.filter(lease_expires_at__lt=ClockTimestamp())
    return list(expired.order_by("lease_expires_at")[:MAX_ATTEMPTS_PER_RUN])


class _Takeover(TypedDict):
    job_id: UUID
    expired_attempt_id: UUID
    recovery_run_id: str


class _Run:
    def __init__(self) -> None:
        self.results: Counter[Result] = Counter()
        self._has_checked_servers = False
        self._name = f"recovery:{socket.gethostname()}:{os.getpid()}:{secrets.token_hex(4)}"
        self._deadline = time.monotonic() + MAX_RUN_SECONDS

    def process_all(self) -> bool:
        """Process all export attempts whose leases have expired.

        If the recorded evidence does not show whether a file was delivered, this method checks the partner's
        server and then evaluates the delivery again.

        Return True if the work finished within the time limit, `MAX_RUN_SECONDS`.
        """
        expired = find_expired_attempts()
        if not expired:
            return True
        execute(f"SET lock_timeout = {LOCK_TIMEOUT_MS}")
        try:
            if waiting := self._process(expired):
                check_remote_files(waiting, self._name)
                self._has_checked_servers = True
                waiting = self._process(waiting)
        finally:
            connection.close()  # Discards the lock_timeout.
        self.results[Result.WAITING] = len(waiting)
        return time.monotonic() < self._deadline

    def _process(self, jobs: list[ExportJob]) -> list[ExportJob]:
        """Try to take over the given exports, whose leases have expired.

        Return the exports that cannot be resolved until the partner's server has been checked.
        """
        waiting = []
        for job in jobs:
            if time.monotonic() >= self._deadline:
                break
            ids = {"job_id": str(job.id), "tenant_id": str(job.tenant_id), "attempt_id": str(job.attempt_id)}
            with bound_contextvars(**ids):
                result = self._try_to_take_over(job)
            if result is Result.WAITING:
                waiting.append(job)
            else:
                self.results[result] += 1
                metrics.takeovers.labels(result).inc()
        return waiting

    def _try_to_take_over(self, job: ExportJob) -> Result:
        """Take over one export attempt whose lease has expired, and return the result.

        If an SQL statement fails, return `SKIPPED` for a transient error or `FAILED` for a permanent error. If the
        database connection is lost, the exception propagates.
        """
        try:
            result = self._resolve(job) if job.status == Status.DELIVERING else self._take_over(job)
        except (DatabaseError, InterfaceError) as error:
            match classify_failure(error):
                case Failure.NOT_APPLIED:
                    # The health check assumes that each run takes up every returned lease. So an exception is recorded.
                    if job.is_lease_returned:
                        record_export_problem(job, error)
                    return Result.SKIPPED
                case Failure.ERROR:
                    return _record_failure(job, error)
                case Failure.NO_RESPONSE:
                    raise
                case failure:
                    assert_never(failure)
        except Exception as error:  # noqa: BLE001 - one export must not keep the others from being recovered
            return _record_failure(job, error)
        if result not in (Result.WAITING, Result.CHANGED):
            logger.info("attempt_taken_over", extra={"result": result})
        return result

    def _take_over(self, job: ExportJob) -> Result:
        """Take over a `Running` export after its lease has expired.

        The export is then stopped, requeued or marked as failed. This is safe because a `Running` export has not
        yet sent its file.
        """
        attempt = _Takeover(job_id=job.id, expired_attempt_id=job.get_attempt_id(), recovery_run_id=self._name)
        if job.stop_request_id is not None:
            return self._write("recover.stopped", Result.STOPPED, lambda: outcomes.stop_expired(**attempt))
        limit = get_settings().max_attempts
        requeued = Result.RETURNED if job.is_lease_returned else Result.REQUEUED
        result = self._write("recover.requeued", requeued, lambda: outcomes.requeue(**attempt, max_attempts=limit))
        if result is requeued:
            return result
        # Either no attempts are left, or the export has changed. The next statement applies only in the first case.
        return self._write(
            "recover.exhausted", Result.EXHAUSTED, lambda: outcomes.exhaust(**attempt, max_attempts=limit)
        )

    def _resolve(self, job: ExportJob) -> Result:
        """End an attempt that was interrupted during delivery.

        The delivery evidence determines the outcome: delivered, not delivered or unknown (invariant I6).
        """
        case = load_case(job)
        if case is None:
            return self._end(job, Result.OUTCOME_UNKNOWN, "The export's contract cannot be read.")
        case = self._record_lost_history(job, case)
        verdict = evaluate(case, Evaluator.RECOVERY)
        if verdict.conclusion is Conclusion.COMPLETED:
            return self._end(job, Result.COMPLETED, verdict.reason)
        if verdict.conclusion is not Conclusion.OUTCOME_UNKNOWN:
            return self._end(job, Result.NOT_DELIVERED, verdict.reason)
        if case.terms.can_check_files and not _was_checked(case):
            # Give up on the server only after this run has tried it, however long ago the lease expired.
            has_given_up = self._has_checked_servers and _is_overdue(job)
            if not has_given_up:
                return Result.WAITING
        return self._end(job, Result.OUTCOME_UNKNOWN, verdict.reason)

    def _record_lost_history(self, job: ExportJob, case: Case) -> Case:
        """Add `HistoryLost` evidence if a database rewind was detected after the delivery was authorized.

        The rewind may have erased the evidence that the file was published.
        """
        record = HistoryLost()
        rewinds = DatabaseRewind.objects.filter(detected_at__gt=job.delivery_authorized_at)
        if record in case.evidence or not rewinds.exists():
            return case
        ExportAttemptEvent.objects.append_evidence(
            job_id=job.id, attempt_id=job.get_attempt_id(), observed_by=self._name, detail=encode(record)
        )
        return case.with_evidence(record)

    def _end(self, job: ExportJob, result: Result, reason: str) -> Result:
        return self._write(
            "recover.resolved",
            result,
            lambda: outcomes.resolve(
                job_id=job.id,
                expired_attempt_id=job.get_attempt_id(),
                resolution=_STATUS_BY_RESULT[result],
                evidence_summary=reason,
                recovery_run_id=self._name,
            ),
        )

    def _write(self, point: str, result: Result, statement: Callable[[], WriteResult]) -> Result:
        """Run a takeover between the failpoints named `point`. Return `result` if it applied, or else `CHANGED`."""
        failpoint(f"{point}.before")
        written = statement()
        failpoint(f"{point}.after")
        return result if written is WriteResult.APPLIED else Result.CHANGED


_STATUS_BY_RESULT = {
    Result.COMPLETED: Status.COMPLETED,
    Result.NOT_DELIVERED: Status.FAILED,
    Result.OUTCOME_UNKNOWN: Status.OUTCOME_UNKNOWN,
}


def _record_failure(job: ExportJob, error: Exception) -> Result:
    logger.error("takeover_failed", exc_info=error)
    record_export_problem(job, error)
    return Result.FAILED


def _was_checked(case: Case) -> bool:
    return any(isinstance(record, LaterCheck) for record in case.evidence)


def _is_overdue(job: ExportJob) -> bool:
    """Return whether the export's lease expired at least `resolve_after_seconds` ago.

    After that time, the recovery job stops waiting for the partner's server.
    """
    cutoff = ClockTimestamp() - timedelta(seconds=get_settings().resolve_after_seconds)
    return ExportJob.objects.filter(id=job.id, lease_expires_at__lte=cutoff).exists()
