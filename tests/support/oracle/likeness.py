"""When two records are near each other, according to docs/matching.md. This module imports no application code.

The oracle knows each part of a name and address as it was written and as it was meant, so it parses nothing. It sets
two bounds, and between them the application may do as it likes.
"""

from tests.support.oracle.crm import Record
from tests.support.oracle.spelling import Name, remove_accents


def is_near(one: Record, other: Record) -> bool:
    """Return whether two records must be taken for possibly one person.

    At most one part of their name and address differs or is missing. Or they share a phone number and a
    family name, and one given name is a slip for the other.
    """
    if not (one.name and other.name and _has_same_given_name(one.name, other.name)):
        return False
    if one.cells["phone"].detail == other.cells["phone"].detail != "" and one.name.family == other.name.family:
        return True
    if not (one.postal and other.postal):
        return False
    mine, theirs = (one.name.family, *one.postal.building), (other.name.family, *other.postal.building)
    has_other_given_name = one.name.given != other.name.given or not one.name.given
    has_other_flat = len({one.postal.unit, other.postal.unit} - {""}) > 1
    return has_other_given_name + has_other_flat + sum(a != b for a, b in zip(mine, theirs, strict=True)) <= 1


def looks_alike(one: Record, other: Record) -> bool:
    """Return whether two records may be taken for possibly one person. A spouse or a neighbour does not look alike."""
    if not (one.name and other.name):
        return False
    names = [(each, each.meant) for each in (one.name, other.name)]
    given, family = ([{getattr(name, part) for name in each} for each in names] for part in ("given", "family"))
    if not ("" in given[0] | given[1] or _start_alike(*given, letters=1)):
        return False
    differences = (not _start_alike(*given, letters=3)) + (not _start_alike(*family, letters=3))
    if one.cells["phone"].meaning and one.cells["phone"].meaning == other.cells["phone"].meaning:  # even a switchboard
        return differences <= 1
    if not (one.postal and other.postal):
        return False
    mine, theirs = (zip(each.building, each.meant.building, strict=True) for each in (one.postal, other.postal))
    return differences + sum(set(a).isdisjoint(b) for a, b in zip(mine, theirs, strict=True)) <= 1


def _has_same_given_name(one: Name, other: Name) -> bool:
    """Return whether the given names are equal, or one is a slip for the other. Two slips need not resemble."""
    return one.given in (other.given, other.meant.given) or other.given == one.meant.given


def _start_alike(mine: set[str], theirs: set[str], *, letters: int) -> bool:
    starts = [{remove_accents(text).casefold()[:letters] for text in each} for each in (mine, theirs)]
    return not starts[0].isdisjoint(starts[1])
