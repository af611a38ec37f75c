"""The contract terms that all transports with a server have."""

import posixpath
from abc import abstractmethod
from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum
from typing import Annotated
from uuid import UUID

from pydantic import AfterValidator, Field
from pydantic.fields import FieldInfo

from exports.contracts import checks, name_patterns
from exports.contracts.base import Applies, Folder, Line, ShownAs, Terms
from exports.contracts.connection import ConnectionTerms, ContractFacts, ProofTerms
from exports.contracts.contract import Contract
from exports.contracts.delivery import MAX_CONTROL_FILES, ControlFile, expand_name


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


ResponseName = Annotated[str, AfterValidator(_check_acknowledgment_name)]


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


class AccountTerms(ConnectionTerms):
    """The base of the terms on the editor's first step."""

    credential_id: Annotated[UUID | None, ShownAs(_describe_credential)] = Field(None, title="Password or key")
    """The stored password or key. It is encrypted and kept outside the contract."""
    test_writes_files: bool = Field(default=True, title="The connection test uploads files")
    """Clear this if the partner processes every upload and has no test folder. The test then only authenticates."""
    test_folder: Annotated[Folder, Applies.when("test_writes_files")] = ""
    """The folder for the connection test's files. Leave empty to use the delivery folder."""
    timeout_seconds: int = Field(60, ge=1, le=600, title="Response timeout (seconds)")
    """How long to wait for one response from the server."""

    @property
    def credential(self) -> UUID | None:
        return self.credential_id

    @property
    @abstractmethod
    def delivery_folder(self) -> str:
        """The path of the folder in which files are published."""


class FolderTerms(Terms):
    """What accompanies a file in the partner's folder, and how the partner responds to it."""

    control_files: tuple[ControlFile, ...] = Field((), max_length=MAX_CONTROL_FILES)
    """Small files that are published after the data file, in this order."""
    if_name_taken: Annotated[IfNameTaken, Applies.unless("file_name", pattern=name_patterns.UNIQUE_PART)] = Field(
        IfNameTaken.WAIT, title="If a reusable name is taken"
    )
    """Whether to wait until the partner collects the previous file of the same name, or to overwrite that file."""
    overwrite_agreement: Annotated[Line, Applies.when("if_name_taken", pattern=IfNameTaken.OVERWRITE)] = ""
    """Who at the partner agreed that files may be overwritten, and where that is recorded."""

    acknowledgment_name: ResponseName = Field("", title="Acknowledgment file")
    """The file with which the partner confirms receipt, such as done/{name}, or {stem}.ok to drop the extension.
    It is not read if we may neither check for files nor read them.
    """
    acknowledged_by: Annotated[AcknowledgedBy, Applies.when("acknowledgment_name")] = Field(
        AcknowledgedBy.APPEARS, title="Acknowledged when that file"
    )
    """Whether the acknowledgment file appears or disappears on receipt."""
    rejection_name: ResponseName = Field("", title="Rejection file")
    """The file with which the partner rejects a delivery, such as {name}_rejected."""
    acknowledgment_hours: Annotated[int, Applies.when("acknowledgment_name", "rejection_name")] = Field(
        24, ge=1, le=720, title="Acknowledgment deadline (hours)"
    )
    """How long we look for an acknowledgment or a rejection. Nobody is told if no acknowledgment comes."""
    acknowledgment_completes: Annotated[bool, Applies.when("acknowledgment_name")] = Field(
        default=False, title="Acknowledgments reconcile unknown outcomes"
    )
    """An acknowledgment automatically completes an export whose outcome is unknown."""

    @classmethod
    def list_terms(cls) -> dict[str, FieldInfo]:
        return cls.list_own_terms_first()

    @property
    def overwrites(self) -> bool:
        return self.if_name_taken is IfNameTaken.OVERWRITE

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        yield from super().find_conflicts()
        yield from self._find_overwrite_conflicts()
        acknowledges = bool(self.acknowledgment_name)
        if self.acknowledgment_completes and not acknowledges:
            yield "acknowledgment_completes", "Name the file by which the partner acknowledges."
        own_patterns = ["{name}", *(control.pattern for control in self.control_files)]
        disappears = self.acknowledged_by is AcknowledgedBy.DISAPPEARS
        if acknowledges and disappears and self.acknowledgment_name not in own_patterns:
            yield (
                "acknowledgment_name",
                "Only a file we write can disappear. Name the file or one of its control files.",
            )

    def _find_overwrite_conflicts(self) -> Iterator[tuple[str, str]]:
        if not self.overwrites:
            if self.overwrite_agreement:
                yield "overwrite_agreement", "Files are not overwritten. Remove the agreement, or choose to overwrite."
            return
        if not self.overwrite_agreement.strip():
            yield "overwrite_agreement", "Record the partner's agreement that files may be overwritten."
        if self.control_files:
            yield (
                "if_name_taken",
                "An old control file would vouch for the new file. Choose to wait, or remove the control files.",
            )


class RemoteTerms(FolderTerms, AccountTerms):
    def get_proof_terms(self, file_name: str) -> ProofTerms:
        return ProofTerms(
            has_reusable_name=not name_patterns.is_unique(file_name),
            overwrites=self.overwrites,
            control_files=self.control_files,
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
                path = posixpath.join(self.delivery_folder, expand_name(pattern, file_name))
                folder, name = posixpath.split(path)
                disappears = accepted and self.acknowledged_by is AcknowledgedBy.DISAPPEARS
                yield ResponseFile(folder, name, accepted, disappears)

    def find_contract_conflicts(self, contract: ContractFacts) -> Iterator[tuple[str, str]]:
        if self.overwrites and contract.only_changes:
            yield "if_name_taken", "Overwriting an uncollected file would lose its changes. Choose to wait."
        elif self.overwrites and not contract.has_reusable_name:
            yield "if_name_taken", "A name with {key} or a sequence number is never overwritten. Choose to wait."
        if contract.has_reusable_name and contract.only_changes and self.rejection_name:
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


def get_terms(contract: Contract) -> RemoteTerms:
    assert isinstance(contract.connection, RemoteTerms), "a partner's kind never changes"  # noqa: S101
    return contract.connection


def waits_for_collection(proof: ProofTerms) -> bool:
    """Return whether an export must wait until the partner has removed the previous file of the same name."""
    return proof.has_reusable_name and not proof.overwrites
