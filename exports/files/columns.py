"""Translates a contract's columns to SQL expressions.

Contact values were already parsed when they were imported, so formatting them needs only string operations.
"""

from collections.abc import Mapping
from typing import Final

from psycopg import sql

from exports.choices import FieldType
from exports.contacts.fields import EXTERNAL_ID, is_spreadsheet_error_sql, normalized_sql, original_sql
from exports.contracts.column_formats import FORMATS, ColumnFormat
from exports.contracts.contract import ContentTerms
from exports.contracts.file_format import Encoding, Layout, LineBreaks
from exports.contracts.selection import Column, LetterCase
from exports.errors import SelectionError
from exports.files.cells import CONTROL_CHARACTER, list_unencodable_controls
from exports.files.conditions import Fields, get_field
from exports.files.letter_case import compose_case
from exports.files.transliteration import compose_ascii
from exports.models import ContactField

FORMULA_STARTS: Final = "=+-@\t\r\n\uff1d\uff0b\uff0d\uff20"
"""The characters that make a spreadsheet treat a cell as a formula if they appear at its start.

The last four are the full-width forms of `=`, `+`, `-` and `@`.
"""

_SIGNED_NUMBER: Final = "^[-+][^A-Za-z]+$"
"""A valid amount can have its currency's code. But a spreadsheet would take "-USD12" for a reference to a cell."""
_MAX_NFC_BYTES: Final = 40_000
_BREAKS: Final = "\r\n\v\f\u0085\u2028\u2029"
_SPACES: Final = " \t\u00a0"
_LINE_BREAK: Final = f"[{_BREAKS}]+"
_BETWEEN_LINES: Final = f"[{_SPACES}]*[{_BREAKS}][{_BREAKS}{_SPACES}]*"
_LINE_BREAK_REPLACEMENTS: Final = {LineBreaks.SPACE: " ", LineBreaks.COMMA: ", "}
_UNLESS_ASCII: Final = sql.SQL("CASE WHEN octet_length({stored}) > length({stored}) THEN {changed} ELSE {value} END")


def get_column_fields(column: Column, fields: Fields) -> list[ContactField]:
    """Return the contact fields that a column discloses.

    Raise SelectionError if a field is unknown, or if its type does not support the column's format or length limit.
    """
    found = [get_field(key, fields) for key in column.field_keys]
    for field in found:
        if field.type not in FORMATS[column.format].types:
            raise SelectionError(f"{field.label} has the type {field.type} and cannot be written as {column.format}.")
        if (column.max_length or column.line) and not _is_free_text(field):
            raise SelectionError(f"{field.label} is always written whole. Only text can be cut or split into lines.")
        if column.letter_case is not LetterCase.UNCHANGED and not _is_free_text(field):
            raise SelectionError(f"{field.label} keeps its letter case. Only that of text can be changed.")
    return found


def may_cut(column: Column, fields: Fields, contract: ContentTerms) -> bool:
    """Return whether a column holds free text, so that a value can be cut without naming someone else."""
    has_free_fields = all(map(_is_free_text, get_column_fields(column, fields)))
    return FORMATS[column.format].is_free_text and has_free_fields and not contract.is_key(column)


def _is_free_text(field: ContactField) -> bool:
    return field.type == FieldType.TEXT and field.key != EXTERNAL_ID


def compose_cell(column: Column, fields: Fields, contract: ContentTerms) -> sql.Composed:
    """Return the SQL expression that produces the text of one cell in the export file, before CSV quoting.

    The expression reads `external_id`, `originals`, `normalized` and `has_invalid` from the table alias `contact`.

    An invalid value produces an empty cell, unless the column's format is `as_stored`. A spreadsheet error
    always does.

    A column with the `ColumnFormat.CHANGE` format marks each row as added, changed or removed. For such a
    column, this expression always produces the text for "added".

    Raises:
        SelectionError: The field is unknown, or the format is not valid for the field's type.
    """
    if not column.has_contact_data:
        text = column.words[0] if column.format is ColumnFormat.CHANGE else column.value
        return compose_constant(text, contract)
    value = _compose_text(column, fields, contract)
    if column.max_length:
        value = sql.SQL("left({}, {})").format(value, column.max_length)
    if contract.is_key(column) and contract.layout is not Layout.CSV:
        # The baseline must have a key as the partner reads it, who cannot tell it from the spaces around it.
        value = sql.SQL("btrim(regexp_replace({}, {}, ' ', 'g'))").format(value, CONTROL_CHARACTER)
    return _finish_cell(value, contract)


