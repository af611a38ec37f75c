"""Saves contacts to the database.

Contacts are added and updated through `ContactWriter`, so values from all sources are parsed the same way.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Final, NamedTuple
from uuid import UUID

from django.db import transaction
from django.db.models import F

from exports.contacts.batches import compose_rows, format_numbers, pack_rows
from exports.contacts.changes import Change, ChangeReader, Keys, Outcome, Saved, Stored
from exports.contacts.fields import get_fields
from exports.contacts.list_matches import find_lists_with_matches, match_contacts, select_candidates
from exports.contacts.locks import lock_store
from exports.contacts.matching.identifiers import Identifiers, get_hasher
from exports.contacts.matching.linker import Linker
from exports.contacts.normalization import DEFAULT_OPTIONS, ParseOptions
from exports.contacts.parsing import ValueChange, Values
from exports.contacts.values import SPREADSHEET_ERRORS
from exports.models import ContactField, ContactStore
from exports.sql import Row, execute

BATCH_SIZE: Final = 1_000
"""The number of contacts per SQL statement.

Batching saves round trips. A larger batch takes more memory, and is no faster.
"""
MAX_CHANGED_VALUES: Final = 16
"""The most values in a `ValueUpdate`. PostgreSQL copies a contact's arrays for each one that it assigns."""
MAX_ID_LENGTH: Final = 255

_HASHES: Final = ", ".join(Identifiers._fields)
_HASH_TYPES: Final = {name: "bigint[]" if name.endswith("_hashes") else "bigint" for name in Identifiers._fields}
_SET_HASHES: Final = ", ".join(f"{name} = given.{name}" for name in Identifiers._fields if name != "id_hash")

