"""The types of delivery evidence (invariant I6).

Evidence comes from an export attempt's own observations, from later checks, and from the partner's
responses. Each record is stored as JSON in a `DeliveryEvidence` event. Adding a record never changes the
export's status. The outcome is derived from all the records together.
"""

from datetime import datetime
from enum import StrEnum
from typing import Annotated, Final, Literal
from uuid import UUID

from pydantic import BaseModel, BeforeValidator, ConfigDict, Field, TypeAdapter, ValidationError
from pydantic_core import to_json

from exports.states import PublishingResult
from exports.stored_formats import EVIDENCE
from exports.support.printable import make_printable

MAX_DETAIL_LENGTH: Final = 65_536
"""The maximum length of a stored evidence record. Longer records are not parsed.

Valid records are much shorter.
"""

Text = Annotated[str, BeforeValidator(make_printable)]
"""A string type for untrusted text. Values are truncated and escaped during validation."""


class Found(StrEnum):
    """The result of checking whether a file exists on the partner's server.

    `HIDDEN` means that the check is not allowed, either by the server or by the contract.
    """

    ABSENT = "absent"
    PRESENT = "present"
    HIDDEN = "hidden"
    NO_RESPONSE = "no_response"


class Reply(StrEnum):
    """The result of a request to a server. `NOT_SENT` means that the request to publish a file was never sent."""

    ACCEPTED = "accepted"
    REFUSED = "refused"
    NO_RESPONSE = "no_response"
    NOT_SENT = "not_sent"


class NotPublishedReason(StrEnum):
    NAME_TAKEN = "name_taken"
    ORIGINAL_DELIVERED = "original_delivered"
    NO_CONNECTION = "no_connection"
    DEADLINE = "deadline"
    SHUTDOWN = "shutdown"
    NOT_OWNER = "not_owner"
    FILE_LOST = "file_lost"
    UPLOAD_ABORTED = "upload_aborted"
    CONTACT_SUPPRESSED = "contact_suppressed"
    CONTACT_DELETED = "contact_deleted"
    LIST_CHANGED = "list_changed"
    FILE_SENT = "file_sent"
    CONTACT_CHANGED = "contact_changed"
    """The database function `exports_is_starving` counts the attempts that ended for this reason."""


class Binding(StrEnum):
    """Identifies the delivery that a partner acknowledged or rejected.

    Attributes:
        ATTEMPT: The delivery made by the current export attempt.
        ORIGINAL: The delivery made by the export that is being replaced.
        KEY: Any delivery that has the same file name.
    """

    ATTEMPT = "attempt"
    ORIGINAL = "original"
    KEY = "key"


class EvidenceRecord(BaseModel):
    """The immutable base class for records of delivery evidence, and for the objects nested in those records."""

    model_config = ConfigDict(frozen=True, extra="forbid", validate_by_name=True, serialize_by_alias=True)


class StatResult(EvidenceRecord):
    """The result of checking one remote file. The size and the hexadecimal hash are None if unavailable."""

    found: Found
    size: int | None = None
    sha256: str | None = None
    is_file: bool = True
    text: Text = ""

    @property
    def is_conclusive(self) -> bool:
        return self.found in (Found.PRESENT, Found.ABSENT)


class ServerResponse(EvidenceRecord):
    reply: Reply
    code: int | None = None
    text: Text = ""


class FileToPublish(EvidenceRecord):
    """Delivery evidence about one file, recorded just before the file is published.

    Attributes:
        temporary: The file's temporary name, or an empty string if it has none.
        before: The result of checking whether the final name was already in use.
    """

    temporary: Text
    final: Text
    before: StatResult

    @property
    def has_temporary_name(self) -> bool:
        return bool(self.temporary)


