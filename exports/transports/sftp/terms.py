"""The contract terms of the SFTP transport: the server, how files are published, and what proves a delivery."""

import posixpath
from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum
from typing import Annotated, Final, Literal
from uuid import UUID

from pydantic import AfterValidator, BeforeValidator, Field

from exports.contracts import checks, name_patterns
from exports.contracts.base import Applies, Folder, Line, ShownAs, Terms
from exports.contracts.connection import ConnectionTerms, ProofTerms
from exports.contracts.contract import Contract
from exports.contracts.delivery import MAX_CONTROL_FILES, ControlFile, expand_name
from exports.states import TransportKind
from exports.transports.sftp.host_keys import check_host_key, describe_host_key, split_host_keys


def _check_temporary_name(value: str) -> str:
    """Validate the pattern for temporary file names. It must contain {name} once, plus a prefix or suffix."""
    if value == "{name}":
        raise ValueError("A temporary name must differ from the final name.")
    return checks.check_pattern(value, "{name}")


def _check_acknowledgment_name(value: str) -> str:
    """Validate the path pattern of an acknowledgment file. An empty value is allowed.

    The file name part of the path must contain {name} or {stem} exactly once.
    """
    if value:
        folder, _, name = value.rpartition("/")
        checks.check_folder(folder)
        checks.check_pattern(name, "{stem}" if "{stem}" in name else "{name}")
    return value


def _describe_credential(credential_id: UUID) -> str:
    return f"Stored credential {str(credential_id)[:8]}"


Host = Annotated[str, AfterValidator(checks.check_host)]
HostKey = Annotated[str, AfterValidator(check_host_key)]
ResponseName = Annotated[str, AfterValidator(_check_acknowledgment_name)]


class Publishing(StrEnum):
    RENAME = "rename"
    DIRECT = "direct"

    @property
    def label(self) -> str:
        return "Upload, then rename" if self is Publishing.RENAME else "Write directly"


class ExistenceCheck(StrEnum):
    STAT = "stat"
    LIST = "list"
    NOT_ALLOWED = "not_allowed"

    @property
    def label(self) -> str:
        return {ExistenceCheck.STAT: "Check each name", ExistenceCheck.LIST: "List the folder"}.get(self, "Not allowed")


class AcknowledgedBy(StrEnum):
    """Whether the partner acknowledges receipt by creating a file or by removing one."""

    APPEARS = "appears"
    DISAPPEARS = "disappears"


class IfNameTaken(StrEnum):
    """What to do if an earlier file with the same name is still on the partner's server."""

    WAIT = "wait"
    OVERWRITE = "overwrite"


@dataclass(frozen=True, slots=True)
class ResponseFile:
    """A file that signals a partner's acknowledgment or rejection of a delivery.

    The partner creates the file or, if `disappears` is true, removes it.
    """

    folder: str
    name: str
    accepted: bool
    disappears: bool

    @property
    def path(self) -> str:
        return posixpath.join(self.folder, self.name)


