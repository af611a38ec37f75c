"""Change the destination of a queued export (invariants I1, I5).

One SQL statement updates the export, increments its version, adds a wake-up message to the outbox and records
the change.

A worker may have read the export before the change. Because the version has changed, that worker cannot claim
the export. The wake-up message makes a worker evaluate the export again.
"""

import logging
from dataclasses import dataclass
from typing import assert_never
from uuid import UUID

from django.db import DatabaseError, InterfaceError

from exports.actions.create_export import get_cancellation_window
from exports.actions.repeats import RepeatCheck, write_unless_repeated
from exports.database.lost_response import Failure, classify_failure, reread_after_loss
from exports.models import Destination, ExportJob, TermsChange
from exports.support.failpoints import failpoint

logger = logging.getLogger(__name__)

DOWNLOADS_STAY = "An export cannot be moved to or from a partner without a server. Cancel it, and start a new one."


@dataclass(frozen=True, slots=True, kw_only=True)
class TermsEdit:
    """A request to move an export to a different destination (partner).

    The request is refused if the export's version differs from `expected_version`.
    """

    tenant_id: UUID
    job_id: UUID
    destination_id: UUID
    expected_version: int
    changed_by: str
    reason: str | None = None
    from_console: bool = False
    """Selects which of the new destination's cancellation windows applies. It starts with the edit."""
    repeat_check: RepeatCheck | None = None


@dataclass(frozen=True, slots=True)
class Changed:
    version: int


@dataclass(frozen=True, slots=True)
class NotChanged:
    """Returned when a request to change an export's destination is rejected.

    `job` is the export in its current state. The possible reasons for the rejection are:

    - The export is no longer queued.
    - The export's version differs from `expected_version`.
    - The export is a replacement for another export.
    - The export has values that were entered for its partner's columns.
    - The export cannot use the new destination.
    """

    job: ExportJob
    reason: str = ""
    """A message for the user, if the export's state does not explain the rejection."""


@dataclass(frozen=True, slots=True)
class ExportNotFound:
    """Returned when the export does not exist or belongs to another tenant."""


@dataclass(frozen=True, slots=True)
class TermsBusy:
    """Returned when a change to an export's destination could not be confirmed.

    The change may or may not have been saved. The caller should retry with the same `expected_version`.
    """


TermsResult = Changed | NotChanged | ExportNotFound | TermsBusy


def change_terms(edit: TermsEdit) -> TermsResult:
    """Change a queued export's destination. Idempotent.

    Return `TermsBusy` after a transient error, such as a lock timeout, or if the connection is lost and the
    result is unknown. Other database errors propagate, as does RepeatError.
    """
    failpoint("terms.before")
    try:
        result = _apply_edit(edit)
    except (DatabaseError, InterfaceError) as error:
        return _handle_database_error(edit, error)
    failpoint("terms.after")
    return result


def _apply_edit(edit: TermsEdit) -> TermsResult:
    destination = Destination.objects.filter(id=edit.destination_id, tenant_id=edit.tenant_id).first()
    # This needs no lock: a partner's kind never changes, so neither does an export's.
    job = ExportJob.objects.select_related("destination").filter(id=edit.job_id, tenant_id=edit.tenant_id).first()
    if job and destination and (job.destination.traits.stores_files or destination.traits.stores_files):
        return NotChanged(job, DOWNLOADS_STAY)

    is_changed = write_unless_repeated(lambda: _write_terms(edit, destination), edit.job_id, edit.repeat_check)
    if not is_changed:  # rejected, or a replay of an edit that was already applied
        if recorded := _find_recorded(edit):
            return recorded
        return _get_current_state(edit)

    version = edit.expected_version + 1
    ids = {"job_id": str(edit.job_id), "tenant_id": str(edit.tenant_id)}
    logger.info("terms_changed", extra=ids | {"actor": edit.changed_by, "version": version})
    return Changed(version)


def _write_terms(edit: TermsEdit, destination: Destination | None) -> bool:
    window_seconds = 0  # Without a destination, the statement changes nothing.
    if destination:
        window_seconds = get_cancellation_window(destination, from_console=edit.from_console)

    version = ExportJob.objects.change_terms(
        tenant_id=edit.tenant_id,
        job_id=edit.job_id,
        destination_id=edit.destination_id,
        expected_version=edit.expected_version,
        changed_by=edit.changed_by,
        reason=edit.reason,
        window_seconds=window_seconds,
    )
    return version is not None


def _handle_database_error(edit: TermsEdit, error: Exception) -> TermsResult:
    match classify_failure(error):
        case Failure.NOT_APPLIED:
            return TermsBusy()
        case Failure.NO_RESPONSE:
            unknown: TermsResult = TermsBusy()
            return reread_after_loss(lambda: _reread(edit), unknown=unknown)
        case Failure.ERROR:
            raise error
        case failure:
            assert_never(failure)


def _find_recorded(edit: TermsEdit) -> Changed | None:
    # The version number alone is not proof, because another user's edit may have produced it.
    version = edit.expected_version + 1
    recorded = TermsChange.objects.filter(
        job_id=edit.job_id,
        version=version,
        to_destination_id=edit.destination_id,
        changed_by=edit.changed_by,
        reason=edit.reason,
    )
    return Changed(version) if recorded.exists() else None


def _reread(edit: TermsEdit) -> TermsResult:
    """Find out whether the edit was applied, after the database's response was lost."""
    if recorded := _find_recorded(edit):
        return recorded
    current = _get_current_state(edit)
    if isinstance(current, NotChanged) and current.job.version == edit.expected_version:
        return TermsBusy()  # The edit was not applied, so the caller can retry it.
    return current


def _get_current_state(edit: TermsEdit) -> NotChanged | ExportNotFound:
    job = ExportJob.objects.filter(id=edit.job_id, tenant_id=edit.tenant_id).first()
    if job is None:
        return ExportNotFound()
    return NotChanged(job)