class PublishedFile(EvidenceRecord):
    """The result of trying to publish one file, by a rename or a direct write.

    Attributes:
        response: The server's response to the publish request.
        after: The result of checking the final name after that request.
        temporary: The result of checking the temporary name after that request.
    """

    final: Text
    response: ServerResponse
    after: StatResult
    temporary: StatResult = StatResult(found=Found.NO_RESPONSE)

    @property
    def seems_renamed(self) -> bool:
        """Whether the temporary file was gone after an unanswered rename. Alone, that proves nothing."""
        return self.response.reply is Reply.NO_RESPONSE and self.temporary.found is Found.ABSENT


class Upload(EvidenceRecord):
    """An upload that the server keeps under an ID of its own until it is completed or aborted."""

    key: str
    upload_id: str


class UploadStarted(EvidenceRecord):
    """The uploads of an attempt, recorded before they get any data, so that another process can abort them."""

    kind: Literal["upload_started"] = "upload_started"
    uploads: tuple[Upload, ...]


class AboutToPublish(EvidenceRecord):
    """An evidence record stating that the attempt has verified its uploads and is about to publish the files."""

    kind: Literal["about_to_publish"] = "about_to_publish"
    try_id: UUID | None = None
    """New for each try, and repeated in its results. None for a download, and in some stored records; see `tries`."""
    files: tuple[FileToPublish, ...]
    directly: bool = False
    for_download: bool = False
    """Whether the file is stored in the transaction that writes this record, which therefore proves the outcome."""
    server_identity: Text = Field("", validation_alias="host_key", serialization_alias="host_key")
    """The identity that the server presented, if the contract pins one. REST clients read it under its alias."""
    existing_responses: dict[str, StatResult] = Field(default_factory=dict)
    """The acknowledgment and rejection files that were already on the server before this delivery, keyed by path.

    These files are the partner's responses to an earlier delivery.
    """


class Published(EvidenceRecord):
    """An evidence record of how the server responded when the worker tried to publish the files.

    `seconds` is the time from the first publish request to the last check of the files.
    """

    kind: Literal["published"] = "published"
    try_id: UUID | None = None
    """That of the try's `AboutToPublish` record."""
    files: tuple[PublishedFile, ...]
    seconds: float = 0.0
    collected_as: str | None = None
    """The data file's temporary name, if the partner collected the file early. Otherwise None.

    A file is collected early if the partner downloads and removes it before the worker can rename it.
    """


class NameTaken(EvidenceRecord):
    """What was found under an attempt's final names, when a file there kept it from publishing.

    For a replacement, the check can be any that was recorded since its approval. A mere report leaves no such record.
    The record says nothing about whose file that was, so no proof rule reads it.
    """

    kind: Literal["name_taken"] = "name_taken"
    files: dict[str, StatResult]


class NotPublished(EvidenceRecord):
    kind: Literal["not_published"] = "not_published"
    reason: NotPublishedReason
    text: Text = ""


REFUSED_INTENTS: Final = {
    PublishingResult.CONTACT_SUPPRESSED: NotPublished(
        reason=NotPublishedReason.CONTACT_SUPPRESSED, text="A privacy request now excludes someone in the file."
    ),
    PublishingResult.DEADLINE_OVER: NotPublished(
        reason=NotPublishedReason.DEADLINE, text="The delivery deadline passed."
    ),
    PublishingResult.NOT_OWNER: NotPublished(
        reason=NotPublishedReason.NOT_OWNER, text="Sending stalled for too long, and was given up."
    ),
    PublishingResult.UNKNOWN: NotPublished(
        reason=NotPublishedReason.NO_CONNECTION, text="Our database did not confirm that the file may be delivered."
    ),
}
"""Why an attempt publishes nothing, for each result of `record_publishing` other than `RECORDED`."""


class Refusal(EvidenceRecord):
    """The server refused an operation that every export needs, such as writing a file.

    `reply` has the server's own words, unless a user needs the record's whole text to know what to do.
    """

    reply: Text = ""
    may_be_full: bool = False


class Interrupted(EvidenceRecord):
    """Evidence that a delivery step failed, or that the delivery was aborted after `AboutToPublish` was recorded."""

    kind: Literal["interrupted"] = "interrupted"
    step: Text
    text: Text = ""
    refusal: Refusal | None = None
    """None does not rule out a refusal, because some stored records lack this key."""


