"""Keeps the state of a sync's files, and decides which one it imports next.

Each listed version of a file has a `SyncFile`. A run lists the folder, imports one pending file, and queues another run
if more are pending. Exports wait for those runs.

A file that fails, waits or is lost has an import that holds exports; see `exports.imports.state.holds`.
Lock the sync before you change its files.
"""

import re
from collections.abc import Collection, Mapping
from datetime import datetime, timedelta
from typing import Final, NamedTuple

from django.db.models import Q, QuerySet

from exports.imports.reporting.report import Report
from exports.imports.state.file_times import FileTime, get_file_time, is_dated
from exports.models import (
    ContactField,
    ContactImport,
    FileState,
    ImportMode,
    ImportStatus,
    ImportTarget,
    Sync,
    SyncFile,
    TimeSource,
)
from exports.models.imports import IS_OPEN_FAILURE
from exports.models.syncs import HTTPS, OPEN_FILE_STATES, SyncFileQuerySet

MAX_DELAY: Final = timedelta(minutes=30)
"""How late a run may reach its server before that counts as an outage. This leaves room for its retries."""


class Version(NamedTuple):
    """A file as its server shows it. `tag` differs from that of any other file of the same name."""

    tag: str
    modified_at: datetime | None


def record_listing(sync: Sync, listing: Mapping[str, Version], now: datetime) -> list[SyncFile]:
    """Bring a sync's files up to date with the versions on its server, given by name. Return the newly lost ones."""
    due_at = _find_unserved_time(sync, now)
    has_gap = due_at and _may_have_missed_files(sync, listing, due_at, now)
    _add_versions(sync, listing, due_at or now, now)
    _retry_stuck(sync, is_due=due_at is not None)
    if sync.mode == ImportMode.FULL and (last := _find_last_imported(sync)):
        older = sync.files.filter(state=FileState.PENDING, data_time__lt=last.data_time)
        older.mark(FileState.SUPERSEDED, is_too_old=True)

    lost = _close_vanished(sync)
    if has_gap:
        times = {"data_time": now, "time_source": TimeSource.FETCH, "listed_at": now, "due_at": due_at}
        lost.append(sync.files.create(name=None, state=FileState.LOST, is_listed=False, **times))

    sync.listed_at = now
    sync.save(update_fields=["listed_at"])
    return lost


def list_next(sync: Sync) -> list[SyncFile]:
    """Return the files to import, in that order: all pending ones, oldest first, but of full files only the newest."""
    files = list(sync.files.filter(state__in=OPEN_FILE_STATES, is_listed=True))
    if sync.mode == ImportMode.FULL:
        files = files[-1:]
    return [file for file in files if file.state == FileState.PENDING]


def list_for_review(sync: Sync, empty_names: Collection[str], safe_since: datetime | None) -> list[SyncFile]:
    """Return the files on which a user can check the mapping, best first: the next ones, and then the newest again.

    A file from before `safe_since` could undo newer data, so nobody must have to confirm it to get the sync going.
    The newest file then comes first, unless the old one has failed, and may need the new mapping.
    """
    newest_first = sync.files.filter(is_listed=True).reverse()
    preferred = list_next(sync)
    is_unsafe = preferred and safe_since and preferred[0].data_time < safe_since
    if is_unsafe and not preferred[0].imports.filter(IS_OPEN_FAILURE).exists():
        preferred = list(newest_first.exclude(state=FileState.SKIPPED))

    files = [*preferred, *newest_first]
    if sync.mode == ImportMode.MERGE:  # An empty file has no columns to map.
        files.sort(key=lambda file: file.name in empty_names)
    return files


def record_download(file: SyncFile, digest: str, *, is_listed: bool) -> bool:
    """Save what a complete download has shown. Return whether the file only repeats the last version of its name."""
    file.digest = digest
    file.is_listed = is_listed
    original = find_original(file)
    if original:  # At the time of its second upload, *Change mapping* would undo newer data with it.
        file.data_time = original.data_time
        file.time_source = TimeSource.EARLIER_VERSION
        file.is_too_old = original.is_too_old
    file.save(update_fields=["digest", "is_listed", "data_time", "time_source", "is_too_old"])
    return original is not None


def record_import(file: SyncFile, report: Report, *, is_review: bool) -> None:
    """Note that a file has been imported. A review may read any file again, which says nothing about its sender."""
    if not is_review:
        file.is_too_old = _is_set_aside(file, report)
    SyncFile.objects.filter(id=file.id).mark(FileState.IMPORTED, is_too_old=file.is_too_old)