class ServerTerms(ConnectionTerms):
    method = "over SFTP"
    server_terms = ("host", "port", "user", "host_keys")

    kind: Literal[TransportKind.SFTP] = TransportKind.SFTP
    host: Host
    """Host name or IP address of the partner's SFTP server."""
    port: int = Field(22, ge=1, le=65_535)
    """Usually 22."""
    user: Line = Field(min_length=1)
    """Our user name on the partner's server."""
    credential_id: Annotated[UUID | None, ShownAs(_describe_credential)] = Field(None, title="Password or key")
    """The stored password or private key. It is encrypted and kept outside the contract."""
    host_keys: Annotated[tuple[HostKey, ...], BeforeValidator(split_host_keys), ShownAs(describe_host_key)] = Field(
        min_length=1, max_length=10
    )
    """Public keys that identify the server. Add a new key before the partner switches to it."""
    folder: Folder = Field(min_length=1)
    """The folder in which the partner expects the files."""
    test_writes_files: bool = Field(default=True, title="The connection test uploads files")
    """Clear this if the partner processes every upload and has no test folder. The test then only authenticates."""
    test_folder: Annotated[Folder, Applies.when("test_writes_files")] = ""
    """The folder for the connection test's files. Leave empty to use the delivery folder."""
    timeout_seconds: int = Field(60, ge=1, le=600, title="Response timeout (seconds)")
    """How long to wait for one response from the server."""

    @property
    def account(self) -> str:
        """`user@host:port`. The same path may refer to a different file in another account."""
        return f"{self.user}@{self._host_name}:{self.port}"

    @property
    def location(self) -> str:
        return f"{self.user}@{self._host_name}:{self.folder}"

    @property
    def place(self) -> str:
        return f"{self._host_name}:{self.port}:{self.folder}"

    @property
    def address(self) -> str:
        return f"{self.user}@{self.host}:{self.port} {self.folder}"

    @property
    def server(self) -> dict[str, str | int]:
        return self.model_dump(include={"host", "port", "user", "folder"})

    @property
    def credential(self) -> UUID | None:
        return self.credential_id

    @property
    def _host_name(self) -> str:
        return self.host.lower().removesuffix(".")


class PublishingTerms(Terms):
    """How files are published and acknowledged. The defaults suit an ordinary OpenSSH server."""

    publishing: Publishing = Publishing.RENAME
    """Write directly if the server cannot rename files, or if the partner collects each file when its upload ends."""
    temporary_folder: Annotated[Folder, Applies.when("publishing", pattern=Publishing.RENAME)] = ""
    """A folder for incomplete uploads, on the same file system. Leave empty to use the delivery folder."""
    temporary_name: Annotated[str, AfterValidator(_check_temporary_name)] = ".{name}.part"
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
    if_name_taken: Annotated[IfNameTaken, Applies.unless("file_name", pattern=name_patterns.UNIQUE_PART)] = Field(
        IfNameTaken.WAIT, title="If a reusable name is taken"
    )
    """Whether to wait until the partner collects the previous file of the same name, or to overwrite that file."""
    overwrite_agreement: Annotated[Line, Applies.when("if_name_taken", pattern=IfNameTaken.OVERWRITE)] = ""
    """Who at the partner agreed that files may be overwritten, and where that is recorded."""

    acknowledgment_name: ResponseName = Field("", title="Acknowledgment file")
    """The file with which the partner confirms receipt, such as done/{name}, or {stem}.ok to drop the extension."""
    acknowledged_by: Annotated[AcknowledgedBy, Applies.when("acknowledgment_name")] = Field(
        AcknowledgedBy.APPEARS, title="Acknowledged when that file"
    )
    """Whether the acknowledgment file appears or disappears on receipt."""
    rejection_name: ResponseName = Field("", title="Rejection file")
    """The file with which the partner rejects a delivery, such as {name}_rejected."""
    acknowledgment_hours: Annotated[int, Applies.when("acknowledgment_name", "rejection_name")] = Field(
        24, ge=1, le=720, title="Acknowledgment deadline (hours)"
    )
    """How long the partner may take to acknowledge a file."""
    acknowledgment_completes: Annotated[bool, Applies.when("acknowledgment_name")] = Field(
        default=False, title="Acknowledgments reconcile unknown outcomes"
    )
    """An acknowledgment automatically completes an export whose outcome is unknown."""

    @property
    def needs_visible_files(self) -> bool:
        """Whether the only way to prove a delivery is to find the delivered file on the partner's server."""
        return not (self.accepted_is_delivered or self.acknowledgment_name)

    @property
    def can_check_files(self) -> bool:
        """Whether the contract allows at least one way to check a remote file: `stat`, listing or downloading."""
        return self.existence_check is not ExistenceCheck.NOT_ALLOWED or self.may_read

    @property
    def overwrites(self) -> bool:
        return self.if_name_taken is IfNameTaken.OVERWRITE

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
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


