"""Turns the rows of a workbook into text, and asks about those that it leaves out if they could be someone's."""

from collections.abc import Callable, Generator, Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from typing import IO, Any, Final

from pyroaring import BitMap

from exports.contacts.values import NO_RESULT, to_text
from exports.import_settings import ImportSettings, Question
from exports.imports.reading.clues import SUMMARY_START, Clue, find_clue
from exports.imports.reading.questions import READ, Answers, QuestionError, make_question
from exports.imports.reading.readers import DECIMAL_POINT, SEPARATOR, Batch, Reader, Row, batched, run_parser
from exports.imports.reading.workbooks import SheetRow

ZERO_RESULT: Final = "a formula has the saved result 0; calculate the workbook again, or type the value"
MAX_SKIPPED_CELLS: Final = 1_000
"""More cells than these are remembered only as a whole."""

_FAILURE: Final = "The file is not a readable XLSX workbook, or it is too large. Save it again, or as CSV."
_NOT_FOUND: Final = "#N/A"
_MAX_SUMMARY_CELLS: Final = 2


class WorkbookReader(Reader):
    """Reads the visible rows of one sheet of an XLSX workbook. A formula is read as its saved result."""

    def __init__(
        self, file: IO[bytes], settings: ImportSettings, answers: Answers, on_wait: Callable[[], None]
    ) -> None:
        super().__init__(file, settings, answers, on_wait)
        self._percent = 0
        self._filled_down = BitMap()
        self._hidden_columns: set[int] = set()  # Those in which the hidden rows that are filled down have results.
        self._other_sheets: Mapping[str, bool] = {}  # Whether each is visible, by its name.
        self._quoted_names = ""

    def read(self) -> Generator[Batch]:
        with closing(self._parse("read_sheet", self._settings.sheet)) as messages:
            yield from batched(self._read_rows(messages))

    def drop_unused(self, batches: Iterable[Batch], skip: Callable[[int, str], None]) -> Iterator[Batch]:
        """Leave out the rows into which formulas were filled down, and nobody has been entered."""
        for batch in batches:
            used = Batch([], [])
            for line, record in zip(*batch, strict=True):
                if line in self._filled_down and self._lacks_identity(record.split(SEPARATOR)):
                    skip(line, "the row has only formulas, and identifies nobody")
                else:
                    used.lines.append(line)
                    used.records.append(record)
            yield used

    def ask(self) -> None:
        if self._other_sheets:
            self._ask_about_sheets()
        if self._hides_someone() and not self._answers.allows_omissions(Question.HIDDEN_ROWS):
            summary = f"Hidden or filtered rows: {len(self.hidden_lines):,}, first on line {self.hidden_lines[0]:,}."
            effect = "their opt-outs are not read, and a full import deletes them"
            if self._answers.needs_every_row:
                effect = "they can still be exported"
            note = f"Do the people in them belong to this import? If not, {effect}."
            raise QuestionError(make_question(Question.HIDDEN_ROWS, summary, note))

    def get_percent(self) -> int:
        return self._percent

    def _parse(self, function: str, *arguments: object) -> Generator[Sequence[Any]]:
        path = f"exports.imports.reading.workbooks.{function}"
        return run_parser(path, self._file, _FAILURE, self._on_wait, *arguments)

    def _read_rows(self, messages: Iterable[Sequence[Any]]) -> Iterator[Row]:
        for message in messages:
            match message:
                case ["row", values]:
                    yield from self._read_row(SheetRow(*values))
                # Whoever names a sheet means to leave the others. Contacts on those are never imported, nor sent.
                case ["other_sheets", quoted, sheets] if self._answers.needs_every_row and not self._settings.sheet:
                    self._quoted_names, self._other_sheets = quoted, sheets
                case ["note", text]:
                    self.notes.append(text)

    def _read_row(self, row: SheetRow) -> Iterator[Row]:
        self._percent = row.percent
        if row.formulas and _is_filled_down(row):
            self._filled_down.add(row.line)
        if row.is_hidden and self._answers.use(Question.HIDDEN_ROWS) != READ:
            self.hidden_lines.append(row.line)
            self._answers.omit(Question.HIDDEN_ROWS, repr(row.cells))
            if row.line in self._filled_down:
                self._hidden_columns.update(_list_filled(row))
            return
        for index in row.zeros:
            self.zero_results[index].add(row.line)
        yield row.line, list(map(_format_cell, row.cells))

    def _lacks_identity(self, cells: Sequence[str]) -> bool:
        keys = {cells[index].strip() if index < len(cells) else "" for index in self.identity.columns}
        return keys - {_NOT_FOUND} == {""}  # A lookup of the empty key finds nothing.

    def _hides_someone(self) -> bool:
        columns = self.identity.columns
        if columns and BitMap(self.hidden_lines) <= self._filled_down:
            return not self._hidden_columns.isdisjoint(columns)
        return bool(self.hidden_lines)

    def _ask_about_sheets(self) -> None:
        """Ask about a visible sheet once, and about any sheet whenever it gains a cell that could identify someone."""
        answers = self._answers
        with_people, cells = self._search_other_sheets()
        for name, is_visible in self._other_sheets.items():
            if is_visible or name in with_people:
                answers.omit(Question.OTHER_SHEETS, name)
            else:
                answers.excuse(Question.OTHER_SHEETS, name)
        if Question.OTHER_SHEETS not in answers.omissions:
            return

        summary = f"Only the first visible sheet is read, but the workbook also has {self._quoted_names}."
        known = answers.memory.skipped_cells
        if answers.allows_omissions(Question.OTHER_SHEETS):
            if known is None or Question.OTHER_SHEETS in answers.given:
                answers.skipped_cells = sorted(cells)
                return
            if cells.issubset(known):
                return
            summary += " Since the last answer, cells that could identify someone have been added or changed there."
        note = "People who are only on those would still be exported. To import them, copy all rows to one sheet."
        raise QuestionError(make_question(Question.OTHER_SHEETS, summary, note))

    def _search_other_sheets(self) -> tuple[set[str], set[int]]:
        """Return the names of the sheets with cells that could identify someone, and the digests of those cells."""
        names = set()
        digests: set[int] = set()
        total = 0
        with closing(self._parse("read_other_sheets")) as messages:
            for name, text in self._find_identifying(messages):
                names.add(name)
                digest = self._answers.digest(text)
                total += digest
                if len(digests) <= MAX_SKIPPED_CELLS:
                    digests.add(digest)
        return names, digests if len(digests) <= MAX_SKIPPED_CELLS else {self._answers.digest(str(total))}

    def _find_identifying(self, messages: Iterable[Sequence[Any]]) -> Iterator[tuple[str, str]]:
        """Yield each such cell with its sheet. A place or a checksum stands for what cannot be read."""
        sheet = ""
        clues: set[Clue] = set()
        for message in messages:
            match message:
                case ["sheet", sheet]:
                    clues = set(self.identity.clues)
                    if not self._other_sheets.get(sheet):  # Choices such as "Do Not Call" look like names.
                        clues.discard(Clue.NAME_OR_STREET)
                case ["row", values]:
                    row = SheetRow(*values)
                    yield from ((sheet, text) for text in _select_cells(row, clues))
                    if NO_RESULT in row.cells:
                        yield sheet, f"{sheet} {row.line}"
                case ["damaged", checksum]:
                    yield sheet, f"{sheet} {checksum}"


def _list_filled(row: SheetRow) -> dict[int, str | float]:
    return {index: cell for index, cell in enumerate(row.cells) if str(cell).strip()}


def _is_filled_down(row: SheetRow) -> bool:
    """Return whether a row has nothing but the results of formulas, and no email address or phone number."""
    filled = _list_filled(row)
    return filled.keys() <= set(row.formulas) and Clue.EMAIL_OR_PHONE not in map(find_clue, filled.values())


def _select_cells(row: SheetRow, clues: set[Clue]) -> Iterator[str]:
    """Yield the cells that have one of `clues`. A total changes with every file, and may look like an ID."""
    filled = _list_filled(row)
    is_summary = 0 < len(filled) <= _MAX_SUMMARY_CELLS and SUMMARY_START.match(str(filled[min(filled)]))
    for index, cell in filled.items():
        clue = find_clue(cell)
        may_be_total = is_summary or index in row.formulas
        if clue is Clue.EMAIL_OR_PHONE or (clue in clues and not may_be_total):
            yield str(cell)


def _format_cell(cell: object) -> str:
    if isinstance(cell, str):
        return cell
    return to_text(cell).replace(".", DECIMAL_POINT)
