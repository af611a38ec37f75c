"""Finds and erases a person's data in saved filter conditions and in saved lists of contact IDs."""

from collections.abc import Collection
from functools import cache
from typing import Any, Final
from uuid import UUID

from django.db.models import Q

from exports.contacts.fields import EXTERNAL_ID, get_fields
from exports.contacts.hashing import get_hasher
from exports.contacts.normalization import normalize, normalize_email, normalize_id
from exports.models import Contact, ContractDraft, DestinationContract, FormerIdentifiers, Selection
from exports.privacy.suppressions import is_placeholder
from exports.states import FieldType, Operator

_IDENTIFYING_OPERATORS: Final = (Operator.IS, Operator.IS_NOT, Operator.ONE_OF, Operator.CONTAINS)
_CATEGORY_TYPES: Final = (FieldType.BOOLEAN, FieldType.COUNTRY)


class PersonalValues:
    """The values that identify a person and must be removed from saved filters.

    These values are:

    - Every ID or email address whose hash is in `hashes`.
    - The person's other email addresses, except for placeholder addresses that many contacts share.
    - The values in the person's other fields (except boolean and country fields), unless someone else has the
      same value.

    Create the instance while the contact store is locked, and before deleting the person's contacts.

    Args:
        tenant_id: The person's tenant.
        numbers: The primary keys of the person's contacts.
        hashes: Keyed hashes of the person's IDs and email addresses, including those that match no
            contact.
    """

    def __init__(self, tenant_id: UUID, numbers: Collection[int], hashes: Collection[bytes]) -> None:
        self.tenant_id = tenant_id
        self.numbers = numbers
        self._fields = get_fields(tenant_id)
        self._hasher = get_hasher(tenant_id)
        contacts = list(Contact.all_objects.filter(id__in=numbers))
        addresses = {bytes(each) for contact in contacts for each in contact.known_email_hashes}
        self._hashes = {*hashes, *(each for each in addresses if not is_placeholder(each))}
        versions = [contact.normalized for contact in contacts]
        versions += FormerIdentifiers.objects.filter(contact_id__in=numbers).values_list("normalized", flat=True)
        self._values = {(position, value) for each in versions for position, value in enumerate(each, start=1) if value}
        self._is_shared = cache(self._query_is_shared)

    def remove_from(self, conditions: list[dict[str, Any]]) -> int:
        """Remove the erased person's data from filter conditions, and return how many values were removed.

        The conditions are JSON objects and are modified in place. A condition that loses all its values becomes
        invalid. That condition is kept anyway, because dropping it would make the filter select more contacts.
        """
        removed = 0
        for condition in conditions:
            if condition.get("operator") in _IDENTIFYING_OPERATORS and (values := condition.get("values")):
                condition["values"] = [text for text in values if not self._matches(condition.get("field", ""), text)]
                removed += len(values) - len(condition["values"])
        return removed

    def _matches(self, key: str, text: str) -> bool:
        if key == EXTERNAL_ID:
            return self._hasher.hash_id(normalize_id(text.strip())) in self._hashes
        if (address := normalize_email(text)) and self._hasher.hash_email(address) in self._hashes:
            return True
        field = self._fields.get(key)
        if field is None or field.type in _CATEGORY_TYPES:
            return False
        value = normalize(FieldType(field.type), text)
        return (field.position, value) in self._values and not self._is_shared(field.position, value)

    def _query_is_shared(self, position: int, value: str) -> bool:
        others = Contact.objects.filter(tenant_id=self.tenant_id).exclude(id__in=self.numbers)
        return others.filter(**{f"normalized__{position - 1}": value}).exists()


def erase_from_selections(person: PersonalValues) -> None:
    """Remove a person's data from the contact selections that exports and schedules use.

    This covers both the lists of contacts and the filter conditions.
    """
    candidates = Q(numbers__overlap=list(person.numbers)) | ~Q(conditions=[])
    for selection in Selection.objects.filter(candidates, tenant_id=person.tenant_id):
        erased = person.remove_from(selection.conditions)
        if selection.numbers is not None:
            remaining = [number for number in selection.numbers if number not in person.numbers]
            erased += len(selection.numbers) - len(remaining)
            selection.numbers = remaining
        if erased:
            selection.erased_count += erased
            selection.save(update_fields=["conditions", "numbers", "erased_count"])


def erase_from_drafts(person: PersonalValues) -> None:
    """Remove a person's data from the filter conditions in contract drafts.

    This function must be called in a transaction.
    """
    drafts = ContractDraft.objects.filter(destination__tenant_id=person.tenant_id, changes__has_key="filters")
    for draft in drafts.select_for_update(of=["self"]):
        if person.remove_from(draft.changes["filters"]):
            draft.save(update_fields=["changes"])


def find_mentioning_contracts(person: PersonalValues) -> list[UUID]:
    """Return the IDs of the contract versions whose filter conditions contain a person's data."""
    versions = DestinationContract.objects.filter(destination__tenant_id=person.tenant_id, terms__has_key="filters")
    conditions = dict(versions.values_list("id", "terms__filters"))
    return [version_id for version_id, copy in conditions.items() if person.remove_from(copy)]
