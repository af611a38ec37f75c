"""The steps of an export attempt that come before the upload.

The worker builds the file, runs the safety checks, connects to the partner's server and authorizes the
delivery. None of these steps sends contact data. If a step fails, the worker can therefore record the
failure with a single conditional database write. An attempt that has lost its lease does not write to
the export's row.
"""

import logging
from dataclasses import dataclass
from functools import partial
from typing import Final, assert_never

from exports import metrics
from exports.delivery.evidence import Found, NotPublished, NotPublishedReason
from exports.delivery.facts import ExpectedFile
from exports.errors import BuildInterruptedError, BuildStoppedError, ExportBuildError
from exports.files.builder import build
from exports.files.selections import get_conditions, get_rule
from exports.files.spool import ExportFile
from exports.queries.delivery_case import add_earlier_files, build_case
from exports.queue.holds import hold_for_review, hold_uncollected
from exports.states import Authorization, FailureReason, HoldCause
from exports.support.failpoints import failpoint
from exports.support.stop_signal import StopReason
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.connections import SessionPool
from exports.transports.sftp.contract_overlaps import find_overlap, was_approved_untested
from exports.transports.sftp.fencing import begin_fencing
from exports.transports.sftp.preflight import PartnerRefusedError
from exports.transports.sftp.publishing import PartnerDelivery
from exports.transports.sftp.reused_names import stat_final_names
from exports.transports.sftp.session import SftpSession
from exports.worker.attempt import Attempt
from exports.worker.contact_bitmap import record_piece, split_bitmap
from exports.worker.file_checks import find_unaccepted_findings
from exports.worker.progress import Phase
from exports.worker.writes import FinalWriteResult

logger = logging.getLogger(__name__)

_REBUILD_CAUSES: Final = {
    Authorization.CONTACT_SUPPRESSED: (NotPublishedReason.CONTACT_SUPPRESSED, "A privacy request excluded a contact"),
    Authorization.CONTACT_DELETED: (NotPublishedReason.CONTACT_DELETED, "A contact was deleted"),
    Authorization.LIST_CHANGED: (NotPublishedReason.LIST_CHANGED, "A list was changed"),
    Authorization.CONTACT_CHANGED: (NotPublishedReason.CONTACT_CHANGED, "A contact was changed"),
}


@dataclass(frozen=True, slots=True)
class Prepared:
    """An export that is ready to send: its local file, and the `PartnerDelivery` that will upload the file.

    The delivery has already been authorized.
    """

    file: ExportFile
    delivery: PartnerDelivery


def prepare(attempt: Attempt) -> Prepared | None:
    """Build the export file, connect to the partner's server and authorize the delivery.

    Return None if the delivery is not authorized. In that case, the attempt has either ended or been left to the
    recovery job.
    """
    file: ExportFile | None = None
    delivery: PartnerDelivery | None = None
    is_authorized = False
    try:
        if _hold_if_overlapping(attempt) or _hold_if_name_taken(attempt):
            return None
        file = _build(attempt)
        failpoint("build.after")  # Placed after the assignment, so that `finally` deletes the file.
        if not _hold_if_unsafe(attempt, file):
            delivery = _plan_delivery(attempt, file)
            is_authorized = _run_preflight(attempt, delivery) and _authorize(attempt, file)
    except BuildStoppedError:
        _end_stopped(attempt)
    except BuildInterruptedError as error:
        logger.warning("build_interrupted", extra={"detail": str(error)})
        _release(attempt)
    except ExportBuildError as error:
        attempt.writes.finish_failed(FailureReason.BUILD_FAILED, str(error), error.cause)
    except (ConnectError, PartnerRefusedError) as error:
        attempt.hold_unreachable(error)
        _release(attempt)
    finally:
        if not is_authorized:
            attempt.lease.finish()
            if file is not None:
                file.delete()
            if delivery is not None:
                delivery.close()
    return Prepared(file, delivery) if is_authorized and file and delivery else None


