"""Tests that matching a list stays linear while the table's statistics know only other lists."""

import pytest
from django.db import transaction

from exports.contacts.list_matches import match_contacts, select_candidates
from exports.contacts.matching.identifiers import Identifiers
from exports.models import ListMatch
from exports.sql import execute
from tests.support.contacts import import_text
from tests.support.factories import ListFactory, TenantFactory

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

ENTRIES = 2_000
CONTACTS = 4
"""So few that no plan gains by reading the whole table once."""
ENTRIES_READ = """
SELECT sum(pg_stat_get_xact_tuples_returned(indexrelid)) + pg_stat_get_xact_tuples_returned(indrelid)
FROM pg_index WHERE indrelid = 'list_entries'::regclass GROUP BY indrelid
"""


def count_entries_read():
    ((count,),) = execute(ENTRIES_READ, prepare=False)
    return count


def write_phones(count):
    return "phone\n" + "".join(f"+44161496{n:04}\n" for n in range(count))


def write_addresses(count):
    return "name,street,postal_code\n" + "".join(f"Ann Lee,{n + 1} Mill Road,LS1 4AP\n" for n in range(count))


@pytest.mark.soak_except("phone-write_phones")
@pytest.mark.parametrize(("kind", "write"), [("phone", write_phones), ("name_postal", write_addresses)])
def test_new_list_is_not_read_once_for_each_contact(kind, write):
    tenant = TenantFactory.create()
    keys = [2 * n * ENTRIES // CONTACTS for n in range(CONTACTS)]
    rows = "".join(f"{n},+44113496{n:04},0161 496 {n:04},Ann,Lee,{n + 1} Mill Road,LS1 4AP\n" for n in keys)
    import_text(tenant, f"id,phone,notes,given_name,family_name,street,postal_code\n{rows}")
    ListFactory.create(tenant=tenant, name="Known", kind=kind, content=write(ENTRIES))
    execute("ANALYZE list_entries", prepare=False)
    register = ListFactory.create(tenant=tenant, kind=kind, content=write(ENTRIES))
    contacts = tenant.contacts.values_list("id", *Identifiers._fields)
    added = {number: Identifiers(*hashes) for number, *hashes in contacts}

    with transaction.atomic():
        before = count_entries_read()
        match_contacts(register, select_candidates(register, added))
        read = count_entries_read() - before

    assert ListMatch.objects.filter(list=register).count() == CONTACTS / 2
    assert read < ENTRIES
