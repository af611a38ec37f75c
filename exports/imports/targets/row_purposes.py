"""Reads the column in which each row of a file of objections says what it covers."""

import re
from collections.abc import Mapping
from typing import Final

from exports.contacts.values import read_array
from exports.imports.feeds.headers import fold_name
from exports.imports.reading.tables import Table
from exports.imports.reporting.report import format_lines
from exports.models import Feed
from exports.models.import_fields import Risk, RiskKind
from exports.purposes import PURPOSE_NAMES, read_purposes

PURPOSES: Final = "purposes"
"""The column's usual header, and the part to which it is mapped."""

_NAME: Final = re.compile(r"""[^\s,;|\[\]"]+""")
_MAX_NAMED_RUNS: Final = 5


def map_purposes(table: Table, columns: Mapping[str, str], feed: Feed) -> dict[str, str]:
    """Return `columns` with the column of purposes, unless the call or the feed has decided otherwise."""
    if PURPOSES in columns.values():
        return dict(columns)
    for name in table.header:
        if name in columns:
            continue
        if feed.settings.columns.get(name) == PURPOSES:
            return {**columns, name: PURPOSES}
        if fold_name(name) == PURPOSES:
            if name not in feed.header:
                return {**columns, name: PURPOSES}
            # Its sender has never been held to our names, and may mean something else by them.
            table.notes.append(f"The column “{name}” was ignored, as before. To use it, map it to purposes.")
    return dict(columns)


def read_cell(text: str) -> list[str] | None:
    """Return the purposes that a cell names, or None if one of them is unknown."""
    names = _NAME.findall(read_array(text).lower())
    return read_purposes(names) if set(names) <= set(PURPOSE_NAMES) else None


def warn_of_unknown(lines: list[int]) -> Risk:
    """Name the rows only by their lines, because a misplaced cell may hold anything about a person."""
    summary = f"Rows with an unknown purpose: {len(lines):,} ({format_lines(sorted(lines), _MAX_NAMED_RUNS)})."
    note = f"They would cover all purposes. Correct the file if you can. The purposes are: {', '.join(PURPOSE_NAMES)}."
    return Risk(RiskKind.UNUSABLE_VALUES, summary, note)
