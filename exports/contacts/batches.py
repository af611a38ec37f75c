"""Passes a batch of rows to an SQL statement, with one text parameter for each column.

psycopg converts lists one element at a time in Python, JSON is slower on both sides, and `COPY` can neither update
rows nor return their IDs.
"""

import secrets
from collections.abc import Mapping, Sequence
from typing import Any, Final

from pydantic_core import to_json

_ROW_SEPARATOR: Final = "\x1e"
_VALUE_SEPARATOR: Final = "\x1f"


def compose_rows(types: Mapping[str, str]) -> str:
    """Return a query whose rows are those passed to `pack_rows()`. `types` gives each column's SQL type, by name."""
    columns = []
    for name, sql_type in types.items():
        if sql_type in {"bigint", "boolean", "bytea", "text"}:
            value = f"unnest(%({name})s::{sql_type}[])"
        elif sql_type == "bigint[]":
            value = f"unnest(%({name})s::text[])::bigint[]"
        elif sql_type == "text[]":
            # An empty text has no parts, so one row without values would be NULL.
            row = f"concat(string_to_table(%({name})s, %({name}_row_separator)s))"
            value = f"string_to_array({row}, %({name}_value_separator)s, '')"
        else:
            raise ValueError(f"The column {name} has the unsupported type {sql_type}.")
        columns.append(f"{value} AS {name}")
    return f"SELECT {', '.join(columns)}"


def pack_rows(types: Mapping[str, str], rows: Sequence[Sequence[Any]]) -> dict[str, str]:
    """Return the parameters for `compose_rows(types)`. There must be at least one row.

    Only a bigint, a boolean or a bytea may be None. In an array of text, both None and "" become NULL,
    but an array of only one such value becomes empty.
    """
    parameters = {}
    for name, column in zip(types, zip(*rows, strict=True), strict=True):
        match types[name]:
            case "text[]":
                parameters.update(_pack_text_arrays(name, column))
            case "bigint[]":
                parameters[name] = _format_number_arrays(column)
            case "text":
                parameters[name] = _format_texts(column)
            case "bytea":
                parameters[name] = _format_bytes(column)
            case _:
                parameters[name] = format_numbers(column)
    return parameters


def format_numbers(numbers: Sequence[int | None]) -> str:
    """Return the array literal for integers or booleans, such as `{1,null}`. Only its brackets differ from JSON."""
    return "{" + to_json(numbers).decode()[1:-1] + "}"


def _format_number_arrays(arrays: Sequence[list[int]]) -> str:
    """Return a literal such as `{"{1,2}","{}"}`. The rows of a two-dimensional array could not differ in length."""
    items = to_json(arrays).decode()[1:-1]
    return "{" + items.replace("[", '"{').replace("]", '}"') + "}"


def _format_texts(texts: Sequence[str]) -> str:
    escaped = [text.replace("\\", "\\\\").replace('"', '\\"') for text in texts]
    return '{"' + '","'.join(escaped) + '"}'


def _format_bytes(values: Sequence[bytes | None]) -> str:
    items = ["null" if value is None else rf"\\x{value.hex()}" for value in values]
    return "{" + ",".join(items) + "}"


def _pack_text_arrays(name: str, arrays: Sequence[list[str | None]]) -> dict[str, str]:
    """Join arrays with separators that none of their values contains, so that nothing has to be escaped."""
    row_separator = _ROW_SEPARATOR
    value_separator = _VALUE_SEPARATOR
    text = _join_arrays(arrays, row_separator, value_separator)
    while text is None:
        # With the brackets, a separator cannot start in the value before it either.
        row_separator = f"[{secrets.token_hex(4)}]"
        value_separator = f"({secrets.token_hex(4)})"
        text = _join_arrays(arrays, row_separator, value_separator)
    return {name: text, f"{name}_row_separator": row_separator, f"{name}_value_separator": value_separator}


def _join_arrays(arrays: Sequence[list[str | None]], row_separator: str, value_separator: str) -> str | None:
    """Return all values as one text, or None if a value contains a separator. None is written like ""."""
    rows = []
    for array in arrays:
        texts = [value or "" for value in array]
        content = "".join(texts)
        if row_separator in content or value_separator in content:
            return None
        rows.append(value_separator.join(texts))
    return row_separator.join(rows)
