"""Send a queued export to another destination: a new version of its terms, and a new wake-up (I1, I5).

One statement does all of it: the row, its version, the outbox row and the record of who and why. A worker that
had evaluated the old terms fails its claim; the wake-up brings the export to one that evaluates the new ones.
"""

from __future__ import annotations

import logging
from dataclasses import dataclass
from typing import TYPE_CHECKING, assert_never

from django.db import DatabaseError, InterfaceError

from exports.database.lost_response import Failure, classify_failure, reread_after_loss
from exports.failpoints import failpoint
from exports.models import ExportJob, TermsChange

if TYPE_CHECKING:
    from uuid import UUID

logger = logging.getLogger(__name__)

RETRY_AFTER_SECONDS = 1
"""When an edit that got no answer is worth another try: rows are held for milliseconds."""


@dataclass(frozen=True, slots=True, kw_only=True)
class TermsEdit:
    """One person's or client's wish: this export, in the version they looked at, to that destination."""

    tenant_id: UUID
    job_id: UUID
    destination_id: UUID
    expected_version: int
    changed_by: str
    reason: str | None = None


@dataclass(frozen=True, slots=True)
class Changed:
    """The export goes to the new destination, under this version."""

    version: int


@dataclass(frozen=True, slots=True)
class NotChanged:
    """It started, ended, was edited since it was looked at, is a replacement, or may not go there; `job` is now."""

    job: ExportJob


@dataclass(frozen=True, slots=True)
class NoSuchExport:
    """No such export in this tenant; another tenant's looks exactly like a missing one."""


@dataclass(frozen=True, slots=True)
class TermsBusy:
    """The database gave no answer, and no record of this edit could be read; ask again with the same version."""

    retry_after_seconds: int = RETRY_AFTER_SECONDS


TermsAnswer = Changed | NotChanged | NoSuchExport | TermsBusy


def change_terms(edit: TermsEdit) -> TermsAnswer:
    """Apply an edit of a queued export's terms, or say why nothing changed; other database errors pass through."""
    failpoint("terms.before")
    try:
        answer = _change(edit)
    except (DatabaseError, InterfaceError) as error:
        return _without_an_answer(edit, error)
    failpoint("terms.after")
    return answer


def _change(edit: TermsEdit) -> TermsAnswer:
    version = ExportJob.objects.change_terms(
        tenant_id=edit.tenant_id,
        job_id=edit.job_id,
        destination_id=edit.destination_id,
        expected_version=edit.expected_version,
        changed_by=edit.changed_by,
        reason=edit.reason,
    )
    if version is None:  # also what an edit finds that was sent again because its answer was lost
        return _find_recorded(edit) or _as_it_is(edit)
    ids = {"job_id": str(edit.job_id), "tenant_id": str(edit.tenant_id)}
    logger.info("terms_changed", extra=ids | {"actor": edit.changed_by, "version": version})
    return Changed(version)


def _without_an_answer(edit: TermsEdit, error: Exception) -> TermsAnswer:
    match classify_failure(error):
        case Failure.NOT_APPLIED:
            return TermsBusy()
        case Failure.NO_ANSWER:
            unknown: TermsAnswer = TermsBusy()
            return reread_after_loss(lambda: _what_came_of_it(edit), unknown=unknown)
        case Failure.ERROR:
            raise error
        case failure:
            assert_never(failure)


def _find_recorded(edit: TermsEdit) -> Changed | None:
    # Only this edit's own record proves it: the same version may be another person's edit.
    version = edit.expected_version + 1
    recorded = TermsChange.objects.filter(
        job_id=edit.job_id,
        version=version,
        to_destination_id=edit.destination_id,
        changed_by=edit.changed_by,
        reason=edit.reason,
    )
    return Changed(version) if recorded.exists() else None


def _what_came_of_it(edit: TermsEdit) -> TermsAnswer:
    if recorded := _find_recorded(edit):
        return recorded
    current = _as_it_is(edit)
    untouched = isinstance(current, NotChanged) and current.job.version == edit.expected_version
    return TermsBusy() if untouched else current


def _as_it_is(edit: TermsEdit) -> NotChanged | NoSuchExport:
    job = ExportJob.objects.filter(id=edit.job_id, tenant_id=edit.tenant_id).first()
    return NoSuchExport() if job is None else NotChanged(job)
