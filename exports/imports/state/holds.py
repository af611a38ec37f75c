"""Decides when an import that has failed, or that waits for confirmation, stops holding exports.

`ContactImport.holds_exports` says which imports do. Unless the import itself is completed or cancelled, or its list is
deleted, its hold ends only through this module:

- `end_covered()`: a later import has brought its data.
- `fail_interrupted()`: a later import had brought its data before the failure was noticed.
- `end_repeated()`: its file has been replaced by a version that was dealt with before.
- `end_outages()`: it did not reach its server, and the sync has caught up.
- `take_over()`: a later import waits in its place.
- `skip()`: a user goes on without its data.

Lock the sync first, if there is one. Queue its next run in the same transaction, so that no export starts in between.
"""

from typing import Final

from django.db.models import Q

from exports.import_settings import ImportSettings
from exports.imports.feeds.filters import includes
from exports.imports.feeds.rivals import may_lack_opt_outs
from exports.imports.state import sync_files
from exports.models import (
    ContactImport,
    FileState,
    ImportMode,
    ImportSource,
    ImportStatus,
    ImportTarget,
    Sync,
    SyncFile,
)
from exports.models.imports import IS_UNCONFIRMED, NEEDS_DECISION, ContactImportQuerySet, Resolution
from exports.models.syncs import OPEN_FILE_STATES, SyncFileQuerySet
from exports.purposes import ALL_PURPOSES

_BRINGS_DATA: Final = ~Q(source=ImportSource.FIELD) & (
    Q(mode=ImportMode.FULL)
    | Q(target=ImportTarget.OBJECTIONS)
    | Q(settings__has_key="only")
    | ~Q(added=0, changed=0, unchanged=0, deleted=0, kept_newer=0)
)
"""Excludes a field change, and a merge of no contacts or entries, which a broken job can write.

A filter may well take no row.
"""


def end_covered(record: ContactImport) -> None:
    """End the holds of the imports whose data the completed `record` repeats or replaces."""
    if record.file:
        _end_for_files(_find_replaced(record.file))
        if not _replaces_list(record):  # Only a file that replaces a list covers the imports of other sources.
            return
    if completed := ContactImport.objects.filter(_BRINGS_DATA, id=record.id).first():
        covered = _find_covered(record)
        # Without this lock, recovery could fail one of them now, and neither transaction would see the other's result.
        list(covered.filter(status=ImportStatus.RUNNING).select_for_update(no_key=True).values("id"))
        spared = [each.id for each in covered.filter(NEEDS_DECISION) if may_lack_opt_outs(completed, each)]
        _end_for_imports(covered.exclude(id__in=spared))


def fail_interrupted(record: ContactImport) -> None:
    """Fail a locked import whose process has died. It holds exports unless a later import has brought its data.

    It counted as running until its lease expired, so `end_covered()` has passed it over. No sync started meanwhile.
    """
    interrupted = ContactImport.objects.filter(id=record.id)
    completed_since = ContactImport.objects.with_same_target(record).filter(
        _BRINGS_DATA, status=ImportStatus.COMPLETED, sync=None, created_at__gt=record.created_at
    )
    detail = "The importing process stopped unexpectedly."
    if any(_find_covered(later).contains(record) and not may_lack_opt_outs(later, record) for later in completed_since):
        interrupted.finish(ImportStatus.FAILED, detail=f"{detail} A later import has made up for it.")
        _end_for_imports(interrupted)
    else:
        interrupted.finish(ImportStatus.FAILED, detail=detail)


def end_repeated(file: SyncFile) -> None:
    """Close a file that has an original. If that was imported, the broken versions in between do not matter."""
    original = sync_files.find_original(file)
    if original and original.state == FileState.IMPORTED:
        _end_for_files(_find_repaired(file))
    else:
        _skip_file(file)


def end_outages(sync: Sync) -> None:
    """End the holds of the runs that did not reach the server, once all that came meanwhile has been dealt with."""
    unread = sync.files.filter(state__in=OPEN_FILE_STATES).exclude(imports__holds_exports=True)
    if sync.listed_at and not unread.exists():
        sync.imports.filter(file=None, created_at__lte=sync.listed_at).resolve_failures(Resolution.MADE_UP_FOR)


