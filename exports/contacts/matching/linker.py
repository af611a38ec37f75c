"""Keeps the links of privacy requests up to date while contacts change (invariant I15)."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from itertools import batched, chain
from typing import Final
from uuid import UUID

from django.db.models import Max

from exports.choices import IdentifierKind
from exports.contacts.locks import MAX_LOCK_WAIT_SECONDS, lock_links, wait_for_lock
from exports.contacts.matching.decisions import withdraw_confirmations
from exports.contacts.matching.directory import StoredDirectory, find_identifiers, make_record, query
from exports.contacts.matching.doubts import keep_moved
from exports.contacts.matching.identifiers import Identifiers
from exports.contacts.matching.links import BATCH_SIZE, load_people, save_people
from exports.contacts.matching.person import ENTERED, Person
from exports.contacts.matching.questions import settle_questions
from exports.contacts.matching.records import (
    MIN_SHARING_NAMES,
    SHAREABLE,
    Directory,
    Identifier,
    Lookup,
    Record,
    count_names,
    select,
    tag,
)
from exports.contacts.matching.rules import would_link
from exports.models import Contact, PrivacyRequest, RequestKind

_FIND_KNOWN: Final = """
SELECT DISTINCT i.kind, given FROM unnest(%(hashes)b::bigint[]) given,
LATERAL (SELECT kind FROM privacy_identifiers WHERE hash = given OFFSET 0) i
"""
# Thousands of requests may know a shared value. It matters only if it was entered, or left a possible match out.
_FIND_REQUESTS: Final = """
SELECT DISTINCT i.request_id FROM unnest(%(hashes)b::bigint[]) given,
LATERAL (SELECT request_id, source FROM privacy_identifiers WHERE hash = given OFFSET 0) i,
LATERAL (SELECT FROM privacy_requests r WHERE r.id = i.request_id AND r.tenant_id = %(tenant_id)s
                                          AND r.lifted_at IS NULL AND r.kind = ANY (%(kinds)s) OFFSET 0) r
WHERE given <> ALL (%(shared)b::bigint[]) OR i.source = %(entered)s
   OR EXISTS (SELECT FROM privacy_links l WHERE l.request_id = i.request_id AND l.state = 'Possible' OFFSET 0)
