"""The delivery terms of a contract: how a file is published, and what counts as proof of delivery."""

import re
from collections.abc import Iterator
from enum import StrEnum
from typing import Annotated, Final

from pydantic import AfterValidator, Field

from exports.contracts import checks
from exports.contracts.base import ContractPart, Folder, Line, Terms

ResponseName = Annotated[str, AfterValidator(checks.check_acknowledgment_name)]

MAX_CONTROL_FILES: Final = 5

_EXTENSION: Final = re.compile(r"(?<=.)\.[^.]+(\.(gz|zip|pgp|gpg|asc))*$", re.IGNORECASE)


def expand_name(pattern: str, data_name: str) -> str:
    """Fill in the {name} and {stem} placeholders of a pattern.

    {name} is the name of the data file, such as contacts.csv or contacts.csv.gz.pgp. {stem} is the name
    without its extensions: "contacts" in both examples.
    """
    return pattern.replace("{stem}", _EXTENSION.sub("", data_name)).replace("{name}", data_name)


class Publishing(StrEnum):
    """How an uploaded file gets its final name on the partner's server."""

    RENAME = "rename"
    DIRECT = "direct"


class ExistenceCheck(StrEnum):
    """The method used to check whether a file exists on the partner's server."""

    STAT = "stat"
    LIST = "list"
    NOT_ALLOWED = "not_allowed"


class ControlContent(StrEnum):
    """The content of a control file: nothing, a sha256sum line, the row count, or a summary (name, size and hash)."""

    EMPTY = "empty"
    CHECKSUM = "checksum"
    ROW_COUNT = "row_count"
    SUMMARY = "summary"


class AcknowledgedBy(StrEnum):
    """Whether the partner acknowledges receipt by creating a file or by removing one."""

    APPEARS = "appears"
    DISAPPEARS = "disappears"


class IfNameTaken(StrEnum):
    """What to do if an earlier file with the same name is still on the partner's server."""

    WAIT = "wait"
    OVERWRITE = "overwrite"


class ControlFile(ContractPart):
    """A small file that is published after the data file, to show that the data file is complete.

    Some partners, such as Adobe and users of the DDEX standards, wait for the control file before they
    read the data file.
    """

    suffix: Annotated[str, AfterValidator(checks.check_suffix)]
    """The text that is appended to the data file's name to form the control file's name."""
    content: ControlContent = ControlContent.EMPTY
    """What the control file contains."""
    replaces_extension: bool = False
    """Whether the control file's suffix replaces the data file's extension (x.fin instead of x.csv.fin)."""

    @property
    def pattern(self) -> str:
        """The pattern for the name of the control file.

        `{name}` stands for the data file's name, and `{stem}` for that name without its extension.
        """
        return ("{stem}" if self.replaces_extension else "{name}") + self.suffix

    def get_name(self, data_name: str) -> str:
        """Return the name that this control file has when it accompanies the given data file."""
        return expand_name(self.pattern, data_name)


