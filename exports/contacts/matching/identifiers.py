"""The identifiers by which a person is recognized, and their keyed hashes (invariant I15).

Only hashes are kept for matching, so a value can be recognized after it has been deleted. A hash is a signed 64-bit
integer. It depends on the tenant's secret key and on the kind of identifier.

Matching is more generous than validation: a value that cannot be exported may still identify a person.
"""

import re
import secrets
import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from hashlib import blake2b
from struct import Struct
from typing import Final, NamedTuple
from uuid import UUID

import idna

from exports.choices import FieldRole, FieldType, IdentifierKind
from exports.conf import get_settings
from exports.contacts.fields import get_roles
from exports.contacts.matching import release_1_0
from exports.contacts.matching.addresses import Street, may_be_house_name, read_city, read_postal_code, read_street
from exports.contacts.matching.names import Name, read_name
from exports.contacts.matching.near import (
    ANY_UNIT,
    SIDE_BITS,
    NearKey,
    counterpart,
    list_address_keys,
    list_near_matches,
    list_phone_keys,
    list_resident_keys,
)
from exports.contacts.matching.rules import INITIALS_BITS, NO_FLAT
from exports.contacts.phones import find_phones, list_forms
from exports.contacts.values import SPREADSHEET_ERRORS
from exports.models import ContactField, ContactStore
from exports.support.credentials import Secret, decrypt, encrypt

MAX_LENGTH: Final = 200
"""The number of characters of a name or an address line that are read. The readers cache their arguments."""
MAX_SCANNED_LENGTH: Final = 2_000
"""The number of characters of a cell that are searched for email addresses and phone numbers."""

_PLAIN_ADDRESS: Final = re.compile(r"[a-z0-9][a-z0-9._+-]*@[a-z0-9.-]*[a-z0-9]")
_ADDRESS_SEPARATOR: Final = re.compile(r"[\s<>\[\](){},;:/|\\]+")
_ADDRESS: Final = re.compile(r"['.]*([^@]*[^@'])'*@([\w.-]*\w)")
_QUOTES: Final = str.maketrans("\u2018\u2019\u201a\u2039\u203a`\u3002", "''''''.", '"\u201c\u201d\u201e\u00ab\u00bb')
_read_int64: Final = Struct(">q").unpack
_PURPOSES: Final = (*IdentifierKind, "full name", "family name", "address", "mailbox")

ADDRESS_PARTS: Final = ("street", "house_number", "address_line_2", "address_line_3", "postal_code")
"""The parts of `Details` that a list or a privacy request can give for an address."""


class Details(NamedTuple):
    """A name and a postal address as they were written, by field role. `country` is an ISO alpha-2 code."""

    full_name: str = ""
    given_name: str = ""
    family_name: str = ""
    street: str = ""
    house_number: str = ""
    address_line_2: str = ""
    address_line_3: str = ""
    postal_code: str = ""
    city: str = ""
    country: str = ""


class Identifiers(NamedTuple):
    """The hashes of one person's identifiers, named like the columns of `Contact`, which describes them."""

    id_hash: int
    email_hashes: list[int]
    phone_hashes: list[int]
    postal_hash: int | None
    name_hash: int | None
    full_name_hash: int | None
    family_name_hash: int | None
    address_hash: int | None
    building_hash: int | None
    mailbox_hash: int | None
    near_hashes: list[int]
    near_phone_hashes: list[int]
    near_address_hashes: list[int]
    near_building_hashes: list[int]
    initials_hash: int | None
    flat_hash: int | None

    @property
    def has_usable_address(self) -> bool:
        """Whether the address is whole, or lacks so little that it can still find a similar contact."""
        return self.address_hash is not None or bool(self.near_hashes)


class Entry(NamedTuple):
    """What one row puts on a list. See `ListEntry.is_variant`. The row is unusable if it has no `hashes`."""

    hashes: Sequence[int] = ()
    variants: Sequence[int] = ()


class _Parts(NamedTuple):
    """Standardized `Details`.

    Attributes:
        readings: `street`, and what the address is without its third line, which the other side may not have read.
    """

    name: Name
    street: Street
    readings: list[Street]
    postal_code: str
    town: str


