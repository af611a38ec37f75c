"""An import skips unchanged rows, and keeps the keys of unchanged identifiers. Neither may affect what is stored."""

import csv
import io
import random
from collections import defaultdict
from collections.abc import Callable
from functools import partial
from typing import Any
from unittest.mock import patch

import pytest
from django.core.management import call_command

from exports.choices import FieldRole, FieldType
from exports.contacts.changes import Change
from exports.contacts.fields import get_fields
from exports.contacts.matching.identifiers import get_store
from exports.contacts.matching.reader import IdentifierReader
from exports.contacts.normalization import DEFAULT_OPTIONS
from exports.contacts.search import search_contacts
from exports.contacts.store import ContactWriter, changing_contacts, save_contacts
from exports.import_settings import AUTOMATIC, ImportSettings
from exports.imports.runner import import_file
from exports.imports.targets.field_changes import request_conversion, request_deletion, request_role
from exports.models import Contact, ContactField, ContactImport, ContactStore, ImportMode, ImportStatus, Tenant
from exports.sql import execute
from tests.support.contacts import delete, import_text, run_imports
from tests.support.factories import ContactFieldFactory, TenantFactory
from tests.support.roles import role
from tests.support.scale import SCALE, SEED

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

# Many of these cells are read differently under another option, country, role or type.
CELLS = {
    "email": ["ann@example.org", "Ann@Example.org", "ann@example.org ::: ann@work.example", "Bo <bo@example.org>"],
    "given_name": ["Ann", "ANN", "Bob", "Dr. Hans-Peter"],
    "family_name": ["Adler", "Müller", "van der Berg"],
    "phone": ["030 1234567", "030 1234567 ::: 0171 2345678", "030 1234567, 0171 7654321", "+1 202 555 0102"],
    "company": ["Nordwind GmbH", "France"],
    "country": ["DE", "Austria", "Atlantis"],
    "notes": ["Flat 4", "bo@work.example", "040 7654321", "Austria"],
    "street": ["Hauptstr. 12", "12 Mill Road", "Mill Road"],
    "postal_code": ["10115", "'02134"],
    "city": ["Berlin", "Wien"],
    "birthday": ["05/06/2007", "2007-06-05"],
    "score": ["1.000", "1,5", "7"],
    "tags": ["donor; volunteer", "donor, member", "[]"],
}
OPTIONS = {
    "date_order": ["dmy", "mdy"],
    "default_country": ["DE", "AT", ""],
    "decimal_separator": [".", ","],
    "tag_separator": [",", ";"],
    "null_marker": ["", "NULL"],
}
CONTACTS = 40

Step = Callable[[Tenant], object]


