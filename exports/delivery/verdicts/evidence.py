"""Evidence records about a delivery: what the attempt observed, later checks and partner responses (invariant I6).

Each record is stored as JSON in a `DeliveryEvidence` event. Adding a record never changes the export's status. The
outcome is derived from all the records together.
"""

from datetime import datetime
from enum import StrEnum
from typing import Annotated, Final, Literal
from uuid import UUID

from pydantic import BaseModel, BeforeValidator, ConfigDict, Field, TypeAdapter, ValidationError

from exports.printable import make_printable

MAX_DETAIL_LENGTH: Final = 65_536
"""The maximum length of a stored evidence record that is parsed. Valid records are much shorter."""

Text = Annotated[str, BeforeValidator(make_printable)]
"""A string type for untrusted text. Values are truncated and escaped during validation."""


class Found(StrEnum):
    """The result of checking whether a remote file exists.

    `HIDDEN` means that the server or the contract forbids the check.
    """

    ABSENT = "absent"
    PRESENT = "present"
    HIDDEN = "hidden"
    NO_RESPONSE = "no_response"


class Reply(StrEnum):
    """The result of an SFTP request. `NOT_SENT` means that the request to publish the file was never made."""

    ACCEPTED = "accepted"
    REFUSED = "refused"
    NO_RESPONSE = "no_response"
    NOT_SENT = "not_sent"


class NotPublishedReason(StrEnum):
    """Why an attempt ended without publishing."""

    NAME_TAKEN = "name_taken"
    ORIGINAL_DELIVERED = "original_delivered"
    NO_CONNECTION = "no_connection"
    DEADLINE = "deadline"
    SHUTDOWN = "shutdown"
    NOT_OWNER = "not_owner"
    FILE_LOST = "file_lost"


class Binding(StrEnum):
    """Identifies the delivery that a partner's acknowledgment or rejection refers to.

    `ATTEMPT` is the current attempt's delivery, and `ORIGINAL` is that of the export being replaced. `KEY` means any
    delivery with the same file name.
    """

    ATTEMPT = "attempt"
    ORIGINAL = "original"
    KEY = "key"


class EvidenceRecord(BaseModel):
    """The immutable base class of evidence records and their parts."""

    model_config = ConfigDict(frozen=True, extra="forbid")


class StatResult(EvidenceRecord):
    """The result of checking one remote file. The size and the hexadecimal hash are None if unavailable."""

    found: Found
    size: int | None = None
    sha256: str | None = None
    is_file: bool = True
    text: Text = ""


class ServerResponse(EvidenceRecord):
    """The server's response to a request, with its status code and message."""

    reply: Reply
    code: int | None = None
    text: Text = ""


class FileToPublish(EvidenceRecord):
    """The part of an evidence record that describes one file just before the file is published.

    `before` is the stat result of the final name before publishing. `temporary` is empty if the file is written
    directly under its final name.
    """

    temporary: Text
    final: Text
    before: StatResult


class PublishedFile(EvidenceRecord):
    """The result of publishing one file.

    It contains the server's response, and the stat results of the temporary and final names afterwards.
    """

    final: Text
    response: ServerResponse
    after: StatResult
    temporary: StatResult = StatResult(found=Found.NO_RESPONSE)


class AboutToPublish(EvidenceRecord):
    """An evidence record stating that the attempt has verified its uploads and is about to publish the files."""

    kind: Literal["about_to_publish"] = "about_to_publish"
    files: tuple[FileToPublish, ...]
    directly: bool = False
    host_key: Text = ""
    """The type and fingerprint of the server's host key, from the connection that is used to publish the files."""
    existing_responses: dict[str, StatResult] = Field(default_factory=dict)
    """The acknowledgment and rejection files that existed before publishing, keyed by path.

    They refer to an earlier delivery.
    """


