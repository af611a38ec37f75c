"""Finds a contact's identifiers among its values, so that they can be hashed."""

from collections.abc import Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from typing import Final

from exports.choices import FieldType, IdentifierKind
from exports.contacts.fields import get_roles
from exports.contacts.matching.details import Details
from exports.contacts.matching.emails import find_emails
from exports.contacts.matching.identifiers import Hasher, Traits
from exports.contacts.matching.mentions import list_mentions
from exports.contacts.matching.records import mark_someone_elses
from exports.contacts.parsing import Values, index_fields, make_getter
from exports.contacts.phones import find_phones, list_forms
from exports.contacts.values import SPREADSHEET_ERRORS
from exports.models import Contact, ContactField

_OWN_EMAIL: Final = 0
"""The index of the built-in email field. Any other may hold an assistant's or a spouse's address."""


class IdentifierReader:
    """Finds the identifiers in contacts' values, by the types and roles of a tenant's fields."""

    def __init__(self, hasher: Hasher, fields: Mapping[str, ContactField]) -> None:
        self._hasher = hasher
        self._fields = fields
        emails = index_fields(fields.values(), FieldType.EMAIL)
        others = {field.position - 1 for field in fields.values() if field.is_someone_elses}
        self._own_email = _OWN_EMAIL if _OWN_EMAIL in emails.keys() - others else None
        self._further_emails = [index for index in emails if index != self._own_email]
        self._phones = list(index_fields(fields.values(), FieldType.PHONE))
        self._others_channels = others.intersection([*emails, *self._phones])
        self._get_texts = make_getter([index for index in index_fields(fields.values(), FieldType.TEXT) if index >= 0])
        self._country = min(index_fields(fields.values(), FieldType.COUNTRY), default=None)
        self._details: dict[int, str] = {}  # from an index in a contact's values to a part of `Details`
        for role, field in get_roles(fields).items():
            if role in Details._fields:
                self._details[field.position - 1] = role

    def read(
        self,
        external_id: str,
        originals: Values,
        normalized: Values,
        mentions: Iterable[str],
        *,
        country: str = "",
        unstored: Sequence[tuple[str, str]] = (),
    ) -> Traits:
        """Return what identifies a contact, for `Hasher.identify_all()`.

        Args:
            external_id: The contact's ID, which may itself be an email address or an international phone number.
            originals: The values as imported, with one element for each field position.
            normalized: The parsed values, likewise.
            mentions: The result of `list_mentions()`.
            country: The country of national phone numbers.
            unstored: Cells that are mapped but not stored, such as second addresses, each with its field's key.
        """
        own_emails = self._list_own_emails(external_id, originals)
        phones = self._list_phones(external_id, originals, normalized, country)
        further_emails = [text for index in self._further_emails if (text := originals[index])]
        unstored_phones = []
        for key, text in unstored:
            field = self._fields[key]
            if field.type == FieldType.PHONE:
                phones += find_phones(text, country)
                unstored_phones.append(text)
            elif field.position - 1 == self._own_email:
                own_emails += find_emails(text)
            else:
                further_emails.append(text)
        phone_forms = []
        for number in phones:
            phone_forms += list_forms(number)

        hasher = self._hasher
        own_hashes = [hasher.hash(IdentifierKind.EMAIL, email) for email in own_emails]
        other_hashes = []
        for text in further_emails:
            other_hashes += [value for value in hasher.hash_emails(text) if value not in own_hashes]
        mention_hashes = self._hash_mentions(mentions, originals, normalized, unstored_phones, country)
        if self._others_channels and (unstored or any(originals[index] for index in self._others_channels)):
            mention_hashes += self._mark_someone_elses(external_id, originals, normalized, unstored, country)
        return Traits(
            self._read_details(originals),
            hasher.hash_id(external_id),
            email_hashes=own_hashes + other_hashes,
            phone_hashes=[hasher.hash(IdentifierKind.PHONE, form) for form in phone_forms],
            other_email_hashes=other_hashes,
            mention_hashes=mention_hashes,
        )

    def list_mentions(self, originals: Values) -> list[str]:
        """Return the email addresses and phone numbers in a contact's text fields that give it a key."""
        return list_mentions(self._get_texts(originals))

    def find_fields(self, contact: Contact, hashes: AbstractSet[int]) -> list[ContactField]:
        """Return the fields in which a contact has an email address or phone number with one of these hashes."""
        found = []
        for field in self._fields.values():
            text = contact.get_original(field)
            if not (field.position and text):
                continue
            if field.type == FieldType.TEXT:
                held = [value for mention in list_mentions([text]) for value in self._hasher.hash_mention(mention)]
            else:
                held = self._hash_cell(field, contact.get_normalized(field), text, country="")
            if field.type == FieldType.PHONE:
                held += self._hasher.hash_written_numbers(text)
            if not hashes.isdisjoint(held):
                found.append(field)
        return found

    def _hash_cell(self, field: ContactField, parsed: str | None, text: str, country: str) -> list[int]:
        """Return the exact hashes of a cell's email addresses or phone numbers."""
        if field.type == FieldType.EMAIL:
            return self._hasher.hash_emails(text)
        if field.type != FieldType.PHONE:
            return []
        numbers = [parsed] if parsed else find_phones(text, country)
        return [self._hasher.hash(IdentifierKind.PHONE, form) for number in numbers for form in list_forms(number)]

    def _mark_someone_elses(
        self, external_id: str, originals: Values, normalized: Values, unstored: Sequence[tuple[str, str]], country: str
    ) -> list[int]:
        """Return a mark for each value that the contact does not also have as its own, as with a family's landline."""
        cells: list[tuple[ContactField, str | None, str]] = [(self._fields[key], None, text) for key, text in unstored]
        for field in self._fields.values():
            if field.position and (text := originals[field.position - 1]):
                cells.append((field, normalized[field.position - 1], text))

        own = set(self._hasher.hash_emails(external_id))
        others: set[int] = set()
        for field, parsed, text in cells:
            (others if field.is_someone_elses else own).update(self._hash_cell(field, parsed, text, country))
        return list(map(mark_someone_elses, others - own))

    def _hash_mentions(
        self, mentions: Iterable[str], originals: Values, normalized: Values, unstored_phones: list[str], country: str
    ) -> list[int]:
        hashes = []
        for mention in mentions:
            hashes += self._hasher.hash_mention(mention)

        # Without a country of its own, a national number was read with an import's default, which may be wrong.
        has_country = self._country is not None and normalized[self._country]
        for index in self._phones:
            text, number = originals[index], normalized[index]
            if text and not (number and (has_country or "+" in text)):
                hashes += self._hasher.hash_written_numbers(text)
                if not has_country:
                    hashes += self._hasher.mark_guesses(text, [number] if number else find_phones(text, country))
        if not has_country:
            for text in unstored_phones:
                hashes += self._hasher.hash_written_numbers(text)
                hashes += self._hasher.mark_guesses(text, find_phones(text, country))
        return hashes

    def _list_own_emails(self, external_id: str, originals: Values) -> list[str]:
        emails = []
        if "@" in external_id:
            emails += find_emails(external_id)
        if self._own_email is not None and (text := originals[self._own_email]):
            emails += find_emails(text)
        return emails

    def _list_phones(self, external_id: str, originals: Values, normalized: Values, country: str) -> list[str]:
        phones = []
        if external_id.startswith("+"):
            phones += find_phones(external_id)
        for index in self._phones:
            if number := normalized[index]:
                phones.append(number)
            elif text := originals[index]:  # An invalid cell may hold several numbers.
                phones += find_phones(text, country)
        return phones

    def _read_details(self, originals: Values) -> Details:
        texts = {}
        for index, part in self._details.items():
            text = originals[index]
            if text and text not in SPREADSHEET_ERRORS:
                texts[part] = text
        return Details(**texts)
