"""Stores which contacts match each list of postal addresses and how closely, and which mention another list's entry.

A contact has several hashes to compare with a list, which would cost a build more than writing its file (I11).
So every transaction that changes a contact or a list also updates the matches, and builds only read them.

A writer of contacts holds the store lock, and a writer of a list shares it. Whichever comes second sees the
other's changes.

A new list has no statistics, so the planner takes it for empty, and would read all of it for each contact. Scalar
subqueries with one equality force index lookups, which `= ANY` does not. `IS TRUE` rules out the wrong index.
"""

from collections.abc import Callable, Collection, Mapping
from typing import Final, NamedTuple
from uuid import UUID

from django.db.models import Count, Q, QuerySet
from django.db.models.expressions import RawSQL
from psycopg import sql

from exports.choices import ListKind
from exports.contacts.batches import format_numbers
from exports.contacts.locks import MAX_IMPORT_WAIT_SECONDS, share_store, wait_for_lock
from exports.contacts.matching.identifiers import Identifiers
from exports.contacts.matching.near import counterpart
from exports.contacts.matching.records import MIN_SHARING_NAMES, NO_FLAT
from exports.models import Closeness, IdentifierList, ListMatch
from exports.sql import execute

PAGE_SIZE: Final = 100_000
"""The number of contacts that one statement compares with a list, in about two seconds."""
MAX_FLATS: Final = 5
"""An address without a flat leaves out its whole building only if contacts live in at most this many flats there."""


class _Hashes(NamedTuple):
    """SQL for the arrays of a contact's hashes that are compared with a list, by the `Closeness` that they give."""

    exact: str
    near: str
    building: str = "ARRAY[]::bigint[]"


# `Hasher.hash_listed_address()` and `Hasher.hash_listed_resident()` make the other side.
_HASHES: Final = {
    ListKind.POSTAL: _Hashes(exact="ARRAY[address_hash]", near="near_address_hashes", building="near_building_hashes"),
    ListKind.NAME_POSTAL: _Hashes(
        exact="ARRAY[initials_hash # address_hash]",
        near=f"""near_hashes || (full_name_hash # address_hash)
                 || ARRAY(SELECT unnest(near_hashes) # coalesce(flat_hash, {NO_FLAT}))""",
    ),
}
_DELETE: Final = "DELETE FROM list_matches WHERE list_id = %(list)s AND contact_id = ANY (%(numbers)b::bigint[])"
_INSERT: Final = """
WITH page AS (
    SELECT id, external_id, full_name_hash, address_hash,
           near_building_hashes[1] >> 2 AS building_hash,  -- without its side
           {hashes.exact} AS exact, {hashes.near} AS near, {hashes.building} AS building
    FROM contacts contact WHERE {contacts}),
found AS ({found}),
inserted AS (
    INSERT INTO list_matches (list_id, contact_id, closeness, hashes, building_hash, address_hash)
    SELECT %(list)s, id,
           CASE WHEN hashes && exact THEN 'Exact'
                WHEN {is_released} THEN 'Released'
                WHEN hashes && near OR building_hash IS NULL THEN 'Near'
                ELSE 'Building' END,
           CASE WHEN hashes && exact THEN ARRAY[]::bigint[] ELSE hashes END, building_hash, address_hash
    FROM found WHERE hashes IS NOT NULL)
SELECT max(external_id), count(*) FROM page
"""
# A contact that is on the list by its own address or number needs no row. `Hasher.hash_mention()` makes the
# counterparts.
_INSERT_MENTIONS: Final = """
WITH page AS (
    SELECT id, external_id, full_name_hash, mention_hashes, email_hashes || phone_hashes AS own
    FROM contacts contact WHERE mention_hashes <> '{{}}' AND {contacts}),
found AS (
    SELECT id, full_name_hash, array_agg(mention) AS hashes FROM page, unnest(mention_hashes) mention
    WHERE coalesce((SELECT true FROM list_entries WHERE list_id = %(list)s AND hash = mention # 1),
                   (SELECT true FROM list_entries WHERE (list_id = %(list)s) IS TRUE AND digits_hash = mention LIMIT 1))
    GROUP BY id, full_name_hash, own
    HAVING (SELECT bool_or((SELECT true FROM list_entries WHERE list_id = %(list)s AND hash = wanted))
            FROM unnest(own) wanted) IS NULL),
inserted AS (
    INSERT INTO list_matches (list_id, contact_id, closeness, hashes)
    SELECT %(list)s, id, CASE WHEN {is_released} THEN 'Released' ELSE 'Mention' END, hashes FROM found)
SELECT max(external_id), count(*) FROM page
"""
_FIND_LISTED: Final = """
SELECT wanted, wanted # 1 FROM unnest(%(counterparts)s::bigint[]) wanted
WHERE (SELECT true FROM list_entries WHERE list_id = %(list)s AND hash = wanted)
UNION ALL
SELECT hash, digits_hash FROM list_entries
WHERE (list_id = %(list)s) IS TRUE AND digits_hash = ANY (%(mentions)s::bigint[])
"""
_IS_RELEASED: Final = """
hashes <@ (SELECT r.hashes FROM list_releases r WHERE r.list_id = %(list)s AND r.contact_id = found.id
                                                  AND r.full_name_hash IS NOT DISTINCT FROM found.full_name_hash)"""
