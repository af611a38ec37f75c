"""The contract terms of the SFTP transport: the server, how files are published, and what proves a delivery."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from enum import StrEnum
from typing import Annotated, Final, Literal

from pydantic import AfterValidator, BeforeValidator, Field

from exports.choices import Proof, TransportKind
from exports.contracts import checks
from exports.contracts.base import Applies, Folder, Line, ShownAs, Terms
from exports.contracts.connection import ContractFacts, ProofTerms, ServerFacts
from exports.contracts.contract import Contract
from exports.transports.remote.terms import AccountTerms, FolderTerms, RemoteTerms
from exports.transports.sftp.host_keys import check_host_key, describe_host_key, split_host_keys

_PROOFS: Final = frozenset({Proof.CONTENT, Proof.SIZE, Proof.RESPONSE, Proof.TAKEN, Proof.REFUSED})
"""A rename consumes the temporary file, so the two names together show what happened."""


def _check_temporary_name(value: str) -> str:
    """Validate the pattern for temporary file names. It must contain {name} once, plus a prefix or suffix."""
    if value == "{name}":
        raise ValueError("A temporary name must differ from the final name.")
    return checks.check_pattern(value, "{name}")


Host = Annotated[str, AfterValidator(checks.check_host)]
HostKey = Annotated[str, AfterValidator(check_host_key)]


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


class ServerTerms(AccountTerms):
    method = "over SFTP"
    server_terms = ("host", "port", "user", "host_keys")

    kind: Literal[TransportKind.SFTP] = TransportKind.SFTP
    host: Host
    """Host name or IP address of the partner's SFTP server."""
    port: int = Field(22, ge=1, le=65_535)
    """Usually 22."""
    user: Line = Field(min_length=1)
    """Our user name on the partner's server."""
    host_keys: Annotated[tuple[HostKey, ...], BeforeValidator(split_host_keys), ShownAs(describe_host_key)] = Field(
        min_length=1, max_length=10
    )
    """Public keys that identify the server. Add a new key before the partner switches to it."""
    folder: Folder = Field(min_length=1)
    """The folder in which the partner expects the files."""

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
    def upload_target(self) -> str:
        return f"{self.folder} on your SFTP server"

    def describe_server(self, identities: Sequence[str]) -> ServerFacts:
        facts = {
            "Server": [f"{self.user}@{self.host}:{self.port}"],
            "Folder": [self.folder],
            "Host key presented": identities or ["Not recorded"],
        }
        return ServerFacts(
            host=self.host, port=self.port, user=self.user, folder=self.folder, host_keys=identities, facts=facts
        )

    @property
    def delivery_folder(self) -> str:
        return self.folder

    @property
    def _host_name(self) -> str:
        return self.host.lower().removesuffix(".")


class PublishingTerms(FolderTerms):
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

    @property
    def needs_visible_files(self) -> bool:
        """Whether the only way to prove a delivery is to find the delivered file on the partner's server."""
        return not (self.accepted_is_delivered or self.acknowledgment_name)

    @property
    def can_check_files(self) -> bool:
        """Whether the contract allows at least one way to check a remote file: `stat`, listing or downloading."""
        return self.existence_check is not ExistenceCheck.NOT_ALLOWED or self.may_read

    @property
    def required_responses(self) -> dict[str, str]:
        """The name patterns of the responses that must be read, by the term that depends on each.

        An acknowledgment's name alone requires nothing, because the partner can be asked instead.
        """
        patterns = {}
        if self.rejection_name:
            patterns["rejection_name"] = self.rejection_name
        if self.acknowledgment_completes:
            patterns["acknowledgment_completes"] = self.acknowledgment_name
        return patterns

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        yield from super().find_conflicts()
        if self.overwrites and not (self.may_read or self.acknowledgment_name):
            yield "if_name_taken", "Size cannot prove an overwrite. Read files back, or name an acknowledgment file."
        if self.needs_visible_files and not self.can_check_files:
            yield (
                "existence_check",
                "Nothing could prove a delivery. Allow a check, or accept the server's response as proof.",
            )
        if not self.can_check_files:
            for name in self.required_responses:
                yield name, "We would never see the partner's response. Allow checking for files, or clear this."
        if self.publishing is Publishing.DIRECT and self.temporary_folder:
            yield "temporary_folder", "Writing directly uses no temporary folder. Leave it empty."


class SftpTerms(PublishingTerms, ServerTerms, RemoteTerms):
    @classmethod
    def list_groups(cls) -> tuple[type[Terms], ...]:
        return ServerTerms, PublishingTerms

    @property
    def upload_folder(self) -> str:
        return self.temporary_folder or self.folder

    @property
    def unfinished_suffix(self) -> str:
        prefix, _name, suffix = self.temporary_name.partition("{name}")
        return "" if prefix else suffix

    def get_proof_terms(self, file_name: str) -> ProofTerms:
        renames = self.publishing is Publishing.RENAME
        return replace(
            super().get_proof_terms(file_name),
            proofs=_PROOFS,
            uses_temporary_files=renames,
            writes_directly=not renames,
            can_fence=renames and self.may_remove,
            can_check_files=self.can_check_files,
            forbids_overwriting=not self.can_check_files,
            immediate_pickup=self.immediate_pickup,
            accepted_is_delivered=self.accepted_is_delivered,
            size_identifies=self.size_identifies,
        )

    def find_contract_conflicts(self, contract: ContractFacts) -> Iterator[tuple[str, str]]:
        yield from super().find_contract_conflicts(contract)
        if contract.has_reusable_name and not self.can_check_files:
            yield (
                "existence_check",
                "A reusable name needs a check for the previous file. Allow one, or add {nnn} to the name.",
            )


TERMS: Final = SftpTerms


def get_terms(contract: Contract) -> SftpTerms:
    assert isinstance(contract.connection, SftpTerms), "a partner's kind never changes"  # noqa: S101
    return contract.connection
