"""Splits an imported file into title lines, a header row, data rows and footer lines."""

import io
import re
from collections import Counter, deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import chain, islice
from typing import IO, Final

from exports.contacts import readers
from exports.contacts.aliases import KNOWN_HEADERS, simplify
from exports.contacts.fields import ContactDataError
from exports.contacts.import_settings import ImportSettings
from exports.contacts.normalization import normalize_email
from exports.contacts.readers import Row
from exports.contacts.values import MAX_FILE_BYTES, TOO_LARGE

MAX_FOOTER_ROWS: Final = 20
MAX_FOOTER_CELLS: Final = 3
MAX_HEADER_LENGTH: Final = 200

_XLSX_SIGNATURE: Final = b"PK\x03\x04"
_XLS_SIGNATURE: Final = b"\xd0\xcf\x11\xe0"
_FOOTER_START: Final = re.compile(
    r"\W*(\d+ )?((grand )?totals?|sum|count|rows|records|contacts|generated|exported|report|copyright|confidential"
    r"|summe|gesamt|anzahl|erstellt)([ :)]|$)",
    re.IGNORECASE,
)
_DIGITS: Final = re.compile(r"\d+")
_SENTENCE: Final = re.compile(r": |\S \S+ \S|©")


@dataclass(slots=True)
class Table:
    """The data to import: unique column headers and rows of text.

    `rows` is a single-use iterator over all rows, including those in `sample`.
    """

    header: list[str]
    rows: Iterator[Row]
    get_percent: Callable[[], int]
    sample: Sequence[list[str]] = ()
    lines_above: Sequence[int] = ()
    may_have_footer: bool = False

    def read_body(self, id_index: int, on_footer: Callable[[int], None]) -> Iterator[Row]:
        """Yield the table's data rows, without any footer rows.

        Afterward, call `on_footer` with the line number of each footer row.
        """
        last_rows = deque(islice(self.rows, MAX_FOOTER_ROWS))
        for row in self.rows:
            last_rows.append(row)
            yield last_rows.popleft()
        rows = list(last_rows)
        start = self._find_footer(rows, id_index) if self.may_have_footer else len(rows)
        yield from rows[:start]
        for line, _ in rows[start:]:
            on_footer(line)

    def _find_footer(self, rows: Sequence[Row], id_index: int) -> int:
        """Return the index in `rows` at which the footer starts, or `len(rows)` if there is no footer.

        A row with only one non-empty cell could be a report title or a contact that has only an ID. The row is
        treated as part of the footer in two cases:

        - It has no other cells, not even empty ones, and the next row is part of the footer.
        - It follows a blank line, and a later row starts with a word such as "Total".
        """
        start = len(rows)
        has_keyword = False
        for index, (_, cells) in reversed(list(enumerate(rows))):
            filled = _get_filled(cells)
            is_adjacent = start == index + 1
            if self._is_footer(cells, id_index):
                is_keyword = bool(filled and _FOOTER_START.match(filled[0]))
                has_keyword |= is_keyword
                is_included = is_adjacent or is_keyword
            elif len(filled) == 1 and len(self.header) > 1:
                is_ragged = len(cells) == 1 and is_adjacent and start < len(rows)
                is_included = is_ragged or (has_keyword and index > 0 and _is_separated(rows[index - 1], rows[index]))
            else:
                break
            if is_included:
                start = index
        return start

    def _is_footer(self, cells: list[str], id_index: int) -> bool:
        """Return whether a row is a footer, such as a total or a remark.

        A row with missing cells is not necessarily a footer. It may be the last contact in a truncated file.
        """
        filled = _get_filled(cells)
        if not filled:
            return True
        has_other_id = id_index < len(cells) and cells[id_index].strip() not in {"", filled[0]}
        if has_other_id or len(filled) > MAX_FOOTER_CELLS:
            return False
        return bool(_FOOTER_START.match(filled[0]) or (len(filled) == 1 and _SENTENCE.search(filled[0])))


def _is_separated(above: Row, below: Row) -> bool:
    """Return whether there is a blank line between two rows, or the upper row is itself blank."""
    line, cells = above
    last_line = line + sum(cell.count("\n") for cell in cells)
    return below[0] > last_line + 1 or not _get_filled(cells)


