"""Stores which contacts "is not on list" leaves out for each list of postal addresses (invariant I11).

A contact has several hashes to compare with such a list, which would cost a build more than writing its file.
So every transaction that changes a contact or a list also updates the matches, and builds only read them.

A writer of contacts holds the store lock, and a writer of a list shares it. Whichever comes second sees the
other's changes.
"""

from collections.abc import Callable, Collection
from typing import Final
from uuid import UUID

from exports.choices import ListKind
from exports.contacts.locks import MAX_IMPORT_WAIT_SECONDS, share_store, wait_for_lock
from exports.models import IdentifierList, ListMatch
from exports.sql import execute

PAGE_SIZE: Final = 250_000
"""The number of contacts that one statement compares with a list, in about two seconds."""

_HASHES: Final = {
    ListKind.POSTAL: "ARRAY[address_hash, building_hash, postal_hash]",
    ListKind.NAME_POSTAL: "near_hashes || ARRAY[full_name_hash # address_hash, name_hash # postal_hash]",
}
_DELETE: Final = "DELETE FROM list_matches WHERE list_id = %(list)s AND contact_id = ANY (%(numbers)b::bigint[])"
# The planner has no statistics on uncommitted entries. Without OFFSET 0, it could read all of them for each contact.
_INSERT: Final = """
INSERT INTO list_matches (list_id, contact_id)
SELECT %(list)s, id FROM contacts
WHERE id = ANY (%(numbers)b::bigint[]) AND external_id IS NOT NULL
  AND EXISTS (SELECT FROM list_entries WHERE list_id = %(list)s AND hash = ANY ({hashes}) OFFSET 0)
"""
# For all contacts, a hash join is three times as fast as those index lookups.
_INSERT_PAGE: Final = """
WITH page AS (
    SELECT id, external_id, {hashes} AS hashes FROM contacts
    WHERE tenant_id = %(tenant)s AND external_id > %(after)s ORDER BY external_id LIMIT %(limit)s),
inserted AS (
    INSERT INTO list_matches (list_id, contact_id)
    SELECT DISTINCT list_id, id FROM (SELECT id, unnest(hashes) AS hash FROM page) contact
    JOIN list_entries USING (hash) WHERE list_id = %(list)s)
SELECT max(external_id), count(*) FROM page
"""
_FORCE_HASH_JOIN: Final = (
    "SET LOCAL enable_nestloop = off; SET LOCAL enable_mergejoin = off; SET LOCAL work_mem = '64MB'"
)
_RESET_PLANNER: Final = "RESET enable_nestloop; RESET enable_mergejoin; RESET work_mem"


def find_postal_lists(tenant_id: UUID) -> list[IdentifierList]:
    return list(IdentifierList.objects.filter(tenant_id=tenant_id, kind__in=_HASHES))


def match_contacts(target: IdentifierList, numbers: Collection[int]) -> None:
    """Compare saved or deleted contacts with a postal list again. The transaction must hold or share the store lock."""
    parameters = {"list": target.id, "numbers": list(numbers)}
    execute(_DELETE, parameters, prepare=False)
    execute(_INSERT.format(hashes=_HASHES[ListKind(target.kind)]), parameters, prepare=False)


def match_all_contacts(target: IdentifierList, checkpoint: Callable[[], None]) -> None:
    """Compare a postal list whose entries have changed with all contacts. `checkpoint` may raise to stop."""
    wait_for_lock(share_store, target.tenant_id, MAX_IMPORT_WAIT_SECONDS, checkpoint)
    ListMatch.objects.filter(list=target).delete()
    statement = _INSERT_PAGE.format(hashes=_HASHES[ListKind(target.kind)])
    parameters = {"tenant": target.tenant_id, "list": target.id, "limit": PAGE_SIZE}
    execute(_FORCE_HASH_JOIN, prepare=False)
    after, count = "", PAGE_SIZE
    while count == PAGE_SIZE:
        ((after, count),) = execute(statement, {**parameters, "after": after}, prepare=False)
        checkpoint()
    execute(_RESET_PLANNER, prepare=False)
