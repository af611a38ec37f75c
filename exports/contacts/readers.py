"""Streams the rows of CSV, XLSX and JSON Lines files as text. No error message quotes a value from the file."""

import codecs
import csv
import io
import json
import re
import warnings
import zipfile
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from datetime import datetime, time
from decimal import Decimal
from functools import partial
from itertools import chain, islice
from typing import IO, Any, Final

from django.db import DatabaseError

from exports.contacts.fields import ContactDataError
from exports.contacts.import_settings import DELIMITERS, ImportSettings
from exports.contacts.uploads import MAX_FILE_BYTES

Row = tuple[int, list[str]]
"""The one-based line on which a record starts, and its cells."""

MAX_LINE_LENGTH: Final = 1024 * 1024
MAX_COLUMNS: Final = 1_000
MAX_XLSX_MEMORY_BYTES: Final = 50 * 1024 * 1024
"""The size limit for the parts of an XLSX workbook that must be loaded into memory, mainly its string table."""
SAMPLE_ROWS: Final = 100

ABSENT: Final = "\uffff"
"""A sentinel cell value for a key that is missing from a JSON object. Unicode reserves it for internal use."""
UNREADABLE: Final = "\0"
"""A sentinel for a cell whose value cannot be stored as text. A row with such a cell is not imported."""

_BYTE_ORDER_MARKS: Final = {codecs.BOM_UTF8: "utf-8-sig", codecs.BOM_UTF16_LE: "utf-16", codecs.BOM_UTF16_BE: "utf-16"}
_COMMON_UTF_8: Final = re.compile(rb"[\xc2-\xc5\xce-\xd1\xd7-\xd9][\x80-\xbf]|[\xe0-\xf0][\x80-\xbf]{2}")
_DELIMITER_HINT: Final = re.compile(r"sep=([,;\t|])\s*")

# openpyxl warns about styles and extensions that it would lose when saving, which does not apply to reading.
warnings.filterwarnings("ignore", category=UserWarning, module="openpyxl")


def to_text(value: object) -> str:
    """Convert a value from a workbook, a database or JSON to text that the normalization functions can parse."""
    match value:
        case str():
            return value
        case None:
            return ""
        case bool():
            return "true" if value else "false"
        case float():
            return format(Decimal(repr(value)).normalize(), "f")
        case datetime() if value.time() == time.min:
            return value.date().isoformat()
        case dict() | list():
            return UNREADABLE
    return str(value)


def read_csv(file: IO[bytes], settings: ImportSettings) -> Iterator[Row]:
    """Yield the records of a CSV file. Undecodable bytes become lone surrogates, which make a row unreadable."""
    csv.field_size_limit(MAX_LINE_LENGTH)
    lines = _read_lines(file, _detect_encoding(file, settings.encoding))
    first_lines = list(islice(lines, SAMPLE_ROWS))
    delimiter = settings.delimiter
    if first_lines and (hint := _DELIMITER_HINT.fullmatch(first_lines[0])):  # written by Excel
        delimiter = delimiter or hint[1]
        first_lines[0] = "\n"
    delimiter = delimiter or max(DELIMITERS, key=partial(_rate_delimiter, first_lines))
    reader = csv.reader(chain(first_lines, lines), delimiter=delimiter, strict=True)
    line = 1
    try:
        for cells in reader:
            if cells:
                yield line, cells
            line = reader.line_num + 1
    except csv.Error:
        # The following records cannot be located reliably, so this is more than one unreadable row.
        raise ContactDataError(f"The record on line {line} has unbalanced quotation marks.") from None


def _rate_delimiter(lines: Sequence[str], delimiter: str) -> tuple[int, int]:
    """Score a candidate delimiter by how consistently it splits the lines.

    Return (number of records, cells per record) for the most common record width.
    """
    widths: Counter[int] = Counter()
    with suppress(csv.Error):
        widths.update(len(cells) for cells in csv.reader(lines, delimiter=delimiter) if len(cells) > 1)
    return max(((count, width) for width, count in widths.items()), default=(0, 0))


