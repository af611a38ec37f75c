"""Finds the cells in which a row differs from its contact's last row, without parsing the others.

A CRM may recompute a score or a date in every row. A contact's `row_hash` covers its last row and the import's
settings. So the stored values are put back into the new row's cells that identify nobody. If that gives the stored
hash, no other cell has changed, the contact's keys still apply, and its values were parsed as they would be now.
"""

from typing import NamedTuple

from exports.choices import FieldType
from exports.contacts.changes import is_identifying
from exports.contacts.matching.mentions import list_mentions
from exports.contacts.parsing import ValueChange, ValueParser
from exports.contacts.store import MAX_CHANGED_VALUES, StoredTexts
from exports.imports.applying.column_plan import ColumnPlan
from exports.imports.applying.row_hashes import hash_row
from exports.imports.mapping.settings import get_parse_options


class ChangedRow(NamedTuple):
    """A row with an unknown hash. `raw_cells` are as they were hashed, and `cells` as they are imported."""

    line: int
    row_hash: bytes
    raw_cells: list[str]
    cells: list[str]
    has_absent: bool
    """Whether it is a JSON object that lacks a key."""


class CellComparer:
    """Compares the rows of one table with their contacts. `seed` is that of the rows' hashes.

    Attributes:
        indexes: The indexes of the values that identify nobody. `find_changes()` needs their texts in this order.
    """

    def __init__(self, plan: ColumnPlan, seed: int) -> None:
        self._plan = plan
        self._seed = seed
        # A column can fill a field and also be the ID, or a part of a phone number.
        also_identifying = {plan.id_index, *plan.code_indexes}
        columns = [
            column
            for column in plan.columns
            if not is_identifying(column.field) and column.cell_index not in also_identifying
        ]
        self.indexes = [column.field.position - 1 for column in columns]
        self._cell_indexes = [column.cell_index for column in columns]
        self._keys = [column.field.key for column in columns]
        self._is_text = [column.field.type == FieldType.TEXT for column in columns]
        self._is_marked = [bool(column.field.opt_out_value) for column in columns]
        self._parser = ValueParser([column.field for column in columns], get_parse_options(plan.settings))

    def find_changes(self, row: ChangedRow, contact: StoredTexts) -> dict[int, ValueChange] | None:
        """Return the values that a row changes, by index, or None if the whole row must be parsed."""
        last_cells = row.raw_cells.copy()
        differing = []
        for nth, cell_index in enumerate(self._cell_indexes):
            old_text = last_cells[cell_index] = contact.originals[nth]
            if row.cells[cell_index] != old_text:
                differing.append(nth)
        # A new value in a marked field makes or ends a report, which only a whole row does.
        if len(differing) > MAX_CHANGED_VALUES or any(self._is_marked[nth] for nth in differing):
            return None
        if hash_row(self._plan.join_used(last_cells), self._seed) != contact.row_hash:
            return None

        changed = {}
        for nth in differing:
            old = self._parser.parse(self._keys[nth], contact.originals[nth])
            new = self._parser.parse(self._keys[nth], row.cells[self._cell_indexes[nth]])
            if new.is_invalid or (self._is_text[nth] and list_mentions([old.original, new.original])):
                return None
            if new != old:
                changed[self.indexes[nth]] = ValueChange(old, new)
        return changed or None