def _read_parts(details: Details) -> _Parts:
    if len("".join(details)) > MAX_LENGTH:
        details = Details._make(text[:MAX_LENGTH] for text in details)
    street = read_street(details.street, details.house_number, details.address_line_2)
    readings = [street]
    if details.address_line_3:
        street = read_street(details.street, details.house_number, f"{details.address_line_2},{details.address_line_3}")
        readings.insert(0, street)
    name = read_name(details.full_name, details.given_name, details.family_name)
    postal_code = read_postal_code(details.postal_code, street.language)
    return _Parts(name, street, readings, postal_code, f"{read_city(details.city)}|{details.country}")


class Hasher:
    """Hashes with one tenant's key. `has_legacy_hashes` is that of its `ContactStore`."""

    def __init__(self, key: bytes, *, has_legacy_hashes: bool = False) -> None:
        self._states = {each: blake2b(key=key, person=each.encode(), digest_size=8) for each in _PURPOSES}
        self._has_legacy_hashes = has_legacy_hashes

    def hash(self, kind: str, canonical: str) -> int:
        """Hash a value that is already in its canonical form, such as an E.164 number."""
        state = self._states[kind].copy()
        state.update(canonical.encode())
        value: int = _read_int64(state.digest())[0]
        return value

    def hash_id(self, external_id: str) -> int:
        return self.hash(IdentifierKind.ID, external_id)

    def hash_emails(self, text: str) -> list[int]:
        return [self.hash(IdentifierKind.EMAIL, address) for address in find_emails(text)]

    def hash_phones(self, text: str, country: str = "") -> list[int]:
        """Return the hash of every phone number in `text`. A national number needs `country`, an ISO alpha-2 code."""
        return [self.hash(IdentifierKind.PHONE, number) for number in find_phones(text, country)]

    def identify(
        self, details: Details, id_hash: int = 0, emails: Iterable[int] = (), phones: Iterable[int] = ()
    ) -> Identifiers:
        """Return all hashes of a contact, or of the person in a privacy request."""
        parts = _read_parts(details)
        name, street, readings, postal_code, _town = parts
        phone_hashes = sorted(set(phones))

        resident_keys, address_keys, building_keys = [], [], []
        for reading in readings:
            resident_keys += list_resident_keys(name, reading, postal_code)
            unit = reading.unit or street.unit
            address_keys += list_address_keys(reading, postal_code, unit)
            if unit:
                building_keys += list_address_keys(reading, postal_code, ANY_UNIT)

        address_hash = self._hash_address(parts, street.unit)
        building_hash = None
        if address_hash is not None:
            building_hash = self._hash_address(parts, unit="") if street.unit else counterpart(address_hash)

        name_as_written = address_as_written = ""
        if self._has_legacy_hashes:
            name_as_written = release_1_0.read_name(details.full_name, details.given_name, details.family_name)
            address_as_written = release_1_0.read_address(details.street, details.postal_code)

        return Identifiers(
            id_hash=id_hash,
            email_hashes=sorted(set(emails)),
            phone_hashes=phone_hashes,
            postal_hash=self._hash_unless_empty(IdentifierKind.POSTAL, address_as_written),
            name_hash=self._hash_unless_empty(IdentifierKind.NAME, name_as_written),
            full_name_hash=self._hash_unless_empty("full name", name.whole),
            family_name_hash=self._hash_unless_empty("family name", name.family),
            address_hash=address_hash,
            building_hash=building_hash,
            mailbox_hash=self._hash_mailbox(parts),
            near_hashes=self._hash_near(resident_keys),
            near_phone_hashes=self._hash_near(list_phone_keys(name, phone_hashes)),
            near_address_hashes=self._hash_near(address_keys) + self._hash_first_two_lines(parts),
            near_building_hashes=self._hash_near(building_keys),
            initials_hash=self._hash_initials(name) if name.whole else None,
            flat_hash=self._hash_unless_empty(IdentifierKind.FLAT, street.flat),
        )

    def hash_listed_address(self, details: Details) -> Entry:
        """Return the entry for a list of addresses. `exports.contacts.list_matches` compares it with contacts."""
        parts = _read_parts(details)
        address_hash = self._hash_address(parts, parts.street.unit)
        if address_hash is None:
            return Entry()
        keys = []
        for reading in parts.readings:
            # The unit may be missing on either side, but not different.
            keys += list_address_keys(reading, parts.postal_code, unit="")
            keys += list_address_keys(reading, parts.postal_code, reading.unit or parts.street.unit or ANY_UNIT)
        return Entry([address_hash], list_near_matches(self._hash_near(keys)))

    def hash_listed_resident(self, details: Details) -> Entry:
        """Return the entry for a list of names and addresses, likewise."""
        parts = _read_parts(details)
        keys = []
        for reading in parts.readings:
            keys += list_resident_keys(parts.name, reading, parts.postal_code, is_list_entry=True)
        variants = list_near_matches(self._hash_near(keys))
        if parts.street.flat:  # Then a contact must have the same flat, or none.
            flats = (self.hash(IdentifierKind.FLAT, parts.street.flat), NO_FLAT)
            variants = [variant ^ flat for variant in variants for flat in flats]

        address_hash = self._hash_address(parts, parts.street.unit)
        if address_hash is not None and parts.name.whole:
            variants.append(self._hash_initials(parts.name) ^ address_hash)
            return Entry([self.hash("full name", parts.name.whole) ^ address_hash], variants)
        if variants:  # An incomplete row is nobody exactly. Its own hash only lets it count toward the list's size.
            return Entry([self.hash(IdentifierKind.NEAR, f"{variants[0]}|{parts.name.whole}")], variants)
        return Entry()

    def _hash_unless_empty(self, kind: str, canonical: str) -> int | None:
        return self.hash(kind, canonical) if canonical else None

    def _hash_initials(self, name: Name) -> int:
        return self.hash(IdentifierKind.INITIALS, name.whole) & ~INITIALS_BITS | min(name.initials, INITIALS_BITS)

    def _hash_address(self, parts: _Parts, unit: str) -> int | None:
        if not (parts.street.name and parts.postal_code):
            return None
        return self.hash("address", f"{parts.postal_code}|{parts.street.name}|{parts.street.number}|{unit}")

    def _hash_first_two_lines(self, parts: _Parts) -> list[int]:
        """Return the hash by which a list knows the address if it was filled before the third line got its role."""
        shorter = parts.readings[-1]
        if shorter is parts.street:
            return []
        if parts.street.unit and not shorter.unit:  # That hash stands for the whole building.
            return []
        address_hash = self._hash_address(parts._replace(street=shorter), shorter.unit)
        if address_hash is None:
            return []
        return [address_hash]

    def _hash_mailbox(self, parts: _Parts) -> int | None:
        name, street, _readings, postal_code, town = parts
        if not (street.name and postal_code):
            return None
        mailbox = f"{postal_code}|{street.name}|{street.number}|{street.unit}|{street.rest}|{town}"
        if street.is_one_house:
            return self.hash("mailbox", mailbox)
        if name.family and may_be_house_name(street, postal_code):  # It may also be a hamlet, with several families.
            return self.hash("mailbox", f"{mailbox}|{name.family}")
        return None

    def _hash_near(self, keys: list[NearKey]) -> list[int]:
        # This repeats `hash()`, because a contact has about ten keys, and the calls would slow a first import.
        hashes = []
        start = self._states[IdentifierKind.NEAR].copy
        for key, side in dict.fromkeys(keys):
            state = start()
            state.update(key.encode())
            hashes.append(_read_int64(state.digest())[0] & ~SIDE_BITS | side)
        return hashes


