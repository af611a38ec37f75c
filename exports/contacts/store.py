"""Saves contacts to the database.

Contacts are added and updated through `ContactWriter`, so values from all sources are parsed the same way.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import lru_cache
from typing import Any, Final, NamedTuple
from uuid import UUID

from django.db import transaction
from django.db.models import F
from pydantic_core import to_json

from exports.choices import FieldType
from exports.contacts.field_types import get_parser
from exports.contacts.fields import EXTERNAL_ID, ContactDataError, get_fields
from exports.contacts.list_matches import find_postal_lists, match_contacts
from exports.contacts.locks import lock_store
from exports.contacts.matching.identifiers import IdentifierReader, Identifiers, get_hasher
from exports.contacts.matching.links import Linker
from exports.contacts.normalization import (
    DEFAULT_OPTIONS,
    ParseOptions,
    Parser,
)
from exports.contacts.phones import normalize_phone
from exports.contacts.search import is_searchable, split_terms
from exports.contacts.values import SPREADSHEET_ERRORS
from exports.models import ContactStore
from exports.sql import Row, execute

BATCH_SIZE: Final = 2_000
"""The number of contacts per SQL statement.

Batching saves round trips. A batch of this size still finishes well within the statement timeout.
"""
MAX_ID_LENGTH: Final = 255
MAX_CACHED_VALUES: Final = 1_024

_REPETITIVE_TYPES: Final = (FieldType.BOOLEAN, FieldType.COUNTRY, FieldType.DATE, FieldType.NUMBER, FieldType.TAGS)

Values = list[str | None]

_HASHES: Final = ", ".join(Identifiers._fields)
_HASH_TYPES: Final = ", ".join(f"{each} bigint{'[]' * each.endswith('hashes')}" for each in Identifiers._fields)
_NEW_HASHES: Final = ", ".join(f"{each} = given.{each}" for each in Identifiers._fields if each != "id_hash")

# IS TRUE keeps the planner from reading all of the tenant's contacts, which it takes for none during a first import.
_SELECT: Final = f"""
SELECT id, external_id IS NOT NULL, originals, normalized, row_hash, {_HASHES}
FROM contacts WHERE id_hash = ANY (%(hashes)b::bigint[]) AND (tenant_id = %(tenant_id)s) IS TRUE
"""
_INPUT_ROWS: Final = f"""
json_to_recordset(%(rows)s::json) AS given (
    id bigint, external_id text, originals text[], normalized text[], has_invalid boolean,
    search_terms text[], row_hash bytea, is_changed boolean, {_HASH_TYPES})
"""
_INSERT: Final = f"""
INSERT INTO contacts (tenant_id, external_id, originals, normalized, has_invalid, search_terms, row_hash, {_HASHES})
SELECT %(tenant_id)s, external_id, originals, normalized, has_invalid, array_to_tsvector(search_terms), row_hash,
       {_HASHES}
FROM {_INPUT_ROWS}
RETURNING external_id, id
"""
_UPDATE: Final = f"""
UPDATE contacts AS contact
SET external_id = given.external_id, originals = given.originals, normalized = given.normalized,
    has_invalid = given.has_invalid, {_NEW_HASHES},
    search_terms = array_to_tsvector(given.search_terms), row_hash = given.row_hash, deleted_at = NULL,
    updated_at = CASE WHEN given.is_changed THEN clock_timestamp() ELSE contact.updated_at END
FROM {_INPUT_ROWS}
WHERE contact.id = given.id
RETURNING contact.id
"""
# Only live contacts are merged into households, so a tombstone keeps no hashes for that.
_DELETE: Final = f"""
UPDATE contacts
SET external_id = NULL, originals = '{{}}', normalized = '{{}}', has_invalid = false, search_terms = NULL,
    row_hash = NULL, family_name_hash = NULL, mailbox_hash = NULL,
    updated_at = clock_timestamp(), deleted_at = clock_timestamp()