class History:
    """Makes up the steps of a CRM and its users. Each step changes little, so that most data can be reused."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)  # noqa: S311 - test data
        self.options = {name: choices[0] for name, choices in OPTIONS.items()}
        self.keys = list(CELLS)
        self.mode = ImportMode.FULL
        self.rows = {}
        for number in range(CONTACTS):
            self.rows[f"C-{number}"] = {key: self.make_cell(key) for key in CELLS}

    def make_cell(self, key: str) -> str:
        if self.random.random() < 0.2:
            return self.random.choice(["", "", "NULL", "#N/A"])
        return self.random.choice(CELLS[key])

    def make_round(self) -> list[Step]:
        """Return every kind of change once, in a random order, with an import after each."""
        kinds = [*OPTIONS, "columns", "mode", "role", "type", "field deletion", "edit", "deletion"]
        self.random.shuffle(kinds)
        steps = [self.make_import()]
        for kind in kinds:
            if kind in OPTIONS:
                self.options[kind] = self.random.choice(sorted(set(OPTIONS[kind]) - {self.options[kind]}))
            elif kind == "columns":
                self.keys = self.random.sample(list(CELLS), self.random.randint(6, len(CELLS)))
            elif kind == "mode":
                self.mode = ImportMode.MERGE if self.mode == ImportMode.FULL else ImportMode.FULL
            else:
                steps.append(self.make_user_step(kind))
            steps.append(self.make_import())
        return steps

    def make_user_step(self, kind: str) -> Step:
        key = self.random.choice(list(CELLS))
        external_ids = self.random.sample(list(self.rows), 5)
        match kind:
            case "role":
                request = partial(request_role, role=self.random.choice([None, *FieldRole]))
                return partial(change_field, self.random.choice(["notes", "company", "street"]), request)
            case "type":
                field_type = self.random.choice(list(FieldType))
                return partial(
                    change_field, key, partial(request_conversion, field_type=field_type, settings=AUTOMATIC)
                )
            case "field deletion":
                return partial(recreate_field, key)
            case "edit":
                edits = {external_id: {key: self.make_cell(key)} for external_id in external_ids}
                return lambda tenant: save_contacts(tenant.id, edits)
        return lambda tenant: delete(tenant, *external_ids)

    def make_import(self) -> Step:
        for row in self.random.sample(list(self.rows.values()), CONTACTS // 2):
            key = self.random.choice(self.keys)
            row[key] = self.make_cell(key)
        file = io.StringIO()
        writer = csv.DictWriter(file, ["id", *CELLS])
        writer.writeheader()
        for external_id in self.random.sample(list(self.rows), CONTACTS - 1):
            writer.writerow({"id": external_id, **self.rows[external_id]})
        columns = dict.fromkeys(CELLS, "") | {key: key for key in self.keys}
        settings = ImportSettings(id_column="id", columns=columns).replace(**self.options)
        return partial(run_import, file.getvalue(), self.mode, settings)


def run_import(content: str, mode: ImportMode, settings: ImportSettings, tenant: Tenant) -> None:
    file = io.BytesIO(content.encode())
    record = import_file(tenant.id, file, created_by="user:ann", mode=mode, settings=settings, is_confirmed=True)
    assert record.status == ImportStatus.COMPLETED, record.detail


def change_field(key: str, request: Callable[..., ContactImport], tenant: Tenant) -> None:
    record = request(get_fields(tenant.id)[key], created_by="user:ann")
    ContactImport.objects.filter(id=record.id).update(confirmed_by="user:ann")
    run_imports()
    record.refresh_from_db()
    assert record.status == ImportStatus.COMPLETED, record.detail


def recreate_field(key: str, tenant: Tenant) -> None:
    field_type = ContactField.objects.get(tenant=tenant, key=key).type
    change_field(key, request_deletion, tenant)
    ContactFieldFactory.create(tenant=tenant, key=key, type=field_type)


def read_contacts(tenant: Tenant) -> dict[str, dict[str, Any]]:
    """Return the values and keys of live contacts, by ID."""
    hash_columns = [field.name for field in Contact._meta.fields if "_hash" in field.name and field.name != "row_hash"]
    fields = get_fields(tenant.id)
    contacts = {}
    for contact in Contact.objects.filter(tenant=tenant).select_related("lookup"):
        state = {name: getattr(contact, name) for name in [*hash_columns, "has_invalid"]}
        state["lookup"] = (contact.lookup.hashes, contact.lookup.search_terms)
        for key, field in fields.items():
            state[key] = (contact.get_original(field), contact.get_normalized(field))
        contacts[str(contact)] = state
    return contacts


def read_lookup_versions() -> dict[str, str]:
    """Return the transaction that last wrote each live contact's lookup, by ID."""
    query = "SELECT external_id, l.xmin::text FROM contacts JOIN contact_lookups l ON contact_id = id"
    return dict(execute(query, prepare=False))


def assert_index_agrees_with_contacts() -> None:
    expected = defaultdict(set)
    for contact in Contact.all_objects.all():
        hashes = contact.email_hashes + contact.former_email_hashes + contact.phone_hashes + contact.near_hashes
        hashes += contact.former_phone_hashes + contact.former_postal_hashes
        if contact.full_name_hash and contact.address_hash:
            hashes.append(contact.full_name_hash ^ contact.address_hash)
        for value in hashes:
            expected[value].add(contact.id)
    query = "SELECT hash, numbers FROM exports_find_holders(%(hashes)s, %(entered)s, 10)"
    found = execute(query, {"hashes": list(expected), "entered": [True] * len(expected)}, prepare=False)
    assert {value: set(numbers) for value, numbers in found} == expected


FURTHER_HISTORIES = [pytest.param(SEED + number, 3, marks=pytest.mark.soak) for number in range(1, 1 + 4 * SCALE)]


@pytest.mark.parametrize(("seed", "rounds"), [(SEED, 1), *FURTHER_HISTORIES])
def test_any_history_stores_the_same_as_parsing_every_cell_again(tenant: Tenant, seed: int, rounds: int) -> None:
    # The twin has the same hashing key, and forgets before each step what it could reuse.
    twin = TenantFactory.create()
    get_store(twin.id)
    ContactStore.objects.filter(tenant=twin).update(ciphertext=get_store(tenant.id).ciphertext)
    for owner in (tenant, twin):
        ContactFieldFactory.create(tenant=owner, key="score", type=FieldType.NUMBER)
        ContactFieldFactory.create(tenant=owner, key="tags", type=FieldType.TAGS)
    history = History(seed)

    for _ in range(rounds):
        for step in history.make_round():
            Contact.all_objects.filter(tenant=twin).update(row_hash=None, keys_digest=None)
            with role("api"):
                step(tenant)
                step(twin)
            assert read_contacts(tenant) == read_contacts(twin), step
        assert_index_agrees_with_contacts()

    call_command("audit_exports", stdout=io.StringIO())