_DETAIL_ROLES: Final = tuple(FieldRole(name) for name in Details._fields if name != "country")


class IdentifierReader:
    """Finds the identifiers in contacts' values, by the types and roles of a tenant's fields."""

    def __init__(self, hasher: Hasher, fields: Mapping[str, ContactField]) -> None:
        self._hasher = hasher
        self._emails = [each.position - 1 for each in fields.values() if each.type == FieldType.EMAIL]
        self._phones = [each.position - 1 for each in fields.values() if each.type == FieldType.PHONE]
        roles = get_roles(fields)
        self._details = [roles[role].position - 1 if role in roles else None for role in _DETAIL_ROLES]
        self._country = next((each.position - 1 for each in fields.values() if each.type == FieldType.COUNTRY), None)

    def read(
        self,
        external_id: str,
        originals: Sequence[str | None],
        normalized: Sequence[str | None],
        country: str = "",
        unstored: Iterable[tuple[FieldType, str]] = (),
    ) -> Identifiers:
        """Return a contact's identifiers.

        Args:
            external_id: The contact's ID, which may itself be an email address or an international phone number.
            originals: The values as imported, with one element for each field position.
            normalized: The parsed values, likewise.
            country: The country of national phone numbers.
            unstored: Cells that were mapped to a field of the given type but are not stored, such as second addresses.
        """
        hasher = self._hasher
        emails = hasher.hash_emails(external_id) if "@" in external_id else []
        phones = find_phones(external_id) if external_id.startswith("+") else []
        for index in self._emails:
            if text := originals[index]:
                emails += hasher.hash_emails(text)
        for index in self._phones:
            if number := normalized[index]:
                phones.append(number)
            elif text := originals[index]:
                phones += find_phones(text, country)
        for field_type, text in unstored:
            if field_type == FieldType.EMAIL:
                emails += hasher.hash_emails(text)
            elif field_type == FieldType.PHONE:
                phones += find_phones(text, country)
        cells = [None if index is None else originals[index] for index in self._details]
        texts = ["" if not text or text in SPREADSHEET_ERRORS else text for text in cells]
        own_country = "" if self._country is None else normalized[self._country] or ""
        phone_hashes = [hasher.hash(IdentifierKind.PHONE, form) for each in phones for form in list_forms(each)]
        return hasher.identify(Details._make([*texts, own_country]), hasher.hash_id(external_id), emails, phone_hashes)


