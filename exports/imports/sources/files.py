"""Fetches the next file of a file sync: from a folder on a transport's server, or from an HTTPS address."""

import hashlib
import re
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from datetime import datetime, timedelta
from typing import IO, Any, Final, cast
from uuid import UUID

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from exports.conf import get_settings
from exports.contacts.fields import ContactDataError
from exports.contacts.values import MAX_FILE_BYTES, TOO_LARGE
from exports.contracts.connection import get_terms_class
from exports.errors import ExportError, PartnerUnavailableError
from exports.imports.file_order import is_dated
from exports.imports.lease import ImportLease, ImportStoppedError
from exports.imports.lifecycle import continue_sync, lock_sync, match_same_file, record_missed_run
from exports.imports.sources import https
from exports.imports.sources.retries import SourceUnavailableError
from exports.imports.sources.seen_files import SeenFiles, get_version
from exports.models import ContactImport, ImportMode, ImportStatus, Sync
from exports.models.base import ClockTimestamp
from exports.models.imports import HTTPS
from exports.support.credentials import decrypt_as
from exports.support.dates import format_utc
from exports.transports.remote.session import RemoteFile, RemoteSession
from exports.transports.remote.transport import get_remote_class

MAX_FETCH_SECONDS: Final = 3_600
MAX_STEP_SECONDS: Final = 120.0
"""How long a folder's listing, or one block of a file, may take. A run notices its cancellation only between them."""
MIN_QUIET_SECONDS: Final = 30.0
"""How long a file must have stayed the same to count as complete."""

_MISSED_FILE: Final = "/"
"""The `file_name` of a run whose file is gone. No file has this name, so no later run makes up for it."""
_TEMPORARY: Final = re.compile(r"^[.~]|\.(part|partial|filepart|tmp|temp|uploading)$", re.IGNORECASE)


class NoNewFileError(ExportError):
    """A run has nothing to import. The message says why."""


def fetch(record: ContactImport, sync: Sync, file: IO[bytes], lease: ImportLease) -> list[UUID]:
    """Write the sync's next file to `file`, and note on `record` which one it is.

    A run that a user reviews takes the newest file again if none is new, so that its mapping can be changed.

    Returns:
        The failed runs that have missed nothing once this file is imported. See `follow_up`.

    Raises:
        NoNewFileError: There is nothing to import now.
        SourceUnavailableError: The server cannot be reached, or does not give the whole file.
        ContactDataError: Another try would not help.
    """
    # An earlier try may have chosen another file. `Sync.pending_files` remembers it.
    _note(record, lease, name=sync.name, file_name="", file_version="", request_digest="", as_of=None)
    seen = SeenFiles.load(sync)
    fetcher = _Fetcher(record, sync, seen, file, lease)
    try:
        if sync.engine == HTTPS:
            fetcher.fetch_url()
        else:
            fetcher.fetch_from_folder()
    except PartnerUnavailableError as error:
        if error.is_credential_rejected or error.has_new_identity:
            raise ContactDataError(str(error)) from None
        raise SourceUnavailableError(str(error)) from None

    # A CRM without changes overwrites its full file with an equal one, which shows that the data is still current.
    is_renewed = sync.mode == ImportMode.FULL and sync.engine != HTTPS and not is_dated(record.file_name)
    if record.request_digest == seen.get_last_digest(record.file_name) and not (is_renewed or record.needs_review):
        _dismiss(fetcher.harmless_outages)
        raise NoNewFileError("The file is the same as when it was last fetched.")
    return fetcher.harmless_outages


