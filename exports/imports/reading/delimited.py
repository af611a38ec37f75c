"""Streams the rows of a CSV file, whatever its delimiter is. No error message quotes a value from the file."""

import csv
import io
import re
from collections import Counter
from collections.abc import Generator, Iterable, Iterator
from contextlib import closing, suppress
from functools import partial
from itertools import chain, islice
from typing import Final, NamedTuple

from exports.contacts.fields import ContactDataError
from exports.contacts.values import (
    MAX_COLUMNS,
    MAX_LINE_LENGTH,
)
from exports.import_settings import DELIMITERS
from exports.imports.reading.aliases import count_known_headers
from exports.imports.reading.charsets import detect_encoding
from exports.imports.reading.readers import (
    MAX_BATCH_ROWS,
    MAX_SAMPLE_ROWS,
    SEPARATOR,
    Batch,
    Reader,
    read_blocks,
)
from exports.imports.reading.stray_quotes import StrayQuotes

_MAX_RATED_LENGTH: Final = 64 * 1024
"""The number of characters that are examined to detect the delimiter."""
_DELIMITER_HINT: Final = re.compile(r"sep=([,;\t|])\s*")
_DELIMITER_NAMES: Final = dict(zip(DELIMITERS, ("comma", "semicolon", "tab", "vertical bar"), strict=True))
_PADDING: Final = re.compile(r"(?<![^\0]) ++|(?<! ) ++(?![^\0])")
"""The spaces at either end of each cell of a record."""
_TEXT_FORMATS: Final = {
    r"<(!doctype html|!--|html|head|body|meta|style|table|div)|MIME-Version:": (
        "This file is a web page (HTML), whatever its name says. Open it in a spreadsheet, and save it as XLSX or CSV."
    ),
    r"<\?xml": "This file is XML, whatever its name says. Open it in a spreadsheet, and save it as XLSX or CSV.",
    r"BEGIN:VCARD": "This file is in the vCard format. Export the contacts as CSV.",
    r'(\[\s*)?\{\s*"': "This file is JSON. Save it as CSV, or import it as JSON Lines with the API or the command.",
}


class _Dialect(NamedTuple):
    """How a file writes its rows.

    Attributes:
        width: The usual number of cells, or 0 if a program wrote the file and its quotation marks are beyond doubt.
        is_padded: Whether a space follows the delimiters, and belongs to no value.
    """

    delimiter: str
    width: int = 0
    is_padded: bool = False


class CsvReader(Reader):
    """Reads delimited text. Bytes that cannot be decoded become surrogates, which make their cell unreadable."""

    _quotes: StrayQuotes | None = None

    def read(self) -> Generator[Batch]:
        csv.field_size_limit(MAX_LINE_LENGTH)
        encoding, doubt = detect_encoding(self._file, self._settings.encoding, self._answers)
        if doubt:
            self.notes.append(doubt)
        with closing(read_blocks(self._file, encoding)) as blocks:
            if first := next(blocks, None):
                delimiter = self._find_delimiter(first)
                self.layout += [encoding.removesuffix("-sig").upper(), _DELIMITER_NAMES[delimiter]]
                dialect = _Dialect(delimiter)
                if not self._settings.is_query_result:
                    dialect = _find_dialect(first, delimiter)
                self._quotes = StrayQuotes(delimiter, dialect.width, self._answers)
                yield from self._parse(chain([first], blocks), dialect, self._quotes)

    def ask(self) -> None:
        if self._quotes:
            self._quotes.ask()

    def _find_delimiter(self, lines: list[str]) -> str:
        """Return the delimiter, and blank out the line in which Excel may have declared it."""
        text = "".join(lines)[:_MAX_RATED_LENGTH]
        for pattern, message in _TEXT_FORMATS.items():
            if re.match(pattern, text.lstrip(), re.IGNORECASE):
                raise ContactDataError(message)

        hint = _DELIMITER_HINT.fullmatch(lines[0])
        if hint:
            lines[0] = "\n"
        if self._settings.delimiter:
            return self._settings.delimiter
        if hint:
            return hint[1]
        return max(DELIMITERS, key=partial(_rate_delimiter, text))

    def _parse(self, blocks: Iterable[list[str]], dialect: _Dialect, quotes: StrayQuotes) -> Iterator[Batch]:
        first_line = 1
        lines: list[str] = []  # a quoted value can continue in the next block
        for block in chain(blocks, [[]]):
            if block:
                self.ends_mid_line = not block[-1].endswith(("\r", "\n"))
            lines += block
            while lines:
                rest, parsed = _parse_lines(lines, first_line, dialect, quotes)
                if not parsed:
                    if block and sum(map(len, lines)) <= MAX_LINE_LENGTH:
                        break
                    rest, parsed = _parse_unbalanced(lines[0], first_line, quotes), 1
                _check_widths(rest)
                if dialect.is_padded:
                    rest.records[:] = [_PADDING.sub("", record) for record in rest.records]
                while rest.lines:
                    batch, rest = rest.split(MAX_BATCH_ROWS)
                    yield batch
                first_line += parsed
                del lines[:parsed]


