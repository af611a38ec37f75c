"""Imports the rows of a table into a tenant's contacts, in two steps.

Each contact stores a hash of the row that it was imported from. The first step finds the rows with unknown hashes, and
writes them to a temporary file. The second step parses and saves those rows. A daily import therefore takes little
longer than reading the file, and contacts are locked only briefly. Of a row whose identifiers are unchanged, only the
other changed cells are parsed; see `exports.imports.applying.changed_cells`.
"""

import pickle
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from itertools import chain, islice
from operator import attrgetter
from typing import IO, Final, NamedTuple
from uuid import UUID

from django.db.models import Max
from pyroaring import BitMap64

from exports.choices import FieldType
from exports.contacts.changes import Change, Outcome, Saved, Stored, make_keys_seed
from exports.contacts.fields import (
    ContactDataError,
    MappingError,
    get_fields,
    is_invalid_refusal,
    is_opt_out,
    leaves_out,
)
from exports.contacts.matching.identifiers import get_hasher
from exports.contacts.opt_outs import OptOutGuard
from exports.contacts.parsing import ValueChange
from exports.contacts.spreadsheets import ROUNDED_ID, IdSpellings, is_rounded, may_be_wrapped, unwrap, unwrap_cells
from exports.contacts.store import BATCH_SIZE, ContactWriter, Prepared, ValueUpdate
from exports.contacts.values import describe_unreadable, is_readable, read_array
from exports.contacts.write_log import Coverage, NewerWrites
from exports.imports.applying.changed_cells import CellComparer, ChangedRow
from exports.imports.applying.column_plan import ColumnPlan
from exports.imports.applying.missing_cells import MissingCells
from exports.imports.applying.row_hashes import HASH_BYTES, RowHashes, hash_rows
from exports.imports.checking.checks import Checks
from exports.imports.reading.phone_columns import join_split_phones
from exports.imports.reading.readers import ABSENT, SEPARATOR, Batch
from exports.imports.reading.tables import Table
from exports.imports.reporting.report import MAX_LISTED_LINES, MAX_PROBLEM_ROWS, ColumnReport, Report, format_lines
from exports.imports.state.lease import Progress
from exports.models import Contact
from exports.sql import execute

MAX_BATCH_BYTES: Final = 4 * 1024 * 1024

_FEW_BATCHES: Final = 5
"""A merge of fewer batches loads only the hashes of the contacts that it names."""
_SCAN_PERCENT: Final = 50
"""The part of the progress bar that is allotted to the first step."""
_FIND_INVALID: Final = """
SELECT id, position, originals[position] FROM contacts, unnest(%(positions)s::int[]) position
WHERE id = ANY (%(numbers)s::bigint[]) AND originals[position] IS NOT NULL AND coalesce(normalized[position], '') = ''
"""

_Spooled = tuple[int, int, str]
"""A row whose hash is unknown, as (line number, hash, record). A named tuple takes several times as long to pickle."""


class _Loaded(NamedTuple):
    """The usable rows of a batch whose IDs are new in the file. The dictionaries are keyed by ID."""

    lines: dict[str, int]
    changes: dict[str, Change]
    stored: dict[str, Stored]


class _Parsing(NamedTuple):
    """A batch that is being parsed, and is therefore not in the database yet."""

    lines: dict[str, int]
    result: Future[Prepared]
    percent: int


