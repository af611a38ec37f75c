"""Keeps the links between privacy requests and contacts up to date (invariant I15).

The `rules` are applied when a request changes, and in every transaction that changes contacts. Builds
therefore only read the stored links.

Both sides write links under `lock_links`, which a writer of contacts takes only just before it commits. So an objection
does not wait for an import. Instead, the request is marked as stale, and the import applies the rules to it again.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from contextlib import contextmanager
from itertools import islice, product
from typing import Final, TypeVar
from uuid import UUID

from django.db import transaction
from django.db.models import Max

from exports.choices import IdentifierKind, LinkState
from exports.contacts.locks import MAX_LOCK_WAIT_SECONDS, lock_links, share_store, try_sharing_store, wait_for_lock
from exports.contacts.matching import release_1_0
from exports.contacts.matching.identifiers import Identifiers, get_store
from exports.contacts.matching.near import list_near_matches
from exports.contacts.matching.rules import (
    ENTERED,
    MIN_SHARING_NAMES,
    NO_FLAT,
    SHAREABLE,
    Directory,
    Identifier,
    Link,
    Lookup,
    Person,
    Record,
    count_names,
)
from exports.models import Contact, PrivacyLink, PrivacyRequest, RequestKind
from exports.sql import Row, execute

ItemT = TypeVar("ItemT")

BATCH_SIZE: Final = 1_000
"""The number of requests that are loaded, linked and saved together."""
MAX_NAMESAKES: Final = 5
"""The number of namesakes that a request asks about. A common name has more than anyone would check."""

_FIND_HOLDERS: Final = """
SELECT * FROM exports_find_holders(%(hashes)b::bigint[], %(entered)b::boolean[], %(min_names)s)
"""
_COLUMNS: Final = f"id, former_email_hashes, first_revision, external_id IS NOT NULL, {', '.join(Identifiers._fields)}"
# OFFSET 0 forces an index lookup per value, even while the statistics of a growing table are out of date.
_FIND_RECORDS: Final = f"""
SELECT c.* FROM unnest(%(numbers)b::bigint[]) number,
LATERAL (SELECT {_COLUMNS} FROM contacts WHERE id = number OFFSET 0) c
UNION ALL
SELECT c.* FROM unnest(%(ids)b::bigint[]) hash,
LATERAL (SELECT {_COLUMNS} FROM contacts WHERE id_hash = hash AND tenant_id = %(tenant_id)s OFFSET 0) c
"""
# No index serves this, but a whole batch of requests needs only one scan.
_FIND_NAMESAKES: Final = """
SELECT full_name_hash, (array_agg(id ORDER BY id))[:%(limit)s] FROM contacts
WHERE tenant_id = %(tenant_id)s AND external_id IS NOT NULL AND full_name_hash = ANY (%(names)b::bigint[])
GROUP BY full_name_hash
"""
_FIND_KNOWN: Final = """
SELECT i.kind, given FROM unnest(%(hashes)b::bigint[]) given,
LATERAL (SELECT kind FROM privacy_identifiers WHERE hash = given LIMIT 1) i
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
_LOAD_IDENTIFIERS: Final = """
SELECT request, i.* FROM unnest(%(ids)b::uuid[]) request,
LATERAL (SELECT source, kind, hash FROM privacy_identifiers WHERE request_id = request OFFSET 0) i
"""
_LOAD_LINKS: Final = """
SELECT request, l.* FROM unnest(%(ids)b::uuid[]) request,
LATERAL (SELECT contact_id, state, first_revision, last_revision, confirmed_at IS NOT NULL, rejected_name
         FROM privacy_links WHERE request_id = request OFFSET 0) l
"""
_ADD_IDENTIFIERS: Final = """
INSERT INTO privacy_identifiers (request_id, source, kind, hash)
SELECT * FROM unnest(%(0)s::uuid[], %(1)s::bigint[], %(2)s::text[], %(3)s::bigint[])
"""
_DROP_SOURCES: Final = """
DELETE FROM privacy_identifiers
WHERE request_id = ANY (%(0)s::uuid[])
  AND (request_id, source) IN (SELECT * FROM unnest(%(0)s::uuid[], %(1)s::bigint[]))
"""
_SAVE_LINKS: Final = """
INSERT INTO privacy_links AS link
    (request_id, contact_id, state, first_revision, last_revision, excluded_at, confirmed_at, rejected_name)
SELECT request_id, contact_id, state, first_revision, last_revision,
       CASE WHEN state IN ('Confirmed', 'Linked', 'Possible') THEN clock_timestamp() END,
       CASE WHEN was_confirmed THEN clock_timestamp() END, rejected_name
FROM unnest(%(0)s::uuid[], %(1)s::bigint[], %(2)s::text[], %(3)s::bigint[], %(4)s::bigint[], %(5)s::boolean[],
            %(6)s::bigint[])
     given (request_id, contact_id, state, first_revision, last_revision, was_confirmed, rejected_name)
ON CONFLICT (request_id, contact_id) DO UPDATE
SET state = excluded.state, first_revision = excluded.first_revision, last_revision = excluded.last_revision,
    rejected_name = excluded.rejected_name,
    excluded_at = CASE WHEN excluded.excluded_at IS NOT NULL THEN coalesce(link.excluded_at, excluded.excluded_at) END,
    confirmed_at = CASE WHEN excluded.state = 'Confirmed' THEN excluded.confirmed_at ELSE link.confirmed_at END
"""
_DROP_LINKS: Final = """
DELETE FROM privacy_links
WHERE request_id = ANY (%(0)s::uuid[])
  AND (request_id, contact_id) IN (SELECT * FROM unnest(%(0)s::uuid[], %(1)s::bigint[]))
"""


