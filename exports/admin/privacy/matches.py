"""Shows contacts with enough detail to tell namesakes apart."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final
from uuid import UUID

from django import forms
from django.utils.text import get_text_list

from exports.contacts.fields import get_fields, get_summary_fields
from exports.contacts.matching.rules import ENTERED
from exports.models import Contact, ContactField
from exports.privacy.subjects import Match
from exports.states import FieldRole, FieldType, IdentifierKind, LinkState

KIND_LABELS: Final = {
    IdentifierKind.ID: "ID",
    IdentifierKind.EMAIL: "email address",
    IdentifierKind.PHONE: "phone number",
    IdentifierKind.POSTAL: "postal address",
    IdentifierKind.NAME: "name",
}


@dataclass(frozen=True, slots=True)
class ContactRow:
    """A contact for the template admin/exports/privacy/contact_cells.html."""

    contact: Contact
    name: str
    details: list[str]
    state: LinkState | None = None
    reasons: Sequence[str] = ()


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
    sources = {ENTERED: "entered"} | {row.contact.id_hash: _name_source(row) for row in rows}
    return [replace(row, reasons=list(_explain(match, sources))) for row, match in zip(rows, matches, strict=True)]


def preselect(matches: list[Match]) -> list[int]:
    """Return the numbers of the contacts that are probably the person: the linked ones, or an only possible match."""
    likely = {LinkState.CONFIRMED, LinkState.LINKED, *([LinkState.POSSIBLE] if len(matches) == 1 else [])}
    return [each.contact.id for each in matches if each.state in likely]


def _list_details(contact: Contact, fields: dict[str, ContactField]) -> list[str]:
    lines = (
        get_summary_fields(fields, FieldRole.COMPANY, FieldRole.STREET, FieldRole.POSTAL_CODE, FieldRole.CITY),
        [field for field in fields.values() if field.type in {FieldType.EMAIL, FieldType.PHONE}],
    )
    return [text for line in lines if (text := ", ".join(filter(None, map(contact.get_original, line))))]


def _explain(match: Match, sources: Mapping[int, str]) -> Iterator[str]:
    """Yield what a contact shares with the person, how that is known, and what differs.

    Only hashes are compared, so this also works for a contact whose values a merge or an erasure has deleted.
    """
    if match.state is LinkState.FORMER:
        yield "Has the person's ID" if match.has_known_id else "Once had the email address that was entered"
    same, different = match.comparison
    for source in dict.fromkeys(same.values()):
        kinds = [kind for kind, each in same.items() if each == source]
        yield f"Same {_list_kinds(kinds)} as {sources.get(source, 'an earlier record of the person')}"
    if different:
        yield f"Different {_list_kinds(different)}"
    if match.state.is_undecided and IdentifierKind.NAME not in {*same, *different}:
        yield "No name to compare"


def _list_kinds(kinds: Iterable[IdentifierKind]) -> str:
    labels: list[Any] = [KIND_LABELS[kind] for kind in kinds]
    return str(get_text_list(labels, "and"))


def _name_source(row: ContactRow) -> str:
    contact = f"deleted contact {row.contact.id}" if row.contact.deleted_at else f"contact {row.contact}"
    return f"{contact} (confirmed)" if row.state is LinkState.CONFIRMED else contact
