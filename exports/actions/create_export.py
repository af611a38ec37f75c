"""Idempotent creation of exports.

A single SQL statement writes the export, its delivery key, its creation request and its first outbox
message.

If a request is repeated with the same ID, actor and terms, the existing export is returned, whatever
its current status.
"""

import logging
import time
import uuid
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from uuid import UUID

from django.core.exceptions import ValidationError
from django.db import IntegrityError
from django.utils import timezone
from psycopg.errors import UniqueViolation
from structlog.contextvars import get_contextvars

from exports.actions.repeats import RepeatCheck, write_unless_repeated
from exports.contracts.contract import Contract
from exports.contracts.versions import read_contract
from exports.database.lost_response import write_or_reread
from exports.errors import ExportError
from exports.files.selections import check_selection, save_selection
from exports.models import CreationRequest, Destination, ExportJob, Selection
from exports.states import WriteResult, derive_delivery_key
from exports.support.failpoints import failpoint

logger = logging.getLogger(__name__)

MAX_DELAY = timedelta(days=90)
MAX_NAME_LENGTH = 100
RETRY_TIMEOUT_SECONDS = 2.0
"""How long to keep retrying after transient database errors. The time is short because the caller is waiting."""

NO_START_TIME = "A download cannot start later, because its file expires after an hour."


class CreationRefusedError(ExportError):
    """This partner takes downloads. A user with the role Downloaders starts them in the console."""


class ColumnValuesError(ExportError):
    """The values do not match the columns that the contract lets each export fill."""


@dataclass(frozen=True, slots=True)
class Created:
    job: ExportJob


@dataclass(frozen=True, slots=True)
class Repeated:
    """Returned when a request to create an export is repeated. `job` is the existing export in its current state."""

    job: ExportJob


@dataclass(frozen=True, slots=True)
class IdReused:
    """Returned when the export ID was already used by another actor or tenant, or with other parameters.

    Nothing was written.
    """


@dataclass(frozen=True, slots=True)
class ResultUnknown:
    """Returned when the database did not confirm whether the export was created. Retrying with `job_id` is safe."""

    job_id: UUID


CreationResult = Created | Repeated | IdReused | ResultUnknown


@dataclass(frozen=True, slots=True)
class _Request:
    job_id: UUID
    tenant_id: UUID
    destination_id: UUID
    created_by: str
    selection_id: UUID | None
    not_before: datetime | None
    name: str
    column_values: Mapping[str, str]
    counted_rows: int | None
    window_seconds: int


def create_export(
    destination: Destination,
    created_by: str,
    job_id: UUID | None = None,
    *,
    selection: Selection | None = None,
    not_before: datetime | None = None,
    name: str = "",
    column_values: Mapping[str, str] | None = None,
    counted_rows: int | None = None,
    from_console: bool = False,
    repeat_check: RepeatCheck | None = None,
) -> CreationResult:
    """Create an export.

    The caller must already have checked that `created_by` may export this tenant's contacts and, for a download
    partner, download them.

    Args:
        destination: The partner. The export belongs to this partner's tenant.
        created_by: The actor to record in the export's history.
        job_id: The idempotency key, which becomes the export's ID. Generated if omitted.
        selection: Limits the export to a subset of the contacts that the contract selects. See
            `build_selection()`.
        not_before: The earliest start time. A time in the past is accepted, so that a delayed retry does
            not fail.
        name: Shown in lists and found by searches.
        column_values: The text of the contract's per-export columns, by header. Each must match `COLUMN_VALUE`.
        counted_rows: How many rows the file would have now. It is only shown, and a retry may pass another number.
        from_console: Whether the request came from the console. If true, users have the contract's
            `console_cancellation_seconds` to cancel the export before it starts. Otherwise,
            `cancellation_seconds` applies.
        repeat_check: See `write_unless_repeated()`.

    Raises:
        RepeatError: The export would repeat a mailing. It was not created.
        SelectionError: The selection is not valid for the partner or the tenant's fields. Nothing was
            written.
        ColumnValuesError: The values do not match the contract's columns. Nothing was written.
        CreationRefusedError: A download was requested outside the console, or with a start time. Nothing was written.
    """
    check_starter(destination, from_console=from_console)
    if destination.traits.needs_user and not_before:
        raise CreationRefusedError(NO_START_TIME)

    request = _Request(
        job_id=job_id or uuid.uuid4(),
        tenant_id=destination.tenant_id,
        destination_id=destination.id,
        created_by=created_by,
        selection_id=selection.id if selection else None,
        not_before=not_before,
        name=name,
        column_values=column_values or {},
        counted_rows=counted_rows,
        window_seconds=get_cancellation_window(destination, from_console=from_console),
    )

    conflict = _find_value_conflict(destination, request.column_values)
    # A retry returns its export even if the contract or the fields have changed since.
    if (selection or conflict) and not CreationRequest.objects.filter(job_id=request.job_id).exists():
        check_terms(destination, selection, request.column_values)
        if selection:
            save_selection(selection)

    unknown: CreationResult = ResultUnknown(request.job_id)
    result = write_or_reread(
        lambda: _write(request, repeat_check),
        lambda: _reread(request),
        unknown=unknown,
        deadline=time.monotonic() + RETRY_TIMEOUT_SECONDS,
    )
    if isinstance(result, Created):
        ids = {"job_id": str(request.job_id), "tenant_id": str(request.tenant_id)}
        logger.info("export_created", extra=ids | {"actor": created_by})
    return result