"""


class Linker:
    """Applies the rules to the changes that one transaction makes to a tenant's contacts (rules 8 and 9).

    `changing_contacts` creates the linker after it has locked the store, and calls `finish`.
    """

    def __init__(self, tenant_id: UUID) -> None:
        self._tenant_id = tenant_id
        self._in_force = PrivacyRequest.objects.filter(tenant_id=tenant_id, lifted_at=None)
        self._has_requests = self._in_force.exists()
        self._last_number = Contact.all_objects.aggregate(last=Max("id", default=0))["last"]
        self._touched: set[Identifier] = set()  # changed identifiers that some request knows
        self._created: set[int] = set()  # ID hashes, because a revived tombstone has an old number
        self._revived: set[int] = set()  # contact numbers
        self._moved: set[int] = set()  # ID hashes of contacts that changed or returned, but kept their name
        self._shared: set[int] = set()
        self._emails_before: dict[int, set[Identifier]] = {}  # see Directory
        # What each erasure has learned from the records that were skipped, by their ID hashes.
        self._skipped: dict[UUID, dict[int, AbstractSet[Identifier]]] = defaultdict(dict)

    def screen(self, changes: Sequence[tuple[Identifiers | None, Identifiers]]) -> set[int]:
        """Note a batch of changes before it is written, and return the ID hashes of the records to skip as erased.

        Each change is a contact's identifiers before and after. `before` is None if the contact is not live.
        """
        if not self._has_requests:
            return set()

        updated: list[Identifiers] = []  # both versions, because a change can start or end a match
        created: list[Identifiers] = []
        for before, after in changes:
            if before is None:
                created.append(after)
            elif before != after:
                updated += [before, after]

        known = self._find_known(updated + created)
        known_hashes = {value for _, value in known}
        self._note_email_changes(changes, known_hashes)
        self._note_moves(changes, known_hashes)
        candidates = {}
        for contact in created:
            if not known_hashes.isdisjoint(_list_hashes(contact)):
                candidates[contact.id_hash] = make_record(contact)
        erased = self._find_erased(candidates, known)
        self._created |= candidates.keys() - erased

        if erased:  # They may be in every daily file, and need no further work.
            created = [contact for contact in created if contact.id_hash not in erased]
            hashes = set(chain.from_iterable(map(_list_hashes, updated + created)))
            self._touched |= {(kind, value) for kind, value in known if value in hashes}
        else:
            self._touched |= known
        self._note_revivals({contact.id_hash: contact for contact in created})
        return erased

    def note_deletions(self, deleted: Iterable[Identifiers]) -> None:
        """Note deleted contacts. Without them, a value may no longer be shared."""
        if self._has_requests:
            self._touched |= self._find_known(deleted)

    def finish(self) -> None:
        """Update the requests that know a changed identifier, and those that changed during the transaction."""
        wait_for_lock(lock_links, self._tenant_id, MAX_LOCK_WAIT_SECONDS)
        stale = self._in_force.filter(is_stale=True)
        request_ids = set(stale.values_list("id", flat=True))
        if request_ids:
            stale.update(is_stale=False)
        request_ids |= self._skipped.keys()
        for touched in _split(self._touched):
            directory = StoredDirectory(self._tenant_id)
            directory.load(Lookup(value) for kind, value in touched if kind in SHAREABLE)
            request_ids |= self._find_requests(touched, directory, RequestKind.values)

        for batch in _split(request_ids):
            self._relink(batch)

    def _relink(self, request_ids: list[UUID]) -> None:
        stored = load_people(request_ids)
        people = {request_id: person.copy() for request_id, person in stored.items()}
        self._learn_from_skipped(people)

        directory = StoredDirectory(self._tenant_id)
        directory.emails_before = self._emails_before
        if self._revived:
            erasures = self._in_force.filter(id__in=request_ids, kind=RequestKind.ERASURE)
            for request_id in erasures.values_list("id", flat=True):
                withdraw_confirmations(people[request_id], self._revived, directory.revision)
        directory.link(people.values(), self._is_new)

        # A match that has ended kept the request from looking for namesakes.
        ended = [key for key, person in people.items() if stored[key].links.keys() - person.links.keys()]
        if ended:
            single = self._in_force.filter(id__in=ended, import_id=None).values_list("id", flat=True)
            settle_questions([people[key] for key in single], directory, are_from_file=False)
        kept = [people[key] for key in ended if keep_moved(people[key], stored[key], self._moved, directory)]
        directory.link(kept, self._is_new)  # This finds the copies of the contacts that were kept.
        save_people(people, stored)

    def _learn_from_skipped(self, people: Mapping[UUID, Person]) -> None:
        for request_id, person in people.items():
            for id_hash, identifiers in self._skipped.get(request_id, {}).items():
                person.learn(id_hash, identifiers)

    def _note_email_changes(self, changes: Sequence[tuple[Identifiers | None, Identifiers]], known: set[int]) -> None:
        for before, after in changes:
            if before is not None and not known.isdisjoint(after.email_hashes):
                self._remember_emails(before)

    def _note_moves(self, changes: Sequence[tuple[Identifiers | None, Identifiers]], known: set[int]) -> None:
        for before, after in changes:
            if before is None or before == after or before.full_name_hash != after.full_name_hash:
                continue
            if not known.isdisjoint(_list_hashes(before)):
                self._moved.add(after.id_hash)

    def _remember_emails(self, before: Identifiers) -> None:
        """Keep a contact's earlier email addresses, because only a new one overturns "Someone else" (rule 6)."""
        self._emails_before.setdefault(before.id_hash, tag(IdentifierKind.EMAIL, before.email_hashes))

    def _note_revivals(self, created: Mapping[int, Identifiers]) -> None:
        """Note the identifiers of the deleted contacts whose IDs return. A match through one of them may end."""
        if not created:
            return
        tombstones = []
        for number, tombstone in find_identifiers(self._tenant_id, created).items():
            self._revived.add(number)
            tombstones.append(tombstone)
            if tombstone.full_name_hash == created[tombstone.id_hash].full_name_hash:
                self._moved.add(tombstone.id_hash)
            if tombstone.id_hash in self._created:
                self._remember_emails(tombstone)
        self.note_deletions(tombstones)

    def _is_new(self, record: Record) -> bool:
        return record.number > self._last_number or record.id_hash in self._created

    def _find_known(self, changed: Iterable[Identifiers]) -> set[Identifier]:
        """Return the identifiers of these contacts that any privacy request knows."""
        hashes = set()
        for contact in changed:
            hashes.update(_list_hashes(contact))
        if not hashes:
            return set()
        rows = query(_FIND_KNOWN, hashes=list(hashes))
        return {(IdentifierKind(kind), value) for kind, value in rows}

    def _find_requests(self, identifiers: Iterable[Identifier], directory: Directory, kinds: list[str]) -> set[UUID]:
        """Return the requests of the given kinds that are in force and know one of the identifiers."""
        rows = query(
            _FIND_REQUESTS,
            tenant_id=self._tenant_id,
            hashes=[value for _, value in identifiers],
            shared=list(directory.shared),
            kinds=kinds,
            entered=ENTERED,
        )
        return {request_id for (request_id,) in rows}

    def _find_erased(self, new: Mapping[int, Record], known: set[Identifier]) -> set[int]:
        """Return the new records that would be linked to an erasure, and note what the erasures learn from them."""
        if not new:
            return set()
        holders: dict[Identifier, set[int]] = defaultdict(set)  # ID hashes
        for id_hash, record in new.items():
            for identifier in record.identifiers & known:
                holders[identifier].add(id_hash)

        directory = self._load_directory(new, holders)
        people = load_people(self._find_requests(holders, directory, [RequestKind.ERASURE]))
        directory.load(numbers=chain.from_iterable(person.links for person in people.values()))
        self._learn_from_skipped(people)

        erased = set()
        for request_id, person in people.items():
            candidates: set[int] = set()
            for identifier in person.get_known(self._shared):
                candidates.update(holders.get(identifier, ()))
            for id_hash in sorted(candidates):
                record = new[id_hash]
                if would_link(person, record, directory):
                    erased.add(id_hash)
                    if person.learn(id_hash, record.taught):
                        self._skipped[request_id][id_hash] = record.taught
        return erased

    def _load_directory(self, new: Mapping[int, Record], holders: Mapping[Identifier, set[int]]) -> StoredDirectory:
        """Return a directory in which a value is shared if it will be once the `new` records are written.

        `holders` has the ID hashes of the new records with each identifier.
        """
        directory = StoredDirectory(self._tenant_id)
        directory.shared = self._shared  # The same set, so that later batches know them too.
        unshared = [(kind, value) for kind, value in select(holders, SHAREABLE) if value not in self._shared]
        directory.load([Lookup(value) for _, value in unshared], ids=new)

        for kind, value in unshared:
            stored = directory.get_records(directory.holders[Lookup(value)])
            records = [record for record in stored if record.is_live]
            records += [new[id_hash] for id_hash in holders[kind, value]]
            if count_names(records) >= MIN_SHARING_NAMES:
                self._shared.add(value)
        return directory


def _list_hashes(stored: Identifiers) -> list[int]:
    """Return the hashes through which a contact can match. A name matches nothing alone."""
    hashes = [stored.id_hash, *stored.email_hashes, *stored.phone_hashes, *stored.near_hashes]
    hashes += stored.mention_hashes
    if stored.address_hash is not None:
        hashes.append(stored.address_hash)
    if stored.district_hash is not None:
        hashes.append(stored.district_hash)
    return hashes


def _split[ItemT](items: Iterable[ItemT]) -> Iterator[list[ItemT]]:
    return map(list, batched(items, BATCH_SIZE, strict=False))