WHERE tenant_id = %(tenant_id)s AND id = ANY (%(numbers)b::bigint[]) AND external_id IS NOT NULL
RETURNING {_HASHES}
"""


class Outcome(StrEnum):
    ADDED = "added"
    CHANGED = "changed"
    UNCHANGED = "unchanged"
    ERASED = "erased"


class Change(NamedTuple):
    """New values for one contact.

    `values` maps the key of each contact field to its new value. A field that is not listed keeps its
    current value. A blank string clears a field. `unstored` holds further values that only identify the person,
    such as a second email address. Earlier ones are kept with a field's value, unless its key is in `complete`.
    """

    external_id: str
    values: Mapping[str, str]
    row_hash: bytes | None = None
    unstored: Sequence[tuple[FieldType, str]] = ()
    complete: Collection[str] = ()


class Stored(NamedTuple):
    """A contact or tombstone as it is in the database. The lists have one element for each field position.

    A contact that has never existed has the number 0 and no identifiers.
    """

    number: int
    is_live: bool
    originals: Values
    normalized: Values
    row_hash: bytes | None
    identifiers: Identifiers | None


@dataclass(slots=True)
class Saved:
    """The result of saving one contact. `invalid` has the keys of the fields whose values could not be parsed."""

    outcome: Outcome
    number: int | None
    invalid: list[str]
    before: Stored
    originals: Values
    normalized: Values


class Prepared(NamedTuple):
    """A parsed batch that has not been written. `results` is keyed by external ID."""

    results: dict[str, Saved]
    rows: list[bytes]
    """The rows of `_INPUT_ROWS`, already as JSON, because PostgreSQL is idle while `write()` runs Python."""
    identifiers: list[tuple[Identifiers | None, Identifiers]]
    """Each contact's identifiers before the change, unless it was not live, and after it."""


