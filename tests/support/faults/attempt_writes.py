"""Test cases for the worker's database writes.

Each case gives the expected results of two faults: a lost query and a lost response.
"""

import time
import uuid
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from exports.files.spool import ExportFile
from exports.models import ExportAttemptEvent, ExportJob
from exports.states import Authorization, Claim, FailureReason, Status
from exports.worker.contact_bitmap import BitmapPiece
from exports.worker.writes import AttemptWrites, FinalWriteResult
from tests.support.constants import WORKER_ID
from tests.support.factories import ExportFactory, Recipient
from tests.support.queries import reload
from tests.support.roles import bind_role
from tests.support.transitions import cancel
from tests.support.waiting import WAIT_TIMEOUT_SECONDS

if TYPE_CHECKING:
    from collections.abc import Callable


RETRY_SECONDS = WAIT_TIMEOUT_SECONDS
FILE = ExportFile(Path("/nowhere"), rows=1, bytes=10, sha256=b"\1" * 32)


@dataclass(frozen=True)
class WriteContext:
    """The objects needed to test one of the worker's database writes."""

    recipient: Recipient
    job: ExportJob
    writes: AttemptWrites

    def status(self) -> str:
        """Fetch the export's current status."""
        return reload(self.job).status

    def events(self, kind: str) -> int:
        """Count the export's events of the given kind."""
        return ExportAttemptEvent.objects.filter(job_id=self.job.id, kind=kind).count()


@dataclass(frozen=True)
class AttemptWrite:
    """A test case that describes one of the worker's database writes and the results to expect.

    Attributes:
        applied: The expected result if the statement commits.
        after_lost_request: The expected result if the first try never reaches the database.
        unknown: The expected result if the database stays unreachable.
        before: The export's status before the write.
        after: The export's status after the write.
        event: The kind of event that the write records.
    """

    name: str
    statement: str | Callable[[str], bool]
    arrange: Callable[[Recipient], ExportJob]
    write: Callable[[WriteContext], Any]
    applied: Any
    after_lost_request: Any
    unknown: Any
    before: Status
    after: Status
    event: str | None

    def prepare(self, recipient: Recipient, using: str) -> WriteContext:
        """Create the export that this `AttemptWrite` needs, and return a `WriteContext`.

        `using` is the alias of the database connection that will perform the write.
        """
        job = self.arrange(recipient)
        attempt_id = reload(job).attempt_id or uuid.uuid4()
        writes = bind_role(
            using, AttemptWrites(job.id, attempt_id, WORKER_ID, lambda: time.monotonic() + RETRY_SECONDS)
        )
        return WriteContext(recipient, job, writes)

    def retries(self) -> bool:
        """Return whether the worker retries this write if the first try never reaches the database."""
        return bool(self.after_lost_request == self.applied)


def _running(recipient: Recipient) -> ExportJob:
    return ExportFactory.create(destination=recipient.destination, running=True)


def _stop_requested(recipient: Recipient) -> ExportJob:
    job = _running(recipient)
    cancel(job)
    return reload(job)


def _delivering(recipient: Recipient) -> ExportJob:
    return ExportFactory.create(destination=recipient.destination, delivering=True)


def _claim(context: WriteContext) -> Claim:
    return context.writes.claim(context.job, context.recipient.contract.id, max_running=2)


def _authorize(context: WriteContext) -> Authorization:
    name = context.recipient.file_path(context.job).name
    return context.writes.authorize(FILE, name, BitmapPiece([], b""), lease_until=time.monotonic() + RETRY_SECONDS)


ATTEMPT_WRITES = (
    AttemptWrite(
        name="claim",
        statement="claim",
        arrange=lambda recipient: ExportFactory.create(destination=recipient.destination),
        write=_claim,
        applied=Claim.CLAIMED,
        after_lost_request=Claim.UNKNOWN,  # The export is still queued, so its message is redelivered.
        unknown=Claim.UNKNOWN,
        before=Status.QUEUED,
        after=Status.RUNNING,
        event="Claimed",
    ),
    AttemptWrite(
        name="authorize",
        statement="authorize_delivery",
        arrange=_running,
        write=_authorize,
        applied=Authorization.AUTHORIZED,
        after_lost_request=Authorization.LEASE_LAPSED,  # The caller renews the lease and retries.
        unknown=Authorization.UNKNOWN,
        before=Status.RUNNING,
        after=Status.DELIVERING,
        event="DeliveryAuthorized",
    ),
    AttemptWrite(
        name="stopped",
        statement="finish_stopped",
        arrange=_stop_requested,
        write=lambda context: context.writes.finish_stopped("while building"),
        applied=FinalWriteResult.APPLIED,
        after_lost_request=FinalWriteResult.APPLIED,
        unknown=FinalWriteResult.UNKNOWN,
        before=Status.RUNNING,
        after=Status.STOPPED,
        event="Stopped",
    ),
    AttemptWrite(
        name="failed",
        statement="finish_failed",
        arrange=_running,
        write=lambda context: context.writes.finish_failed(FailureReason.BUILD_FAILED, "no disk"),
        applied=FinalWriteResult.APPLIED,
        after_lost_request=FinalWriteResult.APPLIED,
        unknown=FinalWriteResult.UNKNOWN,
        before=Status.RUNNING,
        after=Status.FAILED,
        event="Failed",
    ),
    AttemptWrite(
        name="finished",
        statement="finish_delivery",
        arrange=_delivering,
        write=lambda context: context.writes.finish_delivery(Status.COMPLETED, None, "seen"),
        applied=FinalWriteResult.APPLIED,
        after_lost_request=FinalWriteResult.APPLIED,
        unknown=FinalWriteResult.UNKNOWN,
        before=Status.DELIVERING,
        after=Status.COMPLETED,
        event="Finished",
    ),
    AttemptWrite(
        name="returned",
        statement="return_lease",
        arrange=_running,
        write=lambda context: context.writes.return_lease(),
        applied=FinalWriteResult.APPLIED,
        after_lost_request=FinalWriteResult.APPLIED,
        unknown=FinalWriteResult.UNKNOWN,
        before=Status.RUNNING,
        after=Status.RUNNING,
        event=None,
    ),
    AttemptWrite(
        name="evidence",
        statement="append_evidence",
        arrange=_delivering,
        write=lambda context: context.writes.append('{"v":1,"kind":"test"}'),
        applied=True,
        after_lost_request=True,
        unknown=False,
        before=Status.DELIVERING,
        after=Status.DELIVERING,
        event="DeliveryEvidence",
    ),
)