def _parse_lines(lines: list[str], first_line: int, dialect: _Dialect, quotes: StrayQuotes) -> tuple[Batch, int]:
    """Return the first records, and the number of lines that they take.

    They end before an incomplete or malformed record, or with one that has a stray quotation mark.
    """
    delimiter = dialect.delimiter
    # The reader takes only records with quotes from `remaining`. The others are many times as fast without it.
    remaining = iter(lines)
    reader = csv.reader(remaining, delimiter=delimiter, skipinitialspace=dialect.is_padded, strict=True)
    line_numbers, records = [], []
    parsed = 0
    with suppress(csv.Error):
        while parsed < len(lines):
            if '"' in lines[parsed]:
                before = reader.line_num
                cells = next(reader)
                count = reader.line_num - before
                line_numbers.append(first_line + parsed)
                is_odd = count > 1 or len(cells) < dialect.width
                if is_odd and quotes.are_rows(first_line + parsed, lines[parsed : parsed + count], cells):
                    records.append(SEPARATOR.join(quotes.split(lines[parsed])))
                    return Batch(line_numbers, records), parsed + 1
                records.append(SEPARATOR.join(cells))
                parsed += count
            else:
                if text := next(remaining).rstrip("\r\n"):
                    records.append(text.replace(delimiter, SEPARATOR))
                    line_numbers.append(first_line + parsed)
                parsed += 1
    return Batch(line_numbers, records), parsed


def _parse_unbalanced(line: str, number: int, quotes: StrayQuotes) -> Batch:
    if quotes.is_row(line):
        return Batch([number], [SEPARATOR.join(quotes.split(line))])
    quotes.ask()
    # Fail the import instead of skipping the row, because later records cannot be located reliably.
    raise ContactDataError(f"The record on line {number} has unbalanced quotation marks.")


def _check_widths(batch: Batch) -> None:
    if max(map(len, batch.records), default=0) >= MAX_COLUMNS:
        for line, record in zip(*batch, strict=True):
            if record.count(SEPARATOR) >= MAX_COLUMNS:
                raise ContactDataError(f"Line {line} has more than {MAX_COLUMNS:,} columns.")


class _Rating(NamedTuple):
    """How well a delimiter fits a file. The greater rating is the better, and the first difference decides."""

    known_headers: int = 0
    share_of_split_rows: float = 0
    share_with_usual_width: float = 0
    usual_width: int = 0


def _read_first_rows(text: str, delimiter: str, *, is_padded: bool = False) -> list[list[str]]:
    reader = csv.reader(io.StringIO(text, newline=""), delimiter=delimiter, skipinitialspace=is_padded)
    rows: list[list[str]] = []
    with suppress(csv.Error):
        rows.extend(islice(filter(None, reader), MAX_SAMPLE_ROWS))
    return rows


def _find_dialect(lines: list[str], delimiter: str) -> _Dialect:
    text = "".join(lines)[:_MAX_RATED_LENGTH]
    later_cells = [cell for cells in _read_first_rows(text, delimiter) for cell in cells[1:] if cell]
    is_padded = 2 * sum(cell.startswith(" ") for cell in later_cells) > len(later_cells)
    widths = Counter(map(len, _read_first_rows(text, delimiter, is_padded=is_padded)))
    width = max(widths, key=lambda width: (width * widths[width], width), default=1)
    return _Dialect(delimiter, width, is_padded)


def _rate_delimiter(text: str, delimiter: str) -> _Rating:
    rows = _read_first_rows(text, delimiter)
    widths = Counter(len(cells) for cells in rows if len(cells) > 1)
    if not widths:
        return _Rating()

    known_headers = max(map(count_known_headers, rows))
    if known_headers == 1:  # One name says nothing about what separates names.
        known_headers = 0
    share_of_split_rows = widths.total() / len(rows)
    is_single_column = not known_headers and len(rows[0]) == 1 and count_known_headers(rows[0]) == 1
    if is_single_column:  # Its values should stay whole.
        return _Rating(share_of_split_rows=-share_of_split_rows)
    usual_width = max(widths, key=lambda width: (widths[width], width))
    return _Rating(known_headers, share_of_split_rows, widths[usual_width] / len(rows), usual_width)
