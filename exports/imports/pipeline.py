"""Imports the rows of a table into a tenant's contacts, in two steps.

Each contact stores a hash of the row that it was imported from. The first step finds the rows with unknown hashes, and
writes them to a temporary file. The second step parses and saves those rows. A daily import therefore takes little
longer than reading the file, and contacts are locked only briefly.
"""

import pickle
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from itertools import chain, compress, islice
from operator import itemgetter
from typing import IO, Final, NamedTuple
from uuid import UUID

from django.db.models import Max
from pyroaring import BitMap64

from exports.choices import FieldType
from exports.contacts.fields import ContactDataError, MappingError, get_fields
from exports.contacts.matching.identifiers import get_hasher
from exports.contacts.normalization import PARSER_VERSION, normalize_email, normalize_id
from exports.contacts.spreadsheets import ROUNDED_ID, IdSpellings, is_rounded, may_be_wrapped, unwrap, unwrap_cells
from exports.contacts.store import (
    BATCH_SIZE,
    Change,
    ContactWriter,
    Outcome,
    Prepared,
    Saved,
    Stored,
    is_valid_id,
)
from exports.contacts.values import describe_unreadable, is_readable, read_array
from exports.imports.checks import Checks
from exports.imports.lease import Progress
from exports.imports.mapping import FALLBACK_TYPES
from exports.imports.reading.phone_columns import find_code_columns, find_split_phones, join_split_phones
from exports.imports.reading.readers import ABSENT, SEPARATOR, Batch
from exports.imports.reading.tables import Table
from exports.imports.report import MAX_PROBLEM_ROWS, ColumnReport, Report
from exports.imports.row_hashes import HASH_BYTES, RowHashes, hash_rows
from exports.models import Contact
from exports.sql import execute

MAX_BATCH_BYTES: Final = 4 * 1024 * 1024

_FEW_BATCHES: Final = 5
"""A merge of fewer batches loads only the hashes of the contacts that it names."""
_SCAN_PERCENT: Final = 50
"""The part of the progress bar that is allotted to the first step."""
_VALUE_SEPARATOR: Final = " ::: "  # Google Contacts puts several addresses or numbers in one cell
_FIND_INVALID: Final = """
SELECT id, position, originals[position] FROM contacts, unnest(%(positions)s::int[]) position
WHERE id = ANY (%(numbers)s::bigint[]) AND originals[position] IS NOT NULL AND coalesce(normalized[position], '') = ''
"""

_Row = tuple[int, int, str]
"""A row whose hash is unknown, as (line number, hash, record)."""


class _Parsing(NamedTuple):
    """A batch that is being parsed, and is therefore not in the database yet. The dictionaries are keyed by ID."""

    lines: dict[str, int]
    changes: dict[str, Change]
    result: Future[Prepared]
    percent: int