# IS TRUE keeps the planner from reading all of the tenant's contacts, which it takes for none during a first import.
_SELECT: Final = f"""
SELECT originals, normalized, id, external_id IS NOT NULL, row_hash, keys_digest, {_HASHES}
FROM contacts WHERE id_hash = ANY (%(hashes)s::bigint[]) AND (tenant_id = %(tenant_id)s) IS TRUE
"""
_IDS: Final = {"external_id": "text"}
# OFFSET 0 makes the planner look up each ID on its own. The slice decompresses a long array once for all its values.
_SELECT_TEXTS: Final = f"""
SELECT external_id, id, row_hash, {{texts}}
FROM ({compose_rows(_IDS)}) given,
LATERAL (SELECT id, row_hash, has_invalid, originals[:] FROM contacts
         WHERE tenant_id = %(tenant_id)s AND external_id = given.external_id OFFSET 0) contact
WHERE row_hash IS NOT NULL AND NOT has_invalid
"""
_VALUES: Final = {
    "id": "bigint",
    "originals": "text[]",
    "normalized": "text[]",
    "has_invalid": "boolean",
    "row_hash": "bytea",
    "is_changed": "boolean",
}
_VALUES_AND_POSITIONS: Final = {**_VALUES, "positions": "bigint[]"}
_VALUES_AND_KEYS: Final = {
    **_VALUES,
    "external_id": "text",
    "search_terms": "text[]",
    "keys_digest": "bigint",
    **_HASH_TYPES,
}
_INSERT: Final = f"""
WITH given AS ({compose_rows(_VALUES_AND_KEYS)}),
inserted AS (
    INSERT INTO contacts (tenant_id, external_id, originals, normalized, has_invalid, row_hash, keys_digest, {_HASHES})
    SELECT %(tenant_id)s, external_id, originals, normalized, has_invalid, row_hash, keys_digest, {_HASHES} FROM given
    RETURNING id, external_id, id_hash, exports_lookup_hashes(contacts) AS hashes),
indexed AS (
    INSERT INTO contact_lookups (contact_id, hashes, search_terms)
    SELECT inserted.id, hashes, array_to_tsvector(search_terms) FROM given JOIN inserted USING (id_hash))
SELECT external_id, id FROM inserted
"""
_SET_METADATA: Final = """
has_invalid = given.has_invalid, row_hash = given.row_hash,
updated_at = CASE WHEN given.is_changed THEN clock_timestamp() ELSE contacts.updated_at END
"""
_SET_ALL_VALUES: Final = "originals = given.originals, normalized = given.normalized"
_SET_NTH_VALUE: Final = """
originals[given.positions[{nth}]] = given.originals[{nth}],
normalized[given.positions[{nth}]] = given.normalized[{nth}]
"""
# Assigning to [n] of an empty array would make n its lower bound.
_KEEP_LOWER_BOUND: Final = "originals[1] = contacts.originals[1], normalized[1] = contacts.normalized[1]"
# With a plain equality, the planner may choose a join that reads all contacts for each batch.
_IS_GIVEN: Final = "contacts.id = ANY (ARRAY[given.id])"
_UPDATE_VALUES: Final = f"UPDATE contacts SET {{values}}, {_SET_METADATA} FROM ({{rows}}) given WHERE {_IS_GIVEN}"
# The lookup hashes come from the updated row, because a trigger adds its former details.
_UPDATE_VALUES_AND_KEYS: Final = f"""
WITH updated AS (
    UPDATE contacts
    SET {_SET_ALL_VALUES}, {_SET_METADATA}, {_SET_HASHES},
        keys_digest = given.keys_digest, external_id = given.external_id, deleted_at = NULL
    FROM ({compose_rows(_VALUES_AND_KEYS)}) given
    WHERE {_IS_GIVEN}
    RETURNING contacts.id, exports_lookup_hashes(contacts), array_to_tsvector(given.search_terms))
INSERT INTO contact_lookups AS lookup (contact_id, hashes, search_terms)
SELECT * FROM updated
ON CONFLICT (contact_id) DO UPDATE SET hashes = excluded.hashes, search_terms = excluded.search_terms
WHERE (lookup.hashes, lookup.search_terms) IS DISTINCT FROM (excluded.hashes, excluded.search_terms)
"""
_DELETE: Final = f"""
WITH deleted AS (
    UPDATE contacts
    SET external_id = NULL, originals = '{{}}', normalized = '{{}}', has_invalid = false, keys_digest = NULL,
        row_hash = NULL, updated_at = clock_timestamp(), deleted_at = clock_timestamp()
    WHERE tenant_id = %(tenant_id)s AND id = ANY (%(numbers)b::bigint[]) AND external_id IS NOT NULL
    RETURNING id, {_HASHES}),
unindexed AS (
    UPDATE contact_lookups SET search_terms = NULL WHERE contact_id = ANY (ARRAY(SELECT id FROM deleted)))
SELECT {_HASHES} FROM deleted
"""


class StoredTexts(NamedTuple):
    """Some original values of a live contact. An empty one is "", as in a file."""

    number: int
    row_hash: bytes
    originals: Sequence[str]


class ValueUpdate(NamedTuple):
    """New values, by index, for a contact from `load_texts()`. They must be valid, and must not affect its keys."""

    number: int
    changed: Mapping[int, ValueChange]
    row_hash: bytes


class _Write(NamedTuple):
    statement: str
    parameters: dict[str, str]


class Prepared(NamedTuple):
    """A parsed batch that has not been written. The dictionaries are keyed by external ID."""

    changes: Sequence[Change]
    results: dict[str, Saved]
    new_keys: dict[str, Keys]
    """Only for the contacts whose keys were computed."""
    writes: list[_Write]
    """Planned in advance, because PostgreSQL is idle while `write()` runs Python."""


