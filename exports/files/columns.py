"""Translates a contract's columns to SQL expressions.

Contact values were already parsed when they were imported, so formatting them needs only string operations.
"""

from typing import Final

from psycopg import sql

from exports.contacts.field_types import TYPES
from exports.contacts.fields import normalized_sql, original_sql
from exports.contracts.contract import Contract
from exports.contracts.file_format import LineBreaks
from exports.contracts.selection import Column
from exports.errors import SelectionError
from exports.files.conditions import Fields, get_field
from exports.models import ContactField
from exports.states import ColumnFormat

FORMULA_STARTS: Final = "=+-@\t\r\n\uff1d\uff0b\uff0d\uff20"
"""The characters that make a spreadsheet treat a cell as a formula if they appear at its start.

The last four are the full-width forms of `=`, `+`, `-` and `@`.
"""

_DATES: Final = {
    ColumnFormat.DATE_ISO: "{0}",
    ColumnFormat.DATE_COMPACT: "replace({0}, '-', '')",
    ColumnFormat.DATE_DOTS: "right({0}, 2) || '.' || substr({0}, 6, 2) || '.' || left({0}, 4)",
    ColumnFormat.DATE_SLASHES: "right({0}, 2) || '/' || substr({0}, 6, 2) || '/' || left({0}, 4)",
    ColumnFormat.DATE_US: "substr({0}, 6, 2) || '/' || right({0}, 2) || '/' || left({0}, 4)",
}
_HASHES: Final = {
    ColumnFormat.SHA256: "encode(sha256(convert_to({0}, 'UTF8')), 'hex')",
    ColumnFormat.SHA256_DIGITS: "encode(sha256(convert_to(substr({0}, 2), 'UTF8')), 'hex')",
}
_TEMPLATES: Final = {
    ColumnFormat.NORMALIZED: "{0}",
    ColumnFormat.E164: "{0}",
    ColumnFormat.E164_DIGITS: "substr({0}, 2)",
    ColumnFormat.BOOLEAN: "CASE {0} WHEN 'true' THEN {1} WHEN 'false' THEN {2} END",
    **_DATES,
    **_HASHES,
}
"""The SQL template for each column format that uses the normalized value.

`{0}` is the field's normalized value. For booleans, `{1}` and `{2}` are the texts to write for true and false.
If the value is NULL, every template evaluates to NULL.
"""

_LINE_BREAK: Final = r"[\r\n\v\f\u0085\u2028\u2029]+"
_LINE_BREAK_REPLACEMENTS: Final = {LineBreaks.SPACE: " ", LineBreaks.COMMA: ", "}


def get_column_field(column: Column, fields: Fields) -> ContactField:
    """Return the contact field that a column exports.

    Raise SelectionError if the field is unknown or its type does not support the column's format.
    """
    field = get_field(column.field, fields)
    if column.format not in TYPES[field.type].formats:
        raise SelectionError(f"{field.label} has the type {field.type} and cannot be written as {column.format}.")
    return field


def compose_cell(column: Column, fields: Fields, contract: Contract) -> sql.Composed:
    """Return the SQL expression that produces the text of one cell in the export file, before CSV quoting.

    The expression reads `external_id`, `originals` and `normalized` from the table alias `contact`.

    An invalid value produces an empty cell, unless the column's format is `as_stored`.

    A column with the `ColumnFormat.CHANGE` format marks each row as added, changed or removed. For such a
    column, this expression always produces the text for "added".

    Raises:
        SelectionError: The field is unknown, or the format is not valid for the field's type.
    """
    if not column.has_contact_data:
        text = column.words[0] if column.format is ColumnFormat.CHANGE else column.value
        return compose_constant(text, contract)

    field = get_column_field(column, fields)
    if column.format is ColumnFormat.AS_STORED:
        value = original_sql(field)
    else:
        value = sql.SQL(_TEMPLATES[column.format]).format(normalized_sql(field), *column.words)
    is_free_text = column.format in (ColumnFormat.AS_STORED, ColumnFormat.NORMALIZED)
    if is_free_text and (replacement := _LINE_BREAK_REPLACEMENTS.get(contract.line_breaks)):
        value = sql.SQL("regexp_replace({}, {}, {}, 'g')").format(value, _LINE_BREAK, replacement)
    return _finish_cell(value, contract)


def compose_constant(text: str, contract: Contract) -> sql.Composed:
    """Return the SQL for a cell that contains fixed text, which may be empty."""
    return _finish_cell(sql.Literal(text), contract)


def _finish_cell(value: sql.Composable, contract: Contract) -> sql.Composed:
    if contract.spreadsheet_safe:
        escaped = sql.SQL("CASE WHEN left({value}, 1) = ANY ({starts}) THEN '''' || {value} ELSE {value} END")
        value = escaped.format(value=value, starts=list(FORMULA_STARTS))
    # COPY writes NULL as nothing and '' as "". A single column needs the quotes, because readers skip empty lines.
    quotes_empty = contract.quotes_all or len(contract.columns) == 1
    return sql.SQL("coalesce({}, '')" if quotes_empty else "nullif({}, '')").format(value)
