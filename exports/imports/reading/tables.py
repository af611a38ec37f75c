"""Finds the table in an imported file: its header and its data rows, without titles and footers.

A value is read as the file's author sees it, or it is reported. Nothing here depends on what the rows describe.
"""

import re
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from itertools import chain
from typing import IO, Final

from pyroaring import BitMap

from exports.contacts.fields import ContactDataError
from exports.contacts.normalization import normalize_boolean, normalize_email
from exports.contacts.phones import PhoneLength, has_phone_length
from exports.contacts.spreadsheets import unwrap
from exports.contacts.values import MAX_HEADER_LENGTH, NO_RESULT
from exports.import_settings import DELIMITERS, FALSE_MARKERS, NULL_MARKERS, ImportSettings
from exports.imports.reading.aliases import KNOWN_HEADERS, count_known_headers, simplify
from exports.imports.reading.clues import SUMMARY_START, Identity
from exports.imports.reading.formats import open_reader
from exports.imports.reading.garbled_text import is_garbled
from exports.imports.reading.irregular_rows import RowLog, RowRepair
from exports.imports.reading.questions import Answers, Memory
from exports.imports.reading.readers import DECIMAL_POINT, MAX_SAMPLE_ROWS, SEPARATOR, Batch, Reader, Row
from exports.imports.reading.workbook_reader import ZERO_RESULT, WorkbookReader

MAX_FOOTER_ROWS: Final = 20
MAX_FOOTER_CELLS: Final = 3
MAX_GARBLED_ROWS: Final = 1_000
"""How many garbled rows are named. Checking one takes longer than importing it."""

_UNUSED: Final = "the row has only formulas, and identifies nobody"
_UNDERLINE: Final = re.compile(r"-+")
_DIGITS: Final = re.compile(r"\d+")
_PHONE_NUMBER: Final = re.compile(rf"\+?[ ()/.-]*(\d[ ()/.-]*){{{PhoneLength.IDENTIFYING},}}")
_WORD: Final = re.compile(r"(^|\s)[^\W\d]{3,}($|\s)")
_SENTENCE: Final = re.compile(r": |[^\W\d] \S+ \S|©")


class EmptyFileError(ContactDataError):
    """A file has neither a header nor rows."""