def compose_compared(column: Column, fields: Fields, contract: ContentTerms) -> sql.Composed:
    """Return the part of a cell in which a delta looks for changes. The partner sees none beyond a column's width."""
    cell = compose_cell(column, fields, contract)
    if not (column.width and may_cut(column, fields, contract)):
        return cell
    return sql.SQL("left({}, {})").format(_compose_nfc(cell, get_column_fields(column, fields)), column.width)


def compose_size(text: sql.Composable, contract: ContentTerms) -> sql.Composed:
    """Return the number of bytes that `text` has in the file."""
    return sql.SQL("octet_length({})" if contract.encoding.is_utf_8 else "length({})").format(text)


def count_cut_cells(fields: Fields, contract: ContentTerms, *, with_widths: bool = False) -> sql.Composed | None:
    """Return an aggregate over `contact` that counts the truncated values, as a JSON object by header.

    Return None if no column can cut a value.

    Args:
        with_widths: Whether to foresee what the widths of a fixed-width file cut. Its build counts that as it writes.
    """
    template = sql.SQL("count(*) FILTER (WHERE {} > {})")
    by_title: dict[str, sql.Composable] = {}
    for column in contract.columns:
        if column.max_length:
            length = sql.SQL("length({})").format(_compose_text(column, fields, contract))
            count = template.format(length, column.max_length)
        elif with_widths and column.width and may_cut(column, fields, contract):
            text = _compose_nfc(_compose_text(column, fields, contract), get_column_fields(column, fields))
            count = template.format(compose_size(text, contract), column.width)
        else:
            continue
        if column.title in by_title:  # Several columns can have the same header.
            count = sql.SQL("{} + {}").format(by_title[column.title], count)
        by_title[column.title] = count
    return compose_counts(by_title) if by_title else None


def compose_counts(counts: Mapping[str, sql.Composable]) -> sql.Composed:
    """Return the SQL for a JSON object of the given counts, without those that are zero."""
    # jsonb_build_object() takes at most 50 pairs.
    pairs = [sql.SQL(" || jsonb_build_object({}, nullif({}, 0))").format(key, count) for key, count in counts.items()]
    return sql.SQL("jsonb_strip_nulls(jsonb_build_object(){})").format(sql.Composed(pairs))


def _compose_text(column: Column, fields: Fields, contract: ContentTerms) -> sql.Composable:
    """Return a cell's full text, which is NULL or empty if there is no value."""
    field, *joined = get_column_fields(column, fields)
    value: sql.Composable
    if joined:
        parts = sql.SQL(", ").join(
            _respell(_compose_trimmed(part), part, column, contract) for part in (field, *joined)
        )
        value = sql.SQL("concat_ws({}, {})").format(column.separator, parts)
    elif column.line:
        lines = sql.SQL("(regexp_split_to_array({}, {}))").format(_compose_trimmed(field), _BETWEEN_LINES)
        is_last = column.line == contract.list_lines(column.field)[-1]
        if is_last:  # The field's last column takes all remaining lines.
            value = sql.SQL("array_to_string({}[{}:], ', ')").format(lines, column.line)
        else:
            value = sql.SQL("{}[{}]").format(lines, column.line)
    else:
        value = compose_format(column, field)

    if FORMATS[column.format].is_free_text:
        if not joined:
            value = _respell(value, field, column, contract)
        if contract.encoding is not Encoding.ASCII and (column.max_length or not contract.encoding.is_utf_8):
            value = _compose_nfc(value, [field, *joined])
        value = replace_line_breaks(value, contract)
        if contract.layout is not Layout.CSV and (controls := list_unencodable_controls(contract.encoding)):
            blanked = sql.SQL("regexp_replace({}, {}, ' ', 'g')").format(value, f"[{controls}]")
            value = _UNLESS_ASCII.format(stored=_join_stored([field, *joined]), changed=blanked, value=value)
    if field.type == FieldType.NUMBER and not joined:
        is_number = sql.SQL("{} IS NOT NULL AND {} ~ {}").format(normalized_sql(field), value, _SIGNED_NUMBER)
        return _escape_formula(value, contract, unless=is_number)
    return _escape_formula(value, contract)