def _is_set_aside(file: SyncFile, report: Report) -> bool:
    """Return whether newer data has overruled a file whose time is no later than that of the sync's last one.

    While the times advance, newer data is an everyday matter: the next file will be newer still.
    """
    if not report.counts["kept_newer"]:
        return False
    if report.has_changes and not file.sync.repeats_earlier_files:  # A late file, with news of its own.
        return False
    last = _find_last_imported(file.sync)
    return last is not None and file.data_time <= last.data_time


def record_preview(record: ContactImport, outdated: QuerySet[ContactImport]) -> None:
    """Note that an import's file waits for confirmation, in place of those of the `outdated` imports."""
    # They are needed again if a user skips this one.
    SyncFile.objects.filter(imports__in=outdated).mark(FileState.PENDING)
    SyncFile.objects.filter(imports=record).mark(FileState.WAITING)


def record_replacement(files: SyncFileQuerySet) -> None:
    files.mark(FileState.SUPERSEDED)


def record_skip(file: SyncFile) -> None:
    SyncFile.objects.filter(id=file.id).mark(FileState.SKIPPED)


def _find_last_imported(sync: Sync) -> SyncFile | None:
    return sync.files.filter(state=FileState.IMPORTED).last()


def find_original(file: SyncFile) -> SyncFile | None:
    """Return the last imported or skipped version of a downloaded file, if the file only repeats it."""
    sync = file.sync
    earlier = sync.files.filter(name=file.name, id__lt=file.id, state__in=(FileState.IMPORTED, FileState.SKIPPED))
    original = earlier.exclude(digest="").order_by("id").last()
    if original is None or original.digest != file.digest:
        return None
    if original.state == FileState.IMPORTED and _confirms_quiet_day(file, original):
        return None
    return original


def renews_opt_outs(file: SyncFile) -> bool:
    """Return whether a file repeats the current running list, and that fills a marked field.

    It is then imported for its opt-outs. Otherwise, another source would undo them on each day without a new one.
    """
    sync = file.sync
    original = find_original(file) if sync.is_running_list else None
    if original is None or original != _find_last_imported(sync):
        return False
    runs = original.imports.filter(status=ImportStatus.COMPLETED, target=ImportTarget.CONTACTS)
    keys = [column.field for columns in runs.values_list("columns", flat=True) for column in columns]
    return ContactField.objects.filter(tenant_id=sync.tenant_id, key__in=keys).exclude(opt_out_value="").exists()


def has_only_opt_outs(record: ContactImport) -> bool:
    """Return whether a run imports a repeated file. Outside a review, only `renews_opt_outs()` leads to that."""
    file = record.file
    if file is None or record.needs_review or file.time_source != TimeSource.EARLIER_VERSION:
        return False
    return find_original(file) is not None


def is_current_running_list(record: ContactImport) -> bool:
    """Return whether a run imports a running list in full, and no newer one has been imported."""
    file = record.file
    if file is None or not file.sync.is_running_list or has_only_opt_outs(record):
        return False
    last = _find_last_imported(file.sync)
    return last is None or file.data_time >= last.data_time


def _confirms_quiet_day(file: SyncFile, original: SyncFile) -> bool:
    """Return whether an equal file shows that the data is still current, rather than being an old one sent again."""
    sync = file.sync
    if sync.mode == ImportMode.MERGE:
        return not original.imports.all().with_rows().exists()
    if sync.engine == HTTPS or is_dated(str(file.name)):
        return False
    last = _find_last_imported(sync)
    has_other_news = sync.files.filter(state__in=OPEN_FILE_STATES).exclude(name=file.name).exists()
    return last is not None and last.digest == file.digest and not has_other_news


def describe_doubt(file: SyncFile) -> str:
    """Return why a downloaded file's data may be older than its time says, or an empty string."""
    earlier_versions = file.sync.files.filter(name=file.name, id__lt=file.id).order_by("id")
    digests = list(earlier_versions.filter(state=FileState.IMPORTED).values_list("digest", flat=True))
    if file.digest in digests and file.digest != digests[-1]:  # as from a cache, or a restored backup
        return "This file has the same content as an earlier one, and another has been imported since."

    previous = earlier_versions.last()
    if previous is None or previous.state == FileState.IMPORTED:
        return ""
    between = file.sync.files.filter(data_time__gt=previous.data_time, data_time__lt=file.data_time)
    overtaking = between.filter(state=FileState.IMPORTED).last()
    if overtaking and previous.imports.filter(status=ImportStatus.FAILED).exists():
        return f"A file of this name failed before {overtaking} was imported. This may be its repair, with older data."
    return ""


def _find_unserved_time(sync: Sync, now: datetime) -> datetime | None:
    """Return when the first run since the last listing was due, if any was."""
    if sync.listed_at is None:
        return min(sync.imports.values_list("due_at", flat=True), default=None)
    times = list(sync.imports.filter(due_at__gt=sync.listed_at).values_list("due_at", flat=True))
    if sync.next_run_at and sync.listed_at < sync.next_run_at <= now:  # Its run has not been queued yet.
        times.append(sync.next_run_at)
    return min(times, default=None)


