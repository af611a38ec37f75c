"""The steps of an export attempt that come before the upload.

The worker builds the file, runs the safety checks, lets the transport prepare, and authorizes the
delivery. None of these steps sends contact data. If a step fails, the worker can therefore record the
failure with a single conditional database write. An attempt that has lost its lease does not write to
the export's row.
"""

import logging
from contextlib import nullcontext
from dataclasses import dataclass
from functools import partial
from typing import Final, assert_never, cast

from django.utils.functional import SimpleLazyObject

from exports import metrics
from exports.delivery.evidence import NotPublished, NotPublishedReason
from exports.errors import (
    BuildInterruptedError,
    BuildStoppedError,
    ExportBuildError,
    NewerDataError,
    PartnerUnavailableError,
)
from exports.files.builder import build
from exports.files.narrowing import load_query
from exports.files.sent_contacts import SentContacts
from exports.files.source import ContactQuery
from exports.files.spool import ExportFile
from exports.models import Destination
from exports.queries.findings import find_unaccepted_findings
from exports.queue.holds import hold_for_review
from exports.states import Authorization, FailureReason
from exports.support.failpoints import failpoint
from exports.support.stop_signal import StopReason
from exports.transports.base import Transfer, get_transport
from exports.worker.attempt import Attempt
from exports.worker.contact_bitmap import record_piece, split_bitmap
from exports.worker.counting import reading_all_contacts
from exports.worker.progress import Phase

logger = logging.getLogger(__name__)

_REBUILD_CAUSES: Final = {
    Authorization.CONTACT_SUPPRESSED: (NotPublishedReason.CONTACT_SUPPRESSED, "A privacy request excluded a contact"),
    Authorization.CONTACT_DELETED: (NotPublishedReason.CONTACT_DELETED, "A contact was deleted"),
    Authorization.LIST_CHANGED: (NotPublishedReason.LIST_CHANGED, "A list was changed"),
    Authorization.CONTACT_CHANGED: (NotPublishedReason.CONTACT_CHANGED, "A contact was changed"),
    Authorization.FILE_SENT: (NotPublishedReason.FILE_SENT, "Another file that it must not repeat was sent"),
}


@dataclass(frozen=True, slots=True)
class Prepared:
    """An export that is ready to send: its local file, and the `Transfer` that will hand it over.

    The delivery has already been authorized.
    """

    file: ExportFile
    transfer: Transfer


def prepare(attempt: Attempt) -> Prepared | None:
    """Build the export file, let the transport prepare, and authorize the delivery.

    Return None if the delivery is not authorized. In that case, the attempt has either ended or been left to the
    recovery job.
    """
    file: ExportFile | None = None
    transfer: Transfer | None = None
    is_authorized = False
    # Few deliveries need the partner's row, so they do not pay for its query.
    destination = SimpleLazyObject(lambda: attempt.read(lambda: attempt.job.destination))
    transport = get_transport(attempt.contract, cast("Destination", destination))
    try:
        if not transport.is_ready(attempt):
            return None
        query = _load_narrowed_query(attempt)
        file = _build_file(attempt, query)
        failpoint("build.after")  # Placed after the assignment, so that `finally` deletes the file.
        if not _hold_if_unsafe(attempt, file):
            transfer = transport.start(attempt, file)
            is_authorized = transfer.prepare() and _authorize(attempt, file, query.sent if query else None)
    except (
        BuildStoppedError,
        BuildInterruptedError,
        ExportBuildError,
        NewerDataError,
        PartnerUnavailableError,
    ) as error:
        _end_unprepared(attempt, error)
    finally:
        if not is_authorized:
            attempt.lease.finish()
            if file is not None:
                file.delete()
            if transfer is not None:
                transfer.close()
    if is_authorized and file and transfer:
        return Prepared(file, transfer)
    return None


def _end_unprepared(attempt: Attempt, error: Exception) -> None:
    match error:
        case BuildStoppedError():
            _end_stopped(attempt)
        case ExportBuildError():
            attempt.writes.finish_failed(FailureReason.BUILD_FAILED, str(error), error.cause)
        case PartnerUnavailableError():
            attempt.hold_unreachable(error)
            attempt.release()
        case _:
            logger.warning("build_interrupted", extra={"detail": str(error)})
            attempt.release()


