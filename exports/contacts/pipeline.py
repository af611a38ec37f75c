"""Imports rows into a tenant's contacts in two steps.

Each contact stores a hash of the row that it was imported from. The first step compares the hashes and
writes the new and changed rows to a temporary file. The second step saves those rows to the database.

A daily import therefore takes little longer than reading the file, and contacts are locked only
briefly. Memory use is limited to a few batches of rows, plus a few bits per contact.
"""

import json
import pickle
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from hashlib import blake2b
from itertools import chain, islice
from operator import itemgetter
from typing import IO, Final
from uuid import UUID

from pyroaring import BitMap64

from exports.contacts.fields import ContactDataError, get_fields
from exports.contacts.import_settings import ImportSettings
from exports.contacts.links import Linker
from exports.contacts.mapping import FALLBACK_TYPES
from exports.contacts.normalization import PARSER_VERSION, normalize_email, normalize_id
from exports.contacts.readers import ABSENT
from exports.contacts.store import BATCH_SIZE, Change, ContactWriter, Outcome, is_valid_id
from exports.contacts.tables import Table
from exports.contacts.values import UNREADABLE, describe_unreadable
from exports.sql import Row, execute
from exports.states import FieldType

COUNTS: Final = ("added", "changed", "unchanged", "deleted", "invalid", "skipped", "unreadable")
MAX_LISTED_PROBLEMS: Final = 100
"""The maximum number of rows that an import report lists for each kind of problem.

Further rows are counted but not listed.
"""
MAX_BATCH_BYTES: Final = 4 * 1024 * 1024

_SCAN_PERCENT: Final = 50
"""The percentage of an import's progress bar that is allotted to scanning the file."""
_VALUE_SEPARATOR: Final = " ::: "  # Google Contacts puts several addresses or numbers in one cell
_CELL_SEPARATOR: Final = UNREADABLE  # no storable value contains this character
_FIND: Final = """
SELECT external_id, id, row_hash, has_invalid FROM contacts
WHERE tenant_id = %(tenant_id)s AND external_id = ANY (ARRAY(SELECT json_array_elements_text(%(ids)s::json)))
"""
_LIST_NUMBERS: Final = """
SELECT json_agg(id), max(external_id)
FROM (SELECT id, external_id FROM contacts WHERE tenant_id = %(tenant_id)s AND external_id > %(after)s
      ORDER BY external_id LIMIT 20000) AS page
"""

_Batch = dict[str, tuple[int, bytes, bytes]]
"""A batch of imported rows, as `{external ID: (line number, row hash, data)}`.

`data` is one byte string that contains the row's ID and the values of its mapped columns.
"""


@dataclass(slots=True)
class Report:
    """The report of a contact import: row counts and a list of problems (invariant I13).

    `COUNTS` lists the counts that are saved. Each problem gives a line number, and never includes contact data.
    """

    counts: Counter[str] = field(default_factory=Counter)
    problems: list[dict[str, int | str]] = field(default_factory=list)
    deleted_hash: blake2b = field(default_factory=lambda: blake2b(digest_size=16))

    def add_problem(self, kind: str, line: int, message: str) -> None:
        """Count a problem of the given `kind`, and add its line number and message to `problems`.

        After MAX_LISTED_PROBLEMS problems of one kind, further problems of that kind are only counted.
        """
        self.counts[kind] += 1
        if self.counts[kind] <= MAX_LISTED_PROBLEMS:
            self.problems.append({"line": line, "message": message})

    def skip(self, line: int, reason: str) -> None:
        """Record a row that is skipped on purpose, such as a footer or an exact duplicate."""
        self.add_problem("skipped", line, f"Skipped: {reason}.")

    def reject(self, line: int, reason: str) -> None:
        """Count an unreadable row as skipped, and record it as a problem.

        Skipping a row can cause data loss. A full import deletes every contact that it does not find in the
        imported file, including the contact in a skipped row.
        """
        self.counts["skipped"] += 1
        self.add_problem("unreadable", line, f"Unreadable: {reason}.")

    def get_digest(self, settings: ImportSettings) -> str:
        """Return a hash that summarizes the changes made by the import.

        The hash covers the import settings, the row counts (added, changed and so on), and the contacts that
        the import deletes.
        """
        digest = self.deleted_hash.copy()
        digest.update(json.dumps([settings.as_json(), [self.counts[name] for name in COUNTS]], sort_keys=True).encode())
        return digest.hexdigest()


