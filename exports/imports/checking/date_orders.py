"""Notices a file whose dates contradict the order of day and month that it has inherited."""

from collections.abc import Callable, Iterator
from typing import Final

from exports.choices import DateOrder
from exports.contacts.normalization import normalize_date
from exports.import_settings import Question
from exports.imports.reading.questions import KEEP, QuestionError, make_question
from exports.imports.reading.tables import Table

OPPOSITES: Final = {DateOrder.DMY: DateOrder.MDY, DateOrder.MDY: DateOrder.DMY}
_NAMES: Final = {DateOrder.DMY: "day first", DateOrder.MDY: "month first"}


def find_refutation(
    table: Table, headers: list[str], order: DateOrder, on_batch: Callable[[], None]
) -> QuestionError | None:
    """Return a question if some dates can only be in the opposite order, and none can only be in `order`."""
    opposite = OPPOSITES[order]
    refuting_line = None
    for line, text in _read_cells(table, headers, on_batch):
        fits_order = normalize_date(text, order) is not None
        fits_opposite = normalize_date(text, opposite) is not None
        if fits_order and not fits_opposite:
            return None
        if fits_opposite and not fits_order:
            refuting_line = refuting_line or line
    if refuting_line is None:
        return None
    summary = f"Dates are read {_NAMES[order]}, but line {refuting_line:,} has one that can only be {_NAMES[opposite]}."
    note = f"No date in this file can only be {_NAMES[order]}. In the wrong order, 4 March becomes 3 April."
    return QuestionError(make_question(Question.DATE_ORDER, summary, note, choices=(opposite.value, KEEP)))


def _read_cells(table: Table, headers: list[str], on_batch: Callable[[], None]) -> Iterator[tuple[int, str]]:
    indexes = [table.header.index(name) for name in headers]
    for batch in table.batches:
        on_batch()
        for line, cells in zip(batch.lines, batch.list_rows(), strict=True):
            yield from ((line, cells[index]) for index in indexes if index < len(cells) and cells[index])
