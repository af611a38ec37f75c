"""Delivers an export's control files to a partner that has received only the data file."""

import io
from collections.abc import Callable, Iterator
from functools import partial
from uuid import UUID

from exports.delivery.evidence import AboutToPublish, FileToPublish, Found, PublishedFile, Reply, ServerResponse
from exports.delivery.facts import Case
from exports.delivery.proof_rules import find_missing_files
from exports.transports.sftp.new_files import retry_rename
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.temporary_files import File, list_local_files, make_temporary_name
from exports.transports.sftp.terms import Publishing, SftpTerms


def deliver_missing_files(
    session: SftpSession,
    terms: SftpTerms,
    case: Case,
    attempt_id: UUID,
    record_intent: Callable[[AboutToPublish], bool],
) -> Iterator[PublishedFile]:
    """Publish each missing control file, and yield the results.

    The data file is never sent again (invariant I8).

    Args:
        session: An SFTP session that was opened with `terms`.
        terms: Those of the attempt's contract version.
        attempt_id: The attempt's ID, which is used in temporary file names.
        record_intent: A callback that saves `AboutToPublish` evidence for each file. If the attempt
            may no longer publish, the callback returns False and the file is not published.
    """
    missing = find_missing_files(case)
    directly = terms.publishing is Publishing.DIRECT
    # The data file is never among the missing files, so an empty stream stands in for its content.
    for file in list_local_files(terms, case.files, io.BytesIO):
        final = file.expected.name
        if file.expected not in missing:
            continue
        before = session.inspect(final)
        if before.found in (Found.ABSENT, Found.HIDDEN):
            # Every retry adds evidence, so the evidence count makes the temporary name unique. The offset keeps it
            # apart from the attempt's own uploads, which are numbered from 1.
            file.temporary = make_temporary_name(terms, final, attempt_id, 1_000 + len(case.evidence))
            planned = FileToPublish(temporary="" if directly else file.temporary, final=final, before=before)
            record = AboutToPublish(files=(planned,), directly=directly, server_identity=session.host_key)
            response = _publish(session, terms, file, partial(record_intent, record))
            temporary = session.inspect(file.temporary, terms.temporary_folder)
            yield PublishedFile(final=final, response=response, after=session.inspect(final), temporary=temporary)


def _publish(session: SftpSession, terms: SftpTerms, file: File, record_intent: Callable[[], bool]) -> ServerResponse:
    """Publish a control file on the partner's server.

    Depending on the contract, the file is either uploaded and then renamed, or written directly under its final name.
    """
    final = file.expected.name
    size = file.expected.size
    not_sent = ServerResponse(reply=Reply.NOT_SENT)
    with file.open() as source:
        if terms.publishing is Publishing.DIRECT:
            if not record_intent():
                return not_sent
            return session.put(final, terms.folder, source, size)
        response = session.put(file.temporary, terms.temporary_folder, source, size)
    if response.reply is not Reply.ACCEPTED:
        return response

    def rename() -> ServerResponse:
        # Each try needs its own intent, because a later export may fence the attempt during the pause.
        if not record_intent():
            return not_sent
        return session.rename(file.temporary, final)

    return retry_rename(session, terms, file.temporary, final, rename)