@dataclass
class Table:
    """Unique column headers, and rows of text that can be read once.

    Attributes:
        notes: Remarks for the user about the whole table. The list is complete after `read()`.
        answers: Those that were used are known after `read()`.
        short_rows: The lines of the rows that `read()` has filled up with empty cells, by how many cells they had.
        zero_results: As in `Reader`. It is complete for the rows that `read()` has yielded.
        identity: For a table without an ID column, set this before `read()`.
        has_typed_numbers: Whether the source tells numbers from text, so that they have no locale's format.
    """

    header: list[str]
    batches: Iterator[Batch]
    get_percent: Callable[[], int]
    sample: Sequence[list[str]] = ()
    notes: list[str] = field(default_factory=list)
    layout: Sequence[str] = ()
    answers: Answers = field(default_factory=Answers)
    has_typed_numbers: bool = False
    short_rows: Mapping[int, BitMap] = field(default_factory=dict, init=False)
    zero_results: Mapping[int, BitMap] = field(default_factory=dict, init=False)
    identity: Identity = field(default=Identity(), init=False)
    _is_marker_settled: bool = field(default=False, init=False)
    _garbled_rows: int = field(default=0, init=False)

    def read(
        self, settings: ImportSettings, log: RowLog, tag_columns: Collection[str] = (), yes_no: Collection[str] = ()
    ) -> Iterator[Batch]:
        """Yield the data rows in non-empty batches. Each row has one cell per column.

        Args:
            settings: Gives the ID column if there is one, the marker for empty values, and the decimal separator.
            log: Is told about each row that is left out.
            tag_columns: The columns to which continuation rows add their values.
            yes_no: The columns in which `false` is a value, even if it is the marker.
        """
        marker = settings.null_marker
        # Whoever chose to have no marker saw only the sample.
        self._is_marker_settled = marker is not None and bool(marker or find_null_marker(self.sample))
        kept = set()
        if marker in FALSE_MARKERS:
            kept = {index for index, name in enumerate(self.header) if name in yes_no or _has_true(self.sample, index)}
        elif marker is None and settings.id_column and (seen := find_false_marker(self.header, self.sample)):
            self._note_marker(seen)
        if settings.id_column:
            id_index = self.header.index(settings.id_column)
            self.identity = Identity([id_index], id_header=settings.id_column, yes_no_headers=yes_no)
        for batch in self._read_data(settings, log, tag_columns):
            if marker:
                batch.records[:] = [_clear(marker, row, kept) if marker in row else row for row in batch.records]
            if batch.records:
                yield batch

    def inspect(self, lines: Sequence[int], records: Sequence[str], log: RowLog) -> None:
        """Report NULL markers and garbled text in rows from `read()`. Searching unchanged rows would be slow."""
        if not self._is_marker_settled and (seen := find_null_marker([records])):
            self._is_marker_settled = True
            self._note_marker(seen)
        for line, record in zip(lines, records, strict=True):
            if self._garbled_rows < MAX_GARBLED_ROWS and is_garbled(record):
                self._garbled_rows += 1
                log.remark(line, "Letters were garbled before this file was saved, as in “Ã¼” for “ü”.")

    def _note_marker(self, marker: str) -> None:
        advice = "choose it under “Read as empty” in the mapping, or pass it as the null marker"
        self.notes.append(f"Cells that contain {marker} were read as text. If it means empty, {advice}.")

    def _read_data(self, settings: ImportSettings, log: RowLog, tag_columns: Collection[str]) -> Iterator[Batch]:  # noqa: ARG002
        return self.batches