class Pipeline:
    """Imports the rows of one `Table` as contacts.

    The import has two steps. First, call `scan()` while holding the lock from `lock_fields()`. Then call
    `apply()` inside `changing_contacts()`.

    Another process can change a contact between the two steps. The import preserves the change, unless
    `scan()` has already marked the contact to be updated or deleted.

    Args:
        settings: The complete import settings. Every contact field that they refer to must already exist.
        is_full: Whether to delete contacts that are missing from the table.
        checkpoint: Called after each batch with the number of rows read and the percentage done. It may
            raise an exception to abort the import.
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
        self._settings = settings
        self._options = settings.parse_options
        self._is_full = is_full
        self._checkpoint = checkpoint
        self._report = Report()
        self._rows_read = 0
        self._percent = 0
        self._invalid_to_list = MAX_LISTED_PROBLEMS
        self._unlisted_invalid = 0
        self._deletable = BitMap64()  # the contacts that existed before the scan of a full import
        self._scanned = BitMap64()  # the contacts that the scan found in the table
        self._finished = BitMap64()  # the contacts that are saved or known to be unchanged

        fields = get_fields(tenant_id)
        keys = {index: key for index, name in enumerate(table.header) if (key := settings.columns.get(name))}
        self._columns = [(key, FieldType(fields[key].type)) for key in keys.values()]
        self._tag_columns = [table.header[index] for index, key in keys.items() if fields[key].type == FieldType.TAGS]
        self._id_index = table.header.index(str(settings.id_column))
        self._id_is_email = self._id_index in keys and fields[keys[self._id_index]].type == FieldType.EMAIL
        self._get_cells: Callable[[list[str]], Sequence[str]] = (
            itemgetter(self._id_index, *keys) if keys else lambda cells: [cells[self._id_index]]
        )
        # Everything that affects parsing is part of each row's hash.
        targets = [
            (each.key, each.position, each.type, each.currency, each.role)
            for each in map(fields.__getitem__, keys.values())
        ]
        clears_absent = is_full and settings.is_json_lines
        configuration = repr((PARSER_VERSION, self._options, targets, clears_absent))
        self._row_hash = blake2b(salt=blake2b(configuration.encode(), digest_size=16).digest(), digest_size=16)

    def scan(self, spool: IO[bytes]) -> None:
        """Read the import's rows, and write the new and changed rows to `spool`, a private temporary file.

        Raises:
            ContactDataError: The file is malformed, or two different rows have the same ID.
        """
        if self._is_full:
            self._load_deletable()
        # Changed rows are collected across batches: each write statement has a fixed cost, and usually few rows change.
        pending: _Batch = {}
        pending_size = 0
        for batch in self._read_batches():
            self._rows_read += len(batch)
            self._remove_unchanged(batch)
            repeats_id = not pending.keys().isdisjoint(batch.keys())
            if repeats_id or len(pending) >= BATCH_SIZE or pending_size > MAX_BATCH_BYTES:
                pickle.dump(pending, spool)
                pending = {}
                pending_size = 0
            pending |= batch
            pending_size += sum(len(data) for _, _, data in batch.values())
            self._percent = self._table.get_percent() * _SCAN_PERCENT // 100
            self.report_progress()
        pickle.dump(pending, spool)

    def apply(self, spool: IO[bytes], linker: Linker) -> Report:
        """Save the contacts that `scan()` wrote to `spool`, a temporary file.

        For a full import, also delete existing contacts that are not in the imported data.

        Raises:
            ContactDataError: Two different rows have the same ID.
        """
        writer = ContactWriter(self._tenant_id, self._options, linker)
        size = spool.tell()
        spool.seek(0)
        while spool.tell() < size:
            batch = pickle.load(spool)  # noqa: S301 - written by this process to an unnamed file
            self._remove_duplicates(batch)
            self._save(batch, writer)
            self._percent = _SCAN_PERCENT + (100 - _SCAN_PERCENT) * spool.tell() // size
            self.report_progress()
        self._delete_missing(writer)
        self._report.counts["invalid"] += self._unlisted_invalid
        self._report.problems.sort(key=itemgetter("line"))
        return self._report

    def report_progress(self) -> None:
        """Pass the import's progress to the `checkpoint` callback.

        The callback raises an exception if the import must stop.
        """
        self._checkpoint(self._rows_read, self._percent)

    def _read_batches(self) -> Iterator[_Batch]:
        batch: _Batch = {}
        size = 0
        batches = self._table.read(self._settings, self._report, self._tag_columns)
        rows = chain.from_iterable(zip(*each, strict=True) for each in batches)
        for count, (line, cells) in enumerate(rows, start=1):
            if external_id := self._read_id(line, cells):
                data = _CELL_SEPARATOR.join(self._get_cells(cells)).encode("utf-8", "surrogatepass")
                row_hash = self._row_hash.copy()
                row_hash.update(data)
                if external_id in batch:
                    self._skip_duplicate(line, is_identical=batch[external_id][1] == row_hash.digest())
                else:
                    batch[external_id] = line, row_hash.digest(), data
                    size += len(data)
            if count % BATCH_SIZE == 0 or size > MAX_BATCH_BYTES:
                yield batch
                batch = {}
                size = 0
        yield batch

    def _read_id(self, line: int, cells: list[str]) -> str | None:
        """Return a row's external ID. If the row has no usable ID, record the problem in the import report."""
        text = cells[self._id_index]
        external_id = normalize_email(text.partition(_VALUE_SEPARATOR)[0]) if self._id_is_email else text.strip()
        if external_id and is_valid_id(external_id):
            return normalize_id(external_id)
        self._report.reject(line, "the ID is missing or malformed")
        return None

    def _skip_duplicate(self, line: int, *, is_identical: bool) -> None:
        if not is_identical:
            raise ContactDataError(f"Line {line} repeats the ID of an earlier row with different values.")
        self._report.skip(line, "duplicate of an earlier row")

    def _remove_unchanged(self, batch: _Batch) -> None:
        """Remove unchanged rows from `batch`, and count them in the import report.

        A row is unchanged if its hash equals the hash stored with its contact.
        """
        found = self._query(_FIND, ids=json.dumps(list(batch)))
        numbers = BitMap64([row[1] for row in found])
        repeated = set(numbers & self._scanned)
        unchanged = []
        for external_id, number, stored_hash, has_invalid in found:
            if batch[external_id][1] != stored_hash or number in repeated:
                continue
            if has_invalid:
                if self._invalid_to_list:  # parse the row again, so that the report can name the invalid fields
                    self._invalid_to_list -= 1
                    continue
                self._unlisted_invalid += 1
            unchanged.append(number)
            del batch[external_id]
        self._scanned |= numbers
        self._finished.update(unchanged)
        self._report.counts["unchanged"] += len(unchanged)

    def _remove_duplicates(self, batch: _Batch) -> None:
        """Remove from `batch` every row whose external ID appeared earlier in this import."""
        for external_id, number, stored_hash, _ in self._query(_FIND, ids=json.dumps(list(batch))):
            if number in self._finished:
                line, row_hash, _ = batch.pop(external_id)
                self._skip_duplicate(line, is_identical=row_hash == stored_hash)

    def _save(self, batch: _Batch, writer: ContactWriter) -> None:
        changes = {}
        for external_id, (line, row_hash, data) in batch.items():
            if (cells := self._decode_cells(line, data)) is not None:
                values, unstored = self._read_values(line, cells)
                changes[line] = Change(external_id, values, row_hash, unstored)
        if not changes:
            return
        for line, saved in zip(changes, writer.save(list(changes.values())), strict=True):
            if saved.outcome is Outcome.ERASED or saved.number is None:
                self._report.skip(line, "this person was erased")
                continue
            self._finished.add(saved.number)
            self._report.counts[saved.outcome] += 1
            if saved.invalid:
                self._report.add_problem("invalid", line, f"Invalid value in: {', '.join(saved.invalid)}.")

    def _decode_cells(self, line: int, data: bytes) -> list[str] | None:
        """Decode one imported row into a list of cells, one for each mapped column.

        If the row is unreadable, record the problem in the import report and return None.
        """
        try:
            _, *cells = data.decode().split(_CELL_SEPARATOR)
        except UnicodeDecodeError:
            self._report.reject(line, describe_unreadable(data.decode(errors="surrogatepass").split(_CELL_SEPARATOR)))
            return None
        if len(cells) != len(self._columns):
            self._report.reject(line, "a value is not plain text")
            return None
        return cells

    def _read_values(self, line: int, cells: list[str]) -> tuple[dict[str, str], list[tuple[FieldType, str]]]:
        """Return a row's value for each field, and the cells that hold further values."""
        values: dict[str, str] = {}
        unstored: list[tuple[FieldType, str]] = []
        for (key, field_type), text in zip(self._columns, cells, strict=True):
            if text == ABSENT:
                if self._is_full:
                    values.setdefault(key, "")
            elif field_type in FALLBACK_TYPES:
                first, _, more = text.strip().partition(_VALUE_SEPARATOR)
                values[key] = values.get(key) or first
                if more or first not in {"", values[key]}:
                    unstored += [(field_type, each) for each in text.split(_VALUE_SEPARATOR)]
                    self._report.add_problem("several", line, f"Several values for {key}. The first was imported.")
            else:
                values[key] = text
        return values, unstored

    def _load_deletable(self) -> None:
        after: str | None = ""
        while after is not None:
            ((numbers, after),) = self._query(_LIST_NUMBERS, after=after)
            self._deletable.update(numbers or [])

    def _delete_missing(self, writer: ContactWriter) -> None:
        missing = iter(self._deletable - self._scanned - self._finished)
        while numbers := list(islice(missing, BATCH_SIZE)):
            self._report.counts["deleted"] += writer.delete(numbers)
            self._report.deleted_hash.update(repr(numbers).encode())
            self.report_progress()

    def _query(self, statement: str, **parameters: object) -> list[Row]:
        return execute(statement, {"tenant_id": self._tenant_id, **parameters}, prepare=False)
