"""Functions that change the status of an import, for example to queue, confirm or cancel it.

Each change is a conditional update. If two changes compete, only one succeeds.

The usual order of statuses is `Mapping` -> `Queued` -> `Running` -> `Completed` or `Failed`. An import
that needs user input pauses with the status `Mapping` or `Waiting` until a user queues it again. Any
unfinished import can become `Canceled`.
"""

import io
from datetime import datetime
from typing import IO, Any, Final
from uuid import UUID

from django.db import transaction
from django.db.models import Q, Sum, Value
from django.db.models.functions import Least

from exports.conf import get_settings
from exports.errors import NoSpaceError
from exports.imports.file_order import get_position, has_lower_number, is_dated
from exports.imports.reading.import_settings import ImportSettings
from exports.imports.uploads import store_upload
from exports.models import (
    AuditEntry,
    ContactImport,
    ImportMode,
    ImportSource,
    ImportStatus,
    ImportTarget,
    Sync,
)
from exports.models.base import ClockTimestamp
from exports.models.imports import ACTIVE_STATUSES, PAUSED_STATUSES, ContactImportQuerySet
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
    # One author may use half, so that a runaway script cannot block everyone else.
    if used["own"] + size > budget // 2 or used["total"] + size > budget:
        raise NoSpaceError(
            "Unfinished imports take up the available space. Confirm or cancel them, or try again later."
        )


def start_sync(sync: Sync, created_by: str, *, needs_review: bool = False) -> ContactImport:
    """Queue a run for a user, or return the run that is already in progress.

    If `needs_review` is true, an unfinished run is ended and replaced.
    """
    with transaction.atomic():
        Sync.objects.select_for_update(no_key=True).get(id=sync.id)
        unfinished = sync.imports.filter(finished_at=None)
        if needs_review:
            # A failed run keeps holding exports, until a later one makes up for it.
            detail = "Superseded by a later run."
            unfinished.filter(created_by=sync.actor).finish(ImportStatus.FAILED, detail=detail)
            unfinished.finish(ImportStatus.CANCELED, detail=detail)

        # The user has probably fixed the cause for which a run waits for its next try.
        _queue(unfinished.filter(status=ImportStatus.QUEUED, queued_at__gt=ClockTimestamp()))
        # An unconfirmed run keeps holding exports until the new one has a result.
        if in_progress := unfinished.exclude(_IS_UNCONFIRMED).first():
            return in_progress
        return _create_run(sync, created_by, needs_review=needs_review or _lacks_review(sync))


def start_scheduled_sync(sync: Sync, due_at: datetime, last_file_name: str = "") -> bool:
    """Queue an unattended run of a locked sync. Return False if another run must end first.

    The run fails if an earlier one still waits for a user's review, so that exports are held meanwhile.
    """
    unfinished = sync.imports.filter(finished_at=None).exclude(_IS_UNCONFIRMED).first()
    if unfinished is None:
        _create_run(sync, sync.actor, needs_review=_lacks_review(sync), due_at=due_at, last_file_name=last_file_name)
        return True
    if unfinished.status in ACTIVE_STATUSES:
        return False

    # One failed run is enough to hold exports, however long the review takes.
    later_runs = sync.imports.filter(created_at__gt=unfinished.created_at)
    if not later_runs.filter(holds_exports=True).exists():
        record_missed_run(sync, due_at, f"{unfinished} of this sync must be reviewed first.")
    return True


def continue_sync(sync: Sync, due_at: datetime, last_file_name: str = "") -> None:
    """Have a locked sync read its next file. Call this in the transaction that settles the previous one.

    Exports that waited for that file, or were held for it, then wait for the next without a gap.
    """
    if not start_scheduled_sync(sync, due_at, last_file_name):
        Sync.objects.filter(id=sync.id).update(next_run_at=Least("next_run_at", Value(due_at)))


def lock_sync(record: ContactImport) -> Sync | None:
    """Lock and return the sync of an import, if it has one. To avoid deadlocks, do so before changing its runs."""
    if record.sync_id is None:
        return None
    return Sync.objects.select_for_update(no_key=True).filter(id=record.sync_id).first()


def record_missed_run(sync: Sync, due_at: datetime, reason: str, file_name: str = "") -> None:
    """Add a failed run, which holds exports."""
    with transaction.atomic():
        missed = _create_run(sync, sync.actor, due_at=due_at, file_name=file_name)
        sync.imports.filter(id=missed.id).finish(ImportStatus.FAILED, detail=reason)


def _lacks_review(sync: Sync) -> bool:
    """Return whether a sync is new or changed, and no user has confirmed its preview yet."""
    last_review = sync.imports.filter(needs_review=True).order_by("created_at").last()
    if last_review is None:
        return not sync.imports.filter(status=ImportStatus.COMPLETED).exists()
    return last_review.status != ImportStatus.COMPLETED


def _create_run(sync: Sync, created_by: str, **values: Any) -> ContactImport:
    return ContactImport.objects.create(
        tenant_id=sync.tenant_id,
        source=ImportSource.SYNC,
        sync=sync,
        target=sync.target,
        target_list_id=sync.target_list_id,
        name=sync.name,
        mode=sync.mode,
        settings=_get_settings(sync).as_json(),
        created_by=created_by,
        **values,
    )