_GIVEN_CONTACTS: Final = "id = ANY (%(numbers)b::bigint[]) AND external_id IS NOT NULL"
_NEXT_CONTACTS: Final = "tenant_id = %(tenant)s AND external_id > %(after)s ORDER BY external_id LIMIT %(limit)s"
_FOUND_BY_INDEX: Final = """
SELECT * FROM page, LATERAL (
    SELECT array_agg(DISTINCT hash) AS hashes
    FROM unnest(exact || near || building) wanted,
         unnest((SELECT hash || entry_hashes FROM list_entries WHERE list_id = %(list)s AND hash = wanted)) hash
) entries
"""
# For all contacts, a hash join is three times as fast as those index lookups.
_FOUND_BY_JOIN: Final = """
SELECT * FROM page JOIN (
    SELECT id, array_agg(DISTINCT hash) AS hashes
    FROM (SELECT id, unnest(hash || entry_hashes) AS hash
          FROM (SELECT id, unnest(exact || near || building) AS hash FROM page) contact
          JOIN list_entries USING (hash) WHERE list_id = %(list)s) matched
    GROUP BY id) entries USING (id)
"""
# A building's size is not stored, because a match would then have to change whenever a neighbour does.
_IS_LEFT_OUT: Final = sql.SQL("""
EXISTS (SELECT FROM list_matches m WHERE m.list_id = {list} AND m.contact_id = contact.id AND m.closeness <> 'Released'
          AND (m.closeness <> 'Building' OR m.building_hash NOT IN (
                   SELECT building_hash FROM list_matches WHERE list_id = {list} AND building_hash IS NOT NULL
                   GROUP BY building_hash HAVING count(DISTINCT address_hash) > {max_flats})))""")
# A value that many contacts mention, as in "Created by", is nobody's own.
_MENTIONING: Final = sql.SQL("""
SELECT contact_id FROM (SELECT contact_id, closeness, count(*) OVER (PARTITION BY mention) AS holders
                        FROM list_matches, unnest(hashes) mention WHERE list_id = {list}) mentions
WHERE closeness = 'Mention' AND holders < {min_sharing}""")
_FORCE_HASH_JOIN: Final = (
    "SET LOCAL enable_nestloop = off; SET LOCAL enable_mergejoin = off; SET LOCAL work_mem = '64MB'"
)
_RESET_PLANNER: Final = "RESET enable_nestloop; RESET enable_mergejoin; RESET work_mem"


def find_postal_lists(tenant_id: UUID) -> list[IdentifierList]:
    return list(IdentifierList.objects.filter(tenant_id=tenant_id, kind__in=_HASHES))


def find_lists_with_matches(tenant_id: UUID) -> list[IdentifierList]:
    kinds = [kind for kind in ListKind if kind.has_near_matches]
    return list(IdentifierList.objects.filter(tenant_id=tenant_id, kind__in=kinds))


def match_contacts(target: IdentifierList, numbers: Collection[int]) -> None:
    """Compare saved or deleted contacts with a list again. The transaction must hold or share the store lock."""
    parameters = {"list": target.id, "numbers": list(numbers)}
    execute(_DELETE, parameters, prepare=False)
    execute(_compose_insert(target, _GIVEN_CONTACTS, _FOUND_BY_INDEX), parameters, prepare=False)