class _Fetcher:
    """One try of a run to get its file. `harmless_outages` has the failed runs that this file makes up for."""

    def __init__(self, record: ContactImport, sync: Sync, seen: SeenFiles, file: IO[bytes], lease: ImportLease) -> None:
        self._record = record
        self._sync = sync
        self._seen = seen
        self._file = file
        self._lease = lease
        self._deadline = time.monotonic() + MAX_FETCH_SECONDS
        self.harmless_outages: list[UUID] = []

    def fetch_url(self) -> None:
        sync = self._sync
        secret = decrypt_as(https.UrlSecret, bytes(sync.ciphertext), get_settings().credential_keys)
        url = sync.location["url"]
        if secret.query:
            url += f"?{secret.query}"
        download = https.Download(url, sync.location["user"], secret.password)
        with closing(download.stream()) as blocks:
            digest = self._save(blocks)

        _note(
            self._record,
            self._lease,
            file_name=sync.host,
            file_version=digest,
            request_digest=digest,
            as_of=download.modified_at,
        )
        present = {}
        if self._is_known_download(digest, download.modified_at):
            present[sync.host] = digest
        # A server that generates the file on request states the present time, so its time proves no replacement.
        self._report_missed_file(present, modified_at=None)
        self.harmless_outages = self._find_harmless_outages(present)

    def _is_known_download(self, digest: str, modified_at: datetime | None) -> bool:
        """Return whether a download is evidently the very file that an earlier run has fetched."""
        same_content = self._sync.imports.filter(file_version=digest).exclude(id=self._record.id)
        if same_content.with_rows().exists():
            return True
        # The files of two quiet days are equal, even if one with opt-outs came between them.
        return modified_at is not None and same_content.filter(as_of=modified_at).exists()

    def fetch_from_folder(self) -> None:
        with closing(self._open_folder()) as folder:
            chosen = self._choose(self._list_matching(folder))
            if chosen.problem:
                raise SourceUnavailableError(chosen.problem)
            if chosen.size is not None and chosen.size > MAX_FILE_BYTES:
                raise ContactDataError(TOO_LARGE)
            folder.set_deadline(MIN_QUIET_SECONDS + MAX_STEP_SECONDS)
            _wait_until_quiet(chosen, self._check_stop)
            digest = self._save(_stream(folder, chosen.name))

            is_unchanged = chosen in self._list_matching(folder)
            has_listed_size = chosen.size is None or chosen.size == self._file.tell()
            if not (is_unchanged and has_listed_size):
                raise SourceUnavailableError(f"{chosen.name} is still being written.")
        _note(self._record, self._lease, request_digest=digest)

    def _open_folder(self) -> RemoteSession:
        sync = self._sync
        transport = get_remote_class(sync.engine)
        credential = decrypt_as(transport.credential_class, bytes(sync.ciphertext), get_settings().credential_keys)
        terms = get_terms_class(sync.engine).model_validate(sync.location)
        folder: RemoteSession = transport.open_folder(terms, credential, sync.tenant_id)
        return folder

    def _list_matching(self, folder: RemoteSession) -> list[RemoteFile]:
        folder.set_deadline(MAX_STEP_SECONDS)
        matching = [file for file in folder.list_files() if self._sync.matches_pattern(file.name)]
        return [file for file in matching if not _TEMPORARY.search(file.name)]

    def _choose(self, listing: Sequence[RemoteFile]) -> RemoteFile:
        """Return the file to import now, and note on the run what is queued behind it."""
        record = self._record
        present = {file.name: get_version(file) for file in listing}
        self._report_missed_file(present, max(_list_times(listing), default=None))
        files = self._seen.sort(listing)
        pending = self._seen.choose(files)
        self._track_pending(listing, pending)
        if not listing:
            pattern = self._sync.pattern
            raise NoNewFileError(f"No file in the folder matches “{pattern}”. Check the pattern and the folder.")

        # An outage is made up for only with the last of the files that came meanwhile.
        if len(pending) <= 1:
            self.harmless_outages = self._find_harmless_outages(present)
        if record.needs_review:
            pending = self._choose_for_review(files, pending)
        if not pending:
            _dismiss(self.harmless_outages)
            raise NoNewFileError(f"The newest file is still {files[-1].name}.")

        chosen = pending[0]
        # A repaired file's data is no newer than that of the files behind it.
        as_of = None
        if times := _list_times(pending):
            as_of = min(*times, timezone.now())
        _note(
            record,
            self._lease,
            name=f"{self._sync.name}: {chosen.name}",
            file_name=chosen.name,
            file_version=get_version(chosen),
            as_of=as_of,
            last_file_name=self._find_last_name(pending),
        )
        return chosen

    def _track_pending(self, listing: Sequence[RemoteFile], pending: Sequence[RemoteFile]) -> None:
        """Remember which files are still to be imported, and hold exports for each one that has been lost meanwhile."""
        sync = self._sync
        lost_names = self._seen.list_lost(listing)
        if sync.mode == ImportMode.FULL and pending:
            lost_names = []  # The next file has everything.

        with transaction.atomic():
            pending_names = [file.name for file in pending]
            Sync.objects.filter(id=sync.id).update(pending_files=pending_names, listed_at=ClockTimestamp())
            if not self._lease.owned.exists():
                raise ImportStoppedError
            for name in lost_names:
                reason = f"{name} was removed or overwritten on the server before it could be imported."
                record_missed_run(sync, self._record.due_at, reason, file_name=name)

    def _choose_for_review(self, files: list[RemoteFile], pending: list[RemoteFile]) -> list[RemoteFile]:
        """Return the pending files, or else the newest. An empty file of additions has no columns to map."""
        if self._sync.mode == ImportMode.MERGE and any(file.size != 0 for file in files):
            files = [file for file in files if file.size != 0]
            pending = [file for file in pending if file.size != 0]
        if pending:
            return pending
        return files[-1:]

    def _find_last_name(self, pending: Sequence[RemoteFile]) -> str:
        """Return where this series of runs ends. Files that came since it began wait, or it might never end."""
        last_name = self._record.last_file_name
        names = [file.name for file in pending]
        if last_name not in names:
            return names[-1]

        # A file that was still being written has a later time now, which may have moved it behind the last one.
        series = {last_name, *self._seen.list_unfinished_before(last_name)}
        return next(name for name in reversed(names) if name in series)

    def _find_harmless_outages(self, present: Mapping[str, str]) -> list[UUID]:
        """Return the runs that could not reach the server, but have missed no data."""
        outages = _find_outages(self._sync).only("sync_id", "created_at")
        if self._sync.mode == ImportMode.FULL:
            return [outage.id for outage in outages]
        return [outage.id for outage in outages if self._seen.has_kept_files(outage.created_at, present)]

    def _report_missed_file(self, present: Mapping[str, str], modified_at: datetime | None) -> None:
        """Hold exports if the run is so late, as after downtime, that a file of additions may have come and gone."""
        sync = self._sync
        due_at = self._record.due_at
        if sync.mode == ImportMode.FULL or not _is_regular_run(self._record):
            return
        if self._seen.is_too_late(due_at, modified_at) and not self._seen.has_kept_files(due_at, present):
            reason = f"The run of {format_utc(due_at)} was late, and the server has replaced or removed a file since."
            record_missed_run(sync, due_at, reason, file_name=_MISSED_FILE)

    def _save(self, blocks: Iterable[bytes]) -> str:
        """Write the blocks to the file, and return their SHA-256."""
        digest = hashlib.sha256()
        for block in blocks:
            self._file.write(block)
            digest.update(block)
            if self._file.tell() > MAX_FILE_BYTES:
                raise ContactDataError(TOO_LARGE)
            self._check_stop()
        return digest.hexdigest()

    def _check_stop(self) -> None:
        self._lease.checkpoint(0, 0)
        if time.monotonic() > self._deadline:
            raise ContactDataError("The file was not received within an hour. Ask for a compressed file.")


