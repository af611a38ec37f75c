"""Takes over attempts whose lease has expired (reference: Recovery).

Every takeover is one statement that repeats all its conditions, so any number of runs may go on at once (I1, I3).
Recovery sends nothing and removes nothing.
"""

import logging
import os
import secrets
import socket
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from enum import StrEnum
from typing import Any, assert_never

from django.db import DatabaseError, InterfaceError, connection
from django.db.models import F
from structlog.contextvars import bound_contextvars

from exports import metrics
from exports.conf import get_settings
from exports.database.lost_response import Failure, classify_failure
from exports.delivery.verdicts.evidence import HistoryLost, LaterCheck, encode
from exports.delivery.verdicts.facts import Case
from exports.delivery.verdicts.proof_rules import Conclusion, Evaluator, evaluate
from exports.failpoints import failpoint
from exports.models import DatabaseRewind, ExportAttemptEvent, ExportJob
from exports.models.base import ClockTimestamp
from exports.queries.delivery_case import load_case
from exports.states import Status, WriteResult
from reconciliation.managers import outcomes
from reconciliation.remote_file_checks import can_check_files, check_remote_files

logger = logging.getLogger(__name__)

MOST_ATTEMPTS = 10_000
"""Attempts visited by one run; the next run takes the rest."""
RUN_SECONDS = 60.0
"""One lease: after that the scan is older than the leases it judged."""
LOCK_TIMEOUT_MS = 100
"""A cancellation holds a row for milliseconds. A row that is held longer is left to the next run."""
RETURNED_LEASE = datetime.fromtimestamp(0, UTC)
"""The lease of an attempt that its own worker gave back."""


class Result(StrEnum):
    """What became of one expired attempt in one run.

    WAITING: its partner has not answered yet. MOVED_ON: it renewed or ended since the scan. SKIPPED: its row was
    locked. FAILED: the database refuses for good, which is a bug.
    """

    REQUEUED = "requeued"
    RETURNED = "returned"
    STOPPED = "stopped"
    EXHAUSTED = "exhausted"
    COMPLETED = "completed"
    NOT_DELIVERED = "not_delivered"
    OUTCOME_UNKNOWN = "outcome_unknown"
    WAITING = "waiting"
    MOVED_ON = "moved_on"
    SKIPPED = "skipped"
    FAILED = "failed"


for _result in Result:
    metrics.takeovers.labels(_result)  # a counter that first appears at one shows no increase


def recover() -> dict[str, int]:
    """Visit every expired attempt once and return how many had which result; `unfinished` is 1 when some are left.

    Only the loss of the database ends a run early.
    """
    run = _Run()
    try:
        unfinished = int(not run.visit_all())
    except (DatabaseError, InterfaceError) as error:
        logger.warning("recovery_stopped", extra={"error": type(error).__name__, "words": str(error)})
        unfinished = 1
    finally:
        connection.close()  # it has the run's own lock_timeout
    metrics.recovery_unfinished.inc(unfinished)
    counts = {result.value: run.results[result] for result in Result} | {"unfinished": unfinished}
    if any(counts.values()):
        logger.info("recovered", extra=counts)
    return counts


def find_expired_attempts() -> list[Any]:
    """Return jobs whose attempt lost its lease, the longest expired first, with `expired_for` (a timedelta)."""
    live = ExportJob.objects.filter(status__in=(Status.RUNNING, Status.DELIVERING))
    expired = live.filter(lease_expires_at__lt=ClockTimestamp())
    with_age = expired.annotate(expired_for=ClockTimestamp() - F("lease_expires_at"))
    return list(with_age.order_by("lease_expires_at")[:MOST_ATTEMPTS])


