"""Applies a table to a tenant's contacts, in one pass and in batches.

Each contact stores a hash of the row that it was imported from. A row with the same hash is neither parsed nor written,
so a daily import costs little more than reading the file. Memory use is a few batches, plus one byte per contact.
"""

import json
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from hashlib import blake2b
from operator import itemgetter
from typing import Any, Final
from uuid import UUID

from exports.contacts.fields import ContactDataError, get_fields
from exports.contacts.import_settings import ImportSettings
from exports.contacts.mapping import FALLBACK_TYPES
from exports.contacts.normalization import PARSER_VERSION, normalize_email
from exports.contacts.readers import ABSENT, UNREADABLE
from exports.contacts.store import BATCH_SIZE, Change, ContactWriter, Outcome, delete_contacts, is_valid_id
from exports.contacts.tables import Table
from exports.sql import execute
from exports.states import FieldType

COUNTS: Final = ("added", "changed", "unchanged", "deleted", "invalid", "skipped", "unreadable")
MAX_LISTED_PROBLEMS: Final = 100
"""The number of rows that a report lists of each kind. All rows are counted."""
MAX_BATCH_BYTES: Final = 4 * 1024 * 1024

_VALUE_SEPARATOR: Final = " ::: "  # Google Contacts puts several addresses or numbers in one cell
_PAGE_SIZE: Final = 1_024
_FIND: Final = """
SELECT external_id, id, row_hash, has_invalid FROM contacts
WHERE tenant_id = %(tenant_id)s AND external_id = ANY (ARRAY(SELECT json_array_elements_text(%(ids)s::json)))
"""
_LIST_NUMBERS: Final = """
SELECT json_agg(id ORDER BY id), max(external_id)
FROM (SELECT id, external_id FROM contacts WHERE tenant_id = %(tenant_id)s AND external_id > %(after)s
      ORDER BY external_id LIMIT 20000) AS page
"""

_Batch = dict[str, tuple[int, bytes, list[str]]]
"""The line, hash and cells of rows, by external ID."""


@dataclass(slots=True)
class Report:
    """The effect of an import (I13). `counts` has the keys in COUNTS. Problems name lines, never values."""

    counts: Counter[str] = field(default_factory=Counter)
    problems: list[dict[str, Any]] = field(default_factory=list)
    deleted_hash: blake2b = field(default_factory=lambda: blake2b(digest_size=16))

    def add_problem(self, kind: str, line: int, message: str) -> None:
        """Count a problem row, and list it unless enough of its kind are listed."""
        self.counts[kind] += 1
        if self.counts[kind] <= MAX_LISTED_PROBLEMS:
            self.problems.append({"line": line, "message": message})

    def skip(self, line: int, reason: str) -> None:
        """Record a row that is not imported because it is not a new piece of contact data."""
        self.add_problem("skipped", line, f"Skipped: {reason}.")

    def reject(self, line: int, reason: str) -> None:
        """Record an unreadable row, which may be a contact that a full import would delete."""
        self.counts["skipped"] += 1
        self.add_problem("unreadable", line, f"Unreadable: {reason}.")

    def get_digest(self, settings: ImportSettings) -> str:
        """Return a digest of the settings, the counts and the identity of the deleted contacts."""
        digest = self.deleted_hash.copy()
        digest.update(json.dumps([settings.as_json(), [self.counts[name] for name in COUNTS]], sort_keys=True).encode())
        return digest.hexdigest()


