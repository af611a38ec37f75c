"""Finds which personal identifiers (such as email addresses) were sent to a partner (invariant I11)."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from typing import Final, NamedTuple
from uuid import UUID

from psycopg import sql

from exports.choices import NAME_ROLES, FieldRole, FieldType
from exports.contacts.fields import get_fields, normalized_sql
from exports.contacts.matching.identifiers import Hasher, get_hasher
from exports.contacts.matching.records import MIN_SHARING_NAMES
from exports.contracts.versions import read_contract
from exports.files.columns import compose_cell
from exports.files.received import show_cell
from exports.models import ContactField, PrivacyRequest
from exports.privacy.disclosures import Disclosure
from exports.privacy.subjects import find_shared
from exports.sql import execute

Identifiers = dict[str, str]
"""The values that identify a person in one exported row, keyed by column header."""

_IDENTIFYING_FIELDS: Final = """
SELECT key, is_postal FROM exports_identifying_fields(%(id)s) WHERE is_postal IS NOT NULL
"""
_CELLS: Final = sql.SQL("""
SELECT DISTINCT sent.person, sent.contact_id, ARRAY[{values}], ARRAY[{cells}]
FROM unnest({people}::int[], {contact_ids}::bigint[], {revisions}::bigint[]) sent (person, contact_id, revision),
LATERAL (SELECT last_revision, external_id, originals, normalized, true AS has_invalid FROM former_identifiers
         WHERE contact_id = sent.contact_id AND last_revision >= sent.revision
         UNION ALL
         SELECT NULL, external_id, originals, normalized, has_invalid FROM contacts WHERE id = sent.contact_id
         ORDER BY last_revision NULLS LAST LIMIT 1) contact
""")
_COMMON_VALUES: Final = """
SELECT value FROM unnest(%(hashes)s::bigint[]) value
WHERE (SELECT count(*) FROM contact_lookups WHERE hashes @> ARRAY[value]) >= %(min_holders)s
"""


class NamedRow(NamedTuple):
    """An exported row of a contact, by the values that identify it."""

    contact_id: int
    identifiers: Identifiers


class _SentRow(NamedTuple):
    """A person's position in the search, their contact, and the revision from which its file was built."""

    person: int
    contact_id: int
    revision: int


def find_identifiers(
    tenant_id: UUID, people: Sequence[tuple[PrivacyRequest, Iterable[Disclosure]]]
) -> list[list[NamedRow]]:
    """Return each person's identifiers, such as email addresses, as they appeared in the given files.

    The identifiers are reconstructed from the contact's data and the column formats at the time each file
    was built. Several contract versions can give the same ones.

    A contact has no row if the files contained no valid identifier, or if its data has been erased.
    """
    rows_by_contract: dict[UUID, list[_SentRow]] = defaultdict(list)
    for person, (_request, disclosures) in enumerate(people):
        for disclosure in disclosures:
            for number in disclosure.contact_ids:
                rows_by_contract[disclosure.contract.id].append(_SentRow(person, number, disclosure.revision))

    requests = [request for request, _disclosures in people]
    found: list[list[NamedRow]] = [[] for _ in people]
    for contract_id, rows in rows_by_contract.items():
        for person, row in _read_identifiers(tenant_id, requests, contract_id, rows):
            found[person].append(row)
    return found


def _read_identifiers(
    tenant_id: UUID, requests: list[PrivacyRequest], contract_id: UUID, rows: list[_SentRow]
) -> Iterator[tuple[int, NamedRow]]:
    """Yield the person and the identifying cells of each row, as one contract version formatted them at the time."""
    contract = read_contract(contract_id)
    fields = get_fields(tenant_id)
    is_postal: dict[str, bool] = dict(execute(_IDENTIFYING_FIELDS, {"id": contract_id}))
    if contract is None or not is_postal:
        return

    identifying = [fields[key] for key in is_postal]
    columns = [column for column in contract.columns if is_postal.keys() & column.field_keys]
    query = _CELLS.format(
        values=sql.SQL(", ").join(map(normalized_sql, identifying)),
        cells=sql.SQL(", ").join(compose_cell(column, fields, contract) for column in columns),
        people=[row.person for row in rows],
        contact_ids=[row.contact_id for row in rows],
        revisions=[row.revision for row in rows],
    )
    sent = execute(query.as_string(), prepare=False)

    hasher = get_hasher(tenant_id)
    hashed = [
        list(map(partial(_hash, hasher), identifying, values, strict=True)) for _person, _id, values, _cells in sent
    ]
    common = _find_common(value for row in hashed for hashes in row for value in hashes)
    for (person, contact_id, values, cells), row in zip(sent, hashed, strict=True):
        # An invalid or shared value could name strangers.
        personal = [
            field
            for field, value, hashes in zip(identifying, values, row, strict=True)
            if value is not None and (common.isdisjoint(hashes) or not find_shared(requests[person], hashes))
        ]
        if keys := _choose_keys(personal, is_postal):
            identifiers = {}
            for column, cell in zip(columns, cells, strict=True):
                received = show_cell(cell, column, fields, contract)
                if received and keys.intersection(column.field_keys):
                    identifiers[column.title] = received
            yield person, NamedRow(contact_id, identifiers)


def _choose_keys(personal: list[ContactField], is_postal: dict[str, bool]) -> set[str]:
    """Return the keys of the fields by which a notice names the person, or none if they could name someone else."""
    direct = {field.key for field in personal if not is_postal[field.key]}
    if direct:
        # The name keeps a partner from removing a relative with the same phone number or email address.
        return direct | {field.key for field in personal if field.role in NAME_ROLES}

    roles = {field.role for field in personal}
    if FieldRole.STREET in roles and roles & {FieldRole.FAMILY_NAME, FieldRole.FULL_NAME}:
        return {field.key for field in personal}
    return set()


def _hash(hasher: Hasher, field: ContactField, value: str | None) -> list[int]:
    """Return the hashes of a normalized value, if it is of a type that people can share."""
    if value is None:
        return []
    if field.type == FieldType.EMAIL:
        return hasher.hash_emails(value)
    return hasher.hash_phones(value) if field.type == FieldType.PHONE else []


def _find_common(hashes: Iterable[int]) -> set[int]:
    """Return the few values that have enough holders for `find_shared()`, which takes a query for each, to matter."""
    parameters = {"hashes": list(set(hashes)), "min_holders": MIN_SHARING_NAMES - 1}
    return {value for (value,) in execute(_COMMON_VALUES, parameters, prepare=False)}