class Pipeline:
    """Imports one `Table`. Call `scan()` under the lock from `lock_fields()`, then `apply()` in `changing_contacts()`.

    Another process can change a contact between the two steps. That is a newer write, which `apply()` leaves alone.

    Args:
        report: Receives the results. Its settings must be complete, and their fields must exist.
        feed_id: The feed that reports the table's opt-outs, if it has one.
        is_full: Whether to delete the contacts that the table lacks.
        checkpoint: Called after each batch. It may raise an exception to abort the import.
    """

    def __init__(
        self,
        tenant_id: UUID,
        table: Table,
        report: Report,
        feed_id: UUID | None,
        *,
        is_full: bool,
        checkpoint: Progress,
    ) -> None:
        self._tenant_id = tenant_id
        self._table = table
        self._plan = ColumnPlan(table, report.settings, get_fields(tenant_id))
        self._report = report
        self._is_full = is_full
        self._seed = self._make_seed(feed_id)
        self._missing_cells = MissingCells(self._plan)
        self._comparer = CellComparer(self._plan, self._seed)
        self._checkpoint = checkpoint
        self._rows_read = 0
        self._percent = 0
        self._total = 0  # the number of contacts that were live before the scan
        self._existing = BitMap64()  # those contacts, if the import is full
        self._stored_hashes: Sequence[int] = ()  # their hashes at that time
        self._repeats: list[int] = []  # the lines that have the ID of another row, with different values
        self._imported = BitMap64()  # the contacts that are saved or known to be unchanged
        self._unreadable = BitMap64()  # the contacts whose rows have a readable ID and an unreadable value
        self._unchanged = BitMap64()  # the contacts whose rows have known hashes
        self._added = BitMap64()
        self._changed = BitMap64()
        self._overruled_hashes: set[bytes | None] = set()  # of the rows that were not applied in full
        self._may_omit_keys = report.settings.is_json_lines and not is_full
        self._repeated_opt_outs: defaultdict[str, BitMap64] = defaultdict(BitMap64)  # by key, if they are not written
        self._omitted: defaultdict[str, BitMap64] = defaultdict(BitMap64)  # the contacts whose rows lack each key

    def scan(self, spool: IO[bytes]) -> None:
        """Read the table, and write its new and changed rows to `spool`, a private temporary file.

        Raises:
            ContactDataError: The file is malformed.
        """
        self._report_columns()
        tags, yes_no = self._plan.list_headers(FieldType.TAGS), self._plan.list_headers(FieldType.BOOLEAN)
        batches = self._table.read(self._report.settings, self._report, tags, yes_no)
        first = list(islice(batches, _FEW_BATCHES))
        only_ids = None
        if not self._is_full and len(first) < _FEW_BATCHES:
            only_ids = self._list_ids(first)
        stored = RowHashes(self._tenant_id, only_ids, self.report_progress)

        # Changed rows are collected across batches: each write statement has a fixed cost, and usually few rows change.
        pending: list[_Spooled] = []
        pending_size = 0
        for batch in chain(first, batches):
            self._missing_cells.observe(batch)
            changed = self._find_changed(batch, stored)
            self._table.inspect([line for line, _, _ in changed], [record for _, _, record in changed], self._report)
            for line, row_hash, record in changed:
                pending.append((line, row_hash, record))
                pending_size += len(record)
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

    def apply(self, spool: IO[bytes], writer: ContactWriter, guard: OptOutGuard, newer: NewerWrites | None) -> None:
        """Save the rows that `scan()` wrote to `spool`, delete what a full import lacks, and run the checks.

        Raises:
            MappingError: Two different rows have the same ID.
        """
        checks = Checks(self._tenant_id, self._plan.affected_keys.values())
        # A thread parses each batch while PostgreSQL writes the previous one, and checks its foreign keys.
        execute("SET CONSTRAINTS ALL IMMEDIATE", prepare=False)
        with ThreadPoolExecutor(1, "import-parser") as parser:
            previous = None
            rows: dict[str, ChangedRow] = {}
            for spooled, percent in _read_spool(spool):
                rows, unreadable_ids = self._read(spooled, previous_rows=rows)
                remaining = self._save_changed_cells(rows, writer, checks, newer)
                batch = self._load(remaining, unreadable_ids, writer)
                batch = self._drop_covered(batch, newer)
                self._keep_opt_outs(batch, rows, guard)
                result = parser.submit(writer.prepare, list(batch.changes.values()), batch.stored)
                if previous:
                    self._write_batch(previous, writer, guard, checks)
                previous = _Parsing(batch.lines, result, percent)
            if previous:
                self._write_batch(previous, writer, guard, checks)

        if self._repeats:
            raise MappingError(_describe_repeats(self._repeats))
        execute("SET CONSTRAINTS ALL DEFERRED", prepare=False)
        self._delete_missing(writer, newer)
        for field in self._plan.marked_fields:
            guard.note_repeated(field.key, self._repeated_opt_outs[field.key])
            guard.note_unchanged(field.key, self._unchanged - self._omitted[field.key])
        self._report.kept_opt_outs |= guard.kept
        self._report.risks += checks.find_risks(self._report, self._total, self._imported)

    def get_named(self) -> BitMap64:
        """Return the contacts that the applied table has rows for, even unreadable ones."""
        return self._imported | self._unreadable

    def get_coverage(self, *, is_running_list: bool) -> Coverage:
        """Return what the applied table says about which contacts.

        A running list's unchanged rows are no news, and must not hide an older opt-out. In a marked field they cannot,
        so there they count against an older opt-in.
        """
        with_news = self._added | self._changed if is_running_list else self._imported
        values = {}
        for key in self._plan.keys:
            named = self._imported if self._plan.fields[key].opt_out_value else with_news
            values[key] = named - self._omitted[key]
        coverage = Coverage(values, self._added)
        if self._is_full:
            coverage.everyone = self.get_named()
        return coverage

    def report_progress(self) -> None:
        self._checkpoint(self._rows_read, self._percent)

    def _report_columns(self) -> None:
        for column in sorted(self._plan.columns, key=attrgetter("cell_index")):
            column_report = self._report.columns.setdefault(column.field.key, ColumnReport([]))
            column_report.headers.append(column.header)
        for index in self._plan.code_indexes:
            self._report.joined_columns.add(self._table.header[index])

    def _make_seed(self, feed_id: UUID | None) -> int:
        """Return the seed of the rows' hashes. It covers all else that decides what a row does to its contact."""
        hasher = get_hasher(self._tenant_id)
        configuration: tuple[object, ...] = (
            self._plan.describe(is_full=self._is_full),
            make_keys_seed(hasher, self._plan.fields),
        )
        if marks := [(field.key, field.opt_out_value) for field in self._plan.marked_fields]:
            configuration += (feed_id, marks)  # The same row from another feed is another report.
        return hasher.hash_id(repr(configuration)) % 2**64

    def _list_ids(self, batches: Iterable[Batch]) -> list[str]:
        spellings = set()
        for batch in batches:
            for row in batch.list_rows():
                cell = row[self._plan.id_index]
                spellings |= {cell, unwrap(cell)}
        external_ids = map(self._plan.read_id, spellings)
        return [external_id for external_id in external_ids if external_id]

    def _find_changed(self, batch: Batch, stored: RowHashes) -> list[_Spooled]:
        """Return the rows with unknown hashes, and count the others. This is most of a daily import's work."""
        hashes = hash_rows(self._plan.drop_ignored(batch), self._seed)
        matches = stored.match(hashes)
        unchanged = BitMap64(filter(None, matches))
        self._imported |= unchanged
        self._unchanged |= unchanged
        self._report.counts["unchanged"] += len(unchanged)
        if with_invalid := unchanged & stored.with_invalid:
            lines = dict(zip(matches, batch.lines, strict=True))
            self._count_stored_invalid({number: lines[number] for number in with_invalid})
        if self._may_omit_keys:
            self._note_omitted(batch.records, matches)

        unknown = [index for index, match in enumerate(matches) if match is None]
        return [(batch.lines[index], hashes[index], batch.records[index]) for index in unknown]

    def _note_omitted(self, records: Sequence[str], numbers: Sequence[int | None]) -> None:
        """Note which keys the unchanged JSON objects lack. `numbers` has the contact of each, or None."""
        incomplete = {
            number: record.split(SEPARATOR)
            for number, record in zip(numbers, records, strict=True)
            if number and ABSENT in record
        }
        lacking: dict[str, BitMap64] = {}
        for _header, index, field, _type in self._plan.columns:
            without_cell = BitMap64([number for number, row in incomplete.items() if row[index] == ABSENT])
            lacking[field.key] = lacking.get(field.key, without_cell) & without_cell  # Columns may share a field.
        for key, contacts in lacking.items():
            self._omitted[key] |= contacts

    def _count_stored_invalid(self, lines: dict[int, int]) -> None:
        """Count the invalid values in unchanged rows. `lines` maps contact numbers to line numbers."""
        keys = {column.field.position: column.field.key for column in self._plan.columns}
        found = execute(_FIND_INVALID, {"numbers": list(lines), "positions": list(keys)}, prepare=False)
        for number, position, text in sorted(found, key=lambda row: lines[row[0]]):
            self._report.columns[keys[position]].count("invalid", lines[number], text, number)
        self._report.counts["invalid"] += len({number for number, _, _ in found})

    def _read(
        self, spooled: list[_Spooled], previous_rows: dict[str, ChangedRow]
    ) -> tuple[dict[str, ChangedRow], list[str]]:
        """Return a batch's usable rows by ID, and the IDs in its unreadable rows.

        `previous_rows` are those of the previous batch, which may not be in the database yet.
        """
        records = [record for _, _, record in spooled]
        raw_rows = [record.split(SEPARATOR) for record in records]
        clean_rows = self._clean(records, raw_rows)

        rows: dict[str, ChangedRow] = {}
        unreadable_ids = []
        for (line, digest, record), raw_cells, cells in zip(spooled, raw_rows, clean_rows, strict=True):
            row_hash = digest.to_bytes(HASH_BYTES)
            external_id = self._plan.read_id(cells[self._plan.id_index])
            imported_cells = self._plan.get_cells(cells)
            if external_id is None:
                # No contact has such an ID, but one that cannot be read may be anyone's.
                lost = () if is_readable(cells[self._plan.id_index]) else imported_cells
                self._report.reject(line, "the ID is missing or malformed", lost)
            elif is_rounded(external_id):
                self._report.reject(line, ROUNDED_ID, imported_cells)
            elif not is_readable("".join(imported_cells)):
                self._report.reject(line, describe_unreadable(imported_cells), imported_cells)
                unreadable_ids.append(external_id)
            elif earlier := rows.get(external_id, previous_rows.get(external_id)):
                self._skip_duplicate(line, is_identical=earlier.row_hash == row_hash)
            else:
                rows[external_id] = ChangedRow(line, row_hash, raw_cells, cells, ABSENT in record)
                # Here, because a row that is not parsed in full needs the remark too.
                if self._plan.may_have_surplus(record):
                    for key in self._plan.choose_values(cells).surplus_keys:
                        self._report.remark(line, f"Several values for {key}. The first was imported.")
        return rows, unreadable_ids

    def _save_changed_cells(
        self, rows: dict[str, ChangedRow], writer: ContactWriter, checks: Checks, newer: NewerWrites | None
    ) -> dict[str, ChangedRow]:
        """Save the rows that need not be parsed in full, and return the others."""
        if not (rows and self._total and self._comparer.indexes):
            return rows

        contacts = writer.load_texts(list(rows), self._comparer.indexes)
        updates = []
        remaining = {}
        for external_id, row in rows.items():
            contact = contacts.get(external_id)
            # The rules for missing keys, repeated IDs and newer data apply to whole rows.
            if (
                contact is None
                or row.has_absent
                or contact.number in self._imported
                or (newer and newer.covers_contact_or_values(external_id, contact.number))
            ):
                remaining[external_id] = row
            elif changed := self._comparer.find_changes(row, contact):
                updates.append(ValueUpdate(contact.number, changed, row.row_hash))
                self._imported.add(contact.number)
                self._count_changes(row.line, contact.number, changed)
            else:
                remaining[external_id] = row

        writer.update_values(updates)
        self._report.counts["changed"] += len(updates)
        checks.observe_values(update.changed for update in updates)
        return remaining

    def _load(self, rows: dict[str, ChangedRow], unreadable_ids: list[str], writer: ContactWriter) -> _Loaded:
        """Return the changes that whole rows make, with their contacts."""
        lines = {external_id: row.line for external_id, row in rows.items()}
        changes = {external_id: self._make_change(external_id, row) for external_id, row in rows.items()}

        # A full import must not delete a contact just because its row is unreadable.
        stored = writer.load([*changes, *unreadable_ids])
        for external_id in stored.keys() & unreadable_ids:
            self._unreadable.add(stored[external_id].number)

        # An earlier batch, or an unchanged row, may have had the same ID.
        for external_id, contact in stored.items():
            if contact.number in self._imported and external_id in changes:
                change = changes.pop(external_id)
                self._skip_duplicate(lines.pop(external_id), is_identical=self._is_same_row(change, contact))
        return _Loaded(lines, changes, stored)

    def _drop_covered(self, batch: _Loaded, newer: NewerWrites | None) -> _Loaded:
        """Return a batch without the contacts and values that newer writes have covered, except for opt-outs."""
        if newer is None:
            return batch
        changes = {}
        for external_id, change in batch.changes.items():
            contact = batch.stored.get(external_id)
            is_covered = newer.covers_contact(external_id, contact)
            if contact and contact.is_live:
                keys = set(change.values if is_covered else newer.list_covered_keys(contact.number, change.values))
                opt_out_keys = self._find_new_opt_outs(change, contact, keys)
                invalid_keys = {key for key in keys if is_invalid_refusal(self._plan.fields[key], change.values[key])}
                if opt_out_keys or not all(self._is_left_out(contact, key) for key in invalid_keys):
                    self._report.late_opt_outs.add(contact.number)
                changes[external_id] = self._drop_values(change, contact, keys - opt_out_keys - invalid_keys)
            elif is_covered:
                self._report.keep_newer(None)
                self._report.skip(batch.lines[external_id], "newer data no longer has this contact")
            else:
                changes[external_id] = change
        lines = {external_id: batch.lines[external_id] for external_id in changes}
        return _Loaded(lines, changes, batch.stored)

    def _keep_opt_outs(self, batch: _Loaded, rows: Mapping[str, ChangedRow], guard: OptOutGuard) -> None:
        """Replace the changes that would end an opt-out which this table cannot end."""
        if not batch.stored:
            return
        for external_id, given in batch.changes.items():
            contact = batch.stored.get(external_id)
            change = self._missing_cells.keep_opt_outs(given, rows[external_id], contact)
            if change is not given:
                self._overruled_hashes.add(given.row_hash)
                if contact and contact.is_live:
                    self._report.kept_opt_outs.add(contact.number)
            batch.changes[external_id] = guard.protect(change, contact)

    def _find_new_opt_outs(self, change: Change, contact: Stored, keys: Iterable[str]) -> set[str]:
        """Return those of `keys` in which a row has an opt-out that its contact lacks, and note the repeated ones."""
        new_keys = set()
        for key in keys:
            field = self._plan.fields[key]
            if not is_opt_out(field, change.values[key]):
                continue
            if contact.normalized[field.position - 1] == field.opt_out_value:
                self._repeated_opt_outs[key].add(contact.number)
            else:
                new_keys.add(key)
        return new_keys

    def _is_left_out(self, contact: Stored, key: str) -> bool:
        field = self._plan.fields[key]
        return leaves_out(field, contact.originals[field.position - 1], contact.normalized[field.position - 1])

    def _drop_values(self, change: Change, contact: Stored, keys: set[str]) -> Change:
        if not keys:
            return change
        for key in keys:
            stored_text = contact.originals[self._plan.fields[key].position - 1] or ""
            if stored_text.strip() != change.values[key].strip():
                self._report.keep_newer(contact.number)
                break

        # Without its hash, the same row counts again in tomorrow's file.
        self._overruled_hashes.add(change.row_hash)
        values = {key: text for key, text in change.values.items() if key not in keys}
        return change._replace(values=values, row_hash=None, complete=set(change.complete) - keys)

    def _clean(self, records: list[str], raw_rows: list[list[str]]) -> list[list[str]]:
        """Return each record's cells, without wrappers, and with whole phone numbers."""
        rows = [cells.copy() for cells in raw_rows]
        self._unwrap([row for row, record in zip(rows, records, strict=True) if may_be_wrapped(record)])
        for column in self._plan.columns:
            if column.type == FieldType.TAGS and self._report.settings.is_json_lines:
                for row in rows:
                    row[column.cell_index] = read_array(row[column.cell_index])
        join_split_phones(rows, self._plan.split_phones)
        return rows

    def _unwrap(self, rows: list[list[str]]) -> None:
        """Remove a spreadsheet's wrappers, such as the apostrophe in `'02134`, in place."""
        id_index = self._plan.id_index
        rows_by_wrapped_id: dict[str, list[list[str]]] = {}
        for row in rows:
            id_cell = row[id_index]
            row[:] = unwrap_cells(row)
            if row[id_index] != id_cell and (wrapped_id := self._plan.read_id(id_cell)):
                rows_by_wrapped_id.setdefault(wrapped_id, []).append(row)
        if not rows_by_wrapped_id:
            return

        # Under a new ID, a contact that is stored with its wrapper would lose its privacy requests and lists.
        for wrapped_id in IdSpellings(self._tenant_id).find_held(rows_by_wrapped_id):
            for row in rows_by_wrapped_id[wrapped_id]:
                row[id_index] = wrapped_id

    def _is_same_row(self, change: Change, contact: Stored) -> bool:
        if change.row_hash in self._overruled_hashes:
            return True
        if contact.row_hash is None:  # another process has changed the contact since the scan
            return int.from_bytes(change.row_hash or b"") in self._stored_hashes
        return change.row_hash == contact.row_hash

    def _resolve_absent(self, values: dict[str, str]) -> dict[str, str]:
        """Handle the keys that a JSON object lacks. A full import clears their fields, and a merge leaves them."""
        resolved = {}
        for key, text in values.items():
            if self._is_full or text != ABSENT:
                resolved[key] = text.replace(ABSENT, "")
        return resolved

    def _make_change(self, external_id: str, row: ChangedRow) -> Change:
        values = dict(zip(self._plan.keys, self._plan.get_cells(row.cells)[1:], strict=True))
        if row.has_absent:
            values = self._resolve_absent(values)
        chosen = self._plan.choose_values(row.cells)
        values.update(chosen.values)
        complete = self._plan.keys if self._is_full else chosen.complete
        return Change(external_id, values, row.row_hash, chosen.unstored, complete)

    def _skip_duplicate(self, line: int, *, is_identical: bool) -> None:
        if not is_identical and self._report.settings.is_query_result:
            raise ContactDataError(
                "The query returns several different rows for one ID, usually because of a join. "
                "Find them with GROUP BY and HAVING count(*) > 1, and make the query return one row per contact."
            )
        if not is_identical:
            self._repeats.append(line)
            return
        limit = " in the imported columns" if self._plan.ignores_columns else ""
        self._report.skip(line, f"exact duplicate of an earlier row{limit}")

    def _write_batch(self, batch: _Parsing, writer: ContactWriter, guard: OptOutGuard, checks: Checks) -> None:
        prepared = batch.result.result()
        results = writer.write(prepared)
        guard.record(prepared.changes, results)
        changed, added_ids = [], []
        for line, change, saved in zip(batch.lines.values(), prepared.changes, results, strict=True):
            if saved.number is None:
                self._report.skip(line, "this person was erased")
                continue
            self._imported.add(saved.number)
            self._report.counts[saved.outcome] += 1
            if saved.outcome is Outcome.ADDED:
                self._report.record_replaced(line)
                self._added.add(saved.number)
                added_ids.append(change.external_id)
            elif saved.outcome is Outcome.CHANGED:
                changed.append(saved)
                self._count_changes(line, saved.number, saved.changed)
            if self._may_omit_keys:
                for key in self._plan.keys - change.values.keys():
                    self._omitted[key].add(saved.number)
            if saved.invalid:
                self._count_invalid(line, saved, saved.number)
        checks.observe_people(changed, added_ids)
        checks.observe_values(saved.changed for saved in changed)
        self._percent = batch.percent
        self.report_progress()

    def _count_changes(self, line: int, number: int, changed: Mapping[int, ValueChange]) -> None:
        self._changed.add(number)
        for index, (old, new) in changed.items():
            key = self._plan.affected_keys[index]
            if key not in self._report.columns:  # a phone number that a new country has changed
                self._report.columns[key] = ColumnReport(self._plan.list_headers(FieldType.COUNTRY))
            column = self._report.columns[key]
            if new.original:
                column.count("changed", line, new.original, number)
            else:
                column.count("emptied", line, "", number)

            if old.original is not None:
                column.overwritten += 1
            self._report.record_replaced((line, key, old.original))

    def _count_invalid(self, line: int, saved: Saved, number: int) -> None:
        """Count a contact's invalid values, except those that this import has neither given nor changed."""
        has_invalid = False
        for key in saved.invalid:
            index = self._plan.fields[key].position - 1
            if key in self._plan.keys or index in saved.changed:
                self._report.columns[key].count("invalid", line, saved.originals[index] or "", number)
                has_invalid = True
        if has_invalid:
            self._report.counts["invalid"] += 1

    def _delete_missing(self, writer: ContactWriter, newer: NewerWrites | None) -> None:
        if not self._is_full:
            return
        missing = self._existing - self.get_named()
        if newer:
            for number in newer.find_undeletable(missing):
                missing.remove(number)
                self._report.keep_newer(number)

        remaining = iter(missing)
        while numbers := list(islice(remaining, BATCH_SIZE)):
            last_change = Contact.objects.filter(id__in=numbers).aggregate(Max("updated_at"))
            self._report.record_replaced((numbers, last_change))
            self._report.deleted_numbers += numbers[: MAX_PROBLEM_ROWS - len(self._report.deleted_numbers)]
            self._report.counts["deleted"] += writer.delete(numbers)
            self.report_progress()