def _load_narrowed_query(attempt: Attempt) -> ContactQuery | None:
    selection = attempt.selection
    if selection is None:
        return None
    job = attempt.job
    contract = attempt.contract.with_values(attempt.export.column_values)
    day = attempt.file_time.date()

    def load() -> ContactQuery:
        # Finding whom an open link would get can take as long as counting a file's rows.
        with reading_all_contacts() if selection.not_sent_recently else nullcontext():
            return load_query(job.tenant_id, contract, selection, day=day, delivery_key=job.delivery_key)

    return attempt.read(load)


def _build_file(attempt: Attempt, query: ContactQuery | None) -> ExportFile:
    failpoint("build.before")
    attempt.progress_tracker.begin(Phase.BUILDING)
    with attempt.worker.threads.building(attempt.stop), metrics.phase_seconds.labels("build").time():
        file = build(
            attempt.job.id,
            attempt.id,
            attempt.job.tenant_id,
            attempt.contract.with_values(attempt.export.column_values),
            attempt.stop,
            contract_id=attempt.contract_id,
            name=attempt.final_name,
            day=attempt.file_time.date(),
            query=query,
            progress=attempt.progress_tracker.built,
        )
    attempt.progress_tracker.built(file.rows, file.bytes)
    metrics.built_rows.inc(file.rows)
    metrics.built_bytes.inc(file.bytes)
    return file


def _hold_if_unsafe(attempt: Attempt, file: ExportFile) -> bool:
    """Run the safety checks. If they find a problem, put the export on hold, end the attempt and return True."""
    findings = attempt.read(
        lambda: find_unaccepted_findings(
            attempt.job, attempt.contract, file.counts, attempt.selection, attempt.export.holding_import_ids
        )
    )
    if not findings:
        return False
    attempt.write_idempotent(lambda: hold_for_review(attempt.job, findings, attempt.worker_id))
    attempt.release()
    return True


def _authorize(attempt: Attempt, file: ExportFile, left_out: SentContacts | None) -> bool:
    """Authorize the delivery in the database, and return True on success.

    If the attempt's lease has expired, renew it and try once more.
    """
    result = _authorize_once(attempt, file, left_out)
    if result is Authorization.LEASE_LAPSED and attempt.lease.renew_now():
        result = _authorize_once(attempt, file, left_out)
    match result:
        case Authorization.AUTHORIZED:
            logger.info("delivery_authorized", extra={"rows": file.rows, "bytes": file.bytes})
            return True
        case Authorization.STOP_RECORDED:
            attempt.writes.finish_stopped("before delivery")
        case Authorization.ORIGINAL_COMPLETED:
            attempt.writes.finish_failed(FailureReason.ORIGINAL_DELIVERED, None)
        case Authorization.FROZEN | Authorization.CONTRACT_CHANGED | Authorization.NAME_NOT_RESERVED:
            attempt.release()
        case (
            Authorization.CONTACT_SUPPRESSED
            | Authorization.CONTACT_DELETED
            | Authorization.LIST_CHANGED
            | Authorization.CONTACT_CHANGED
            | Authorization.FILE_SENT
        ):
            logger.info("file_outdated", extra={"result": result})
            reason, cause = _REBUILD_CAUSES[result]
            attempt.append(NotPublished(reason=reason, text=f"{cause} after the file was built."))
            attempt.release()
        case Authorization.LEASE_LAPSED | Authorization.NOT_OWNER | Authorization.UNKNOWN:
            # Recovery reads from the row whether the attempt was authorized.
            logger.warning("delivery_not_authorized", extra={"result": result})
        case never:
            assert_never(never)
    return False


def _authorize_once(attempt: Attempt, file: ExportFile, left_out: SentContacts | None) -> Authorization:
    """Record which contacts are in `file`, and try once to authorize the delivery.

    The contacts are stored as a bitmap, which may be split into pieces. All pieces except the last are
    written first. A single SQL statement then checks all pieces, writes the last one and authorizes the delivery.
    """
    *earlier, last = split_bitmap(file.contacts)
    for piece in earlier:
        attempt.write_idempotent(partial(record_piece, attempt.id, piece))
    return attempt.writes.authorize(
        file, attempt.final_name, last, lease_until=attempt.lease.current_until, left_out=left_out
    )


def _end_stopped(attempt: Attempt) -> None:
    """End an attempt that was interrupted. If its lease was lost, write nothing to the database."""
    match attempt.stop.reason:
        case StopReason.STOP_REQUESTED:
            attempt.writes.finish_stopped("while preparing")
        case StopReason.DRAINING:
            attempt.release()
        case StopReason.LEASE_LOST | None:
            logger.info("attempt_stopped_without_write", extra={"reason": attempt.stop.reason})
        case never:
            assert_never(never)
