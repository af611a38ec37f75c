"""Fences earlier attempts by removing their temporary files, so that they have nothing left to rename."""

from collections.abc import Iterator
from contextlib import closing
from functools import partial

from exports.delivery.evidence import FileToPublish
from exports.delivery.tries import list_pending_files
from exports.transports.base import AttemptContext
from exports.transports.remote.fencing import EarlierAttempt, find_earlier_attempts, record_fence
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.connections import open_session
from exports.transports.sftp.preflight import EarlierFile, EarlierUpload, UnremovableUpload
from exports.transports.sftp.terms import SftpTerms, get_terms


def begin_fencing(attempt: AttemptContext) -> list[EarlierUpload]:
    """Remove the files that earlier attempts left in other accounts, and return what is left for `fence_uploads()`."""
    uploads: list[EarlierUpload] = []
    for earlier in find_earlier_attempts(attempt):
        uploads += _fence_earlier_attempt(attempt, earlier)
    return uploads


def _fence_earlier_attempt(attempt: AttemptContext, earlier: EarlierAttempt) -> Iterator[EarlierUpload]:
    terms = get_terms(earlier.contract)
    if terms.immediate_pickup and list_pending_files(earlier.evidence):
        # Its process may yet check the names, and would take our removal for a pickup.
        attempt.write_idempotent(partial(record_fence, attempt, earlier.job))

    planned_files: list[FileToPublish] = []
    for intent in earlier.intents:
        planned_files += intent.files

    temporary_names = [planned.temporary for planned in planned_files if planned.has_temporary_name]
    for name in dict.fromkeys(temporary_names):
        file = EarlierFile(name, terms.upload_folder, earlier.harmless_at)
        if terms.account == attempt.contract.connection.account:
            yield file
        elif not _remove_with_old_account(attempt, terms, file):
            yield UnremovableUpload(earlier.harmless_at)

    # A direct write leaves nothing to remove. Exclusive creation protects a replacement, but not a sequence.
    writes_directly = any(not planned.has_temporary_name for planned in planned_files)
    if writes_directly and (attempt.contract.is_sequential or earlier.contract.is_sequential):
        yield UnremovableUpload(earlier.harmless_at)


def _remove_with_old_account(attempt: AttemptContext, terms: SftpTerms, file: EarlierFile) -> bool:
    """Remove an earlier attempt's file from the partner's server, and return whether the file is gone.

    This function connects with the same SFTP account as the earlier attempt. Under the current account, the file's
    path could point to a different folder.
    """
    if not terms.may_remove:
        return False
    try:
        with closing(open_session(terms, attempt.stop)) as session:
            session.set_deadline(terms.timeout_seconds)
            return file.remove(session)
    except ConnectError:
        return False