class OptOutPipeline(Pipeline):
    """Imports only a table's opt-outs, into the contacts that exist. Its other values have been imported before."""

    def __init__(
        self, tenant_id: UUID, table: Table, report: Report, feed_id: UUID | None, *, checkpoint: Progress
    ) -> None:
        super().__init__(tenant_id, table, report, feed_id, is_full=False, checkpoint=checkpoint)
        self._opted_out: defaultdict[str, BitMap64] = defaultdict(BitMap64)

    def get_coverage(self, *, is_running_list: bool) -> Coverage:  # noqa: ARG002 - it always is
        return Coverage(self._opted_out)

    def _find_changed(self, batch: Batch, _stored: RowHashes) -> list[_Spooled]:
        """Return all rows, because a known hash does not tell whether its row has an opt-out."""
        hashes = hash_rows(self._plan.drop_ignored(batch), self._seed)
        return list(zip(batch.lines, hashes, batch.records, strict=True))

    def _save_changed_cells(
        self, rows: dict[str, ChangedRow], _writer: ContactWriter, _checks: Checks, _newer: NewerWrites | None
    ) -> dict[str, ChangedRow]:
        """Return all rows unsaved, because their changed cells need not be opt-outs."""
        return rows

    def _drop_covered(self, batch: _Loaded, _newer: NewerWrites | None) -> _Loaded:
        changes = {}
        for external_id, change in batch.changes.items():
            contact = batch.stored.get(external_id)
            if contact is None or not contact.is_live:
                self._report.skip(batch.lines[external_id], "there is no such contact")
                continue

            opt_outs = {key: text for key, text in change.values.items() if is_opt_out(self._plan.fields[key], text)}
            for key in opt_outs:
                self._opted_out[key].add(contact.number)
            if self._find_new_opt_outs(change, contact, opt_outs):
                changes[external_id] = Change(external_id, opt_outs)
                self._overruled_hashes.add(change.row_hash)
                self._report.late_opt_outs.add(contact.number)
            else:
                self._report.counts["unchanged"] += 1
        lines = {external_id: batch.lines[external_id] for external_id in changes}
        return _Loaded(lines, changes, batch.stored)


def _describe_repeats(lines: list[int]) -> str:
    fault = "the ID of another row with different values"
    if len(lines) == 1:
        return f"Line {lines[0]} repeats {fault}. Remove it, or choose another ID column."
    listed = format_lines(sorted(lines)[:MAX_LISTED_LINES])
    return f"{len(lines):,} rows repeat {fault}: {listed}. Remove them, or choose another ID column."


def _read_spool(spool: IO[bytes]) -> Iterator[tuple[list[_Spooled], int]]:
    """Yield each batch, with the import's percentage once the batch is saved."""
    size = spool.tell()
    spool.seek(0)
    while spool.tell() < size:
        rows = pickle.load(spool)  # noqa: S301 - written by this process to an unnamed file
        yield rows, _SCAN_PERCENT + (100 - _SCAN_PERCENT) * spool.tell() // size
