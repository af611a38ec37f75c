"""Takes only some rows of a file, such as the refusals among a call centre's outcomes.

A sender can start to use another word for a refusal, so a new value that hints at one is a question. A cell may hold
anything about a person, so only a value that a user has chosen is stored as text.
"""

from collections.abc import Sequence
from functools import lru_cache
from typing import Final

from exports.contacts.fields import MappingError
from exports.contacts.matching.identifiers import get_hasher
from exports.contacts.spreadsheets import unwrap
from exports.contacts.values import describe_unreadable, is_readable
from exports.import_settings import Question, RowFilter
from exports.imports.feeds.headers import fold_name, fold_names
from exports.imports.feeds.matching import FeedMatch
from exports.imports.mapping.refusal_hints import hints_at_refusal
from exports.imports.reading.questions import READ, QuestionError, make_question
from exports.imports.reading.readers import ABSENT, DECIMAL_POINT, Batch
from exports.imports.reading.tables import Table
from exports.imports.reporting.report import MAX_EXAMPLE_LENGTH, Report, format_lines

MAX_SKIPPED_VALUES: Final = 1_000
"""How many of the values that were asked about and left out a feed remembers."""
_MAX_NAMED_VALUES: Final = 20


def find_filter_column(header: Sequence[str], only: RowFilter | None) -> str:
    """Return a filter's column as `header` spells it, or an empty string."""
    return next((name for name in header if only and fold_name(name) == fold_name(only.column)), "")


class ChosenRows:
    """Pass each batch of a table through `select()`, and then call `finish()`."""

    def __init__(self, only: RowFilter, match: FeedMatch, table: Table, report: Report) -> None:
        self._only = only
        self._table = table
        self._report = report
        column = find_filter_column(table.header, only)
        if not column:
            raise MappingError(f"The column “{only.column}”, which says which rows to take, is missing.")
        report.joined_columns.add(column)
        self._index = table.header.index(column)
        self._chosen = fold_names(only.all_values)
        self._answer = report.settings.answers.get(Question.NEW_VALUES)
        self._skipped = dict.fromkeys([*match.feed.settings.skipped_values, *report.settings.skipped_values])
        self._hasher = get_hasher(match.record.tenant_id)
        self._hints_at_refusal = lru_cache(hints_at_refusal)
        self._new: dict[int, tuple[int, str]] = {}  # The first line and spelling of each new value, by its digest.

    def select(self, batch: Batch) -> Batch:
        chosen = Batch([], [])
        for line, record, cells in zip(batch.lines, batch.records, batch.list_rows(), strict=True):
            value = _read_value(cells[self._index])
            if not is_readable(value):
                self._report.reject(line, describe_unreadable([value]), cells)
            elif fold_name(value) in self._chosen or (self._note_if_new(line, value) and self._answer == READ):
                chosen.extend(Batch([line], [record]))
            elif self._is_split(line, cells):
                self._report.reject(line, "the row is too short, and has a chosen value in another column", cells)
            else:
                self._report.counts["not_chosen"] += 1
                self._report.skip(line, f"“{self._only.column}” has another value")
        return chosen

    def _note_if_new(self, line: int, value: str) -> bool:
        """Return whether a value hints at a refusal, and nobody was asked about it for an earlier file."""
        if not self._hints_at_refusal(value):
            return False
        digest = self._hasher.hash_id(f"{fold_name(self._only.column)} {fold_name(value)}")
        if digest in self._skipped:
            return False
        self._new.setdefault(digest, (line, value))
        return True

    def _is_split(self, line: int, cells: Sequence[str]) -> bool:
        """Return whether a row may be the second half of a chosen one that has an unquoted line break."""
        is_short = any(line in lines for lines in self._table.short_rows.values())
        return is_short and not self._chosen.isdisjoint(map(fold_name, cells))

    def finish(self) -> None:
        """Add the answer about the new values to the report's settings, or raise QuestionError if there is none."""
        if self._new and not self._answer:
            raise self._ask()
        only, skipped = self._only, [*self._skipped]
        if self._answer == READ:
            only = only.model_copy(update={"added": [*only.added, *(value for _, value in self._new.values())]})
        else:
            skipped += self._new
        self._report.settings = self._report.settings.replace(only=only, skipped_values=skipped[-MAX_SKIPPED_VALUES:])
        others = self._report.counts["not_chosen"]
        self._table.notes.append(f"Only the rows whose {only} count. Other rows: {others:,}.")

    def _ask(self) -> QuestionError:
        first = list(self._new.values())[:_MAX_NAMED_VALUES]
        lines = format_lines([line for line, _ in first])
        summary = f"New values in “{self._only.column}” that may be refusals: {len(self._new):,}, first on {lines}."
        note = f"So far, only the rows whose {self._only} count. To take only some, add them to those values first."
        example = ", ".join(f"“{value[:MAX_EXAMPLE_LENGTH]}”" for _, value in first)
        return QuestionError(make_question(Question.NEW_VALUES, summary, note), example=example.encode())


def _read_value(cell: str) -> str:
    return " ".join(unwrap(cell).replace(ABSENT, "").replace(DECIMAL_POINT, ".").split())
