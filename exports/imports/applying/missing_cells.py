"""Keeps a row that lacks its opt-out cell from ending the opt-out.

Some senders leave out each empty cell at the end of a row, or each key that is false. For them, a missing cell is the
only way to say "no". In a file that writes "no" elsewhere in that column, a missing cell is damage.
"""

from exports.choices import OptOutValue
from exports.contacts.changes import Change, Stored
from exports.contacts.fields import leaves_out
from exports.contacts.normalization import normalize_boolean
from exports.imports.applying.changed_cells import ChangedRow
from exports.imports.applying.column_plan import Column, ColumnPlan
from exports.imports.reading.readers import ABSENT, SEPARATOR, Batch


class MissingCells:
    """Give it each batch of a table to `observe()`, before any row is passed to `keep_opt_outs()`."""

    def __init__(self, plan: ColumnPlan) -> None:
        self._table = plan.table
        # A missing consent leaves its contact out, so it needs no such care.
        self._without_no = [column for column in plan.columns if column.field.opt_out_value == OptOutValue.YES]
        self._with_no: list[Column] = []

    def observe(self, batch: Batch) -> None:
        for column in self._without_no.copy():
            # Flags tend to come last, so splitting from the right touches few cells.
            from_right = len(self._table.header) - column.cell_index
            texts = {record.rsplit(SEPARATOR, from_right)[-from_right] for record in batch.records}
            if OptOutValue.NO in map(normalize_boolean, texts):
                self._without_no.remove(column)
                self._with_no.append(column)

    def keep_opt_outs(self, change: Change, row: ChangedRow, contact: Stored | None) -> Change:
        """Return `change` itself, or a copy without the missing cells that would end its contact's opt-outs."""
        if contact is None or not (row.has_absent or self._table.short_rows):
            return change
        keys = set()
        for column in self._with_no:
            if column.field.key in change.values and self._is_missing(row, column) and _may_be_out(contact, column):
                keys.add(column.field.key)
        if not keys:
            return change
        values = {key: text for key, text in change.values.items() if key not in keys}
        # The hash is the same as that of a row with an empty cell, which must still end the opt-out.
        return change._replace(values=values, row_hash=None)

    def _is_missing(self, row: ChangedRow, column: Column) -> bool:
        if row.cells[column.cell_index] == ABSENT:
            return True
        return any(width <= column.cell_index and row.line in lines for width, lines in self._table.short_rows.items())


def _may_be_out(contact: Stored, column: Column) -> bool:
    index = column.field.position - 1
    # A deleted contact has no values, but may have reports.
    return not contact.is_live or leaves_out(column.field, contact.originals[index], contact.normalized[index])
