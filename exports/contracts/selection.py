"""Contract terms that define which contacts and fields a partner receives (invariant I11).

These models validate only the structure of the terms. `exports.files` checks the terms against a
tenant's contact fields and field types.
"""

import re
from collections.abc import Iterator, Mapping
from enum import StrEnum
from typing import Annotated, Any, Final, Self

from pydantic import AfterValidator, Field, model_validator

from exports.choices import Operator
from exports.contacts.conditions import ConditionGroup, Conditions, OneRowPer, find_list_conditions
from exports.contacts.normalization import normalize_country
from exports.contracts.base import UNLESS_STORED, Applies, ContractPart, Line, Terms
from exports.contracts.column_formats import FORMATS, ColumnFormat
from exports.contracts.notations import check_date_pattern, check_phone_country, has_whole_date
from exports.purposes import Purpose

MAX_COLUMNS: Final = 200
MAX_JOINED_FIELDS: Final = 6
MAX_LINES: Final = 6
MAX_SORT_KEYS: Final = 3
MAX_WIDTH: Final = 10_000
DEFAULT_MARKER: Final = {"header": "change", "format": ColumnFormat.CHANGE.value, "value": "added/changed/removed"}

COLUMN_VALUE: Final = re.compile(r"\A[A-Za-z0-9][A-Za-z0-9_-]{0,59}\Z")
"""What may be entered for each export. Nobody approves the text, so it must not hold a formula or an address."""
COLUMN_VALUE_RULE: Final = "Enter up to 60 letters, digits, hyphens and underscores, starting with a letter or digit."


class TooLong(StrEnum):
    HOLD_THE_EXPORT = "hold"
    CUT_THEM = "cut"


class LetterCase(StrEnum):
    UNCHANGED = "unchanged"
    UPPER = "upper"
    REPAIR = "repair"


class Alignment(StrEnum):
    LEFT = "left"
    RIGHT = "right"


class SortKey(ContractPart):
    """A field by which the rows are sorted. As a shorthand, its key alone means ascending order."""

    field: Line = Field(min_length=1)
    descending: bool = False

    @model_validator(mode="before")
    @classmethod
    def expand_shorthand(cls, value: object) -> object:
        return {"field": value} if isinstance(value, str) else value


