"""Fetches the next file of a file sync: from a folder on a transport's server, or from an HTTPS address.

Nothing on the server is changed. What has been imported is therefore known only from the sync's earlier runs.
"""

import hashlib
import re
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from datetime import UTC, datetime, timedelta
from fnmatch import fnmatchcase
from typing import IO, Any, Final, NamedTuple, cast
from uuid import UUID

from django.db import transaction
from django.db.models import Q
from django.utils import timezone

from exports.conf import get_settings
from exports.contacts.fields import ContactDataError
from exports.contacts.values import MAX_FILE_BYTES, TOO_LARGE
from exports.contracts.connection import get_terms_class
from exports.errors import ExportError, PartnerUnavailableError
from exports.imports.lease import ImportLease, ImportStoppedError
from exports.imports.lifecycle import start_sync
from exports.imports.sources import https
from exports.models import ContactImport, DatabaseSync, ImportMode, ImportStatus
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

_TEMPORARY: Final = re.compile(r"^[.~]|\.(part|partial|filepart|tmp|temp|uploading)$", re.IGNORECASE)
_DEALT_WITH: Final = Q(status__in=(ImportStatus.COMPLETED, ImportStatus.UNCHANGED)) | Q(is_dismissed=True)


class NoNewFileError(ExportError):
    """A run has nothing to import. The message says why."""


class UnfinishedFileError(NoNewFileError):
    """The next file is still being written."""


class _Known(NamedTuple):
    """What a file was like when it was last imported or skipped."""

    version: str = ""
    digest: str = ""


def fetch(record: ContactImport, sync: DatabaseSync, file: IO[bytes], lease: ImportLease) -> list[UUID]:
    """Write the sync's next file to `file`, and note on `record` which one it is.

    A run that a user reviews takes the newest file again if none is new, so that its mapping can be changed.

    Returns:
        The failed runs that have missed nothing once this file and those behind it are imported. See `follow_up`.

    Raises:
        NoNewFileError: There is nothing to import now.
        ContactDataError: The server is not allowed, cannot be reached, or does not give the whole file.
    """
    runs = sync.imports.filter(_DEALT_WITH).exclude(file_version="").order_by("created_at")
    known = {name: _Known(*rest) for name, *rest in runs.values_list("file_name", "file_version", "request_digest")}
    run = _Run(record, sync, file, lease)
    try:
        if sync.engine == HTTPS:
            run.fetch_url(known)
        else:
            run.fetch_from_folder(known)
    except PartnerUnavailableError as error:
        raise ContactDataError(str(error)) from None
    last = known.get(record.file_name, _Known())
    # Merging a file again that was only touched would undo the files after it.
    is_touched = sync.mode == ImportMode.MERGE and last.digest == record.request_digest
    if (is_touched or last.version == record.file_version) and not record.needs_review:
        raise NoNewFileError("The file is the same as when it was last fetched.")
    return run.outages


class _Run:
    def __init__(self, record: ContactImport, sync: DatabaseSync, file: IO[bytes], lease: ImportLease) -> None:
        self._record = record
        self._sync = sync
        self._file = file
        self._lease = lease
        self._deadline = time.monotonic() + MAX_FETCH_SECONDS
        self.outages: list[UUID] = []

    def fetch_url(self, known: Mapping[str, _Known]) -> None:
        sync = self._sync
        secret = decrypt_as(https.UrlSecret, bytes(sync.ciphertext), get_settings().credential_keys)
        url = sync.location["url"] + (f"?{secret.query}" if secret.query else "")
        with closing(https.stream(url, sync.location["user"], secret.password)) as blocks:
            digest = self._save(blocks)
        self._note(file_name=sync.host, file_version=digest, request_digest=digest)
        self._review_outages({sync.host: digest}, has_new_files=known.get(sync.host, _Known()).version != digest)

    def fetch_from_folder(self, known: Mapping[str, _Known]) -> None:
        with closing(self._open_folder()) as folder:
            chosen, *later = self._choose(_list_files(folder), known)
            as_of = chosen.modified_at and min(chosen.modified_at, timezone.now())
            self._note(file_name=chosen.name, name=f"{self._sync.name}: {chosen.name}", as_of=as_of)
            if (chosen.size or 0) > MAX_FILE_BYTES:
                raise ContactDataError(TOO_LARGE)
            folder.set_deadline(MIN_QUIET_SECONDS + MAX_STEP_SECONDS)
            _wait_until_quiet(chosen, self._check_stop)
            digest = self._save(_stream(folder, chosen.name))
            if chosen not in _list_files(folder) or chosen.size not in (None, self._file.tell()):
                raise UnfinishedFileError(f"{chosen.name} is still being written, and is left for the next run.")
        self._note(file_version=_get_version(chosen), request_digest=digest, files_left=len(later))

    def _open_folder(self) -> RemoteSession:
        sync = self._sync
        transport = get_remote_class(sync.engine)
        credential = decrypt_as(transport.credential_class, bytes(sync.ciphertext), get_settings().credential_keys)
        terms = get_terms_class(sync.engine).model_validate(sync.location)
        folder: RemoteSession = transport.open_folder(terms, credential, sync.tenant_id)
        return folder

    def _choose(self, listing: Iterable[RemoteFile], known: Mapping[str, _Known]) -> list[RemoteFile]:
        """Return the files that are still to be imported, oldest first. There is at least one."""
        pattern = self._sync.pattern
        matching = (each for each in listing if fnmatchcase(each.name.lower(), pattern.lower()))
        files = sorted((each for each in matching if not _TEMPORARY.search(each.name)), key=_get_order)
        if not files:
            raise NoNewFileError(f"No file in the folder matches “{pattern}”. Check the pattern and the folder.")
        wanted = files if self._sync.mode == ImportMode.MERGE else files[-1:]
        new = [each for each in wanted if each.name not in known or known[each.name].version != _get_version(each)]
        self._review_outages({each.name: _get_version(each) for each in files}, has_new_files=bool(new))
        if new:
            return new
        if self._record.needs_review:
            return files[-1:]
        raise NoNewFileError(f"The newest file is still {files[-1].name}.")

    def _review_outages(self, present: Mapping[str, str], *, has_new_files: bool) -> None:
        """Find the failed runs that saw no file and have missed none. `present` has each file's version by name."""
        failed = self._sync.imports.filter(status=ImportStatus.FAILED, file_name="", is_dismissed=False)
        if not (outages := list(failed.values_list("id", "created_at"))):
            return
        runs = self._sync.imports.filter(_DEALT_WITH).exclude(file_version="").order_by("created_at")
        history = list(runs.values_list("created_at", "file_name", "file_version"))
        is_full = self._sync.mode == ImportMode.FULL
        self.outages = [id_ for id_, failed_at in outages if is_full or _has_kept_files(failed_at, history, present)]
        if not has_new_files:
            _dismiss(self.outages)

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

    def _note(self, **values: Any) -> None:
        if not self._lease.owned.update(**values):
            raise ImportStoppedError
        self._record.refresh_from_db(fields=list(values))


