"""Says what a listed contact has in common with the person, for the user who decides about it."""

from typing import NamedTuple

from exports.choices import IdentifierKind
from exports.contacts.matching.person import ENTERED, Person
from exports.contacts.matching.records import EXACT, Directory, Record, find_common_kinds, get_kinds, select


class Comparison(NamedTuple):
    """How a contact's identifiers relate to a person's. A kind that either side lacks is in neither part."""

    same: dict[IdentifierKind, int]
    """The source of each kind of identifier that they have in common."""
    different: list[IdentifierKind]


def compare(person: Person, record: Record, directory: Directory) -> Comparison:
    """Compare a contact with what is known about the person from other sources.

    A common value is credited to its most reliable source: what was entered, then a confirmed link.
    """
    others = person.sources.keys() - {record.id_hash}
    usable = person.get_known(directory.shared, others)
    common = select(usable & record.identifiers, find_common_kinds(usable, record.identifiers))

    confirmed = others & person.find_confirmed_sources(directory)
    same: dict[IdentifierKind, int] = {}
    for source in (ENTERED, *sorted(confirmed), *sorted(others - confirmed)):
        for kind in get_kinds(common & person.sources[source]):
            same.setdefault(kind, source)
    # Equal details are also similar, which is not worth saying.
    has_same_place = IdentifierKind.POSTAL in same or IdentifierKind.PHONE in same
    if has_same_place and IdentifierKind.NAME in same:
        same.pop(IdentifierKind.NEAR, None)

    # A shared value is no evidence of a match, but it is no difference either.
    known = person.get_known(frozenset(), others)
    comparable = get_kinds(known) & get_kinds(record.identifiers) & EXACT
    different = comparable - find_common_kinds(known, record.identifiers) - {IdentifierKind.ID}
    return Comparison(
        {kind: same[kind] for kind in IdentifierKind if kind in same},
        [kind for kind in IdentifierKind if kind in different],
    )