@dataclass(kw_only=True)
class _Sheet(Table):
    """A table that was laid out for people, so it can have titles, footers and irregular rows."""

    reader: Reader
    lines_above: Sequence[int]
    underlines: Sequence[int]
    first_rows: Sequence[list[str]]
    has_only_identifiers: bool

    def _read_data(self, settings: ImportSettings, log: RowLog, tag_columns: Collection[str]) -> Iterator[Batch]:
        for line in self.lines_above:
            log.skip(line, "above the header")
        for line in self.underlines:
            log.skip(line, "it only underlines the header")
        id_index = self.header.index(settings.id_column) if settings.id_column else None
        repair = RowRepair(
            self.header,
            self.first_rows,
            self.reader,
            log,
            id_index=id_index,
            tag_columns=tag_columns,
            tag_separator=settings.tag_separator or ";",
        )
        self.short_rows = repair.short_rows
        self.zero_results = self.reader.zero_results
        self.reader.identity = self.identity
        point = settings.decimal_separator or "."
        if isinstance(self.reader, WorkbookReader):
            find_unused = self.reader.find_unused
            batches = (_drop(each, find_unused(each), lambda line: log.skip(line, _UNUSED)) for each in self.batches)
            for batch in repair.apply(self._drop_footer(batches, id_index or 0, log)):
                batch.records[:] = [record.replace(DECIMAL_POINT, point) for record in batch.records]
                zero_ids = BitMap() if id_index is None else self.zero_results[id_index]
                yield _drop(batch, zero_ids, lambda line: log.reject(line, ZERO_RESULT, [NO_RESULT]))
        else:
            yield from repair.apply(self._drop_footer(self.batches, id_index or 0, log))

        self.reader.ask()
        self.notes += repair.list_notes()
        for line in self.reader.hidden_lines:
            log.skip(line, "the row is hidden")
        if count := len(self.reader.hidden_lines):
            self.notes.append(f"Hidden or filtered rows were not imported: {count:,}. To import them, unhide them.")

    def _drop_footer(self, batches: Iterable[Batch], id_index: int, log: RowLog) -> Iterator[Batch]:
        """Yield the rows above the footer. The last rows are kept back until the end of the file is known."""
        last = Batch([], [])
        for batch in batches:
            last.extend(batch)
            body, last = last.split(-MAX_FOOTER_ROWS)
            yield body

        last_rows = list(zip(last.lines, last.list_rows(), strict=True))
        body, footer = last.split(self._find_footer(last_rows, id_index))
        for line in footer.lines:
            log.skip(line, "below the last contact")
        if footer.lines:
            self.reader.ends_mid_line = False  # A footer shows that no contact was cut off.
        yield body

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
            if self.has_only_identifiers and _may_identify(filled):
                break
            is_adjacent = start == index + 1
            if self._is_footer(cells, id_index):
                is_keyword = bool(filled and SUMMARY_START.match(filled[0]))
                if is_keyword:
                    has_keyword = True
                is_included = is_adjacent or is_keyword
            elif len(filled) == 1 and len(self.header) > 1:
                is_alone = len(cells) == 1 and not isinstance(self.reader, WorkbookReader)
                is_ragged = is_alone and is_adjacent and start < len(rows)
                follows_blank_line = index > 0 and _is_separated(rows[index - 1], rows[index])
                is_included = is_ragged or (has_keyword and follows_blank_line)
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
        is_alone = len(filled) == 1 and len(self.header) > 1
        is_remark = is_alone and (_SENTENCE.search(filled[0]) or self._is_title(cells, id_index))
        return bool(is_remark or SUMMARY_START.match(filled[0]))

    def _is_title(self, cells: list[str], id_index: int) -> bool:
        """Return whether a row's ID has words, like the name of a report, although the file's IDs have none."""
        if id_index >= len(cells):
            return False
        text = cells[id_index].strip()
        data_rows = [row for row in self.first_rows if len(_get_filled(row[id_index:])) > 1]
        ids = [row[id_index].strip() for row in data_rows]
        if not ids or not _WORD.search(text):
            return False
        if " " in text:
            return not any(" " in known_id for known_id in ids)
        return all(map(str.isdecimal, ids))  # A single word stands out only among numbers.


def _drop(batch: Batch, lines: BitMap | set[int], report: Callable[[int], None]) -> Batch:
    kept = Batch([], [])
    for line, record in zip(*batch, strict=True):
        if line in lines:
            report(line)
        else:
            kept.lines.append(line)
            kept.records.append(record)
    return kept


def _clear(marker: str, record: str, kept: Collection[int]) -> str:
    cells = enumerate(record.split(SEPARATOR))
    return SEPARATOR.join(["" if cell == marker and index not in kept else cell for index, cell in cells])


def _has_true(sample: Iterable[Sequence[str]], index: int) -> bool:
    return any(row[index].lower() == "true" for row in sample)


def _may_identify(filled: Sequence[str]) -> bool:
    """Return whether a row could hold an email address, a phone number, or a name with a postal address."""
    for cell in filled:
        if "@" in cell:
            return True
        # The digits in a cell such as "Generated on 2027-01-31" are no phone number.
        if has_phone_length(cell, PhoneLength.IDENTIFYING) and not SUMMARY_START.match(cell):
            return True
    return len(filled) >= MAX_FOOTER_CELLS


def _is_separated(above: Row, below: Row) -> bool:
    """Return whether the row `below` follows a blank line or an empty row."""
    first_line, cells = above
    next_line, _ = below
    last_line = first_line + "".join(cells).count("\n")  # A quoted cell can span lines.
    return next_line > last_line + 1 or not _get_filled(cells)