class CleanedUp(EvidenceRecord):
    """Evidence that no temporary file with the attempt's data remains on the partner's server.

    Without this record, a failed upload counts as received (invariant I14). It says nothing about the outcome.
    """

    kind: Literal["cleaned_up"] = "cleaned_up"


class HistoryLost(EvidenceRecord):
    """Evidence that the database may have lost committed transactions during this delivery.

    The file may have been published even if the database has no record of it.
    """

    kind: Literal["history_lost"] = "history_lost"


class LaterCheck(EvidenceRecord):
    """Evidence of which files were on the partner's server after an attempt ended."""

    kind: Literal["later_check"] = "later_check"
    files: dict[str, StatResult]
    observed_by: Text = ""


class FoundByReplacement(EvidenceRecord):
    """Evidence that a replacement identified this attempt's delivery, by its file or its acknowledgment.

    `files` is what the replacement found under the final names.
    """

    kind: Literal["found_by_replacement"] = "found_by_replacement"
    files: dict[str, StatResult]


class Fenced(EvidenceRecord):
    """Evidence that a later export has started fencing this export's attempt.

    Fencing prevents the attempt from publishing its file. Once fencing has started, any change on the
    partner's server may have been caused by the later export.
    """

    kind: Literal["fenced"] = "fenced"
    by_job_id: UUID


class Acknowledged(EvidenceRecord):
    """Evidence that the partner wrote an acknowledgment file or a rejection file.

    `name` is the name of that file.
    """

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
    """Delivery evidence from the partner, who has confirmed or denied receiving a file.

    `lacks_control_files` means that the data file arrived without its control files.
    """

    kind: Literal["partner_statement"] = "partner_statement"
    received: bool
    lacks_control_files: bool = False
    name: Text | None = None
    size: int | None = None
    sha256: str | None = None


class AccessRevoked(ManualRecord):
    """An evidence record stating that the credential of a delivery attempt was revoked.

    The attempt's worker might be stalled rather than dead. If the worker resumes, it cannot publish the file
    without the credential.
    """

    kind: Literal["access_revoked"] = "access_revoked"


class Document(ManualRecord):
    """An evidence record that refers to a ticket or document.

    Such a record alone does not prove whether the file was delivered. `is_partner_answer` means that the partner was
    asked, and could not tell.
    """

    kind: Literal["document"] = "document"
    is_partner_answer: bool = False


class Unreadable(EvidenceRecord):
    """A placeholder for a stored evidence record that cannot be parsed.

    The record's text is shown to users, but is never used as proof.
    """

    kind: Literal["unreadable"] = "unreadable"
    text: Text = ""


Evidence = (
    UploadStarted
    | AboutToPublish
    | Published
    | NameTaken
    | NotPublished
    | Interrupted
    | CleanedUp
    | HistoryLost
    | LaterCheck
    | FoundByReplacement
    | Fenced
    | Acknowledged
    | PartnerStatement
    | AccessRevoked
    | Document
    | Unreadable
)
"""Any evidence record. With this union, the type checker can verify that a `match` covers every type."""

_DOCUMENT: Final = TypeAdapter(dict[str, object])
_READER: Final[TypeAdapter[Evidence]] = TypeAdapter(Annotated[Evidence, Field(discriminator="kind")])


def encode(record: Evidence) -> str:
    return to_json(EVIDENCE.stamp(record.model_dump(mode="json", exclude_none=True))).decode()


def decode(detail: str | None) -> Evidence:
    """Parse a stored evidence record. Invalid input is returned as `Unreadable`.

    Raises:
        NewerDataError: A newer release wrote the record, and may draw another conclusion from it.
    """
    text = detail or ""
    if len(text) > MAX_DETAIL_LENGTH:
        return Unreadable(text=text)
    try:
        stored = _DOCUMENT.validate_json(text)
        return _READER.validate_python(EVIDENCE.upgrade(stored))
    except ValidationError:
        return Unreadable(text=text)