class ContactWriter:
    """Parses and writes a tenant's contacts. Use it inside `changing_contacts`.

    A batch passes through `load()`, `prepare()` and `write()`. `prepare()` does not use the database, so it can run
    in another thread while the previous batch is written.
    """

    def __init__(self, tenant_id: UUID, options: ParseOptions, linker: Linker) -> None:
        self._linker = linker
        self._tenant_id = tenant_id
        self._options = options
        self._hasher = get_hasher(tenant_id)
        self._postal_lists = find_postal_lists(tenant_id)
        all_fields = get_fields(tenant_id)
        self._reader = IdentifierReader(self._hasher, all_fields)
        fields = {each.position - 1: each for each in all_fields.values() if each.key != EXTERNAL_ID}
        self._width = max(fields, default=-1) + 1
        self._absent = Stored(
            0, is_live=False, originals=self._pad([]), normalized=self._pad([]), row_hash=None, identifiers=None
        )
        self._fields = {
            each.key: (index, _make_parser(each.type, replace(options, currency=each.currency)))
            for index, each in fields.items()
        }
        self._keys = {index: each.key for index, each in fields.items()}
        self._emails = {index: each.key for index, each in fields.items() if each.type == FieldType.EMAIL}
        self._phones = {index: each.key for index, each in fields.items() if each.type == FieldType.PHONE}
        self._country = next((index for index, each in fields.items() if each.type == FieldType.COUNTRY), None)
        self._searchable = [index for index, each in fields.items() if is_searchable(each)]

    def save(self, changes: Sequence[Change]) -> list[Saved]:
        return self.write(self.prepare(changes, self.load([change.external_id for change in changes])))

    def load(self, external_ids: Sequence[str]) -> dict[str, Stored]:
        ids = {self._hasher.hash_id(external_id): external_id for external_id in external_ids}
        found = {}
        for number, is_live, originals, normalized, row_hash, *hashes in self._execute(_SELECT, hashes=list(ids)):
            values = self._pad(originals), self._pad(normalized)
            found[ids[hashes[0]]] = Stored(number, is_live, *values, row_hash, Identifiers(*hashes))
        return found

    def prepare(self, changes: Sequence[Change], stored: Mapping[str, Stored]) -> Prepared:
        """Parse changes, each of which must have a different external ID.

        Raises:
            ContactDataError: A change contains an unknown field.
        """
        results, rows, identifiers = prepared = Prepared({}, [], [])
        for change in changes:
            before = stored.get(change.external_id, self._absent)
            results[change.external_id], row, after = self._prepare(change, before)
            rows.append(row)
            identifiers.append((before.identifiers if before.is_live else None, after))
        return prepared

    def write(self, prepared: Prepared) -> list[Saved]:
        """Save a batch, except erased people, and return the results in the order of its changes."""
        results, rows, identifiers = prepared
        erased = self._linker.screen(identifiers)
        updates, inserts = [], []
        for saved, row, (_, after) in zip(results.values(), rows, identifiers, strict=True):
            if after.id_hash in erased:
                saved.outcome, saved.number = Outcome.ERASED, None
            elif saved.number:
                updates.append(row)
            else:
                inserts.append(row)
        if updates:
            self._execute(_UPDATE, rows=_join_json(updates))
        if inserts:
            for external_id, number in self._execute(_INSERT, rows=_join_json(inserts)):
                results[external_id].number = number
        self._match_lists([each.number for each in results.values() if each.number])
        return list(results.values())

    def delete(self, numbers: Collection[int]) -> int:
        """Clear contacts' data, and return how many were live. A tombstone with their identifiers' hashes remains."""
        deleted = [Identifiers(*row) for row in self._execute(_DELETE, numbers=list(numbers))]
        self._linker.note_deletions(deleted)
        self._match_lists(numbers)
        return len(deleted)

    def _match_lists(self, numbers: Collection[int]) -> None:
        for each in self._postal_lists:
            match_contacts(each, numbers)

    def _prepare(self, change: Change, stored: Stored) -> tuple[Saved, bytes, Identifiers]:
        """Compute a contact's new values from `change`, without saving them.

        Return the outcome (a `Saved` object), the database row to write, and its identifiers.
        """
        originals, normalized = self._parse(change.values, stored)
        if not stored.is_live:
            outcome = Outcome.ADDED
        elif originals == stored.originals and normalized == stored.normalized:
            outcome = Outcome.UNCHANGED
        else:
            outcome = Outcome.CHANGED
        invalid = [key for index, key in self._keys.items() if not normalized[index] and originals[index]]
        identifiers = self._identify(change, stored, originals, normalized)
        row: dict[str, Any] = {
            "id": stored.number or None,
            "external_id": change.external_id,
            "originals": originals,
            "normalized": normalized,
            "has_invalid": bool(invalid),
            "search_terms": split_terms(" ".join([normalized[index] or "" for index in self._searchable])),
            "row_hash": _bytea(change.row_hash) if change.row_hash else None,
            "is_changed": outcome is not Outcome.UNCHANGED,
        }
        row.update(zip(Identifiers._fields, identifiers, strict=True))
        return Saved(outcome, row["id"], invalid, stored, originals, normalized), to_json(row), identifiers

    def _identify(self, change: Change, stored: Stored, originals: Values, normalized: Values) -> Identifiers:
        """Return a contact's new identifiers. Those of unstored values stay while a field of their type does."""
        country = self._get_own_country(originals, normalized) or self._options.default_country
        new = self._reader.read(change.external_id, originals, normalized, country, change.unstored)
        if stored.identifiers is None:
            return new
        for name, keys in (("email_hashes", self._emails), ("phone_hashes", self._phones)):
            kept = (key for index, key in keys.items() if _is_same_value(index, stored, originals, normalized))
            if any(key not in change.complete for key in kept):
                old = self._reader.read(change.external_id, stored.originals, stored.normalized, country)
                unstored = set(getattr(stored.identifiers, name)) - set(getattr(old, name))
                getattr(new, name)[:] = sorted({*getattr(new, name), *unstored})
        return new

    def _parse(self, values: Mapping[str, str], stored: Stored) -> tuple[Values, Values]:
        """Merge `values` into a contact's stored values, and return the original and normalized results."""
        if unknown := values.keys() - self._fields.keys():
            raise ContactDataError(f"Unknown fields: {', '.join(sorted(unknown))}.")
        originals = stored.originals.copy()
        normalized = stored.normalized.copy()
        old_country = self._get_own_country(originals, normalized)
        for key, text in values.items():
            index, parse = self._fields[key]
            if not text or text.isspace():
                originals[index] = normalized[index] = None
                continue
            originals[index] = text
            if index not in self._phones:
                normalized[index] = None if text in SPREADSHEET_ERRORS else parse(text)
                if normalized[index] == "":  # an empty list of tags
                    originals[index] = normalized[index] = None
        country = self._get_own_country(originals, normalized)
        has_new_country = country not in {None, old_country}  # without a country, a number stays as it was read
        for index, key in self._phones.items():
            if (phone := originals[index]) and (key in values or has_new_country):
                normalized[index] = normalize_phone(
                    phone, self._options.default_country if country is None else country
                )
        return originals, normalized

    def _get_own_country(self, originals: Values, normalized: Values) -> str | None:
        """Return the country code that is stored with a contact.

        Return None if the contact has no country. Return an empty string if the stored country is invalid.
        """
        if self._country is None or originals[self._country] is None:
            return None
        return normalized[self._country] or ""

    def _pad(self, values: Sequence[str | None]) -> Values:
        return [*values, *[None] * (self._width - len(values))]

    def _execute(self, statement: str, **parameters: object) -> list[Row]:
        return execute(statement, {"tenant_id": self._tenant_id, **parameters}, prepare=False)


