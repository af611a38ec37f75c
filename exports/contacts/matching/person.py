"""What a privacy request knows about its subject, and which contacts it lists. `links` loads and saves this."""

from collections.abc import Iterable, Iterator
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from exports.choices import IdentifierKind, LinkState, MatchKind
from exports.contacts.matching.records import SHAREABLE, Directory, Identifier, Lookup, pair_names, select

ENTERED: Final = 0
"""The source of the identifiers that a user entered."""
ELSEWHERE: Final = 1
"""The source of those of the person's contacts in other tenants."""
DOUBTED: Final = 2
"""The source of the keys that find copies of doubtful contacts. Any further source is the ID hash of a record."""
GIVEN_SOURCES: Final = frozenset({ENTERED, ELSEWHERE, DOUBTED})
"""The sources that are no record that the request has learned from."""
LOOSE: Final = {
    IdentifierKind.DISTRICT: MatchKind.NO_STREET,
    IdentifierKind.MENTION: MatchKind.MENTION,
    IdentifierKind.DIGITS: MatchKind.MENTION,
    IdentifierKind.READING: MatchKind.MENTION,
}
"""The keys that are derived from a person's details, and what they find. No import teaches them."""
DERIVED: Final = frozenset({*LOOSE, IdentifierKind.GUESS, IdentifierKind.SPELLING})
"""What is stored with the entered details, although nobody entered it."""


class Link(NamedTuple):
    """How a contact relates to a request. See `PrivacyLink`."""

    state: LinkState
    first_revision: int
    last_revision: int | None = None
    was_confirmed: bool = False
    rejected_name: int | None = None
    basis: MatchKind | None = None


@dataclass
class Person:
    """What one privacy request knows about its subject."""

    sources: dict[int, set[Identifier]]
    """The identifiers, by where they came from, so that rejecting a contact can drop what was learned from it."""
    links: dict[int, Link] = field(default_factory=dict)
    """By contact number."""
    disowned: set[int] = field(default_factory=set, compare=False)
    """The contacts that were someone else for an earlier request with an entered email address. This is not stored."""

    def copy(self) -> Person:
        sources = {source: set(identifiers) for source, identifiers in self.sources.items()}
        return Person(sources, dict(self.links))

    def without_confirmations(self) -> Person:
        """Return a copy for an erasure, which cannot be undone, and so inherits none that an objection has."""
        person = self.copy()
        for number in self.get_numbers(LinkState.CONFIRMED):
            person.links[number] = self.links[number]._replace(state=LinkState.LINKED, was_confirmed=False, basis=None)
        return person

    def get_known(self, shared: AbstractSet[int], sources: Iterable[int] | None = None) -> set[Identifier]:
        """Return the identifiers that can match: those that were entered, and the learned ones that are not shared."""
        if sources is None:
            sources = self.sources
        known = set(self.sources[ENTERED])
        for source in sources:
            known |= self.sources[source]

        # A switchboard's number would lead to all colleagues.
        for kind, value in known - self.sources[ENTERED]:
            if value in shared and kind in SHAREABLE:
                known.remove((kind, value))
        return known

    def get_hashes(self, kind: IdentifierKind) -> set[int]:
        hashes = set()
        for identifiers in self.sources.values():
            for known_kind, value in identifiers:
                if known_kind is kind:
                    hashes.add(value)
        return hashes

    def get_numbers(self, state: LinkState) -> set[int]:
        return {number for number, link in self.links.items() if link.state is state}

    @property
    def is_unmatched(self) -> bool:
        return not any(link.state.is_match for link in self.links.values())

    @property
    def entered_details(self) -> set[Identifier]:
        """What was entered, without the derived keys, which not every stored request has."""
        return {(kind, value) for kind, value in self.sources[ENTERED] if kind not in DERIVED}

    @property
    def traceable_details(self) -> set[Identifier]:
        """What was entered and also finds its former holders, in the form of `Record.former`."""
        entered = self.sources[ENTERED]
        return select(entered, SHAREABLE) | pair_names(entered)

    def list_ids(self) -> set[int]:
        """Return the ID hashes by which the person's contacts can be found."""
        return self.get_hashes(IdentifierKind.ID) | self.get_hashes(IdentifierKind.SPELLING)

    def list_lookups(self) -> Iterator[Lookup]:
        """Yield the hashes by which the person's contacts can be found, apart from their IDs."""
        for identifiers in self.sources.values():
            for kind, value in identifiers:
                if kind is IdentifierKind.NEAR:  # However many people are similar, each of them is a possible match.
                    yield Lookup(value, is_entered=True)
                elif kind in SHAREABLE:
                    yield Lookup(value, is_entered=(kind, value) in self.sources[ENTERED])
                elif kind in LOOSE or kind is IdentifierKind.COPY:
                    yield Lookup(value)

        entered = pair_names(self.sources[ENTERED])
        for kind, value in pair_names(set().union(*self.sources.values())):
            yield Lookup(value, is_entered=(kind, value) in entered)

    def learn(self, source: int, identifiers: AbstractSet[Identifier]) -> bool:
        """Add a record's identifiers (rule 1), and return whether any of them is new for that record."""
        learned = self.sources.setdefault(source, set())
        is_new = not identifiers <= learned
        learned |= identifiers
        return is_new

    def find_confirmed_sources(self, directory: Directory) -> set[int]:
        """Return the sources that are confirmed contacts, or were until their ID was reused."""
        id_hashes = set()
        for number, link in self.links.items():
            if link.was_confirmed:
                id_hashes.add(directory.records[number].id_hash)
        return id_hashes & self.sources.keys()

    def has_state(self, number: int | None, state: LinkState) -> bool:
        return number in self.links and self.links[number].state is state
