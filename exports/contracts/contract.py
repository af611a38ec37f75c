"""The contract: everything that is agreed with one partner.

A contract is immutable; a change creates a new version. Each attempt uses the version under which it was claimed.
"""

from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from typing import Annotated, Any, Final, Self
from zoneinfo import ZoneInfo

from pydantic import BeforeValidator, SerializeAsAny, ValidationError
from pydantic.fields import FieldInfo

from exports.choices import TransportKind
from exports.contracts import checks, name_patterns
from exports.contracts.base import Terms
from exports.contracts.connection import ConnectionTerms, ProofTerms, get_terms_class, parse_connection
from exports.contracts.delivery import DeliveryTerms
from exports.contracts.file_format import FileTerms
from exports.contracts.selection import SelectionTerms


class ContentTerms(FileTerms, SelectionTerms):
    """The part of a contract that decides a file's name and bytes. Building or previewing a file needs no more."""

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        yield from super().find_conflicts()
        written = "".join(
            column.value + column.separator + (column.title if self.header else "") for column in self.columns
        )
        if missing := checks.find_missing_character(written, self.encoding):
            yield "columns", f"{self.encoding} has no {missing}. Choose another encoding or header."
        titles = "".join(column.title for column in self.columns)
        if self.unquoted_header and {self.delimiter.value, '"'} & set(titles):
            yield "unquoted_header", "A header that contains the delimiter or a quotation mark must be quoted."

    def final_name(self, delivery_key: str, file_time: datetime | None = None, number: int = 1) -> str:
        """Return the file name generated from the contract's pattern.

        Omit `file_time` and `number` to get an example name for the current time.
        """
        local_time = (file_time or datetime.now(UTC)).astimezone(ZoneInfo(self.time_zone))
        return name_patterns.format_name(self.file_name, delivery_key, local_time, number)


class Contract(DeliveryTerms, ContentTerms):
    connection: Annotated[SerializeAsAny[ConnectionTerms], BeforeValidator(parse_connection)]
    """How files reach the partner: the terms of the transport that `connection.kind` names."""

    @classmethod
    def from_flat(cls, terms: Mapping[str, Any]) -> Self:
        """Validate terms in which those of the connection stand among the others, as they do in forms and drafts.

        They override any in `terms["connection"]`. The kind is SFTP unless it is given.
        """
        flat = flatten(terms)
        own = {name: value for name, value in flat.items() if name in cls.model_fields}
        connection = {name: value for name, value in flat.items() if name not in own}
        return cls.model_validate(own | {"connection": {"kind": TransportKind.SFTP} | connection})

    @property
    def flat_terms(self) -> dict[str, Any]:
        """The validated values of all terms, in the shape that `from_flat()` takes."""
        return flatten(dict(self))

    @property
    def shown_terms(self) -> dict[str, Any]:
        """Those of `flat_terms` that users edit and approve, in the editor's order."""
        terms = self.flat_terms
        return {name: terms[name] for group in list_groups(self.connection.kind) for name in group.list_terms()}

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        yield from super().find_conflicts()
        yield from self.connection.find_contract_conflicts(self)

    @property
    def proof(self) -> ProofTerms:
        """What the connection's terms mean for the files of this contract."""
        return self.connection.get_proof_terms(self.file_name)

    @property
    def is_sequential(self) -> bool:
        """Whether files must arrive in order."""
        return self.only_changes or self.proof.has_reusable_name

    @property
    def name_for_selections(self) -> str:
        """A file name under which exports could choose their contacts, if only the present name prevents that."""
        return name_patterns.add_number(self.file_name) if self.is_sequential and not self.only_changes else ""

    @property
    def concurrency_limit(self) -> int:
        """How many exports may be Running or Delivering at once."""
        return 1 if self.is_sequential else self.max_running


def flatten(terms: Mapping[str, Any]) -> dict[str, Any]:
    """Return a contract's terms with those of its connection among the others. See `Contract.from_flat()`."""
    own = dict(terms)
    return dict(own.pop("connection", {})) | own


def list_groups(kind: str) -> tuple[type[Terms], ...]:
    connection, *publishing = get_terms_class(kind).list_groups()
    return connection, SelectionTerms, FileTerms, *publishing, DeliveryTerms


def get_term(name: str) -> FieldInfo:
    owners: tuple[type[Terms], ...] = (Contract, *map(get_terms_class, TransportKind))
    return next(owner.model_fields[name] for owner in owners if name in owner.model_fields)


_MESSAGES: Final = {
    "missing": "Fill in this field.",
    "string_too_short": "Fill in this field.",
    "too_short": "Add at least one.",
    "string_too_long": "Enter at most {max_length} characters.",
    "too_long": "Enter at most {max_length}.",
    "int_parsing": "Enter a whole number.",
    "enum": "Enter {expected}.",
    "extra_forbidden": "Unknown field.",
    "greater_than_equal": "Enter {ge} or more.",
    "value_error": "{error}",
    "less_than_equal": "Enter {le} or less.",
}


def list_problems(error: ValidationError) -> dict[str, list[str]]:
    """Return validation messages by field path, such as `host` or `filters.0.field`."""
    problems: dict[str, list[str]] = {}
    for each in error.errors():
        context = each.get("ctx", {})
        if each["type"] == "conflict":
            found: dict[str, str] = context["fields"]
        else:
            known = _MESSAGES.get(each["type"])
            message = known.format_map(context) if known else each["msg"]
            found = {".".join(map(str, each["loc"])).removeprefix("connection."): message}
        for field, text in found.items():
            problems.setdefault(field, []).append(text)
    return problems
