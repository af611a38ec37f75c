"""Discards the rest of a streamed MySQL result. PyMySQL has no public API for this.

The contract test is tests/unit/contacts/test_mysql_compat.py. requirements/base.in has the upper bound.
"""

from typing import Any


def abandon_result(cursor: Any) -> None:
    """Discard an unbuffered cursor's result without reading the remaining rows.

    Otherwise PyMySQL's finalizers would try to read those rows, which fails on a closed connection.
    """
    if result := cursor._result:  # noqa: SLF001
        result.unbuffered_active = False
