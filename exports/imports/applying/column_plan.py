"""Says which cells of a table's rows go to which contact fields."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cached_property
from typing import Final, NamedTuple

from exports.choices import FieldType
from exports.contacts.normalization import normalize_email, normalize_id
from exports.contacts.parsing import make_getter
from exports.contacts.store import is_valid_id
from exports.import_settings import ImportSettings
from exports.imports.mapping.settings import FALLBACK_TYPES, get_parse_options
from exports.imports.reading.phone_columns import SplitPhone, find_code_columns, find_split_phones
from exports.imports.reading.readers import ABSENT, SEPARATOR, Batch
from exports.imports.reading.tables import Table
from exports.models import ContactField

VALUE_SEPARATOR: Final = " ::: "
"""Google Contacts puts this between several addresses or numbers in one cell."""


class Column(NamedTuple):
    """A column that is imported into a field. `cell_index` is its place in a row of the table."""

    header: str
    cell_index: int
    field: ContactField
    type: FieldType


class ChosenValues(NamedTuple):
    """What a row gives the fields that can have several values. See `Change` for `unstored` and `complete`."""

    values: dict[str, str]
    """The first value of each field, by key."""
    unstored: list[tuple[str, str]]
    complete: list[str]
    surplus_keys: list[str]
    """The field's key, for each cell with a value that is not stored."""


class ColumnPlan:
    """The mapping of one table. `settings` must be complete, and `fields` must include all that they name."""

    def __init__(self, table: Table, settings: ImportSettings, fields: Mapping[str, ContactField]) -> None:
        self.table = table
        self.settings = settings
        self.fields = fields

    @cached_property
    def columns(self) -> list[Column]:
        """The imported columns, but not in the file's order: the choice between two addresses must not depend on it."""
        headers = [header for header in self.table.header if self.settings.columns.get(header)]
        columns = []
        for header in self.settings.sort_columns(headers):
            field = self.fields[self.settings.columns[header]]
            columns.append(Column(header, self.table.header.index(header), field, FieldType(field.type)))
        return columns

    @cached_property
    def keys(self) -> list[str]:
        """The key of each column's field."""
        return [column.field.key for column in self.columns]

    @cached_property
    def marked_fields(self) -> list[ContactField]:
        return [column.field for column in self.columns if column.field.opt_out_value]

    @cached_property
    def alternatives(self) -> list[Column]:
        """The columns that may hold several values, or share their field with another column."""
        return [column for column in self.columns if column.type in FALLBACK_TYPES]

    @cached_property
    def affected_keys(self) -> dict[int, str]:
        """The keys of the fields that the import can change, by their indexes in a contact's values."""
        fields = [column.field for column in self.columns]
        # A contact's country decides how its phone numbers are read, even if the table has no column for them.
        if self.list_headers(FieldType.COUNTRY):
            fields += [field for field in self.fields.values() if field.type == FieldType.PHONE]
        return {field.position - 1: field.key for field in fields}

    @cached_property
    def id_index(self) -> int:
        return self.table.header.index(str(self.settings.id_column))

    @cached_property
    def split_phones(self) -> list[SplitPhone]:
        headers = self.list_headers(FieldType.PHONE)
        return find_split_phones(self.table, headers, find_code_columns(self.table, headers))

    @cached_property
    def code_indexes(self) -> list[int]:
        """The places of the country and area codes that are joined with a phone number."""
        indexes: list[int] = []
        for phone in self.split_phones:
            indexes += phone.codes.values()
        return indexes

    @cached_property
    def ignores_columns(self) -> bool:
        return len({*self._cell_indexes, *self.code_indexes}) < len(self.table.header)

    @cached_property
    def get_cells(self) -> Callable[[list[str]], Sequence[str]]:
        """A function that returns a row's ID, and then its cell for each of `columns`."""
        return make_getter(self._cell_indexes)

    def list_headers(self, field_type: FieldType) -> list[str]:
        return [column.header for column in self.columns if column.type == field_type]

    def read_id(self, cell: str) -> str | None:
        """Return the ID in a cell as it is stored, or None if it is missing or malformed."""
        text: str | None = cell.strip()
        if self._is_id_email:
            text = normalize_email(cell.partition(VALUE_SEPARATOR)[0])
        if not text or not is_valid_id(text):
            return None
        return normalize_id(text)

    def choose_values(self, cells: Sequence[str]) -> ChosenValues:
        """Choose the first of a row's email addresses or phone numbers for each field."""
        chosen: dict[str, str] = {}
        unstored, complete, surplus_keys = [], [], []
        for column in self.alternatives:
            key = column.field.key
            text = cells[column.cell_index]
            if text == ABSENT:
                continue
            first, _, more = text.strip().partition(VALUE_SEPARATOR)
            if more or key in chosen:  # A source with room for several values is taken to give them all.
                complete.append(key)
            if not chosen.get(key):
                chosen[key] = first
            if more or (first and first != chosen[key]):
                unstored += [(key, value) for value in text.split(VALUE_SEPARATOR)]
                surplus_keys.append(key)
        return ChosenValues(chosen, unstored, complete, surplus_keys)

    def may_have_surplus(self, record: str) -> bool:
        """Return whether `choose_values()` could find several values for a field. This is much faster."""
        return self._has_shared_field or VALUE_SEPARATOR in record

    def drop_ignored(self, batch: Batch) -> Iterable[str]:
        """Return the records without ignored columns. The time of the export would make every row look changed."""
        if not self.ignores_columns:
            return batch.records
        return map(self.join_used, batch.list_rows())

    def join_used(self, cells: list[str]) -> str:
        """Return one row's record as `drop_ignored()` does."""
        return SEPARATOR.join(self._get_used_cells(cells) if self.ignores_columns else cells)

    def describe(self, *, is_full: bool) -> str:
        """Return a text that is equal for two plans only if they read a record from `drop_ignored()` the same way."""
        parts: list[object] = [get_parse_options(self.settings), self.settings.is_json_lines, self._is_id_email]
        for column in self.columns:
            field = column.field
            parts.append((field.key, field.position, field.type, field.currency))
        if not self.ignores_columns:  # The cells are still in the file's order.
            parts += [self._cell_indexes, self.code_indexes]
        if self.code_indexes:  # Their headers say which kind of code each has, and for which number.
            parts.append([(self._cell_indexes.index(phone.number), list(phone.codes)) for phone in self.split_phones])
        if self.settings.is_json_lines or self.alternatives:  # A merge keeps absent values, and earlier unstored ones.
            parts.append(is_full)
        return repr(parts)

    @cached_property
    def _cell_indexes(self) -> list[int]:
        return [self.id_index] + [column.cell_index for column in self.columns]

    @cached_property
    def _get_used_cells(self) -> Callable[[list[str]], Sequence[str]]:
        return make_getter(self._cell_indexes + self.code_indexes)

    @cached_property
    def _has_shared_field(self) -> bool:
        return len(set(self.keys)) < len(self.keys)

    @cached_property
    def _is_id_email(self) -> bool:
        return self.settings.id_column in self.list_headers(FieldType.EMAIL)
