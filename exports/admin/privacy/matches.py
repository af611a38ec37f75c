"""Shows contacts with enough detail to tell namesakes apart."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final, NamedTuple, assert_never
from uuid import UUID

from django import forms
from django.utils import timezone
from django.utils.text import get_text_list

from exports.admin.base.buttons import Style
from exports.choices import FieldRole, FieldType, IdentifierKind, LinkState, MatchKind
from exports.contacts.fields import get_summary_fields
from exports.contacts.matching.person import ELSEWHERE, ENTERED
from exports.contacts.matching.records import PERSONAL
from exports.imports.reading.aliases import ALIASES, simplify
from exports.models import Contact, ContactField, ContactImport, PrivacyRequest, RequestKind
from exports.privacy.subjects import Match
from exports.support.dates import format_day

KIND_LABELS: Final = {
    IdentifierKind.ID: "ID",
    IdentifierKind.EMAIL: "email address",
    IdentifierKind.PHONE: "phone number",
    IdentifierKind.POSTAL: "postal address",
    IdentifierKind.NAME: "name",
}
_DOUBTS: Final = {
    MatchKind.NAMESAKE: "May have moved",
    MatchKind.FORMER_EMAIL: "Once had the email address that was entered",
    MatchKind.FORMER_PHONE: "Once had the phone number that was entered",
    MatchKind.FORMER_ADDRESS: "Once had the name and postal address that were entered",
    MatchKind.NO_STREET: "Has the postal code that was entered, and no street",
    MatchKind.MENTION: "Has or had the email address or number in a text field, or the number without its country",
}
_UNLIKELY_DOUBTS: Final[Mapping[MatchKind | None, str]] = {
    MatchKind.UNLIKELY_FORMER_PHONE: _DOUBTS[MatchKind.FORMER_PHONE],
    MatchKind.UNLIKELY_FORMER_ADDRESS: _DOUBTS[MatchKind.FORMER_ADDRESS],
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


class FieldDifference(NamedTuple):
    label: str
    value: str
    known_value: str


@dataclass(frozen=True, slots=True)
class Question:
    """An undecided match, for the template admin/exports/privacy/question.html.

    Attributes:
        known: The contact that is most certainly the person, if one still has its values.
        values: The fields in which the two differ.
    """

    row: ContactRow
    known: ContactRow | None
    values: list[FieldDifference]

    @property
    def is_left_out(self) -> bool:
        """Whether the request leaves the contact out of exports until someone decides."""
        return self.row.state not in {LinkState.FORMER, LinkState.NAMESAKE}


class SamePerson(NamedTuple):
    """The answer that confirms a match. `effect` completes a sentence that begins with “Same person”."""

    label: str
    style: Style
    effect: str


def describe_same_person(request: PrivacyRequest) -> SamePerson:
    kind = RequestKind(request.kind)
    match kind:
        case RequestKind.OBJECTION:
            return SamePerson("Same person", Style.SECONDARY, "notifies the partners that received the contact")
        case RequestKind.ERASURE:
            return SamePerson(
                "Same person: erase",
                Style.DANGEROUS,
                "erases the contact permanently, stops unfinished imports and notifies the partners that received it",
            )
        case _:
            assert_never(kind)


class ContactNumbersField(forms.TypedMultipleChoiceField):
    """A list of contact numbers, which the action validates.

    Any number is accepted, so that a user can resubmit an erasure form after the contacts have been erased.
    """

    def __init__(self) -> None:
        super().__init__(coerce=int, required=False)

    def valid_value(self, value: str) -> bool:
        return value.isdecimal()


def describe_contacts(fields: dict[str, ContactField], contacts: Iterable[Contact]) -> list[ContactRow]:
    rows = []
    for contact in contacts:
        name = contact.get_name(fields.values())
        rows.append(ContactRow(contact, name, _list_details(contact, fields)))
    return rows


def describe_matches(fields: dict[str, ContactField], matches: list[Match]) -> list[ContactRow]:
    """Describe the contacts of one request, each with the reasons why it matches."""
    sources = {ENTERED: "entered", ELSEWHERE: "a contact of another organization"}
    for match in matches:
        sources[match.contact.id_hash] = _name_source(match)

    rows = describe_contacts(fields, [match.contact for match in matches])
    explained = []
    for row, match in zip(rows, matches, strict=True):
        reasons = list(_explain(match, sources))
        explained.append(replace(row, state=match.state, reasons=reasons, is_by_name=_is_by_name(match)))
    return explained


def ask_about(fields: dict[str, ContactField], rows: Sequence[ContactRow]) -> list[Question]:
    """Return a question for each undecided row of one request, which sets it beside the person's own contact."""
    telling_fields = [field for field in fields.values() if field.role or field.type in _TELLING_TYPES]

    # Once the person's own contact is known, a linked one may be a relative, even if the former
    # has been erased.
    certain = [row for row in rows if row.state is LinkState.CONFIRMED]
    if not certain:
        certain = [row for row in rows if row.state is LinkState.LINKED]

    questions = []
    for row in rows:
        if not (row.state and row.state.is_undecided):
            continue
        others = [other for other in certain if other is not row and not other.contact.deleted_at]
        if others and not row.contact.deleted_at:
            differences = _list_differences(row.contact, others[0].contact, telling_fields)
            questions.append(Question(row, others[0], differences))
        else:
            questions.append(Question(row, known=None, values=[]))
    return questions


