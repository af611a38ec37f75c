"""The settings that determine how one import reads its data."""

from collections.abc import Iterable
from enum import StrEnum
from typing import Any, Final, Literal, Self
from uuid import UUID

from pydantic import BaseModel, ConfigDict

from exports.choices import DateOrder, FieldRole, FieldType, OptOutValue
from exports.purposes import Purpose

DELIMITERS: Final = (",", ";", "\t", "|")
PARSE_SETTINGS: Final = ("date_order", "default_country", "decimal_separator", "tag_separator")
REMEMBERED_SETTINGS: Final = (*PARSE_SETTINGS, "null_marker")
NULL_MARKERS: Final = ("\\N", "NULL", "[NULL]", "<null>", "(null)", "null")
"""What database tools commonly write for an empty value."""
FALSE_MARKERS: Final = ("false", "False", "FALSE")
"""What Odoo writes for an empty value. In a yes/no column, it is a value."""


class UnknownColumns(StrEnum):
    IGNORE = "ignore"
    ADD = "add"
    REJECT = "reject"


class Question(StrEnum):
    """What an import may have to ask about its file. See `exports.imports.reading.questions`."""

    ENCODING = "encoding"
    QUOTED_ROWS = "quoted_rows"
    HIDDEN_ROWS = "hidden_rows"
    OTHER_SHEETS = "other_sheets"
    DATE_ORDER = "date_order"
    NEW_VALUES = "new_values"
    """It is about the values that one file brings, and so a feed remembers those instead of the answer."""
    OPT_OUT = "opt_out"
    """It is about one column, and so its answers are in `ImportSettings.opt_out_answers`."""


class OptOutAnswer(BaseModel):
    """Which value of a column leaves people out, and for which purposes. None if it leaves nobody out."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    value: OptOutValue | None = None
    purposes: list[Purpose] = []


class RowFilter(BaseModel):
    """Takes only the rows whose `column` has one of some values. Without a column, it takes all rows, and is false."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    column: str = ""
    values: list[str] = []
    added: list[str] = []
    """Further values that a user was asked about, and has chosen too."""

    def __bool__(self) -> bool:
        return bool(self.column)

    def __str__(self) -> str:
        values = " or ".join(f"“{value}”" for value in self.all_values)
        return f"“{self.column}” is {values}"

    @property
    def all_values(self) -> list[str]:
        return [*self.values, *self.added]


class ImportSettings(BaseModel):
    """The file format, column mapping and parsing conventions of an import.

    A setting that is None is detected from the file or taken from the import's feed.
    """

    model_config = ConfigDict(frozen=True, extra="forbid")

    feed_name: str = ""
    """The feed that a script or a user has named. An import starts it if it does not exist."""
    is_json_lines: bool = False
    is_query_result: bool = False
    """Whether the file is the result of a database query, so that it has no titles, footers or irregular rows."""
    sheet: str | None = None
    """The name of the workbook's sheet to read. By default, that is the first visible one."""
    encoding: str | None = None
    delimiter: str | None = None
    header_line: int | None = None
    null_marker: str | None = None
    """The text of a cell that counts as empty, such as `NULL`. An empty string declares that there is none."""
    answers: dict[Question, str] = {}
    """Each applies only if the file raises its question. A previewed or completed import has those that it needed."""
    omissions: dict[Question, int] = {}
    """Digests of the rows and sheets that `answers` left out. Others are a new question."""
    skipped_cells: list[int] | None = None
    """Digests of the cells on those sheets that could identify someone. None if only the sheets' names are known."""

    id_column: str | None = None
    columns: dict[str, str] = {}
    """Maps each column header to a field key. A column that maps to an empty key is ignored."""
    optional_columns: list[str] = []
    """The folded headers that a feed has gained from merges, and that its other files may therefore lack."""
    column_order: list[str] = []
    """The headers of the columns that share a field with another, in order of preference."""
    field_types: dict[str, FieldType] = {}
    """The type of each contact field that the import creates or converts, by field key."""
    opt_out_values: dict[str, OptOutValue] = {}
    """The marks of the yes/no fields that the import creates or marks, by field key."""
    opt_out_answers: dict[str, OptOutAnswer] = {}
    """What the columns that may leave people out mean, by header."""
    purposes: list[Purpose] = []
    """What the objections in this file cover, unless their row says. Empty means all. No later file inherits it."""
    only: RowFilter | None = None
    """The rows that a list or objections take."""
    skipped_values: list[int] = []
    """Digests of the values that may be refusals, but whose rows a user has chosen not to take."""
    currency: str = ""
    """The currency of the field that the import converts. If empty, it is detected from the values."""
    field_role: FieldRole | Literal[""] | None = None
    """The new role of the field that this import exists to change. Empty removes the role, and None keeps it."""
    field_is_someone_elses: bool | None = None
    """Whose the field is, if this import exists to change that."""
    deletes_field: bool = False
    """Whether this import exists only to delete a contact field.

    Such an import first clears the field's values and then deletes the field.
    """
    export_id: UUID | None = None
    """The export whose recipients are imported into a list, in place of a file."""
    unknown_columns: UnknownColumns = UnknownColumns.IGNORE
    allows_deletions: bool = False
    """Whether a full import may delete any number of contacts without confirmation."""
    needs_mode: bool = False
    """Whether an upload's mode is to be that of its feed's last upload, or else chosen with its mapping."""

    date_order: DateOrder | None = None
    default_country: str | None = None
    decimal_separator: str | None = None
    tag_separator: str | None = None

    @property
    def changes_only_keys(self) -> bool:
        """Whether this is a change to a field that changes how contacts are recognized, but no value."""
        return self.field_role is not None or self.field_is_someone_elses is not None

    @property
    def known_columns(self) -> set[str]:
        """The ID column, and those that are mapped to a field or to none. A file's other columns are unknown."""
        if self.id_column is None:
            return set(self.columns)
        return {*self.columns, self.id_column}

    @property
    def imported_columns(self) -> set[str]:
        return {name for name, key in self.columns.items() if key}

    def sort_columns(self, headers: Iterable[str]) -> list[str]:
        """Sort mapped columns by field, and those of one field by preference.

        Beyond `column_order`, a column that is named like its field comes first, and the others keep their order.
        """
        ranks = {name: rank for rank, name in enumerate(self.column_order)}

        def get_order(name: str) -> tuple[str, int, bool]:
            key = self.columns[name]
            has_other_name = name.lower() != key
            return key, ranks.get(name, len(ranks)), has_other_name

        return sorted(headers, key=get_order)

    def replace(self, **changes: Any) -> Self:
        return self.model_validate(self.model_dump() | changes)

    def as_json(self) -> dict[str, Any]:
        return self.model_dump(mode="json", exclude_defaults=True)


AUTOMATIC: Final = ImportSettings()
