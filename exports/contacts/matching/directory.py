"""Looks up the contacts that the linking rules ask for."""

from collections.abc import Callable, Iterable
from typing import Final
from uuid import UUID

from exports.choices import IdentifierKind
from exports.contacts.matching.countries import mark_guess
from exports.contacts.matching.identifiers import Identifiers, get_store
from exports.contacts.matching.near import list_near_matches
from exports.contacts.matching.person import Person
from exports.contacts.matching.records import (
    MIN_SHARING_NAMES,
    NO_FLAT,
    Directory,
    Lookup,
    Record,
    mark_someone_elses,
    tag,
)
from exports.contacts.matching.rules import advance
from exports.sql import Row, execute

_FIND_HOLDERS: Final = """
SELECT * FROM exports_find_holders(%(hashes)b::bigint[], %(entered)b::boolean[], %(min_names)s)
"""
_COLUMNS: Final = f"""
id, former_email_hashes, former_phone_hashes, former_postal_hashes, first_revision, external_id IS NOT NULL,
{", ".join(Identifiers._fields)}
"""
# OFFSET 0 forces an index lookup per value, even while the statistics of a growing table are out of date.
_FIND_RECORDS: Final = f"""
SELECT c.* FROM unnest(%(numbers)b::bigint[]) number,
LATERAL (SELECT {_COLUMNS} FROM contacts WHERE id = number OFFSET 0) c
UNION ALL
SELECT c.* FROM unnest(%(ids)b::bigint[]) hash,
LATERAL (SELECT {_COLUMNS} FROM contacts WHERE id_hash = hash AND tenant_id = %(tenant_id)s OFFSET 0) c
"""


def make_record(stored: Identifiers) -> Record:
    """Turn a contact's hash columns into the `Record` that the rules work with."""
    exact = {(IdentifierKind.ID, stored.id_hash)}
    exact |= tag(IdentifierKind.EMAIL, stored.email_hashes)
    exact |= tag(IdentifierKind.PHONE, stored.phone_hashes)
    optional = {
        IdentifierKind.NAME: stored.full_name_hash,
        IdentifierKind.INITIALS: stored.initials_hash,
        IdentifierKind.POSTAL: stored.address_hash,
        IdentifierKind.FLAT: stored.flat_hash,
    }
    for kind, value in optional.items():
        if value is not None:
            exact.add((kind, value))

    near = stored.near_hashes + stored.near_phone_hashes
    held = exact | tag(IdentifierKind.NEAR, near)
    taught = exact | tag(IdentifierKind.NEAR, list_near_matches(near))
    # Someone whose address names no flat may live in any.
    if stored.flat_hash is not None:
        held.add((IdentifierKind.FLAT, NO_FLAT))
    elif stored.near_hashes:
        taught.add((IdentifierKind.FLAT, NO_FLAT))
    held |= tag(IdentifierKind.GUESS, set(map(mark_guess, stored.phone_hashes)).intersection(stored.mention_hashes))

    own_emails = tag(IdentifierKind.EMAIL, stored.email_hashes) - tag(IdentifierKind.EMAIL, stored.other_email_hashes)
    someone_elses = {(kind, value) for kind, value in exact if mark_someone_elses(value) in stored.mention_hashes}
    return Record(stored.id_hash, held, taught, stored.full_name_hash, own_emails, someone_elses)


class StoredDirectory(Directory):
    """A directory that looks up a tenant's contacts in batches. Discard it when contacts may have changed."""

    def __init__(self, tenant_id: UUID) -> None:
        super().__init__(get_store(tenant_id).revision)
        self.tenant_id = tenant_id

    def link(self, people: Iterable[Person], is_new: Callable[[Record], bool]) -> None:
        """Apply the rules until no one learns anything more. Nothing is saved."""
        pending = list(people)
        while pending:
            lookups: set[Lookup] = set()
            ids: set[int] = set()
            numbers: set[int] = set()
            for person in pending:
                lookups.update(person.list_lookups())
                ids.update(person.list_ids())
                numbers.update(person.links)
            self.load(lookups, ids, numbers)

            pending = [person for person in pending if advance(person, self, is_new)]

    def load(self, lookups: Iterable[Lookup] = (), ids: Iterable[int] = (), numbers: Iterable[int] = ()) -> None:
        """Load the contacts with the given hashes, ID hashes or numbers, unless they are loaded already."""
        lookups = set(lookups)
        self.find_holders(lookups)
        wanted = set(numbers).union(*(self.holders[lookup] for lookup in lookups))
        new_numbers = list(wanted - self.records.keys())
        new_ids = list(set(ids) - self.numbers.keys())
        if not (new_numbers or new_ids):
            return

        self.numbers |= dict.fromkeys(new_ids)  # An ID that nobody has is not looked up again.
        rows = query(_FIND_RECORDS, tenant_id=self.tenant_id, numbers=new_numbers, ids=new_ids)
        for number, former_emails, former_phones, former_postal, first_revision, is_live, *hashes in rows:
            former = tag(IdentifierKind.EMAIL, former_emails) | tag(IdentifierKind.PHONE, former_phones)
            former |= tag(IdentifierKind.POSTAL, former_postal)
            record = make_record(Identifiers(*hashes))._replace(
                number=number,
                former=former,
                first_revision=first_revision,
                is_live=is_live,
            )
            self.numbers[record.id_hash] = number
            self.records[number] = record

    def find_holders(self, lookups: Iterable[Lookup]) -> None:
        """Note the numbers of the contacts that have each hash, and which hashes are shared. No contact is loaded."""
        new = list(set(lookups) - self.holders.keys())
        if not new:
            return
        hashes = [lookup.hash for lookup in new]
        entered = [lookup.is_entered for lookup in new]
        rows = query(_FIND_HOLDERS, hashes=hashes, entered=entered, min_names=MIN_SHARING_NAMES)

        for value, is_entered, is_shared, holders in rows:
            self.holders[Lookup(value, is_entered)] = holders
            if is_shared:
                self.shared.add(value)


def find_identifiers(tenant_id: UUID, id_hashes: Iterable[int]) -> dict[int, Identifiers]:
    """Return the hash columns of the contacts, live or deleted, that have these ID hashes, by contact number."""
    rows = query(_FIND_RECORDS, tenant_id=tenant_id, numbers=[], ids=list(id_hashes))
    return {number: Identifiers._make(columns[-len(Identifiers._fields) :]) for number, *columns in rows}


def query(statement: str, **parameters: object) -> list[Row]:
    return execute(statement, parameters, prepare=False)