class Published(EvidenceRecord):
    """An evidence record with the results of the SFTP requests that publish a delivery's files.

    `seconds` is the time from the first request to the last check of the files.
    """

    kind: Literal["published"] = "published"
    files: tuple[PublishedFile, ...]
    seconds: float = 0.0
    collected_as: str | None = None
    """The data file's temporary name, if the partner collected the file before it was renamed."""


class NotPublished(EvidenceRecord):
    """An evidence record stating that the attempt ended before it published any file."""

    kind: Literal["not_published"] = "not_published"
    reason: NotPublishedReason
    text: Text = ""


class Interrupted(EvidenceRecord):
    """An evidence record of a delivery step that failed because of a broken connection or a refused request."""

    kind: Literal["interrupted"] = "interrupted"
    step: Text
    text: Text = ""


class HistoryLost(EvidenceRecord):
    """An evidence record stating that the database may have lost transactions during the delivery.

    The file may therefore have been published even if no other record shows that.
    """

    kind: Literal["history_lost"] = "history_lost"


class LaterCheck(EvidenceRecord):
    """An evidence record of which files were found on the partner's server after the attempt had ended."""

    kind: Literal["later_check"] = "later_check"
    files: dict[str, StatResult]
    observed_by: Text = ""


class Fenced(EvidenceRecord):
    """An evidence record stating that a later export has begun to fence this attempt (prevent it from publishing).

    From then on, changes on the partner's server may have been caused by the later export.
    """

    kind: Literal["fenced"] = "fenced"
    by_job_id: UUID


class Acknowledged(EvidenceRecord):
    """An evidence record of the partner's acknowledgment or rejection file. `name` is that file's name."""

    kind: Literal["acknowledged"] = "acknowledged"
    binding: Binding
    accepted: bool = True
    name: Text = ""
    text: Text = ""


class ManualRecord(EvidenceRecord):
    """Base class for delivery evidence that a user enters. Each record cites a source, such as a ticket."""

    reference: Text
    observed_by: Text
    observed_at: datetime
    note: Text = ""


class PartnerStatement(ManualRecord):
    """An evidence record of the partner's statement on whether a file arrived.

    `lacks_control_files` means that the data file arrived without its control files.
    """

    kind: Literal["partner_statement"] = "partner_statement"
    received: bool
    lacks_control_files: bool = False
    size: int | None = None
    sha256: str | None = None


class AccessRevoked(ManualRecord):
    """An evidence record stating that the SFTP credential used by a delivery attempt was revoked.

    Even if that attempt's worker was only stalled and later resumes, it can no longer publish the file.
    """

    kind: Literal["access_revoked"] = "access_revoked"


class Document(ManualRecord):
    """An evidence record that cites a ticket or document. By itself, it does not prove the delivery's outcome."""

    kind: Literal["document"] = "document"


class Unreadable(EvidenceRecord):
    """A placeholder for a stored evidence record that cannot be parsed.

    Users can see the record's text, but it does not count as proof of whether the file was delivered.
    """

    kind: Literal["unreadable"] = "unreadable"
    text: Text = ""


Evidence = (
    AboutToPublish
    | Published
    | NotPublished
    | Interrupted
    | HistoryLost
    | LaterCheck
    | Fenced
    | Acknowledged
    | PartnerStatement
    | AccessRevoked
    | Document
    | Unreadable
)
"""The union of all evidence record types, which lets the type checker verify exhaustive matching."""

_READER: Final[TypeAdapter[Evidence]] = TypeAdapter(Annotated[Evidence, Field(discriminator="kind")])


def encode(record: Evidence) -> str:
    """Serialize an evidence record as JSON."""
    return record.model_dump_json(exclude_none=True)


def decode(detail: str | None) -> Evidence:
    """Parse a stored evidence record. Invalid input is returned as `Unreadable`."""
    text = detail or ""
    try:
        return _READER.validate_json(text if len(text) <= MAX_DETAIL_LENGTH else "")
    except ValidationError:
        return Unreadable(text=text)