class _Run:
    """One run: its name in the events it writes, and its results so far."""

    def __init__(self) -> None:
        self.results: Counter[Result] = Counter()
        self._were_asked = False
        self._name = f"recovery:{socket.gethostname()}:{os.getpid()}:{secrets.token_hex(4)}"
        self._stop_at = time.monotonic() + RUN_SECONDS

    def visit_all(self) -> bool:
        """Take over what can be judged now; look at partners for the rest, and judge that again. False: out of time."""
        with connection.cursor() as cursor:
            cursor.execute(f"SET lock_timeout = {LOCK_TIMEOUT_MS}")
        if waiting := self._visit(find_expired_attempts()):
            check_remote_files(waiting, self._name)
            self._were_asked = True
            waiting = self._visit(waiting)
        self.results[Result.WAITING] = len(waiting)
        return time.monotonic() < self._stop_at

    def _visit(self, jobs: list[Any]) -> list[Any]:
        """Take over these attempts and return those whose partner has to be looked at first."""
        waiting = []
        for job in jobs:
            if time.monotonic() >= self._stop_at:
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

    def _try_to_take_over(self, job: Any) -> Result:
        """Take over one attempt. What the database refuses concerns this attempt alone; its loss passes through."""
        try:
            result = self._resolve(job) if job.status == Status.DELIVERING else self._take_over(job)
        except (DatabaseError, InterfaceError) as error:
            match classify_failure(error):
                case Failure.NOT_APPLIED:
                    return Result.SKIPPED
                case Failure.ERROR:
                    logger.exception("takeover_refused")
                    return Result.FAILED
                case Failure.NO_ANSWER:
                    raise
                case failure:
                    assert_never(failure)
        if result not in (Result.WAITING, Result.MOVED_ON):
            logger.info("attempt_taken_over", extra={"result": result})
        return result

    def _take_over(self, job: Any) -> Result:
        """Stop, requeue or exhaust a Running attempt: nothing has left the process."""
        attempt = {"job_id": job.id, "expired_attempt_id": job.attempt_id, "recovery_run_id": self._name}
        if job.stop_request_id is not None:
            return self._write("recover.stopped", Result.STOPPED, lambda: outcomes.stop_expired(**attempt))
        attempt["max_attempts"] = get_settings().max_attempts
        requeued = Result.RETURNED if job.lease_expires_at == RETURNED_LEASE else Result.REQUEUED
        result = self._write("recover.requeued", requeued, lambda: outcomes.requeue(**attempt))
        if result is requeued:
            return result
        return self._write("recover.exhausted", Result.EXHAUSTED, lambda: outcomes.exhaust(**attempt))

    def _resolve(self, job: Any) -> Result:
        """End a Delivering attempt from its evidence: delivered, never published, or unknown (I6)."""
        case = load_case(job)
        if case is None:
            return self._end(job, Result.OUTCOME_UNKNOWN, "The contract of this attempt cannot be read.")
        case = self._record_lost_history(job, case)
        verdict = evaluate(case, Evaluator.RECOVERY)
        if verdict.conclusion is Conclusion.COMPLETED:
            return self._end(job, Result.COMPLETED, verdict.reason)
        if verdict.conclusion is not Conclusion.OUTCOME_UNKNOWN:
            return self._end(job, Result.NOT_DELIVERED, verdict.reason)
        gives_up = self._were_asked and job.expired_for >= timedelta(seconds=get_settings().resolve_after_seconds)
        if can_check_files(case) and not gives_up and not _was_looked_at(case):
            return Result.WAITING
        return self._end(job, Result.OUTCOME_UNKNOWN, verdict.reason)

    def _record_lost_history(self, job: ExportJob, case: Case) -> Case:
        """Add HistoryLost to an attempt that was authorized before a rewind: its file may have been published."""
        assert job.attempt_id is not None  # noqa: S101 - every Delivering export has an attempt
        record = HistoryLost()
        rewinds = DatabaseRewind.objects.filter(detected_at__gt=job.delivery_authorized_at)
        if record in case.evidence or not rewinds.exists():
            return case
        ExportAttemptEvent.objects.append_evidence(
            job_id=job.id, attempt_id=job.attempt_id, observed_by=self._name, detail=encode(record)
        )
        return replace(case, evidence=(*case.evidence, record))

    def _end(self, job: Any, result: Result, reason: str) -> Result:
        return self._write(
            "recover.resolved",
            result,
            lambda: outcomes.resolve(
                job_id=job.id,
                expired_attempt_id=job.attempt_id,
                resolution=_STATUS_OF[result],
                evidence_summary=reason,
                recovery_run_id=self._name,
            ),
        )

    def _write(self, point: str, result: Result, statement: Callable[[], WriteResult]) -> Result:
        failpoint(f"{point}.before")
        written = statement()
        failpoint(f"{point}.after")
        return result if written is WriteResult.APPLIED else Result.MOVED_ON


_STATUS_OF = {
    Result.COMPLETED: Status.COMPLETED,
    Result.NOT_DELIVERED: Status.FAILED,
    Result.OUTCOME_UNKNOWN: Status.OUTCOME_UNKNOWN,
}


def _was_looked_at(case: Case) -> bool:
    return any(isinstance(each, LaterCheck) for each in case.evidence)
