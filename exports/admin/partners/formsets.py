"""The formsets for a contract's columns, order and control files."""

import csv
import re
from collections.abc import Mapping
from typing import Any, Final

from django import forms

from exports.admin.base.rows import Row, RowForm, RowFormSet, TypedSelect, make_formset
from exports.admin.contract_text import describe_choice
from exports.choices import FieldRole, FieldType
from exports.contacts.fields import EXTERNAL_ID, get_roles
from exports.contracts.column_formats import FORMATS, ColumnFormat
from exports.contracts.delivery import MAX_CONTROL_FILES, ControlContent, ControlFile
from exports.contracts.file_format import Delimiter
from exports.contracts.selection import (
    MAX_COLUMNS,
    MAX_JOINED_FIELDS,
    MAX_LINES,
    MAX_SORT_KEYS,
    Column,
    LetterCase,
    SortKey,
)
from exports.contracts.widths import WIDTH_KEYS
from exports.files.columns import get_column_fields
from exports.files.conditions import Fields, get_field
from exports.imports.mapping.headers import find_id_column, match_headers
from exports.imports.reading.aliases import simplify

_WITHOUT_FIELD: Final = {f":{name}": name for name, traits in FORMATS.items() if not traits.types}
"""The field picker's choices for columns that do not contain contact data.

Maps each choice to a column format. The keys start with a colon, so they cannot collide with the key
of a contact field.
"""
_LINES: Final = {f"line-{number}": number for number in range(1, MAX_LINES + 1)}
"""The format picker's choices for one line of a field."""
_TYPES_BY_FORMAT: Final[dict[str, list[FieldType]]] = {
    **{name: sorted(traits.types) for name, traits in FORMATS.items()},
    **{key: [FieldType.TEXT] for key in _LINES},
}
_SEPARATORS: Final = {
    " ": "with a space",
    ", ": "with a comma",
    "-": "with a hyphen",
    "/": "with a slash",
    "": "directly",
}
_FULL_NAME_HEADERS: Final = {"name", "fullname", "addressee"}
_CAMPAIGN_HEADERS: Final = {"campaign", "campaigncode", "appealcode", "sourcecode", "mailingcode"}
_ADDRESS_LINE: Final = re.compile(r"(address|addr|street)(line)?\d")


class ColumnForm(RowForm):
    model = Column
    prefix_name = "columns"
    main_inputs = ("field", "header", "value")

    header = forms.CharField(label="Header in the file", required=False)
    format = forms.ChoiceField(
        choices=[
            *((name, traits.label) for name, traits in FORMATS.items() if traits.types),
            *((key, f"Line {number}") for key, number in _LINES.items()),
        ],
        required=False,
        widget=TypedSelect(_TYPES_BY_FORMAT),
    )
    value = forms.CharField(label="Text or pattern", required=False)
    max_length = forms.IntegerField(
        label="Maximum length", required=False, widget=forms.NumberInput({"placeholder": "Any"})
    )
    letter_case = forms.ChoiceField(choices=[(case, describe_choice(case)) for case in LetterCase], required=False)

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        extra = [(key, FORMATS[column_format].label) for key, column_format in _WITHOUT_FIELD.items()]
        self.add_field_picker(extra)

        # `WidthForms` edits these in the next step. Here they only move with their column.
        self._carried = []
        if self.initial.get("width") or self.add_prefix("width") in self.data:
            self._carried = list(WIDTH_KEYS)
            for name in self._carried:
                self.fields[name] = forms.CharField(required=False, strip=False, widget=forms.HiddenInput)

        # A row has only as many further pickers as were stored or posted.
        self._joined = []
        for index in range(MAX_JOINED_FIELDS - 1):
            name = f"joined_{index}"
            if name in self.initial or self.add_prefix(name) in self.data:
                self._joined.append(name)
                self.add_field_picker(name=name, label="Joined with")

        if self._joined:
            # A partner file can set a separator that is not among the usual choices.
            separator = self.data.get(self.add_prefix("separator"), self.initial.get("separator", " "))
            choices = {separator: f"with “{separator}”"} | _SEPARATORS
            self.fields["separator"] = forms.ChoiceField(choices=choices, initial=" ", required=False)

    @property
    def joined_inputs(self) -> list[forms.BoundField]:
        return [self[name] for name in self._joined]

    @property
    def carried_inputs(self) -> list[forms.BoundField]:
        return [self[name] for name in self._carried]

    @property
    def can_join(self) -> bool:
        return len(self._joined) < MAX_JOINED_FIELDS - 1

    def from_row(self, row: Row) -> dict[str, Any]:
        """Convert a column definition into this form's input values.

        A column that contains a constant or a change marker has no contact field, so the field picker shows
        the column's format instead.
        """
        values = dict(row)
        for index, key in enumerate(row.get("joined_with", ())):
            values[f"joined_{index}"] = key
        if row.get("line"):
            values["format"] = f"line-{row['line']}"

        choice = f":{row.get('format')}"
        if choice in _WITHOUT_FIELD:
            values["field"] = choice
        return values

    def to_row(self) -> Row:
        """Convert the form's data to a column definition for the export file.

        A column that contains a constant or a change marker has no contact field, so it sets `format` and
        leaves `field` empty.
        """
        row = super().to_row()
        for name in ("letter_case", *self._carried):
            if not row[name]:
                del row[name]
        row["joined_with"] = []
        for name in self._joined:
            if key := row.pop(name):
                row["joined_with"].append(key)

        if not row["format"]:
            row["format"] = ColumnFormat.AS_STORED
        elif row["format"] in _LINES:
            row |= {"format": ColumnFormat.AS_STORED, "line": _LINES[row["format"]]}
        if row["field"] in _WITHOUT_FIELD:
            return row | {"field": "", "format": _WITHOUT_FIELD[row["field"]]}
        return row

    def check_record(self, record: Column) -> None:
        get_column_fields(record, self.contact_fields)


