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
from exports.contacts.matching.addresses import read_city, read_postal_code, read_street
from exports.contacts.matching.names import read_name
from exports.contacts.matching.near import SIDE_BITS, SPECIFIC, NearKey, list_address_keys, list_phone_keys
from exports.contacts.normalization import fold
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
_NOT_ALPHANUMERIC: Final = re.compile(r"[\W_]+")
_BETWEEN_DIGITS: Final = re.compile(r"(?<=\d)[\W_]+(?=\d)")
_STROKED_LETTERS: Final = str.maketrans("øłđħ\u0131", "oldhi")
_read_int64: Final = Struct(">q").unpack
_PURPOSES: Final = (*IdentifierKind, "full name", "family name", "address", "mailbox")

ADDRESS_PARTS: Final = ("street", "house_number", "address_line_2", "postal_code")
"""The parts of `Details` that a list or a privacy request can give for an address."""


class Details(NamedTuple):
    """A name and a postal address as they were written, by field role. `country` is an ISO alpha-2 code."""

    full_name: str = ""
    given_name: str = ""
    family_name: str = ""
    street: str = ""
    house_number: str = ""
    address_line_2: str = ""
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

    @property
    def has_usable_address(self) -> bool:
        """Whether the address is whole, or lacks so little that it can still find a similar contact."""
        return self.address_hash is not None or bool(self.near_hashes)


def counterpart(value: int) -> int:
    """Return the hash that pairs with `value`, for a match that needs two different sides. In SQL, it is `value # 1`.

    For example, an address without a unit matches one with a unit, but two different units do not match each other.
    """
    return value ^ 1


def list_near_matches(near_hashes: Iterable[int]) -> list[int]:
    """Return the hashes of which another person must have one to be near the person with `near_hashes`."""
    matches = []
    for each in near_hashes:
        if each & SIDE_BITS != SPECIFIC:
            matches.append(each)
        if each & SIDE_BITS:
            matches.append(counterpart(each))
    return matches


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
        """Return all hashes of a person. Contacts, list entries and privacy requests are all read by this method."""
        as_written = self._hash_as_written(details) if self._has_legacy_hashes else (None, None)
        if len("".join(details)) > MAX_LENGTH:
            details = Details._make(each[:MAX_LENGTH] for each in details)
        name = read_name(details.full_name, details.given_name, details.family_name)
        street = read_street(details.street, details.house_number, details.address_line_2)
        postal_code = read_postal_code(details.postal_code, street.language)
        phone_hashes = sorted(set(phones))
        address = building = mailbox = None
        if street.name and postal_code:
            house = f"{postal_code}|{street.name}|{street.number}"
            address = self.hash("address", f"{house}|{street.unit}")
            building = self.hash("address", f"{house}|") if street.unit else counterpart(address)
            if street.is_one_house:
                town = f"{read_city(details.city)}|{details.country}"
                mailbox = self.hash("mailbox", f"{house}|{street.unit}|{street.rest}|{town}")
        return Identifiers(
            id_hash,
            sorted(set(emails)),
            phone_hashes,
            *as_written,
            self.hash("full name", name.whole) if name.whole else None,
            self.hash("family name", name.family) if name.family else None,
            address,
            building,
            mailbox,
            self._hash_near(list_address_keys(name, street, postal_code)),
            self._hash_near(list_phone_keys(name, phone_hashes)),
        )

    def _hash_near(self, keys: list[NearKey]) -> list[int]:
        # This repeats `hash()`, because a contact has about ten keys, and the calls would slow a first import.
        hashes = []
        start = self._states[IdentifierKind.NEAR].copy
        for key, side in keys:
            state = start()
            state.update(key.encode())
            hashes.append(_read_int64(state.digest())[0] & ~SIDE_BITS | side)
        return hashes

    def _hash_as_written(self, details: Details) -> tuple[int | None, int | None]:
        """Return `postal_hash` and `name_hash`. These rules are those of release 1.0, and must never change."""
        postal_code = _squeeze_as_written(details.postal_code)
        street = " ".join(map(_squeeze_as_written, _BETWEEN_DIGITS.split(details.street)))
        name = _squeeze_as_written(details.given_name + details.family_name or details.full_name)
        return (
            self.hash(IdentifierKind.POSTAL, f"{postal_code} {street}") if postal_code and street else None,
            self.hash(IdentifierKind.NAME, name) if name else None,
        )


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


def _squeeze_as_written(text: str) -> str:
    if text.isascii() and (text.isalnum() or not text):
        return text.lower()
    text = fold(text)
    if not text.isascii():
        text = text.translate(_STROKED_LETTERS)
    return text if text.isalnum() else _NOT_ALPHANUMERIC.sub("", text)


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