def _get_settings(sync: Sync) -> ImportSettings:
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

    A cancelled import changes no contacts, even if it was running. A sync skips data that waits for confirmation. A
    scheduled run in any other state fails instead, and so holds exports: nobody has decided against its data.
    """
    detail = f"Cancelled by {canceled_by.removeprefix('user:')}."
    imports = ContactImport.objects.filter(id=record.id)
    with transaction.atomic():
        sync = lock_sync(record)
        if sync and record.status == ImportStatus.WAITING and not record.needs_review:
            unconfirmed = imports.filter(_IS_UNCONFIRMED)
            is_canceled = unconfirmed.finish(ImportStatus.CANCELED, detail=detail, is_dismissed=sync.fetches_files)
            if is_canceled and sync.fetches_files:
                continue_sync(sync, record.due_at)
            return is_canceled
        if record.is_scheduled:
            return imports.finish(ImportStatus.FAILED, detail=detail)
        return imports.finish(ImportStatus.CANCELED, detail=detail)


def dismiss_import(record: ContactImport, dismissed_by: str) -> bool:
    """Stop a failed import or a stalled source from needing attention, and the former from holding exports.

    That skips only the import's own file, so its sync reads on. Return False if there is nothing to dismiss.
    """
    is_problem = Q(status=ImportStatus.FAILED) | Q(id__in=STALLED_SOURCES.find_due().values("id"))
    undismissed = ContactImport.objects.filter(is_dismissed=False)
    is_same = Q(id=record.id)
    if record.sync_id and record.file_version:  # Each run has tried the file again.
        is_same_file = Q(sync=record.sync_id, file_name=record.file_name, file_version=record.file_version)
        is_same |= is_same_file & Q(status=ImportStatus.FAILED)

    with transaction.atomic():
        sync = lock_sync(record)
        first_holding = undismissed.filter(is_same, holds_exports=True).order_by("due_at").first()
        if not undismissed.filter(is_problem, id=record.id).update(is_dismissed=True):
            return False
        undismissed.filter(is_same).update(is_dismissed=True)
        AuditEntry.objects.record(dismissed_by, "Dismissed import", record)
        # Without a schedule, a server that is gone for good does not hold exports again.
        if first_holding and sync and (sync.next_run_at or record.file_version):
            continue_sync(sync, first_holding.due_at)
    return True


def supersede_previews(record: ContactImport) -> None:
    """Cancel the unconfirmed imports whose place the waiting `record` takes, without ending a hold on exports."""
    outdated = _find_covered(record).filter(mode=record.mode).exclude(id__in=_list_runs_of_newer_files(record))
    if not ContactImport.objects.filter(id=record.id, holds_exports=True).exists():
        outdated = outdated.filter(holds_exports=False)
    _cancel_unconfirmed(outdated)


def supersede_imports(record: ContactImport) -> None:
    """Of the earlier imports that `record` repeats or replaces, cancel the unconfirmed and dismiss the failed."""
    covered = _find_covered(record)
    newer_ids = _list_runs_of_newer_files(record)
    if newer_ids and not _starts_numbers_again(record):
        covered = covered.exclude(id__in=newer_ids)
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
        return earlier.filter(match_same_file(record))
    if record.target_list_id:
        return earlier.filter(target_list=record.target_list_id)
    return earlier.filter(target=record.target, source=record.source, sync=record.sync)


def _list_runs_of_newer_files(record: ContactImport) -> list[UUID]:
    """Return the sync's waiting or failed runs whose files have newer data, although they were fetched first."""
    if not record.file_name:
        return []
    unsettled = ContactImport.objects.filter(
        sync=record.sync_id, status__in=(ImportStatus.WAITING, ImportStatus.FAILED), is_dismissed=False
    )
    position = get_position(record.file_name, record.as_of)
    newer = []
    for run in unsettled.exclude(file_name=record.file_name).only("file_name", "as_of"):
        if get_position(run.file_name, run.as_of) > position or has_lower_number(record.file_name, run.file_name):
            newer.append(run.id)
    return newer


def _starts_numbers_again(record: ContactImport) -> bool:
    """Return whether an imported file has a lower number than the one before, as on the first day of a month."""
    completed = ContactImport.objects.filter(sync=record.sync_id, status=ImportStatus.COMPLETED).exclude(id=record.id)
    previous = completed.order_by("finished_at").only("file_name").last()
    return previous is not None and has_lower_number(record.file_name, previous.file_name)


def match_same_file(record: ContactImport) -> Q:
    """Return a filter for the runs whose file is the same as that of `record`, or is repaired by it."""
    has_same_name = Q(sync=record.sync_id, file_name=record.file_name)
    if is_dated(record.file_name):
        return has_same_name
    return has_same_name & Q(file_version=record.file_version)


def _queue(imports: ContactImportQuerySet, **values: Any) -> bool:
    count = imports.update(
        status=ImportStatus.QUEUED, queued_at=ClockTimestamp(), detail="", rows_read=0, percent=0, **values
    )
    return count > 0