def take_over(record: ContactImport) -> None:
    """Cancel the unconfirmed imports whose place the waiting `record` takes. Exports that were held stay held."""
    outdated = _find_covered(record).filter(IS_UNCONFIRMED, mode=record.mode)
    if not ContactImport.objects.filter(id=record.id, holds_exports=True).exists():
        outdated = outdated.filter(holds_exports=False)
    sync_files.record_preview(record, outdated)
    _cancel_unconfirmed(outdated)


def skip(record: ContactImport) -> None:
    """Go on without the data of a failed or cancelled import. Every other try of its file ends too."""
    if record.file:
        _skip_file(record.file)
    else:
        ContactImport.objects.filter(id=record.id).resolve_failures(Resolution.SKIPPED)


def _skip_file(file: SyncFile) -> None:
    _end(file.imports.all(), Resolution.SKIPPED)
    sync_files.record_skip(file)


def _end_for_files(replaced: SyncFileQuerySet) -> None:
    _end(ContactImport.objects.filter(file__in=replaced), Resolution.MADE_UP_FOR)
    sync_files.record_replacement(replaced)


def _end_for_imports(covered: ContactImportQuerySet) -> None:
    sync_files.record_replacement(SyncFile.objects.filter(imports__in=covered))
    _end(covered, Resolution.MADE_UP_FOR)


def _end(imports: ContactImportQuerySet, resolution: Resolution) -> None:
    _cancel_unconfirmed(imports)
    imports.resolve_failures(resolution)


def _cancel_unconfirmed(imports: ContactImportQuerySet) -> None:
    imports.filter(IS_UNCONFIRMED).finish(ImportStatus.CANCELED, detail="Superseded by a later import.")


def _replaces_list(record: ContactImport) -> bool:
    return record.target_list_id is not None and record.mode == ImportMode.FULL


def _find_covered(record: ContactImport) -> ContactImportQuerySet:
    """Return the earlier imports whose data `record` repeats or replaces.

    They have the same source, unless `record` replaces a list. A merge of a file covers only the same request, because
    the next day's file does not repeat an opt-out.
    """
    earlier = ContactImport.objects.with_same_target(record).filter(created_at__lt=record.created_at)
    if record.mode == ImportMode.MERGE and not record.sync_id:
        repeated = earlier.filter(request_digest=record.request_digest).exclude(request_digest="")
        ids = [each.id for each in repeated.only("settings") if _says_all_of(record.settings, each.settings)]
        return earlier.filter(id__in=ids)

    is_same_source = Q(source=record.source, sync=record.sync_id)
    has_no_newer_data = Q(as_of=None) | Q(as_of__lte=record.as_of or record.created_at)
    is_covered = is_same_source & has_no_newer_data
    if record.file:
        is_covered = Q(file__in=_find_replaced(record.file))
    if _replaces_list(record):
        is_covered |= ~is_same_source & has_no_newer_data
    return earlier.filter(is_covered)


def _says_all_of(later: ImportSettings, earlier: ImportSettings) -> bool:
    """Return whether an import takes each row that an earlier one of the same file does, for each of its purposes."""
    if not set(later.purposes or ALL_PURPOSES).issuperset(earlier.purposes or ALL_PURPOSES):
        return False
    if not later.only:
        return True
    if earlier.only:
        return includes(later.only, earlier.only)
    # It takes all rows, unless it has left its filter to its feed.
    return earlier.only is None and bool(later.feed_name) and earlier.feed_name == later.feed_name


def _find_replaced(file: SyncFile) -> SyncFileQuerySet:
    """Return the files that are no longer needed once `file` is imported, including itself."""
    sync = file.sync
    # An empty running list is what a broken job writes, and repeats nothing.
    if sync.mode == ImportMode.FULL or (sync.is_running_list and file.imports.all().with_rows().exists()):
        return sync.files.filter(Q(data_time__lt=file.data_time) | Q(data_time=file.data_time, id__lte=file.id))
    return _find_repaired(file)


def _find_repaired(file: SyncFile) -> SyncFileQuerySet:
    """Return a downloaded file and its earlier versions, except those that may have had other days' data."""
    versions = file.sync.files.filter(name=file.name, id__lte=file.id)
    if sync_files.is_reused(file.sync, str(file.name), before=file.listed_at):
        return versions.filter(digest=file.digest)
    return versions
