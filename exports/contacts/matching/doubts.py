"""Finds the contacts that may be the person although they have none of the identifiers (rule 3). It does no I/O."""

from collections.abc import Container, Iterable, Mapping
from collections.abc import Set as AbstractSet
from itertools import chain, product
from typing import Final

from exports.choices import IdentifierKind, LinkState, MatchKind
from exports.contacts.matching.near import counterpart
from exports.contacts.matching.person import DOUBTED, ENTERED, LOOSE, Person
from exports.contacts.matching.records import (
    MIN_SHARING_NAMES,
    SHAREABLE,
    Directory,
    Identifier,
    Lookup,
    Record,
    get_kinds,
    is_linked,
    select,
)

MAX_DOUBTS: Final = 5
"""Up to this many namesakes, or former holders of a detail, are left out. More are mostly strangers."""
_FORMER: Final = {
    IdentifierKind.EMAIL: MatchKind.FORMER_EMAIL,
    IdentifierKind.PHONE: MatchKind.FORMER_PHONE,
    IdentifierKind.POSTAL: MatchKind.FORMER_ADDRESS,
}
_UNLIKELY_FORMER: Final = {
    IdentifierKind.EMAIL: MatchKind.UNLIKELY_FORMER_EMAIL,
    IdentifierKind.PHONE: MatchKind.UNLIKELY_FORMER_PHONE,
    IdentifierKind.POSTAL: MatchKind.UNLIKELY_FORMER_ADDRESS,
}
FORMER_HOLDERS: Final = frozenset({*_FORMER.values(), *_UNLIKELY_FORMER.values()})
_LASTING: Final = frozenset({MatchKind.NEAR, MatchKind.MENTION})
"""The doubts that outlast the detail that raised them."""


def may_have_moved(person: Person, directory: Directory) -> bool:
    """Return whether no contact that is left out stands for the person.

    A deleted possible match does not. Nor does one with another name that only mentions, or once had, a detail.
    """
    names = person.get_hashes(IdentifierKind.NAME)
    for number, link in person.links.items():
        if link.state in {LinkState.CONFIRMED, LinkState.LINKED}:
            return False
        if link.state is LinkState.POSSIBLE:
            record = directory.records[number]
            is_weak = link.basis is MatchKind.MENTION or link.basis in FORMER_HOLDERS
            if record.is_live and (not is_weak or record.name in names):
                return False
    return True


def find_former_holders(person: Person, linked: Iterable[Record], directory: Directory) -> dict[int, MatchKind]:
    """Return the few contacts that once had an entered detail, unless they are plainly someone else.

    A husband who has got an address of his own is plainly someone else once the writer is found by her name or ID.
    """
    entered = person.sources[ENTERED]
    writer_names = set()
    for record in linked:
        is_named = get_kinds(entered & record.identifiers) & {IdentifierKind.ID, IdentifierKind.NAME}
        if is_named or person.has_state(record.number, LinkState.CONFIRMED):
            writer_names |= record.get(IdentifierKind.NAME)

    found: dict[int, MatchKind] = {}
    for kind, value in sorted(person.traceable_details):
        # Rows of files that were recorded without loose keys leave nobody out for a former email address.
        if kind is IdentifierKind.EMAIL and (IdentifierKind.MENTION, counterpart(value)) not in entered:
            continue
        holders = directory.get_records(directory.holders[Lookup(value, is_entered=True)])
        former = [record for record in holders if (kind, value) in record.former]
        if len(former) > MAX_DOUBTS:
            continue
        for record in former:
            if record.name is None or not writer_names or writer_names & record.identifiers:
                found.setdefault(record.number, _FORMER[kind])
    return found


def classify_former_holder(person: Person, record: Record) -> MatchKind | None:
    """Return how a contact that `find_former_holders()` passes over is listed, if it once had an entered detail."""
    kinds = get_kinds(person.traceable_details & record.former)
    return _UNLIKELY_FORMER[min(kinds)] if kinds else None


