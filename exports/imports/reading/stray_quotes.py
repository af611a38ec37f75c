"""Tells a quoted cell from rows that happen to lie between two quotation marks, such as inch or ditto marks."""

import re
from collections.abc import Callable, Sequence
from typing import Final

from exports.import_settings import Question
from exports.imports.reading.clues import is_date
from exports.imports.reading.questions import ROWS, Answers, QuestionError, make_question

_MAX_NAMED_SPANS: Final = 5
_CODE: Final = re.compile(r"\S*\d\S*|[\W\d]+")
_DIGIT: Final = re.compile(r"\d")
_EMAIL: Final = re.compile(r"[^\s@]++@[^\s@]++")
_MAX_CLASSIFIED_LENGTH: Final = 100

type _Values = dict[tuple[int, str], str]
"""Some cells of a line, by their index and their kind."""


class StrayQuotes:
    """Watches the quoted records of one file, whose rows usually have `width` cells."""

    def __init__(self, delimiter: str, width: int, answers: Answers) -> None:
        self._delimiter = delimiter
        self._width = width
        self._answers = answers
        self._spans: list[str] = []
        end = f"(?=[{delimiter}]|$)"
        self._cell = re.compile(rf'[{delimiter}](?: *(?!"{end})"((?:[^"]|"")*+)"{end}|([^{delimiter}]*))')

    def split(self, line: str) -> list[str]:
        """Return the cells of one line. A mark that does not enclose a whole cell is ordinary text."""
        text = line.rstrip("\r\n")
        return [quoted.replace('""', '"') or plain for quoted, plain in self._cell.findall(self._delimiter + text)]

    def are_rows(self, first_line: int, lines: Sequence[str], cells: Sequence[str]) -> bool:
        """Return whether to `split()` the first of the `lines` that CSV reads as one record with `cells`."""
        if not self._hides_cells(lines, cells):
            return False
        # The cells around a note may change every night. Within one line, they are the ones that shift.
        omitted = repr(_list_notes(cells) or cells)
        # A line with nothing but a date is nobody's row.
        if not self._hides_cells([lines[0], *(line for line in lines[1:] if not is_date(line))], cells):
            self._answers.excuse(Question.QUOTED_ROWS, omitted)
            return False
        if self._answers.use(Question.QUOTED_ROWS) == ROWS:
            return True
        self._answers.omit(Question.QUOTED_ROWS, omitted)
        if len(self._spans) <= _MAX_NAMED_SPANS:
            last_line = first_line + len(lines) - 1
            self._spans.append(f"lines {first_line:,} to {last_line:,}" if len(lines) > 1 else f"line {first_line:,}")
        return False

    def is_row(self, line: str) -> bool:
        """Return whether to `split()` a line at which CSV fails."""
        return len(self.split(line)) >= self._width > 0 and self._answers.use(Question.QUOTED_ROWS) == ROWS

    def ask(self) -> None:
        """Raise QuestionError if any record so far is in doubt."""
        if not self._spans or self._answers.allows_omissions(Question.QUOTED_ROWS):
            return
        spans = ", ".join(self._spans[:_MAX_NAMED_SPANS])
        if len(self._spans) > _MAX_NAMED_SPANS:
            spans += " and more"
        summary = f"Quotation marks enclose what looks like other rows or cells, on {spans}."
        raise QuestionError(
            make_question(Question.QUOTED_ROWS, summary, "Read as one cell, those rows and their opt-outs are lost.")
        )

    def _hides_cells(self, lines: Sequence[str], cells: Sequence[str]) -> bool:
        if len(lines) == 1:  # Two ditto marks in one row would shift the cells after them.
            return len(cells) < self._width == len(self.split(lines[0]))

        if self._continues_email_column(lines, cells):
            return True
        if self._answers.needs_every_row and self._continues_number(lines, cells):
            return True

        # Counting is much faster than splitting, and clears nearly every real note.
        further = [line for line in lines[1:] if line.count(self._delimiter) >= self._width - 1 and line.strip()]
        if not further:
            return False
        first = self.split(lines[0])
        if len(first) < self._width:
            return False
        return any(len(row) == self._width and _are_alike(first[0], row[0]) for row in map(self.split, further))

    def _continues_email_column(self, lines: Sequence[str], cells: Sequence[str]) -> bool:
        """Return whether a further line has an email address below the first line's, however many cells it has."""
        further = [line for line in lines[1:] if "@" in line and self._delimiter in line]
        return bool(further) and self._continues_column(self._find_emails, lines[0], further, cells)

    def _continues_number(self, lines: Sequence[str], cells: Sequence[str]) -> bool:
        """Return whether a further line has an ID, a phone number or a part of an address below the first line's.

        Among the notes of many contacts, some line would do so by chance.
        """
        return self._continues_column(self._find_numbers, lines[0], lines[1:], cells)

    def _continues_column(
        self, find: Callable[[str], _Values], first: str, further: Sequence[str], cells: Sequence[str]
    ) -> bool:
        """Return whether two lines have a value in one column, and CSV reads one of them as a part of a quoted cell.

        If it reads both as cells of a whole record, one comes before a note and one after it, and they align by chance.
        """
        is_whole = len(cells) == self._width
        notes = "\n".join(_list_notes(cells))
        above = find(first)
        for below in map(find, further):
            for column in above.keys() & below.keys():
                if not is_whole or above[column] in notes or below[column] in notes:
                    return True
        return False

    def _find_numbers(self, line: str) -> _Values:
        """Return each cell that has a digit, and no quotation mark."""
        numbers = {}
        for index, cell in enumerate(self.split(line)):
            text = cell.strip()[:_MAX_CLASSIFIED_LENGTH]
            if _DIGIT.search(text) and '"' not in text:
                numbers[index, _classify(text)] = text
        return numbers

    def _find_emails(self, line: str) -> _Values:
        # A signature's address follows a space.
        cells = enumerate(self.split(line))
        return {(index, "address"): cell.strip('"') for index, cell in cells if _EMAIL.fullmatch(cell)}


def _list_notes(cells: Sequence[str]) -> list[str]:
    return [cell for cell in cells if "\n" in cell or "\r" in cell]


def _are_alike(cell: str, other: str) -> bool:
    """Return whether two cells can belong to one column. A sentence does not, below an ID or an email address."""
    kinds = set()
    for text in (cell.strip(' "'), other.strip(' "')):
        if text:
            kinds.add(_classify(text[:_MAX_CLASSIFIED_LENGTH]))
    return len(kinds) <= 1


def _classify(text: str) -> str:
    if "@" in text:
        return "address"
    if _CODE.fullmatch(text):
        return "code"
    return "text"