class ContactWriter:
    """Parses and writes a tenant's contacts. Use it inside `changing_contacts`.

    A batch passes through `load()`, `prepare()` and `write()`. `prepare()` does not use the database, so it can run
    in another thread while the previous batch is written. Whoever has just changed a field passes `former_fields`.
    """

    def __init__(
        self,
        tenant_id: UUID,
        options: ParseOptions,
        linker: Linker,
        former_fields: Mapping[str, ContactField] | None = None,
    ) -> None:
        self._tenant_id = tenant_id
        self._linker = linker
        self._hasher = get_hasher(tenant_id)
        self._lists = find_lists_with_matches(tenant_id)
        fields = get_fields(tenant_id)
        self._reader = ChangeReader(self._hasher, fields, former_fields or fields, options)
        self._no_values: Values = [None] * max(field.position for field in fields.values())

    def save(self, changes: Sequence[Change]) -> list[Saved]:
        stored = self.load([change.external_id for change in changes])
        return self.write(self.prepare(changes, stored))

    def load(self, external_ids: Sequence[str]) -> dict[str, Stored]:
        ids_by_hash = {self._hasher.hash_id(external_id): external_id for external_id in external_ids}
        found = {}
        for row in self._execute(_SELECT, hashes=format_numbers(list(ids_by_hash))):
            originals, normalized, number, is_live, row_hash, keys_digest, *hashes = row
            # A stored array lacks the fields that were added after it was written.
            originals += self._no_values[len(originals) :]
            normalized += self._no_values[len(normalized) :]
            identifiers = Identifiers._make(hashes)
            external_id = ids_by_hash[identifiers.id_hash]
            found[external_id] = Stored(originals, normalized, number, is_live, row_hash, keys_digest, identifiers)
        return found

    def load_texts(self, external_ids: Sequence[str], indexes: Sequence[int]) -> dict[str, StoredTexts]:
        """Return the values at `indexes` of the contacts that have a row hash and no invalid value.

        The result is keyed by ID. Neither argument may be empty.
        """
        texts = ", ".join(f"coalesce(originals[{index + 1}], '')" for index in indexes)
        given = pack_rows(_IDS, [(external_id,) for external_id in external_ids])
        rows = self._execute(_SELECT_TEXTS.format(texts=texts), **given)
        return {row[0]: StoredTexts(row[1], row[2], row[3:]) for row in rows}

    def update_values(self, updates: Sequence[ValueUpdate]) -> None:
        """Write only the changed values of contacts, in place of `prepare()` and `write()`."""
        rows_by_count = defaultdict(list)
        for number, changed, row_hash in updates:
            originals, normalized, positions = [], [], []
            for index, (_old, new) in changed.items():
                originals.append(new.original)
                normalized.append(new.normalized)
                positions.append(index + 1)
            # The row is in the order of `_VALUES_AND_POSITIONS`.
            rows_by_count[len(changed)].append((number, originals, normalized, False, row_hash, True, positions))

        # Each value needs its own assignment, so contacts with equally many share a statement.
        for count, rows in rows_by_count.items():
            assignments = [_KEEP_LOWER_BOUND, *(_SET_NTH_VALUE.format(nth=nth) for nth in range(1, count + 1))]
            statement = _UPDATE_VALUES.format(values=", ".join(assignments), rows=compose_rows(_VALUES_AND_POSITIONS))
            self._execute(statement, **pack_rows(_VALUES_AND_POSITIONS, rows))

    def prepare(self, changes: Sequence[Change], stored: Mapping[str, Stored]) -> Prepared:
        """Parse changes, each of which must have a different external ID.

        Raises:
            ContactDataError: A change contains an unknown field.
        """
        absent = Stored(self._no_values, self._no_values)
        results = {}
        for change in changes:
            before = stored.get(change.external_id, absent)
            results[change.external_id] = self._reader.read_values(change, before)
        new_keys = self._reader.read_keys(changes, list(results.values()))
        return Prepared(changes, results, new_keys, _plan_writes(changes, results, new_keys))

    def write(self, batch: Prepared) -> list[Saved]:
        """Save a batch, except erased people, and return the results in the order of its changes."""
        writes = batch.writes
        if erased := self._screen(batch):
            for external_id, keys in batch.new_keys.items():
                if keys.identifiers.id_hash in erased:
                    batch.results[external_id].outcome = Outcome.ERASED
                    batch.results[external_id].number = None
            writes = _plan_writes(batch.changes, batch.results, batch.new_keys)

        for statement, parameters in writes:
            inserted = self._execute(statement, **parameters)
            for external_id, number in inserted:
                batch.results[external_id].number = number

        changed, added = [], {}
        for external_id, keys in batch.new_keys.items():
            saved = batch.results[external_id]
            if saved.number and saved.before.is_live:
                changed.append(saved.number)
            elif saved.number:
                added[saved.number] = keys.identifiers
        self._match_lists(changed, added)
        return list(batch.results.values())

    def delete(self, numbers: Collection[int]) -> int:
        """Clear contacts' data, and return how many were live. A tombstone with their identifiers' hashes remains."""
        deleted = [Identifiers(*row) for row in self._execute(_DELETE, numbers=list(numbers))]
        self._linker.note_deletions(deleted)
        self._match_lists(numbers, added={})
        return len(deleted)

    def _screen(self, batch: Prepared) -> set[int]:
        """Tell the linker about a batch's new identifiers, and return the ID hashes of the erased people in it."""
        changes = []
        for external_id, keys in batch.new_keys.items():
            stored = batch.results[external_id].before
            before = stored.identifiers if stored.is_live else None
            changes.append((before, keys.identifiers))
        return self._linker.screen(changes)

    def _match_lists(self, changed: Collection[int], added: Mapping[int, Identifiers]) -> None:
        for target in self._lists:
            if numbers := [*changed, *select_candidates(target, added)]:
                match_contacts(target, numbers)

    def _execute(self, statement: str, **parameters: object) -> list[Row]:
        return execute(statement, {"tenant_id": self._tenant_id, **parameters}, prepare=False)