def make_record(stored: Identifiers) -> Record:
    """Turn a contact's hash columns into the `Record` that the rules work with."""
    exact = {(IdentifierKind.ID, stored.id_hash)}
    exact.update((IdentifierKind.EMAIL, value) for value in stored.email_hashes)
    exact.update((IdentifierKind.PHONE, value) for value in stored.phone_hashes)
    optional = {
        IdentifierKind.NAME: stored.full_name_hash,
        IdentifierKind.INITIALS: stored.initials_hash,
        IdentifierKind.POSTAL: stored.address_hash,
        IdentifierKind.FLAT: stored.flat_hash,
    }
    exact.update((kind, value) for kind, value in optional.items() if value is not None)

    near = stored.near_hashes + stored.near_phone_hashes
    held = exact | {(IdentifierKind.NEAR, value) for value in near}
    taught = exact | {(IdentifierKind.NEAR, value) for value in list_near_matches(near)}
    # Someone whose address names no flat may live in any.
    if stored.flat_hash is not None:
        held.add((IdentifierKind.FLAT, NO_FLAT))
    elif stored.near_hashes:
        taught.add((IdentifierKind.FLAT, NO_FLAT))

    record = Record(stored.id_hash, held, taught, stored.full_name_hash)
    return release_1_0.extend_record(record, stored.name_hash, stored.postal_hash)


