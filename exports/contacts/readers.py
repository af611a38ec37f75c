"""Streams the rows of CSV, XLSX and JSON Lines files as text. No error message quotes a value from the file."""

import codecs
import csv
import io
import json
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from functools import partial
from itertools import chain, islice
from typing import IO, Final

from exports.contacts.fields import ContactDataError
from exports.contacts.import_settings import DELIMITERS, ImportSettings
from exports.contacts.values import MAX_LINE_LENGTH, UNREADABLE, to_text
from exports.isolation import IsolatedError, run_isolated

Row = tuple[int, list[str]]
"""One row of an imported file, as (line number, cells).

Line numbers start at 1. A row that spans several lines has the number of its first line.
"""

MAX_COLUMNS: Final = 1_000
MAX_SAMPLE_ROWS: Final = 100

ABSENT: Final = "\uffff"
"""The placeholder value for a key that is missing from an imported JSON object.

Unicode reserves U+FFFF for internal use, so it can serve as a sentinel.
"""

_MAX_RATED_LENGTH: Final = 32 * 1024
"""The maximum number of characters per line that are examined to detect the delimiter."""
_BYTE_ORDER_MARKS: Final = {codecs.BOM_UTF8: "utf-8-sig", codecs.BOM_UTF16_LE: "utf-16", codecs.BOM_UTF16_BE: "utf-16"}
_COMMON_UTF_8: Final = re.compile(rb"[\xc2-\xc5\xce-\xd1\xd7-\xd9][\x80-\xbf]|[\xe0-\xf0][\x80-\xbf]{2}")
_DELIMITER_HINT: Final = re.compile(r"sep=([,;\t|])\s*")


def read_csv(file: IO[bytes], settings: ImportSettings) -> Iterator[Row]:
    """Yield the rows of a CSV file.

    Bytes that cannot be decoded are replaced with Unicode surrogate characters. A row that contains such a
    character is treated as unreadable.
    """
    csv.field_size_limit(MAX_LINE_LENGTH)
    lines = _read_lines(file, _detect_encoding(file, settings.encoding))
    first_lines = list(islice(lines, MAX_SAMPLE_ROWS))
    delimiter = settings.delimiter
    if first_lines and (hint := _DELIMITER_HINT.fullmatch(first_lines[0])):  # written by Excel
        delimiter = delimiter or hint[1]
        first_lines[0] = "\n"
    delimiter = delimiter or max(DELIMITERS, key=partial(_rate_delimiter, first_lines))
    record_length = 0

    def measure(text: str) -> str:
        nonlocal record_length
        record_length += len(text)
        if record_length > MAX_LINE_LENGTH:  # quoted line breaks can extend a record over any number of lines
            raise csv.Error
        return text

    reader = csv.reader(map(measure, chain(first_lines, lines)), delimiter=delimiter, strict=True)
    line = 1
    try:
        for cells in reader:
            if cells:
                yield line, cells
            line = reader.line_num + 1
            record_length = 0
    except csv.Error:
        # Fail the import instead of skipping the row, because later records cannot be located reliably.
        raise ContactDataError(f"The record on line {line} has unbalanced quotation marks.") from None


def _rate_delimiter(lines: Sequence[str], delimiter: str) -> tuple[int, int]:
    """Score a candidate delimiter by how consistently it splits the lines.

    Return `(count, width)`, where `width` is the most common number of cells per row and `count` is the
    number of rows with that width. Rows with fewer than two cells are ignored.
    """
    widths: Counter[int] = Counter()
    with suppress(csv.Error):
        records = csv.reader((line[:_MAX_RATED_LENGTH] for line in lines), delimiter=delimiter)
        widths.update(len(cells) for cells in records if len(cells) > 1)
    return max(((count, width) for width, count in widths.items()), default=(0, 0))


def _detect_encoding(file: IO[bytes], declared: str | None) -> str:
    """Return a file's character encoding.

    A byte order mark takes precedence over `declared`. If there is neither, the encoding is guessed from the first
    block that contains non-ASCII bytes.
    """
    file.seek(0)
    start = file.read(3)
    if known := next((name for mark, name in _BYTE_ORDER_MARKS.items() if start.startswith(mark)), declared):
        return known
    file.seek(0)
    while block := file.read(MAX_LINE_LENGTH) + file.readline(MAX_LINE_LENGTH):
        if not block.isascii():
            invalid_bytes = len(block) - len(block.decode(errors="ignore").encode())
            # Windows-1252 text such as „Gruß“ can contain valid UTF-8 sequences, but they encode only rare scripts.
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
    """Yield the rows of a JSON Lines file as (line number, cells).

    The first row is a generated header with the line number 0. It lists every key that occurs in any object.
    """
    keys: dict[str, None] = {}
    for _, record in _read_objects(file):
        if record.keys() <= keys.keys():
            continue
        keys |= dict.fromkeys(record)
        if sum(map(len, keys)) > MAX_LINE_LENGTH:
            raise ContactDataError(f"The keys of the objects are longer than {MAX_LINE_LENGTH:,} characters in total.")
        if len(keys) > MAX_COLUMNS:
            raise ContactDataError(f"The objects have more than {MAX_COLUMNS:,} different keys.")
    if not keys:
        raise ContactDataError("The file contains no JSON objects. Write one object on each line.")
    yield 0, list(keys)
    for line, record in _read_objects(file):
        yield line, [to_text(record.get(key, ABSENT if record else UNREADABLE)) for key in keys]


def _read_objects(file: IO[bytes]) -> Iterator[tuple[int, dict[str, object]]]:
    """Yield a (line number, JSON object) pair for each nonblank line.

    If a line is malformed, the object is empty.
    """
    for number, line in enumerate(_read_lines(file, "utf-8-sig"), start=1):
        if line.isspace():
            continue
        try:
            record = json.loads(line)
        except (ValueError, RecursionError):
            record = None
        yield number, record if isinstance(record, dict) else {}


def read_xlsx(file: IO[bytes], decimal_separator: str) -> Iterator[Row]:
    """Yield the rows of the first sheet of an XLSX workbook.

    Empty cells at the end of a row are dropped. A formula is read as its last saved result.
    """
    failure = "The file is not a readable XLSX workbook, or it is too large. Save it again, or as CSV."
    file.seek(0)
    try:
        with closing(run_isolated("exports.contacts.workbooks.read_rows", file, failure)) as rows:
            for line, values, position in rows:
                file.seek(position)  # the import's progress is read from the file
                yield line, [_format_cell(value, decimal_separator) for value in values]
    except IsolatedError as error:
        raise ContactDataError(str(error)) from None


def _format_cell(value: object, decimal_separator: str) -> str:
    text = to_text(value)
    return text.replace(".", decimal_separator) if isinstance(value, float) else text