def _open_session(attempt: Attempt, pool: SessionPool) -> SftpSession:
    try:
        return pool.open(attempt.stop)
    except ConnectError:
        if attempt.stop.is_set:
            raise BuildStoppedError from None
        raise


def _hold_if_overlapping(attempt: Attempt) -> bool:
    """Pause the partner if its contract was approved untested and overlaps another. Return whether it was paused.

    Such a contract has not been compared with those of other tenants. It must sign in first, so that a tenant without
    access to the account learns nothing, and reserves none of the account's sequence numbers.
    """
    if not attempt.read(partial(was_approved_untested, attempt.contract_id)):
        return False
    pool = SessionPool(attempt.contract_id, attempt.contract)
    pool.release(_open_session(attempt, pool))
    found = attempt.read(lambda: find_overlap(attempt.job.destination, attempt.contract, has_access=True))
    if found:
        attempt.hold(HoldCause.PAUSED, found.describe(attempt.job.tenant_id))
        _release(attempt)
    return found is not None


def _hold_if_name_taken(attempt: Attempt) -> bool:
    """Put the export on hold if its file name is already in use on the partner's server.

    Return whether the export was put on hold. The hold lasts until the partner removes the existing file.

    This check runs early to avoid two needless steps: building the file, and fencing earlier attempts
    (blocking them from publishing).
    """
    if not attempt.contract.waits_for_collection:
        return False
    name = attempt.final_name
    pool = SessionPool(attempt.contract_id, attempt.contract)
    session = _open_session(attempt, pool)
    is_taken = Found.PRESENT in stat_final_names(session, attempt.contract, name)
    pool.release(session)
    if is_taken:
        _wait_for_collection(attempt)
    return is_taken


def _wait_for_collection(attempt: Attempt) -> None:
    worker = attempt.worker
    attempt.write_idempotent(partial(hold_uncollected, attempt.job, attempt.final_name, worker.worker_id))
    _release(attempt)


def _build(attempt: Attempt) -> ExportFile:
    failpoint("build.before")
    attempt.worker.threads.begin_step(attempt.job.destination_id)
    attempt.progress_tracker.begin(Phase.BUILDING)
    with metrics.phase_seconds.labels("build").time():
        file = build(
            attempt.job.id,
            attempt.writes.attempt_id,
            attempt.job.tenant_id,
            attempt.contract.with_values(attempt.job.column_values),
            attempt.stop,
            contract_id=attempt.contract_id,
            name=attempt.final_name,
            day=attempt.file_time.date(),
            conditions=get_conditions(attempt.selection) if attempt.selection else (),
            numbers=attempt.selection.numbers if attempt.selection else None,
            one_row_per=get_rule(attempt.selection) if attempt.selection else None,
            progress=attempt.progress_tracker.built,
        )
    attempt.progress_tracker.built(file.rows, file.bytes)
    metrics.built_rows.inc(file.rows)
    metrics.built_bytes.inc(file.bytes)
    return file


def _hold_if_unsafe(attempt: Attempt, file: ExportFile) -> bool:
    """Put the export on hold if a safety check fails. Return whether it was put on hold."""
    findings = attempt.read(lambda: find_unaccepted_findings(attempt.job, attempt.contract, file))
    if not findings:
        return False
    attempt.write_idempotent(lambda: hold_for_review(attempt.job, findings, attempt.worker.worker_id))
    _release(attempt)
    return True


def _plan_delivery(attempt: Attempt, file: ExportFile) -> PartnerDelivery:
    contract = attempt.contract
    data = ExpectedFile(attempt.final_name, file.bytes, file.sha256.hex(), file.rows)
    case = attempt.read(lambda: add_earlier_files(attempt.job, build_case(attempt.job, contract, data)))
    pool = SessionPool(attempt.contract_id, contract)
    return PartnerDelivery(
        case,
        attempt.writes.attempt_id,
        file.open,
        pool=pool,
        recorder=attempt,
        progress=attempt.progress_tracker.uploaded,
    )