class StoredDirectory(Directory):
    """A directory that looks up a tenant's contacts in batches. Discard it when contacts may have changed."""

    def __init__(self, tenant_id: UUID) -> None:
        super().__init__(get_store(tenant_id).revision)
        self.tenant_id = tenant_id

    def link(self, people: Iterable[Person], is_new: Callable[[Record], bool]) -> None:
        """Apply the rules until no one learns anything more. Nothing is saved."""
        pending = list(people)
        while pending:
            self.load(
                (lookup for each in pending for lookup in each.list_lookups()),
                ids=(id_hash for each in pending for id_hash in each.get_hashes(IdentifierKind.ID)),
                numbers=(number for each in pending for number in each.links),
            )
            pending = [each for each in pending if each.advance(self, is_new)]

    def load(self, lookups: Iterable[Lookup], ids: Iterable[int] = (), numbers: Iterable[int] = ()) -> None:
        wanted = set(numbers)
        if missing := list(set(lookups) - self.holders.keys()):
            hashes, entered = map(list, zip(*missing, strict=True))
            found = _query(_FIND_HOLDERS, hashes=hashes, entered=entered, min_names=MIN_SHARING_NAMES)
            for value, is_entered, is_shared, holders in found:
                self.holders[Lookup(value, is_entered)] = holders
                wanted.update(holders)
                if is_shared:
                    self.shared.add(value)
        wanted -= self.records.keys()
        new_ids = list(set(ids) - self.numbers.keys())
        self.numbers |= dict.fromkeys(new_ids)
        if wanted or new_ids:
            for row in _query(_FIND_RECORDS, tenant_id=self.tenant_id, numbers=list(wanted), ids=new_ids):
                number, former, first_revision, is_live, *hashes = row
                record = make_record(Identifiers(*hashes))._replace(
                    number=number,
                    former_emails={(IdentifierKind.EMAIL, each) for each in former},
                    first_revision=first_revision,
                    is_live=is_live,
                )
                self.numbers[record.id_hash] = number
                self.records[number] = record


def add_namesakes(people: Iterable[Person], directory: StoredDirectory) -> None:
    """List the namesakes of the people for whom no contact was found, because they may have moved (rule 5)."""
    unmatched = defaultdict(list)
    for person in people:
        if person.is_unmatched:
            for name in person.get_hashes(IdentifierKind.NAME):
                unmatched[name].append(person)
    if not unmatched:
        return
    found = _query(_FIND_NAMESAKES, tenant_id=directory.tenant_id, names=list(unmatched), limit=MAX_NAMESAKES)
    directory.load((), numbers=(number for _, numbers in found for number in numbers))
    for name, numbers in found:
        for person, number in product(unmatched[name], numbers):
            person.links.setdefault(number, Link(LinkState.NAMESAKE, directory.records[number].first_revision))


def adopt_rejections(people: Collection[Person], directory: StoredDirectory) -> None:
    """Carry over the answer "Someone else" from each person's earlier requests that are in force (rule 6)."""
    asking = defaultdict(list)
    for person in people:
        for number, link in person.links.items():
            if link.state.is_undecided:
                asking[number].append(person)
    if not asking:
        return

    rejected = PrivacyLink.objects.filter(contact_id__in=asking, state=LinkState.REJECTED, request__lifted_at=None)
    rejections = list(rejected.values_list("request_id", "contact_id"))
    if not rejections:
        return
    earlier = load_people({request_id for request_id, _ in rejections})
    for request_id, number in rejections:
        for person in asking[number]:
            person.adopt_rejections(earlier[request_id], directory)

    # Release the contacts that were found only through a rejected one.
    with_rejections = [person for person in people if person.get_numbers(LinkState.REJECTED)]
    directory.link(with_rejections, is_new=lambda _: False)


def load_people(request_ids: Collection[UUID]) -> dict[UUID, Person]:
    people = {each: Person({ENTERED: set()}) for each in request_ids}
    for request_id, source, kind, value in _query(_LOAD_IDENTIFIERS, ids=list(people)):
        people[request_id].sources.setdefault(source, set()).add((IdentifierKind(kind), value))
    for request_id, number, state, *rest in _query(_LOAD_LINKS, ids=list(people)):
        people[request_id].links[number] = Link(LinkState(state), *rest)
    return people


