"""Functions that change the status of an import, for example to queue, confirm or cancel it.

Each change is a conditional update. If two changes compete, only one succeeds.

The usual order of statuses is `Mapping` -> `Queued` -> `Running` -> `Completed` or `Failed`. An import
that needs user input pauses with the status `Mapping` or `Waiting` until a user queues it again. Any
unfinished import can become `Canceled`.
"""

import io
from collections.abc import Mapping
from datetime import datetime
from typing import IO, Any

from django.db import transaction
from django.db.models import Q, Sum

from exports.actor_names import ActorKind
from exports.conf import get_settings
from exports.errors import NoSpaceError
from exports.import_settings import REMEMBERED_SETTINGS, ImportSettings
from exports.imports.reading.questions import add_answer
from exports.imports.state import holds, sync_files
from exports.imports.state.uploads import store_upload
from exports.models import (
    AuditEntry,
    ContactImport,
    Feed,
    ImportMode,
    ImportSource,
    ImportStatus,
    ImportTarget,
    Sync,
    SyncFile,
)
from exports.models.base import ClockTimestamp
from exports.models.imports import (
    ACTIVE_STATUSES,
    IS_OPEN_FAILURE,
    IS_UNCONFIRMED,
    PAUSED_STATUSES,
    ContactImportQuerySet,
    Resolution,
)
from exports.purposes import Purpose

# Only a dismissal needs it, and it imports the rules of delivery.
lazy from exports.queries.attention import STALLED_SOURCES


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
            end_runs(sync, "Superseded by a later run.")

        # The user has probably fixed the cause for which a run waits for its next try.
        _queue(unfinished.filter(status=ImportStatus.QUEUED, queued_at__gt=ClockTimestamp()))
        # An unconfirmed run keeps holding exports until the new one has a result.
        if in_progress := unfinished.exclude(IS_UNCONFIRMED).first():
            return in_progress
        return _create_run(sync, created_by, needs_review=needs_review or _lacks_review(sync))


def end_runs(sync: Sync, detail: str) -> None:
    """End the unfinished runs of a locked sync.

    A scheduled one fails, so that it holds exports: nobody has decided to go on without its opt-outs.
    """
    sync.imports.filter(created_by=sync.actor).finish(ImportStatus.FAILED, detail=detail)
    sync.imports.all().finish(ImportStatus.CANCELED, detail=detail)


def start_scheduled_sync(sync: Sync, due_at: datetime) -> bool:
    """Queue an unattended run of a locked sync. Return False if another run must end first.

    The run fails if an earlier one still waits for a user's review, so that exports are held meanwhile.
    """
    unfinished = sync.imports.filter(finished_at=None).exclude(IS_UNCONFIRMED).first()
    if unfinished is None:
        _create_run(sync, sync.actor, needs_review=_lacks_review(sync), due_at=due_at)
        return True
    if unfinished.status in ACTIVE_STATUSES:
        return False

    # One failed run is enough to hold exports, however long the review takes.
    later_runs = sync.imports.filter(created_at__gt=unfinished.created_at)
    if not later_runs.filter(holds_exports=True).exists():
        record_missed_run(sync, due_at, f"{unfinished} of this sync must be reviewed first.")
    return True


def continue_sync(sync: Sync, due_at: datetime) -> None:
    """Have a locked sync run once more. Call this in the transaction that ends the previous run, or its hold.

    Exports that waited for that run, or were held for it, then wait for the next without a gap.
    """
    is_queued = sync.imports.filter(status=ImportStatus.QUEUED, created_by=sync.actor, size=None, due_at__lte=due_at)
    if not is_queued.exists() and not start_scheduled_sync(sync, due_at):
        _create_run(sync, sync.actor, needs_review=_lacks_review(sync), due_at=due_at)


def queue_next_file(sync: Sync) -> None:
    """Have a locked file sync go on if a file is pending, unless a user has yet to confirm its mapping."""
    files = sync_files.list_next(sync)
    if files and not _lacks_review(sync):
        continue_sync(sync, min(file.due_at for file in files))


