"""Applies "Same person" and "Someone else" to a request, and says how long they last (rules 4 and 6)."""

from collections.abc import Set as AbstractSet

from exports.choices import IdentifierKind, LinkState, MatchKind
from exports.contacts.matching.certainty import is_contradicted
from exports.contacts.matching.person import ENTERED, GIVEN_SOURCES, Link, Person
from exports.contacts.matching.records import (
    DISTINCTIVE,
    INITIALS_BITS,
    Directory,
    Identifier,
    Record,
    is_linked,
    select,
)


def confirm(person: Person, record: Record, basis: MatchKind = MatchKind.DECIDED) -> None:
    """Record that a contact is the person (rule 4)."""
    link = person.links.get(record.number, Link(LinkState.POSSIBLE, record.first_revision))
    first_revision = link.first_revision
    if link.last_revision is not None:
        # If the ID has come back from someone else, the files in between contain that stranger.
        has_changed_hands_again = record.first_revision > link.last_revision + 1
        if has_changed_hands_again or link.state is LinkState.LINKED:
            first_revision = record.first_revision

    person.links[record.number] = Link(LinkState.CONFIRMED, first_revision, was_confirmed=True, basis=basis)
    person.learn(record.id_hash, record.taught)


def withdraw_confirmations(person: Person, numbers: AbstractSet[int], revision: int) -> None:
    """Withdraw the confirmation of erased contacts that have values again, so that a user decides (rule 8)."""
    for number in person.get_numbers(LinkState.CONFIRMED) & numbers:
        link = person.links[number]
        person.links[number] = link._replace(state=LinkState.POSSIBLE, last_revision=revision, basis=None)


def reject(person: Person, record: Record, directory: Directory) -> None:
    """Record that a listed contact is someone else, and forget what is known only through it (rule 6).

    If the contact's ID was reused, the decision is about its new holder. What the earlier holder taught stays.
    """
    link = person.links[record.number]
    person.links[record.number] = link._replace(state=LinkState.REJECTED, rejected_name=record.name)

    strangers = set()
    for number in person.get_numbers(LinkState.REJECTED):
        if person.links[number].last_revision is None:
            strangers.add(directory.records[number].id_hash)

    # Start again from what is certain, and keep what can be reached without the strangers.
    kept = person.sources.keys() & GIVEN_SOURCES
    confirmed = person.find_confirmed_sources(directory)
    while True:
        known = person.get_known(directory.shared, kept)
        reached = confirmed - kept
        for source in person.sources.keys() - kept - strangers:
            if is_linked(known, person.sources[source], is_new=True):
                reached.add(source)
        if not reached:
            break
        kept |= reached
    person.sources = {source: person.sources[source] for source in kept}


def reopen_rejections(person: Person, directory: Directory, known: AbstractSet[Identifier]) -> None:
    """Judge a rejected contact again once it takes the person's name or email address, as after a merge."""
    for number, link in person.links.items():
        if link.state is LinkState.REJECTED:
            record = directory.records[number]
            gained = directory.get_gained_emails(record)
            names = record.get(IdentifierKind.NAME)
            if (IdentifierKind.NAME, link.rejected_name) not in names:
                gained |= names
            if gained & known:
                person.links[number] = link._replace(state=LinkState.FORMER, rejected_name=None, basis=None)


def adopt_rejections(person: Person, earlier: Person, directory: Directory) -> None:
    """Reject the undecided contacts that an earlier request rejected, if it was the same person's (rule 6)."""
    own = _find_own_contacts(person, directory)
    rejected = earlier.get_numbers(LinkState.REJECTED)
    if select(person.sources[ENTERED] & earlier.sources[ENTERED], {IdentifierKind.EMAIL}):
        person.disowned |= rejected
    if own & rejected:  # Now the relative is writing.
        return
    if own and _may_be_from_relative(person, own, rejected, directory):
        return

    if own & earlier.get_numbers(LinkState.CONFIRMED):
        undecided = {number for number, link in person.links.items() if link.state.is_undecided}
    elif _repeats_letter(person, earlier):
        # A linked contact fits the letter exactly, and may have written this one.
        undecided = person.get_numbers(LinkState.POSSIBLE) | person.get_numbers(LinkState.NAMESAKE)
    else:
        return
    for number in undecided & rejected:
        record = directory.records[number]
        if record.name == earlier.links[number].rejected_name:
            reject(person, record, directory)


def _find_own_contacts(person: Person, directory: Directory) -> set[int]:
    """Return the confirmed contacts, or else the linked ones that the entered details point to by themselves."""
    if confirmed := person.get_numbers(LinkState.CONFIRMED):
        return confirmed
    own = set()
    for number in person.get_numbers(LinkState.LINKED):
        if is_linked(person.sources[ENTERED], directory.records[number].identifiers, is_new=False):
            own.add(number)
    return own


def _may_be_from_relative(person: Person, own: set[int], rejected: set[int], directory: Directory) -> bool:
    """Return whether the request may be meant for a `rejected` contact, although it fits the `own` ones.

    A son can sign with his father's name, and only his email address or phone number gives him away.
    """
    own_records = directory.get_records(own)
    is_confirmed = bool(person.get_numbers(LinkState.CONFIRMED))
    if not is_confirmed and all(is_contradicted(person, record, directory) for record in own_records):
        return True

    unexplained = select(person.sources[ENTERED], DISTINCTIVE)
    for record in own_records:
        if record.is_live:  # The CRM may have merged a deleted contact into a rejected one.
            unexplained -= record.identifiers
    listed = rejected & person.links.keys()
    return any(unexplained & directory.records[number].identifiers for number in listed)


def _repeats_letter(person: Person, earlier: Person) -> bool:
    """Return whether the same details were entered, with a name that cannot stand for several, as "J Smith" can."""
    entered = person.sources[ENTERED]
    initials = select(entered, {IdentifierKind.INITIALS})
    is_spelled_out = any(value & INITIALS_BITS == 0 for _, value in initials)
    return is_spelled_out and person.entered_details == earlier.entered_details
