"""The state of one claimed attempt at an export."""

import logging
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from functools import cached_property, partial
from typing import assert_never
from uuid import UUID

from django.db import DatabaseError, InterfaceError

from exports import metrics
from exports.choices import HoldCause
from exports.contracts.contract import Contract
from exports.database.lost_response import retry_idempotent
from exports.delivery.evidence import AboutToPublish, Evidence, encode
from exports.delivery.proof_rules import Conclusion, Verdict
from exports.errors import PartnerUnavailableError
from exports.files.names import find_file_time, reserve_name
from exports.files.spool import ExportFile
from exports.models import ExportAttemptEvent, ExportJob, Selection
from exports.queries.delivery_case import load_evidence_since_approval
from exports.queue.holds import STRANDED_AFTER, end_refused_hold, hold_destination, wake_next
from exports.queue.sources import ExportWithSources
from exports.states import FailureReason, PublishingResult, Status, WriteResult
from exports.support.stop_signal import StopReason, StopSignal
from exports.worker.lease_renewer import HeldLease
from exports.worker.process import WorkerProcess
from exports.worker.progress import ProgressTracker
from exports.worker.writes import AttemptWrites, FinalWriteResult

logger = logging.getLogger(__name__)


class Attempt:
    """One worker's attempt to run an export. A transport sees it only as an `AttemptContext`.

    From start to finish, the attempt uses the contract version that was active when the export was claimed.
    """

    lease: HeldLease

    def __init__(
        self,
        export: ExportWithSources,
        contract_id: UUID,
        contract: Contract,
        writes: AttemptWrites,
        worker: WorkerProcess,
        *,
        selection: Selection | None = None,
    ) -> None:
        self.id = writes.attempt_id
        self.worker_id = worker.worker_id
        self.selection = selection
        self.export = export
        self.job = export.job
        self.contract_id = contract_id
        self.contract = contract
        self.writes = writes
        self.worker = worker
        self.stop = StopSignal()
        self.progress_tracker = ProgressTracker()

    @cached_property
    def file_time(self) -> datetime:
        """The time used for date placeholders, such as `{yyyy}` in the file name.

        The value is in the contract's time zone.
        """
        return self.read(partial(find_file_time, self.job, self.contract, self.export))

    @cached_property
    def final_name(self) -> str:
        """The name of the export's file on the partner's server.

        The first access to this property reserves the file's sequence number.
        """
        return self.write_idempotent(partial(reserve_name, self.job, self.id, self.contract, self.file_time))

    @contextmanager
    def watch(self, claimed_at: float) -> Iterator[None]:
        """Keep this attempt's lease alive while the `with` block runs, and watch for reasons to stop.

        The attempt's stop signal is set if the export is cancelled or the lease is lost. It is also set if the
        worker is shutting down and the drain timeout expires.

        Args:
            claimed_at: The value of `time.monotonic()` just before the worker ran the SQL to claim the export.
        """
        job_id = self.job.id
        attempt_id = self.id
        worker = self.worker
        self.lease = worker.renewer.start_renewing(
            job_id, attempt_id, partial(self.stop.set, StopReason.LEASE_LOST), claimed_at
        )
        self.writes.before_last_write = self.lease.expect_end
        worker.watcher.watch(
            job_id, attempt_id, partial(self.stop.set, StopReason.STOP_REQUESTED), self.progress_tracker
        )
        unregister_drain = worker.drain.on_drain_timeout(partial(self.stop.set, StopReason.DRAINING))
        try:
            yield
        finally:
            unregister_drain()
            worker.watcher.forget(attempt_id)
            self.lease.finish()

    def read[T](self, read: Callable[[], T]) -> T:
        """Run a read-only query and return its result.

        If the connection is lost, retry until the export attempt's lease expires.
        """
        return retry_idempotent(read, deadline=self.lease.current_until)

    def write_idempotent[T](self, statement: Callable[[], T]) -> T:
        """Run an idempotent database write. If the connection is lost, retry for as long as the lease is valid.

        Status changes are not idempotent, so they must use the methods of `self.writes` instead.
        """
        return retry_idempotent(statement, deadline=self.lease.current_until)

    def report_uploaded(self, size: int) -> None:
        self.progress_tracker.uploaded(size)

    def append(self, record: Evidence) -> bool:
        return self.writes.append(encode(record))

    def record_intent(self, record: AboutToPublish, *, sends_contacts: bool) -> PublishingResult:
        """Run `record_publishing`. Only `RECORDED` allows the files to be published."""
        deadline_seconds = self.contract.connection.deadline_seconds
        return self.writes.record_intent(encode(record), deadline_seconds, sends_contacts=sends_contacts)

    def append_to_original(self, record: Evidence) -> None:
        original = self.read(lambda: ExportJob.objects.get(id=self.job.original_id))
        self.write_idempotent(
            lambda: ExportAttemptEvent.objects.append_evidence(
                job_id=original.id,
                attempt_id=original.get_attempt_id(),
                observed_by=self.worker_id,
                detail=encode(record),
            )
        )

    def load_evidence_since_approval(self) -> tuple[Evidence, ...]:
        return self.read(partial(load_evidence_since_approval, self.job))

    def finish(self, file: ExportFile, verdict: Verdict, evidence: Evidence | None) -> None:
        """Record the outcome of the delivery, together with its last evidence.

        If the outcome is unknown and the worker's shutdown grace period has ended, store only the evidence. The
        recovery job then determines the outcome later.
        """
        metrics.verdicts.labels(verdict.conclusion, verdict.proof).inc()
        if verdict.conclusion is Conclusion.COMPLETED:
            metrics.delivered_bytes.inc(file.bytes)
        if verdict.conclusion is Conclusion.OUTCOME_UNKNOWN and self.worker.drain.is_over:
            logger.info("delivery_left_to_recovery")
            if evidence is not None:
                self.append(evidence)
            return
        status, reason = _get_status(verdict.conclusion)
        last = None if evidence is None else encode(evidence)
        written = self.writes.finish_delivery(status, reason, verdict.reason, last)
        logger.info("delivery_ended", extra={"outcome": status, "proof": verdict.proof, "written": written})

    def complete_in(self, transaction: Callable[[], WriteResult]) -> None:
        written = self.writes.complete_delivery(transaction)
        logger.info("delivery_ended", extra={"outcome": Status.COMPLETED, "written": written})

    def fail(self, reason: FailureReason, detail: str) -> None:
        self.writes.finish_failed(reason, detail)

    def release(self) -> None:
        """End this attempt by releasing its lease, so that the recovery job requeues the export.

        The attempt does not count toward the attempt limit. If a cancellation was requested, the export is
        marked as `Stopped` instead of being queued.
        """
        self.lease.finish()
        if self.writes.finish_stopped("before delivery") is not FinalWriteResult.APPLIED:
            self.writes.return_lease()

    def hold(self, cause: HoldCause, message: str, *, has_new_identity: bool = False, is_outage: bool = False) -> None:
        """Put the partner's exports on hold, with `message` as the reason.

        If the contract includes the partner's contact details, append them to the reason.
        """
        reason = self.contract.connection.add_contact(message)
        logger.warning("destination_held", extra={"cause": cause, "detail": message})
        self._write_hold(
            lambda: hold_destination(
                self.job.destination_id,
                cause,
                reason,
                self.worker_id,
                has_new_identity=has_new_identity,
                is_outage=is_outage,
            )
        )

    def hold_unreachable(self, error: PartnerUnavailableError) -> None:
        """Put the partner's exports on hold because the partner's server is unreachable.

        The server is then polled periodically. The hold ends when the server works again.
        """
        self.hold(HoldCause.UNREACHABLE, str(error), has_new_identity=error.has_new_identity, is_outage=error.is_outage)

    def end_hold(self) -> None:
        """End the partner's `Refused` hold, if there is one.

        Call this after a successful delivery.
        """
        self._write_hold(lambda: end_refused_hold(self.job.destination_id, self.worker_id))

    def wake_next(self) -> None:
        was_late = self.job.woken_at - self.job.created_at >= STRANDED_AFTER
        self._write_hold(lambda: wake_next(self.job.destination_id, was_late=was_late))

    def _write_hold(self, write: Callable[[], object]) -> None:
        """Call `write` to update a hold or add a wake-up message.

        Database errors are logged instead of raised. Another export attempt or a background job will make the
        change later.
        """
        try:
            self.write_idempotent(write)
        except DatabaseError, InterfaceError:
            logger.exception("hold_write_failed")


def _get_status(conclusion: Conclusion) -> tuple[Status, FailureReason | None]:
    match conclusion:
        case Conclusion.COMPLETED:
            return Status.COMPLETED, None
        case Conclusion.OUTCOME_UNKNOWN:
            return Status.OUTCOME_UNKNOWN, None
        case Conclusion.NOT_DELIVERED | Conclusion.FINAL_NAME_OCCUPIED | Conclusion.ORIGINAL_DELIVERED:
            return Status.FAILED, FailureReason(conclusion.value)
        case never:
            assert_never(never)
