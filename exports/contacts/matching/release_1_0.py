"""What matching needs only in a database that release 1.0 created (`ContactStore.has_legacy_hashes`).

That release hashed names and addresses as they were written, in `Contact.name_hash` and `Contact.postal_hash`. Its
lists, deleted contacts and privacy requests have nothing else, so contacts go on getting those two hashes. In any other
database both are NULL, and nothing here has an effect. `exports.imports.rehashing` does the upgrade itself.
"""

import re
from collections.abc import Mapping
from typing import Final

from psycopg import sql

from exports.choices import FieldRole, IdentifierKind, ListKind
from exports.contacts.fields import original_sql
from exports.contacts.matching.near import counterpart
from exports.contacts.matching.rules import Identifier, Record, get_kinds
from exports.contacts.normalization import fold
from exports.models import ContactField

LIST_HASHES: Final = {
    ListKind.POSTAL: "contact.postal_hash",
    ListKind.NAME_POSTAL: "(contact.name_hash # contact.postal_hash)",
}
"""The SQL for what the entries of a list with `has_unstandardized_entries` are compared with."""

_NOT_ALPHANUMERIC: Final = re.compile(r"[\W_]+")
_BETWEEN_DIGITS: Final = re.compile(r"(?<=\d)[\W_]+(?=\d)")
_STROKED_LETTERS: Final = str.maketrans("øłđħ\u0131", "oldhi")


def read_name(full_name: str, given_name: str, family_name: str) -> str:
    """Return the text of `name_hash`, which may be empty."""
    if given_name or family_name:
        return _squeeze(given_name + family_name)
    return _squeeze(full_name)


def read_address(street: str, postal_code: str) -> str:
    """Return the text of `postal_hash`, which is empty unless the address has both parts."""
    postal_code = _squeeze(postal_code)
    street = " ".join(map(_squeeze, _BETWEEN_DIGITS.split(street)))
    if not (postal_code and street):
        return ""
    return f"{postal_code} {street}"


def _squeeze(text: str) -> str:
    if text.isascii() and (text.isalnum() or not text):
        return text.lower()
    return _NOT_ALPHANUMERIC.sub("", fold(text).translate(_STROKED_LETTERS))


def extend_record(record: Record, name_hash: int | None, postal_hash: int | None) -> Record:
    """Add the two hashes to a record. They can take two people for one, so they match only if one side has no other."""
    if name_hash is None and postal_hash is None:
        return record
    held, taught = set(record.identifiers), set(record.taught)
    for kind, as_written in ((IdentifierKind.NAME, name_hash), (IdentifierKind.POSTAL, postal_hash)):
        if as_written is None:
            continue
        held.add((kind, as_written))
        # Only a record without a standardized hash holds the counterpart, so two that have one never match here.
        if record.get(kind):
            taught.add((kind, counterpart(as_written)))
        else:
            held.add((kind, counterpart(as_written)))
            taught.add((kind, as_written))

    if record.name is None:
        record = record._replace(name=name_hash)
    return record._replace(identifiers=held, taught=taught)


def is_same_entry(stored: set[Identifier], entered: set[Identifier]) -> bool:
    """Return whether a request of release 1.0 was recorded with the details that have now been entered again."""
    # That release stored the hashes themselves, whereas `extend_record()` teaches their counterparts.
    as_written = {(kind, counterpart(value)) for kind, value in entered}
    is_older = not stored.isdisjoint(as_written - entered) and stored <= entered | as_written
    return is_older and get_kinds(stored) == get_kinds(entered)


def compose_is_unreadable(kind: ListKind, roles: Mapping[FieldRole, ContactField]) -> sql.Composed:
    """Return whether a contact cannot be compared with a list that has unstandardized entries."""
    is_unreadable = sql.SQL("{} IS NULL").format(sql.SQL(LIST_HASHES[kind]))
    if kind is ListKind.NAME_POSTAL:  # Release 1.0 read no full names, and left these contacts out.
        names = [original_sql(roles[role]) for role in (FieldRole.GIVEN_NAME, FieldRole.FAMILY_NAME) if role in roles]
        is_unreadable += sql.SQL(" OR coalesce({}) IS NULL").format(sql.SQL(", ").join([*names, sql.NULL]))
    return is_unreadable