def save_people(people: Mapping[UUID, Person], stored: Mapping[UUID, Person]) -> None:
    """Write what differs between `people` and their `stored` state. Stored requests need `lock_links`."""
    rows: dict[str, list[Row]] = {each: [] for each in (_DROP_SOURCES, _ADD_IDENTIFIERS, _DROP_LINKS, _SAVE_LINKS)}
    for request_id, person in people.items():
        old = stored.get(request_id, Person({}))
        for source in old.sources.keys() | person.sources.keys():
            before, after = old.sources.get(source, set()), person.sources.get(source, set())
            if not before <= after:
                rows[_DROP_SOURCES].append((request_id, source))
                before = set()
            rows[_ADD_IDENTIFIERS] += [(request_id, source, kind.value, value) for kind, value in after - before]
        rows[_DROP_LINKS] += [(request_id, number) for number in old.links.keys() - person.links.keys()]
        rows[_SAVE_LINKS] += [
            (request_id, number, link.state.value, *link[1:])
            for number, link in person.links.items() - old.links.items()
        ]
    for statement, values in rows.items():
        if values:
            _query(statement, **{str(index): list(column) for index, column in enumerate(zip(*values, strict=True))})


@contextmanager
def changing_requests(tenant_id: UUID, request_ids: Collection[UUID]) -> Iterator[StoredDirectory]:
    """Run a block that changes the links of the given requests in one transaction.

    Raises:
        OperationalError: An import did not finish linking within MAX_LOCK_WAIT_SECONDS.
    """
    with transaction.atomic():
        wait_for_lock(lock_links, tenant_id, MAX_LOCK_WAIT_SECONDS)
        is_racing = not try_sharing_store(tenant_id)
        yield StoredDirectory(tenant_id)
        if is_racing:
            PrivacyRequest.objects.filter(tenant_id=tenant_id, id__in=request_ids).update(is_stale=True)


@contextmanager
def adding_requests(tenant_id: UUID) -> Iterator[StoredDirectory]:
    """Run a block that only adds requests, in one transaction.

    It keeps contacts from changing instead of taking `lock_links`, because no one else can see the new links yet.
    A long file of objections therefore does not delay other requests.

    Raises:
        OperationalError: The contacts were locked for more than MAX_LOCK_WAIT_SECONDS.
    """
    with transaction.atomic():
        wait_for_lock(share_store, tenant_id, MAX_LOCK_WAIT_SECONDS)
        yield StoredDirectory(tenant_id)


