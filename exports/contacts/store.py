"""Saves contacts to the database.

Contacts are added and updated through `ContactWriter`, so values from all sources are parsed the same way.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Final, NamedTuple
from uuid import UUID

from django.db import transaction
from django.db.models import F
from pydantic_core import to_json

from exports.contacts.changes import Change, ChangeReader, Keys, Outcome, Saved, Stored
from exports.contacts.fields import get_fields
from exports.contacts.list_matches import find_postal_lists, match_contacts
from exports.contacts.locks import lock_store
from exports.contacts.matching.identifiers import Identifiers, get_hasher
from exports.contacts.matching.links import Linker
from exports.contacts.normalization import DEFAULT_OPTIONS, ParseOptions
from exports.contacts.parsing import Values
from exports.contacts.values import SPREADSHEET_ERRORS
from exports.models import ContactStore
from exports.sql import Row, execute

BATCH_SIZE: Final = 1_000
"""The number of contacts per SQL statement.

Batching saves round trips. A larger batch takes more memory, and is no faster.
"""
MAX_ID_LENGTH: Final = 255

_HASHES: Final = ", ".join(Identifiers._fields)
_HASH_TYPES: Final = ", ".join(
    f"{name} bigint[]" if name.endswith("_hashes") else f"{name} bigint" for name in Identifiers._fields
)
_SET_HASHES: Final = ", ".join(f"{name} = given.{name}" for name in Identifiers._fields if name != "id_hash")

# IS TRUE keeps the planner from reading all of the tenant's contacts, which it takes for none during a first import.
_SELECT: Final = f"""
SELECT originals, normalized, id, external_id IS NOT NULL, row_hash, keys_digest, {_HASHES}
FROM contacts WHERE id_hash = ANY (%(hashes)b::bigint[]) AND (tenant_id = %(tenant_id)s) IS TRUE
"""
_GIVEN: Final = f"""
json_to_recordset(%(rows)s::json) AS given (
    id bigint, originals text[], normalized text[], has_invalid boolean, row_hash bytea, is_changed boolean,
    external_id text, search_terms text[], keys_digest bigint, {_HASH_TYPES})
"""
_INSERT: Final = f"""
WITH given AS (SELECT * FROM {_GIVEN}),
inserted AS (
    INSERT INTO contacts (tenant_id, external_id, originals, normalized, has_invalid, row_hash, keys_digest, {_HASHES})
    SELECT %(tenant_id)s, external_id, originals, normalized, has_invalid, row_hash, keys_digest, {_HASHES} FROM given
    RETURNING id, external_id, id_hash, exports_lookup_hashes(contacts) AS hashes),
indexed AS (
    INSERT INTO contact_lookups (contact_id, hashes, search_terms)
    SELECT inserted.id, hashes, array_to_tsvector(search_terms) FROM given JOIN inserted USING (id_hash))
SELECT external_id, id FROM inserted
"""
_SET_VALUES: Final = """
originals = given.originals, normalized = given.normalized, has_invalid = given.has_invalid, row_hash = given.row_hash,
updated_at = CASE WHEN given.is_changed THEN clock_timestamp() ELSE contacts.updated_at END
"""
_UPDATE_VALUES: Final = f"UPDATE contacts SET {_SET_VALUES} FROM {_GIVEN} WHERE contacts.id = given.id"
# The lookup hashes come from the updated row, because a trigger adds its former email addresses.
_UPDATE_VALUES_AND_KEYS: Final = f"""
WITH updated AS (
    UPDATE contacts
    SET {_SET_VALUES}, {_SET_HASHES},
        keys_digest = given.keys_digest, external_id = given.external_id, deleted_at = NULL
    FROM {_GIVEN}
    WHERE contacts.id = given.id
    RETURNING contacts.id, exports_lookup_hashes(contacts), array_to_tsvector(given.search_terms))
INSERT INTO contact_lookups AS lookup (contact_id, hashes, search_terms)
SELECT * FROM updated
ON CONFLICT (contact_id) DO UPDATE SET hashes = excluded.hashes, search_terms = excluded.search_terms
WHERE (lookup.hashes, lookup.search_terms) IS DISTINCT FROM (excluded.hashes, excluded.search_terms)
"""
# Only live contacts are merged into households, so a tombstone keeps no hashes for that.
_DELETE: Final = f"""
WITH deleted AS (
    UPDATE contacts
    SET external_id = NULL, originals = '{{}}', normalized = '{{}}', has_invalid = false, keys_digest = NULL,
        row_hash = NULL, family_name_hash = NULL, mailbox_hash = NULL,
        updated_at = clock_timestamp(), deleted_at = clock_timestamp()
    WHERE tenant_id = %(tenant_id)s AND id = ANY (%(numbers)b::bigint[]) AND external_id IS NOT NULL
    RETURNING id, {_HASHES}),
unindexed AS (
    UPDATE contact_lookups SET search_terms = NULL WHERE contact_id = ANY (ARRAY(SELECT id FROM deleted)))
