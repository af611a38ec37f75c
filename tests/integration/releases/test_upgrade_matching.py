"""Lists, tombstones and requests keep the hashes of the release that wrote them. They must go on matching."""

import json
from dataclasses import replace
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import psycopg
import pytest
from django.db import connection
from psycopg import sql

from config.dev.stack import Stack
from exports.contacts.changes import Outcome
from exports.contacts.matching.identifiers import Details, Hasher
from exports.contacts.store import save_contacts
from exports.database.schema import find_mismatch
from exports.files.source import ContactQuery
from exports.models import Contact, IdentifierList, PrivacyRequest, Tenant
from exports.privacy.requests import record_request
from exports.privacy.subjects import Subject, search_person
from exports.support.credentials import decrypt
from tests.support.audit import find_violations
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.contracts import make_contract
from tests.support.database.scratch import manage
from tests.support.lists import not_on
from tests.support.releases import dumps

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

KEYS = ("given_name", "family_name", "street", "postal_code")


class OldInstallation:
    """Adds rows to the restored dump of release 1.0.0, as that release wrote them."""

    def __init__(self) -> None:
        ((self.tenant_id, ciphertext),) = self.run("SELECT tenant_id, ciphertext FROM contact_stores")
        key = bytes.fromhex(decrypt(bytes(ciphertext), (dumps.CREDENTIAL_KEY,)).password)
        self.hasher = Hasher(key, has_legacy_hashes=True)

    def run(self, statement: str, *values: Any) -> list[Any]:
        with connection.cursor() as cursor:
            cursor.execute(statement, values)
            return cursor.fetchall() if cursor.description else []

    def hash(self, person: str) -> tuple[int, int]:
        given, family, street, postal_code = person.split(",")
        hashes = self.hasher.identify(Details("", given, family, street, postal_code=postal_code))
        return hashes.name_hash or 0, hashes.postal_hash or 0

    def add_contact(self, external_id: str, person: str, *, house_number: str = "", is_deleted: bool = False) -> int:
        given, family, street, postal_code = person.split(",")
        values = [None, given, family, *[None] * 4, street, postal_code, None, None, None, house_number or None]
        kept = (None, [], []) if is_deleted else (external_id, values, values)
        statement = """
            INSERT INTO contacts (tenant_id, id_hash, name_hash, postal_hash, external_id, originals, normalized)
            VALUES (%s, %s, %s, %s, %s, %s::text[], %s::text[]) RETURNING id"""
        return int(
            self.run(statement, self.tenant_id, self.hasher.hash_id(external_id), *self.hash(person), *kept)[0][0]
        )

    def add_request(self, kind: str, person: str, external_id: str = "", number: int = 0) -> None:
        """Add a request that was made by letter, or that has learned everything from the confirmed contact."""
        request_id, source = uuid4(), self.hasher.hash_id(external_id) if number else 0
        self.run(
            """INSERT INTO privacy_requests (id, tenant_id, kind, reference, created_by, mentioned_in,
                                             dismissed_removals, lifted_by, lifted_reason, created_at)
               VALUES (%s, %s, %s, '', 'user:olga', '{}', '{}', '', '', '2026-01-01')""",
            *(request_id, self.tenant_id, kind),
        )
        for identifier, value in zip(
            ("name", "postal", "id"), filter(None, (*self.hash(person), source)), strict=False
        ):
            statement = "INSERT INTO privacy_identifiers (request_id, source, kind, hash) VALUES (%s, %s, %s, %s)"
            self.run(statement, request_id, source, identifier, value)
        if number:
            statement = """
                INSERT INTO privacy_links (request_id, contact_id, state, first_revision, excluded_at, confirmed_at)
                VALUES (%s, %s, 'Confirmed', 0, '2026-01-01', '2026-01-01')"""
            self.run(statement, request_id, number)

    def add_list(self, person: str) -> None:
        list_id, (name, postal) = uuid4(), self.hash(person)
        statement = "INSERT INTO lists (id, tenant_id, name, kind, version, size) VALUES (%s, %s, %s, %s, 1, 1)"
        self.run(statement, list_id, self.tenant_id, "Old", "name_postal")
        self.run("INSERT INTO list_entries (list_id, hash) VALUES (%s, %s)", list_id, name ^ postal)


def select(tenant_id: UUID, **list_kinds: str) -> set[str]:
    filters = [not_on(name, kind) for name, kind in list_kinds.items()]
    query = ContactQuery.load(tenant_id, make_contract(filters=filters))
    with connection.cursor() as cursor:
        cursor.execute(query.select(sql.SQL("contact.external_id")).as_string())
        return {external_id for (external_id,) in cursor.fetchall()} - {"ann", "bob", "cy", "dee"}


