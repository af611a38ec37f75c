"""The evidence of a delivery: observations by its attempt, later checks, and the partner's responses (I6).

Each record is stored as JSON in a DeliveryEvidence event. A record never changes a status; a verdict evaluates all
records together.
"""

from datetime import datetime
from enum import StrEnum
from typing import Annotated, Final, Literal
from uuid import UUID

from pydantic import BaseModel, BeforeValidator, ConfigDict, Field, TypeAdapter, ValidationError

from exports.printable import make_printable

MAX_DETAIL_LENGTH: Final = 65_536
"""Longer event details are not parsed. Valid records are much shorter."""

Text = Annotated[str, BeforeValidator(make_printable)]
"""Untrusted text, truncated and escaped."""


class Found(StrEnum):
    """Whether a remote name exists. HIDDEN means that the server or the contract forbids the check."""

    ABSENT = "absent"
    PRESENT = "present"
    HIDDEN = "hidden"
    NO_RESPONSE = "no_response"


class Reply(StrEnum):
    """The result of an SFTP request. NOT_SENT means that publishing the file never began."""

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
    """Which delivery an acknowledgment refers to.

    KEY means that the acknowledgment could refer to any delivery with the same file name.
    """

    ATTEMPT = "attempt"
    ORIGINAL = "original"
    KEY = "key"


class EvidenceRecord(BaseModel):
    """The immutable base class of evidence records and their parts."""

    model_config = ConfigDict(frozen=True, extra="forbid")


class StatResult(EvidenceRecord):
    """The observed state of a remote name. The size and the hexadecimal hash are None if unavailable."""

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
    """A file that is about to be published.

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
    """The attempt has verified its uploads and is about to send the publish requests."""

    kind: Literal["about_to_publish"] = "about_to_publish"
    files: tuple[FileToPublish, ...]
    directly: bool = False
    host_key: Text = ""
    """The type and fingerprint of the host key that the server presented on the publishing connection."""
    existing_responses: dict[str, StatResult] = Field(default_factory=dict)
    """Acknowledgment and rejection files that were already present, by path. They concern another delivery."""


class Published(EvidenceRecord):
    """The results of the publish requests. `seconds` is the time from the first request to the final stat."""

    kind: Literal["published"] = "published"
    files: tuple[PublishedFile, ...]
    seconds: float = 0.0
    collected_as: str | None = None
    """The data file's temporary name, if the partner collected the file before it was renamed."""


class NotPublished(EvidenceRecord):
    """The attempt ended before it published anything."""

    kind: Literal["not_published"] = "not_published"
    reason: NotPublishedReason
    text: Text = ""


class Interrupted(EvidenceRecord):
    """A delivery step failed because the connection broke or the server refused a request."""

    kind: Literal["interrupted"] = "interrupted"
    step: Text
    text: Text = ""


class HistoryLost(EvidenceRecord):
    """The database was rewound during the delivery, so the absence of other records proves nothing."""

    kind: Literal["history_lost"] = "history_lost"


class LaterCheck(EvidenceRecord):
    """The state of the final names, as observed after the attempt ended."""

    kind: Literal["later_check"] = "later_check"
    files: dict[str, StatResult]
    observed_by: Text = ""


class Fenced(EvidenceRecord):
    """A later export began to fence this attempt.

    From then on, changes on the partner's server may have been caused by the later export.
    """

    kind: Literal["fenced"] = "fenced"
    by_job_id: UUID


class Acknowledged(EvidenceRecord):
    """The partner's acknowledgment or rejection, found under `name`."""

    kind: Literal["acknowledged"] = "acknowledged"
    binding: Binding
    accepted: bool = True
    name: Text = ""
    text: Text = ""


class ManualRecord(EvidenceRecord):
    """Evidence entered by a user, with a reference to its source."""

    reference: Text
    observed_by: Text
    observed_at: datetime
    note: Text = ""


class PartnerStatement(ManualRecord):
    """The partner's statement on whether a file arrived.

    `lacks_control_files` means that the data file arrived without its control files.
    """

    kind: Literal["partner_statement"] = "partner_statement"
    received: bool
    lacks_control_files: bool = False
    size: int | None = None
    sha256: str | None = None


class AccessRevoked(ManualRecord):
    """The attempt's credential was revoked, so a frozen worker can no longer publish."""

    kind: Literal["access_revoked"] = "access_revoked"


class Document(ManualRecord):
    """A ticket or document about this attempt. It proves nothing by itself."""

    kind: Literal["document"] = "document"


class Unreadable(EvidenceRecord):
    """A stored record in an unknown format. It is shown to users and proves nothing."""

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
"""The union of all record types, for exhaustive matching."""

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