def lock_sync(record: ContactImport) -> Sync | None:
    """Lock and return the sync of an import, if it has one. To avoid deadlocks, do so before changing its runs."""
    if record.sync_id is None:
        return None
    return Sync.objects.select_for_update(no_key=True).filter(id=record.sync_id).first()


def record_missed_run(sync: Sync, due_at: datetime, reason: str, file: SyncFile | None = None) -> None:
    """Add a failed run, which holds exports."""
    with transaction.atomic():
        missed = _create_run(sync, sync.actor, due_at=due_at, file=file)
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
        feed=Feed.objects.filter(sync=sync).only("id").first(),
        target=sync.target,
        target_list_id=sync.target_list_id,
        name=sync.name,
        mode=sync.mode,
        settings=_get_settings(sync),
        created_by=created_by,
        **values,
    )


def _get_settings(sync: Sync) -> ImportSettings:
    if not sync.fetches_files:
        return ImportSettings(is_query_result=True, encoding="utf-8", delimiter=",")
    settings = ImportSettings(purposes=list(map(Purpose, sync.purposes)))
    reviewed = sync.imports.filter(status=ImportStatus.COMPLETED, needs_review=True).order_by("-created_at").first()
    if reviewed is None or sync.target == ImportTarget.CONTACTS:  # An import of contacts has its feed's mapping.
        return settings
    return settings.replace(columns=reviewed.settings.columns, default_country=reviewed.settings.default_country)


def request_preview(record: ContactImport, settings: ImportSettings, mode: ImportMode | None = None) -> bool:
    """Save a new column mapping for a paused import, and any new mode, and queue its preview.

    Return False if the import is no longer paused.
    """
    paused = ContactImport.objects.filter(id=record.id, status__in=PAUSED_STATUSES)
    return _queue(
        paused,
        mode=mode or record.mode,
        settings=settings,
        needs_review=True,
        preview_digest="",
        confirmed_by="",
    )


def overwrite_newer(record: ContactImport) -> bool:
    """Make the present the time of a waiting upload, and queue a new preview. Return False if it is no such upload."""
    upload = ContactImport.objects.filter(id=record.id, status=ImportStatus.WAITING, source=ImportSource.CONSOLE)
    return _queue(upload.filter(kept_newer__gt=0), as_of=ClockTimestamp(), preview_digest="")


def confirm_import(record: ContactImport, preview_digest: str, confirmed_by: str) -> bool:
    """Queue an import after a user has confirmed its preview.

    Return False if the import is no longer waiting for confirmation. Also return False if the preview has
    changed and no longer matches `preview_digest`, or if the import needs an answer instead.
    """
    if record.question:
        return False
    waiting = ContactImport.objects.filter(id=record.id, status=ImportStatus.WAITING, preview_digest=preview_digest)
    with transaction.atomic():
        if is_confirmed := _queue(waiting, confirmed_by=confirmed_by):
            effect = f"{record.added:,} added, {record.changed:,} changed, {record.deleted:,} deleted"
            AuditEntry.objects.record(confirmed_by, "Confirmed import", record, effect)
    return is_confirmed


def answer_questions(record: ContactImport, answers: Mapping[str, str], answered_by: str) -> bool:
    """Queue an import again with answers, by `Risk.code`. Return False if it does not wait for all of them.

    Raises:
        ContactDataError: An answer is not a possible one.
    """
    asked = [question for question in record.questions if question.code in answers]
    if len(asked) != len(answers):
        return False
    settings = record.settings
    asking = ContactImport.objects.filter(id=record.id, status=ImportStatus.WAITING)
    for question in asked:
        settings = add_answer(settings, question.code, answers[question.code])
        asking = asking.filter(risks__contains=[{"question": question.question, "column": question.column}])
    with transaction.atomic():
        if is_answered := _queue(asking, settings=settings):
            detail = ", ".join(f"{code}: {answer}" for code, answer in answers.items())
            AuditEntry.objects.record(answered_by, "Answered import", record, detail)
    return is_answered