class JoiningFormSet(RowFormSet):
    """Adds the command `<prefix>-<index>-join`, which gives a column one more field."""

    def edit(self, command: str) -> list[Row]:
        rows = super().edit(command)
        for index, row in enumerate(rows):
            if command == f"{self.prefix}-{index}-join":
                row["joined_with"].append("")
        return rows


class SortKeyForm(RowForm):
    model = SortKey
    prefix_name = "order"
    main_inputs = ("field",)

    descending = forms.BooleanField(
        label="Direction",
        required=False,
        widget=forms.Select(choices=[(False, "ascending"), (True, "descending")]),
    )

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.add_field_picker(label="Sort by")

    def check_record(self, record: SortKey) -> None:
        get_field(record.field, self.contact_fields)


class ControlFileForm(RowForm):
    """The form for one control file.

    A control file is published after the data file, and indicates that the data file is complete.
    """

    model = ControlFile
    prefix_name = "control_files"
    main_inputs = ("suffix",)

    suffix = forms.CharField(required=False, widget=forms.TextInput({"placeholder": "Suffix, such as .fin"}))
    content = forms.ChoiceField(
        choices=[(content, describe_choice(content)) for content in ControlContent], required=False
    )
    replaces_extension = forms.BooleanField(label="Replaces the extension", required=False)


ColumnFormSet = make_formset(ColumnForm, MAX_COLUMNS, JoiningFormSet)
SortKeyFormSet = make_formset(SortKeyForm, MAX_SORT_KEYS)
ControlFileFormSet = make_formset(ControlFileForm, MAX_CONTROL_FILES)


def parse_header_row(line: str, fields: Fields) -> dict[str, Any]:
    """Parse a pasted CSV header row, and return `columns` and `delimiter` for a contract.

    Each header becomes a column. If nothing matches the header, the column's `field` is empty.
    """
    delimiter = max(Delimiter, key=line.count)
    headers = [header.strip() for header in next(csv.reader(line.splitlines(), delimiter=delimiter))]
    keys = match_headers(headers, fields, {})
    if id_column := find_id_column(headers):
        keys.setdefault(id_column, EXTERNAL_ID)

    roles = {role: field.key for role, field in get_roles(fields).items()}
    columns: list[Row] = [{"field": keys.get(header, ""), "header": header} for header in headers]
    for column in columns:
        if not column["field"]:
            column.update(_guess_content(simplify(column["header"]), roles))
    _split_street(columns, roles.get(FieldRole.STREET))
    return {"columns": columns, "delimiter": delimiter}


def _guess_content(header: str, roles: Mapping[FieldRole, str]) -> Row:
    """Return the settings of a column whose simplified header matches no field, or none if it is not recognized."""
    if header in _FULL_NAME_HEADERS and FieldRole.FULL_NAME in roles:
        return {"field": roles[FieldRole.FULL_NAME]}
    if header in _FULL_NAME_HEADERS and roles.keys() >= {FieldRole.GIVEN_NAME, FieldRole.FAMILY_NAME}:
        return {"field": roles[FieldRole.GIVEN_NAME], "joined_with": [roles[FieldRole.FAMILY_NAME]]}
    if header in _CAMPAIGN_HEADERS:
        return {"format": ColumnFormat.PER_EXPORT}
    return {}


def _split_street(columns: list[Row], street: str | None) -> None:
    """Fill "Address 1", "Address 2" and so on with the street's lines, unless they have fields of their own."""
    lines = [column for column in columns if _ADDRESS_LINE.fullmatch(simplify(column["header"]))]
    if not street or not 1 < len(lines) <= MAX_LINES:
        return
    if any(column["field"] not in {"", street} for column in lines):
        return

    lines.sort(key=lambda column: column["header"])
    for number, column in enumerate(lines, start=1):
        column.update(field=street, line=number)
