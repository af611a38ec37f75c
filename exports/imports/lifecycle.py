"""Functions that change the status of an import, for example to queue, confirm or cancel it.

Each change is a conditional update. If two changes compete, only one succeeds.

The usual order of statuses is `Mapping` -> `Queued` -> `Running` -> `Completed` or `Failed`. An import
that needs user input pauses with the status `Mapping` or `Waiting` until a user queues it again. Any
unfinished import can become `Canceled`.
"""

import io
from typing import IO, Any, Final

from django.db import transaction
from django.db.models import Q, Sum

from exports.conf import get_settings
from exports.errors import NoSpaceError
from exports.imports.reading.import_settings import ImportSettings
from exports.imports.uploads import store_upload
from exports.models import (
    AuditEntry,
    ContactImport,
    DatabaseSync,
    ImportMode,
    ImportSource,
    ImportStatus,
    ImportTarget,
)
from exports.models.base import ClockTimestamp
from exports.models.imports import PAUSED_STATUSES, ContactImportQuerySet
from exports.queries.attention import STALLED_SOURCES

_IS_UNCONFIRMED: Final = Q(status=ImportStatus.WAITING, needs_review=False)
"""Matches waiting imports, except those that a user is in the middle of reviewing."""


def submit_import(record: ContactImport, file: IO[bytes]) -> None:
    """Save a new contact import and its uploaded file.

    Raises:
        IntegrityError: An import with the same ID already exists.
        NoSpaceError: The files of unfinished imports leave no room for it.
    """
    with transaction.atomic():
        record.save(force_insert=True)
        _require_space(record.created_by, file.seek(0, io.SEEK_END))
        record.size = store_upload(record.id, file)
        record.save(update_fields=["size"])


def _require_space(author: str, size: int) -> None:
    # Concurrent uploads do not see each other, but the web process limits those.
    waiting = ContactImport.objects.filter(finished_at=None)
    used = waiting.aggregate(total=Sum("size", default=0), own=Sum("size", filter=Q(created_by=author), default=0))
    budget = get_settings().temporary_bytes
    if used["own"] + size > budget // 2 or used["total"] + size > budget:
        raise NoSpaceError(
            "Unfinished imports take up the available space. Confirm or cancel them, or try again later."
        )


def start_sync(sync: DatabaseSync, created_by: str, *, needs_review: bool = False) -> ContactImport:
    """Queue an import for a `DatabaseSync`, or return the import that is already in progress.

    If `needs_review` is true, an unfinished import is ended and replaced. The first import for each
    `DatabaseSync` waits until a user maps the columns to contact fields.
    """
    with transaction.atomic():
        DatabaseSync.objects.select_for_update(no_key=True).get(id=sync.id)
        unfinished = sync.imports.filter(finished_at=None)
        if needs_review:
            # A failed run keeps holding exports, until a later one completes.
            detail = "Superseded by a later run."
            unfinished.filter(holds_exports=True).finish(ImportStatus.FAILED, detail=detail)
            unfinished.finish(ImportStatus.CANCELED, detail=detail)
        needs_review = needs_review or not sync.imports.filter(status=ImportStatus.COMPLETED).exists()
        # A changed sync must not run unattended until its preview has been confirmed.
        last_review = sync.imports.filter(needs_review=True).order_by("-created_at").first()
        if last_review is not None and last_review.status != ImportStatus.COMPLETED:
            needs_review = True
        # An unconfirmed run keeps holding exports until the new one has a result.
        return unfinished.exclude(_IS_UNCONFIRMED).first() or _create_run(sync, created_by, needs_review=needs_review)


def start_scheduled_sync(sync: DatabaseSync) -> None:
    """Queue a sync's due run. It fails if an earlier run still waits for a user, so that exports are held meanwhile."""
    with transaction.atomic():
        record = start_sync(sync, sync.actor)
        if record.status in PAUSED_STATUSES and not sync.imports.filter(holds_exports=True).exists():
            missed = sync.imports.filter(id=_create_run(sync, sync.actor, needs_review=False).id)
            missed.finish(ImportStatus.FAILED, detail=f"{record} of this sync must be reviewed first.")


def _create_run(sync: DatabaseSync, created_by: str, *, needs_review: bool) -> ContactImport:
    return ContactImport.objects.create(
        tenant_id=sync.tenant_id,
        source=ImportSource.SYNC,
        sync=sync,
        target=sync.target,
        target_list_id=sync.target_list_id,
        name=sync.name,
        mode=sync.mode,
        settings=_get_settings(sync).as_json(),
        needs_review=needs_review,
        created_by=created_by,
    )


def _get_settings(sync: DatabaseSync) -> ImportSettings:
    if not sync.fetches_files:
        return ImportSettings(is_query_result=True, encoding="utf-8", delimiter=",")
    reviewed = sync.imports.filter(status=ImportStatus.COMPLETED, needs_review=True).order_by("-created_at").first()
    if reviewed is None or sync.target == ImportTarget.CONTACTS:  # An import of contacts finds its earlier mapping.
        return ImportSettings()
    earlier = ImportSettings.model_validate(reviewed.settings)
    return ImportSettings(columns=earlier.columns, default_country=earlier.default_country)


