"""The rules that relate the widths of a contract's columns to its layout."""

import re
from collections.abc import Iterator, Mapping
from datetime import date
from typing import Any, Final

from exports.contracts.column_formats import ColumnFormat
from exports.contracts.file_format import FileTerms, Layout
from exports.contracts.records import render_record
from exports.contracts.selection import Alignment, Column, SelectionTerms

WIDTH_KEYS: Final = ("width", "align", "pad")
WIDTH_PATH: Final = re.compile(r"columns\.(?P<index>\d+)\.width")
"""Matches the path of a problem with one column's width."""
_EXTERNAL_ID: Final = "external_id"
"""As in `exports.contacts.fields`, which terms cannot import because it needs Django."""


def count_bytes(text: str, file: FileTerms) -> int:
    return len(text.encode(file.encoding, errors="replace"))


def get_record_length(selection: SelectionTerms) -> int:
    """Return the bytes in each line of a fixed-width file, without its ending."""
    return sum(column.width or 0 for column in selection.columns)


def remove_width(column: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in column.items() if name not in WIDTH_KEYS}


def find_width_conflicts(selection: SelectionTerms, file: FileTerms) -> Iterator[tuple[str, str]]:
    """Yield conflicts like `Terms.find_conflicts()`."""
    if file.layout is not Layout.FIXED_WIDTH:
        if any(column.width for column in selection.columns):
            yield "layout", "Only the columns of a fixed-width file have a width."
        return

    for index, column in enumerate(selection.columns):
        if problem := _find_problem(column, selection, file):
            yield f"columns.{index}.width", problem
    if not all(column.width for column in selection.columns):
        return
    length = get_record_length(selection)
    for name in ("header_record", "trailer_record"):
        # The name and the number of rows are known only to the build, which checks again.
        if count_bytes(render_record(getattr(file, name), "", date.max, 0), file) > length:
            yield name, f"This line is longer than the columns together, which have {length} bytes."


def _find_problem(column: Column, selection: SelectionTerms, file: FileTerms) -> str:
    if not column.width:
        return f"A fixed-width file needs a width for “{column.title}”."
    if column.max_length:
        return f"The width of “{column.title}” takes the place of its maximum length. Remove the maximum length."
    if column.pad != " " and (_EXTERNAL_ID in column.field_keys or selection.is_key(column)):
        return f"Pad “{column.title}” with spaces. Any other character would make it someone else's ID or key."
    if column.pad.isdigit() and column.align is Alignment.LEFT:
        return f"Align “{column.title}” to the right. Digits after a value would change it."
    if file.header and count_bytes(column.title, file) > column.width:
        return f"The header “{column.title}” is wider than its column. Shorten it, or write no header row."
    for text in _list_known_texts(column):
        if count_bytes(text, file) > column.width:
            return f"“{text}” does not fit the width of “{column.title}”."
    return ""


def _list_known_texts(column: Column) -> list[str]:
    """Return the texts of a column's cells, or their pattern, as far as the contract decides them."""
    if column.format in {ColumnFormat.BOOLEAN, ColumnFormat.CHANGE}:
        return column.words
    if column.format in {ColumnFormat.CONSTANT, ColumnFormat.DATE}:
        return [column.value]
    return []
