"""Uploads privacy notices to a partner's server."""

import io
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import partial
from typing import Final
from uuid import NIL, uuid4

from exports.delivery.evidence import Reply, ServerResponse
from exports.errors import PartnerUnavailableError
from exports.transports.base import PutNotice
from exports.transports.sftp.connections import open_session
from exports.transports.sftp.new_files import retry_rename
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.temporary_files import make_temporary_name
from exports.transports.sftp.terms import Publishing, SftpTerms

DEADLINE_SECONDS: Final = 60.0


@contextmanager
def open_folder(terms: SftpTerms, folder: str) -> Iterator[PutNotice]:
    with closing(open_session(terms.model_copy(update={"folder": folder}))) as session:
        yield partial(_put_notice, session, terms)


def _put_notice(session: SftpSession, terms: SftpTerms, name: str, body: bytes) -> None:
    session.set_deadline(DEADLINE_SECONDS)
    if terms.publishing is Publishing.DIRECT:
        response = session.put(name, "", io.BytesIO(body), len(body), replace=True)
    else:
        response = _upload_and_rename(session, terms, name, body)
    if response.reply is not Reply.ACCEPTED:
        raise PartnerUnavailableError(f"The partner's server did not accept the file (“{response.text}”).")


def _upload_and_rename(session: SftpSession, terms: SftpTerms, name: str, body: bytes) -> ServerResponse:
    # Every try uses one name, and so removes what an interrupted one has left. Some servers forbid reopening a file.
    temporary = make_temporary_name(terms, name, NIL if terms.may_remove else uuid4(), 1)
    if terms.may_remove:
        session.remove(temporary, terms.temporary_folder)
    response = session.put(temporary, terms.temporary_folder, io.BytesIO(body), len(body), replace=True)
    if response.reply is Reply.ACCEPTED:
        response = retry_rename(session, terms, temporary, name, lambda: session.rename(temporary, name))
    if response.reply is Reply.ACCEPTED:
        return response
    if terms.may_remove:
        session.remove(temporary, terms.temporary_folder)
    # An earlier try may have published the notice. Most servers refuse to rename over it.
    found = session.stat_many([name])[name]
    if found.size == len(body):
        return ServerResponse(reply=Reply.ACCEPTED)
    return response
