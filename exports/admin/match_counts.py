"""Decides whether a user may see the number of contacts that a contract selects.

A count can reveal personal data. For example, the number of contacts that match "email is X and birthday is before
1980" reveals whether that person was born before 1980. Hiding small counts would not help, because the difference
between two large counts reveals the same. *New export* shows a rounded count instead; see docs/security.md.
"""

from typing import Final

from django.http import HttpRequest

from exports.admin.base.access import may
from exports.contracts.selection import SelectionTerms

WITHHELD: Final = "Counting needs the permission to view contacts"


def may_count(request: HttpRequest, contract: SelectionTerms, approved: SelectionTerms | None) -> bool:
    """Return whether the user may view contacts, or the contract has the same conditions as the approved one."""
    if may(request, "view_contact"):
        return True
    return approved is not None and contract.filters == approved.filters
