"""Delivers control files that are missing at a partner although the data file arrived."""

import io
from collections.abc import Callable, Iterator
from functools import partial
from uuid import UUID

from exports.contracts.contract import Contract
from exports.contracts.delivery import Publishing
from exports.delivery.session import SftpSession
from exports.delivery.temporary_files import File, list_local_files, make_temporary_name
from exports.delivery.verdicts.evidence import (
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
from exports.delivery.verdicts.facts import Case
from exports.delivery.verdicts.proof_rules import find_missing_files


def are_control_files_missing(case: Case | None) -> bool:
    """Whether the partner has said that control files are missing, and nobody has looked or published since."""
    records = case.evidence if case and not case.is_fenced else ()
    since = [each for each in records if isinstance(each, PartnerStatement | Published | LaterCheck)]
    return bool(since) and isinstance(since[-1], PartnerStatement) and since[-1].lacks_control_files


def deliver_missing_files(
    session: SftpSession, case: Case, attempt_id: UUID, announce: Callable[[AboutToPublish], bool]
) -> Iterator[PublishedFile]:
    """Publish each missing control file. The data file is never sent again (I8).

    `announce` records a file just before it is published, and returns False if a later export has fenced the attempt.
    """
    missing, contract = find_missing_files(case), case.contract
    directly = contract.publishing is Publishing.DIRECT
    for file in list_local_files(contract, case.files, io.BytesIO):
        final = file.expected.name
        if file.expected in missing and (before := session.inspect(final)).found in (Found.ABSENT, Found.HIDDEN):
            # Numbered by the evidence, which grows with each try: no other file has this name.
            file.temporary = make_temporary_name(contract, final, attempt_id, 1_000 + len(case.evidence))
            planned = FileToPublish(temporary="" if directly else file.temporary, final=final, before=before)
            record = AboutToPublish(files=(planned,), directly=directly, host_key=session.host_key)
            answer = _publish(session, contract, file, partial(announce, record))
            left = session.inspect(file.temporary, contract.temporary_folder)
            yield PublishedFile(final=final, response=answer, after=session.inspect(final), temporary=left)


def _publish(session: SftpSession, contract: Contract, file: File, announce: Callable[[], bool]) -> ServerResponse:
    """Write a file and rename it, or write it directly, according to the contract."""
    final, size, not_sent = file.expected.name, file.expected.size, ServerResponse(reply=Reply.NOT_SENT)
    with file.open() as source:
        if contract.publishing is Publishing.DIRECT:
            return session.put(final, contract.folder, source, size) if announce() else not_sent
        answer = session.put(file.temporary, contract.temporary_folder, source, size)
    if answer.reply is not Reply.ACCEPTED:
        return answer
    return session.rename(file.temporary, final, replace=contract.immediate_pickup) if announce() else not_sent
