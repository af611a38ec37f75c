"""Discards the unread rows of a streamed MySQL result. PyMySQL has no public API for this.

tests/unit/contacts/test_mysql_compat.py checks that the private API still behaves as expected.
requirements/base.in sets an upper bound on PyMySQL's version.
"""

from typing import Any


def abandon_result(cursor: Any) -> None:
    """Discard an unbuffered cursor's result without reading the remaining rows.

    Otherwise PyMySQL's finalizers would try to read those rows, which fails on a closed connection.
    """
    if result := cursor._result:  # noqa: SLF001
        result.unbuffered_active = False