def request_preview(record: ContactImport, settings: ImportSettings) -> bool:
    """Save a new column mapping for a paused import, and queue a preview of the import.

    Return False if the import is no longer paused.
    """
    paused = ContactImport.objects.filter(id=record.id, status__in=PAUSED_STATUSES)
    return _queue(paused, settings=settings.as_json(), needs_review=True, preview_digest="", confirmed_by="")


def confirm_import(record: ContactImport, preview_digest: str, confirmed_by: str) -> bool:
    """Queue an import after a user has confirmed its preview.

    Return False if the import is no longer waiting for confirmation. Also return False if the preview has
    changed and no longer matches `preview_digest`.
    """
    waiting = ContactImport.objects.filter(id=record.id, status=ImportStatus.WAITING, preview_digest=preview_digest)
    with transaction.atomic():
        if is_confirmed := _queue(waiting, confirmed_by=confirmed_by):
            effect = f"{record.added:,} added, {record.changed:,} changed, {record.deleted:,} deleted"
            AuditEntry.objects.record(confirmed_by, "Confirmed import", record, effect)
    return is_confirmed


def cancel_import(record: ContactImport, canceled_by: str) -> bool:
    """Cancel an import, or return False if it has already finished.

    A cancelled import changes no contacts, even if it was running. A sync skips the file of an unattended run that is
    cancelled while it waits for confirmation.
    """
    imports = ContactImport.objects.filter(id=record.id)
    is_skipped = bool(record.file_version) and record.status == ImportStatus.WAITING and not record.needs_review
    detail = f"Cancelled by {canceled_by.removeprefix('user:')}."
    return imports.finish(ImportStatus.CANCELED, detail=detail, is_dismissed=is_skipped)


def dismiss_import(record: ContactImport, dismissed_by: str) -> bool:
    """Stop a failed import or a stalled source from needing attention, and the former from holding exports.

    Return False if the import already does neither.
    """
    is_problem = Q(status=ImportStatus.FAILED) | Q(id__in=STALLED_SOURCES.find_due().values("id"))
    problem = ContactImport.objects.filter(is_problem, id=record.id, is_dismissed=False)
    with transaction.atomic():
        if is_dismissed := bool(problem.update(is_dismissed=True)):
            AuditEntry.objects.record(dismissed_by, "Dismissed import", record)
            if record.file_version:  # Each run has tried the file again.
                same = {name: getattr(record, name) for name in ("sync_id", "file_name", "file_version")}
                ContactImport.objects.filter(status=ImportStatus.FAILED, **same).update(is_dismissed=True)
    return is_dismissed


def supersede_previews(record: ContactImport) -> None:
    """Cancel the unconfirmed imports whose place the waiting `record` takes, without ending a hold on exports."""
    outdated = _find_covered(record).filter(mode=record.mode)
    if not ContactImport.objects.filter(id=record.id, holds_exports=True).exists():
        outdated = outdated.filter(holds_exports=False)
    _cancel_unconfirmed(outdated)


def supersede_imports(record: ContactImport) -> None:
    """End the problems of earlier imports that the completed `record` makes up for."""
    covered = _find_covered(record)
    _cancel_unconfirmed(covered)
    covered.filter(status=ImportStatus.FAILED, is_dismissed=False).update(is_dismissed=True)


def _cancel_unconfirmed(imports: ContactImportQuerySet) -> None:
    imports.filter(_IS_UNCONFIRMED).finish(ImportStatus.CANCELED, detail="Superseded by a later import.")


def _find_covered(record: ContactImport) -> ContactImportQuerySet:
    """Return the earlier imports whose data `record` repeats or replaces.

    They have the same list, or else the same target and source. A merge of a file covers only the same request, because
    the next day's file does not repeat an opt-out.
    """
    earlier = ContactImport.objects.filter(tenant_id=record.tenant_id, created_at__lt=record.created_at)
    if record.mode == ImportMode.MERGE and not record.sync_id:
        earlier = earlier.filter(request_digest=record.request_digest).exclude(request_digest="")
    if record.mode == ImportMode.MERGE and record.file_name:
        is_same = Q(file_version=record.file_version)
        if record.as_of:  # A download that broke off has noted only the file's name and time.
            is_same |= Q(file_version="", as_of=record.as_of)
        return earlier.filter(is_same, file_name=record.file_name, source=record.source, sync=record.sync)
    if record.target_list_id:
        return earlier.filter(target_list=record.target_list_id)
    return earlier.filter(target=record.target, source=record.source, sync=record.sync)


def _queue(imports: ContactImportQuerySet, **values: Any) -> bool:
    return bool(
        imports.update(
            status=ImportStatus.QUEUED, queued_at=ClockTimestamp(), detail="", rows_read=0, percent=0, **values
        )
    )