class Column(ContractPart):
    """One column of the export file.

    As a shorthand, a contract can specify a column by its field key alone, as a string. The column then
    has the default settings.
    """

    field: Line = ""
    """The contact field that fills this column: a field key, or `external_id`.

    This is empty for fixed text, for text that is entered for each export, and for a change marker.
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
    - Date: the pattern, such as `mm-dd-yyyy`.
    - National number: the code of the country in which the numbers are dialled.
    - Country code with a default: the code for contacts that have no country.
    - Change marker (in a delta file): the text replaces `added/changed/removed`.
    """
    joined_with: tuple[Line, ...] = Field((), max_length=MAX_JOINED_FIELDS - 1)
    """Further fields that follow `field` in the same cell. Empty values are skipped."""
    separator: Line = " "
    """The text between joined values."""
    line: int | None = Field(None, ge=1, le=MAX_LINES)
    """Write only this line of the field, not counting blank lines. The field's last such column takes the rest."""
    max_length: int | None = Field(None, ge=1, le=10_000)
    """The most characters in a cell. `SelectionTerms.too_long` decides what happens to longer values."""
    letter_case: LetterCase = LetterCase.UNCHANGED
    """Write text in upper case, or repair the capitals of a value that is all in one case."""
    width: int | None = Field(None, ge=1, le=MAX_WIDTH)
    """The column's size in a fixed-width file, in bytes."""
    align: Alignment = Alignment.LEFT
    """The side of its width at which a shorter value stands."""
    pad: str = " "
    """The character that fills the rest of the width."""

    @property
    def field_keys(self) -> tuple[str, ...]:
        return (self.field, *self.joined_with) if self.has_contact_data else ()

    @property
    def title(self) -> str:
        return self.header or self.field

    @property
    def has_contact_data(self) -> bool:
        return bool(FORMATS[self.format].types)

    @property
    def hides_order(self) -> bool:
        """Whether the partner cannot tell from the cells in which order their values are."""
        if self.format is ColumnFormat.DATE:
            return not has_whole_date(self.value)
        return self.format.startswith(ColumnFormat.SHA256)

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
        """Expand a string such as "email" to `{"field": "email"}`."""
        return {"field": value} if isinstance(value, str) else value

    @model_validator(mode="after")
    def check_field(self) -> Self:
        """Check that the column has the `field` or `header` that its format requires.

        A column of contact data requires `field`. Any other (fixed text, entered text or a change marker)
        requires `header`, and its `field` must be empty.
        """
        if self.has_contact_data and not self.field:
            raise ValueError("Choose a field.")
        if not self.has_contact_data and self.field:
            label = FORMATS[self.format].label
            raise ValueError(f"“{label}” uses no contact data. Remove the field, or choose another format.")
        if not self.title:
            raise ValueError("Enter a header, which names this column in the file.")
        return self

    @model_validator(mode="after")
    def check_value(self) -> Self:
        match self.format, self.words:
            case ColumnFormat.BOOLEAN, [true, false] if true != false:
                pass
            case ColumnFormat.BOOLEAN, _:
                raise ValueError("Enter different words for true and false, such as Y/N.")
            case ColumnFormat.COUNTRY_OR_DEFAULT, [code] if code == normalize_country(code):
                pass
            case ColumnFormat.COUNTRY_OR_DEFAULT, _:
                raise ValueError("Enter the two-letter code for contacts without a country, such as US.")
            case ColumnFormat.DATE, _:
                check_date_pattern(self.value)
            case ColumnFormat.NATIONAL, _:
                check_phone_country(self.value)
            case ColumnFormat.CHANGE, [added, changed, removed] if removed not in (added, changed):
                pass
            case ColumnFormat.CHANGE, _:
                raise ValueError("Enter the words for added, changed and removed, such as added/changed/removed.")
            case _ if self.value and self.format is not ColumnFormat.CONSTANT:
                raise ValueError("This format takes no text. Remove the text or choose another format.")
        return self

    @model_validator(mode="after")
    def check_shape(self) -> Self:
        if self.joined_with and self.line:
            raise ValueError("A column can join fields or take one line of a field, but not both.")
        if (self.joined_with or self.line) and self.format is not ColumnFormat.AS_STORED:
            raise ValueError("Joined fields and single lines are written as imported. Choose that format.")
        if self.max_length and not FORMATS[self.format].is_free_text:
            raise ValueError("Values in this format are never cut. Remove the maximum length.")
        if self.letter_case is not LetterCase.UNCHANGED and not FORMATS[self.format].is_free_text:
            raise ValueError("Values in this format keep their letter case.")
        return self

    @model_validator(mode="after")
    def check_padding(self) -> Self:
        # Only these have one byte in every encoding.
        if len(self.pad) != 1 or not (self.pad.isascii() and self.pad.isprintable()):
            raise ValueError("Pad with one ASCII character, such as a space or 0.")
        if not self.width and (self.pad != " " or self.align is not Alignment.LEFT):
            raise ValueError("Only a column with a width is aligned or padded.")
        return self


def add_default_marker(terms: Mapping[str, Any]) -> dict[str, Any]:
    """Return unvalidated terms, with a change marker column added if they are for deltas that need one."""
    columns = terms.get("columns")
    needs_marker = terms.get("only_changes") is True and not terms.get("omit_removals")
    if not needs_marker or not isinstance(columns, list | tuple):
        return dict(terms)

    for column in columns:
        # Before validation, a column can be a mapping, a `Column` or just a field's key.
        column_format = column.get("format") if isinstance(column, Mapping) else getattr(column, "format", "")
        if column_format == ColumnFormat.CHANGE:
            return dict(terms)
    return {**terms, "columns": [*columns, dict(DEFAULT_MARKER)]}


