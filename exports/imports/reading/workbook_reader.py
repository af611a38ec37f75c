"""Turns the rows of a workbook into text, and asks about those that it leaves out if they could be someone's."""

import re
from collections.abc import Callable, Collection, Generator, Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from typing import IO, Any, Final

from pyroaring import BitMap

from exports.contacts.values import NO_RESULT, to_text
from exports.import_settings import ImportSettings, Question
from exports.imports.reading.aliases import MAIN_ALIASES, count_known_headers, simplify
from exports.imports.reading.clues import SUMMARY_START, Clue, drop_dates, find_clue
from exports.imports.reading.questions import READ, Answers, QuestionError, make_question
from exports.imports.reading.readers import (
    DECIMAL_POINT,
    MAX_SAMPLE_ROWS,
    SEPARATOR,
    Batch,
    Reader,
    Row,
    batched,
    run_parser,
)
from exports.imports.reading.workbooks import SheetRow

ZERO_RESULT: Final = "a formula has the saved result 0; calculate the workbook again, or type the value"
MAX_SKIPPED_CELLS: Final = 1_000
"""More rows than these are remembered only as a whole."""

_FAILURE: Final = "The file is not a readable XLSX workbook, or it is too large. Save it again, or as CSV."
_OTHER_SHEETS: Final = "Only the first visible sheet is read, but the workbook also has {}."
_NOT_FOUND: Final = "#N/A"
_MAX_SUMMARY_CELLS: Final = 2
_DIGITS: Final = re.compile(r"\d+")
_EMAIL_OR_PHONE: Final = frozenset({Clue.EMAIL, Clue.PHONE})
_IDENTIFYING_HEADERS: Final = frozenset(
    name for key in ("external_id", "full_name", "family_name", "street", "postal_code") for name in MAIN_ALIASES[key]
)
"""The headers of the values that their looks may not give away."""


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

    def find_unused(self, batch: Batch) -> set[int]:
        """Return the lines into which formulas were filled down, and nobody has been entered."""
        rows = zip(*batch, strict=True)
        return {line for line, row in rows if line in self._filled_down and self._lacks_identity(row.split(SEPARATOR))}

    def ask(self) -> None:
        if self._other_sheets and self._answers.needs_every_row:
            self._ask_about_sheets()
        elif self._other_sheets and self.identity.yes_no_headers:
            self._ask_about_further_contacts()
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
                # Whoever names a sheet means to leave the others.
                case ["other_sheets", quoted, sheets] if not self._settings.sheet:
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
        """Ask about a visible sheet once, and about any sheet whenever it gains a row that could identify someone."""
        answers = self._answers
        with_people, cells = self._search_other_sheets()
        for name, is_visible in self._other_sheets.items():
            if is_visible or name in with_people:
                answers.omit(Question.OTHER_SHEETS, name)
            else:
                answers.excuse(Question.OTHER_SHEETS, name)
        if Question.OTHER_SHEETS not in answers.omissions:
            return

        summary = _OTHER_SHEETS.format(self._quoted_names)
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

    def _ask_about_further_contacts(self) -> None:
        """Ask once about a sheet that may have opt-outs. A contact that is merely not imported is not sent either."""
        names = self._find_sheets_with_opt_outs()
        for name in names:
            self._answers.omit(Question.OTHER_SHEETS, name)
        if names and not self._answers.allows_omissions(Question.OTHER_SHEETS):
            note = "Opt-outs that are only there would be lost. To import them, copy all rows to one sheet."
            raise QuestionError(make_question(Question.OTHER_SHEETS, _OTHER_SHEETS.format(self._quoted_names), note))

    def _find_sheets_with_opt_outs(self) -> set[str]:
        id_header = simplify(self.identity.id_header)
        yes_no_headers = set(map(simplify, self.identity.yes_no_headers))
        names = set()
        sheet = ""
        with closing(self._parse("read_other_sheets", MAX_SAMPLE_ROWS)) as messages:
            for message in messages:
                match message:
                    case ["sheet", name]:
                        sheet = name
                    case ["row", values]:
                        cells = {simplify(str(cell)) for cell in SheetRow(*values).cells}
                        if id_header in cells and cells & yes_no_headers:
                            names.add(sheet)
        return names

    def _search_other_sheets(self) -> tuple[set[str], set[int]]:
        """Return the names of the sheets with rows that could identify someone, and the digests of those rows."""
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
        """Yield each such row with its sheet. A place or a checksum stands for what cannot be read."""
        sheet = ""
        columns: set[int] = set()
        for message in messages:
            match message:
                case ["sheet", sheet]:
                    columns = set()
                case ["row", values]:
                    row = SheetRow(*values)
                    texts = {index: text for index, cell in enumerate(row.cells) if (text := drop_dates(cell))}
                    headers = {i for i, text in texts.items() if count_known_headers([text], _IDENTIFYING_HEADERS)}
                    if Clue.CODE in self.identity.clues:
                        columns |= headers
                    if selected := self._select_cells(sheet, row, texts, columns | headers):
                        yield sheet, repr(selected)
                    if row.zeros or NO_RESULT in row.cells:
                        yield sheet, f"{sheet} {row.line}"
                case ["damaged", checksum]:
                    yield sheet, f"{sheet} {checksum}"

    def _select_cells(self, sheet: str, row: SheetRow, texts: dict[int, str], columns: Collection[int]) -> list[str]:
        """Return what tells a row's person from others, if it may have one. Any text in `columns` identifies."""
        wanted = set(self.identity.clues)
        if not self._other_sheets.get(sheet):  # Choices such as "Do Not Call" look like names.
            wanted.discard(Clue.NAME_OR_STREET)
        clues = {index: find_clue(text) for index, text in texts.items()}
        doubtful = {index for index, clue in clues.items() if index not in columns and clue not in _EMAIL_OR_PHONE}
        label = next(iter(texts.values()), "")
        if len(texts) <= _MAX_SUMMARY_CELLS and SUMMARY_START.match(label):
            clues = {index: clue for index, clue in clues.items() if index not in doubtful}
        # Such a number may be a total, which changes with every file, or someone's ID. So its label stands for it.
        texts = texts | dict.fromkeys(doubtful.intersection(_find_labelled_numbers(row, texts)), label)
        found = [index for index, clue in clues.items() if clue in wanted or index in columns]
        if not found or Clue.NAME_OR_STREET not in self.identity.clues:
            return [texts[index] for index in found]
        # Neighbours share parts of an address. Without a postal code, a number is a count rather than a house's.
        has_code = not {Clue.CODE, Clue.PHONE}.isdisjoint(clues.values())
        return [texts[index] if has_code or index in found else _DIGITS.sub("", texts[index]) for index in clues]


def _list_filled(row: SheetRow) -> dict[int, str | float]:
    return {index: cell for index, cell in enumerate(row.cells) if str(cell).strip()}


def _is_filled_down(row: SheetRow) -> bool:
    """Return whether a row has nothing but the results of formulas, and no email address or phone number."""
    filled = _list_filled(row)
    clues = map(find_clue, map(drop_dates, filled.values()))
    return filled.keys() <= set(row.formulas) and _EMAIL_OR_PHONE.isdisjoint(clues)


def _find_labelled_numbers(row: SheetRow, texts: Mapping[int, str]) -> list[int]:
    """Return the cells of a row that has only a typed label, and numbers that are calculated for it."""
    if not texts:
        return []
    label, *values = texts
    is_label = label not in row.formulas and not _DIGITS.search(texts[label])
    return values if is_label and all(index in row.formulas and texts[index].isdecimal() for index in values) else []


def _format_cell(cell: object) -> str:
    if isinstance(cell, str):
        return cell
    return to_text(cell).replace(".", DECIMAL_POINT)