def _may_have_missed_files(sync: Sync, listing: Mapping[str, Version], due_at: datetime, now: datetime) -> bool:
    """Return whether a file of new changes may have come and gone during an outage that began at `due_at`."""
    if sync.repeats_earlier_files or now <= due_at + MAX_DELAY:
        return False
    last = _find_last_imported(sync)
    known = dict(sync.files.filter(is_listed=True).values_list("name", "version"))
    if last is None or last.name not in known:
        return False
    # Senders remove their oldest files first. So nothing is missing if the last one is left, or one that followed it.
    for name, version in listing.items():
        is_known = known.get(name) == version.tag
        if is_known and name == last.name:
            return False
        if not is_known and (version.modified_at or now) <= due_at:
            return False
    return True


def _add_versions(sync: Sync, listing: Mapping[str, Version], due_at: datetime, now: datetime) -> None:
    """Add a pending row for each new version, and note which of the known ones are still on the server."""
    last_versions = sync.files.filter(name__in=listing).order_by("name", "-id").distinct("name")
    known = {file.name: file for file in last_versions}
    listed_ids = []
    new_files: list[SyncFile] = []
    for name in sorted(listing, key=lambda name: (listing[name].modified_at or now, _pad_numbers(name))):
        version = listing[name]
        previous = known.get(name)
        if previous and previous.version == version.tag:
            listed_ids.append(previous.id)
            continue

        # Between equal times, the later arrival wins, so the files of one listing arrive in the order of their upload.
        listed_at = now + timedelta(microseconds=len(new_files))
        file = SyncFile(sync=sync, name=name, version=version.tag, listed_at=listed_at, due_at=due_at)
        file_time = get_file_time(sync, name, version.modified_at, now)
        if previous and previous.state in OPEN_FILE_STATES:
            file.due_at = previous.due_at
            if _keeps_time(sync, previous, now):
                file_time = min(file_time, FileTime(previous.data_time, TimeSource.EARLIER_VERSION))
                file.listed_at = previous.listed_at
        file.data_time, file.time_source = file_time
        new_files.append(file)

    sync.files.filter(is_listed=True).exclude(id__in=listed_ids).update(is_listed=False)
    sync.files.filter(is_listed=False, id__in=listed_ids).update(is_listed=True)
    SyncFile.objects.bulk_create(new_files)


def _retry_stuck(sync: Sync, *, is_due: bool) -> None:
    """Make the stuck files pending again, unless they hold exports. A due run also retries those that have failed."""
    holding = sync.imports.filter(holds_exports=True)
    if is_due:
        holding = holding.exclude(status=ImportStatus.FAILED)
    sync.files.filter(is_listed=True).exclude(imports__in=holding).mark(FileState.PENDING)


def _keeps_time(sync: Sync, previous: SyncFile, now: datetime) -> bool:
    """Return whether the next version of an open file is a repair, whose changes are no newer than before."""
    if sync.repeats_earlier_files or is_reused(sync, str(previous.name), before=now):
        return False
    # A pending file was still being uploaded.
    return previous.state != FileState.PENDING or previous.time_source == TimeSource.EARLIER_VERSION


def is_reused(sync: Sync, name: str, *, before: datetime) -> bool:
    """Return whether a sender has put different days' data under one name, such as `monday.csv`."""
    if is_dated(name):
        return False
    return sync.files.filter(name=name, state=FileState.IMPORTED, listed_at__lt=before).exists()


def _close_vanished(sync: Sync) -> list[SyncFile]:
    """Decide on each file that has left the server unimported and holds no exports yet. Return the lost ones."""
    has_copy = Q(finished_at=None, size__isnull=False)
    accounted_for = sync.imports.filter(has_copy | Q(holds_exports=True))
    lost = []
    for file in sync.files.filter(state__in=OPEN_FILE_STATES, is_listed=False).exclude(imports__in=accounted_for):
        is_successor = Q(name=file.name)
        if sync.repeats_earlier_files:
            is_successor |= Q(data_time__gte=file.data_time)

        if sync.files.filter(is_successor, is_listed=True).exists():
            state = FileState.SUPERSEDED
        elif sync.matches_pattern(str(file.name)):
            state = FileState.LOST
            lost.append(file)
        else:  # A user has changed the pattern to leave it out.
            state = FileState.SKIPPED
        sync.files.filter(id=file.id).mark(state)
    return lost


def _pad_numbers(name: str) -> str:
    """Return a name in a form that sorts `9` before `10`."""
    return re.sub(r"\d+", lambda number: number[0].zfill(20), name.lower())