def find_emails(text: str) -> list[str]:
    """Return the email addresses in text such as `Ann <mailto:Ann@example.org>; 'ann@work.example'`.

    The addresses are in lower case, without invisible characters, and with their domains in ASCII (IDNA).
    """
    text = text[:MAX_SCANNED_LENGTH].lower()
    if _PLAIN_ADDRESS.fullmatch(text):
        return [text]
    text = unicodedata.normalize("NFKC", remove_invisible(text)).lower().translate(_QUOTES)
    matches = (_ADDRESS.match(word) for word in _ADDRESS_SEPARATOR.split(text) if "@" in word)
    return [f"{match[1]}@{_encode_domain(match[2])}" for match in matches if match]


def remove_invisible(text: str) -> str:
    if text.isprintable():
        return text
    return "".join(each for each in text if each.isprintable() or each.isspace())


@lru_cache(maxsize=1024)
def _encode_domain(domain: str) -> str:
    try:
        return idna.encode(domain, uts46=True).decode()
    except UnicodeError:
        return domain


def get_store(tenant_id: UUID) -> ContactStore:
    """Return a tenant's `ContactStore`, creating it with a random hashing key on first use."""
    defaults = {"ciphertext": _new_key, "has_legacy_hashes": False}
    store, _ = ContactStore.objects.get_or_create(tenant_id=tenant_id, defaults=defaults)
    return store


def get_hasher(tenant_id: UUID) -> Hasher:
    """Return a tenant's hasher.

    Raises:
        SecretError: The tenant's hash key cannot be decrypted with any key in CREDENTIAL_KEYS.
    """
    store = get_store(tenant_id)
    secret = decrypt(bytes(store.ciphertext), get_settings().credential_keys)
    return Hasher(bytes.fromhex(secret.password), has_legacy_hashes=store.has_legacy_hashes)


def _new_key() -> bytes:
    return encrypt(Secret(password=secrets.token_hex(32)), get_settings().credential_keys)
