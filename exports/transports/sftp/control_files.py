"""Delivers an export's control files to a partner that has received only the data file."""

import io
import secrets
from collections.abc import Callable, Iterator
from uuid import UUID, uuid4

from exports.delivery.evidence import (
    AboutToPublish,
    FileToPublish,
    Found,
    Interrupted,
    Published,
    PublishedFile,
    Reply,
    ServerResponse,
    StatResult,
)
from exports.delivery.facts import Case, is_in_place, is_same_file
from exports.delivery.proof_rules import find_missing_files
from exports.delivery.tries import list_pending_files
from exports.transports.sftp.final_names import NOT_OBSERVED, NOT_SENT
from exports.transports.sftp.new_files import is_retryable_refusal, is_unrenamed, pace_tries, retry_refused
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.temporary_files import (
    File,
    find_damage,
    list_local_files,
    make_temporary_name,
    recheck_upload,
)
from exports.transports.sftp.terms import Publishing, SftpTerms


def deliver_missing_files(
    session: SftpSession,
    terms: SftpTerms,
    case: Case,
    attempt_id: UUID,
    record_intent: Callable[[AboutToPublish], bool],
) -> Iterator[Published | Interrupted]:
    """Publish the missing control files in order, until one fails. Yield the evidence, which the caller must store.

    The data file is never sent again (invariant I8).

    Args:
        session: An SFTP session that was opened with `terms`.
        terms: Those of the attempt's contract version.
        attempt_id: The attempt's ID, which is used in temporary file names.
        record_intent: A callback that saves `AboutToPublish` evidence for each try. If the attempt
            may no longer publish, the callback returns False and the file is not published.
    """
    missing = find_missing_files(case)
    # The data file is never among the missing files, so an empty stream stands in for its content.
    files = [file for file in list_local_files(terms, case.files, io.BytesIO) if file.expected in missing]
    for file in files:
        before = session.inspect(file.expected.name)
        if is_same_file(before, file.expected, size_identifies=True):
            continue
        if before.found not in (Found.ABSENT, Found.HIDDEN):
            return

        if terms.publishing is Publishing.RENAME:
            upload = _upload(session, terms, file, attempt_id)
            if upload.reply is not Reply.ACCEPTED:
                yield Interrupted(step="write", text=f"We could not upload {file.expected.name}: {upload.text}")
                return

        for retries in pace_tries():
            if retries and not _is_intact(session, terms, file):
                yield Interrupted(step="check", text=f"Our upload of {file.expected.name} may no longer be intact.")
                return
            intent = _build_intent(session, file, before)
            response = _publish(session, terms, case, file) if record_intent(intent) else NOT_SENT
            result = _observe(session, terms, file, response)
            yield Published(try_id=intent.try_id, files=(result,))
            if not _may_retry(result):
                break
        if not is_in_place(result, file.expected):
            return


def _upload(session: SftpSession, terms: SftpTerms, file: File, attempt_id: UUID) -> ServerResponse:
    """Give `file` a temporary name, and upload it under that name."""
    # An earlier repair may have left its upload without any record. The attempt numbers its own from 1.
    number = 1_000 + secrets.randbelow(1_000_000)
    file.temporary = make_temporary_name(terms, file.expected.name, attempt_id, number)
    return _put(session, file, file.temporary, terms.temporary_folder)


def _is_intact(session: SftpSession, terms: SftpTerms, file: File) -> bool:
    observed = session.stat_many([file.temporary], terms.temporary_folder)[file.temporary]
    recheck_upload(session, file, observed, terms.temporary_folder)
    return observed.is_conclusive and not find_damage([file])


def _build_intent(session: SftpSession, file: File, before: StatResult) -> AboutToPublish:
    planned = FileToPublish(temporary=file.temporary, final=file.expected.name, before=before)
    directly = not planned.has_temporary_name
    return AboutToPublish(try_id=uuid4(), files=(planned,), directly=directly, server_identity=session.host_key)


def _put(session: SftpSession, file: File, name: str, folder: str) -> ServerResponse:
    with file.open() as source:
        return session.put(name, folder, source, file.expected.size)


def _publish(session: SftpSession, terms: SftpTerms, case: Case, file: File) -> ServerResponse:
    final = file.expected.name
    if terms.publishing is Publishing.DIRECT:
        return _put(session, file, final, terms.folder)

    # A frozen process could still rename its own upload. The removal follows our intent, so that it cannot look as if
    # the partner had collected the last try's file.
    pending = {planned.temporary for planned in list_pending_files(case.evidence) if planned.final == final}
    for name in sorted(pending):
        if terms.may_remove and not _remove(session, terms, name):
            return ServerResponse(reply=Reply.NOT_SENT, text=f"The earlier upload {name} could not be removed.")
    return session.rename(file.temporary, final)


def _remove(session: SftpSession, terms: SftpTerms, name: str) -> bool:
    """Return whether a temporary file is gone. If the server refuses to remove it, the partner can do that."""
    if retry_refused(lambda: session.remove(name, terms.temporary_folder)).reply is Reply.ACCEPTED:
        return True
    return session.stat_many([name], terms.temporary_folder)[name].found is Found.ABSENT


def _observe(session: SftpSession, terms: SftpTerms, file: File, response: ServerResponse) -> PublishedFile:
    final = file.expected.name
    temporary = NOT_OBSERVED
    if file.temporary:
        temporary = session.stat_many([file.temporary], terms.temporary_folder)[file.temporary]
    return PublishedFile(final=final, response=response, after=session.inspect(final), temporary=temporary)


def _may_retry(result: PublishedFile) -> bool:
    return is_retryable_refusal(result.response) and is_unrenamed(final=result.after, temporary=result.temporary)