def describe_origins(requests: Sequence[PrivacyRequest]) -> dict[UUID, str]:
    """Say, by request ID, where a user can read what the person wrote. The request itself keeps only hashes."""
    import_ids = {request.import_id for request in requests if request.import_id}
    imports = ContactImport.objects.only("name", "created_at").in_bulk(import_ids)
    return {request.id: _describe_origin(request, imports) for request in requests}


def _describe_origin(request: PrivacyRequest, imports: Mapping[UUID, ContactImport]) -> str:
    if request.import_id and request.line:
        return describe_line(imports[request.import_id], request.line)
    received = f"received on {format_day(request.received_on)}"
    if request.reference:
        return f"the letter or message “{request.reference}”, {received}"
    return f"the letter or message {received}"


def describe_line(source: ContactImport, line: int) -> str:
    day = format_day(timezone.localdate(source.created_at))
    return f"line {line:,} of {source.name or source}, imported on {day}"


def _is_by_name(match: Match) -> bool:
    same = match.comparison.same
    return IdentifierKind.NAME in same and same.keys().isdisjoint(PERSONAL)


def _find_birthdays(fields: Mapping[str, ContactField]) -> list[ContactField]:
    """Return the fields that are named like a birthday. There is no role for it."""
    birthdays = []
    for field in fields.values():
        names = {simplify(field.key), simplify(field.label)}
        if names.intersection(ALIASES["birthday"]):
            birthdays.append(field)
    return birthdays


def _list_differences(contact: Contact, known: Contact, fields: Iterable[ContactField]) -> list[FieldDifference]:
    differences = []
    for field in fields:
        value = contact.get_original(field) or ""
        known_value = known.get_original(field) or ""
        if value != known_value:
            differences.append(FieldDifference(field.label, value, known_value))
    return differences


def _list_details(contact: Contact, fields: dict[str, ContactField]) -> list[str]:
    """Return a line for the postal address, one for email addresses and phone numbers, and one for the birthday."""
    address = get_summary_fields(fields, *_ADDRESS_ROLES)
    channels = [field for field in fields.values() if field.type in {FieldType.EMAIL, FieldType.PHONE}]

    lines = []
    for line_fields in (address, channels):
        values = [contact.get_original(field) for field in line_fields]
        if any(values):
            lines.append(", ".join(filter(None, values)))
    for field in _find_birthdays(fields):
        day = contact.get_original(field)
        if day:
            lines.append(f"{field.label}: {day}")
    return lines


def _explain(match: Match, sources: Mapping[int, str]) -> Iterator[str]:
    """Yield what a contact shares with the person, how that is known, and what differs.

    Only hashes are compared, so this also works for a contact whose values a merge or an erasure has deleted.
    """
    same, different = match.comparison
    if match.state is LinkState.REJECTED:
        yield "Someone else, as was decided for an earlier request"
    elif match.state is LinkState.FORMER:
        yield _UNLIKELY_DOUBTS.get(match.basis, _DOUBTS[MatchKind.FORMER_EMAIL])
    elif match.state is LinkState.POSSIBLE and match.basis in _DOUBTS:
        yield _DOUBTS[match.basis]
    elif match.has_known_id and match.state is LinkState.POSSIBLE and IdentifierKind.ID not in same:
        yield "Has the person's ID"

    yield from _explain_common(same, sources)
    for field in match.found_in:
        yield f"Found in “{field.label}”" + (", which is someone else's" if field.is_someone_elses else "")

    if IdentifierKind.NAME in different or IdentifierKind.POSTAL in different:
        yield f"Different {_list_kinds(different)} (or spelling)"
    elif different:
        yield f"Different {_list_kinds(different)}"

    compared = {*same, *different}
    if match.state.is_undecided and compared.isdisjoint({IdentifierKind.NAME, IdentifierKind.ID}):
        yield "No name to compare"


def _explain_common(same: Mapping[IdentifierKind, int], sources: Mapping[int, str]) -> Iterator[str]:
    """Yield lines such as "Same name and phone number as contact 17", for `Comparison.same`."""
    kinds_by_source = defaultdict(list)
    for kind, source in same.items():
        kinds_by_source[source].append(kind)

    for source, kinds in kinds_by_source.items():
        origin = sources.get(source, "an earlier record of the person")
        if exact_kinds := [kind for kind in kinds if kind is not IdentifierKind.NEAR]:
            yield f"Same {_list_kinds(exact_kinds)} as {origin}"
        if IdentifierKind.NEAR in kinds and source == ENTERED:
            yield "Similar to what was entered"
        elif IdentifierKind.NEAR in kinds:
            yield f"Similar to {origin}"


def _list_kinds(kinds: Iterable[IdentifierKind]) -> str:
    labels: list[Any] = [KIND_LABELS[kind] for kind in kinds]
    return str(get_text_list(labels, "and"))


def _name_source(match: Match) -> str:
    name = f"contact {match.contact}"
    if match.contact.deleted_at:
        name = f"deleted contact {match.contact.id}"
    if match.state is LinkState.CONFIRMED:
        name += " (confirmed)"
    return name
