"""Delivers an export's control files to a partner that has received only the data file."""

import io
from collections.abc import Callable, Iterator
from functools import partial
from uuid import UUID

from exports.contracts.contract import Contract
from exports.contracts.delivery import Publishing
from exports.delivery.evidence import (
    AboutToPublish,
    FileToPublish,
    Found,
    LaterCheck,
    PartnerStatement,
    Published,
    PublishedFile,
    Reply,
    ServerResponse,
)
from exports.delivery.facts import Case
from exports.delivery.proof_rules import find_missing_files
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.temporary_files import File, list_local_files, make_temporary_name


def are_control_files_missing(case: Case | None) -> bool:
    """Return whether the partner's latest statement reports that a delivery's control files are missing.

    The report is ignored in either of these cases:

    - The control files were checked or published after the report.
    - The delivery can no longer publish files, because a later export has fenced it.
    """
    records = case.evidence if case and not case.is_fenced else ()
    relevant = [each for each in records if isinstance(each, PartnerStatement | Published | LaterCheck)]
    return bool(relevant) and isinstance(relevant[-1], PartnerStatement) and relevant[-1].lacks_control_files


def deliver_missing_files(
    session: SftpSession, case: Case, attempt_id: UUID, record_intent: Callable[[AboutToPublish], bool]
) -> Iterator[PublishedFile]:
    """Publish each missing control file, and yield the results.

    The data file is never sent again (invariant I8).

    Args:
        session: An SFTP session that uses the same contract version as the export attempt.
        case: The attempt's files and evidence.
        attempt_id: The attempt's ID, which is used in temporary file names.
        record_intent: A callback that saves `AboutToPublish` evidence for each file. If a later export
            has fenced the attempt, the callback returns False and the file is not published.
    """
    missing = find_missing_files(case)
    contract = case.contract
    directly = contract.publishing is Publishing.DIRECT
    # The data file is never among the missing files, so an empty stream stands in for its content.
    for file in list_local_files(contract, case.files, io.BytesIO):
        final = file.expected.name
        if file.expected in missing and (before := session.inspect(final)).found in (Found.ABSENT, Found.HIDDEN):
            # Every retry adds evidence, so the evidence count makes the temporary name unique. The offset keeps it
            # apart from the attempt's own uploads, which are numbered from 1.
            file.temporary = make_temporary_name(contract, final, attempt_id, 1_000 + len(case.evidence))
            planned = FileToPublish(temporary="" if directly else file.temporary, final=final, before=before)
            record = AboutToPublish(files=(planned,), directly=directly, host_key=session.host_key)
            response = _publish(session, contract, file, partial(record_intent, record))
            temporary = session.inspect(file.temporary, contract.temporary_folder)
            yield PublishedFile(final=final, response=response, after=session.inspect(final), temporary=temporary)


def _publish(session: SftpSession, contract: Contract, file: File, record_intent: Callable[[], bool]) -> ServerResponse:
    """Publish a control file on the partner's server.

    Depending on the contract, the file is either uploaded and then renamed, or written directly under its final name.
    """
    final = file.expected.name
    size = file.expected.size
    not_sent = ServerResponse(reply=Reply.NOT_SENT)
    with file.open() as source:
        if contract.publishing is Publishing.DIRECT:
            return session.put(final, contract.folder, source, size) if record_intent() else not_sent
        response = session.put(file.temporary, contract.temporary_folder, source, size)
    if response.reply is not Reply.ACCEPTED:
        return response
    return session.rename(file.temporary, final) if record_intent() else not_sent
