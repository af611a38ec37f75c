"""Size limits for imported data, and the conversion of imported values to text.

This module must not import Django, because it is used by the child processes that parse untrusted input.
"""

from decimal import Decimal
from typing import Final

MAX_FILE_BYTES: Final = 2 * 1024**3
TOO_LARGE: Final = "The data is larger than 2 GiB. Import fewer columns, or split it into several merge imports."
MAX_LINE_LENGTH: Final = 1024 * 1024

UNREADABLE: Final = "\0"
"""A sentinel for a cell whose value cannot be stored as text. A row with such a cell is not imported."""


def to_text(value: object) -> str:
    """Convert a value from a workbook, a database or JSON to text that the normalization functions can parse."""
    match value:
        case str():
            return value
        case None:
            return ""
        case bool():
            return "true" if value else "false"
        case float():
            return format(Decimal(repr(value)).normalize(), "f")
        case dict() | list():
            return UNREADABLE
    return str(value)
