"""Fetches the next file of a file sync: from a folder on a transport's server, or from an HTTPS address."""

import hashlib
import re
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from contextlib import closing
from datetime import datetime
from typing import IO, Final, cast

from django.db import transaction
from django.utils import timezone

from exports.conf import get_settings
from exports.contacts.fields import ContactDataError
from exports.contacts.values import MAX_FILE_BYTES, TOO_LARGE
from exports.contracts.connection import get_terms_class
from exports.errors import ExportError, PartnerUnavailableError
from exports.imports.checking.age import find_safe_time
from exports.imports.checking.history import find_completed
from exports.imports.reporting.report import Report
from exports.imports.sources import https, stalls
from exports.imports.sources.retries import SourceUnavailableError
from exports.imports.state import holds, sync_files
from exports.imports.state.lease import ImportLease, ImportStoppedError
from exports.imports.state.lifecycle import (
    lock_sync,
    queue_next_file,
    record_missed_run,
)
from exports.imports.state.sync_files import Version
from exports.imports.state.uploads import store_upload
from exports.models import ContactImport, FileState, ImportStatus, Sync, SyncFile
from exports.models.syncs import HTTPS
from exports.support.credentials import decrypt_as
from exports.support.dates import format_utc
from exports.transports.remote.session import RemoteFile, RemoteSession
from exports.transports.remote.transport import get_remote_class

MAX_FETCH_SECONDS: Final = 3_600
MAX_STEP_SECONDS: Final = 120.0
"""How long a folder's listing, or one block of a file, may take. A run notices its cancellation only between them."""
MIN_QUIET_SECONDS: Final = 30.0
"""How long a file must have stayed the same to count as complete."""

_REPEATED: Final = "The file is the same as when it was last fetched."
_TEMPORARY: Final = re.compile(r"^[.~]|\.(part|partial|filepart|tmp|temp|uploading)$", re.IGNORECASE)


class NoNewFileError(ExportError):
    """A run has nothing to import. The message says why."""


def fetch(record: ContactImport, sync: Sync, file: IO[bytes], lease: ImportLease) -> None:
    """Write the sync's next file to `file`, and note on `record` which one it is.

    Raises:
        NoNewFileError: There is nothing to import now.
        SourceUnavailableError: The server cannot be reached, or does not give the whole file.
        ContactDataError: Another try would not help.
    """
    lease.save(name=sync.name, file=None, as_of=None)  # An earlier try may have chosen another file.
    fetcher = _Fetcher(record, sync, file, lease)
    try:
        if sync.engine == HTTPS:
            fetcher.fetch_url()
        else:
            fetcher.fetch_from_folder()
    except PartnerUnavailableError as error:
        if error.is_credential_rejected or error.has_new_identity:
            raise ContactDataError(str(error)) from None
        raise SourceUnavailableError(str(error)) from None


