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
from typing import Final, NamedTuple
from uuid import UUID

import idna

from exports.conf import get_settings
from exports.contacts.fields import get_roles
from exports.contacts.normalization import fold
from exports.contacts.phones import find_phones
from exports.contacts.values import SPREADSHEET_ERRORS
from exports.models import ContactField, ContactStore
from exports.states import FieldRole, FieldType, IdentifierKind
from exports.support.credentials import Secret, decrypt, encrypt

MAX_SCANNED_LENGTH: Final = 2_000
"""The number of characters of a cell that are searched for email addresses and phone numbers."""

_PLAIN_ADDRESS: Final = re.compile(r"[a-z0-9][a-z0-9._+-]*@[a-z0-9.-]*[a-z0-9]")
_ADDRESS_SEPARATOR: Final = re.compile(r"[\s<>\[\](){},;:/|\\]+")
_ADDRESS: Final = re.compile(r"['.]*([^@]*[^@'])'*@([\w.-]*\w)")
_QUOTES: Final = str.maketrans("\u2018\u2019\u201a\u2039\u203a`\u3002", "''''''.", '"\u201c\u201d\u201e\u00ab\u00bb')
_NOT_ALPHANUMERIC: Final = re.compile(r"[\W_]+")
_BETWEEN_DIGITS: Final = re.compile(r"(?<=\d)[\W_]+(?=\d)")
# Unicode does not decompose these letters, although people write them without the stroke.
_STROKED_LETTERS: Final = str.maketrans("øłđħ\u0131", "oldhi")


class Identifiers(NamedTuple):
    """The hashes of one contact's identifiers, named like the columns of `Contact`. The lists are sorted."""

    id_hash: int
    email_hashes: list[int]
    phone_hashes: list[int]
    postal_hash: int | None
    name_hash: int | None


class Hasher:
    def __init__(self, key: bytes) -> None:
        self._states = {kind: blake2b(key=key, person=kind.encode(), digest_size=8) for kind in IdentifierKind}

    def hash(self, kind: IdentifierKind, canonical: str) -> int:
        """Hash a value that is already in its canonical form, such as an E.164 number."""
        state = self._states[kind].copy()
        state.update(canonical.encode())
        return int.from_bytes(state.digest(), signed=True)

    def hash_id(self, external_id: str) -> int:
        return self.hash(IdentifierKind.ID, external_id)

    def hash_emails(self, text: str) -> list[int]:
        return [self.hash(IdentifierKind.EMAIL, address) for address in find_emails(text)]

    def hash_phones(self, text: str, country: str = "") -> list[int]:
        """Return the hash of every phone number in `text`. A national number needs `country`, an ISO alpha-2 code."""
        return [self.hash(IdentifierKind.PHONE, number) for number in find_phones(text, country)]

    def hash_postal(self, postal_code: str, street: str) -> int | None:
        """Return the hash of a postal address, or None unless it has both parts."""
        postal_code = squeeze(postal_code)
        street = " ".join(map(squeeze, _BETWEEN_DIGITS.split(street)))  # 1/12 Mill St is not 11/2 Mill St
        return self.hash(IdentifierKind.POSTAL, f"{postal_code} {street}") if postal_code and street else None

    def hash_name(self, name: str) -> int | None:
        """Return the hash of a given name followed by a family name, or None if the name is empty."""
        name = squeeze(name)
        return self.hash(IdentifierKind.NAME, name) if name else None


class IdentifierReader:
    """Finds the identifiers in contacts' values, by the types and roles of a tenant's fields."""

    def __init__(self, hasher: Hasher, fields: Mapping[str, ContactField]) -> None:
        self._hasher = hasher
        self._emails = [each.position - 1 for each in fields.values() if each.type == FieldType.EMAIL]
        self._phones = [each.position - 1 for each in fields.values() if each.type == FieldType.PHONE]
        roles = get_roles(fields)
        parts = FieldRole.GIVEN_NAME, FieldRole.FAMILY_NAME, FieldRole.POSTAL_CODE, FieldRole.STREET
        self._parts = [roles[role].position - 1 if role in roles else None for role in parts]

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
        phones = hasher.hash_phones(external_id) if external_id.startswith("+") else []
        for index in self._emails:
            if text := originals[index]:
                emails += hasher.hash_emails(text)
        for index in self._phones:
            if number := normalized[index]:
                phones.append(hasher.hash(IdentifierKind.PHONE, number))
            elif text := originals[index]:
                phones += hasher.hash_phones(text, country)
        for field_type, text in unstored:
            if field_type == FieldType.EMAIL:
                emails += hasher.hash_emails(text)
            elif field_type == FieldType.PHONE:
                phones += hasher.hash_phones(text, country)
        parts = [None if index is None else originals[index] for index in self._parts]
        given, family, postal_code, street = ["" if not text or text in SPREADSHEET_ERRORS else text for text in parts]
        return Identifiers(
            hasher.hash_id(external_id),
            sorted(set(emails)),
            sorted(set(phones)),
            hasher.hash_postal(postal_code, street),
            hasher.hash_name(given + family),
        )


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


def squeeze(text: str) -> str:
    """Remove case, accents, spaces and punctuation."""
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
    store, _ = ContactStore.objects.get_or_create(tenant_id=tenant_id, defaults={"ciphertext": _new_key})
    return store


def get_hasher(tenant_id: UUID) -> Hasher:
    """Return a tenant's hasher.

    Raises:
        SecretError: The tenant's hash key cannot be decrypted with any key in CREDENTIAL_KEYS.
    """
    secret = decrypt(bytes(get_store(tenant_id).ciphertext), get_settings().credential_keys)
    return Hasher(bytes.fromhex(secret.password))


def _new_key() -> bytes:
    return encrypt(Secret(password=secrets.token_hex(32)), get_settings().credential_keys)
