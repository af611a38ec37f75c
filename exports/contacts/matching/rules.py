"""The rules that decide which contacts belong to the person in a privacy request (invariants I15, I16).

Leaving someone out is automatic, generous and reversible. Erasing someone, or naming them to a partner, needs a
confirmed link. `docs/matching.md` numbers the rules. This module does no I/O; `links` loads and saves its objects.
"""

from collections.abc import Callable, Iterable, Iterator
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from itertools import product
from typing import Final, NamedTuple

from exports.choices import IdentifierKind, LinkState

MIN_SHARING_NAMES: Final = 10
"""An email address or phone number is shared if contacts with this many names hold it."""
MAX_AUTOMATIC_LINKS: Final = 20
"""The maximum number of unconfirmed links per request. Without it, a "referred by" column could chain everyone."""
ENTERED: Final = 0
"""The source of the identifiers that a user entered."""
ELSEWHERE: Final = 1
"""The source of those of the person's contacts in other tenants. Any further source is the ID hash of a record."""
GIVEN_SOURCES: Final = frozenset({ENTERED, ELSEWHERE})
"""The sources that came with the request, unlike those that it has learned from."""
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
    """

    id_hash: int
    identifiers: AbstractSet[Identifier]
    taught: AbstractSet[Identifier]
    name: int | None
    number: int = 0
    former_emails: AbstractSet[Identifier] = frozenset()
    first_revision: int = 0
    is_live: bool = True

    def get(self, kind: IdentifierKind) -> set[Identifier]:
        return {each for each in self.identifiers if each[0] is kind}


class Link(NamedTuple):
    """How a contact relates to a request. See `PrivacyLink`."""

    state: LinkState
    first_revision: int
    last_revision: int | None = None
    was_confirmed: bool = False
    rejected_name: int | None = None


class Comparison(NamedTuple):
    """How a contact's identifiers relate to a person's. A kind that either side lacks is in neither part."""

    same: dict[IdentifierKind, int]
    """The source of each kind of identifier that they have in common."""
    different: list[IdentifierKind]


@dataclass
class Directory:
    """The part of a tenant's contacts that has been looked up so far, at one revision."""

    revision: int
    records: dict[int, Record] = field(default_factory=dict)
    """By contact number."""
    numbers: dict[int, int | None] = field(default_factory=dict)
    """The contact number for each ID hash, or None if no contact has had the ID."""
    holders: dict[Lookup, list[int]] = field(default_factory=dict)
    shared: set[int] = field(default_factory=set)


def get_kinds(identifiers: Iterable[Identifier]) -> set[IdentifierKind]:
    return {kind for kind, _ in identifiers}


def select(identifiers: Iterable[Identifier], kinds: AbstractSet[IdentifierKind]) -> set[Identifier]:
    return {(kind, value) for kind, value in identifiers if kind in kinds}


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
    """Return whether a name is known only with another number of initials. Hashes from before 1.2 do not tell."""
    own = select(other, {IdentifierKind.INITIALS})
    if not own.isdisjoint(known):
        return False
    known_names = {value & ~INITIALS_BITS for _, value in select(known, {IdentifierKind.INITIALS})}
    return any(value & ~INITIALS_BITS in known_names for _, value in own)


def count_names(records: Iterable[Record]) -> int:
    """Count the different names of records. Each nameless record counts as a name."""
    return len({each.id_hash if each.name is None else each.name for each in records})


def is_linked(known: AbstractSet[Identifier], other: AbstractSet[Identifier], *, is_new: bool) -> bool:
    """Return whether a record with the identifiers `other` is taken for the person who has those in `known` (rule 2).

    `is_new` is true at the moment when the request is recorded or the record is created.
    """
    common = find_common_kinds(known, other) - {IdentifierKind.NEAR}
    are_named = IdentifierKind.NAME in get_kinds(known) & get_kinds(other)
    if IdentifierKind.ID in common:
        return len(common) > 1 or not are_named
    if IdentifierKind.NAME in common:
        return len(common) > 1
    return is_new and not are_named and IdentifierKind.EMAIL in common


