"""The state of one claimed attempt at an export."""

import logging
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from functools import cached_property, partial
from typing import TypeVar
from uuid import UUID

from django.db import DatabaseError, InterfaceError

from exports import metrics
from exports.contracts.contract import Contract
from exports.database.lost_response import retry_idempotent
from exports.delivery.verdicts.evidence import AboutToPublish, Evidence, Interrupted, encode
from exports.files.names import find_file_time, reserve_name
from exports.models import ExportJob, Selection
from exports.queue.holds import end_refused_hold, hold_destination, wake_next
from exports.sftp.connection import ConnectError, ConnectFailure
from exports.states import HoldCause
from exports.stop_signal import StopReason, StopSignal
from exports.worker.lease_renewer import HeldLease
from exports.worker.process import WorkerProcess
from exports.worker.progress import ProgressTracker
from exports.worker.writes import AttemptWrites

logger = logging.getLogger(__name__)

T = TypeVar("T")


class Attempt:
    """One worker's attempt to run an export. Implements `DeliveryRecorder`.

    The whole attempt uses the contract version under which the export was claimed.
    """

    lease: HeldLease

    def __init__(
        self,
        job: ExportJob,
        contract_id: UUID,
        contract: Contract,
        writes: AttemptWrites,
        worker: WorkerProcess,
        *,
        selection: Selection | None = None,
    ) -> None:
        self.selection = selection
        self.job = job
        self.contract_id = contract_id
        self.contract = contract
        self.writes = writes
        self.worker = worker
        self.stop = StopSignal()
        self.progress_tracker = ProgressTracker()

    @cached_property
    def file_time(self) -> datetime:
        """The time, in the contract's time zone, that replaces date placeholders such as those in the file name."""
        return self.read(partial(find_file_time, self.job, self.contract))

    @cached_property
    def final_name(self) -> str:
        """The name of the export's file on the partner's server.

        The first access to this property reserves the file's sequence number.
        """
        return self.write_idempotent(
            partial(reserve_name, self.job, self.writes.attempt_id, self.contract, self.file_time)
        )

    @contextmanager
    def watch(self, claimed_at: float) -> Iterator[None]:
        """Renew the lease, and watch for stop requests and shutdown, for the duration of the block.

        Args:
            claimed_at: The monotonic time just before the claim was sent.
        """
        job_id = self.job.id
        attempt_id = self.writes.attempt_id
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

    def read(self, read: Callable[[], T]) -> T:
        """Run a read-only query, retrying after a lost connection while the lease is valid."""
        return retry_idempotent(read, deadline=self.lease.current_until)

    def write_idempotent(self, statement: Callable[[], T]) -> T:
        """Run an idempotent database write. If the connection is lost, retry for as long as the lease is valid.

        Status changes are not idempotent, so they must use the methods of `self.writes` instead.
        """
        return retry_idempotent(statement, deadline=self.lease.current_until)

    def append(self, record: Evidence) -> None:
        """Store an evidence record about this attempt's delivery."""
        if isinstance(record, Interrupted):
            metrics.sftp_errors.labels(record.step, "interrupted").inc()
        self.writes.append(encode(record))

    def record_intent(self, record: AboutToPublish) -> bool:
        """Record that the attempt is about to publish its files, and return whether publishing is allowed."""
        return self.writes.record_intent(encode(record), self.contract.deadline_seconds)

    def confirm_ownership(self) -> bool:
        """Renew the lease now, and return whether this attempt still owns the export."""
        return self.lease.renew_now()

    def hold(self, cause: HoldCause, message: str, *, has_new_host_key: bool = False) -> None:
        """Put the partner's exports on hold. The recorded reason is `message` plus the partner's contact details."""
        reason = self.contract.add_contact(message)
        logger.warning("destination_held", extra={"cause": cause, "detail": message})
        self._write_hold(
            lambda: hold_destination(
                self.job.destination_id, cause, reason, self.worker.worker_id, has_new_host_key=has_new_host_key
            )
        )

    def hold_unreachable(self, error: Exception) -> None:
        """Put the partner's exports on hold until a periodic poll can use the partner's server again."""
        has_new_host_key = isinstance(error, ConnectError) and error.kind is ConnectFailure.HOST_KEY
        self.hold(HoldCause.UNREACHABLE, str(error), has_new_host_key=has_new_host_key)

    def end_hold(self) -> None:
        """End the partner's `Refused` hold after a successful delivery."""
        self._write_hold(lambda: end_refused_hold(self.job.destination_id, self.worker.worker_id))

    def wake_next(self) -> None:
        """Wake the next export that is waiting because of this partner's concurrency limit."""
        self._write_hold(lambda: wake_next(self.job.destination_id))

    def _write_hold(self, write: Callable[[], object]) -> None:
        """Store a hold or a wake-up message in the database. Errors are logged instead of raised.

        If the write fails, a later export attempt or a periodic job repeats the write.
        """
        try:
            self.write_idempotent(write)
        except (DatabaseError, InterfaceError):
            logger.exception("hold_write_failed")
