"""Fences earlier attempts by removing their temporary files, so that they have nothing left to rename."""

from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace

from exports.transports.base import AttemptContext
from exports.transports.remote.fencing import EarlierAttempt, find_earlier_attempts
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.connections import open_session
from exports.transports.sftp.preflight import EarlierFile
from exports.transports.sftp.terms import SftpTerms, get_terms


def begin_fencing(attempt: AttemptContext) -> list[EarlierFile]:
    """Return the files that the fenced attempts left on the partner's server, after removing any in another account.

    The caller must either remove each file or wait until the fenced attempt's delivery deadline has passed.
    """
    files: list[EarlierFile] = []
    for earlier in find_earlier_attempts(attempt):
        files += _fence_earlier_attempt(attempt, earlier)
    return files


def _fence_earlier_attempt(attempt: AttemptContext, earlier: EarlierAttempt) -> Iterator[EarlierFile]:
    terms = get_terms(earlier.contract)
    names: list[str] = []
    for intent in earlier.intents:
        names += [planned.temporary for planned in intent.files]

    for name in dict.fromkeys(names):
        file = EarlierFile(name, terms.upload_folder, earlier.harmless_at)
        if not name:
            # A direct write leaves nothing to remove. Exclusive creation protects a replacement, but not a sequence.
            if attempt.contract.is_sequential or earlier.contract.is_sequential:
                yield replace(file, folder=None)
        elif terms.account == attempt.contract.connection.account:
            yield file
        elif not _remove_with_old_account(attempt, terms, file):
            yield replace(file, folder=None)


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
