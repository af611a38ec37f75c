"""Fits the rows of a file to its header, where that needs no guess about the column that a value belongs to."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import repeat
from typing import Final, Protocol

from pyroaring import BitMap

from exports.contacts.fields import ContactDataError
from exports.contacts.values import MAX_LINE_LENGTH
from exports.imports.reading.aliases import PERSONAL_HEADERS, simplify
from exports.imports.reading.readers import SEPARATOR, Batch, Reader
from exports.imports.reading.workbook_reader import WorkbookReader

_SHORT: Final = "Rows with fewer cells than the header, whose missing cells were read as empty"
_TRAILING: Final = "Rows that end with a surplus delimiter, which was ignored"
_OUTSIDE: Final = "Rows with values to the right of the last header, which were ignored"


class RowLog(Protocol):
    """Receives the line number of each row that is left out, and the reason as a clause."""

    def skip(self, line: int, reason: str) -> None:
        """Record a row that holds no record, such as a title."""

    def reject(self, line: int, reason: str, cells: Sequence[str]) -> None:
        """Record a row that may hold a record, but cannot be read."""

    def remark(self, line: int, message: str) -> None:
        """Record a sentence about a row that is not left out."""


class RowRepair:
    """Pads, trims or leaves out the rows that do not have one cell per column and an ID.

    Args:
        first_rows: The first data rows, which show what is usual in this file.
        id_index: The index of the column that identifies a row, if there is one.
        tag_columns: The columns to which continuation rows add their values.
    """

    def __init__(
        self,
        header: Sequence[str],
        first_rows: Sequence[list[str]],
        reader: Reader,
        log: RowLog,
        *,
        id_index: int | None,
        tag_columns: Collection[str],
        tag_separator: str,
    ) -> None:
        self._width = width = len(header)
        self._reader = reader
        self._log = log
        self._id_index = id_index
        self._tag_indexes = {index for index, name in enumerate(header) if name in tag_columns}
        self._tag_separator = tag_separator
        self._personal_indexes = {index for index, name in enumerate(header) if simplify(name) in PERSONAL_HEADERS}
        self._names = list(map(simplify, header))
        name = header[id_index or 0].lower()
        # Each of several files that were joined brings its header, and perhaps a byte order mark.
        self._marked_ids = (f"\ufeff{name}", f'\ufeff"{name}')
        self._header_cells = set(map(str.lower, header))  # Its columns may be in another order.

        complete = [cells for cells in first_rows if len(cells) >= width]
        self._id_shapes = set(map(self._get_id_shape, complete or first_rows[:1]))
        # An unquoted delimiter shifts the cells after it. If the last column is empty, that looks like a surplus one.
        exact = [cells for cells in complete if len(cells) == width]
        self._has_surplus_delimiters = 2 * len(exact) < len(complete) or all(cells[-1] for cells in exact)

        self.short_rows: defaultdict[int, BitMap] = defaultdict(BitMap)
        self._previous_width = width
        self._counts: Counter[str] = Counter()
        self._first_lines: dict[str, int] = {}

    def apply(self, batches: Iterable[Batch]) -> Iterator[Batch]:
        """Yield the rows with one cell per column, and tell the log about those that are left out."""
        result = Batch([], [])
        last_line = 0
        last_width = width_above = self._width
        for batch in batches:
            if not batch.lines:
                continue
            if self._are_regular(batch.records):
                result.extend(batch)
                self._previous_width = self._width
            else:
                for line, cells in zip(batch.lines, batch.list_rows(), strict=True):
                    self._add_or_skip_row(result, line, cells)
                    self._previous_width = len(cells)

            last_line = batch.lines[-1]
            for record in batch.records[-2:]:
                width_above = last_width
                last_width = record.count(SEPARATOR) + 1
            ready, result = result.split(-1)  # The next row can still change the last one.
            yield ready

        # A file that was cut off ends without a line break, in a row that is short unlike the one above.
        is_oddly_short = last_width < self._width and last_width != width_above
        if self._reader.ends_mid_line and is_oddly_short and result.lines == [last_line]:
            self._withdraw(result, last_width)
        yield result

    def list_notes(self) -> list[str]:
        notes = []
        for text, count in self._counts.items():
            if count:
                notes.append(f"{text}: {count:,}, first on line {self._first_lines[text]}.")
        return notes

    def _are_regular(self, records: Sequence[str]) -> bool:
        """Return whether every row has one cell per column and an ID. This is the fast path for most batches."""
        if set(map(str.count, records, repeat(SEPARATOR))) != {self._width - 1}:
            return False
        index = self._id_index or 0
        ids = [record.split(SEPARATOR, index + 1)[index].strip() for record in records]
        return all(ids) and not self._has_header_id(ids)

    def _has_header_id(self, ids: Iterable[str]) -> bool:
        text = SEPARATOR.join(ids).lower()
        has_name = not self._header_cells.isdisjoint(text.split(SEPARATOR))
        return has_name or any(marked in text for marked in self._marked_ids)

    def _is_header(self, line: int, cells: list[str]) -> bool:
        """Return whether a row repeats the header. Raise ContactDataError if it starts a table with other columns."""
        if not self._has_header_id([cells[self._id_index or 0].strip()]):
            return False
        names = list(map(simplify, cells))
        # The header has given a number to each of its empty or repeated names.
        if all(map(str.startswith, self._names, names, strict=False)):
            return True
        if len(set(names).intersection(self._names)) > 1:
            raise ContactDataError(f"Line {line} is a second header, with other columns. Import each part by itself.")
        return False

    def _add_or_skip_row(self, result: Batch, line: int, cells: list[str]) -> None:
        fitted = (cells + [""] * (self._width - len(cells)))[: self._width]
        has_surplus = any(map(str.strip, cells[self._width :]))
        if not any(map(str.strip, cells)):
            self._log.skip(line, "the row is empty")
        elif self._is_header(line, fitted):
            self._log.skip(line, "it repeats the header")
        elif result.records and not has_surplus and self._is_continuation(fitted, result.records[-1]):
            self._continue(result, line, fitted)
        elif len(cells) == self._width or isinstance(self._reader, WorkbookReader):  # a workbook's cells cannot shift
            result.append(line, fitted)
            if has_surplus:
                self._count(_OUTSIDE, line)
        elif len(cells) > self._width and not has_surplus and self._has_surplus_delimiters:
            result.append(line, fitted)
            self._count(_TRAILING, line)
        elif len(cells) < self._width and self._get_id_shape(cells) in self._id_shapes:
            result.append(line, fitted)
            self._count(_SHORT, line)
            self.short_rows[len(cells)].add(line)
        else:
            # An unquoted line break splits a row into two short ones, of which the second has no real ID.
            is_second_half = len(cells) > 1 and self._previous_width + len(cells) == self._width + 1
            if is_second_half and result.lines[-1:] == [line - 1]:
                self._withdraw(result, self._previous_width)
            self._reject(line, len(cells), cells)

    def _is_continuation(self, cells: list[str], record_above: str) -> bool:
        """Return whether a row only lists more values for the row above, as Odoo and Shopify write them."""
        if self._id_index is None or cells[self._id_index].strip() or cells[0].strip():
            return False
        above = record_above.split(SEPARATOR)
        filled = {index for index, cell in enumerate(cells) if cell.strip()}
        if filled <= self._tag_indexes:
            return True

        # Otherwise, it has a few further values of columns that the row above fills, and names no person.
        if len(filled) >= self._width / 2 or filled & self._personal_indexes:
            return False
        return all(above[index] and "@" not in cells[index] for index in filled)

    def _continue(self, result: Batch, line: int, cells: list[str]) -> None:
        """Add the tags of a continuation row to the last row of `result`."""
        above = result.records[-1].split(SEPARATOR)
        indexes = [index for index in self._tag_indexes if cells[index].strip()]
        if any(len(above[index]) > MAX_LINE_LENGTH for index in indexes):
            self._log.reject(line, "the row above has too many tags", above + cells)
            return
        for index in indexes:
            above[index] = self._tag_separator.join(filter(None, (above[index], cells[index])))
        result.records[-1] = SEPARATOR.join(above)
        effect = "only its tags were added to that row" if indexes else "its values were not imported"
        self._log.skip(line, f"the row continues the one above, and {effect}")

    def _get_id_shape(self, cells: list[str]) -> str:
        """Classify a row's ID coarsely, to tell it from a piece of text that only happens to be in that column."""
        if self._id_index is None or self._id_index >= len(cells):
            return ""
        text = cells[self._id_index].strip()
        if not text:
            return ""
        if "@" in text:
            return "address"
        if " " in text:
            return "words"
        if any(map(str.isdigit, text)):
            return "code"
        return "word"

    def _withdraw(self, result: Batch, width: int) -> None:
        """Reject the last row of `result`, which was accepted as a short row."""
        self._counts[_SHORT] -= 1
        self._reject(result.lines.pop(), width, result.records.pop().split(SEPARATOR))

    def _reject(self, line: int, width: int, cells: Sequence[str]) -> None:
        self._log.reject(line, f"expected {self._width} cells, found {width}", cells)

    def _count(self, text: str, line: int) -> None:
        if not self._counts[text]:
            self._first_lines[text] = line
        self._counts[text] += 1
