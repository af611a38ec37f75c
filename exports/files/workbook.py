"""Lays out rows as an Excel workbook, in constant memory.

A typed cell is made from the cell's text, so it never says more than another layout would (invariant I11).
"""

import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from datetime import UTC, date, datetime
from functools import cache, partial
from pathlib import Path
from typing import IO, Final

lazy import xlsxwriter
lazy from xlsxwriter.exceptions import FileCreateError, FileSizeError
lazy from xlsxwriter.format import Format

from exports.choices import FieldType
from exports.compat.sheet_rows import close_row_file
from exports.contracts.column_formats import ColumnFormat
from exports.contracts.contract import ContentTerms
from exports.contracts.notations import compile_date_reader
from exports.contracts.selection import Column
from exports.errors import ExportBuildError
from exports.files.cells import MAX_CELL_LENGTH, join_cells
from exports.files.conditions import Fields
from exports.files.layout import FIND_THE_CONTACT

MAX_ROWS: Final = 1_048_575
"""What a sheet holds below its header row."""
MAX_DIGITS: Final = 15
"""Excel rounds a longer number."""
MIN_DATE: Final = date(1900, 3, 1)
"""Excel has no dates before 1900, and counts a 29 February in that year, which other programs do not."""
MIN_COLUMN_WIDTH: Final = 18
"""In characters. Excel shows #### for a date or a number that does not fit."""

_CREATED: Final = datetime(1980, 1, 1, tzinfo=UTC)
"""Takes the place of the current time, so that equal rows give equal bytes."""

_WriteCell = Callable[[int, int, str], int]
"""Takes a row, a column and the cell's text. Like the library's methods, it returns 0 if the cell fits."""


class _Output:
    """The stream that the library zips into. It cannot seek, and it is where a stop signal interrupts the zipping."""

    def __init__(self, stream: IO[bytes], check_stop: Callable[[], None]) -> None:
        self._stream = stream
        self._check_stop = check_stop
        self.is_abandoned = False

    def write(self, data: bytes) -> int:
        # After a failure, the library leaves its archive open, and the garbage collector writes the archive's end.
        if not self.is_abandoned:
            self._check_stop()
            self._stream.write(data)
        return len(data)

    def flush(self) -> None:
        """Do nothing. `zipfile` requires this method."""


@contextmanager
def open_workbook(
    stream: IO[bytes], contract: ContentTerms, fields: Fields, scratch: Path, check_stop: Callable[[], None]
) -> Iterator[WorkbookWriter]:
    """Yield a writer whose plaintext scratch files are all in the directory `scratch`, which the caller removes."""
    output = _Output(stream, check_stop)
    book = xlsxwriter.Workbook(output, {"constant_memory": True, "tmpdir": str(scratch)})
    book.set_properties({"created": _CREATED})
    try:
        yield WorkbookWriter(book, contract, fields)
    finally:
        output.is_abandoned = True
        for sheet in book.worksheets():
            close_row_file(sheet)


class WorkbookWriter:
    def __init__(self, book: xlsxwriter.Workbook, contract: ContentTerms, fields: Fields) -> None:
        self.cut: Counter[str] = Counter()
        self._book = book
        self._sheet = book.add_worksheet("Contacts")
        self._columns = contract.columns
        self._get_format: Callable[[str], Format] = cache(lambda pattern: book.add_format({"num_format": pattern}))
        self._write_text: _WriteCell = self._sheet.write_string
        self._cell_writers = [self._choose_writer(column, fields) for column in contract.columns]
        self._row = 0

    def begin(self, rows: int) -> None:
        if rows > MAX_ROWS:
            raise ExportBuildError(
                f"The file has {rows:,} rows, but a sheet holds {MAX_ROWS:,}.",
                "Select fewer contacts, or choose another layout in the contract.",
            )
        bold = self._book.add_format({"bold": True})
        for index, column in enumerate(self._columns):
            self._sheet.set_column(index, index, max(MIN_COLUMN_WIDTH, len(column.title) + 2))
            self._sheet.write_string(0, index, column.title, bold)
        self._sheet.freeze_panes(1, 0)
        # Excel would offer to convert each postal code to a number.
        self._sheet.ignore_errors({"number_stored_as_text": "A1:XFD1048576"})

    def write(self, rows: Sequence[memoryview]) -> None:
        cells = join_cells(rows, "utf-8").decode().split("\t")
        count = len(self._columns)
        for start in range(0, count * len(rows), count):
            self._row += 1
            self._write_row(self._row, cells[start : start + count])

    def end(self, _rows: int) -> None:
        try:
            self._book.close()
        except FileCreateError as error:
            raise error.args[0] from None  # The OSError, which says whether the disk is full.
        except FileSizeError:
            raise ExportBuildError(
                "The sheet exceeds 2 GiB before compression.", "Send fewer contacts or columns, or choose CSV."
            ) from None

    def _write_row(self, row: int, cells: list[str]) -> None:
        if not any(cells):  # Readers would not count it if it were the last.
            self._sheet.write_blank(row, 0, None, self._get_format("@"))
        writers = self._cell_writers
        for index, text in enumerate(cells):
            if text and writers[index](row, index, text):
                raise ExportBuildError(
                    f"In row {row}, “{self._columns[index].title}” is longer than the {MAX_CELL_LENGTH:,} characters "
                    "that a cell holds.",
                    FIND_THE_CONTACT,
                )

    def _choose_writer(self, column: Column, fields: Fields) -> _WriteCell:
        if column.format is ColumnFormat.NORMALIZED and fields[column.field].type == FieldType.NUMBER:
            return self._write_number
        if column.format is ColumnFormat.DATE and (reader := compile_date_reader(column.value)):
            # Unless it is escaped, a separator follows the locale of whoever opens the file.
            pattern = re.sub(r"[^dmy]", r"\\\g<0>", column.value.lower())
            return partial(self._write_date, reader, self._get_format(pattern))
        return self._write_text

    def _write_number(self, row: int, index: int, text: str) -> int:
        whole, point, decimals = text.removeprefix("-").partition(".")
        if len(whole.lstrip("0") + decimals) > MAX_DIGITS:
            return self._write_text(row, index, text)
        # Without a format, Excel shows twelve digits as 1.23457E+11.
        return int(
            self._sheet.write_number(row, index, float(text), self._get_format(f"0{point}{'0' * len(decimals)}"))
        )

    def _write_date(self, reader: re.Pattern[str], cell_format: Format, row: int, index: int, text: str) -> int:
        parts = reader.fullmatch(text)
        if parts and (day := date(int(parts["y"]), int(parts["m"]), int(parts["d"]))) >= MIN_DATE:
            return int(self._sheet.write_datetime(row, index, day, cell_format))
        return self._write_text(row, index, text)