def _plan_writes(changes: Sequence[Change], results: Mapping[str, Saved], new_keys: Mapping[str, Keys]) -> list[_Write]:
    """Return the statements that save a batch, with their parameters."""
    value_updates, key_updates, inserts = [], [], []
    for change in changes:
        saved = results[change.external_id]
        if saved.outcome is Outcome.ERASED:
            continue
        # The rows are in the order of `_VALUES` and `_VALUES_AND_KEYS`.
        is_changed = saved.outcome is not Outcome.UNCHANGED
        values = (saved.number, saved.originals, saved.normalized, bool(saved.invalid), change.row_hash, is_changed)
        keys = new_keys.get(change.external_id)
        if keys is None:
            value_updates.append(values)
            continue
        row = (*values, change.external_id, keys.search_terms, keys.digest, *keys.identifiers)
        if saved.number:
            key_updates.append(row)
        else:
            inserts.append(row)

    writes = []
    if value_updates:
        statement = _UPDATE_VALUES.format(values=_SET_ALL_VALUES, rows=compose_rows(_VALUES))
        writes.append(_Write(statement, pack_rows(_VALUES, value_updates)))
    if key_updates:
        writes.append(_Write(_UPDATE_VALUES_AND_KEYS, pack_rows(_VALUES_AND_KEYS, key_updates)))
    if inserts:
        writes.append(_Write(_INSERT, pack_rows(_VALUES_AND_KEYS, inserts)))
    return writes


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
    """Add or update contacts, given as `{external ID: {field key: text}}`.

    A value has no room for second email addresses or phone numbers, so repeating it keeps those of an import.
    """
    changes = [Change(external_id, values) for external_id, values in contacts.items()]
    results = []
    with changing_contacts(tenant_id) as linker:
        writer = ContactWriter(tenant_id, options, linker)
        for start in range(0, len(changes), BATCH_SIZE):
            results += writer.save(changes[start : start + BATCH_SIZE])
    return results


def delete_contacts(tenant_id: UUID, numbers: Collection[int]) -> int:
    with changing_contacts(tenant_id) as linker:
        return ContactWriter(tenant_id, DEFAULT_OPTIONS, linker).delete(numbers)