class _Fetcher:
    """One try of a run to get its file."""

    def __init__(self, record: ContactImport, sync: Sync, file: IO[bytes], lease: ImportLease) -> None:
        self._record = record
        self._sync = sync
        self._file = file
        self._lease = lease
        self._deadline = time.monotonic() + MAX_FETCH_SECONDS

    def fetch_url(self) -> None:
        sync = self._sync
        secret = decrypt_as(https.UrlSecret, bytes(sync.ciphertext), get_settings().credential_keys)
        url = sync.location["url"]
        if secret.query:
            url += f"?{secret.query}"
        download = https.Download(url, sync.location["user"], secret.password)
        with closing(download.stream()) as blocks:
            digest = self._save(blocks)

        self._record_listing({sync.host: Version(f"{digest} {download.modified_at}", download.modified_at)})
        self._accept(self._choose(), digest)

    def fetch_from_folder(self) -> None:
        with closing(self._open_folder()) as folder:
            listing = self._list_matching(folder)
            self._record_listing({name: _get_version(remote) for name, remote in listing.items()})
            empty_names = {name for name, remote in listing.items() if remote.size == 0}
            while True:
                chosen = self._choose(empty_names)
                self._download(folder, chosen, listing[cast("str", chosen.name)])
                if not self._pass_copy(chosen):
                    return

    def _download(self, folder: RemoteSession, chosen: SyncFile, remote: RemoteFile) -> None:
        self._lease.save(name=f"{self._sync.name}: {chosen}", file=chosen, as_of=chosen.data_time)
        if remote.problem:
            raise SourceUnavailableError(remote.problem)
        if remote.size is not None and remote.size > MAX_FILE_BYTES:
            raise ContactDataError(TOO_LARGE)
        folder.set_deadline(MIN_QUIET_SECONDS + MAX_STEP_SECONDS)
        _wait_until_quiet(remote, self._check_stop)
        digest = self._save(_stream(folder, remote.name))
        afterwards = self._list_matching(folder).get(remote.name)

        has_listed_size = remote.size in {None, self._file.tell()}
        if not has_listed_size or afterwards not in {None, remote}:
            raise SourceUnavailableError(f"{remote.name} is still being written.")
        self._accept(chosen, digest, is_only_copy=afterwards is None)

    def _pass_copy(self, chosen: SyncFile) -> bool:
        """Close a review's file if it looked new, but repeats an earlier one. Return whether to choose again.

        On a new server, every copied file looks new. Only its content tells, and gives it its old time back.
        """
        if not (self._record.needs_review and chosen.state == FileState.PENDING and chosen.is_listed):
            return False
        with transaction.atomic():
            lock_sync(self._record)
            if sync_files.find_original(chosen) is None:
                return False
            holds.end_repeated(chosen)
        self._file.seek(0)
        self._file.truncate()
        return True

    def _open_folder(self) -> RemoteSession:
        sync = self._sync
        transport = get_remote_class(sync.engine)
        credential = decrypt_as(transport.credential_class, bytes(sync.ciphertext), get_settings().credential_keys)
        terms = get_terms_class(sync.engine).model_validate(sync.location)
        folder: RemoteSession = transport.open_folder(terms, credential, sync.tenant_id)
        return folder

    def _list_matching(self, folder: RemoteSession) -> dict[str, RemoteFile]:
        folder.set_deadline(MAX_STEP_SECONDS)
        matching = [file for file in folder.list_files() if self._sync.matches_pattern(file.name)]
        return {file.name: file for file in matching if not _TEMPORARY.search(file.name)}

    def _record_listing(self, listing: Mapping[str, Version]) -> None:
        with transaction.atomic():
            sync = lock_sync(self._record)
            if sync is None or not self._lease.owned.exists():
                raise ImportStoppedError
            for lost in sync_files.record_listing(sync, listing, cast("datetime", self._record.started_at)):
                reason = f"{lost} was removed from the server before it could be imported."
                if lost.name is None:
                    reason = f"The run of {format_utc(lost.due_at)} was late, and the server has removed files since."
                record_missed_run(sync, lost.due_at, reason, lost)

    def _choose(self, empty_names: Collection[str] = ()) -> SyncFile:
        """Return the file to import now, or raise NoNewFileError."""
        sync = self._sync
        newest = sync.files.filter(is_listed=True).last()
        if newest is None:
            raise NoNewFileError(f"No file in the folder matches “{sync.pattern}”. Check the pattern and the folder.")

        candidates = sync_files.list_next(sync)
        if self._record.needs_review:
            candidates = sync_files.list_for_review(sync, empty_names, find_safe_time(self._record))
        if not candidates:
            no_news = _REPEATED if sync.engine == HTTPS else f"The newest file is still {newest}."
            raise NoNewFileError(stalls.describe_old_files(sync) or no_news)
        return candidates[0]

    def _accept(self, chosen: SyncFile, digest: str, *, is_only_copy: bool = False) -> None:
        """Record a complete download. Raise NoNewFileError if it is a repeat that need not be imported."""
        with transaction.atomic():
            lock_sync(self._record)
            is_repeat = sync_files.record_download(chosen, digest, is_listed=not is_only_copy)
            is_needed = self._record.needs_review or not is_repeat or sync_files.renews_opt_outs(chosen)
            self._lease.save(file=chosen, as_of=chosen.data_time)
            if is_only_copy and is_needed:  # A mailbox server removes a file once it has been read.
                self._lease.save(size=store_upload(self._record.id, self._file))
        if not is_needed:
            raise NoNewFileError(_REPEATED)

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


def _get_version(file: RemoteFile) -> Version:
    return Version(f"{file.size} {file.modified_at}", file.modified_at)


def _stream(folder: RemoteSession, name: str) -> Iterator[bytes]:
    folder.set_deadline(MAX_STEP_SECONDS)
    for block in folder.stream(name):
        folder.set_deadline(MAX_STEP_SECONDS)
        yield block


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
    last = find_completed(record).order_by("-finished_at").first()
    if record.needs_review or last is None or last.finished_at is None:
        lease.owned.finish(ImportStatus.FAILED, detail=str(error))
        return

    detail = f"No file has been imported since {format_utc(last.finished_at)}. {error}"
    with transaction.atomic():
        sync = lock_sync(record)
        if sync is None or not lease.owned.finish(ImportStatus.UNCHANGED, detail=detail):
            return
        if record.file:
            holds.end_repeated(record.file)
        stalls.check_unchanged(record, sync, detail)
        queue_next_file(sync)
        holds.end_outages(sync)


def finish_file(record: ContactImport, file: SyncFile, sync: Sync, report: Report) -> None:
    """In the transaction that imports a file, end the problems that it solves, and queue the next one."""
    if sync_files.has_only_opt_outs(record):
        holds.end_repeated(file)
    else:
        sync_files.record_import(file, report, is_review=record.needs_review)
        holds.end_covered(record)
    stalls.check_imported(record, file, sync)
    queue_next_file(sync)
    holds.end_outages(sync)


def pass_stuck_file(record: ContactImport) -> None:
    """If a run's file has failed or needs a confirmation, go on with the files behind it."""
    with transaction.atomic():
        sync = lock_sync(record)
        if sync and sync.files.filter(imports=record, state__in=(FileState.FAILED, FileState.WAITING)).exists():
            queue_next_file(sync)
