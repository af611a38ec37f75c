"""Reads XLSX workbooks in a child process, because even a small file can take unlimited time and memory to parse."""

import zipfile
from collections.abc import Iterator
from datetime import datetime, time
from typing import IO, Any, Final

import openpyxl

from exports.contacts.values import MAX_FILE_BYTES, MAX_LINE_LENGTH
from exports.errors import ExportError
from exports.isolation import limit_cpu

MAX_LOADED_BYTES: Final = 50 * 1024 * 1024
"""The size limit for the parts of an XLSX file that must be loaded into memory, mainly its shared strings."""
MAX_ROWS: Final = 1_048_576
"""The maximum number of rows in an imported worksheet. This is the same as Excel's limit."""
MAX_CPU_SECONDS: Final = 60
"""The CPU time limit for reading a workbook.

The timer starts when the workbook begins to load, and restarts after every ROWS_PER_CPU_LIMIT
non-empty rows.
"""
ROWS_PER_CPU_LIMIT: Final = 1_000

_TOO_LARGE: Final = "The workbook is too large. Save it as CSV."


def read_rows(file: IO[bytes]) -> Iterator[tuple[int, list[object], int]]:
    """Yield (row number, cell values, file offset) for each non-empty row of a workbook's first sheet."""
    limit_cpu(MAX_CPU_SECONDS)
    _check_size(file)
    sheet: Any = openpyxl.load_workbook(file, read_only=True, data_only=True, keep_links=False).worksheets[0]
    sheet.reset_dimensions()  # some programs declare too few rows, which would truncate the import
    count = 0
    for line, row in enumerate(sheet.iter_rows(), start=1):
        if line > MAX_ROWS:
            raise ExportError(_TOO_LARGE)
        values = [_read_cell(cell) for cell in row]
        while values and values[-1] in {None, ""}:
            values.pop()
        if sum(len(value) for value in values if isinstance(value, str)) > MAX_LINE_LENGTH:
            raise ExportError(f"Line {line} is longer than {MAX_LINE_LENGTH:,} characters.")
        if values:
            yield line, values, file.tell()
            count += 1
            if count % ROWS_PER_CPU_LIMIT == 0:
                limit_cpu(MAX_CPU_SECONDS)


def _check_size(file: IO[bytes]) -> None:
    with zipfile.ZipFile(file) as archive:
        sizes = {member.filename: member.file_size for member in archive.infolist()}
    loaded = sum(size for name, size in sizes.items() if not name.startswith(("xl/worksheets/", "xl/media/")))
    if loaded > MAX_LOADED_BYTES or sum(sizes.values()) > MAX_FILE_BYTES:
        raise ExportError(_TOO_LARGE)


def _read_cell(cell: Any) -> object:
    match value := cell.value:
        case None | bool() | float():
            return value
        case int() if set(cell.number_format) == {"0"}:
            return str(value).zfill(len(cell.number_format))  # a postal code such as 01067
        case datetime() if value.time() == time.min:
            return value.date().isoformat()
    return str(value)
