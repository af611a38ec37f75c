"""Handles requests to cancel an export (invariant I9).

Each request is decided while the export's row is locked. The request and its outcome are recorded
together.

The row lock blocks workers, so the transaction is kept short: a locking SELECT, a check for an earlier
request with the same ID, and at most two writes.
"""

import logging
from dataclasses import dataclass
from enum import StrEnum
from typing import NoReturn, assert_never
from uuid import UUID

import psycopg.errors
from django.db import DatabaseError, InterfaceError, transaction

from exports.actions.recalls import open_recall
from exports.conf import get_settings
from exports.database.lost_response import Failure, classify_failure, reread_after_loss
from exports.errors import ExportError
from exports.models import CancellationRequest, ExportJob
from exports.sql import execute
from exports.states import CancellationOutcome, Status, WriteResult
from exports.support.failpoints import failpoint

logger = logging.getLogger(__name__)
access_log = logging.getLogger("exports.access")

IN_TIME = frozenset({CancellationOutcome.CANCELED_WHILE_QUEUED, CancellationOutcome.STOP_REQUESTED})
"""The outcomes of a request that keeps its export from being sent."""


class ChangedUnderLockError(ExportError):
    """Raised if an export changes while its row is locked, which indicates a bug.

    The cancellation was not recorded.
    """


@dataclass(frozen=True, slots=True, kw_only=True)
class CancellationInput:
    """A request to cancel an export. A retry uses the same `request_id`."""

    tenant_id: UUID
    job_id: UUID
    request_id: UUID
    requested_by: str
    reason: str | None = None
    is_mistake_report: bool = False
    """Whether the file had already gone when the user opened the form."""
    is_bulk: bool = False
    """Whether the request is part of a bulk action, whose user may not have looked at this export."""


@dataclass(frozen=True, slots=True)
class Recorded:
    """Indicates that a cancellation request and its outcome were saved.

    `repeated` is true if an identical request had already been saved.
    """

    request: CancellationRequest
    repeated: bool


@dataclass(frozen=True, slots=True)
class NotFound:
    """Returned when the export does not exist or belongs to another tenant. Nothing was recorded."""

    request_id: UUID


@dataclass(frozen=True, slots=True)
class RequestIdReused:
    """Returned when the request ID was already used for another export or by another actor. Nothing was changed."""

    request_id: UUID


class BusyCause(StrEnum):
    REFUSED = "Refused"
    """The transaction was rolled back, so the cancellation request had no effect."""
    UNKNOWN = "Unknown"
    """The cancellation may or may not have been applied.

    The response from the database was lost. A later query for the cancellation request either failed or
    found no record.
    """


@dataclass(frozen=True, slots=True)
class Busy:
    """Returned when the outcome of a cancellation request could not be confirmed.

    The caller should retry with the same request ID.
    """

    request_id: UUID
    cause: BusyCause


CancellationResult = Recorded | NotFound | RequestIdReused | Busy


def request_cancellation(request: CancellationInput) -> CancellationResult:
    """Process a request to cancel an export, and record the outcome.

    A queued export is cancelled. For a running export, a stop is requested. The call is idempotent:
    repeating it with the same request ID returns the original outcome.

    The caller must check that the actor has the required permission and can access the tenant.

    Raises:
        ChangedUnderLockError: The export changed despite the row lock, which indicates a bug.
    """
    result = _process(request)
    logger.info(
        "cancellation_requested",
        extra=_get_log_fields(request) | {"actor": request.requested_by, "outcome": _get_result_code(result)},
    )
    return result


def _get_result_code(result: CancellationResult) -> str:
    """Return the result code to log for a cancellation request.

    An idempotent replay is logged as "Repeated", so that the original outcome is not counted twice.
    """
    if isinstance(result, Recorded):
        return "Repeated" if result.repeated else result.request.outcome
    return type(result).__name__


def _process(request: CancellationInput) -> CancellationResult:
    try:
        result = _decide_and_record(request)
    except (DatabaseError, InterfaceError) as error:
        return _handle_database_error(request, error)
    failpoint("cancel.commit.after")
    return result


def decide(status: Status, *, stop_requested: bool) -> CancellationOutcome:
    match status:
        case Status.QUEUED:
            return CancellationOutcome.CANCELED_WHILE_QUEUED
        case Status.RUNNING:
            if stop_requested:
                return CancellationOutcome.STOP_ALREADY_REQUESTED
            return CancellationOutcome.STOP_REQUESTED
        case Status.CANCELED:
            return CancellationOutcome.ALREADY_CANCELED
        case Status.REJECTED | Status.STOPPED | Status.FAILED:
            return CancellationOutcome.ALREADY_ENDED
        case Status.DELIVERING | Status.COMPLETED | Status.OUTCOME_UNKNOWN:
            return CancellationOutcome.TOO_LATE
        case _:
            assert_never(status)