@contextmanager
def open_table(
    file: IO[bytes],
    settings: ImportSettings,
    *,
    has_only_identifiers: bool = False,
    memory: Memory | None = None,
    on_wait: Callable[[], None] = lambda: None,
) -> Iterator[Table]:
    """Start reading a seekable CSV, XLSX or JSON Lines file, which may be in a ZIP or gzip archive.

    A file that `has_only_identifiers` may start with data, in which case its columns are named `Column 1` and so on.
    None of its rows that could identify someone is taken for a footer.
    `on_wait` is called during work that yields no rows, such as unpacking. It can stop that work by raising.

    Raises:
        ContactDataError: The file is empty, too large or malformed. Reading the rows can raise this too.
        QuestionError: The file, or later its rows, cannot be read without an answer.
    """
    answers = Answers(settings.answers, memory or Memory(), needs_every_row=has_only_identifiers)
    with open_reader(file, settings, answers, on_wait) as reader, closing(reader.read()) as batches:
        first = Batch([], [])
        while len(first.lines) < MAX_SAMPLE_ROWS and (batch := next(batches, None)):
            first.extend(batch)
        if not any(record.replace(SEPARATOR, "").strip() for record in first.records):
            reader.ask()
            if reader.hidden_lines:
                raise ContactDataError("All rows are hidden.")
            raise EmptyFileError("The file is empty.")

        # A program wrote these, so the header comes first and every row is regular.
        if settings.is_json_lines or settings.is_query_result:
            header = _name_columns(first.records[0].split(SEPARATOR))
            _, body = first.split(1)
            yield Table(
                header, chain([body], batches), reader.get_percent, _make_sample(body, header), has_typed_numbers=True
            )
            return

        top, _ = first.split(MAX_SAMPLE_ROWS)
        index = _find_header(top, settings)
        header = _name_columns(first.records[index].split(SEPARATOR))
        above, _ = first.split(index)
        _, body = first.split(index + 1)
        underline, body = _split_underline(body)
        _refuse_unsplit_rows(header, body)
        if _is_data(header, _make_sample(body, header), settings):
            if not has_only_identifiers:
                raise ContactDataError(
                    f"Line {first.lines[index]} looks like a contact, not a header. "
                    "Add a first row with the column names, or specify the line of the header."
                )
            header = _name_columns([""] * len(header))
            above, body = first.split(0)
            underline = Batch([], [])

        yield _Sheet(
            header,
            chain([body], batches),
            reader.get_percent,
            _make_sample(body, header),
            reader.notes,
            reader.layout,
            answers,
            has_typed_numbers=isinstance(reader, WorkbookReader),
            reader=reader,
            lines_above=above.lines,
            underlines=underline.lines,
            first_rows=_list_first_rows(body),
            has_only_identifiers=has_only_identifiers,
        )


def find_null_marker(sample: Iterable[Sequence[str]]) -> str | None:
    """Return the text that a database export seems to have written for its empty values, if there is one."""
    text = SEPARATOR.join(["", *map(SEPARATOR.join, sample), ""])
    for marker in NULL_MARKERS:
        # The first search is much faster than that for a whole cell.
        if marker in text and f"{SEPARATOR}{marker}{SEPARATOR}" in text:
            return marker
    return None


def find_false_marker(header: Sequence[str], sample: Sequence[Sequence[str]]) -> str | None:
    """Return the spelling of `false` in a column that is not about yes or no, if there is one."""
    for index, name in enumerate(header):
        values = {row[index] for row in sample} - {""}
        markers = values.intersection(FALSE_MARKERS)
        if not markers or _has_true(sample, index):
            continue
        if count_known_headers([name]) or not all(map(normalize_boolean, values)):
            return min(markers)
    return None