def _sort_purposes(purposes: tuple[Purpose, ...]) -> tuple[Purpose, ...]:
    return tuple(purpose for purpose in Purpose if purpose in purposes)


class SelectionTerms(Terms):
    purposes: Annotated[tuple[Purpose, ...], AfterValidator(_sort_purposes)] = ()
    """What the partner may use the data for. Whoever has objected to any of these, or opted out, is left out.
    Service is what the person's membership, cover or pay needs.
    """
    filters: Conditions = Field((), title="Conditions")
    """Only contacts that match all conditions are sent. In a group, one matching condition is enough."""
    is_stop_file: bool | None = Field(None, title="Stop file")
    """Whether the opt-outs that `filters` select are a list of people not to contact. None if nobody has said."""
    one_row_per: OneRowPer | None = None
    """Send only one of the contacts that share a postal address or a value. An export cannot change this rule."""
    columns: tuple[Column, ...] = Field(min_length=1, max_length=MAX_COLUMNS)
    """The columns of the file, in order. No other field is ever sent."""
    order: tuple[SortKey, ...] = Field((), max_length=MAX_SORT_KEYS)
    """The fields by which the rows are sorted. Empty values come last, and the ID breaks ties."""
    too_long: TooLong = Field(TooLong.HOLD_THE_EXPORT, title="If values exceed a maximum length")
    """Releasing a held export cuts them too."""
    only_changes: Annotated[bool, UNLESS_STORED] = Field(default=False, title="Send only changes")
    """Send only contacts that were added, changed or removed since the last delivery. This adds a change marker
    column, unless there is one.
    """
    key_column: Annotated[Line, Applies.when("only_changes")] = ""
    """The column by which the partner identifies a contact."""
    omit_removals: Annotated[bool, Applies.when("only_changes")] = Field(
        default=False, title="Do not tell the partner about removals"
    )
    """The file then has no change marker, and the partner keeps contacts that are no longer selected."""

    send_empty: bool = Field(default=False, title="Send empty files")
    """Send a file even if no contacts are selected. By default, such an export is held for review."""
    check_size_change: bool = Field(default=True, title="Hold on a large change in size")
    """Hold an export if it selects less than half or more than twice as many contacts as the last delivery."""
    max_contacts: int | None = Field(None, ge=1, title="Maximum contacts in a file")
    """An export with more contacts than this is held for review. Leave empty for no limit."""
    max_removed_percent: Annotated[int, Applies.when("only_changes")] = Field(
        20, ge=0, le=100, title="Maximum removals in a file (%)"
    )
    """Hold an export for review if it removes more than this share of the partner's list. 100 turns the check off."""
    max_invalid_percent: int = Field(10, ge=0, le=100, title="Maximum invalid values in a column (%)")
    """Hold an export for review if the share of invalid values exceeds this limit. 100 turns the check off."""
    max_import_age_hours: int | None = Field(None, ge=1, title="Maximum age of the last import (hours)")
    """Hold an export for review if the last import, or the time that it states for its data, is older than this.
    Leave empty for no limit.
    """

    @model_validator(mode="before")
    @classmethod
    def add_marker(cls, terms: object) -> object:
        return add_default_marker(terms) if isinstance(terms, Mapping) else terms

    @property
    def per_export_headers(self) -> list[str]:
        return [column.header for column in self.columns if column.format is ColumnFormat.PER_EXPORT]

    def find_value_conflict(self, column_values: Mapping[str, str]) -> str:
        """Return why an export's values, given by column header, do not fit the columns, or "" if they do."""
        if missing := [header for header in self.per_export_headers if header not in column_values]:
            return f"The contract needs a value for each export in: {', '.join(missing)}."
        if extra := [header for header in column_values if header not in self.per_export_headers]:
            return f"The contract takes no value for each export in: {', '.join(extra)}."
        for column in self.columns:
            is_entered = column.format is ColumnFormat.PER_EXPORT
            if is_entered and column.width and len(column_values[column.header]) > column.width:
                return f"The value for {column.header} has room for only {column.width} characters."
        return ""

    def with_values(self, column_values: Mapping[str, str]) -> Self:
        """Return these terms as they apply to one export, whose entered values become fixed text."""
        if not column_values:
            return self
        columns = []
        for column in self.columns:
            if column.format is ColumnFormat.PER_EXPORT:
                text = column_values.get(column.header, "")
                columns.append(column.model_copy(update={"format": ColumnFormat.CONSTANT, "value": text}))
            else:
                columns.append(column)
        return self.model_copy(update={"columns": tuple(columns)})

    def list_lines(self, field: str) -> list[int]:
        """Return the numbers of the lines of a field that have a column, in ascending order."""
        return sorted({column.line for column in self.columns if column.line and column.field == field})

    def list_sortable_columns(self, field: str) -> list[Column]:
        """Return the columns that allow sorting by a field. Without one, the order would disclose it (I11)."""
        return [column for column in self.columns if field in column.field_keys and not column.hides_order]

    @property
    def key_index(self) -> int:
        """The index in `columns` of the column that identifies each contact. For delta contracts only."""
        return [column.title for column in self.columns].index(self.key_column)

    def is_key(self, column: Column) -> bool:
        return self.only_changes and column.title == self.key_column

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        yield from super().find_conflicts()
        if not any(column.has_contact_data for column in self.columns):
            yield "columns", "Add at least one column with a contact field."
        if len(set(self.per_export_headers)) < len(self.per_export_headers):
            yield "columns", "Give each column that is entered for each export its own header."
        for column in self.columns:
            if column.line and column.line > 1 and column.line - 1 not in self.list_lines(column.field):
                yield "columns", f"Add a column for line {column.line - 1} of {column.field}, or that line is lost."
        yield from self._find_list_conflicts()
        yield from self._find_order_conflicts()
        if self.only_changes:
            yield from self._find_delta_conflicts()
        elif self.key_column:
            yield "key_column", "A key column needs “Send only changes”."
        elif self.omit_removals:
            yield "omit_removals", "This option needs “Send only changes”."

    def _find_list_conflicts(self) -> Iterator[tuple[str, str]]:
        for condition in find_list_conditions(self.filters):
            if condition.operator is Operator.ON_LIST:
                yield "filters", "A list cannot choose whom a contract covers. Use “is on list” in an export instead."
            elif any(isinstance(entry, ConditionGroup) and condition in entry.any_of for entry in self.filters):
                yield "filters", "In a contract, “is not on list” must hold for everyone. Move it out of the group."

    def _find_order_conflicts(self) -> Iterator[tuple[str, str]]:
        keys = [key.field for key in self.order]
        if keys and self.only_changes:
            yield "order", "A file of changes cannot be sorted, because its removals must come first."
        elif unsent := [key for key in keys if not self.list_sortable_columns(key)]:
            yield "order", f"Add a column for {unsent[0]} to sort by it. A hash or a part of a date is not enough."
        elif len(set(keys)) < len(keys):
            yield "order", "Sort by each field only once."

    def _find_delta_conflicts(self) -> Iterator[tuple[str, str]]:
        keys = [column for column in self.columns if column.title == self.key_column]
        if len(keys) != 1 or not keys[0].has_contact_data:
            yield "key_column", "Changes need a key. Choose a column with a contact field and a header of its own."
        elif keys[0].joined_with or keys[0].line or keys[0].max_length:
            yield "key_column", "The key column must hold one whole field, without a maximum length."
        elif keys[0].letter_case is not LetterCase.UNCHANGED:
            yield "key_column", "The key column must keep its letter case."
        if self.per_export_headers:
            yield "only_changes", "Text that is entered for each export would change every row. Remove that column."
        if self.omit_removals and any(column.format is ColumnFormat.CHANGE for column in self.columns):
            yield "omit_removals", "The change marker tells the partner about removals. Remove that column first."