class DeliveryTerms(Terms):
    """How files are published and acknowledged. The defaults suit an ordinary OpenSSH server."""

    publishing: Publishing = Publishing.RENAME
    """Write directly if the server cannot rename files, or if the partner collects each file when its upload ends."""
    temporary_folder: Folder = ""
    """A folder for incomplete uploads, on the same file system. Leave empty to use the delivery folder."""
    temporary_name: Annotated[str, AfterValidator(checks.check_temporary_name)] = ".{name}.part"
    """The name of an incomplete upload. The partner must ignore such names."""
    existence_check: ExistenceCheck = Field(ExistenceCheck.STAT, title="Checking for files")
    """How to check that a file exists. Some upload-only servers allow neither a stat request nor a listing."""
    immediate_pickup: bool = Field(default=False, title="Immediate pickup")
    """The partner collects files as soon as they appear."""
    may_read: bool = Field(default=False, title="Read files back")
    """Verify the content of a delivered file as well as its size."""
    may_remove: bool = Field(default=True, title="Remove temporary files")
    """The server allows us to remove our own temporary files."""
    accepted_is_delivered: bool = Field(default=False, title="The server's response proves delivery")
    """Count a file as delivered once the server accepts it. Use this if the server hides delivered files."""
    size_identifies: bool = Field(default=False, title="Name and size identify a file")
    """The partner agrees that no other file can have the same name and size."""
    control_files: tuple[ControlFile, ...] = Field((), max_length=MAX_CONTROL_FILES)
    """Small files that are published after the data file, in this order."""
    if_name_taken: IfNameTaken = Field(IfNameTaken.WAIT, title="If a reusable name is taken")
    """Whether to wait until the partner collects the previous file of the same name, or to overwrite that file."""
    overwrite_agreement: Line = ""
    """Who at the partner agreed that files may be overwritten, and where that is recorded."""

    acknowledgment_name: ResponseName = Field("", title="Acknowledgment file")
    """The file with which the partner confirms receipt, such as done/{name}, or {stem}.ok to drop the extension."""
    acknowledged_by: AcknowledgedBy = Field(AcknowledgedBy.APPEARS, title="Acknowledged when that file")
    """Whether the acknowledgment file appears or disappears on receipt."""
    rejection_name: ResponseName = Field("", title="Rejection file")
    """The file with which the partner rejects a delivery, such as {name}_rejected."""
    acknowledgment_hours: int = Field(24, ge=1, le=720, title="Acknowledgment deadline (hours)")
    """How long the partner may take to acknowledge a file."""
    acknowledgment_completes: bool = Field(default=False, title="Acknowledgments reconcile unknown outcomes")
    """An acknowledgment automatically completes an export whose outcome is unknown."""

    console_cancellation_seconds: int = Field(60, ge=0, le=86_400, title="Cancellation window in the console (seconds)")
    """How long an export created in the console waits before it starts, so that a mistake can be cancelled."""
    cancellation_seconds: int = Field(0, ge=0, le=86_400, title="Cancellation window for API and schedules (seconds)")
    """How long an export created by an API client or a schedule waits before it starts."""

    max_running: int = Field(4, ge=1, le=1_000, title="Concurrent exports")
    """The maximum number of simultaneous exports to this partner. Many servers limit connections."""
    deadline_seconds: int = Field(3_600, ge=10, le=86_400, title="Delivery deadline (seconds)")
    """How long a delivery may take, including reconnections."""

    keep_days: int = Field(1_095, ge=30, le=36_500, title="Retention (days)")
    """How long to keep a file's delivery evidence and the record of which contacts the file contained."""
    notices_to: Annotated[Line, AfterValidator(checks.check_notices_to)] = Field("", title="Privacy notices")
    """Where to report objections and erasures (GDPR, Article 19): an email address, an https:// webhook URL, or a
    folder on the partner's server, such as /privacy.
    """

    @property
    def needs_visible_files(self) -> bool:
        """Whether the only way to prove a delivery is to find the delivered file on the partner's server."""
        return not (self.accepted_is_delivered or self.acknowledgment_name)

    @property
    def can_check_files(self) -> bool:
        """Whether the contract allows at least one way to check a remote file: `stat`, listing or downloading."""
        return self.existence_check is not ExistenceCheck.NOT_ALLOWED or self.may_read

    @property
    def can_fence(self) -> bool:
        """Whether the contract allows an interrupted export attempt to be fenced.

        Fencing removes the attempt's temporary files, so the attempt has nothing to publish if it resumes.
        This requires `may_remove` and `Publishing.RENAME`.
        """
        return self.may_remove and self.publishing is Publishing.RENAME

    @property
    def overwrites(self) -> bool:
        """Whether the contract allows each file to overwrite the previous file of the same name."""
        return self.if_name_taken is IfNameTaken.OVERWRITE

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        """Yield a (field name, error message) pair for each conflict between these delivery terms."""
        yield from super().find_conflicts()
        yield from self._find_overwrite_conflicts()
        acknowledges = bool(self.acknowledgment_name)
        if self.needs_visible_files and not self.can_check_files:
            yield (
                "existence_check",
                "Nothing could prove a delivery. Allow a check, or accept the server's response as proof.",
            )
        if self.acknowledgment_completes and not acknowledges:
            yield "acknowledgment_completes", "Name the file by which the partner acknowledges."
        own_patterns = ["{name}", *(control.pattern for control in self.control_files)]
        disappears = self.acknowledged_by is AcknowledgedBy.DISAPPEARS
        if acknowledges and disappears and self.acknowledgment_name not in own_patterns:
            yield (
                "acknowledgment_name",
                "Only a file we write can disappear. Name the file or one of its control files.",
            )
        if self.publishing is Publishing.DIRECT and self.temporary_folder:
            yield "temporary_folder", "Writing directly uses no temporary folder. Leave it empty."

    def _find_overwrite_conflicts(self) -> Iterator[tuple[str, str]]:
        if not self.overwrites:
            if self.overwrite_agreement:
                yield "overwrite_agreement", "Files are not overwritten. Remove the agreement, or choose to overwrite."
            return
        if not self.overwrite_agreement.strip():
            yield "overwrite_agreement", "Record the partner's agreement that files may be overwritten."
        if not (self.may_read or self.acknowledgment_name):
            yield "if_name_taken", "Size cannot prove an overwrite. Read files back, or name an acknowledgment file."
        if self.control_files:
            yield (
                "if_name_taken",
                "An old control file would vouch for the new file. Choose to wait, or remove the control files.",
            )
