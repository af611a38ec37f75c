"""Shows contacts with enough detail to tell namesakes apart."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final
from uuid import UUID

from django import forms
from django.utils import timezone
from django.utils.text import get_text_list

from exports.choices import FieldRole, FieldType, IdentifierKind, LinkState
from exports.contacts.fields import get_fields, get_summary_fields
from exports.contacts.matching.rules import ELSEWHERE, ENTERED, PERSONAL
from exports.imports.reading.aliases import ALIASES, simplify
from exports.models import Contact, ContactField, ContactImport, PrivacyRequest
from exports.privacy.subjects import Match
from exports.support.dates import format_day

KIND_LABELS: Final = {
    IdentifierKind.ID: "ID",
    IdentifierKind.EMAIL: "email address",
    IdentifierKind.PHONE: "phone number",
    IdentifierKind.POSTAL: "postal address",
    IdentifierKind.NAME: "name",
}
_ADDRESS_ROLES: Final = (
    FieldRole.COMPANY,
    FieldRole.STREET,
    FieldRole.HOUSE_NUMBER,
    FieldRole.ADDRESS_LINE_2,
    FieldRole.ADDRESS_LINE_3,
    FieldRole.POSTAL_CODE,
    FieldRole.CITY,
)
_TELLING_TYPES: Final = frozenset({FieldType.EMAIL, FieldType.PHONE, FieldType.DATE, FieldType.COUNTRY})


@dataclass(frozen=True, slots=True)
class ContactRow:
    """A contact for the template admin/exports/privacy/contact_cells.html."""

    contact: Contact
    name: str
    details: list[str]
    state: LinkState | None = None
    reasons: Sequence[str] = ()
    is_by_name: bool = False
    """Whether it has the person's name, but neither an ID nor an email address that tells it from a relative."""


@dataclass(frozen=True, slots=True)
class Question:
    """An undecided match, for the template admin/exports/privacy/question.html.

    Attributes:
        known: The contact that is most certainly the person, if one still has its values.
        values: The label of each field in which the two differ, and their values.
    """

    row: ContactRow
    known: ContactRow | None
    values: list[tuple[str, str, str]]


class ContactNumbersField(forms.TypedMultipleChoiceField):
    """A list of contact numbers, which the action validates.

    Any number is accepted, so that a user can resubmit an erasure form after the contacts have been erased.
    """

    def __init__(self) -> None:
        super().__init__(coerce=int, required=False)

    def valid_value(self, value: str) -> bool:
        return value.isdecimal()


def describe_contacts(tenant_id: UUID, contacts: Iterable[Contact]) -> list[ContactRow]:
    fields = get_fields(tenant_id)
    return [ContactRow(each, each.get_name(fields.values()), _list_details(each, fields)) for each in contacts]


def describe_matches(tenant_id: UUID, matches: list[Match]) -> list[ContactRow]:
    rows = describe_contacts(tenant_id, (each.contact for each in matches))
    rows = [replace(row, state=match.state) for row, match in zip(rows, matches, strict=True)]
    sources = {ENTERED: "entered", ELSEWHERE: "a contact of another organization"}
    sources |= {row.contact.id_hash: _name_source(row) for row in rows}
    return [
        replace(row, reasons=list(_explain(match, sources)), is_by_name=_is_by_name(match))
        for row, match in zip(rows, matches, strict=True)
    ]


def ask_about(tenant_id: UUID, rows: Sequence[ContactRow]) -> list[Question]:
    """Return a question for each undecided row of one request, which sets it beside the person's own contact."""
    fields = [each for each in get_fields(tenant_id).values() if each.role or each.type in _TELLING_TYPES]
    live = [each for each in rows if not each.contact.deleted_at]
    # Once the person's own contact is known, a linked one may be a relative, even if the former has been erased.
    state = LinkState.CONFIRMED if any(each.state is LinkState.CONFIRMED for each in rows) else LinkState.LINKED
    certain = [each for each in live if each.state is state]
    questions = []
    for row in rows:
        if row.state and row.state.is_undecided:
            known = next((each for each in certain if each is not row), None) if row in live else None
            values = _list_differences(row.contact, known.contact, fields) if known else []
            questions.append(Question(row, known, values))
    return questions


