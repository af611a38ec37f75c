"""Releases a stored file to its recipient. No byte leaves before its download is recorded (invariant I14)."""

import logging
import time
import uuid
from collections.abc import Iterator
from enum import StrEnum
from itertools import chain
from pathlib import Path
from typing import Final

from django.db import transaction

from exports.contacts.locks import name_links_lock
from exports.database.lost_response import write_or_reread
from exports.errors import ExportError
from exports.files.new_opt_outs import has_new_opt_outs
from exports.models import Download, ExportJob
from exports.sql import execute, strip_header
from exports.support.failpoints import failpoint
from exports.transports.stored.storage import FileUnreadableError, read_file

logger = logging.getLogger(__name__)

RETRY_TIMEOUT_SECONDS: Final = 5.0
"""How long a download waits for a privacy request or an import to commit."""
_RECORD: Final = strip_header(Path(__file__).with_name("record_download.sql").read_text(encoding="utf-8"))


class Access(StrEnum):
    """The result of the database function `exports_check_download`, or one of the last two."""

    ALLOWED = "Allowed"
    NOT_STORED = "NotStored"
    NOT_RECIPIENT = "NotRecipient"
    NOT_DOWNLOADER = "NotDownloader"
    EXPIRED = "Expired"
    DELETED = "Deleted"
    CONTACT_SUPPRESSED = "ContactSuppressed"
    DISABLED = "Disabled"
    HELD = "Held"
    OPTED_OUT = "OptedOut"
    """That function would allow it, but someone in the file has opted out."""
    BUSY = "Busy"
    """The database gave no result."""


class DownloadRefusedError(ExportError):
    """The file may not be downloaded."""

    def __init__(self, access: Access) -> None:
        super().__init__()
        self.access = access


def check_access(job: ExportJob, user_id: int) -> Access:
    """Return what a download would get now. It takes no lock, so the answer is only for display."""
    query = "SELECT * FROM exports_check_download(%(job_id)s, %(user_id)s)"
    ((result,),) = execute(query, {"job_id": job.id, "user_id": user_id})
    return _check_opt_outs(job, Access(result))


def check_file(job: ExportJob) -> Access:
    """Like `check_access()`, for someone who may have the file."""
    ((result,),) = execute("SELECT * FROM exports_check_file(%(job_id)s)", {"job_id": job.id})
    return _check_opt_outs(job, Access(result))


def _check_opt_outs(job: ExportJob, access: Access) -> Access:
    return Access.OPTED_OUT if access is Access.ALLOWED and has_new_opt_outs(job) else access


def start_download(job: ExportJob, *, user_id: int | None = None, collector: str | None = None) -> Iterator[bytes]:
    """Commit the record of a download, and return the file's chunks. Must not be called in a transaction.

    If the file is deleted while it is being sent, the iterator raises `FileUnreadableError`.

    Args:
        collector: Instead of a user, the actor name of someone whose right to collect the file the caller has checked.

    Raises:
        DownloadRefusedError: Nothing may be sent.
        FileUnreadableError: The file is damaged. Nothing was recorded.
        SecretError: The file's key cannot be decrypted. Nothing was recorded.
    """
    chunks = read_file(job)
    try:
        first = next(chunks, b"")  # An unreadable file must not be recorded as disclosed.
    except FileUnreadableError:
        _require(check_file(job) if user_id is None else check_access(job, user_id))
        raise
    _require(_record_download_if_allowed(job, user_id, collector))
    logger.info("file_downloaded")
    return chain([first], chunks)


def _require(access: Access) -> None:
    if access is not Access.ALLOWED:
        raise DownloadRefusedError(access)


def _record_download_if_allowed(job: ExportJob, user_id: int | None, collector: str | None) -> Access:
    download_id = uuid.uuid4()
    ids = {"download_id": download_id, "job_id": job.id, "user_id": user_id, "collector": collector}

    def write() -> Access:
        failpoint("download.before")
        with transaction.atomic(durable=True):
            ((result,),) = execute(_RECORD, ids | {"links_lock": name_links_lock(job.tenant_id)})
            # Every writer of contacts takes that lock before it commits. So an opt-out is either seen here, or
            # commits after the download.
            access = _check_opt_outs(job, Access(result))
            transaction.set_rollback(access is not Access.ALLOWED)
        failpoint("download.after")
        return access

    def reread() -> Access:
        return Access.ALLOWED if Download.objects.filter(id=download_id).exists() else Access.BUSY

    return write_or_reread(write, reread, unknown=Access.BUSY, deadline=time.monotonic() + RETRY_TIMEOUT_SECONDS)
