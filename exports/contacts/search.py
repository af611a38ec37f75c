"""Contact counts, and search by ID, email address, phone number, name or company."""

import re
from collections.abc import Collection
from typing import Final, NamedTuple
from uuid import UUID

from django.db.models import Count, OuterRef, Subquery
from django.db.models.functions import Coalesce
from psycopg import sql

from exports.choices import NAME_ROLES, FieldRole, FieldType, IdentifierKind
from exports.contacts.fields import get_fields, get_roles, original_sql
from exports.contacts.matching.addresses import read_postal_code
from exports.contacts.matching.details import Details
from exports.contacts.matching.identifiers import Hasher, get_hasher
from exports.contacts.normalization import fold
from exports.contacts.phones import list_readings, looks_national
from exports.models import Contact, ContactField, ContactStore
from exports.sql import execute

MAX_TERM_LENGTH: Final = 100
MAX_SEARCH_TERMS: Final = 8
MIN_PREFIX_LENGTH: Final = 3
"""The minimum length of a search term for prefix matching.

Shorter terms match only whole words, because a short prefix would read much of the index.
"""

_SEARCHABLE_ROLES: Final = frozenset({*NAME_ROLES, FieldRole.COMPANY})
# Without the lookbehind, a long run of words and punctuation would take quadratic time.
_WORD: Final = re.compile(r"(?<!\S)\S+@\S+|\w+")
_PHONE: Final = re.compile(r"(\+|00)([\d ()/.-]+)")
# MATERIALIZED hides the LIMIT from the planner, which would otherwise scan the table in the hope of early matches.
_SEARCH: Final = sql.SQL("""
WITH matching AS MATERIALIZED (SELECT id FROM {} contact WHERE tenant_id = {} AND {})
SELECT id FROM matching LIMIT {}
""")
# OFFSET 0 prevents a hash join, which would read all contacts for a common name.
_CONTACTS_BY_LOOKUP: Final = sql.SQL("contact_lookups, LATERAL (SELECT * FROM contacts WHERE id = contact_id OFFSET 0)")


class _Count(NamedTuple):
    revision: int
    contacts: int


_counts: Final[dict[UUID, _Count]] = {}
"""Each tenant's latest count, by its ID. Unlike an `lru_cache`, a dictionary can be filled from one query."""


def count_contacts(stores: Collection[ContactStore]) -> int:
    """Return the total of the tenants' contacts. Each tenant's count is cached until its contacts change."""
    changed = []
    for store in stores:
        cached = _counts.get(store.tenant_id)
        if cached is None or cached.revision != store.revision:
            changed.append(store.tenant_id)

    contacts = Contact.objects.filter(tenant_id=OuterRef("tenant_id")).values("tenant_id")
    counted = Subquery(contacts.annotate(count=Count("*")).values("count"))
    rows = ContactStore.objects.filter(tenant_id__in=changed).values_list("tenant_id", "revision", Coalesce(counted, 0))
    for tenant_id, revision, count in rows:
        _counts[tenant_id] = _Count(revision, count)
    return sum(_counts[store.tenant_id].contacts for store in stores)


def is_searchable(field: ContactField) -> bool:
    """Return whether a contact field is included in the search index.

    Indexing every field would make imports several times slower.
    """
    return field.type in {FieldType.EMAIL, FieldType.PHONE} or field.role in _SEARCHABLE_ROLES


def split_terms(text: str) -> list[str]:
    """Split text into words and email addresses to use as search terms.

    The terms are case-folded, and their accents are removed.
    """
    terms = []
    for word in text.split():
        if word.isascii() and word.isalnum():  # Most words need neither the pattern nor Unicode tables.
            terms.append(word.lower())
        else:
            terms += _WORD.findall(fold(word))
    return [term[:MAX_TERM_LENGTH] for term in terms]


def search_contacts(tenant_id: UUID, text: str, limit: int) -> list[Contact]:
    """Search a tenant's contacts, and return up to `limit` of them.

    Exact matches of an ID, email address or phone number come first, then the contacts with all words of `text`.

    Exact matches are found by hash, so the search also finds deleted contacts, and former addresses and numbers.
    """
    contacts = Contact.all_objects.filter(tenant_id=tenant_id)
    hasher = get_hasher(tenant_id)
    exact = contacts.filter(id_hash=hasher.hash_id(text))
    if hashes := hasher.hash_emails(text) + _hash_number(text, hasher):
        exact = exact.union(contacts.filter(lookup__hashes__overlap=hashes))
    # Ordered, for the same reason as _SEARCH.
    found: list[Contact] = list(exact.order_by("updated_at")[:limit])

    words = text
    if phone := _PHONE.fullmatch(text):  # A phone number's search term is its digits in E.164.
        words = re.sub(r"\(0\)|\D", "", phone[2])
    found += [contact for contact in find_by_name(tenant_id, words, "", limit) if contact not in found]
    return found[:limit]


def _hash_number(text: str, hasher: Hasher) -> list[int]:
    """Return the hashes that find a phone number, whether it was imported or is typed with a country or without."""
    hashes = hasher.hash_phones(text) + [value for _kind, value in hasher.list_loose_keys(Details(), "", text)]
    if looks_national(text):
        hashes += [hasher.hash(IdentifierKind.PHONE, number) for number in list_readings(text)]
    return hashes


def find_by_name(tenant_id: UUID, name: str, postal_code: str, limit: int) -> list[Contact]:
    """Return up to `limit` live contacts with all words of `name` and with `postal_code`. Either may be empty."""
    source = sql.SQL("contacts")
    conditions = []
    if terms := split_terms(name)[:MAX_SEARCH_TERMS]:
        source = _CONTACTS_BY_LOOKUP
        all_terms = " & ".join(map(_quote_term, terms))
        conditions.append(sql.SQL("search_terms @@ {}::tsquery").format(all_terms))
    if code := read_postal_code(postal_code):
        field = get_roles(get_fields(tenant_id)).get(FieldRole.POSTAL_CODE)
        if field is None:
            return []
        # The pattern allows for what `read_postal_code()` removes.
        pattern = rf"^[a-z]{{0,3}}0*{code}(\d{{4}}|\D{{3,}})?$"
        conditions.append(sql.SQL("translate(lower({}), ' -.', '') ~ {}").format(original_sql(field), pattern))
    if not conditions:
        return []

    query = _SEARCH.format(source, tenant_id, sql.SQL(" AND ").join(conditions), limit)
    numbers = [number for (number,) in execute(query.as_string(), prepare=False)]
    return sorted(Contact.objects.filter(id__in=numbers), key=str)


def _quote_term(term: str) -> str:
    escaped = term.replace("\\", "\\\\").replace("'", "''")
    return f"'{escaped}':*" if len(term) >= MIN_PREFIX_LENGTH else f"'{escaped}'"
