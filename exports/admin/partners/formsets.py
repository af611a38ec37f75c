"""The formsets for a contract's columns and control files."""

import csv
from typing import Any, Final

from django import forms

from exports.admin.contract_text import FORMAT_LABELS, describe_choice
from exports.admin.rows import Row, RowForm, TypedSelect, make_formset
from exports.contacts.field_types import TYPES
from exports.contacts.fields import EXTERNAL_ID
from exports.contacts.mapping import find_id_column, match_headers
from exports.contracts.delivery import MAX_CONTROL_FILES, ControlContent, ControlFile
from exports.contracts.file_format import Delimiter
from exports.contracts.selection import MAX_COLUMNS, Column
from exports.files.columns import get_column_field
from exports.files.conditions import Fields
from exports.states import ColumnFormat

_WITHOUT_FIELD: Final = {":constant": ColumnFormat.CONSTANT, ":change": ColumnFormat.CHANGE}
"""The field picker's choices for columns that do not contain contact data.

Maps each choice to a column format. The keys start with a colon, so they cannot collide with the key
of a contact field.
"""


class ColumnForm(RowForm):
    """The form for one column of the export file."""

    model = Column
    prefix_name = "columns"
    main_inputs = ("field", "header", "value")

    header = forms.CharField(label="Header in the file", required=False)
    format = forms.ChoiceField(
        choices=[choice for choice in FORMAT_LABELS.items() if choice[0] not in _WITHOUT_FIELD.values()],
        required=False,
        widget=TypedSelect.for_options({name: each.formats for name, each in TYPES.items()}),
    )
    value = forms.CharField(label="Text or words", required=False)

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        extra = [(key, FORMAT_LABELS[column_format]) for key, column_format in _WITHOUT_FIELD.items()]
        self.add_field_picker(extra)

    def from_row(self, row: Row) -> dict[str, Any]:
        """Convert a column definition into this form's input values.

        A column that contains a constant or a change marker has no contact field, so the field picker shows
        the column's format instead.
        """
        key = f":{row.get('format')}"
        return row | {"field": key} if key in _WITHOUT_FIELD else row

    def to_row(self) -> Row:
        """Convert the form's data to a column definition for the export file.

        A column that contains a constant or a change marker has no contact field, so it sets `format` and
        leaves `field` empty.
        """
        row = super().to_row()
        if row["field"] in _WITHOUT_FIELD:
            return row | {"field": "", "format": _WITHOUT_FIELD[row["field"]]}
        return row

    def check_record(self, record: Column) -> None:
        """Check that the column's format is valid for the contact field's type."""
        if record.has_contact_data:
            get_column_field(record, self.contact_fields)


class ControlFileForm(RowForm):
    """The form for one control file.

    A control file is published after the data file, and indicates that the data file is complete.
    """

    model = ControlFile
    prefix_name = "control_files"
    main_inputs = ("suffix",)

    suffix = forms.CharField(required=False, widget=forms.TextInput({"placeholder": "Suffix, such as .fin"}))
    content = forms.ChoiceField(choices=[(each, describe_choice(each)) for each in ControlContent], required=False)
    replaces_extension = forms.BooleanField(label="Replaces the extension", required=False)


ColumnFormSet = make_formset(ColumnForm, MAX_COLUMNS)
ControlFileFormSet = make_formset(ControlFileForm, MAX_CONTROL_FILES)


def parse_header_row(line: str, fields: Fields) -> dict[str, Any]:
    """Parse a pasted CSV header row, and return `columns` and `delimiter` for a contract.

    Each header becomes a column. If no contact field matches the header, the column's `field` is empty.
    """
    delimiter = max(Delimiter, key=line.count)
    headers = [header.strip() for header in next(csv.reader(line.splitlines(), delimiter=delimiter))]
    keys = match_headers(headers, fields, {})
    if id_column := find_id_column(headers):
        keys.setdefault(id_column, EXTERNAL_ID)
    columns = [{"field": keys.get(header, ""), "header": header} for header in headers]
    return {"columns": columns, "delimiter": delimiter}
