"""Finds and erases a person's data in saved filter conditions and in saved lists of contact IDs."""

from collections import defaultdict
from functools import cache
from typing import Final
from uuid import UUID

from exports.choices import Operator
from exports.contacts.conditions import WITH_FRAGMENT, Condition, Stored, read_stored, rewrite_stored, walk
from exports.contacts.field_types import TYPES, normalize
from exports.contacts.fields import EXTERNAL_ID, get_fields
from exports.contacts.matching.identifiers import get_hasher
from exports.contacts.matching.person import ENTERED
from exports.contacts.matching.records import DISTINCTIVE
from exports.contacts.normalization import ParseOptions, normalize_id
from exports.files.typography import make_plain
from exports.models import Contact, ContractDraft, DestinationContract, FormerIdentifiers, PrivacyRequest, Selection
from exports.privacy.subjects import find_shared

_IDENTIFYING_OPERATORS: Final = (Operator.IS, Operator.IS_NOT, Operator.ONE_OF, Operator.NONE_OF, *WITH_FRAGMENT)


class PersonalValues:
    """The values that identify a person and must be removed from saved filters.

    These values are:

    - The IDs, email addresses and phone numbers that were entered.
    - Those of the confirmed contacts, including former addresses, unless they are shared.
    - The values in the person's other fields (except categories such as countries), unless someone else has the
      same value.

    Create the instance while the contact store is locked, and before deleting the person's contacts.
    """

    def __init__(self, request: PrivacyRequest) -> None:
        self.tenant_id = request.tenant_id
        self.numbers = request.contact_ids
        self._fields = get_fields(self.tenant_id)
        self._hasher = get_hasher(self.tenant_id)
        contacts = list(Contact.all_objects.filter(id__in=self.numbers))
        self._hashes = _find_hashes(request, contacts)
        self._values = _find_field_values(contacts)
        self._is_shared = cache(self._query_is_shared)

    def count_in(self, stored: Stored) -> int:
        """Return how many values in the conditions identify the person."""
        return sum(len(self._find_values(condition)) for condition in walk(read_stored(stored)))

    def remove_from(self, stored: Stored) -> Stored:
        """Return the conditions without the person's values.

        A condition that loses all its values becomes invalid. It is kept, because dropping it would select more
        contacts. So would a shorter "is none of", which therefore loses all its values unless they are IDs.
        """

        def remove(condition: Condition) -> dict[str, list[str]]:
            if not (found := self._find_values(condition)):
                return {}
            if condition.operator == Operator.NONE_OF and condition.field != EXTERNAL_ID:
                return {"values": []}
            return {"values": [text for text in condition.values if text not in found]}

        return rewrite_stored(stored, remove)

    def _find_values(self, condition: Condition) -> list[str]:
        if condition.operator not in _IDENTIFYING_OPERATORS:
            return []
        return [text for text in condition.values if self._matches(condition.field, text)]

    def _matches(self, key: str, text: str) -> bool:
        if key == EXTERNAL_ID:
            return self._hasher.hash_id(normalize_id(text.strip())) in self._hashes
        if not self._hashes.isdisjoint(self._hasher.hash_emails(text) + self._hasher.hash_phones(text)):
            return True
        field = self._fields.get(key)
        if field is None or TYPES[field.type].is_category:
            return False
        value = normalize(field.type, text, ParseOptions(currency=field.currency))
        if value is None:
            return False
        # A condition ignores typographic marks, so it can name the person without theirs.
        own = [
            held for held in self._values.get(field.position, ()) if make_plain(held, field) == make_plain(value, field)
        ]
        return any(not self._is_shared(field.position, held) for held in own)

    def _query_is_shared(self, position: int, value: str) -> bool:
        others = Contact.objects.filter(tenant_id=self.tenant_id).exclude(id__in=self.numbers)
        return others.filter(**{f"normalized__{position - 1}": value}).exists()


def _find_hashes(request: PrivacyRequest, contacts: list[Contact]) -> set[int]:
    """Return the hashes of what was entered, and of the contacts' IDs, email addresses and phone numbers."""
    hashes = set(request.identifiers.filter(source=ENTERED, kind__in=DISTINCTIVE).values_list("hash", flat=True))
    shareable = set()
    for contact in contacts:
        hashes.add(contact.id_hash)
        shareable.update(contact.email_hashes + contact.former_email_hashes)
        shareable.update(contact.phone_hashes + contact.former_phone_hashes)
    return hashes | (shareable - find_shared(request, shareable))


def _find_field_values(contacts: list[Contact]) -> dict[int, set[str]]:
    """Return the contacts' current and former normalized values, by the position of their field."""
    versions = [contact.normalized for contact in contacts]
    versions += FormerIdentifiers.objects.filter(contact__in=contacts).values_list("normalized", flat=True)

    values = defaultdict(set)
    for version in versions:
        for position, value in enumerate(version, start=1):
            if value:
                values[position].add(value)
    return values


def erase_from_selections(person: PersonalValues) -> None:
    """Remove a person's data from the contact selections that exports and schedules use.

    This covers both the lists of contacts and the filter conditions.
    """
    for selection in Selection.objects.filter(tenant_id=person.tenant_id):
        erased = person.count_in(selection.conditions)
        if selection.numbers is not None:
            remaining = [number for number in selection.numbers if number not in person.numbers]
            erased += len(selection.numbers) - len(remaining)
            selection.numbers = remaining
        if erased:
            selection.rules["conditions"] = person.remove_from(selection.conditions)
            selection.erased_count += erased
            selection.save(update_fields=["rules", "numbers", "erased_count"])


def erase_from_drafts(person: PersonalValues) -> None:
    """Remove a person's data from the filter conditions in contract drafts.

    This function must be called in a transaction.
    """
    drafts = ContractDraft.objects.filter(destination__tenant_id=person.tenant_id)
    for draft in drafts.select_for_update(of=["self"]):
        if person.count_in(draft.changes.get("filters", [])):
            draft.changes["filters"] = person.remove_from(draft.changes["filters"])
            draft.save(update_fields=["changes"])


def find_mentioning_contracts(person: PersonalValues) -> list[UUID]:
    """Return the IDs of the contract versions whose filter conditions contain a person's data."""
    versions = DestinationContract.objects.filter(destination__tenant_id=person.tenant_id)
    return [version.id for version in versions if person.count_in(version.terms.get("filters", []))]