def test_nobody_who_was_left_out_is_selected_after_the_upgrade(stack: Stack, admin_url: str, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(dumps.CREDENTIAL_KEY,))
    objector, erased = "Mrs Ola,Öst,12 Mill Road,06457-7792", "Eli,Eck,Hauptstraße 5,10115"
    absent, listed, deleted = "राम,शर्मा,4 Park Road,110001", "Lia,Lang,3 Oak Avenue,02134", "Dan,Day,8 Bay Lane,30301"
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / "1.0.0.sql") as database:
        old = OldInstallation()
        old.run(
            "INSERT INTO contact_fields (tenant_id, key, label, type, role, position)"
            " VALUES (%s, 'hausnr', 'Hausnr.', 'number', '', 13)",
            old.tenant_id,
        )
        old.add_request("Objection", objector, "objector", old.add_contact("objector", objector))
        old.add_contact("duplicate", "Ola,Oest,Mill Rd,06457", house_number="12")
        old.add_request("Erasure", erased, "erased", old.add_contact("erased", erased, is_deleted=True))
        old.add_request("Objection", absent)
        old.add_contact("listed", listed)
        tombstone = old.add_contact("deleted", deleted, is_deleted=True)
        old.add_contact("stranger", "Sam,Roe,1 High St,12345")

        manage(database, "migrate")
        old.add_list(listed)  # Its processes may still be running.
        with psycopg.connect(database.environment["MIGRATION_DATABASE_URL"], autocommit=True) as session:
            assert "Run `manage.py setup`" in find_mismatch(session)
            assert "Hausnr. now has the role House number" in manage(
                database, "setup", "--verbosity=0", **dumps.SETTINGS
            )
            assert find_mismatch(session) == ""
            with pytest.raises(psycopg.errors.CheckViolation):  # what a process of release 1.0 does after an import
                session.execute("UPDATE contact_stores SET revision = revision + 1")

        assert IdentifierList.objects.get(name="Old").has_unstandardized_entries
        assert select(old.tenant_id, Old="name_postal") == {"stranger"}
        people = {"objector": objector, "new-1": erased, "erased": erased, "new-2": absent, "new-3": listed}
        saved = save_contacts(
            old.tenant_id, {key: dict(zip(KEYS, each.split(","), strict=True)) for key, each in people.items()}
        )
        assert [each.outcome for each in saved[1:3]] == [Outcome.ERASED, Outcome.ERASED]
        assert select(old.tenant_id, Old="name_postal") == {"stranger"}
        matches, _ = search_person(old.tenant_id, Subject(name="Dan Day", street="8 Bay Lane", postal_code="30301"))
        assert [(each.contact.id, each.state) for each in matches] == [(tombstone, "Linked")]

        again = "name,street,postal_code\nL Lang,3 Oak Ave,2134\n"
        import_text(Tenant.objects.get(), again, "--list", "Old", "--replace", command="import_list")
        assert select(old.tenant_id, Old="name_postal") == {"stranger"}
        assert Contact.objects.filter(full_name_hash=None, name_hash__isnull=False).count() == 0
        assert find_violations() == []


def add_matches_of_1_1_0() -> None:
    """Add the rows that release 1.1.0 wrote on top of its dump, when it left out every contact in the file.

    The list Deaths has the names and addresses of `dead`, `deceased` and `cottager`. Returns has the buildings of
    `moved` and `porter`. The requests were letters from `objector`, "I Ito", Paul A. Webb and Abe Abel.
    """
    tables = json.loads(Path(__file__).with_name("matches_of_1_1_0.json").read_text(encoding="utf-8"))
    with connection.cursor() as cursor:
        for table, rows in tables.items():
            insert = sql.SQL("INSERT INTO {0} SELECT * FROM json_populate_recordset(NULL::{0}, %s)")
            cursor.execute(insert.format(sql.Identifier(table)).as_string(), [json.dumps(rows)])
        cursor.execute("SELECT setval(pg_get_serial_sequence('contacts', 'id'), max(id)) FROM contacts")


def test_upgrade_from_1_1_releases_only_whom_the_changelog_names(stack: Stack, admin_url: str, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(dumps.CREDENTIAL_KEY,))
    lists = {"Deaths": "name_postal", "Returns": "postal"}
    released = {"neighbour", *(f"tower-{flat}" for flat in range(1, 7))}
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / "1.1.0.sql") as database:
        add_matches_of_1_1_0()

        manage(database, "setup", **dumps.SETTINGS)

        tenant = Tenant.objects.get()
        assert select(tenant.id, **lists) == released
        assert not IdentifierList.objects.filter(has_unstandardized_entries=True).exists()
        assert find_violations() == []

        objection = PrivacyRequest.objects.get(reference="objector")
        assert objection.contact_ids == [Contact.objects.get(external_id="objector").id]
        assert not record_request(objection, Subject(name="Ola Öst", street="12 Mill Rd", postal_code="10001"))

        returning = "new-1,Paul A.,Webb,5 Bay Lane,10003\nnew-2,Abe,Abel,9 Pine Dr #2,10008\n"
        import_text(tenant, f"id,{','.join(KEYS)}\n{returning}", "--confirm")
        assert [str(contact) for contact in Contact.objects.filter(external_id__startswith="new")] == ["new-2"]
        assert select(tenant.id, **lists) == released

        deaths = "John Smith,1 High St,10004\nRita Rowe,Rose Cottage,AB1 2CD\nLan Thi Nguyen,80 Canal St #4B,10005\n"
        import_text(tenant, f"name,street,zip\n{deaths}", "--list", "Deaths", "--replace", command="import_list")
        assert select(tenant.id, **lists) == released | {"widow"}
        assert IdentifierList.objects.get(has_broad_entries=True).name == "Returns"
        assert find_violations() == []
