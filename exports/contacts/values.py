"""Size limits for imported data, and the conversion of imported values to text.

This module must not import Django, because it is used by the child processes that parse untrusted input.
"""

import json
from collections.abc import Iterable
from decimal import Decimal
from typing import Final

MAX_FILE_BYTES: Final = 2 * 1024**3
TOO_LARGE: Final = "The data is larger than 2 GiB. Import fewer columns, or split it into several merge imports."
MAX_LINE_LENGTH: Final = 1024 * 1024
MAX_COLUMNS: Final = 1_000
MAX_HEADER_LENGTH: Final = 200

ARRAY_SUFFIX: Final = "[]"
"""Is appended to the header of a sync's column if its values are arrays."""
ARRAY_SEPARATOR: Final = "|"

SPREADSHEET_ERRORS: Final = frozenset(
    {"#N/A", "#REF!", "#VALUE!", "#NAME?", "#DIV/0!", "#NUM!", "#NULL!", "#SPILL!", "#CALC!", "#ERROR!"}
    | {"#NV", "#BEZUG!", "#WERT!", "#ZAHL!"}  # in CSV, Excel translates them
)
"""The results of failed formulas. They are invalid in a field of any type, and as an ID."""

UNREADABLE: Final = "\0"
"""A sentinel for a cell whose value cannot be stored as text. A row with such a cell is not imported."""
NO_RESULT: Final = "\udfff"
"""A sentinel for a formula without a saved result. Like undecodable bytes, it cannot be encoded as UTF-8."""
NOT_TEXT: Final = "\udffe"
"""Takes the place of `UNREADABLE` in a table, whose records use the null character to separate their cells."""


def is_readable(text: str) -> bool:
    return text.isascii() or text.encode(errors="ignore").decode() == text


def describe_unreadable(cells: Iterable[str]) -> str:
    text = "".join(cells)
    if NO_RESULT in text:
        return "a formula has no saved result; open the workbook in a spreadsheet and save it again"
    if NOT_TEXT in text:
        return "a value is not plain text"
    return "the row is not in the file's encoding"


def to_text(value: object) -> str:
    """Convert a value from a workbook, a database or JSON to text that the normalization functions can parse.

    An array of text is unreadable, except for `read_array()`.
    """
    match value:
        case str():
            return value
        case None:
            return ""
        case bool():
            return "true" if value else "false"
        case float():
            return format(Decimal(repr(value)).normalize(), "f")
        case list() if all(isinstance(element, str) for element in value):
            return UNREADABLE + json.dumps(value, ensure_ascii=False)
        case dict() | list():
            return UNREADABLE
    return str(value)


def read_array(text: str) -> str:
    """Return a value of a tags field, which unlike other fields can hold an array from `to_text()`."""
    if text.startswith((f"{UNREADABLE}[", f"{NOT_TEXT}[")):
        return text[1:]
    return text