def _is_same_value(index: int, stored: Stored, originals: Values, normalized: Values) -> bool:
    pairs = (originals, stored.originals), (normalized, stored.normalized)
    return any(new[index] and new[index] == old[index] for new, old in pairs)


def _make_parser(field_type: str, options: ParseOptions) -> Parser:
    """Return the parser for a field type. For types with repetitive values, the parser caches its results."""
    parser = get_parser(field_type, options)
    return lru_cache(MAX_CACHED_VALUES)(parser) if field_type in _REPETITIVE_TYPES else parser


def is_valid_id(text: str) -> bool:
    return (
        0 < len(text) <= MAX_ID_LENGTH
        and text.isprintable()
        and text == text.strip()
        and text not in SPREADSHEET_ERRORS
    )


def _join_json(rows: list[bytes]) -> str:
    return f"[{b','.join(rows).decode()}]"


def _bytea(value: bytes) -> str:
    return "\\x" + value.hex()


@contextmanager
def changing_contacts(tenant_id: UUID) -> Iterator[Linker]:
    """Run the `with` block in one transaction, and lock the tenant's contacts against other writers.

    An export that is built at the same time sees either all of the changes made in the block or none, together
    with their effects on privacy requests.
    """
    with transaction.atomic():
        lock_store(tenant_id)
        linker = Linker(tenant_id)
        yield linker
        linker.finish()
        store = ContactStore.objects.filter(tenant_id=tenant_id)
        store.update(revision=F("revision") + 1, hashed_revision=F("hashed_revision") + 1)


def save_contacts(
    tenant_id: UUID, contacts: Mapping[str, Mapping[str, str]], options: ParseOptions = DEFAULT_OPTIONS
) -> list[Saved]:
    """Add or update contacts, given as `{external ID: {field key: text}}`."""
    changes = [Change(external_id, values, complete=values.keys()) for external_id, values in contacts.items()]
    results = []
    with changing_contacts(tenant_id) as linker:
        writer = ContactWriter(tenant_id, options, linker)
        for start in range(0, len(changes), BATCH_SIZE):
            results += writer.save(changes[start : start + BATCH_SIZE])
    return results


def delete_contacts(tenant_id: UUID, numbers: Collection[int]) -> int:
    with changing_contacts(tenant_id) as linker:
        return ContactWriter(tenant_id, DEFAULT_OPTIONS, linker).delete(numbers)
