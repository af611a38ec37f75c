"""The steps that an export attempt takes on an SFTP server. `publishing` has the protocol itself."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Final

from django.db import connection

from exports.delivery.evidence import Found
from exports.delivery.facts import ExpectedFile
from exports.errors import BuildStoppedError
from exports.files.spool import ExportFile
from exports.queries.delivery_case import add_earlier_files, build_case
from exports.queue.holds import hold_uncollected
from exports.states import FailureReason, HoldCause
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.connections import SessionPool
from exports.transports.sftp.contract_overlaps import find_overlap, was_approved_untested
from exports.transports.sftp.fencing import begin_fencing
from exports.transports.sftp.publishing import PartnerDelivery
from exports.transports.sftp.reused_names import stat_final_names
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.terms import waits_for_collection

if TYPE_CHECKING:
    from exports.worker.attempt import Attempt


class SftpDelivery:
    def __init__(self, attempt: Attempt, file: ExportFile, pool: SessionPool) -> None:
        job = attempt.job
        data = ExpectedFile(attempt.final_name, file.bytes, file.sha256.hex(), file.rows)
        case = attempt.read(lambda: add_earlier_files(job, build_case(job, attempt.contract.proof, data)))
        self._attempt: Final = attempt
        self._file: Final = file
        self._delivery: Final = PartnerDelivery(
            case,
            attempt.writes.attempt_id,
            file.open,
            pool=pool,
            recorder=attempt,
            progress=attempt.progress_tracker.uploaded,
        )

    def prepare(self) -> bool:
        """Fence earlier attempts and check the folder. If the name is taken, the export waits or fails."""
        attempt = self._attempt
        verdict = self._delivery.prepare(attempt.stop, begin_fencing(attempt))
        if verdict is None:
            return True
        if waits_for_collection(attempt.contract.proof):
            _wait_for_collection(attempt)
        else:
            attempt.writes.finish_failed(FailureReason(verdict.conclusion), verdict.reason)
        return False

    def run(self) -> None:
        # Many deliveries can be pausing at once; none of them keeps a database connection meanwhile.
        verdict = self._delivery.run(between_tries=connection.close)
        self._attempt.finish(self._file, verdict, self._delivery.last_evidence)

    def request_shutdown(self) -> None:
        self._delivery.request_shutdown()

    def close(self) -> None:
        self._delivery.close()


def hold_if_overlapping(attempt: Attempt, pool: SessionPool) -> bool:
    """Pause the partner if its contract was approved untested and overlaps another. Return whether it was paused.

    Such a contract has not been compared with those of other tenants. It must sign in first, so that a tenant without
    access to the account learns nothing, and reserves none of the account's sequence numbers.
    """
    if not attempt.read(partial(was_approved_untested, attempt.contract_id)):
        return False
    pool.release(_open_session(attempt, pool))
    found = attempt.read(lambda: find_overlap(attempt.job.destination, attempt.contract, has_access=True))
    if found:
        attempt.hold(HoldCause.PAUSED, found.describe(attempt.job.tenant_id))
        attempt.release()
    return found is not None


def hold_if_name_taken(attempt: Attempt, pool: SessionPool) -> bool:
    """Hold the export until the partner removes a file of the same name. Return whether there is such a file.

    This check runs early to avoid two needless steps: building the file, and fencing earlier attempts.
    """
    if not waits_for_collection(attempt.contract.proof):
        return False
    name = attempt.final_name
    session = _open_session(attempt, pool)
    is_taken = Found.PRESENT in stat_final_names(session, pool.terms, name)
    pool.release(session)
    if is_taken:
        _wait_for_collection(attempt)
    return is_taken


def _open_session(attempt: Attempt, pool: SessionPool) -> SftpSession:
    try:
        return pool.open(attempt.stop)
    except ConnectError:
        if attempt.stop.is_set:
            raise BuildStoppedError from None
        raise


def _wait_for_collection(attempt: Attempt) -> None:
    attempt.write_idempotent(partial(hold_uncollected, attempt.job, attempt.final_name, attempt.worker.worker_id))
    attempt.release()