def _note(record: ContactImport, lease: ImportLease, **values: Any) -> None:
    """Save values on a running import, unless it has been cancelled or has lost its lease."""
    if not lease.owned.update(**values):
        raise ImportStoppedError
    record.refresh_from_db(fields=list(values))


def _list_times(files: Iterable[RemoteFile]) -> list[datetime]:
    return [file.modified_at for file in files if file.modified_at]


def _stream(folder: RemoteSession, name: str) -> Iterator[bytes]:
    folder.set_deadline(MAX_STEP_SECONDS)
    for block in folder.stream(name):
        folder.set_deadline(MAX_STEP_SECONDS)
        yield block


def _is_regular_run(record: ContactImport) -> bool:
    """Return whether the schedule has started a run, and not a user or the run before it."""
    same_time = ContactImport.objects.filter(sync=record.sync_id, due_at=record.due_at).exclude(id=record.id)
    return record.is_scheduled and not same_time.exists()


def _find_outages(sync: Sync) -> QuerySet[ContactImport]:
    """Return the failed runs that saw no file."""
    return sync.imports.filter(status=ImportStatus.FAILED, file_name="", is_dismissed=False)


def _dismiss(ids: Sequence[UUID]) -> None:
    ContactImport.objects.filter(id__in=ids).update(is_dismissed=True)