class SftpTerms(PublishingTerms, ServerTerms):
    @classmethod
    def list_groups(cls) -> tuple[type[Terms], ...]:
        return ServerTerms, PublishingTerms

    @property
    def upload_folder(self) -> str:
        return self.temporary_folder or self.folder

    def get_proof_terms(self, file_name: str) -> ProofTerms:
        renames = self.publishing is Publishing.RENAME
        return ProofTerms(
            has_reusable_name=not name_patterns.is_unique(file_name),
            overwrites=self.overwrites,
            control_files=self.control_files,
            uses_temporary_files=renames,
            can_fence=renames and self.may_remove,
            can_check_files=self.can_check_files,
            immediate_pickup=self.immediate_pickup,
            accepted_is_delivered=self.accepted_is_delivered,
            size_identifies=self.size_identifies,
            response_hours=self.acknowledgment_hours if self.acknowledgment_name or self.rejection_name else None,
            may_reject=bool(self.rejection_name),
            acknowledgment_completes=self.acknowledgment_completes,
        )

    def list_responses(self, file_name: str) -> Iterator[ResponseFile]:
        """Yield the response files that the partner may use to accept or reject the data file `file_name`.

        There are two kinds: an acknowledgment file and a rejection file. Each is yielded only if the
        contract defines it.
        """
        for pattern, accepted in ((self.acknowledgment_name, True), (self.rejection_name, False)):
            if pattern:
                folder, name = posixpath.split(posixpath.join(self.folder, expand_name(pattern, file_name)))
                disappears = accepted and self.acknowledged_by is AcknowledgedBy.DISAPPEARS
                yield ResponseFile(folder, name, accepted, disappears)

    def find_contract_conflicts(self, contract: Contract) -> Iterator[tuple[str, str]]:
        has_reusable_name = contract.proof.has_reusable_name
        if self.overwrites and contract.only_changes:
            yield "if_name_taken", "Overwriting an uncollected file would lose its changes. Choose to wait."
        elif self.overwrites and not has_reusable_name:
            yield "if_name_taken", "A name with {key} or a sequence number is never overwritten. Choose to wait."
        if has_reusable_name and not self.can_check_files:
            yield (
                "existence_check",
                "A reusable name needs a check for the previous file. Allow one, or add {nnn} to the name.",
            )
        if has_reusable_name and contract.only_changes and self.rejection_name:
            yield "rejection_name", "A rejection must identify one file. Add {nnn} or {key} to the file name."
        yield from self._find_related_name_conflicts(contract.file_name)

    def _find_related_name_conflicts(self, file_name: str) -> Iterator[tuple[str, str]]:
        """Yield naming conflicts for control files, acknowledgment files and rejection files.

        Their names must differ from each other and from the data file's name. Each name must also contain
        every placeholder in the data file's name pattern.
        """
        patterns = [("control_files", control.pattern) for control in self.control_files]
        if self.acknowledgment_name and self.acknowledged_by is AcknowledgedBy.APPEARS:
            patterns.append(("acknowledgment_name", self.acknowledgment_name))
        if self.rejection_name:
            patterns.append(("rejection_name", self.rejection_name))
        taken = {file_name}
        for field, pattern in patterns:
            name = expand_name(pattern, file_name)
            if name in taken:
                yield field, f"Another file of the delivery is already named {name}. Choose a different name."
            elif name.count("{") < file_name.count("{"):
                yield field, "The file name's extension contains a placeholder, so it cannot be replaced."
            taken.add(name)


TERMS: Final = SftpTerms


def get_terms(contract: Contract) -> SftpTerms:
    assert isinstance(contract.connection, SftpTerms), "a partner's kind never changes"  # noqa: S101
    return contract.connection


def waits_for_collection(proof: ProofTerms) -> bool:
    """Return whether an export must wait until the partner has removed the previous file of the same name."""
    return proof.has_reusable_name and not proof.overwrites