def _find_header(first: Batch, settings: ImportSettings) -> int:
    """Return the index of the header row.

    These candidates are tried in order:

    1. The header line that the import settings specify.
    2. The first row above the data that has two known column names and no address, and starts with no number.
    3. The first row that has at least as many filled cells as a typical row.
    """
    if settings.header_line is not None:
        if settings.header_line not in first.lines:
            raise ContactDataError(f"Line {settings.header_line} is not among the file's first rows.")
        return first.lines.index(settings.header_line)

    filled = list(map(_get_filled, first.list_rows()))
    known = KNOWN_HEADERS | {simplify(header) for header in [*settings.columns, settings.id_column or "id"]}
    widths = Counter(len(cells) for cells in filled if cells)
    # The width that accounts for the most cells, so that many short titles do not outvote a few data rows.
    usual_width = max(widths, key=lambda width: width * widths[width], default=0)

    for index, cells in enumerate(filled):
        if _has_email(cells):
            # A title can name its author's address, but a wide row with an address is data.
            if len(cells) >= max(usual_width, 3):
                break
        elif count_known_headers(cells, known) > 1 and not cells[0].isdigit():
            return index
    return next(index for index, cells in enumerate(filled) if len(cells) >= usual_width)


def _refuse_unsplit_rows(header: Sequence[str], body: Batch) -> None:
    """Raise ContactDataError if a file's only column holds whole rows."""
    if len(header) > 1 or not body.records:
        return
    for delimiter in DELIMITERS:
        names = header[0].split(delimiter)
        if len(names) > 1 and count_known_headers(names) and body.records[0].count(delimiter) >= len(names) - 1:
            raise ContactDataError(
                "The file has one column, because each whole row is in one cell or between quotation marks. "
                "Export it again, or split the column in a spreadsheet. If you chose a delimiter, check it."
            )


def _split_underline(body: Batch) -> tuple[Batch, Batch]:
    """Split off the first row if it has only dashes, as `sqlcmd` and SQL*Plus write below the header."""
    filled = _get_filled(body.records[0].split(SEPARATOR)) if body.records else []
    is_underline = bool(filled) and all(map(_UNDERLINE.fullmatch, filled))
    return body.split(1 if is_underline else 0)


def _is_data(header: Sequence[str], sample: Sequence[list[str]], settings: ImportSettings) -> bool:
    """Return whether `header` appears to contain personal data rather than column names.

    Personal data must not be saved in the import history, which stores each file's header row.
    """
    if _has_email(header):
        return True
    if count_known_headers(header) or settings.header_line is not None:
        return False

    for index, name in enumerate(header):
        if _PHONE_NUMBER.fullmatch(name):
            return True
        # A cell is data (an ID or a date) if it differs from a value below it only in its digits.
        if _DIGITS.search(name):
            shape = _DIGITS.split(name)
            if any(_DIGITS.split(row[index]) == shape for row in sample):
                return True
    return False


def _has_email(cells: Sequence[str]) -> bool:
    return any(normalize_email(cell[:MAX_HEADER_LENGTH]) for cell in cells if "@" in cell)


def _name_columns(cells: Sequence[str]) -> list[str]:
    """Return a unique name for each cell of a header, even for an empty or repeated one."""
    names: dict[str, None] = {}
    for number, cell in enumerate(cells, start=1):
        name = _make_printable(cell) or f"Column {number}"
        while name in names:
            name = f"{name} ({number})"
        names[name] = None
    return list(names)


def is_unnamed(header: str) -> bool:
    return re.fullmatch(r"Column \d+", header) is not None


def _list_first_rows(batch: Batch) -> list[list[str]]:
    first, _ = batch.split(MAX_SAMPLE_ROWS)
    return first.list_rows()


def _make_sample(body: Batch, header: Sequence[str]) -> list[list[str]]:
    padding = [""] * len(header)
    sample = []
    for cells in _list_first_rows(body):
        fitted = (cells + padding)[: len(header)]
        sample.append(list(map(_make_printable, fitted)))
    return sample


def _make_printable(cell: str) -> str:
    text = unwrap(cell[:MAX_HEADER_LENGTH]).replace(DECIMAL_POINT, ".")
    if not text.isprintable():
        text = "".join(char if char.isprintable() else " " for char in text)
    return text.strip()


def _get_filled(cells: Sequence[str]) -> list[str]:
    return [text for cell in cells if (text := cell.strip())]
