"""Stored requests and entries that have no loose keys, or only the keys of garbled text."""

from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import patch

import pytest

from exports.choices import IdentifierKind
from exports.contacts.matching.details import Details
from exports.contacts.matching.identifiers import get_hasher
from exports.imports.applying.rehashing import rehash_contacts
from exports.models import ClientScope, Contact, ContactStore, Tenant
from exports.sql import execute
from tests.support.constants import ALIASES
from tests.support.database.scratch import manage
from tests.support.factories import ApiTestClientFactory, ListFactory
from tests.support.letter_shop import LetterShop
from tests.support.lists import not_on
from tests.support.people import BO, POSTAL, receive, record_over_rest, upload
from tests.support.releases import dumps

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ADD_REQUEST = """
WITH request AS (
    INSERT INTO privacy_requests (id, tenant_id, kind, reference, import_id, created_by, process_at, mentioned_in,
                                  dismissed_removals, lifted_by, lifted_reason)
    SELECT gen_random_uuid(), id, 'Objection', 'Stored', CASE WHEN %(is_from_file)s THEN gen_random_uuid() END,
           'user:pia', NULL, '{}', '{}', '', ''
    FROM tenants RETURNING id),
entered AS (
    INSERT INTO privacy_identifiers (request_id, source, kind, hash) SELECT id, 0, %(kind)s, %(hash)s FROM request)
INSERT INTO privacy_links (request_id, contact_id, state, first_revision)
SELECT request.id, contacts.id, %(state)s, 0 FROM request, contacts WHERE external_id = %(listed)s
"""
CHANGE_CONTACTS = """
UPDATE contacts SET originals[2:3] = '{Ann,Adler}', normalized[2:3] = '{ann,adler}', full_name_hash = %(name)s
WHERE external_id = 'ann'
"""
ADD_MENTIONS = """
UPDATE contacts SET originals[7] = external_id || '@work.example', normalized[7] = external_id || '@work.example'
WHERE external_id IN ('bob', 'cy')
"""
ADD_ASSISTANTS = """
WITH field AS (UPDATE contact_fields SET type = 'email' WHERE key = 'notes')
UPDATE contacts SET originals[7] = %(stored)s, normalized[7] = %(stored)s,
                    email_hashes = email_hashes || %(hashes)s::bigint[]
WHERE external_id = 'ann'
"""
ADD_HISTORIES = """
WITH contact AS (
    INSERT INTO contacts (id, tenant_id, id_hash, external_id, first_revision, former_email_hashes)
    SELECT number, tenant_id, number, external_id, first_revision, former::bigint[] FROM contact_stores,
    (VALUES (1001, 'passed on', 1, '{}'), (1002, 'other address', 0, '{7}'), (1003, 'changed', 0, '{}'),
            (1004, NULL, 0, '{}'), (1005, 'unchanged', 0, '{}'), (1006, NULL, 0, '{7}'), (1007, 'renamed', 0, '{}'))
        given (number, external_id, first_revision, former)
    RETURNING id, tenant_id)
INSERT INTO former_identifiers (contact_id, last_revision, tenant_id, originals, normalized)
SELECT id, 1, tenant_id, '{}', '{}' FROM contact WHERE id IN (1003, 1004)
"""
LEARN_NAME = """
INSERT INTO privacy_identifiers (request_id, source, kind, hash) SELECT id, 1007, 'name', 7 FROM privacy_requests
"""
DELETE_MEMBER = """
WITH field AS (UPDATE contact_fields SET type = 'phone', label = 'Spouse phone' WHERE key = 'notes'),
contact AS (
    INSERT INTO contacts (id, tenant_id, id_hash, phone_hashes, deleted_at)
    SELECT 1001, tenant_id, 1001, %(hashes)s::bigint[], now() FROM contact_stores RETURNING id, phone_hashes)
INSERT INTO contact_lookups (contact_id, hashes) SELECT * FROM contact
"""
LEFT_OUT = """
SELECT external_id
FROM privacy_links l JOIN contacts c ON c.id = contact_id JOIN privacy_requests r ON r.id = request_id
WHERE reference = 'Stored' AND excluded_at IS NOT NULL
"""