class Linker:
    """Applies the rules to the changes that one transaction makes to a tenant's contacts (rules 8 and 9).

    `changing_contacts` creates the linker after it has locked the store, and calls `finish`.
    """

    def __init__(self, tenant_id: UUID) -> None:
        self._tenant_id = tenant_id
        self._in_force = PrivacyRequest.objects.filter(tenant_id=tenant_id, lifted_at=None)
        self._has_requests = self._in_force.exists()
        self._last_number = Contact.all_objects.aggregate(last=Max("id"))["last"] or 0
        self._touched: set[Identifier] = set()  # changed identifiers that some request knows
        self._created: set[int] = set()  # ID hashes, because a revived tombstone has an old number
        self._revived: set[int] = set()  # contact numbers
        self._shared: set[int] = set()
        self._skipped: dict[UUID, dict[int, AbstractSet[Identifier]]] = defaultdict(dict)

    def screen(self, changes: Sequence[tuple[Identifiers | None, Identifiers]]) -> set[int]:
        """Note a batch of changes before it is written, and return the ID hashes of the records to skip as erased.

        Each change is a contact's identifiers before and after. `before` is None if the contact is not live.
        """
        if not self._has_requests:
            return set()
        changed = [(before, after) for before, after in changes if before != after]
        known = self._find_known(each for pair in changed for each in pair if each)
        hashes = {value for _, value in known}
        new = {
            after.id_hash: make_record(after)
            for before, after in changed
            if before is None and not hashes.isdisjoint(_list_hashes(after))
        }
        erased = self._find_erased(new, known) if new else set()
        self._created |= new.keys() - erased
        if erased:  # They may be in every daily file, and need no further work.
            written = (each for before, after in changed if after.id_hash not in erased for each in (before, after))
            known &= {each for stored in written if stored for each in make_record(stored).identifiers}
        self._touched |= known
        self._note_revivals([after.id_hash for before, after in changed if not before and after.id_hash not in erased])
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
            stored = load_people(batch)
            people = {request_id: person.copy() for request_id, person in stored.items()}
            for request_id, person in people.items():
                for id_hash, identifiers in self._skipped.get(request_id, {}).items():
                    person.learn(id_hash, identifiers)
            directory = StoredDirectory(self._tenant_id)
            if self._revived:
                for erasure in self._in_force.filter(id__in=batch, kind=RequestKind.ERASURE).only("id"):
                    people[erasure.id].doubt(self._revived, directory.revision)
            directory.link(people.values(), self._is_new)
            save_people(people, stored)

    def _note_revivals(self, id_hashes: list[int]) -> None:
        """Note the identifiers of the deleted contacts whose IDs return. A match through one of them may end."""
        if id_hashes:
            rows = _query(_FIND_RECORDS, tenant_id=self._tenant_id, numbers=[], ids=id_hashes)
            self._revived.update(number for number, *_ in rows)
            self.note_deletions(Identifiers(*hashes) for _number, _former, _revision, _is_live, *hashes in rows)

    def _is_new(self, record: Record) -> bool:
        return record.number > self._last_number or record.id_hash in self._created

    def _find_known(self, changed: Iterable[Identifiers]) -> set[Identifier]:
        hashes = list({value for each in changed for value in _list_hashes(each)})
        return (
            {(IdentifierKind(kind), value) for kind, value in _query(_FIND_KNOWN, hashes=hashes)} if hashes else set()
        )

    def _find_requests(self, identifiers: Iterable[Identifier], directory: Directory, kinds: list[str]) -> set[UUID]:
        hashes = [value for _, value in identifiers]
        parameters = {"hashes": hashes, "shared": list(directory.shared), "kinds": kinds, "entered": ENTERED}
        return {request_id for (request_id,) in _query(_FIND_REQUESTS, tenant_id=self._tenant_id, **parameters)}

    def _find_erased(self, new: Mapping[int, Record], known: set[Identifier]) -> set[int]:
        """Return the new records that would be linked to an erasure, and note what the erasures learn from them."""
        holders: dict[Identifier, list[int]] = defaultdict(list)
        for id_hash, record in new.items():
            for each in record.identifiers & known:
                holders[each].append(id_hash)
        directory = StoredDirectory(self._tenant_id)
        directory.shared = self._shared
        shareable = [(kind, value) for kind, value in holders if kind in SHAREABLE and value not in self._shared]
        directory.load((Lookup(value) for _, value in shareable), ids=new)
        for kind, value in shareable:
            stored = (directory.records[number] for number in directory.holders[Lookup(value)])
            live = (each for each in stored if each.is_live)
            if count_names([*live, *(new[each] for each in holders[kind, value])]) >= MIN_SHARING_NAMES:
                self._shared.add(value)

        erased = set()
        people = load_people(self._find_requests(holders, directory, [RequestKind.ERASURE]))
        directory.load((), numbers=(number for each in people.values() for number in each.links))
        for request_id, person in people.items():
            for id_hash, identifiers in self._skipped.get(request_id, {}).items():
                person.learn(id_hash, identifiers)
            candidates = {id_hash for each in person.get_known(self._shared) for id_hash in holders.get(each, ())}
            for id_hash in sorted(candidates):
                if person.would_link(new[id_hash], directory):
                    erased.add(id_hash)
                    if person.learn(id_hash, new[id_hash].taught):
                        self._skipped[request_id][id_hash] = new[id_hash].taught
        return erased


def _list_hashes(stored: Identifiers) -> list[int]:
    """Return the hashes through which a contact can match. A name matches nothing alone."""
    optional = (each for each in (stored.postal_hash, stored.address_hash) if each is not None)
    return [stored.id_hash, *stored.email_hashes, *stored.phone_hashes, *stored.near_hashes, *optional]


def _split(items: Iterable[ItemT]) -> Iterator[list[ItemT]]:
    remaining = iter(items)
    while batch := list(islice(remaining, BATCH_SIZE)):
        yield batch


def _query(statement: str, **parameters: object) -> list[Row]:
    return execute(statement, parameters, prepare=False)