class Pipeline:
    """Writes one table to the store. Use it inside `changing_contacts`, and roll back for a preview.

    Args:
        settings: Resolved settings, whose fields all exist.
        is_full: Whether contacts that are missing from the table are deleted.
        checkpoint: Called after each batch with the rows and the percentage read. It raises to abort the import.
    """

    def __init__(
        self,
        tenant_id: UUID,
        table: Table,
        settings: ImportSettings,
        *,
        is_full: bool,
        checkpoint: Callable[[int, int], None],
    ) -> None:
        self._tenant_id = tenant_id
        self._table = table
        self._is_full = is_full
        self._checkpoint = checkpoint
        self._report = Report()
        self._rows_read = 0
        self._seen: defaultdict[int, bytearray] = defaultdict(lambda: bytearray(_PAGE_SIZE))
        self._writer = ContactWriter(tenant_id, settings.parse_options)

        fields = get_fields(tenant_id)
        keys = {index: key for index, name in enumerate(table.header) if (key := settings.columns.get(name))}
        self._columns = [(index, key, fields[key].type in FALLBACK_TYPES) for index, key in keys.items()]
        self._id_index = table.header.index(str(settings.id_column))
        self._id_is_email = self._id_index in keys and fields[keys[self._id_index]].type == FieldType.EMAIL
        self._get_mapped_cells: Callable[[list[str]], Sequence[str]] = itemgetter(self._id_index, *keys)
        # Everything that affects parsing is part of each row's hash.
        targets = [(key, fields[key].position, fields[key].type) for key in keys.values()]
        clears_absent = is_full and settings.is_json_lines
        configuration = repr((PARSER_VERSION, settings.parse_options, targets, clears_absent))
        self._row_hash = blake2b(salt=blake2b(configuration.encode(), digest_size=16).digest(), digest_size=16)

    def run(self) -> Report:
        """Import all rows.

        Raises:
            ContactDataError: The file is malformed, or two different rows have the same ID.
        """
        for line in self._table.lines_above:
            self._report.skip(line, "above the header")
        # Changed rows are collected across batches: each write statement has a fixed cost, and usually few rows change.
        pending: _Batch = {}
        pending_size = 0
        for batch in self._read_batches():
            repeats_id = not pending.keys().isdisjoint(batch.keys())  # duplicates are detected among saved rows
            if repeats_id or len(pending) >= BATCH_SIZE or pending_size > MAX_BATCH_BYTES:
                self._save(pending)
                pending, pending_size = {}, 0
            self._rows_read += len(batch)
            self._remove_unchanged(batch)
            pending |= batch
            pending_size += sum(len("".join(cells)) for _, _, cells in batch.values())
            self._checkpoint(self._rows_read, self._table.get_percent())
        self._save(pending)
        if self._is_full:
            self._delete_missing()
        self._report.problems.sort(key=itemgetter("line"))
        return self._report

    def _read_batches(self) -> Iterator[_Batch]:
        batch: _Batch = {}
        size = 0
        rows = self._table.read_body(self._id_index, lambda line: self._report.skip(line, "below the last contact"))
        for count, (line, cells) in enumerate(rows, start=1):
            if external_id := self._read_id(line, cells):
                data = "\0".join(self._get_mapped_cells(cells)).encode(errors="surrogatepass")
                row_hash = self._row_hash.copy()
                row_hash.update(data)
                if external_id in batch:
                    self._skip_duplicate(line, is_identical=batch[external_id][1] == row_hash.digest())
                else:
                    batch[external_id] = line, row_hash.digest(), cells
                    size += len(data)
            if count % BATCH_SIZE == 0 or size > MAX_BATCH_BYTES:
                yield batch
                batch, size = {}, 0
        yield batch

    def _read_id(self, line: int, cells: list[str]) -> str | None:
        """Return a row's external ID, or report why it has none."""
        width = len(self._table.header)
        if len(cells) == width:
            text = cells[self._id_index]
            external_id = normalize_email(text.partition(_VALUE_SEPARATOR)[0]) if self._id_is_email else text.strip()
            if external_id and is_valid_id(external_id):
                return external_id
        if not "".join(cells).strip():
            self._report.skip(line, "the row is empty")
        elif len(cells) != width:
            self._report.reject(line, f"expected {width} cells, found {len(cells)}")
        else:
            self._report.reject(line, "the ID is missing or malformed")
        return None

    def _skip_duplicate(self, line: int, *, is_identical: bool) -> None:
        if not is_identical:
            raise ContactDataError(f"Line {line} repeats the ID of an earlier row with different values.")
        self._report.skip(line, "duplicate of an earlier row")

    def _remove_unchanged(self, batch: _Batch) -> None:
        """Mark the batch's known contacts as seen, and remove the rows that need no parsing from the batch."""
        counts = self._report.counts
        # A report lists invalid values by line even if they did not change, which takes parsing those rows again.
        lists_invalid = counts["invalid"] < MAX_LISTED_PROBLEMS
        unchanged = invalid = 0
        for external_id, number, stored_hash, has_invalid in self._query(_FIND, ids=json.dumps(list(batch))):
            line, row_hash, _ = batch[external_id]
            if not self._mark_seen(number):
                self._skip_duplicate(line, is_identical=row_hash == stored_hash)
                del batch[external_id]
            elif row_hash == stored_hash and not (has_invalid and lists_invalid):
                unchanged += 1
                invalid += has_invalid
                del batch[external_id]
        counts.update(unchanged=unchanged, invalid=invalid)

    def _mark_seen(self, number: int) -> bool:
        """Record that the table contains a contact. Return False if that was already recorded."""
        page = self._seen[number // _PAGE_SIZE]
        if page[number % _PAGE_SIZE]:
            return False
        page[number % _PAGE_SIZE] = True
        return True

    def _save(self, batch: _Batch) -> None:
        changes = {}
        for external_id, (line, row_hash, cells) in batch.items():
            if problem := _find_encoding_problem("".join(self._get_mapped_cells(cells))):
                self._report.reject(line, problem)
            else:
                changes[line] = Change(external_id, self._read_values(line, cells), row_hash)
        if not changes:
            return
        for line, saved in zip(changes, self._writer.save(list(changes.values())), strict=True):
            if saved.outcome is Outcome.ERASED or saved.number is None:
                self._report.skip(line, "this person was erased")
                continue
            self._mark_seen(saved.number)
            self._report.counts[saved.outcome] += 1
            if saved.invalid:
                self._report.add_problem("invalid", line, f"Invalid value in: {', '.join(saved.invalid)}.")

    def _read_values(self, line: int, cells: list[str]) -> dict[str, str]:
        values: dict[str, str] = {}
        for index, key, has_fallbacks in self._columns:
            text = cells[index]
            if text == ABSENT:
                if self._is_full:
                    values.setdefault(key, "")
            elif has_fallbacks:
                first, _, more = text.strip().partition(_VALUE_SEPARATOR)
                values[key] = values.get(key) or first
                if more or first not in {"", values[key]}:
                    self._report.add_problem("several", line, f"Several values for {key}. The first was imported.")
            else:
                values[key] = text
        return values

    def _delete_missing(self) -> None:
        after = ""
        while True:
            ((numbers, after),) = self._query(_LIST_NUMBERS, after=after)
            if numbers is None:
                return
            missing = [number for number in numbers if not self._seen[number // _PAGE_SIZE][number % _PAGE_SIZE]]
            for start in range(0, len(missing), BATCH_SIZE):
                self._report.counts["deleted"] += delete_contacts(self._tenant_id, missing[start : start + BATCH_SIZE])
            self._report.deleted_hash.update(repr(missing).encode())
            self._checkpoint(self._rows_read, 100)

    def _query(self, statement: str, **parameters: object) -> list[tuple[Any, ...]]:
        return execute(statement, {"tenant_id": self._tenant_id, **parameters}, prepare=False)


def _find_encoding_problem(text: str) -> str | None:
    try:
        text.encode()
    except UnicodeEncodeError:
        return "the row is not in the file's encoding"
    return "a value is not plain text" if UNREADABLE in text else None