class Pipeline:
    """Imports one `Table`. Call `scan()` under the lock from `lock_fields()`, then `apply()` in `changing_contacts()`.

    Another process can change a contact between the two steps. The import preserves the change, unless `scan()` has
    already marked the contact to be updated or deleted.

    Args:
        report: Receives the results. Its settings must be complete, and their fields must exist.
        is_full: Whether to delete the contacts that the table lacks.
        checkpoint: Called after each batch. It may raise an exception to abort the import.
    """

    def __init__(self, tenant_id: UUID, table: Table, report: Report, *, is_full: bool, checkpoint: Progress) -> None:
        self._tenant_id = tenant_id
        self._table = table
        self._report = report
        self._is_full = is_full
        self._checkpoint = checkpoint
        self._rows_read = 0
        self._percent = 0
        self._total = 0  # the number of contacts that were live before the scan
        self._existing = BitMap64()  # those contacts, if the import is full
        self._stored_hashes: Sequence[int] = ()  # their hashes at that time
        self._repeats: list[int] = []  # the lines that have the ID of another row, with different values
        self._imported = BitMap64()  # the contacts that are saved or known to be unchanged
        self._unreadable = BitMap64()  # the contacts whose rows have a readable ID and an unreadable value

        settings = report.settings
        fields = get_fields(tenant_id)
        # Not in the file's order, on which the choice between two addresses must not depend.
        headers = settings.sort_columns(name for name in table.header if settings.columns.get(name))
        self._fields = [fields[settings.columns[name]] for name in headers]
        self._keys = [field.key for field in self._fields]
        self._indexes = {field.key: field.position - 1 for field in self._fields}
        self._tag_columns = [name for name in headers if fields[settings.columns[name]].type == FieldType.TAGS]
        self._alternatives = [
            (index, field.key, FieldType(field.type))
            for index, field in enumerate(self._fields)
            if field.type in FALLBACK_TYPES
        ]
        for name in filter(headers.__contains__, table.header):
            report.columns.setdefault(settings.columns[name], ColumnReport([])).headers.append(name)
        # A contact's country decides how its phone numbers are read, even if the table has no column for them.
        self._country_headers = [name for name in headers if fields[settings.columns[name]].type == FieldType.COUNTRY]
        self._unmapped_phones = {
            key: field.position - 1
            for key, field in fields.items()
            if self._country_headers and field.type == FieldType.PHONE and key not in self._indexes
        }
        id_column = str(settings.id_column)
        self._id_is_email = id_column in headers and fields[settings.columns[id_column]].type == FieldType.EMAIL
        id_index, *indexes = map(table.header.index, [id_column, *headers])
        self._get_cells: Callable[[list[str]], Sequence[str]] = (
            itemgetter(id_index, *indexes) if indexes else lambda cells: [cells[id_index]]
        )
        self._id_index = id_index
        phones = [name for name in headers if fields[settings.columns[name]].type == FieldType.PHONE]
        self._split_phones = find_split_phones(table, phones, find_code_columns(table, phones))
        codes = [index for each in self._split_phones for index in each.codes.values()]
        report.joined_columns.update(table.header[index] for index in codes)
        self._get_hashed_cells = itemgetter(id_index, *indexes, *codes) if codes else self._get_cells
        self._ignores_columns = len({id_index, *indexes, *codes}) < len(table.header)
        # Everything that affects parsing is part of each row's hash.
        targets = [(each.key, each.position, each.type, each.currency, each.role) for each in self._fields]
        clears_absent = is_full and settings.is_json_lines
        order = None if self._ignores_columns else (id_index, indexes, codes)
        configuration = (PARSER_VERSION, settings.parse_options, targets, order, clears_absent, self._id_is_email)
        self._seed = get_hasher(tenant_id).hash_id(repr(configuration)) % 2**64

    def scan(self, spool: IO[bytes]) -> None:
        """Read the table, and write its new and changed rows to `spool`, a private temporary file.

        Raises:
            ContactDataError: The file is malformed.
        """
        batches = self._table.read(self._report.settings, self._report, self._tag_columns)
        first = list(islice(batches, _FEW_BATCHES))
        needs_all = self._is_full or len(first) == _FEW_BATCHES
        stored = RowHashes(self._tenant_id, None if needs_all else self._list_ids(first), self.report_progress)
        # Changed rows are collected across batches: each write statement has a fixed cost, and usually few rows change.
        pending: list[_Row] = []
        pending_size = 0
        for batch in chain(first, batches):
            changed = self._find_changed(batch, stored)
            self._table.note_null_marker([record for _, _, record in changed])
            for row in changed:
                pending.append(row)
                pending_size += len(row[2])
                if len(pending) == BATCH_SIZE or pending_size > MAX_BATCH_BYTES:
                    pickle.dump(pending, spool)
                    pending = []
                    pending_size = 0
            self._rows_read += len(batch.lines)
            self._percent = self._table.get_percent() * _SCAN_PERCENT // 100
            self.report_progress()
        pickle.dump(pending, spool)
        self._total = stored.total
        self._existing = BitMap64(stored.numbers)
        self._stored_hashes = stored.hashes
        self._imported = stored.find_matched()

    def apply(self, spool: IO[bytes], writer: ContactWriter) -> None:
        """Save the rows that `scan()` wrote to `spool`, delete what a full import lacks, and run the checks.

        Raises:
            MappingError: Two different rows have the same ID.
        """
        checks = Checks(self._tenant_id, self._indexes | self._unmapped_phones)
        # A thread parses each batch while PostgreSQL writes the previous one, and checks its foreign keys.
        execute("SET CONSTRAINTS ALL IMMEDIATE", prepare=False)
        with ThreadPoolExecutor(1, "import-parser") as parser:
            previous = None
            for rows, percent in _read_spool(spool):
                lines, changes, stored = self._load(rows, writer, previous.changes if previous else {})
                result = parser.submit(writer.prepare, list(changes.values()), stored)
                if previous:
                    self._write(previous, writer, checks)
                previous = _Parsing(lines, changes, result, percent)
            if previous:
                self._write(previous, writer, checks)
        if self._repeats:
            raise MappingError(
                f"Line {self._repeats[0]} repeats the ID of another row with different values. "
                f"Rows that do so: {len(self._repeats):,}. Remove them, or choose another ID column."
            )
        execute("SET CONSTRAINTS ALL DEFERRED", prepare=False)
        self._delete_missing(writer)
        self._report.risks += checks.find_risks(self._report, self._total, self._imported)

    def report_progress(self) -> None:
        self._checkpoint(self._rows_read, self._percent)

    def _list_ids(self, batches: Iterable[Batch]) -> list[str]:
        cells = [row[self._id_index] for batch in batches for row in batch.list_rows()]
        return list(filter(None, map(self._read_id, {*cells, *map(unwrap, cells)})))

    def _find_changed(self, batch: Batch, stored: RowHashes) -> list[_Row]:
        """Return the rows with unknown hashes, and count the others. This is most of a daily import's work."""
        texts: Iterable[str] = batch.records
        if self._ignores_columns:  # such as the time of the export, which would make every row look changed
            texts = map(SEPARATOR.join, map(self._get_hashed_cells, batch.list_rows()))
        hashes = hash_rows(texts, self._seed)
        matches = stored.match(hashes)
        if any(matches):
            self._count_stored_invalid(
                {number: line for number, line in zip(matches, batch.lines, strict=True) if number}
            )
        changed = [
            (batch.lines[index], hashes[index], batch.records[index])
            for index, match in enumerate(matches)
            if match is None
        ]
        self._report.counts["unchanged"] += len(matches) - len(changed)
        return changed

    def _count_stored_invalid(self, lines: dict[int, int]) -> None:
        """Count the invalid values in unchanged rows. `lines` maps contact numbers to line numbers."""
        keys = {index + 1: key for key, index in self._indexes.items()}
        found = execute(_FIND_INVALID, {"numbers": list(lines), "positions": list(keys)}, prepare=False)
        for number, position, text in sorted(found, key=lambda row: lines[row[0]]):
            self._report.columns[keys[position]].count("invalid", lines[number], text, number)
        self._report.counts["invalid"] += len({number for number, _, _ in found})

    def _load(
        self, rows: list[_Row], writer: ContactWriter, unwritten: dict[str, Change]
    ) -> tuple[dict[str, int], dict[str, Change], dict[str, Stored]]:
        """Return the line, the change and the stored contact of each usable row whose ID is new in this file."""
        lines: dict[str, int] = {}
        changes: dict[str, Change] = {}
        unreadable = []
        for (line, digest, _), row in zip(rows, self._split([record for _, _, record in rows]), strict=True):
            row_hash = digest.to_bytes(HASH_BYTES)
            id_cell, *cells = self._get_cells(row)
            text = "".join([id_cell, *cells])
            if (external_id := self._read_id(id_cell)) is None:
                self._report.reject(line, "the ID is missing or malformed")
            elif is_rounded(external_id):
                self._report.reject(line, ROUNDED_ID)
            elif not is_readable(text):
                self._report.reject(line, describe_unreadable([id_cell, *cells]))
                unreadable.append(external_id)
            elif earlier := changes.get(external_id) or unwritten.get(external_id):
                self._skip_duplicate(line, is_identical=earlier.row_hash == row_hash)
            else:
                lines[external_id] = line
                changes[external_id] = self._read_change(line, external_id, cells, row_hash, is_sparse=ABSENT in text)
        stored = writer.load([*changes, *unreadable])
        self._unreadable.update(stored[each].number for each in unreadable if each in stored)
        for external_id, contact in stored.items():
            if contact.number in self._imported and (change := changes.pop(external_id, None)):
                self._skip_duplicate(lines.pop(external_id), is_identical=self._is_same_row(change, contact))
        return lines, changes, stored

    def _split(self, records: list[str]) -> list[list[str]]:
        """Return each record's cells, without wrappers, and with whole phone numbers."""
        rows = [record.split(SEPARATOR) for record in records]
        wrapped_ids = []
        for cells in compress(rows, map(may_be_wrapped, records)):
            id_cell = cells[self._id_index]
            cells[:] = unwrap_cells(cells)
            if cells[self._id_index] != id_cell and (external_id := self._read_id(id_cell)):
                wrapped_ids.append((external_id, cells))
        # Under a new ID, a contact that is stored with its wrapper would lose its privacy requests and lists.
        stored = IdSpellings(self._tenant_id).find_held(each for each, _ in wrapped_ids) if wrapped_ids else set()
        for external_id, cells in wrapped_ids:
            if external_id in stored:
                cells[self._id_index] = external_id
        for index in map(self._table.header.index, self._tag_columns if self._report.settings.is_json_lines else ()):
            for cells in rows:
                cells[index] = read_array(cells[index])
        join_split_phones(rows, self._split_phones)
        return rows

    def _is_same_row(self, change: Change, contact: Stored) -> bool:
        if contact.row_hash is None:  # another process has changed the contact since the scan
            return int.from_bytes(change.row_hash or b"") in self._stored_hashes
        return change.row_hash == contact.row_hash

    def _read_id(self, cell: str) -> str | None:
        text = normalize_email(cell.partition(_VALUE_SEPARATOR)[0]) if self._id_is_email else cell.strip()
        return normalize_id(text) if text and is_valid_id(text) else None

    def _read_change(
        self, line: int, external_id: str, cells: list[str], row_hash: bytes, *, is_sparse: bool
    ) -> Change:
        values = dict(zip(self._keys, cells, strict=True))
        if is_sparse:
            values = {key: text.replace(ABSENT, "") for key, text in values.items() if self._is_full or text != ABSENT}
        chosen: dict[str, str] = {}
        unstored = []
        complete = list(self._keys if self._is_full else ())
        for index, key, field_type in self._alternatives:
            if (text := cells[index]) != ABSENT:
                first, _, more = text.strip().partition(_VALUE_SEPARATOR)
                if more or key in chosen:
                    complete.append(key)
                chosen[key] = chosen.get(key) or first
                if more or first not in {"", chosen[key]}:
                    unstored += [(field_type, each) for each in text.split(_VALUE_SEPARATOR)]
                    self._report.remark(line, f"Several values for {key}. The first was imported.")
        values.update(chosen)
        return Change(external_id, values, row_hash, unstored, complete)

    def _skip_duplicate(self, line: int, *, is_identical: bool) -> None:
        if not is_identical and self._report.settings.is_query_result:
            raise ContactDataError(
                "The query returns several different rows for one ID, usually because of a join. "
                "Find them with GROUP BY and HAVING count(*) > 1, and make the query return one row per contact."
            )
        if not is_identical:
            self._repeats.append(line)
            return
        limit = " in the imported columns" if self._ignores_columns else ""
        self._report.skip(line, f"exact duplicate of an earlier row{limit}")

    def _write(self, batch: _Parsing, writer: ContactWriter, checks: Checks) -> None:
        report = self._report
        changed, added_ids = [], []
        for (external_id, line), saved in zip(batch.lines.items(), writer.write(batch.result.result()), strict=True):
            if saved.outcome is Outcome.ERASED or saved.number is None:
                report.skip(line, "this person was erased")
                continue
            self._imported.add(saved.number)
            report.counts[saved.outcome] += 1
            indexes = self._indexes | self._report_reread_phones(saved) if self._unmapped_phones else self._indexes
            if saved.outcome is Outcome.ADDED:
                report.record_replaced(line)
                added_ids.append(external_id)
            elif saved.outcome is Outcome.CHANGED:
                changed.append(saved)
                self._count_changes(line, saved, indexes)
            if saved.invalid and (keys := indexes.keys() & saved.invalid):
                report.counts["invalid"] += 1
                for key in keys:
                    report.columns[key].count("invalid", line, saved.originals[indexes[key]] or "", saved.number)
        checks.observe(changed, added_ids)
        self._percent = batch.percent
        self.report_progress()

    def _report_reread_phones(self, saved: Saved) -> dict[str, int]:
        """Add the unmapped phone fields that a new country has changed to the report, and return their indexes."""
        old, new = saved.before.normalized, saved.normalized
        indexes = {key: index for key, index in self._unmapped_phones.items() if old[index] != new[index]}
        for key in indexes:
            self._report.columns.setdefault(key, ColumnReport(self._country_headers))
        return indexes

    def _count_changes(self, line: int, saved: Saved, indexes: dict[str, int]) -> None:
        before = saved.before
        for key, index in indexes.items():
            text = saved.originals[index]
            if text != before.originals[index] or saved.normalized[index] != before.normalized[index]:
                column = self._report.columns[key]
                column.count("changed" if text else "emptied", line, text or "", before.number)
                column.overwritten += before.originals[index] is not None
                self._report.record_replaced((line, key, before.originals[index]))

    def _delete_missing(self, writer: ContactWriter) -> None:
        missing = iter(self._existing - self._imported - self._unreadable if self._is_full else ())
        while numbers := list(islice(missing, BATCH_SIZE)):
            last_change = Contact.objects.filter(id__in=numbers).aggregate(Max("updated_at"))
            self._report.record_replaced((numbers, last_change))
            self._report.deleted_numbers += numbers[: MAX_PROBLEM_ROWS - len(self._report.deleted_numbers)]
            self._report.counts["deleted"] += writer.delete(numbers)
            self.report_progress()


def _read_spool(spool: IO[bytes]) -> Iterator[tuple[list[_Row], int]]:
    """Yield each batch, with the import's percentage once the batch is saved."""
    size = spool.tell()
    spool.seek(0)
    while spool.tell() < size:
        rows = pickle.load(spool)  # noqa: S301 - written by this process to an unnamed file
        yield rows, _SCAN_PERCENT + (100 - _SCAN_PERCENT) * spool.tell() // size