def _list_files(folder: RemoteSession) -> list[RemoteFile]:
    folder.set_deadline(MAX_STEP_SECONDS)
    return folder.list_files()


def _stream(folder: RemoteSession, name: str) -> Iterator[bytes]:
    folder.set_deadline(MAX_STEP_SECONDS)
    for block in folder.stream(name):
        folder.set_deadline(MAX_STEP_SECONDS)
        yield block


def _has_kept_files(since: datetime, history: Sequence[tuple[datetime, str, str]], present: Mapping[str, str]) -> bool:
    """Return whether the server has evidently neither removed nor overwritten a file since a time.

    The last file before that time must still be there, because senders remove their oldest files first. `history` has
    the time, name and version of each file that was dealt with, oldest first.
    """
    before = [(name, version) for at, name, version in history if at < since]
    if not before or before[-1] not in present.items():
        return False
    seen = {*dict(before).items(), *((name, version) for at, name, version in history if at >= since), *present.items()}
    return len(seen) == len(dict(seen))


def _dismiss(ids: Sequence[UUID]) -> None:
    ContactImport.objects.filter(id__in=ids).update(is_dismissed=True)


def _get_version(file: RemoteFile) -> str:
    return f"{file.size} {file.modified_at}"


def _get_order(file: RemoteFile) -> tuple[datetime, str]:
    """Order by time, and files of the same second by name, with `9` before `10`."""
    name = re.sub(r"\d+", lambda number: number[0].zfill(20), file.name)
    return file.modified_at or datetime.min.replace(tzinfo=UTC), name


def _wait_until_quiet(file: RemoteFile, check_stop: Callable[[], None]) -> None:
    """Give whoever may be writing a recent file the time to write more."""
    age = (timezone.now() - file.modified_at).total_seconds() if file.modified_at else 0
    until = time.monotonic() + MIN_QUIET_SECONDS - max(age, 0)
    while (left := until - time.monotonic()) > 0:
        time.sleep(min(left, 1))
        check_stop()


def finish_without_file(record: ContactImport, error: NoNewFileError, lease: ImportLease) -> None:
    """End a run that found nothing new. If a file is overdue, the run reports the sync as a stalled source."""
    sync = cast("DatabaseSync", record.sync)
    last = sync.imports.filter(status=ImportStatus.COMPLETED).order_by("-finished_at").first()
    if record.needs_review or last is None or last.finished_at is None:
        lease.owned.finish(ImportStatus.FAILED, detail=str(error))
        return
    idle = sync.imports.filter(status=ImportStatus.UNCHANGED, finished_at__gt=last.finished_at)
    is_overdue = (
        record.created_by == sync.actor
        and timezone.now() - last.finished_at >= timedelta(hours=sync.stale_after_hours)
        and not record.files_left
        and (idle.exists() or not isinstance(error, UnfinishedFileError))
    )
    stalls_at = timezone.now() if is_overdue and not idle.exclude(stalls_at=None).exists() else None
    detail = f"No file has been imported since {format_utc(last.finished_at)}. {error}"
    with transaction.atomic():
        if lease.owned.finish(ImportStatus.UNCHANGED, detail=detail, stalls_at=stalls_at) and stalls_at:
            # The sync's history would report the same pause again.
            sync.imports.filter(status=ImportStatus.COMPLETED).exclude(stalls_at=None).update(stalls_at=None)


def follow_up(record: ContactImport, outages: Sequence[UUID]) -> None:
    """After a run, end the report of an overdue file. Queue the next file, or after the last one end the `outages`."""
    record.refresh_from_db(fields=["status", "sync"])
    if (sync := record.sync) is None:
        return
    if record.status == ImportStatus.COMPLETED:
        sync.imports.filter(status=ImportStatus.UNCHANGED).exclude(stalls_at=None).update(stalls_at=None)
        if not record.files_left:
            _dismiss(outages)
    if record.files_left and record.status in {ImportStatus.COMPLETED, ImportStatus.UNCHANGED}:
        start_sync(sync, sync.actor)