def test_new_score_and_new_column_neither_compute_nor_index_keys(tenant: Tenant) -> None:
    ContactFieldFactory.create(tenant=tenant, key="score", type=FieldType.NUMBER)
    import_text(tenant, "id,family_name,score\n1,Adler,5\n2,Berg,5\n", "--full")
    ContactFieldFactory.create(tenant=tenant, key="owner")
    before = read_lookup_versions()

    with patch.object(IdentifierReader, "read", autospec=True, side_effect=IdentifierReader.read) as read:
        assert "2 changed" in import_text(
            tenant, "id,family_name,score,owner\n1,Adler,6,Kim\n2,Conti,6,Kim\n", "--full"
        )

    assert [call.args[1] for call in read.call_args_list] == ["2"]
    assert read_lookup_versions()["1"] == before["1"]
    for name, external_ids in {"Adler": ["1"], "Berg": [], "Conti": ["2"]}.items():
        assert [str(contact) for contact in search_contacts(tenant.id, name, 10)] == external_ids


def test_new_parser_version_computes_keys_but_does_not_index_equal_ones(tenant: Tenant) -> None:
    import_text(tenant, "id,family_name\n1,Adler\n")
    expected, versions = read_contacts(tenant), read_lookup_versions()
    Contact.objects.update(family_name_hash=1)

    with patch("exports.contacts.changes.PARSER_VERSION", "next"):
        import_text(tenant, "id,family_name\n1,Adler\n")

    assert read_contacts(tenant) == expected
    assert read_lookup_versions() == versions


def test_new_role_changes_the_keys_of_the_same_values(tenant: Tenant) -> None:
    save_contacts(tenant.id, {"1": {"company": "Ann Adler"}, "2": {"given_name": "Ann", "family_name": "Adler"}})

    change_field("company", partial(request_role, role=FieldRole.FULL_NAME), tenant)

    contacts = read_contacts(tenant)
    assert contacts["1"]["full_name_hash"] == contacts["2"]["full_name_hash"]


def test_new_default_country_gives_keys_to_the_numbers_of_an_invalid_cell(tenant: Tenant) -> None:
    content = "id,phone\n1,030 1234567; 0171 7654321\n"
    import_text(tenant, content, "--default-country=AT")

    import_text(tenant, f"{content}2,+49 30 1234567; +49 171 7654321\n", "--default-country=DE")

    contacts = read_contacts(tenant)
    assert len(contacts["2"]["phone_hashes"]) == 2
    assert set(contacts["1"]["phone_hashes"]) >= set(contacts["2"]["phone_hashes"])


def test_text_field_with_words_can_become_a_phone_field(tenant: Tenant) -> None:
    import_text(tenant, "id,phone,company\n1,+44 20 7946 0958,ask her\n2,,+44 20 7946 0958\n")

    change_field("company", partial(request_conversion, field_type=FieldType.PHONE, settings=AUTOMATIC), tenant)

    contacts = read_contacts(tenant)
    assert contacts["1"]["company"] == ("ask her", None)
    assert contacts["1"]["phone_hashes"] == contacts["2"]["phone_hashes"]


def test_conversion_drops_the_fields_own_number_but_no_second_one_of_another_field(tenant: Tenant) -> None:
    ContactFieldFactory.create(tenant=tenant, key="office", type=FieldType.PHONE)
    phones = "+442079460958 ::: +442079460959"
    import_text(tenant, f"id,phone,office\n1,{phones},+442079460000\n2,{phones},\n")

    change_field("office", partial(request_conversion, field_type=FieldType.TEXT, settings=AUTOMATIC), tenant)

    contacts = read_contacts(tenant)
    assert contacts["1"]["phone_hashes"] == contacts["2"]["phone_hashes"]


def test_full_import_drops_a_second_address_that_a_merge_of_the_same_row_has_kept(tenant: Tenant) -> None:
    import_text(tenant, "id,email\n1,ann@example.org ::: ann@work.example\n")
    import_text(tenant, "id,email\n1,ann@example.org\n")
    assert len(Contact.objects.get().email_hashes) == 2

    import_text(tenant, "id,email\n1,ann@example.org\n", "--full")

    assert len(Contact.objects.get().email_hashes) == 1


def test_deleting_a_country_field_updates_the_keys_of_contacts_that_use_the_next_one(tenant: Tenant) -> None:
    ContactFieldFactory.create(tenant=tenant, key="land", type=FieldType.COUNTRY)
    save_contacts(tenant.id, {"1": {"street": "Hauptstr. 12", "postal_code": "1010", "land": "AT"}})

    change_field("country", request_deletion, tenant)

    stored = read_contacts(tenant)
    with changing_contacts(tenant.id) as linker:
        ContactWriter(tenant.id, DEFAULT_OPTIONS, linker).save([Change("1", {})])
    assert stored == read_contacts(tenant)


def test_deleted_contact_keeps_no_search_terms_but_is_found_by_its_address(tenant: Tenant) -> None:
    import_text(tenant, "id,family_name,email\n1,Adler,ann@example.org\n")

    with role("api"):
        delete(tenant)

    (tombstone,) = search_contacts(tenant.id, "ann@example.org", 10)
    assert tombstone.lookup.search_terms is None
    assert tombstone.keys_digest is None
