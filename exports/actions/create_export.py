"""Create an export, or recognise the one that the same request has already created.

Implements the reference's job creation (one statement: the job, its delivery key, its creation request and its
first wake-up) and INTERFACES' promise to a client that retries: the same id by the same client with the terms
first asked for is the same export, whatever has happened to it since.
"""

from __future__ import annotations

import logging
import time
import uuid
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import TYPE_CHECKING

from django.core.exceptions import ValidationError
from django.db import IntegrityError
from django.utils import timezone
from psycopg.errors import UniqueViolation
from structlog.contextvars import get_contextvars

from exports.contracts.contract import Contract
from exports.contracts.versions import find_contract
from exports.database.lost_response import write_or_reread
from exports.failpoints import failpoint
from exports.files.selections import check_selection, save_selection
from exports.models import CreationRequest, Destination, ExportJob, Selection
from exports.states import derive_delivery_key

if TYPE_CHECKING:
    from uuid import UUID


logger = logging.getLogger(__name__)

MAX_DELAY = timedelta(days=90)
GIVE_UP_SECONDS = 2.0
"""How long a definite "not now" is tried again: two clients with one id wait for each other far less, and the
person or system that asked is still there to ask again."""


@dataclass(frozen=True, slots=True)
class Created:
    """The export was brought into being by this call."""

    job: ExportJob


@dataclass(frozen=True, slots=True)
class Repeated:
    """The same request had created it before; `job` is as it is now."""

    job: ExportJob


@dataclass(frozen=True, slots=True)
class IdReused:
    """The id belongs to another client, another tenant or other terms; nothing was written."""


@dataclass(frozen=True, slots=True)
class Unsettled:
    """Neither the statement nor the row answered; asking again with `job_id` is safe and finds out."""

    job_id: UUID


Creation = Created | Repeated | IdReused | Unsettled


@dataclass(frozen=True, slots=True)
class _Request:
    """The requested export."""

    job_id: UUID
    tenant_id: UUID
    destination_id: UUID
    created_by: str
    selection_id: UUID | None
    not_before: datetime | None
    window_seconds: int


def create_export(
    destination: Destination,
    created_by: str,
    job_id: UUID | None = None,
    *,
    selection: Selection | None = None,
    not_before: datetime | None = None,
    from_console: bool = False,
) -> Creation:
    """Create an export. The caller has checked that `created_by` may export this tenant's contacts.

    Args:
        destination: The partner, which determines the tenant.
        created_by: The actor recorded in the history.
        job_id: The idempotency key, which becomes the export's ID. Generated if omitted.
        selection: Narrows the export; see `build_selection()`.
        not_before: The earliest start. A past time has no effect, so that a late retry is still valid.
        from_console: Whether the partner's cancellation window for the console applies.

    Raises:
        SelectionError: The selection does not suit the partner or the tenant's fields. Nothing was written.
    """
    request = _Request(
        job_id=job_id or uuid.uuid4(),
        tenant_id=destination.tenant_id,
        destination_id=destination.id,
        created_by=created_by,
        selection_id=selection.id if selection else None,
        not_before=not_before,
        window_seconds=get_cancellation_window(destination, from_console=from_console),
    )
    # A retry returns its export even if the contract or the fields have changed since.
    if selection is not None and not CreationRequest.objects.filter(job_id=request.job_id).exists():
        check_selection(selection, find_contract(destination.active_contract_id))
        save_selection(selection)
    unknown: Creation = Unsettled(request.job_id)
    answer = write_or_reread(
        lambda: _write(request),
        lambda: _read_back(request),
        unknown=unknown,
        give_up_at=time.monotonic() + GIVE_UP_SECONDS,
    )
    if isinstance(answer, Created):
        ids = {"job_id": str(request.job_id), "tenant_id": str(request.tenant_id)}
        logger.info("export_created", extra=ids | {"actor": created_by})
    return answer


def get_cancellation_window(destination: Destination, *, from_console: bool = False) -> int:
    """Return how many seconds a new export waits so that it can be canceled. The default applies without a contract."""
    name = "console_cancellation_seconds" if from_console else "cancellation_seconds"
    terms = destination.active_contract.terms if destination.active_contract else {}
    return int(terms.get(name, Contract.model_fields[name].default))


def validate_start_time(not_before: datetime) -> None:
    """Raise ValidationError for a start time so far ahead that it is probably a mistake."""
    if not_before > timezone.now() + MAX_DELAY:
        raise ValidationError(f"Choose a time within the next {MAX_DELAY.days} days, or use a schedule.")


def _write(request: _Request) -> Creation:
    failpoint("create.before")
    try:
        ExportJob.objects.create_export(
            job_id=request.job_id,
            tenant_id=request.tenant_id,
            destination_id=request.destination_id,
            delivery_key=derive_delivery_key(request.job_id),
            created_by=request.created_by,
            selection_id=request.selection_id,
            not_before=request.not_before,
            window_seconds=request.window_seconds,
            web_request_id=get_contextvars().get("request_id"),
        )
    except IntegrityError as error:
        if not isinstance(error.__cause__, UniqueViolation):
            raise
        return _whose(request)
    failpoint("create.after")
    return Created(ExportJob.objects.get(id=request.job_id))


def _read_back(request: _Request) -> Creation:
    """Say what the row shows after a lost answer; absent, the old session being over, it was not applied."""
    found = _whose(request)
    if isinstance(found, Repeated):
        first = CreationRequest.objects.get(job_id=request.job_id)
        return Created(found.job) if first.web_request_id == get_contextvars().get("request_id") else found
    absent = isinstance(found, IdReused) and not ExportJob.objects.filter(id=request.job_id).exists()
    return Unsettled(request.job_id) if absent else found


def _whose(request: _Request) -> Creation:
    """Tell an honest retry from a foreign use of the id by the terms that were first asked for.

    The creation request is compared, not the job: an edit of the terms since makes no retry dishonest.
    """
    first = CreationRequest.objects.filter(
        job_id=request.job_id,
        tenant_id=request.tenant_id,
        requested_by=request.created_by,
        destination_id=request.destination_id,
        replaces_job_id=None,
        selection=request.selection_id,
        not_before=request.not_before,
    )
    if not first.exists():
        return IdReused()
    return Repeated(ExportJob.objects.get(id=request.job_id))