def find_loose_matches(person: Person, directory: Directory) -> dict[int, MatchKind]:
    """Return the contacts that have a loose key. A key that many have, as in "Created by", finds nobody."""
    found: dict[int, MatchKind] = {}
    for kind, value in sorted(select(chain.from_iterable(person.sources.values()), LOOSE.keys())):
        holders = directory.holders[Lookup(value)]
        if len(holders) >= MIN_SHARING_NAMES:  # Most may be deleted copies of one record.
            holders = [number for number in holders if directory.records[number].is_live]
        if len(holders) < MIN_SHARING_NAMES:
            found |= dict.fromkeys(holders, LOOSE[kind])
    return found


def find_other_spellings(person: Person, directory: Directory) -> dict[int, MatchKind]:
    """Return the contacts that have the entered ID in another notation, while none has it as it was entered."""
    if any(directory.numbers[value] for _, value in select(person.sources[ENTERED], {IdentifierKind.ID})):
        return {}
    numbers = [directory.numbers[value] for value in person.get_hashes(IdentifierKind.SPELLING)]
    return dict.fromkeys(filter(None, numbers), MatchKind.AMBIGUOUS)


def find_moved(person: Person, records: Iterable[Record], known: AbstractSet[Identifier]) -> dict[int, MatchKind]:
    """Return the namesakes, and the contacts that `keep_moved()` has kept. Only their links remember them."""
    found = {}
    for record in records:
        basis = person.links[record.number].basis if record.number in person.links else None
        if basis is MatchKind.NAMESAKE and not known.isdisjoint(record.get(IdentifierKind.NAME)):
            found[record.number] = MatchKind.NAMESAKE
        elif basis in _LASTING and not known.isdisjoint(_list_holder_keys(record)):
            found[record.number] = basis
    return found


def keep_moved(person: Person, earlier: Person, moved: AbstractSet[int], directory: Directory) -> bool:
    """Keep out the contacts that were doubtful until they `moved`, unless the person has been found (rule 3).

    A move does not show that "Annie Adler" is not the Ann who wrote, and neither does the removal of the email
    address or number that she gave. `moved` has ID hashes. Return whether any contact was kept.
    """
    if person.get_numbers(LinkState.CONFIRMED) or person.get_numbers(LinkState.LINKED):
        return False
    has_kept = False
    for record in directory.get_records(earlier.links.keys() - person.links.keys()):
        link = earlier.links[record.number]
        if link.basis in _LASTING and record.id_hash in moved:
            person.links[record.number] = link
            person.learn(DOUBTED, list_copy_keys(record) | _list_holder_keys(record))
            has_kept = True
    return has_kept


def watch_for_copies(person: Person, originals: Iterable[Record], moved: Container[int]) -> bool:
    """Keep the keys of these contacts' copies, and of no others. Return whether any of them is new.

    The contacts that have `moved` also keep the key by which `find_moved()` knows them.
    """
    keys = set()
    for record in originals:
        keys |= list_copy_keys(record)
        if record.number in moved:
            keys |= _list_holder_keys(record)
    before = person.sources.pop(DOUBTED, set())
    if keys:
        person.sources[DOUBTED] = keys
    return not keys <= before


def find_copies(
    originals: Iterable[Record], records: Iterable[Record], kinds: Mapping[int, MatchKind]
) -> dict[int, MatchKind]:
    """Return the records that are the same person as a doubtful one, and so are as doubtful."""
    copies = {}
    for original, record in product(originals, records):
        if is_linked(original.identifiers, record.identifiers, is_new=True):
            copies[record.number] = kinds[original.number]
    return copies


def list_copy_keys(record: Record) -> set[Identifier]:
    """Return the keys that find a contact again if the CRM gives it another ID."""
    addresses = record.get(IdentifierKind.POSTAL)
    hashes = [value for _, value in select(record.identifiers, SHAREABLE) | addresses]
    hashes.append(record.id_hash)  # An import then notices a new name, even if the contact has nothing else.
    if record.name is not None:  # An import notices the address, but only this is indexed.
        hashes += [record.name ^ address for _, address in addresses]
    return {(IdentifierKind.COPY, value) for value in hashes}


def _list_holder_keys(record: Record) -> set[Identifier]:
    """Return the key that a contact has for as long as it keeps its ID and its name."""
    return {(IdentifierKind.COPY, (record.name or 0) ^ record.id_hash)}