def choose_feed(record: ContactImport, name: str, feed: Feed | None) -> bool:
    """Give a paused import a feed, or a new one of this name, and have its user review the mapping that follows.

    Return False if the import is no longer paused.
    """
    # An upload may have its mode from the other feed.
    needs_mode = record.source == ImportSource.CONSOLE and record.target == ImportTarget.CONTACTS
    settings = record.settings.replace(feed_name=name, needs_mode=needs_mode)
    if feed and record.target == ImportTarget.CONTACTS:
        # The chosen feed decides about all that it knows. The fields that a preview had planned are suggested again.
        cleared = dict.fromkeys(("id_column", *REMEMBERED_SETTINGS))
        settings = settings.replace(columns={}, column_order=[], field_types={}, opt_out_values={}, **cleared)
    elif feed and feed.settings.only:
        settings = settings.replace(only=feed.settings.only)
    paused = ContactImport.objects.filter(id=record.id, status__in=PAUSED_STATUSES)
    values = {"needs_review": True, "detail": "", "preview_digest": "", "confirmed_by": ""}
    return paused.update(status=ImportStatus.MAPPING, feed=feed, settings=settings, **values) > 0


def cancel_import(record: ContactImport, canceled_by: str) -> bool:
    """End an import, or return False if it has already finished. It changes no contacts, even if it was running."""
    detail = f"Cancelled by {ActorKind.USER.remove_prefix(canceled_by)}."
    is_questioned_run = record.sync_id and record.status == ImportStatus.WAITING and not record.needs_review
    if is_questioned_run:
        return _reject_preview(record, detail)
    if record.is_scheduled:
        return _abort_scheduled_run(record, detail)
    return ContactImport.objects.filter(id=record.id).finish(ImportStatus.CANCELED, detail=detail)


def _abort_scheduled_run(record: ContactImport, detail: str) -> bool:
    """Fail a run, so that it goes on holding exports. Nobody has decided against its data."""
    return ContactImport.objects.filter(id=record.id).finish(ImportStatus.FAILED, detail=detail)


def _reject_preview(record: ContactImport, detail: str) -> bool:
    """Cancel a sync's run that waits for confirmation, and skip its file."""
    with transaction.atomic():
        sync = lock_sync(record)
        if not ContactImport.objects.filter(IS_UNCONFIRMED, id=record.id).finish(ImportStatus.CANCELED, detail=detail):
            return False
        if sync and record.file:
            holds.skip(record)
            continue_sync(sync, record.file.due_at)
    return True


def dismiss_import(record: ContactImport, dismissed_by: str) -> bool:
    """Stop a failed import or a stalled source from needing attention, and the former from holding exports.

    That skips only the import's own file. Return False if there is nothing to dismiss.
    """
    with transaction.atomic():
        if record.status == ImportStatus.FAILED:
            is_done = _skip_failure(record)
        else:
            is_done = STALLED_SOURCES.find_due().filter(id=record.id).update(resolution=Resolution.SEEN) > 0
        if is_done:
            AuditEntry.objects.record(dismissed_by, "Dismissed import", record)
    return is_done


def _skip_failure(record: ContactImport) -> bool:
    sync = lock_sync(record)
    if not ContactImport.objects.filter(IS_OPEN_FAILURE, id=record.id).select_for_update(no_key=True).exists():
        return False
    holds.skip(record)
    if sync:
        if record.file:
            continue_sync(sync, record.file.due_at)
        elif record.holds_exports and sync.next_run_at:  # Otherwise, a server that is gone would hold exports again.
            continue_sync(sync, record.due_at)
    return True


def _queue(imports: ContactImportQuerySet, **values: Any) -> bool:
    count = imports.update(
        status=ImportStatus.QUEUED, queued_at=ClockTimestamp(), detail="", rows_read=0, percent=0, **values
    )
    return count > 0
