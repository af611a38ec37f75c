"""Contacts as the linking rules see them, and what makes two sets of identifiers one person's. It does no I/O."""

from collections.abc import Iterable
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from itertools import product
from typing import Final, NamedTuple

from exports.choices import IdentifierKind

MIN_SHARING_NAMES: Final = 10
"""An email address or phone number is shared if contacts with this many names hold it."""
SHAREABLE: Final = frozenset({IdentifierKind.EMAIL, IdentifierKind.PHONE})
DISTINCTIVE: Final = SHAREABLE | {IdentifierKind.ID}
PERSONAL: Final = frozenset({IdentifierKind.ID, IdentifierKind.EMAIL})
"""What tells a person from a relative, who may have the same name, address and phone number."""
EXACT: Final = DISTINCTIVE | {IdentifierKind.NAME, IdentifierKind.POSTAL}
MATCHING: Final = EXACT | {IdentifierKind.NEAR}
"""The kinds by which two people can match. The others only tell people apart."""
INITIALS_BITS: Final = 0b11
"""The bits of `Contact.initials_hash` that count the name's initials."""
NO_FLAT: Final = -1
"""Stands for `Contact.flat_hash` if an address names no flat."""

Identifier = tuple[IdentifierKind, int]
"""A kind and a hash. It is a plain tuple, because a file of objections makes millions."""


class Lookup(NamedTuple):
    """A hash to look up. An entered value also finds the contacts that share it or once had it."""

    hash: int
    is_entered: bool = False


class Record(NamedTuple):
    """A contact, live or deleted, as the rules see it. A record that is about to be created has the number 0.

    Attributes:
        identifiers: What the record is matched by.
        taught: What a request learns from it. The two differ where a match needs two different sides.
        name: The hash of its name.
        own_emails: The addresses in its ID and its built-in email field.
        someone_elses: The email addresses and phone numbers that it has only in fields that are someone else's.
        former: What it once had and has no longer. A postal address comes with its name; see `pair_names()`.
    """

    id_hash: int
    identifiers: AbstractSet[Identifier]
    taught: AbstractSet[Identifier]
    name: int | None
    own_emails: AbstractSet[Identifier] = frozenset()
    someone_elses: AbstractSet[Identifier] = frozenset()
    number: int = 0
    former: AbstractSet[Identifier] = frozenset()
    first_revision: int = 0
    is_live: bool = True

    def get(self, kind: IdentifierKind) -> set[Identifier]:
        return select(self.identifiers, {kind})

    @property
    def former_emails(self) -> set[Identifier]:
        return select(self.former, {IdentifierKind.EMAIL})

    @property
    def maybe_others(self) -> set[Identifier]:
        """Its further email addresses, and whatever else is known to be someone else's."""
        return (self.get(IdentifierKind.EMAIL) - self.own_emails) | self.someone_elses


@dataclass
class Directory:
    """The part of a tenant's contacts that has been looked up so far, at one revision."""

    revision: int
    records: dict[int, Record] = field(default_factory=dict)
    """By contact number."""
    numbers: dict[int, int | None] = field(default_factory=dict)
    """The contact number for each ID hash, or None if no contact has had the ID."""
    holders: dict[Lookup, list[int]] = field(default_factory=dict)
    """The numbers of the contacts that each lookup has found."""
    shared: set[int] = field(default_factory=set)
    """The email addresses and phone numbers that too many people hold. See MIN_SHARING_NAMES."""
    emails_before: dict[int, set[Identifier]] = field(default_factory=dict)
    """The email addresses that changed contacts had before the current transaction, by ID hash."""

    def get_gained_emails(self, record: Record) -> set[Identifier]:
        if record.id_hash not in self.emails_before:
            return set()
        return record.get(IdentifierKind.EMAIL) - self.emails_before[record.id_hash]

    def get_records(self, numbers: Iterable[int]) -> list[Record]:
        return [self.records[number] for number in numbers]


def mark_someone_elses(value: int) -> int:
    """Return the hash that says that an email address or phone number is in a field that is someone else's."""
    return value ^ 4  # `counterpart()` and `mark_guess()` use the two lower bits.


def tag(kind: IdentifierKind, hashes: Iterable[int]) -> set[Identifier]:
    return {(kind, value) for value in hashes}


def get_kinds(identifiers: Iterable[Identifier]) -> set[IdentifierKind]:
    return {kind for kind, _ in identifiers}


def select(identifiers: Iterable[Identifier], kinds: AbstractSet[IdentifierKind]) -> set[Identifier]:
    return {(kind, value) for kind, value in identifiers if kind in kinds}


def pair_names(identifiers: AbstractSet[Identifier]) -> set[Identifier]:
    """Return each name with each postal address, as they are indexed: by the XOR of their hashes."""
    pairs = product(select(identifiers, {IdentifierKind.NAME}), select(identifiers, {IdentifierKind.POSTAL}))
    return {(IdentifierKind.POSTAL, name ^ address) for (_, name), (_, address) in pairs}


def find_common_kinds(known: AbstractSet[Identifier], other: AbstractSet[Identifier]) -> set[IdentifierKind]:
    """Return the kinds by which a record with the identifiers `other` matches the person who has those in `known`."""
    common = get_kinds(known & other)
    if IdentifierKind.NAME in common and _has_other_initials(known, other):
        common.remove(IdentifierKind.NAME)
    # A large building has many similar names, so a similar name in another flat is someone else.
    is_only_similar = common.isdisjoint({IdentifierKind.NAME, IdentifierKind.PHONE, IdentifierKind.FLAT})
    if is_only_similar and IdentifierKind.FLAT in get_kinds(known) & get_kinds(other):
        common.discard(IdentifierKind.NEAR)
    return common & MATCHING


def _has_other_initials(known: AbstractSet[Identifier], other: AbstractSet[Identifier]) -> bool:
    """Return whether two names have the same letters but other initials, as Paul A. Webb and Paula Webb do."""
    own = select(other, {IdentifierKind.INITIALS})
    if not own.isdisjoint(known):
        return False
    known_names = {value & ~INITIALS_BITS for _, value in select(known, {IdentifierKind.INITIALS})}
    return any(value & ~INITIALS_BITS in known_names for _, value in own)


def count_names(records: Iterable[Record]) -> int:
    """Count the different names of records. Each nameless record counts as a name."""
    names = set()
    for record in records:
        if record.name is None:
            names.add(record.id_hash)
        else:
            names.add(record.name)
    return len(names)


def is_linked(known: AbstractSet[Identifier], other: AbstractSet[Identifier], *, is_new: bool) -> bool:
    """Return whether a record with the identifiers `other` is taken for the person who has those in `known` (rule 2).

    `is_new` is true at the moment when the request is recorded or the record is created.
    """
    common = find_common_kinds(known, other) - {IdentifierKind.NEAR}
    are_named = IdentifierKind.NAME in get_kinds(known) & get_kinds(other)
    if IdentifierKind.ID in common:  # A CRM can give an ID to someone else.
        return len(common) > 1 or not are_named
    if IdentifierKind.NAME in common:
        return len(common) > 1
    return is_new and not are_named and IdentifierKind.EMAIL in common