def _detect_encoding(file: IO[bytes], declared: str | None) -> str:
    """Choose the encoding by byte order mark, then by the user's setting, then by the first non-ASCII block."""
    file.seek(0)
    start = file.read(3)
    if known := next((name for mark, name in _BYTE_ORDER_MARKS.items() if start.startswith(mark)), declared):
        return known
    file.seek(0)
    while block := file.read(MAX_LINE_LENGTH) + file.readline(MAX_LINE_LENGTH):
        if not block.isascii():
            invalid_bytes = len(block) - len(block.decode(errors="ignore").encode())
            # Windows-1252 can contain valid UTF-8 by accident, as in „Gruß“, but only that of rare scripts.
            return "utf-8" if invalid_bytes <= 10 * len(_COMMON_UTF_8.findall(block)) else "windows-1252"
    return "utf-8"


def _read_lines(file: IO[bytes], encoding: str) -> Iterator[str]:
    file.seek(0)
    text = io.TextIOWrapper(file, encoding=encoding, errors="surrogateescape", newline="")
    try:
        for number, line in enumerate(iter(partial(text.readline, MAX_LINE_LENGTH + 1), ""), start=1):
            if len(line) > MAX_LINE_LENGTH:
                raise ContactDataError(f"Line {number} is longer than {MAX_LINE_LENGTH:,} characters.")
            yield line
    except UnicodeError:
        raise ContactDataError(f"The file is not valid {encoding}. Choose another encoding.") from None
    finally:
        if not text.closed:
            text.detach()  # the caller owns the file


def read_json_lines(file: IO[bytes]) -> Iterator[Row]:
    """Yield the rows of a JSON Lines file. The first row, numbered 0, is a header made of all the objects' keys."""
    keys: dict[str, object] = {}
    for _, record in _read_objects(file):
        keys |= record
        if len(keys) > MAX_COLUMNS:
            raise ContactDataError(f"The objects have more than {MAX_COLUMNS:,} different keys.")
    if not keys:
        raise ContactDataError("The file contains no JSON objects. Write one object on each line.")
    yield 0, list(keys)
    for line, record in _read_objects(file):
        yield line, [to_text(record.get(key, ABSENT if record else UNREADABLE)) for key in keys]


def _read_objects(file: IO[bytes]) -> Iterator[tuple[int, dict[str, object]]]:
    """Yield the line number and JSON object of each line. A malformed line yields an empty object."""
    for number, line in enumerate(_read_lines(file, "utf-8-sig"), start=1):
        if line.isspace():
            continue
        try:
            record = json.loads(line)
        except (ValueError, RecursionError):
            record = None
        yield number, record if isinstance(record, dict) else {}


def read_xlsx(file: IO[bytes], decimal_separator: str) -> Iterator[Row]:
    """Yield the rows of a workbook's first sheet without trailing empty cells. Formulas yield their saved results."""
    import openpyxl  # noqa: PLC0415 - slow to import, and most processes never read a workbook

    try:
        _check_workbook_size(file)
        with closing(openpyxl.load_workbook(file, read_only=True, data_only=True, keep_links=False)) as workbook:
            sheet: Any = workbook.worksheets[0]
            sheet.reset_dimensions()  # some programs declare too few rows, which would truncate the import
            for line, row in enumerate(sheet.iter_rows(), start=1):
                cells = [_format_cell(cell, decimal_separator) for cell in row]
                while cells and not cells[-1]:
                    cells.pop()
                if cells:
                    yield line, cells
    except (ContactDataError, DatabaseError):
        raise
    except Exception:  # noqa: BLE001 - openpyxl raises a dozen unrelated types for damaged files
        raise ContactDataError("The file is not a readable XLSX workbook. Save it again, or as CSV.") from None


def _check_workbook_size(file: IO[bytes]) -> None:
    with zipfile.ZipFile(file) as archive:
        sizes = {member.filename: member.file_size for member in archive.infolist()}
    in_memory = sum(size for name, size in sizes.items() if not name.startswith(("xl/worksheets/", "xl/media/")))
    if in_memory > MAX_XLSX_MEMORY_BYTES or sum(sizes.values()) > MAX_FILE_BYTES:
        raise ContactDataError("The workbook is too large. Save it as CSV.")


def _format_cell(cell: Any, decimal_separator: str) -> str:
    text = to_text(cell.value)
    if isinstance(cell.value, float):
        return text.replace(".", decimal_separator)
    if isinstance(cell.value, int) and set(cell.number_format) == {"0"}:
        return text.zfill(len(cell.number_format))  # a postal code such as 01067
    return text