@dataclass
class Person:
    """What one privacy request knows about its subject."""

    sources: dict[int, set[Identifier]]
    """The identifiers, by where they came from, so that rejecting a contact can drop what was learned from it."""
    links: dict[int, Link] = field(default_factory=dict)
    """By contact number."""

    def copy(self) -> "Person":
        return Person({source: set(each) for source, each in self.sources.items()}, dict(self.links))

    def get_known(self, shared: AbstractSet[int], sources: Iterable[int] | None = None) -> set[Identifier]:
        """Return the identifiers that can match: those that were entered, and the learned ones that are not shared."""
        learned = (each for source in (self.sources if sources is None else sources) for each in self.sources[source])
        return self.sources[ENTERED] | {each for each in learned if each[1] not in shared or each[0] not in SHAREABLE}

    def get_hashes(self, kind: IdentifierKind) -> set[int]:
        return {value for identifiers in self.sources.values() for each, value in identifiers if each is kind}

    def get_numbers(self, state: LinkState) -> set[int]:
        return {number for number, link in self.links.items() if link.state is state}

    @property
    def is_unmatched(self) -> bool:
        return not any(link.state.is_match for link in self.links.values())

    def list_lookups(self) -> Iterator[Lookup]:
        for kind in SHAREABLE:
            for value in self.get_hashes(kind):
                yield Lookup(value, (kind, value) in self.sources[ENTERED])
        # However many people are similar, each of them is a possible match.
        yield from (Lookup(value, is_entered=True) for value in self.get_hashes(IdentifierKind.NEAR))
        for name, postal in product(self.get_hashes(IdentifierKind.NAME), self.get_hashes(IdentifierKind.POSTAL)):
            yield Lookup(name ^ postal)

    def learn(self, source: int, identifiers: AbstractSet[Identifier]) -> bool:
        """Add a record's identifiers (rule 1), and return whether any of them is new for that record."""
        learned = self.sources.setdefault(source, set())
        is_new = not identifiers <= learned
        learned |= identifiers
        return is_new

    def advance(self, directory: Directory, is_new: Callable[[Record], bool]) -> bool:
        """Apply the rules once. Return True if something was learned; then look it up and call this again.

        The links are updated by the call that returns False.
        """
        known = self.get_known(directory.shared)
        self._reopen_rejections(directory, known)
        candidates = self._list_candidates(directory)
        # A linked contact's ID is learned, so this finds all earlier links. Their names tell later matches apart.
        linked = {
            each.number: each
            for each in candidates
            if (IdentifierKind.ID, each.id_hash) in known and self._is_linked(each, known, is_new=False)
        }
        if sum(self.learn(each.id_hash, each.taught) for each in linked.values()):
            return True
        room = MAX_AUTOMATIC_LINKS - sum(not self._is(number, LinkState.CONFIRMED) for number in linked)
        others = (each for each in candidates if each.number not in linked)
        found = [each for each in others if self._is_linked(each, known, is_new=is_new(each))]
        if sum(self.learn(each.id_hash, each.taught) for each in found[: max(room, 0)]):
            return True
        for each in candidates:
            state = LinkState.LINKED if each.number in linked else self._classify_unlinked(each, known)
            self._set_state(each, state, directory.revision)
        return False

    def would_link(self, record: Record, directory: Directory) -> bool:
        """Return whether a record that is about to be created is certainly the person (rule 8).

        What a rejected namesake has too, such as the address of a father and his son, does not make that certain.
        """
        if self._is(directory.numbers[record.id_hash], LinkState.REJECTED):
            return False
        known = self.get_known(directory.shared)
        for rejected in (directory.records[number] for number in self.links if self._is(number, LinkState.REJECTED)):
            if names := known & rejected.get(IdentifierKind.NAME):
                known -= rejected.identifiers - names
        records = self.sources.keys() - GIVEN_SOURCES
        unconfirmed = len(records) - sum(link.was_confirmed for link in self.links.values())
        may_link = (IdentifierKind.ID, record.id_hash) in known or unconfirmed < MAX_AUTOMATIC_LINKS
        return may_link and self._is_linked(record, known, is_new=True)

    def list_exact_matches(self, directory: Directory) -> list[Record]:
        """Return the listed contacts, except rejected ones and those that are merely similar."""
        known = self.get_known(directory.shared)
        exact = known - select(known, {IdentifierKind.NEAR})
        matches = []
        for number, link in self.links.items():
            record = directory.records[number]
            is_only_near = link.state is LinkState.POSSIBLE and not self._classify_unlinked(record, exact)
            if link.state.is_match and not is_only_near:
                matches.append(record)
        return matches

    def find_only_match(self, directory: Directory) -> Record | None:
        """Return the contact that can be confirmed without asking, if there is one (rule 4)."""
        matches = self.list_exact_matches(directory)
        if len(matches) != 1 or self.is_contradicted(matches[0], directory):
            return None
        is_phone_alone = get_kinds(self.sources[ENTERED]) == {IdentifierKind.PHONE}
        return matches[0] if self._is(matches[0].number, LinkState.LINKED) or is_phone_alone else None

    def may_be_namesake(self, record: Record, directory: Directory) -> bool:
        """Return whether an only match is too uncertain to be erased without asking (rule 4).

        An example is a son who has his father's name, while the father is stored under a nickname.
        """
        entered = self.sources[ENTERED]
        if IdentifierKind.ID in get_kinds(entered - record.identifiers):
            return True
        if get_kinds(entered & record.identifiers) & PERSONAL:
            return False
        others = (directory.records[number] for number in self.links if number != record.number)
        return any(IdentifierKind.NEAR in find_common_kinds(entered, other.identifiers) for other in others)

    def list_likely_matches(self, directory: Directory) -> set[int]:
        """Return the contacts to suggest: those confirmed, an only match, and those linked by ID or email address.

        A father and his son share a name, an address and a landline, so these do not tell several matches apart.
        """
        likely = {number for number in self.links if self._is(number, LinkState.CONFIRMED)}
        if only := self.find_only_match(directory):
            likely.add(only.number)
        linked = [directory.records[number] for number in self.links if self._is(number, LinkState.LINKED)]
        likely_ids = {directory.records[number].id_hash for number in likely}
        sources = self.sources.keys() & (GIVEN_SOURCES | likely_ids)
        while True:
            known = self.get_known(directory.shared, sources)
            found = [
                record
                for record in linked
                if record.number not in likely
                and get_kinds(known & record.identifiers) & PERSONAL
                and (likely or not self.is_contradicted(record, directory))
            ]
            if not found:
                return likely
            likely.update(record.number for record in found)
            sources.update(record.id_hash for record in found)

    def is_contradicted(self, record: Record, directory: Directory) -> bool:
        """Return whether an entered ID, email address or phone number points to someone else instead (rule 4)."""
        entered = self.sources[ENTERED]
        common = find_common_kinds(entered, record.identifiers | record.former_emails)
        missing = select(entered - record.identifiers, DISTINCTIVE)

        # Beside the right name and email address, an ID that no contact has is just another system's.
        if IdentifierKind.ID in get_kinds(missing) and not common >= {IdentifierKind.NAME, IdentifierKind.EMAIL}:
            return True
        # A relative has the same name and address, but an email address or a number of their own.
        different = (get_kinds(missing) & get_kinds(record.identifiers)) - common
        if different and common.isdisjoint(PERSONAL):
            return True
        others = (directory.records[number] for number in self.links if not self._is(number, LinkState.REJECTED))
        return any(missing & other.identifiers for other in others)

    def adopt_rejections(self, earlier: "Person", directory: Directory) -> None:
        """Reject the undecided contacts that an earlier request rejected, if it was the same person's (rule 6)."""
        own = self._find_own_contacts(directory)
        rejected = earlier.get_numbers(LinkState.REJECTED)
        if own & rejected:
            return
        if own and self._may_be_from_relative(own, rejected, directory):
            return

        if own & earlier.get_numbers(LinkState.CONFIRMED):
            undecided = {number for number, link in self.links.items() if link.state.is_undecided}
        elif self._repeats_letter(earlier):
            # A linked contact fits the letter exactly, and may have written this one.
            undecided = self.get_numbers(LinkState.POSSIBLE) | self.get_numbers(LinkState.NAMESAKE)
        else:
            return
        for number in undecided & rejected:
            record = directory.records[number]
            if record.name == earlier.links[number].rejected_name:
                self.reject(record, directory)

    def _find_own_contacts(self, directory: Directory) -> set[int]:
        """Return the confirmed contacts, or else the linked ones that the entered details point to by themselves."""
        if confirmed := self.get_numbers(LinkState.CONFIRMED):
            return confirmed
        own = set()
        for number in self.get_numbers(LinkState.LINKED):
            if is_linked(self.sources[ENTERED], directory.records[number].identifiers, is_new=False):
                own.add(number)
        return own

    def _may_be_from_relative(self, own: set[int], rejected: set[int], directory: Directory) -> bool:
        """Return whether the request may be meant for a `rejected` contact, although it fits the `own` ones.

        A son can sign with his father's name, and only his email address or phone number gives him away.
        """
        own_records = [directory.records[number] for number in own]
        is_confirmed = bool(self.get_numbers(LinkState.CONFIRMED))
        if not is_confirmed and all(self.is_contradicted(record, directory) for record in own_records):
            return True

        unexplained = select(self.sources[ENTERED], DISTINCTIVE)
        for record in own_records:
            if record.is_live:  # The CRM may have merged a deleted contact into a rejected one.
                unexplained -= record.identifiers
        listed = rejected & self.links.keys()
        return any(unexplained & directory.records[number].identifiers for number in listed)

    def _repeats_letter(self, earlier: "Person") -> bool:
        """Return whether the same details were entered, with a name that cannot stand for several, as "J Smith" can."""
        entered = self.sources[ENTERED]
        is_spelled_out = any(value & INITIALS_BITS == 0 for _, value in select(entered, {IdentifierKind.INITIALS}))
        return is_spelled_out and entered == earlier.sources[ENTERED]

    def confirm(self, record: Record) -> None:
        """Record that a contact is the person (rule 4)."""
        link = self.links.get(record.number, Link(LinkState.POSSIBLE, record.first_revision))
        # If the ID has come back from someone else, the files in between contain that stranger.
        has_returned = link.last_revision is not None and (
            link.state is LinkState.LINKED or record.first_revision > link.last_revision + 1
        )
        first_revision = record.first_revision if has_returned else link.first_revision
        self.links[record.number] = Link(LinkState.CONFIRMED, first_revision, was_confirmed=True)
        self.learn(record.id_hash, record.taught)

    def reject(self, record: Record, directory: Directory) -> None:
        """Record that a listed contact is someone else, and forget what is known only through it (rule 6).

        If the contact's ID was reused, the decision is about its new holder. What the earlier holder taught stays.
        """
        self.links[record.number] = self.links[record.number]._replace(
            state=LinkState.REJECTED, rejected_name=record.name
        )
        links = {directory.records[number].id_hash: link for number, link in self.links.items()}
        confirmed = {source for source, link in links.items() if link.was_confirmed}
        rejected = {
            source for source, link in links.items() if link.state is LinkState.REJECTED and link.last_revision is None
        }
        kept: set[int] = set()
        added = self.sources.keys() & GIVEN_SOURCES
        while added:
            kept |= added
            known = self.get_known(directory.shared, kept)
            added = {
                source
                for source in self.sources.keys() - kept
                if source in confirmed
                or (source not in rejected and is_linked(known, self.sources[source], is_new=True))
            }
        self.sources = {source: self.sources[source] for source in kept}

    def doubt(self, numbers: AbstractSet[int], revision: int) -> None:
        """Withdraw the confirmation of erased contacts that have values again, so that a user decides (rule 8)."""
        for number in numbers & self.links.keys():
            if self._is(number, LinkState.CONFIRMED):
                self.links[number] = self.links[number]._replace(state=LinkState.POSSIBLE, last_revision=revision)

    def compare(self, record: Record, directory: Directory) -> Comparison:
        """Compare a contact with what is known about the person from other sources.

        A common value is credited to its most reliable source: what was entered, then a confirmed link.
        """
        confirmed = {directory.records[number].id_hash for number, link in self.links.items() if link.was_confirmed}
        others = self.sources.keys() - {record.id_hash}
        usable = self.get_known(directory.shared, others)
        common = select(usable & record.identifiers, find_common_kinds(usable, record.identifiers))
        same: dict[IdentifierKind, int] = {}
        for source in sorted(others, key=lambda source: (source != ENTERED, source not in confirmed, source)):
            for kind in get_kinds(common & self.sources[source]):
                same.setdefault(kind, source)
        if IdentifierKind.NAME in same and not same.keys().isdisjoint({IdentifierKind.POSTAL, IdentifierKind.PHONE}):
            same.pop(IdentifierKind.NEAR, None)

        known = self.get_known(frozenset(), others)
        comparable = get_kinds(known) & get_kinds(record.identifiers) & EXACT
        different = comparable - find_common_kinds(known, record.identifiers) - {IdentifierKind.ID}
        return Comparison(
            {kind: same[kind] for kind in IdentifierKind if kind in same},
            [kind for kind in IdentifierKind if kind in different],
        )

    def _reopen_rejections(self, directory: Directory, known: AbstractSet[Identifier]) -> None:
        """Judge a rejected contact again once it takes the person's name, as after a merge or a corrected import."""
        for number, link in self.links.items():
            if link.state is LinkState.REJECTED:
                names = directory.records[number].get(IdentifierKind.NAME)
                if (IdentifierKind.NAME, link.rejected_name) not in names and names & known:
                    self.links[number] = link._replace(state=LinkState.FORMER, rejected_name=None)

    def _list_candidates(self, directory: Directory) -> list[Record]:
        numbers = {number for lookup in self.list_lookups() for number in directory.holders[lookup]}
        numbers |= {number for each in self.get_hashes(IdentifierKind.ID) if (number := directory.numbers[each])}
        numbers |= self.links.keys()
        return [directory.records[number] for number in sorted(numbers) if not self._is(number, LinkState.REJECTED)]

    def _is_linked(self, record: Record, known: AbstractSet[Identifier], *, is_new: bool) -> bool:
        """Apply rule 2. An ID that nothing else that was entered supports may be another system's."""
        entered = self.sources[ENTERED]
        if (IdentifierKind.ID, record.id_hash) in entered and record.id_hash not in self.sources and len(entered) > 1:
            held = record.identifiers | record.former_emails
            if find_common_kinds(known, held) <= {IdentifierKind.ID, IdentifierKind.NEAR}:
                return False
        return is_linked(known, record.identifiers, is_new=is_new)

    def _classify_unlinked(self, record: Record, known: AbstractSet[Identifier]) -> LinkState | None:
        """Return the state of a contact that is not linked (rule 3), or None if it does not match."""
        entered = self.sources[ENTERED]
        given = entered | (self.sources.get(ELSEWHERE, set()) & known)
        common = find_common_kinds(known, record.identifiers)
        if (
            common & {IdentifierKind.ID, IdentifierKind.EMAIL, IdentifierKind.NEAR}
            or IdentifierKind.PHONE in get_kinds(given & record.identifiers)
            # It would be linked, but for MAX_AUTOMATIC_LINKS or its initials.
            or is_linked(select(known, EXACT), record.identifiers, is_new=False)
        ):
            return LinkState.POSSIBLE
        if entered & record.former_emails:
            return LinkState.FORMER
        if self._is(record.number, LinkState.NAMESAKE) and not self.get_numbers(LinkState.CONFIRMED):
            return LinkState.NAMESAKE
        return None

    def _set_state(self, record: Record, state: LinkState | None, revision: int) -> None:
        link = self.links.get(record.number)
        was_person = state is LinkState.FORMER or (state is LinkState.POSSIBLE and record.id_hash in self.sources)
        if state is None:
            self.links.pop(record.number, None)
        elif link is None or not (was_person or link.was_confirmed):
            self.links[record.number] = Link(state, record.first_revision)
        elif link.state not in {LinkState.CONFIRMED, LinkState.LINKED}:
            self.links[record.number] = link._replace(state=state)
        elif state is not LinkState.LINKED:
            last_revision = revision if link.last_revision is None else link.last_revision
            self.links[record.number] = link._replace(state=state, last_revision=last_revision)

    def _is(self, number: int | None, state: LinkState) -> bool:
        return number in self.links and self.links[number].state is state