SELECT {_HASHES} FROM deleted
"""


class Prepared(NamedTuple):
    """A parsed batch that has not been written. The dictionaries are keyed by external ID."""

    results: dict[str, Saved]
    rows: dict[str, bytes]
    """The rows of `_GIVEN`, already as JSON, because PostgreSQL is idle while `write()` runs Python."""
    new_identifiers: dict[str, Identifiers]
    """Only for the contacts whose keys were computed."""


class ContactWriter:
    """Parses and writes a tenant's contacts. Use it inside `changing_contacts`.

    A batch passes through `load()`, `prepare()` and `write()`. `prepare()` does not use the database, so it can run
    in another thread while the previous batch is written.
    """

    def __init__(self, tenant_id: UUID, options: ParseOptions, linker: Linker) -> None:
        self._tenant_id = tenant_id
        self._linker = linker
        self._hasher = get_hasher(tenant_id)
        self._postal_lists = find_postal_lists(tenant_id)
        fields = get_fields(tenant_id)
        self._reader = ChangeReader(self._hasher, fields, options)
        self._no_values: Values = [None] * max(field.position for field in fields.values())

    def save(self, changes: Sequence[Change]) -> list[Saved]:
        stored = self.load([change.external_id for change in changes])
        return self.write(self.prepare(changes, stored))

    def load(self, external_ids: Sequence[str]) -> dict[str, Stored]:
        ids_by_hash = {self._hasher.hash_id(external_id): external_id for external_id in external_ids}
        found = {}
        for row in self._execute(_SELECT, hashes=list(ids_by_hash)):
            originals, normalized, number, is_live, row_hash, keys_digest, *hashes = row
            # A stored array lacks the fields that were added after it was written.
            originals += self._no_values[len(originals) :]
            normalized += self._no_values[len(normalized) :]
            identifiers = Identifiers._make(hashes)
            external_id = ids_by_hash[identifiers.id_hash]
            found[external_id] = Stored(originals, normalized, number, is_live, row_hash, keys_digest, identifiers)
        return found

    def prepare(self, changes: Sequence[Change], stored: Mapping[str, Stored]) -> Prepared:
        """Parse changes, each of which must have a different external ID.

        Raises:
            ContactDataError: A change contains an unknown field.
        """
        absent = Stored(self._no_values, self._no_values)
        # One step at a time for the whole batch is faster than all steps for one contact at a time.
        results = [self._reader.read_values(change, stored.get(change.external_id, absent)) for change in changes]
        all_keys = self._reader.read_keys(changes, results)

        batch = Prepared({}, {}, {})
        for change, saved in zip(changes, results, strict=True):
            keys = all_keys.get(change.external_id)
            batch.results[change.external_id] = saved
            batch.rows[change.external_id] = _make_row(change, saved, keys)
            if keys:
                batch.new_identifiers[change.external_id] = keys.identifiers
        return batch

    def write(self, batch: Prepared) -> list[Saved]:
        """Save a batch, except erased people, and return the results in the order of its changes."""
        erased = self._screen(batch)
        value_updates, key_updates, inserts = [], [], []
        for external_id, saved in batch.results.items():
            identifiers = batch.new_identifiers.get(external_id)
            if identifiers is None:
                value_updates.append(batch.rows[external_id])
            elif identifiers.id_hash in erased:
                saved.outcome = Outcome.ERASED
                saved.number = None
            elif saved.number:
                key_updates.append(batch.rows[external_id])
            else:
                inserts.append(batch.rows[external_id])

        self._write_rows(_UPDATE_VALUES, value_updates)
        self._write_rows(_UPDATE_VALUES_AND_KEYS, key_updates)
        for external_id, number in self._write_rows(_INSERT, inserts):
            batch.results[external_id].number = number

        with_new_keys = [batch.results[external_id] for external_id in batch.new_identifiers]
        self._match_lists([saved.number for saved in with_new_keys if saved.number])
        return list(batch.results.values())

    def delete(self, numbers: Collection[int]) -> int:
        """Clear contacts' data, and return how many were live. A tombstone with their identifiers' hashes remains."""
        deleted = [Identifiers(*row) for row in self._execute(_DELETE, numbers=list(numbers))]
        self._linker.note_deletions(deleted)
        self._match_lists(numbers)
        return len(deleted)

    def _screen(self, batch: Prepared) -> set[int]:
        """Tell the linker about a batch's new identifiers, and return the ID hashes of the erased people in it."""
        changes = []
        for external_id, after in batch.new_identifiers.items():
            stored = batch.results[external_id].before
            before = stored.identifiers if stored.is_live else None
            changes.append((before, after))
        return self._linker.screen(changes)

    def _match_lists(self, numbers: Collection[int]) -> None:
        if numbers:
            for postal_list in self._postal_lists:
                match_contacts(postal_list, numbers)

    def _write_rows(self, statement: str, rows: list[bytes]) -> list[Row]:
        if not rows:
            return []
        items = b",".join(rows).decode()
        return self._execute(statement, rows=f"[{items}]")

    def _execute(self, statement: str, **parameters: object) -> list[Row]:
        return execute(statement, {"tenant_id": self._tenant_id, **parameters}, prepare=False)


def _make_row(change: Change, saved: Saved, keys: Keys | None) -> bytes:
    """Return a row of `_GIVEN` as JSON. The columns that it omits are NULL."""
    row: dict[str, object] = {
        "id": saved.number,
        "originals": saved.originals,
        "normalized": saved.normalized,
        "has_invalid": bool(saved.invalid),
        "is_changed": saved.outcome is not Outcome.UNCHANGED,
    }
    if change.row_hash:
        row["row_hash"] = "\\x" + change.row_hash.hex()
    if keys:
        row["external_id"] = change.external_id
        row["search_terms"] = keys.search_terms
        row["keys_digest"] = keys.digest
        row.update(zip(Identifiers._fields, keys.identifiers, strict=True))
    return to_json(row)


def is_valid_id(text: str) -> bool:
    return (
        0 < len(text) <= MAX_ID_LENGTH
        and text.isprintable()
        and text == text.strip()
        and text not in SPREADSHEET_ERRORS
    )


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
