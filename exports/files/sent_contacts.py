"""Translates "not sent recently" to SQL, given the files that count."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from itertools import chain
from typing import Final, NamedTuple
from uuid import UUID

from psycopg import sql

from exports.contacts.conditions import ADDRESS_RULES, OneRowPer
from exports.files.conditions import Fields, compose_field_key, compose_merge_country, compose_merge_key
from exports.files.contact_set import IS_MEMBER, PART_SIZE
from exports.models import ExportedContacts

# Deleted contacts count too: a CRM may have merged the one that was sent into another of its household.
_OF_SENT: Final = sql.SQL("FROM contacts contact WHERE contact.tenant_id = {} AND {} AND {} IS NOT NULL")
_SHARES_KEY: Final = sql.SQL("coalesce({own_key} IN (SELECT {key} {of_sent}), false)")
# As in "one row per", an empty country agrees with any other.
_SHARES_ADDRESS: Final = sql.SQL("""
CASE WHEN {key} IS NULL THEN false
     WHEN ({key}, coalesce({country}, ''))
          IN (SELECT {key}, unnest(ARRAY[{country}, '']) {of_sent} AND {country} IS NOT NULL) THEN true
     ELSE {key} IN (SELECT {key} {of_sent} AND {country} IS NULL) END""")


class FileSearch(NamedTuple):
    """Which files an export must not repeat. Those with its own delivery key do not count."""

    tenant_id: UUID
    partners: list[UUID]
    since: datetime
    delivery_key: str


@dataclass(frozen=True)
class SentContacts:
    """The contacts of some earlier files.

    Attributes:
        attempt_ids: The attempts that sent the files that count.
        blocked_ids: The exports that do not count only because an objection or an opt-out blocks their download.
        offered: The parts of a `ContactSet` of those whom a partner can still collect with a link.
    """

    search: FileSearch
    attempt_ids: frozenset[UUID]
    blocked_ids: Sequence[UUID]
    offered: Sequence[tuple[int, bytes]] = ()

    def compose_passes(self, rule: OneRowPer | None, fields: Fields) -> sql.Composable:
        """Return whether `contact` was in none of the files, and nor was anyone with whom `rule` would merge it."""
        if not (self.attempt_ids or self.offered):
            return sql.SQL("true")
        if rule is None:
            return sql.SQL("NOT ({})").format(self._was_sent)
        own_key = compose_merge_key(rule, fields)
        # Each test for a placeholder reads all contacts, and one side is enough.
        key = own_key if rule.field in ADDRESS_RULES else compose_field_key(fields[rule.field])
        of_sent = _OF_SENT.format(self.search.tenant_id, self._was_sent, key)
        if country := compose_merge_country(rule, fields):
            shares = _SHARES_ADDRESS.format(key=key, country=country, of_sent=of_sent)
        else:
            shares = _SHARES_KEY.format(own_key=own_key, key=key, of_sent=of_sent)
        return sql.SQL("NOT ({} OR {})").format(self._was_sent, shares)

    @cached_property
    def _was_sent(self) -> sql.Composed:
        # `first_revision` is ignored: a new name at a new address may be a marriage, and nobody may be sent twice.
        union: dict[int, int] = defaultdict(int)
        bitmaps = ExportedContacts.objects.filter(attempt_id__in=self.attempt_ids)
        for part, members in chain(self.offered, bitmaps.values_list("part", "members").iterator(chunk_size=500)):
            union[part] |= int.from_bytes(members)
        return IS_MEMBER.format(
            parts=list(union),
            members=b"".join(bits.to_bytes(PART_SIZE // 8) for bits in union.values()),
        )
