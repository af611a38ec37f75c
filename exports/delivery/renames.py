"""Recognizes an attempt whose file the server refused to give its final name.

No proof rule reads this, because a server can report an error after it has renamed a file.
"""

from collections.abc import Sequence
from typing import Final

from exports.delivery.evidence import (
    AboutToPublish,
    Evidence,
    FileToPublish,
    Found,
    HistoryLost,
    Published,
    PublishedFile,
    Reply,
    Unreadable,
)

SSH_FX_NO_SUCH_FILE: Final = 2
"""An SFTP status code (draft-ietf-secsh-filexfer-02, section 7). This layer may not import the client's constant."""


def is_rename_refused(evidence: Sequence[Evidence], name: str | None) -> bool:
    """Return whether an attempt tried to rename a file to `name`, and the server refused every try.

    A direct write and an upload to a bucket have no rename.
    """
    tries: list[FileToPublish] = []
    results: list[PublishedFile] = []
    for record in evidence:
        match record:
            case HistoryLost() | Unreadable():  # Another try may have succeeded.
                return False
            case AboutToPublish(directly=False):
                tries += [file for file in record.files if file.final == name and file.has_temporary_name]
            case Published():
                results += [file for file in record.files if file.final == name]

    if not tries or any(map(_may_have_been_taken, results)):
        return False
    refusals = [result for result in results if result.response.reply is Reply.REFUSED]
    return len(refusals) == len(tries)


def _may_have_been_taken(result: PublishedFile) -> bool:
    """Return whether the partner may have picked the file up under its temporary name."""
    return result.response.code == SSH_FX_NO_SUCH_FILE or result.temporary.found is Found.ABSENT