def _decide_and_record(request: CancellationInput) -> CancellationResult:
    # Durable, because an outer transaction would keep the row locked and delay claims.
    with transaction.atomic(durable=True):
        _set_lock_timeout()
        found = _lock(request)
        if found is None:
            return _not_found(request)
        # The lock serializes concurrent submissions of the same request.
        earlier = _find(request)
        if earlier is not None:
            return _check_replay(request, earlier)
        outcome = decide(Status(found.status), stop_requested=found.stop_request_id is not None)
        if _write_outcome(request, outcome) is WriteResult.REFUSED:
            _raise_changed_under_lock(request, outcome)
        recorded = _record_request(request, found, outcome)
        if outcome is CancellationOutcome.TOO_LATE:
            open_recall(recorded, is_mistake_report=request.is_mistake_report, is_bulk=request.is_bulk)
        failpoint("cancel.commit.before")
        return Recorded(recorded, repeated=False)


def _set_lock_timeout() -> None:
    # Equivalent to SET LOCAL, which does not accept parameters.
    execute(
        "SELECT set_config('lock_timeout', %(value)s, true)", {"value": f"{get_settings().cancel_lock_timeout_ms}ms"}
    )


def _lock(request: CancellationInput) -> ExportJob | None:
    return ExportJob.objects.lock_for_cancellation(tenant_id=request.tenant_id, job_id=request.job_id)


def _find(request: CancellationInput) -> CancellationRequest | None:
    return CancellationRequest.objects.filter(tenant_id=request.tenant_id, id=request.request_id).first()


def _check_replay(request: CancellationInput, earlier: CancellationRequest) -> CancellationResult:
    # The reason is not compared: a retry keeps the first reason.
    if (earlier.job_id, earlier.requested_by) == (request.job_id, request.requested_by):
        return Recorded(earlier, repeated=True)
    return RequestIdReused(request.request_id)


def _write_outcome(request: CancellationInput, outcome: CancellationOutcome) -> WriteResult:
    jobs = ExportJob.objects
    ids = {"tenant_id": request.tenant_id, "job_id": request.job_id, "request_id": request.request_id}
    match outcome:
        case CancellationOutcome.CANCELED_WHILE_QUEUED:
            return jobs.cancel_queued(**ids)
        case CancellationOutcome.STOP_REQUESTED:
            return jobs.request_stop(**ids)
        case (
            CancellationOutcome.STOP_ALREADY_REQUESTED
            | CancellationOutcome.ALREADY_CANCELED
            | CancellationOutcome.ALREADY_ENDED
            | CancellationOutcome.TOO_LATE
        ):
            return WriteResult.APPLIED  # these outcomes change nothing on the job
        case _:
            assert_never(outcome)


def _record_request(request: CancellationInput, found: ExportJob, outcome: CancellationOutcome) -> CancellationRequest:
    recorded: CancellationRequest = CancellationRequest.objects.record(
        tenant_id=request.tenant_id,
        request_id=request.request_id,
        job_id=request.job_id,
        requested_by=request.requested_by,
        reason=request.reason,
        outcome=outcome.value,
        found_status=found.status,
        found_attempt_id=found.attempt_id,
        found_attempt_count=found.attempt_count,
        found_delivery_authorized_at=found.delivery_authorized_at,
    )
    return recorded


def _raise_changed_under_lock(request: CancellationInput, outcome: CancellationOutcome) -> NoReturn:
    # This should be impossible while the row is locked. Roll back rather than record an incorrect outcome.
    logger.critical("cancellation_not_recorded", extra=_get_log_fields(request) | {"outcome": outcome.value})
    raise ChangedUnderLockError(f"export {request.job_id} changed under its row lock; nothing was recorded")


def _not_found(request: CancellationInput) -> NotFound:
    access_log.info("export_to_cancel_not_found", extra=_get_log_fields(request) | {"actor": request.requested_by})
    return NotFound(request.request_id)


def _get_log_fields(request: CancellationInput) -> dict[str, str]:
    """Return the IDs to log for a cancellation request.

    The request's ID is logged as `cancellation_id`, because the log field `request_id` identifies the HTTP request.
    """
    return {
        "job_id": str(request.job_id),
        "tenant_id": str(request.tenant_id),
        "cancellation_id": str(request.request_id),
    }


def _handle_database_error(request: CancellationInput, error: Exception) -> CancellationResult:
    match classify_failure(error):
        case Failure.NOT_APPLIED:
            return Busy(request.request_id, BusyCause.REFUSED)
        case Failure.NO_RESPONSE:
            return _reread(request)
        case Failure.ERROR:
            return _handle_id_conflict(request, error)
        case failure:
            assert_never(failure)


def _handle_id_conflict(request: CancellationInput, error: Exception) -> CancellationResult:
    # A concurrent request with the same ID for another export holds a different lock, and may commit first.
    if not isinstance(error.__cause__, psycopg.errors.UniqueViolation):
        raise error
    return _reread(request)


def _reread(request: CancellationInput) -> CancellationResult:
    # The transaction has ended or its connection was lost, so read the record on a new connection.
    unknown: CancellationResult = Busy(request.request_id, BusyCause.UNKNOWN)

    def reread() -> CancellationResult:
        earlier = _find(request)
        if earlier is None:
            return unknown
        return _check_replay(request, earlier)

    return reread_after_loss(reread, unknown=unknown)