def check_starter(destination: Destination, *, from_console: bool = False) -> None:
    if destination.traits.needs_user and not from_console:
        raise CreationRefusedError


def check_terms(destination: Destination, selection: Selection | None, column_values: Mapping[str, str]) -> None:
    """Raise ColumnValuesError or SelectionError unless the partner's contract allows an export with these terms."""
    if conflict := _find_value_conflict(destination, column_values):
        raise ColumnValuesError(conflict)
    if selection:
        check_selection(selection, read_contract(destination.active_contract_id))


def _find_value_conflict(destination: Destination, column_values: Mapping[str, str]) -> str:
    contract = read_contract(destination.active_contract_id)
    return contract.find_value_conflict(column_values) if contract else ""


def get_cancellation_window(destination: Destination, *, from_console: bool = False) -> int:
    """Return how many seconds a new export waits before it starts, so that users have time to cancel it.

    Until the destination has an active contract, its latest proposal applies, or else the default.
    """
    name = "console_cancellation_seconds" if from_console else "cancellation_seconds"
    version = destination.active_contract
    if version is None:
        version = destination.contracts.order_by("version").last()
    if version is None:
        return int(Contract.model_fields[name].default)
    return int(getattr(version, name))


def validate_start_time(not_before: datetime) -> None:
    """Raise ValidationError for a start time so far ahead that it is probably a mistake."""
    if not_before > timezone.now() + MAX_DELAY:
        raise ValidationError(f"Choose a time within the next {MAX_DELAY.days} days, or use a schedule.")


def _write(request: _Request, repeat_check: RepeatCheck | None) -> CreationResult:
    failpoint("create.before")
    try:
        write_unless_repeated(lambda: _insert(request), request.job_id, repeat_check)
    except IntegrityError as error:
        if not isinstance(error.__cause__, UniqueViolation):
            raise
        return _check_replay(request)
    failpoint("create.after")
    return Created(ExportJob.objects.get(id=request.job_id))


def _insert(request: _Request) -> bool:
    written = ExportJob.objects.create_export(
        job_id=request.job_id,
        tenant_id=request.tenant_id,
        destination_id=request.destination_id,
        delivery_key=derive_delivery_key(request.job_id),
        created_by=request.created_by,
        selection_id=request.selection_id,
        not_before=request.not_before,
        name=request.name,
        column_values=request.column_values,
        counted_rows=request.counted_rows,
        window_seconds=request.window_seconds,
        web_request_id=get_contextvars().get("request_id"),
    )
    return written is WriteResult.APPLIED


def _reread(request: _Request) -> CreationResult:
    """Check whether an INSERT created the export. Call this if the database's response was lost."""
    found = _check_replay(request)
    if isinstance(found, Repeated):
        # The ID of the HTTP request tells our own INSERT from that of an earlier submission.
        recorded = CreationRequest.objects.get(job_id=request.job_id)
        if recorded.web_request_id == get_contextvars().get("request_id"):
            return Created(found.job)
    elif not ExportJob.objects.filter(id=request.job_id).exists():
        return ResultUnknown(request.job_id)  # The INSERT may still commit.
    return found


def _check_replay(request: _Request) -> CreationResult:
    """Handle a request to create an export with an ID that is already in use.

    Return `Repeated` if an identical request created the existing export. Otherwise, return `IdReused`.

    The request is compared with the stored `CreationRequest`, because the export's destination may have
    changed since the export was created.
    """
    recorded = CreationRequest.objects.filter(
        job_id=request.job_id,
        tenant_id=request.tenant_id,
        requested_by=request.created_by,
        destination_id=request.destination_id,
        replaces_job_id=None,
        selection=request.selection_id,
        not_before=request.not_before,
        name=request.name,
        column_values=request.column_values,
    )
    if not recorded.exists():
        return IdReused()
    return Repeated(ExportJob.objects.get(id=request.job_id))
