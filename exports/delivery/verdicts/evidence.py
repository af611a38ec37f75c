"""Evidence of one delivery: what its attempt did and saw, what others saw later, what the partner said (I6).

Each record states one observation and is stored as JSON in a DeliveryEvidence event. No record changes a status;
verdicts are drawn from all of them together.
"""

from datetime import datetime
from enum import StrEnum
from typing import Annotated, Final, Literal
from uuid import UUID

from pydantic import BaseModel, BeforeValidator, ConfigDict, Field, TypeAdapter, ValidationError

from exports.printable import make_printable

MAX_DETAIL_LENGTH: Final = 65_536
"""Characters of a stored detail that are parsed; every record of ours stays far below."""

Text = Annotated[str, BeforeValidator(make_printable)]
"""A stranger's text, bounded and printable."""


class Found(StrEnum):
    """What a look at a name can show. HIDDEN: the server does not tell, which says nothing about the name."""

    ABSENT = "absent"
    PRESENT = "present"
    HIDDEN = "hidden"
    NO_RESPONSE = "no_response"


class Reply(StrEnum):
    """What came of a request that publishes a file. NOT_SENT: an earlier file failed, so it was never asked."""

    ACCEPTED = "accepted"
    REFUSED = "refused"
    NO_RESPONSE = "no_response"
    NOT_SENT = "not_sent"


class NotPublishedReason(StrEnum):
    """Why an attempt ended without publishing."""

    NAME_TAKEN = "name_taken"
    ORIGINAL_DELIVERED = "original_delivered"
    SERVER_REFUSED = "server_refused"
    NO_CONNECTION = "no_connection"
    DEADLINE = "deadline"
    SHUTDOWN = "shutdown"
    NOT_OWNER = "not_owner"
    FILE_LOST = "file_lost"


class Binding(StrEnum):
    """What an acknowledgment is tied to. KEY: only the file name, which several deliveries can share."""

    ATTEMPT = "attempt"
    ORIGINAL = "original"
    KEY = "key"


class EvidenceRecord(BaseModel):
    """Base of everything stored as evidence."""

    model_config = ConfigDict(frozen=True, extra="forbid")


class StatResult(EvidenceRecord):
    """What one look at one name showed. Size (bytes) and hash (hex) are None where the server does not tell."""

    found: Found
    size: int | None = None
    sha256: str | None = None
    is_file: bool = True
    text: Text = ""


class ServerResponse(EvidenceRecord):
    """What the server answered to a request, with its status code and words."""

    reply: Reply
    code: int | None = None
    text: Text = ""


class FileToPublish(EvidenceRecord):
    """One file of a delivery, and what stood under its final name before. `temporary` is empty for direct writing."""

    temporary: Text
    final: Text
    before: StatResult


class PublishedFile(EvidenceRecord):
    """What the server answered for one file, and what both its names showed afterwards."""

    final: Text
    answer: ServerResponse
    after: StatResult
    temporary: StatResult = StatResult(found=Found.NO_RESPONSE)


class AboutToPublish(EvidenceRecord):
    """All files lie complete under their temporary names; the requests that publish them are about to be sent."""

    kind: Literal["about_to_publish"] = "about_to_publish"
    files: tuple[FileToPublish, ...]
    directly: bool = False
    existing_responses: dict[str, StatResult] = Field(default_factory=dict)
    """Acknowledgment and rejection files that were already present, by path. They concern another delivery."""


class Published(EvidenceRecord):
    """What came of those requests. `seconds` is how long after the first of them the attempt looked."""

    kind: Literal["published"] = "published"
    files: tuple[PublishedFile, ...]
    seconds: float = 0.0
    collected_as: str | None = None
    """The data file's temporary name, if the partner collected the file before it was renamed."""


class NotPublished(EvidenceRecord):
    """The attempt ended before it published anything."""

    kind: Literal["not_published"] = "not_published"
    why: NotPublishedReason
    text: Text = ""


class Interrupted(EvidenceRecord):
    """The connection broke or the server refused while sending; the attempt connected again and went on."""

    kind: Literal["interrupted"] = "interrupted"
    step: Text
    text: Text = ""


class HistoryLost(EvidenceRecord):
    """The database went back in time during the delivery, so the absence of other records proves nothing."""

    kind: Literal["history_lost"] = "history_lost"


class LaterCheck(EvidenceRecord):
    """What recovery or a person saw under the final names later, in the contract's order."""

    kind: Literal["later_check"] = "later_check"
    files: dict[str, StatResult]
    observed_by: Text = ""


class Fenced(EvidenceRecord):
    """A later export began to fence this attempt. What is observed from here on may be that export's doing."""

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
    """What a person has learned, with where it is written down."""

    reference: Text
    observed_by: Text
    observed_at: datetime
    note: Text = ""


class PartnerStatement(ManualRecord):
    """What a person at the partner told a person here. `lacks_control_files`: only the data file is there."""

    kind: Literal["partner_statement"] = "partner_statement"
    received: bool
    lacks_control_files: bool = False
    size: int | None = None
    sha256: str | None = None


class AccessRevoked(ManualRecord):
    """The attempt's credential can publish no more, so a paused worker cannot either."""

    kind: Literal["access_revoked"] = "access_revoked"


class Document(ManualRecord):
    """A ticket or document about this attempt. It proves nothing by itself."""

    kind: Literal["document"] = "document"


class Unreadable(EvidenceRecord):
    """A stored detail of no known form: shown to people, proof of nothing."""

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
"""Every record there is; `match` over it ends in `assert_never`."""

_READER: Final[TypeAdapter[Evidence]] = TypeAdapter(Annotated[Evidence, Field(discriminator="kind")])


def encode(record: Evidence) -> str:
    """Return the JSON to store; `decode` gives an equal record back."""
    return record.model_dump_json(exclude_none=True)


def decode(detail: str | None) -> Evidence:
    """Return the stored record. Reading never fails: anything else becomes `Unreadable`."""
    text = detail or ""
    try:
        return _READER.validate_json(text if len(text) <= MAX_DETAIL_LENGTH else "")
    except ValidationError:
        return Unreadable(text=text)
