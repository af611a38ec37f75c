"""The terms that say how files reach a partner: a union, tagged by `kind`, with one member per transport.

Code outside a transport's package sees only the base class, so the type checker keeps it from reading other terms.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from importlib import import_module
from typing import Annotated, ClassVar, NamedTuple
from uuid import UUID

from pydantic import Field
from pydantic.fields import FieldInfo

from exports.choices import Proof, TransportKind
from exports.contracts.base import UNLESS_STORED, Line, Terms
from exports.contracts.delivery import ControlFile


@dataclass(frozen=True, slots=True)
class ProofTerms:
    """What verdicts and other shared code need to know about a transport's terms. The defaults promise nothing."""

    proofs: frozenset[Proof] = frozenset()
    """Which observations on the server prove an outcome. Our own records always can, and so can the partner's yes."""
    has_reusable_name: bool = False
    """Unrelated exports can publish under the same name, so files must arrive in order."""
    overwrites: bool = False
    """Each file may overwrite the previous file of the same name."""
    forbids_overwriting: bool = False
    """Not even a replacement with an overwrite agreement can overwrite a file."""
    control_files: tuple[ControlFile, ...] = ()
    uses_temporary_files: bool = False
    """A failed delivery may leave contacts behind at the partner."""
    writes_directly: bool = False
    """An interrupted delivery can leave a part of a file under its final name."""
    can_fence: bool = False
    """A later attempt can keep an interrupted one from publishing, by removing its temporary files."""
    can_check_files: bool = False
    immediate_pickup: bool = False
    accepted_is_delivered: bool = False
    size_identifies: bool = False
    response_hours: int | None = None
    """How long the partner may take to acknowledge or reject a file, or None if it does neither."""
    may_reject: bool = False
    acknowledgment_completes: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class ServerFacts:
    """The server in a receipt. The console shows `facts`, which has the lines under each label."""

    host: str
    port: int
    user: str
    folder: str
    host_keys: Sequence[str] = ()
    """Repeats one of the `facts`, because REST clients read it under this name."""
    facts: Mapping[str, Sequence[str]]


@dataclass(frozen=True, slots=True, kw_only=True)
class ContractFacts:
    """The parts of a contract with which its connection's terms can conflict."""

    file_name: str
    has_reusable_name: bool
    only_changes: bool
    uploads_notices: bool


class Collectors(NamedTuple):
    """The email addresses that may collect a partner's files, and for how many days a link works."""

    addresses: tuple[str, ...] = ()
    days: int = 0


class ConnectionTerms(Terms):
    """The base class of each transport's terms. Transports share a term's name only by inheriting the term."""

    method: ClassVar[str]
    """Completes "The partner gets a file", such as "over SFTP"."""
    server_terms: ClassVar[tuple[str, ...]] = ()
    """The terms that decide where the credential is sent. A list among them may shrink without redirecting it."""
    suggested_terms: ClassVar[Mapping[str, object]] = {}
    """What a new contract starts with in the editor, in place of the defaults of these file terms."""

    kind: TransportKind
    contact: Line = Field("", title="Contact at the partner")
    """Whom to call if a file does not arrive or must not be used, such as “Pia, 0113 496 0000”."""
    deadline_seconds: Annotated[int, UNLESS_STORED] = Field(
        3_600, ge=10, le=86_400, title="Delivery deadline (seconds)"
    )
    """How long a delivery may take, including reconnections."""

    @classmethod
    def list_terms(cls) -> dict[str, FieldInfo]:
        return {name: info for name, info in cls.list_own_terms_first().items() if name != "kind"}

    @classmethod
    def list_groups(cls) -> tuple[type[Terms], ...]:
        """Return the group of terms on the editor's first step, followed by any that belong to "File and delivery"."""
        return (cls,)

    @property
    def account(self) -> str:
        """Who holds the delivered files. After a change of account, the partner may be someone else (I11)."""
        return ""

    @property
    def location(self) -> str:
        """The place within which file names must be unique. Contracts of any tenant that share it share sequences."""
        return ""

    @property
    def place(self) -> str:
        """The location, whatever the account. A replacement must go to the same place as its original (I8)."""
        return self.location

    @property
    def address(self) -> str:
        """Where files go, for display."""
        return ""

    @property
    def collectors(self) -> Collectors:
        return Collectors()

    @property
    def upload_target(self) -> str:
        """Completes "We uploaded a file to" in a message to the partner."""
        return ""

    @property
    def unfinished_suffix(self) -> str:
        """How an unfinished upload's name ends, if it begins like the final name and so can be mistaken for it."""
        return ""

    def describe_server(self, identities: Sequence[str]) -> ServerFacts | None:  # noqa: ARG002
        """Return what the receipt of a delivery says, or None if there is no server.

        `identities` has what the server presented during the delivery, such as host keys.
        """
        return None

    @property
    def credential(self) -> UUID | None:
        """The ID of the `DestinationSecret`. A transport that needs one keeps it in a term named `credential_id`."""
        return None

    @property
    def needs_credential(self) -> bool:
        return "credential_id" in type(self).model_fields

    @property
    def lacks_credential(self) -> bool:
        return self.needs_credential and self.credential is None

    def get_proof_terms(self, file_name: str) -> ProofTerms:  # noqa: ARG002
        """Return what these terms mean for files whose names follow the pattern `file_name`."""
        return ProofTerms()

    def find_contract_conflicts(self, contract: ContractFacts) -> Iterator[tuple[str, str]]:  # noqa: ARG002
        """Yield (term name, message) for each conflict between these terms and the rest of their contract."""
        yield from ()

    def add_contact(self, message: str) -> str:
        """Return `message` followed by the partner's contact details, if the contract includes them."""
        return f"{message} Ask {self.contact}." if self.contact else message


def get_terms_class(kind: str) -> type[ConnectionTerms]:
    """Return the model of a `TransportKind`'s terms. Raise ValueError for an unknown kind."""
    terms: type[ConnectionTerms] = import_module(f"exports.transports.{TransportKind(kind)}.terms").TERMS
    return terms


def parse_connection(value: object) -> ConnectionTerms:
    if isinstance(value, ConnectionTerms):
        return value
    if not isinstance(value, Mapping) or value.get("kind") not in list(TransportKind):
        raise ValueError(f"The kind must be one of: {', '.join(TransportKind)}.")
    return get_terms_class(value["kind"]).model_validate(value)