def _wait_until_quiet(file: RemoteFile, check_stop: Callable[[], None]) -> None:
    """Give whoever may be writing a recent file the time to write more."""
    age = 0.0
    if file.modified_at:
        age = (timezone.now() - file.modified_at).total_seconds()
    until = time.monotonic() + MIN_QUIET_SECONDS - max(age, 0)
    while (left := until - time.monotonic()) > 0:
        time.sleep(min(left, 1))
        check_stop()


def finish_without_file(record: ContactImport, error: NoNewFileError, lease: ImportLease) -> None:
    """End a run that found nothing new. If a file is overdue, the run reports the sync as a stalled source."""
    sync = cast("Sync", record.sync)
    last = sync.imports.filter(status=ImportStatus.COMPLETED).order_by("-finished_at").first()
    if record.needs_review or last is None or last.finished_at is None:
        lease.owned.finish(ImportStatus.FAILED, detail=str(error))
        return

    idle = sync.imports.filter(status=ImportStatus.UNCHANGED, finished_at__gt=last.finished_at)
    is_overdue = timezone.now() - last.finished_at >= timedelta(hours=sync.stale_after_hours)
    is_reported = idle.exclude(stalls_at=None).exists()
    stalls_at = None
    if is_overdue and not is_reported and not record.has_files_behind and _is_regular_run(record):
        stalls_at = timezone.now()

    detail = f"No file has been imported since {format_utc(last.finished_at)}. {error}"
    with transaction.atomic():
        lock_sync(record)
        if not lease.owned.finish(ImportStatus.UNCHANGED, detail=detail, stalls_at=stalls_at):
            return
        if stalls_at:
            # The sync's history would report the same pause again.
            sync.imports.filter(status=ImportStatus.COMPLETED).exclude(stalls_at=None).update(stalls_at=None)
        if record.file_name:
            _queue_next_file(record, sync)
            sync.imports.filter(match_same_file(record), status=ImportStatus.FAILED).update(is_dismissed=True)


def follow_up(record: ContactImport, sync: Sync, outages: Sequence[UUID]) -> None:
    """In the transaction that completes a file, queue the next one, and end the problems that this one solves."""
    _queue_next_file(record, sync)
    _dismiss(outages)
    earlier_tries = sync.imports.filter(file_name=record.file_name, file_version=record.file_version)
    earlier_tries.filter(status=ImportStatus.FAILED).update(is_dismissed=True)
    sync.imports.filter(status=ImportStatus.UNCHANGED).exclude(stalls_at=None).update(stalls_at=None)


def _queue_next_file(record: ContactImport, sync: Sync) -> None:
    holding = sync.imports.filter(holds_exports=True)
    # This file may end the hold of an earlier run, whose exports must then wait for the next file.
    due_at = min([record.due_at, *holding.values_list("due_at", flat=True)])
    if record.confirmed_by:
        # The run has waited for a user, so what it saw on the server is out of date.
        if record.has_files_behind or holding.exists():
            continue_sync(sync, due_at)
    elif record.has_files_behind:
        continue_sync(sync, due_at, record.last_file_name)
    elif _repeats_skipped_full_file(record, sync):
        continue_sync(sync, due_at)  # It is skipped again, so an unread file before it has the newest data.


def _repeats_skipped_full_file(record: ContactImport, sync: Sync) -> bool:
    if sync.mode != ImportMode.FULL or sync.engine == HTTPS:
        return False
    same_file = sync.imports.filter(file_name=record.file_name, request_digest=record.request_digest)
    return not same_file.filter(status=ImportStatus.COMPLETED).exists()