def describe_origin(request: PrivacyRequest) -> str:
    """Say where a user can read what the person wrote. The request itself keeps only hashes."""
    if request.import_id and request.line:
        return describe_line(ContactImport.objects.only("name", "created_at").get(id=request.import_id), request.line)
    received = f"received on {format_day(request.received_on)}"
    if request.reference:
        return f"the letter or message “{request.reference}”, {received}"
    return f"the letter or message {received}"


def describe_line(source: ContactImport, line: int) -> str:
    return f"line {line:,} of {source.name or source}, imported on {format_day(timezone.localdate(source.created_at))}"


def preselect(matches: list[Match]) -> list[int]:
    """Return the numbers of the contacts that are probably the person. Different birthdays leave that to the user."""
    likely = [each for each in matches if each.is_likely]
    fields = _find_birthdays(get_fields(likely[0].contact.tenant_id)) if likely else []
    if any(len({each.contact.get_normalized(field) for each in likely} - {None}) > 1 for field in fields):
        likely = [each for each in likely if each.state is LinkState.CONFIRMED or IdentifierKind.ID in each.matched_by]
    return [each.contact.id for each in likely]


def _is_by_name(match: Match) -> bool:
    same = match.comparison.same
    return IdentifierKind.NAME in same and same.keys().isdisjoint(PERSONAL)


def _find_birthdays(fields: Mapping[str, ContactField]) -> list[ContactField]:
    return [each for each in fields.values() if {simplify(each.key), simplify(each.label)} & set(ALIASES["birthday"])]


def _list_differences(first: Contact, second: Contact, fields: Iterable[ContactField]) -> list[tuple[str, str, str]]:
    values = ((field.label, first.get_original(field) or "", second.get_original(field) or "") for field in fields)
    return [(label, one, other) for label, one, other in values if one != other]


def _list_details(contact: Contact, fields: dict[str, ContactField]) -> list[str]:
    lines = (
        get_summary_fields(fields, *_ADDRESS_ROLES),
        [field for field in fields.values() if field.type in {FieldType.EMAIL, FieldType.PHONE}],
    )
    texts = [", ".join(filter(None, map(contact.get_original, line))) for line in lines]
    texts += [f"{each.label}: {day}" for each in _find_birthdays(fields) if (day := contact.get_original(each))]
    return list(filter(None, texts))


def _explain(match: Match, sources: Mapping[int, str]) -> Iterator[str]:
    """Yield what a contact shares with the person, how that is known, and what differs.

    Only hashes are compared, so this also works for a contact whose values a merge or an erasure has deleted.
    """
    same, different = match.comparison
    if match.state is LinkState.REJECTED:
        yield "Someone else, as was decided for an earlier request"
    elif match.state is LinkState.FORMER:
        yield "Once had the email address that was entered"
    elif match.has_known_id and match.state is LinkState.POSSIBLE and IdentifierKind.ID not in same:
        yield "Has the person's ID"
    for source in dict.fromkeys(same.values()):
        origin = sources.get(source, "an earlier record of the person")
        if kinds := [kind for kind, each in same.items() if each == source and kind is not IdentifierKind.NEAR]:
            yield f"Same {_list_kinds(kinds)} as {origin}"
        if same.get(IdentifierKind.NEAR) == source:
            yield f"Similar to {'what was entered' if source == ENTERED else origin}"
    if different:
        is_spelled = IdentifierKind.NAME in different or IdentifierKind.POSTAL in different
        yield f"Different {_list_kinds(different)}{' (or spelling)' if is_spelled else ''}"
    if match.state.is_undecided and {IdentifierKind.NAME, IdentifierKind.ID}.isdisjoint([*same, *different]):
        yield "No name to compare"


def _list_kinds(kinds: Iterable[IdentifierKind]) -> str:
    labels: list[Any] = [KIND_LABELS[kind] for kind in kinds]
    return str(get_text_list(labels, "and"))


def _name_source(row: ContactRow) -> str:
    contact = f"deleted contact {row.contact.id}" if row.contact.deleted_at else f"contact {row.contact}"
    return f"{contact} (confirmed)" if row.state is LinkState.CONFIRMED else contact