def open_table(file: IO[bytes], settings: ImportSettings) -> Table:
    """Start reading a seekable CSV, XLSX or JSON Lines file.

    Raises:
        ContactDataError: The file is empty, too large or malformed. Reading the rows can raise this too.
    """
    size = file.seek(0, io.SEEK_END)
    if size > MAX_FILE_BYTES:
        raise ContactDataError(TOO_LARGE)
    file.seek(0)
    signature = file.read(4)
    if signature == _XLS_SIGNATURE:
        raise ContactDataError("This workbook is in the old XLS format or has a password. Save it as XLSX or CSV.")
    if settings.is_json_lines:
        rows = readers.read_json_lines(file)
    elif signature == _XLSX_SIGNATURE:
        rows = readers.read_xlsx(file, settings.parse_options.decimal_separator)
    else:
        rows = readers.read_csv(file, settings)

    rows = _limit_width(rows)
    first_rows = list(islice(rows, readers.MAX_SAMPLE_ROWS))
    header_index = 0 if settings.is_json_lines else _find_header(first_rows, settings)
    header = _name_columns(first_rows[header_index][1])
    body = first_rows[header_index + 1 :]
    if signature == _XLSX_SIGNATURE:
        body = list(_pad(body, len(header)))
        rows = _pad(rows, len(header))
    sample = [[_make_printable(cell) for cell in cells] for _, cells in body if len(cells) == len(header)]
    if not settings.is_json_lines and _is_contact(header, sample, settings):
        raise ContactDataError(
            f"Line {first_rows[header_index][0]} looks like a contact, not a header. "
            "Add a first row with the column names, or specify the line of the header."
        )
    return Table(
        header=header,
        rows=chain(body, rows),
        get_percent=lambda: 100 * file.tell() // size,
        sample=sample,
        lines_above=[line for line, _ in first_rows[:header_index]],
        may_have_footer=not settings.is_json_lines,
    )


def _limit_width(rows: Iterable[Row]) -> Iterator[Row]:
    for line, cells in rows:
        if len(cells) > readers.MAX_COLUMNS:
            raise ContactDataError(f"Line {line} has more than {readers.MAX_COLUMNS:,} columns.")
        yield line, cells


def _find_header(rows: Sequence[Row], settings: ImportSettings) -> int:
    """Return the index of the header row.

    These candidates are tried in order:

    1. The header line that the import settings specify.
    2. The first row that contains at least two known column names.
    3. The first row that has at least as many filled cells as a typical row.
    """
    filled = [_get_filled(cells) for _, cells in rows]
    if not any(filled):
        raise ContactDataError("The file is empty.")
    if settings.header_line is not None:
        lines = [line for line, _ in rows]
        if settings.header_line not in lines:
            raise ContactDataError(f"Line {settings.header_line} is not among the file's first rows.")
        return lines.index(settings.header_line)
    known = KNOWN_HEADERS | {simplify(header) for header in [*settings.columns, settings.id_column or "id"]}
    widths = Counter(len(cells) for cells in filled if cells)
    usual_width = max(widths, key=lambda width: width * widths[width])
    matches = [len(known.intersection(simplify(cell[:MAX_HEADER_LENGTH]) for cell in cells)) for cells in filled]
    recognized = (index for index, count in enumerate(matches) if count > 1)
    wide = (index for index, cells in enumerate(filled) if len(cells) >= usual_width)
    return next(chain(recognized, wide))


def _is_contact(header: Sequence[str], sample: Sequence[list[str]], settings: ImportSettings) -> bool:
    """Return whether `header` appears to contain personal data rather than column names.

    Personal data must not be saved in the import history, which stores each file's header row.
    """
    known_count = len(KNOWN_HEADERS.intersection(map(simplify, header)))
    if known_count > 1:
        return False
    if any(map(normalize_email, header)):
        return True
    if known_count or settings.header_line is not None:
        return False
    # A cell is data (an ID, date or phone number) if it differs from a value below it only in its digits.
    return any(
        _DIGITS.search(name) and any(_DIGITS.split(row[index]) == _DIGITS.split(name) for row in sample)
        for index, name in enumerate(header)
    )


def _name_columns(cells: Sequence[str]) -> list[str]:
    names: list[str] = []
    for number, cell in enumerate(cells, start=1):
        name = _make_printable(cell) or f"Column {number}"
        while name in names:
            name = f"{name} ({number})"
        names.append(name)
    return names


def _make_printable(cell: str) -> str:
    return "".join(char if char.isprintable() else " " for char in cell[:MAX_HEADER_LENGTH]).strip()


def _get_filled(cells: Sequence[str]) -> list[str]:
    return [text for cell in cells if (text := cell.strip())]


def _pad(rows: Iterable[Row], width: int) -> Iterator[Row]:
    return ((line, cells + [""] * (width - len(cells))) for line, cells in rows)