def select_candidates(target: IdentifierList, added: Mapping[int, Identifiers]) -> list[int]:
    """Return the numbers of the new contacts that `match_contacts()` needs.

    Every national number is a mention, and looking them all up at once is much faster than reading each contact.
    """
    if ListKind(target.kind).is_postal:
        return list(added)
    mentions = [value for contact in added.values() for value in contact.mention_hashes]
    if not mentions:
        return []
    given = {"mentions": format_numbers(mentions), "counterparts": format_numbers(list(map(counterpart, mentions)))}
    rows = execute(_FIND_LISTED, {"list": target.id, **given}, prepare=False)
    entries = {entry for entry, _ in rows}
    mentioned = {mention for _, mention in rows}
    return [
        number
        for number, contact in added.items()
        if not mentioned.isdisjoint(contact.mention_hashes) and entries.isdisjoint(contact.phone_hashes)
    ]


def match_all_contacts(target: IdentifierList, checkpoint: Callable[[], None]) -> None:
    """Compare a list whose entries have changed with all contacts. `checkpoint` may raise to stop."""
    wait_for_lock(share_store, target.tenant_id, MAX_IMPORT_WAIT_SECONDS, checkpoint)
    ListMatch.objects.filter(list=target).delete()
    statement = _compose_insert(target, _NEXT_CONTACTS, _FOUND_BY_JOIN)
    parameters = {"tenant": target.tenant_id, "list": target.id, "limit": PAGE_SIZE}
    if ListKind(target.kind).is_postal:
        execute(_FORCE_HASH_JOIN, prepare=False)
    after, count = "", PAGE_SIZE
    while count == PAGE_SIZE:
        ((after, count),) = execute(statement, {**parameters, "after": after}, prepare=False)
        checkpoint()
    execute(_RESET_PLANNER, prepare=False)


def _compose_insert(target: IdentifierList, contacts: str, found: str) -> str:
    kind = ListKind(target.kind)
    if kind.is_postal:
        return _INSERT.format(hashes=_HASHES[kind], contacts=contacts, found=found, is_released=_IS_RELEASED)
    return _INSERT_MENTIONS.format(contacts=contacts, is_released=_IS_RELEASED)


def compose_is_left_out(target: IdentifierList) -> sql.Composed:
    """Return whether a stored match leaves out the row of the table alias `contact`."""
    if ListKind(target.kind).is_postal:
        return _IS_LEFT_OUT.format(list=target.id, max_flats=MAX_FLATS)
    return sql.SQL("contact.id IN ({})").format(_compose_mentioning(target))


def _compose_mentioning(target: IdentifierList) -> sql.Composed:
    return _MENTIONING.format(list=target.id, min_sharing=MIN_SHARING_NAMES)


def find_spared(target: IdentifierList) -> QuerySet[ListMatch]:
    """Return the matches that are not left out, because their entry names a large building but no flat."""
    return ListMatch.objects.filter(_is_spared(target), list=target)


def find_near_matches(target: IdentifierList) -> QuerySet[ListMatch]:
    """Return the matches that are left out although they are not exact."""
    if not ListKind(target.kind).is_postal:
        mentioning = RawSQL(_compose_mentioning(target).as_string(), ())  # noqa: S611 - composed by psycopg
        return ListMatch.objects.filter(list=target, contact_id__in=mentioning)
    near = ListMatch.objects.filter(list=target, closeness__in=(Closeness.NEAR, Closeness.BUILDING))
    return near.exclude(_is_spared(target))


def find_released(target: IdentifierList) -> QuerySet[ListMatch]:
    return ListMatch.objects.filter(list=target, closeness=Closeness.RELEASED)


def _is_spared(target: IdentifierList) -> Q:
    buildings = ListMatch.objects.filter(list=target, building_hash__isnull=False).values("building_hash")
    large = buildings.annotate(flats=Count("address_hash", distinct=True)).filter(flats__gt=MAX_FLATS)
    return Q(closeness=Closeness.BUILDING, building_hash__in=large.values("building_hash"))
