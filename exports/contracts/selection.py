"""Contract terms that define which contacts and fields a partner receives (invariant I11).

These models validate only the structure of the terms. `exports.files` checks the terms against a
tenant's contact fields and field types.
"""

from collections.abc import Iterator
from typing import Final, Self

from pydantic import Field, model_validator

from exports.contacts.conditions import Conditions, list_field_keys
from exports.contracts.base import ContractPart, Line, Terms
from exports.states import ColumnFormat

MAX_COLUMNS: Final = 200


class Column(ContractPart):
    """One column of the export file.

    As a shorthand, a contract can specify a column by its field key alone, as a string. The column then
    has the default settings.
    """

    field: Line = ""
    """The contact field that fills this column: a field key, or `external_id`.

    This is empty for a constant column. It is also empty for a column that shows whether each row was
    added, changed or removed.
    """
    header: Line = ""
    """The column's name in the file. Defaults to the field key."""
    format: ColumnFormat = ColumnFormat.AS_STORED
    """The format of this column's values in the export file."""
    value: Line = ""
    """Custom text for the column.

    Its use depends on the column's format:

    - Constant: the text is written to every cell.
    - Boolean: the text replaces `true/false`.
    - Change marker (in a delta file): the text replaces `added/changed/removed`.
    """

    @property
    def title(self) -> str:
        """The column's name in the header row."""
        return self.header or self.field

    @property
    def has_contact_data(self) -> bool:
        """Whether the column contains contact data, rather than a constant or a delta file's change marker."""
        return self.format not in (ColumnFormat.CONSTANT, ColumnFormat.CHANGE)

    @property
    def words(self) -> list[str]:
        """The strings that represent this column's possible values in the export file.

        For a boolean column, these are the strings for true and false, in that order. For the `change` column
        of a delta file, they are the strings for added, changed and removed, in that order.
        """
        return self.value.split("/")

    @model_validator(mode="before")
    @classmethod
    def expand_shorthand(cls, value: object) -> object:
        """Expand a string such as "email" to `{"field": "email"}`, which defines a column with default settings."""
        return {"field": value} if isinstance(value, str) else value

    @model_validator(mode="after")
    def check_field(self) -> Self:
        """Check that the column has the `field` or `header` that its format requires.

        A column of contact data requires `field`. A constant column or a delta file's `change` column
        requires `header`, and its `field` must be empty.
        """
        if self.has_contact_data and not self.field:
            raise ValueError("Choose a field.")
        if not self.has_contact_data and (self.field or not self.header):
            raise ValueError("A constant or change marker needs a header and no field.")
        return self

    @model_validator(mode="after")
    def check_value(self) -> Self:
        """Check that the column's `value` attribute is valid for the column's format.

        `value` is required if the format is `BOOLEAN` or `CHANGE`. It is optional for a constant column, and
        must be empty for any other column.
        """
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
    """The contract terms that select contacts and columns, and that configure the safety checks."""

    filters: Conditions = Field((), title="Conditions")
    """Only contacts that match all conditions are sent. In a group, one matching condition is enough."""
    columns: tuple[Column, ...] = Field(min_length=1, max_length=MAX_COLUMNS)
    """The columns of the file, in order. No other field is ever sent."""
    only_changes: bool = Field(default=False, title="Send deltas")
    """Send only contacts that were added, changed or removed since the last delivery. Removals need a change marker
    column.
    """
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
        return sent | list_field_keys(self.filters)

    @property
    def key_index(self) -> int:
        """The index in `columns` of the column that identifies each contact. For delta contracts only."""
        return [column.title for column in self.columns].index(self.key_column)

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        """Yield `(term name, error message)` for each contract term that conflicts with another term."""
        yield from super().find_conflicts()
        if not any(column.has_contact_data for column in self.columns):
            yield "columns", "Add at least one column with a contact field."
        keys = [column for column in self.columns if column.title == self.key_column]
        if self.only_changes and not (len(keys) == 1 and keys[0].has_contact_data):
            yield "key_column", "Deltas need a key. Enter the header of exactly one column with a contact field."
        if self.key_column and not self.only_changes:
            yield "key_column", "Only deltas have a key column. Leave it empty, or send deltas."
