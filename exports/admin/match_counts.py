"""Decides whether a user may see the number of contacts that a contract selects.

A count can reveal personal data. For example, the number of contacts that match "email is X and birthday is before
1980" reveals whether that person was born before 1980. Hiding small counts would not help, because the difference
between two large counts reveals the same. *New export* and the approval of a contract show a rounded count instead;
see docs/security.md.
"""

from enum import Enum, auto
from typing import Final

from django.http import HttpRequest

from exports.admin.base.access import may
from exports.admin.base.formats import counted
from exports.contracts.selection import SelectionTerms
from exports.support.rounding import describe_rounded, round_count

WITHHELD: Final = "Counting needs the permission to view contacts"


class CountPrecision(Enum):
    EXACT = auto()
    ROUNDED = auto()
    """One rounded total, without a comparison with the approved contract."""
    WITHHELD = auto()


def may_count(request: HttpRequest, contract: SelectionTerms, approved: SelectionTerms | None) -> bool:
    """Return whether the user may view contacts, or the contract has the same conditions as the approved one."""
    if may(request, "view_contact"):
        return True
    return approved is not None and contract.filters == approved.filters


def describe_rows(request: HttpRequest, rows: int, *, is_narrowed: bool) -> str:
    """Return "362 rows", or "about 360 rows" if the user may not know how many contacts a selection matches."""
    if is_narrowed and not may(request, "view_contact"):
        return f"{describe_rounded(round_count(rows))} rows"
    return counted(rows, "row")
