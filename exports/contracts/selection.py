"""Contract terms that define which contacts and fields a partner receives (invariant I11).

These models validate structure only. `exports.files` validates them against a tenant's fields and their types.
"""

from collections.abc import Iterator
from enum import StrEnum
from typing import Final, Self

from pydantic import Field, model_validator

from exports.contracts.base import ContractPart, Line, Terms
from exports.states import Operator

MAX_CONDITIONS: Final = 20
MAX_COLUMNS: Final = 200


class Condition(ContractPart):
    """A filter condition that a contact must match to be exported.

    Conditions fail closed: an invalid value never matches, and an empty value matches only the `empty` operator or a
    condition with `include_empty`.
    """

    field: Line = Field(min_length=1)
    """The key of a contact field, or `external_id`."""
    operator: Operator = Operator.IS
    """The comparison to apply."""
    values: tuple[Line, ...] = Field((), max_length=1_000)
    """The values to compare with. `empty` and `not_empty` take none, `one_of` one or more, and others exactly one."""
    include_empty: bool = False
    """Also match contacts that have no value in the field."""

    @model_validator(mode="after")
    def check_values(self) -> Self:
        """Validate that the condition has the right number of values for its operator."""
        if self.operator in (Operator.EMPTY, Operator.NOT_EMPTY):
            if self.values or self.include_empty:
                raise ValueError("This comparison takes no value and cannot be combined with “or empty”.")
        elif not self.values or not all(value.strip() for value in self.values):
            raise ValueError("Enter a value to compare with.")
        elif len(self.values) > 1 and self.operator is not Operator.ONE_OF:
            raise ValueError("Enter one value, or use “is one of”.")
        return self


class ColumnFormat(StrEnum):
    """How a column's values are written. The `_DIGITS` formats omit the plus sign of an E.164 number."""

    AS_STORED = "as_stored"
    NORMALIZED = "normalized"
    DATE_ISO = "yyyy-mm-dd"
    DATE_COMPACT = "yyyymmdd"
    DATE_DOTS = "dd.mm.yyyy"
    DATE_SLASHES = "dd/mm/yyyy"
    DATE_US = "mm/dd/yyyy"
    E164 = "e164"
    E164_DIGITS = "e164_digits"
    BOOLEAN = "boolean"
    SHA256 = "sha256"
    SHA256_DIGITS = "sha256_digits"
    CONSTANT = "constant"
    CHANGE = "change"


class Column(ContractPart):
    """One column of the export file. A plain field key is shorthand for a column with default settings."""

    field: Line = ""
    """The key of a contact field, or `external_id`. Empty for a constant or a change marker."""
    header: Line = ""
    """The column's name in the file. Defaults to the field key."""
    format: ColumnFormat = ColumnFormat.AS_STORED
    """How values are written."""
    value: Line = ""
    """The text of a constant column, or the words to write in place of `true/false` or `added/changed/removed`."""

    @property
    def title(self) -> str:
        """The column's name in the header row."""
        return self.header or self.field

    @property
    def has_contact_data(self) -> bool:
        """Whether the column contains contact data, as opposed to text from the contract."""
        return self.format not in (ColumnFormat.CONSTANT, ColumnFormat.CHANGE)

    @property
    def words(self) -> list[str]:
        """The labels that a boolean column or a change marker column writes to the file.

        The order is (true, false) for a boolean column, and (added, changed, removed) for a change marker column.
        """
        return self.value.split("/")

    @model_validator(mode="before")
    @classmethod
    def expand_shorthand(cls, value: object) -> object:
        """Convert a field key to a column with default settings."""
        return {"field": value} if isinstance(value, str) else value

    @model_validator(mode="after")
    def check_field(self) -> Self:
        """Validate that a column with contact data names a field, and that any other column has a header."""
        if self.has_contact_data and not self.field:
            raise ValueError("Choose a field.")
        if not self.has_contact_data and (self.field or not self.header):
            raise ValueError("A constant or change marker needs a header and no field.")
        return self

    @model_validator(mode="after")
    def check_value(self) -> Self:
        """Validate `value` against the column's format. Some formats require a value, and the others forbid it."""
        match self.format, self.words:
            case ColumnFormat.BOOLEAN, [true, false] if true != false:
                pass
            case ColumnFormat.BOOLEAN, _:
                raise ValueError("Enter different words for true and false, such as Y/N.")
            case ColumnFormat.CHANGE, [added, changed, removed] if removed not in (added, changed):
                pass
            case ColumnFormat.CHANGE, _:
                raise ValueError("Enter the words for added, changed and removed, such as added/changed/removed.")
            case _ if self.value and self.has_contact_data:
                raise ValueError("This format takes no text. Remove the text or choose another format.")
        return self


class SelectionTerms(Terms):
    """Which contacts and columns are sent, and the safety checks that apply before sending."""

    filters: tuple[Condition, ...] = Field((), max_length=MAX_CONDITIONS, title="Conditions")
    """Only contacts that match all conditions are sent."""
    columns: tuple[Column, ...] = Field(min_length=1, max_length=MAX_COLUMNS)
    """The columns of the file, in order. No other field is ever sent."""
    only_changes: bool = Field(default=False, title="Send deltas")
    """Send only contacts that were added, changed or removed since the last delivery. Removals need a change marker
    column."""
    key_column: Line = ""
    """For deltas: the header of the column by which the partner identifies a contact."""

    send_empty: bool = Field(default=False, title="Send empty files")
    """Send a file even if no contacts are selected. By default, such an export is held for review."""
    check_size_change: bool = Field(default=True, title="Hold on a large change in size")
    """Hold an export if it selects less than half or more than twice as many contacts as the last delivery."""
    max_contacts: int | None = Field(None, ge=1, title="Maximum contacts in a file")
    """An export with more contacts than this is held for review. Leave empty for no limit."""
    max_removed_percent: int = Field(20, ge=0, le=100, title="Maximum removals in a delta (%)")
    """Hold a delta for review if it removes more than this share of the partner's list. 100 turns the check off."""
    max_invalid_percent: int = Field(10, ge=0, le=100, title="Maximum invalid values in a column (%)")
    """Hold an export for review if the share of invalid values exceeds this limit. 100 turns the check off."""
    max_import_age_hours: int | None = Field(None, ge=1, title="Maximum age of the last import (hours)")
    """Hold an export for review if the last import is older than this. Leave empty for no limit."""

    @property
    def field_keys(self) -> set[str]:
        """The keys of all fields that the columns and conditions use."""
        sent = {column.field for column in self.columns if column.has_contact_data}
        return sent | {condition.field for condition in self.filters}

    @property
    def key_index(self) -> int:
        """The index in `columns` of the key column, which identifies contacts. Valid only for delta contracts."""
        return [column.title for column in self.columns].index(self.key_column)

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        """Yield conflicts between the selection terms."""
        yield from super().find_conflicts()
        if not any(column.has_contact_data for column in self.columns):
            yield "columns", "Add at least one column with a contact field."
        keys = [column for column in self.columns if column.title == self.key_column]
        if self.only_changes and not (len(keys) == 1 and keys[0].has_contact_data):
            yield "key_column", "Deltas need a key. Enter the header of exactly one column with a contact field."
        if self.key_column and not self.only_changes:
            yield "key_column", "Only deltas have a key column. Leave it empty, or send deltas."