def _run_preflight(attempt: Attempt, delivery: PartnerDelivery) -> bool:
    """Check the partner's folder before the upload, and return whether the delivery may proceed.

    If the final file name is already in use, the export is either put on hold or marked as `Failed`.
    """
    verdict = delivery.prepare(attempt.stop, begin_fencing(attempt))
    if verdict is None:
        return True
    if attempt.contract.waits_for_collection:
        _wait_for_collection(attempt)
    else:
        attempt.writes.finish_failed(FailureReason(verdict.conclusion), verdict.reason)
    return False


def _authorize(attempt: Attempt, file: ExportFile) -> bool:
    """Authorize the delivery in the database, and return True on success.

    If the attempt's lease has expired, renew it and try once more.
    """
    result = _authorize_once(attempt, file)
    if result is Authorization.LEASE_LAPSED and attempt.lease.renew_now():
        result = _authorize_once(attempt, file)
    match result:
        case Authorization.AUTHORIZED:
            logger.info("delivery_authorized", extra={"rows": file.rows, "bytes": file.bytes})
            return True
        case Authorization.STOP_RECORDED:
            attempt.writes.finish_stopped("before delivery")
        case Authorization.ORIGINAL_COMPLETED:
            attempt.writes.finish_failed(FailureReason.ORIGINAL_DELIVERED, None)
        case Authorization.FROZEN | Authorization.CONTRACT_CHANGED | Authorization.NAME_NOT_RESERVED:
            _release(attempt)
        case (
            Authorization.CONTACT_SUPPRESSED
            | Authorization.CONTACT_DELETED
            | Authorization.LIST_CHANGED
            | Authorization.CONTACT_CHANGED
        ):
            logger.info("file_outdated", extra={"result": result})
            reason, cause = _REBUILD_CAUSES[result]
            attempt.append(NotPublished(reason=reason, text=f"{cause} after the file was built."))
            _release(attempt)
        case Authorization.LEASE_LAPSED | Authorization.NOT_OWNER | Authorization.UNKNOWN:
            # Recovery reads from the row whether the attempt was authorized.
            logger.warning("delivery_not_authorized", extra={"result": result})
        case never:
            assert_never(never)
    return False


def _authorize_once(attempt: Attempt, file: ExportFile) -> Authorization:
    """Record which contacts are in `file`, and try once to authorize the delivery.

    The contacts are stored as a bitmap, which may be split into pieces. All pieces except the last are
    written first. A single SQL statement then checks all pieces, writes the last one and authorizes the delivery.
    """
    *earlier, last = split_bitmap(file.contacts)
    for piece in earlier:
        attempt.write_idempotent(partial(record_piece, attempt.writes.attempt_id, piece))
    return attempt.writes.authorize(file, attempt.final_name, last, lease_until=attempt.lease.current_until)


def _end_stopped(attempt: Attempt) -> None:
    """End an attempt that was interrupted. If its lease was lost, write nothing to the database."""
    match attempt.stop.reason:
        case StopReason.STOP_REQUESTED:
            attempt.writes.finish_stopped("while preparing")
        case StopReason.DRAINING:
            _release(attempt)
        case StopReason.LEASE_LOST | None:
            logger.info("attempt_stopped_without_write", extra={"reason": attempt.stop.reason})
        case never:
            assert_never(never)


def _release(attempt: Attempt) -> None:
    """End this attempt by releasing its lease, so that the recovery job requeues the export.

    The attempt does not count toward the attempt limit. If a cancellation was requested, the export is
    marked as `Stopped` instead of being queued.
    """
    attempt.lease.finish()
    if attempt.writes.finish_stopped("before delivery") is not FinalWriteResult.APPLIED:
        attempt.writes.return_lease()
