"""Finds which personal identifiers (such as email addresses) were sent to a partner (invariant I11)."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import Final
from uuid import UUID

from psycopg import sql

from exports.choices import NAME_ROLES, FieldRole, FieldType
from exports.contacts.fields import get_fields, normalized_sql
from exports.contacts.matching.identifiers import Hasher, get_hasher
from exports.contracts.versions import read_contract
from exports.files.columns import compose_cell
from exports.models import ContactField, PrivacyRequest
from exports.privacy.disclosures import Disclosure
from exports.privacy.subjects import find_shared
from exports.sql import execute

Identifiers = dict[str, str]
"""The values that identify a person in one exported row, keyed by column header."""

_CELLS: Final = sql.SQL("""
SELECT DISTINCT {cells}
FROM unnest({contact_ids}::bigint[], {revisions}::bigint[]) sent (contact_id, revision),
LATERAL (SELECT last_revision, external_id, originals, normalized, true AS has_invalid FROM former_identifiers
         WHERE contact_id = sent.contact_id AND last_revision >= sent.revision
         UNION ALL
         SELECT NULL, external_id, originals, normalized, has_invalid FROM contacts WHERE id = sent.contact_id
         ORDER BY last_revision NULLS LAST LIMIT 1) contact
""")


def find_identifiers(request: PrivacyRequest, disclosures: Iterable[Disclosure]) -> list[Identifiers]:
    """Return a person's identifiers, such as email addresses, as they appeared in exported files.

    The identifiers are reconstructed from the contact's data and the column formats at the time each file
    was built. Duplicates are removed.

    The list is empty if the files contained no valid identifier, or if the contact's data has been erased.
    """
    rows_by_contract: dict[UUID, list[tuple[int, int]]] = defaultdict(list)
    for each in disclosures:
        rows_by_contract[each.contract.id] += [(contact_id, each.revision) for contact_id in each.contact_ids]
    found: list[Identifiers] = []
    for contract_id, rows in rows_by_contract.items():
        for identifiers in _read_identifiers(request, contract_id, rows):
            if identifiers not in found:
                found.append(identifiers)
    return found


def _read_identifiers(request: PrivacyRequest, contract_id: UUID, rows: list[tuple[int, int]]) -> Iterator[Identifiers]:
    """Yield the identifiers of the contacts in `rows`, formatted according to the given contract version.

    Each item in `rows` is a pair `(contact number, revision)`. The contact's values are read as they were at
    that revision.
    """
    contract = read_contract(contract_id)
    fields = get_fields(request.tenant_id)
    is_postal: dict[str, bool | None] = dict(
        execute("SELECT key, is_postal FROM exports_identifying_fields(%(id)s)", {"id": contract_id})
    )
    if contract is None or not is_postal:
        return
    keys = [key for key, postal in is_postal.items() if postal is not None]
    columns = [each for each in contract.columns if not set(each.field_keys).isdisjoint(keys)]
    query = _CELLS.format(
        cells=sql.SQL("ARRAY[{}], ARRAY[{}]").format(
            sql.SQL(", ").join(normalized_sql(fields[key]) for key in keys),
            sql.SQL(", ").join(compose_cell(each, fields, contract) for each in columns),
        ),
        contact_ids=[contact_id for contact_id, _ in rows],
        revisions=[revision for _, revision in rows],
    )
    hasher = get_hasher(request.tenant_id)
    for values, cells in execute(query.as_string(), prepare=False):
        personal = {
            key for key, value in zip(keys, values, strict=True) if _is_personal(fields[key], value, hasher, request)
        }
        direct = {key for key in personal if not is_postal[key]}
        names = {key for key in personal if fields[key].role in NAME_ROLES}
        roles = {fields[key].role for key in personal}
        # With less than a family name and a street, an address could be someone else's.
        if direct or (FieldRole.STREET in roles and roles & {FieldRole.FAMILY_NAME, FieldRole.FULL_NAME}):
            # The name keeps a partner from removing a relative who has the same phone number or email address.
            named = direct | names if direct else personal
            yield {
                column.title: cell
                for column, cell in zip(columns, cells, strict=True)
                if cell and named.intersection(column.field_keys)
            }


def _is_personal(field: ContactField, value: str | None, hasher: Hasher, request: PrivacyRequest) -> bool:
    """Return whether a normalized value identifies the person. An invalid or shared value could name strangers."""
    if value is None:
        return False
    hash_all = {FieldType.EMAIL: hasher.hash_emails, FieldType.PHONE: hasher.hash_phones}.get(FieldType(field.type))
    return hash_all is None or not find_shared(request, hash_all(value))
