"""Reads the rows of a workbook or a fixed-width file, in which control characters become spaces.

COPY sends them in its text format, with a tab between cells. Cleaning whole blocks here costs a fraction of what a
regular expression for each cell costs in SQL.
"""

import re
from collections.abc import Sequence
from functools import cache
from typing import Final

MAX_CELL_LENGTH: Final = 32_767
"""The most characters in a workbook's cell."""

_UNESCAPED: Final = "\x01-\x08\x0b-\x1f\x7f-\x9f\u2028\u2029"
CONTROL_CHARACTER: Final = f"[\t\n{_UNESCAPED}]"
"""A pattern for Python and PostgreSQL. It includes Unicode's line and paragraph separators."""

_IN_CELL: Final = re.compile(CONTROL_CHARACTER)
_IN_BLOCK: Final = re.compile(f"[{_UNESCAPED}]")
_ESCAPE: Final = re.compile(rb"\\(.)")
"""COPY escapes only the backslash and control characters."""
_PRINTABLE: Final = b"\t" + bytes(range(0x20, 0x7F))


def blank_controls(cell: str) -> str:
    return _IN_CELL.sub(" ", cell)


@cache
def list_unencodable_controls(encoding: str) -> str:
    """Return the control characters for which COPY would fail, before `join_cells()` can make spaces of them."""
    controls = _IN_CELL.findall("".join(map(chr, range(ord("\u2029") + 1))))
    return "".join(control for control in controls if not control.encode(encoding, errors="ignore"))


def join_cells(rows: Sequence[memoryview], encoding: str) -> bytes:
    """Return the cells of all `rows`, separated by tabs."""
    block = _ESCAPE.sub(lambda escape: b"\\" if escape[1] == b"\\" else b" ", b"\t".join(rows))
    # Searching only the few other characters is much faster, and usually finds nothing.
    if _IN_BLOCK.search(block.translate(None, _PRINTABLE).decode(encoding)):
        return _IN_BLOCK.sub(" ", block.decode(encoding)).encode(encoding)
    return block