@pytest.mark.soak_except("True-*")
@pytest.mark.parametrize(("is_from_file", "left_out"), [(False, {"ann", "bob", "cy"}), (True, set())])
def test_single_requests_leave_out_their_doubts_and_registers_nobody_new(
    stack, admin_url, settings, is_from_file, left_out
):
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(dumps.CREDENTIAL_KEY,))
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / "2.6.0.sql") as database:
        hasher = get_hasher(ContactStore.objects.get().tenant_id)
        name = hasher.identify(Details("Ann Adler")).full_name_hash
        execute(CHANGE_CONTACTS, {"name": name})
        execute(ADD_MENTIONS)
        for kind, value, listed, state in (
            ("name", name, "ann", "Namesake"),
            ("email", hasher.hash(IdentifierKind.EMAIL, "bob@example.org"), "bob", "Former"),
            ("email", hasher.hash(IdentifierKind.EMAIL, "cy@work.example"), "nobody", ""),
        ):
            request = {"kind": kind, "hash": value, "listed": listed, "state": state, "is_from_file": is_from_file}
            execute(ADD_REQUEST, request)

        manage(database, "setup", **dumps.SETTINGS)

        assert {external_id for (external_id,) in execute(LEFT_OUT)} == left_out
        manage(database, "audit_exports", **dumps.SETTINGS)


@pytest.mark.soak_except("None")
@pytest.mark.parametrize("stored", ["first@work.example", None])
def test_unstored_address_from_a_further_field_erases_nobody_unasked(stack, admin_url, settings, stored):
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(dumps.CREDENTIAL_KEY,))
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / "2.6.0.sql") as database:
        tenant_id = ContactStore.objects.get().tenant_id
        hashes = get_hasher(tenant_id).hash_emails("first@work.example second@work.example")
        execute(ADD_ASSISTANTS, {"hashes": hashes, "stored": stored})

        manage(database, "setup", **dumps.SETTINGS)

        client = ApiTestClientFactory.create(tenants=Tenant.objects.all(), scopes=ClientScope.values)
        shop = SimpleNamespace(crm=client)
        ann = Contact.objects.filter(external_id="ann")
        assert record_over_rest(shop, "Erasure", email="second@work.example").links.get().excluded_at
        assert ann.exists()
        record_over_rest(shop, "Erasure", email="ann@example.org")
        assert not ann.exists()


def test_contacts_with_a_trace_of_other_identifiers_are_flagged(stack, admin_url, settings):
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(dumps.CREDENTIAL_KEY,))
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / "3.0.0.sql") as database:
        execute(ADD_HISTORIES)
        execute(LEARN_NAME)

        manage(database, "migrate")

        flagged = Contact.all_objects.filter(id__gt=1000, may_be_reused=True).values_list("id", flat=True)
        assert set(flagged) == {1001, 1002, 1003, 1006, 1007}


def test_number_that_may_be_a_spouses_confirms_no_contact_that_was_deleted_earlier(stack, admin_url, settings):
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(dumps.CREDENTIAL_KEY,))
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / "3.0.0.sql") as database:
        hasher = get_hasher(ContactStore.objects.get().tenant_id)
        execute(DELETE_MEMBER, {"hashes": hasher.hash_phones("+44 7400 123456")})

        manage(database, "setup", **dumps.SETTINGS)

        client = ApiTestClientFactory.create(tenants=Tenant.objects.all(), scopes=ClientScope.values)
        link = record_over_rest(SimpleNamespace(crm=client), phone="+44 7400 123456").links.get()
        assert (link.contact_id, link.confirmed_at) == (1001, None)
        manage(database, "audit_exports", **dumps.SETTINGS)


@pytest.mark.soak_except("postal")
@pytest.mark.parametrize("kind", ["postal", "name_postal", "request"])
def test_keys_of_garbled_text_still_find_their_contact(partner, local_worker, kind):
    shop = LetterShop(partner, local_worker, {}, columns=["external_id"])
    letter = {"name": "Ãœmit Ã‡elik", "street": "Ãœlweg 5", "postal_code": "10115"}
    with patch("exports.contacts.matching.identifiers.repair", lambda details: details):
        upload(shop, POSTAL, "umit,Ãœmit,Ã‡elik,Ãœlweg 5,10115", BO)
        if kind == "request":
            record_over_rest(shop, **letter)
        else:
            content = f"{','.join(letter)}\n{','.join(letter.values())}\n"
            ListFactory.create(tenant=shop.tenant, name="Register", kind=kind, content=content)
    ContactStore.objects.update(hashed_revision=None)

    rehash_contacts(report=lambda _: None)

    assert receive(shop, *[not_on("Register", kind)] * (kind != "request")) == {"bo"}