def compose_format(column: Column, field: ContactField) -> sql.Composed:
    """Return a field's value in a column's format, before it is respelled, joined or cut."""
    definition = FORMATS[column.format].sql
    template = definition(column.value) if callable(definition) else definition
    return sql.SQL(template).format(*column.words, value=normalized_sql(field), stored=_compose_stored(field))


def _respell(value: sql.Composable, field: ContactField, column: Column, contract: ContentTerms) -> sql.Composable:
    # In ASCII, ЖУКОВ becomes ZhUKOV. That is no longer all in one case, and not yet in upper case.
    if column.letter_case is LetterCase.REPAIR:
        return transliterate(compose_case(value, column.letter_case, field.role), field, contract)
    return compose_case(transliterate(value, field, contract), column.letter_case, field.role)


def transliterate(value: sql.Composable, field: ContactField, contract: ContentTerms) -> sql.Composable:
    # In another spelling, an ID or an email address would be someone else's.
    is_identifier = field.key == EXTERNAL_ID or field.type == FieldType.EMAIL
    if contract.encoding is Encoding.ASCII and not is_identifier:
        return compose_ascii(value)
    return value


def replace_line_breaks(value: sql.Composable, contract: ContentTerms) -> sql.Composable:
    if replacement := _LINE_BREAK_REPLACEMENTS.get(contract.line_breaks):
        return sql.SQL("regexp_replace({}, {}, {}, 'g')").format(value, _LINE_BREAK, replacement)
    return value


def _compose_nfc(value: sql.Composable, fields: list[ContactField]) -> sql.Composed:
    """Join letters with their combining accents, which a cut would drop and a one-byte encoding lacks."""
    # Most values are ASCII. The limit is needed because sorting a run of accents takes quadratic time.
    template = sql.SQL(
        "CASE WHEN octet_length({stored}) BETWEEN length({stored}) + 1 AND {limit} "
        "THEN normalize({value}) ELSE {value} END"
    )
    return template.format(stored=_join_stored(fields), value=value, limit=_MAX_NFC_BYTES)


def _join_stored(fields: list[ContactField]) -> sql.Composable:
    stored = sql.SQL(", ").join(original_sql(field) for field in fields)
    return sql.SQL("concat({})").format(stored) if len(fields) > 1 else stored


def _compose_stored(field: ContactField) -> sql.Composed:
    return sql.SQL("CASE WHEN {} THEN NULL ELSE {} END").format(is_spreadsheet_error_sql(field), original_sql(field))


def _compose_trimmed(field: ContactField) -> sql.Composed:
    return sql.SQL("btrim({}, {})").format(_compose_stored(field), _BREAKS + _SPACES)


def compose_constant(text: str, contract: ContentTerms) -> sql.Composed:
    return _finish_cell(_escape_formula(sql.Literal(text), contract), contract)


def escape_formula(value: object) -> object:
    """Prevent a spreadsheet from evaluating a CSV cell as a formula. `_escape_formula()` does the same in SQL."""
    if isinstance(value, str) and value.startswith(tuple(FORMULA_STARTS)):
        return f"'{value}"
    return value


def _escape_formula(
    value: sql.Composable, contract: ContentTerms, unless: sql.Composable | None = None
) -> sql.Composable:
    if not contract.spreadsheet_safe:
        return value
    is_formula = sql.SQL("left({}, 1) = ANY ({})").format(value, list(FORMULA_STARTS))
    if unless is not None:
        is_formula += sql.SQL(" AND NOT ({})").format(unless)
    return sql.SQL("CASE WHEN {0} THEN '''' || {1} ELSE {1} END").format(is_formula, value)


def _finish_cell(value: sql.Composable, contract: ContentTerms) -> sql.Composed:
    # COPY writes NULL as nothing and '' as "". A single column needs the quotes, because readers skip empty lines.
    if contract.quotes_all or len(contract.columns) == 1:
        return sql.SQL("coalesce({}, '')").format(value)
    return sql.SQL("nullif({}, '')").format(value)
