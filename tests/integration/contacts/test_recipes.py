"""Runs the queries and scripts of the guides for integrators, and reads the files that a partner then receives."""

import csv
import os
import subprocess
import time
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.models import ClientScope, ContactImport, Hold, Sync, Tenant
from exports.support.network import LOOPBACK_NETWORKS
from tests.support.console.pages import sign_in_as, submit_form
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, preview_and_confirm, read_values, run_imports, upload_text
from tests.support.dependencies import require_program
from tests.support.docs.pages import get_example
from tests.support.factories import ApiTestClientFactory, ContractFactory, DestinationFactory, ExportFactory
from tests.support.lists import not_on
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.servers.crm_databases import CrmDatabase, run_mariadb, run_postgresql
from tests.support.servers.postgres import find_postgres_programs
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

GUIDE = "guides/connect-your-crm.md"
NAMES = ["Adler", "Berg", "Conrad", "Dietz", "Engel", "Fuchs", "Graf", "Huber"]
"""Enough people that one deletion or opt-out needs no confirmation."""


class Organization:
    def __init__(self, tenant: Tenant, manager: RoleClient, account: PartnerAccount, worker: LocalWorker) -> None:
        self.tenant, self.manager, self.account, self.worker = tenant, manager, account, worker
        self.api_client = ApiTestClientFactory.create(tenants=[tenant], scopes=ClientScope.values)

    def connect(self, crm: CrmDatabase, query: str) -> None:
        """Set up a sync, and accept the suggested mapping."""
        server = {"engine": crm.engine, "host": "127.0.0.1", "port": crm.port, "ca_certificate": crm.certificate}
        account = {"database": "crm", "username": "crm", "password": crm.password}
        response = submit_form(self.manager, "/admin/imports/syncs/new/", name="CRM", query=query, **server, **account)
        run_imports()
        preview_and_confirm(self.manager, response.url)
        assert ContactImport.objects.get().status == "Completed"

    def sync(self) -> str:
        """Run the sync as its schedule does, and return the status of the import."""
        Sync.objects.update(cron_line="0 5 1 1 *", next_run_at=timezone.now())
        run_imports()
        return ContactImport.objects.latest("created_at").status

    def post(self, path: str, **body: str) -> None:
        response = RoleClient().post(
            f"/api/v1/{path}", body, content_type="application/json", headers=self.api_client.headers
        )
        assert response.status_code == 201, response.content

    def receive(self, columns: str, *conditions: dict[str, Any]) -> list[str] | None:
        """Export to a new partner, and return the sorted rows of its file, or None if the export is held."""
        destination = DestinationFactory.create(tenant=self.tenant)
        terms = {"columns": columns.split(), "filters": conditions}
        ContractFactory.create(destination=destination, account=self.account, active=True, terms=terms)
        job = ExportFactory.create(destination=destination)
        self.worker.run(job)
        if Hold.objects.filter(job_id=job.id, ended_at=None).exists():
            return None
        text = (self.account.directory / str(reload(job).expected_file_name)).read_text(encoding="utf-8-sig")
        return sorted(" ".join(row) for row in list(csv.reader(text.splitlines()))[1:])


@pytest.fixture
def acme(
    tenant: Tenant, manager: RoleClient, partner: PartnerAccount, local_worker: LocalWorker, settings: Any
) -> Organization:
    settings.EXPORTS = replace(settings.EXPORTS, sync_allowed_networks=LOOPBACK_NETWORKS)
    return Organization(tenant, manager, partner, local_worker)


@pytest.fixture(scope="module")
def server() -> Iterator[CrmDatabase]:
    with run_postgresql() as running:
        yield running


@pytest.fixture
def crm(server: CrmDatabase) -> CrmDatabase:
    server.execute("""
        DROP TABLE IF EXISTS customers;
        CREATE TABLE customers (
            id serial, first_name text DEFAULT 'Ann', last_name text, email text, phone text, street text,
            postal_code text DEFAULT '01067', city text, country text DEFAULT 'DE', do_not_mail boolean, deleted_at date
        )""")
    for name in NAMES:
        server.execute(f"INSERT INTO customers (last_name, email) VALUES ('{name}', '{name}@example.org')")
    return server


def is_no(field: str) -> dict[str, Any]:
    return {"field": field, "operator": "is", "values": ["no"]}


def run_script(script: str, directory: Path, **variables: str) -> int:
    path = os.pathsep.join(map(str, (directory, find_postgres_programs(), os.defpath)))
    environment = {"PATH": path, "no_proxy": "*", **variables}
    return subprocess.call(["/bin/sh", "-c", script], cwd=directory, env=environment, timeout=60)


def test_own_table_recipe_follows_deletions_and_opt_outs(acme: Organization, crm: CrmDatabase) -> None:
    crm.execute("UPDATE customers SET deleted_at = '2026-01-01' WHERE last_name = 'Adler'")
    acme.connect(crm, get_example(GUIDE, "FROM customers", "sql"))
    assert acme.receive("family_name", is_no("do_not_mail")) == NAMES[1:]

    crm.execute("DELETE FROM customers WHERE last_name = 'Berg'")
    crm.execute("UPDATE customers SET do_not_mail = true WHERE last_name = 'Conrad'")
    assert acme.sync() == "Completed"
    assert acme.receive("family_name", is_no("do_not_mail")) == NAMES[3:]


def test_civicrm_recipe_leaves_out_the_trash_and_follows_a_merged_objector(acme: Organization) -> None:
    flags = ["do_not_mail", "do_not_phone", "do_not_email", "do_not_trade", "is_opt_out", "is_deceased", "is_deleted"]
    detail = "id int unsigned AUTO_INCREMENT PRIMARY KEY, contact_id int unsigned, is_primary tinyint DEFAULT 1"
    statements = f"""
        CREATE TABLE civicrm_contact (
            id int unsigned, contact_type varchar(64) DEFAULT 'Individual', first_name varchar(64) DEFAULT 'Ann',
            last_name varchar(64), {", ".join(f"{flag} tinyint DEFAULT 0" for flag in flags)});
        CREATE TABLE civicrm_address (
            {detail}, street_address varchar(96), supplemental_address_1 varchar(96), city varchar(64),
            postal_code varchar(64) DEFAULT '01067', country_id int unsigned DEFAULT 1082);
        CREATE TABLE civicrm_email ({detail}, email varchar(254), on_hold int unsigned DEFAULT 0);
        CREATE TABLE civicrm_phone ({detail}, phone varchar(32));
        CREATE TABLE civicrm_country (id int unsigned, iso_code char(2));
        INSERT INTO civicrm_country VALUES (1082, 'DE');
        INSERT INTO civicrm_contact (id, last_name) VALUES {", ".join(map(str, enumerate(NAMES, 1)))};
        INSERT INTO civicrm_contact (id, contact_type, first_name) VALUES (20, 'Household', NULL);
        INSERT INTO civicrm_address (contact_id, is_primary, street_address)
            VALUES (1, 0, 'Work 1'), (1, 1, 'Ring 2'), (1, 1, 'Ring 3'), (20, 1, 'Ring 2');
        INSERT INTO civicrm_email (contact_id, email, on_hold)
            VALUES (2, 'berg@example.org', 0), (7, 'g@example.org', 2);
        UPDATE civicrm_contact SET do_not_mail = NULL WHERE last_name = 'Adler';
        UPDATE civicrm_contact SET do_not_mail = 1 WHERE last_name = 'Conrad';
        UPDATE civicrm_contact SET is_deceased = 1 WHERE last_name = 'Dietz';
        UPDATE civicrm_contact SET is_deleted = 1 WHERE last_name = 'Engel';
        UPDATE civicrm_contact SET is_opt_out = 1 WHERE last_name = 'Huber'"""
    merge = """
        INSERT INTO civicrm_contact (id, last_name) VALUES (30, 'Berg-Lang');
        UPDATE civicrm_email SET contact_id = 30 WHERE contact_id = 2;
        UPDATE civicrm_contact SET is_deleted = 1 WHERE id = 2"""
    postal = (is_no("do_not_mail"), is_no("is_deceased"))
    with run_mariadb() as crm:
        for statement in statements.split(";"):
            crm.execute(statement)
        acme.connect(crm, get_example(GUIDE, "civicrm_contact", "sql"))
        assert acme.receive("family_name", *postal) == ["Adler", "Berg", "Fuchs", "Graf", "Huber"]
        assert acme.receive("family_name", is_no("do_not_email")) == ["Adler", "Berg", "Conrad", "Dietz", "Fuchs"]
        assert acme.receive("street country", {"field": "family_name", "values": ["Adler"]}) == ["Ring 2 DE"]

        acme.post("privacy-requests/", kind="Objection", external_id="2")
        for statement in merge.split(";"):
            crm.execute(statement)
        assert acme.sync() == "Completed"
    assert acme.receive("family_name", *postal) == ["Adler", "Fuchs", "Graf", "Huber"]


def test_salesforce_recipe_posts_only_a_fresh_file(acme: Organization, live_server_url: str, tmp_path: Path) -> None:
    require_program("curl")
    script = get_example(GUIDE, "sf data export", "sh")
    header = ",".join(f'"{name.strip()}"' for name in script.partition("SELECT")[2].partition("FROM")[0].split(","))
    rows = [
        f'"003Hs00004Xk2a{number}IAB","Ann","{name}","","","Ring 2\nHof","01067","Dresden","Germany",'
        f'"{str(name == "Berg").lower()}","false"'
        for number, name in enumerate(NAMES)
    ]
    manager = sign_in_as("Contact managers", acme.tenant)
    preview_and_confirm(manager, upload_text(manager, "\n".join([header, *rows])))
    time.sleep(1)  # The script dates its file in whole seconds, and it must be the newer one.
    (tmp_path / "result.csv").write_text("\n".join([header, *rows[1:]]))
    sf = tmp_path / "sf"
    sf.touch(0o755)
    variables = {"ADDRESS": live_server_url, "TOKEN": acme.api_client.token}

    sf.write_text("#!/bin/sh\ncp result.csv contacts.csv")
    assert run_script(script, tmp_path, **variables) == 0
    sf.write_text("#!/bin/sh\necho The job is still running.")
    assert run_script(script, tmp_path, **variables) != 0
    run_imports()

    assert ContactImport.objects.count() == 2
    assert acme.receive("family_name postal_code", is_no("donotcall")) == [f"{name} 01067" for name in NAMES[2:]]


def replicate_hubspot(crm: CrmDatabase) -> None:
    crm.execute("""
        DROP TABLE IF EXISTS contacts;
        CREATE TABLE contacts AS SELECT
            (90000000000 + id)::varchar AS id, false AS archived, now() AS _airbyte_extracted_at,
            first_name AS properties_firstname, last_name AS properties_lastname, email AS properties_email,
            phone AS properties_phone, street AS properties_address, postal_code AS properties_zip,
            city AS properties_city, country AS properties_country,
            nullif(last_name = 'Adler', false) AS properties_hs_email_optout,
            NULL::varchar AS properties_hs_additional_emails
        FROM customers""")


@pytest.mark.soak_except("old@example.org*")
@pytest.mark.parametrize(("kept", "is_sent"), [("old@example.org;pat@web.example", False), ("", True)])
def test_hubspot_recipe_follows_a_merge_only_by_the_additional_address(
    acme: Organization, crm: CrmDatabase, kept: str, *, is_sent: bool
) -> None:
    replicate_hubspot(crm)
    crm.execute("INSERT INTO contacts (id, properties_email, _airbyte_extracted_at) SELECT 7, 'pat@web.example', now()")
    acme.connect(crm, get_example(GUIDE, "properties_", "sql"))
    acme.post("privacy-requests/", kind="Objection", email="pat@web.example")

    crm.execute("DELETE FROM contacts WHERE id = '7'")
    crm.execute(f"UPDATE contacts SET properties_hs_additional_emails = '{kept}' WHERE properties_lastname = 'Berg'")
    assert acme.sync() == "Completed"

    expected = [f"{name} {name}@example.org" for name in NAMES if name != "Berg" or is_sent]
    assert acme.receive("family_name email") == expected


@pytest.mark.soak_except("hs_additional_emails")
@pytest.mark.parametrize("heading", ["hs_additional_emails", "Additional email addresses"])
def test_additional_addresses_are_suggested_beside_a_remembered_mapping(acme: Organization, heading: str) -> None:
    import_text(acme.tenant, "id,Last name,Email\n1,Adler,a@example.org\n2,Berg,b@example.org\n3,,pat@web.example\n")
    acme.post("privacy-requests/", kind="Objection", email="pat@web.example")
    merged = f"id,Last name,{heading},Email\n1,Adler,,a@example.org\n2,Berg,x@example.org;pat@web.example,b@example.org"

    response = submit_form(acme.manager, "/admin/imports/new/", file=SimpleUploadedFile("crm.csv", merged.encode()))
    preview_and_confirm(acme.manager, response.url.removesuffix("mapping/"))

    assert read_values(acme.tenant, "email")["2"] == "b@example.org"
    assert acme.receive("family_name email") == ["Adler a@example.org"]


@pytest.mark.parametrize(("prefix", "expected"), [("", []), ("new-", ["stranger@example.org"])])
def test_prefix_keeps_a_new_crms_stranger_apart_from_an_objector(
    acme: Organization, prefix: str, expected: list[str]
) -> None:
    import_text(acme.tenant, "id,email\n1,pat@example.org\n2,bo@example.org\n")
    acme.post("privacy-requests/", kind="Objection", external_id="1")

    rows = f"{prefix}1,stranger@example.org\n{prefix}2,bo@example.org\n{prefix}3,pat@example.org\n"
    import_text(acme.tenant, f"id,email\n{rows}", "--full", "--confirm")

    assert acme.receive("email") == ["bo@example.org", *expected]


def test_hubspot_recipe_holds_exports_when_replication_stops(acme: Organization, crm: CrmDatabase) -> None:
    replicate_hubspot(crm)
    acme.connect(crm, get_example(GUIDE, "properties_", "sql"))
    assert acme.receive("family_name", is_no("email_opt_out")) == NAMES[1:]

    crm.execute("UPDATE contacts SET _airbyte_extracted_at = now() - interval '2 days'")
    assert acme.sync() != "Completed"
    assert acme.receive("family_name") is None


def test_warehouse_recipe_replaces_the_table_or_nothing(acme: Organization, crm: CrmDatabase, tmp_path: Path) -> None:
    crm.execute("CREATE TABLE warehouse_contacts AS SELECT 99 AS id, 'Gone' AS last_name")
    script = get_example(GUIDE, "warehouse_contacts", "sh")
    staging = f"postgresql://crm:{crm.password}@127.0.0.1:{crm.port}/crm"
    for number, name in enumerate(NAMES):
        (tmp_path / f"part-{number:012}.csv").write_text(f"id,last_name\n{number},{name}\n")
    assert run_script(script, tmp_path, STAGING=staging) == 0
    (tmp_path / "part-000000000003.csv").write_text("id,last_name\nbroken\n")
    assert run_script(script, tmp_path, STAGING=staging) != 0

    acme.connect(crm, "SELECT * FROM warehouse_contacts")
    assert acme.receive("family_name") == NAMES


def test_nightly_file_recipe_states_its_age_and_inherits_the_mapping(acme: Organization, tmp_path: Path) -> None:
    file = tmp_path / "crm.csv"
    file.write_text("id,last_name,Do not mail,birthday\n1,Adler,No,03/04/1991\n2,Berg,Yes,\n")
    earlier = "id,last_name,Do not mail,birthday\n1,Adler,No,\n2,Berg,No,\n"
    import_text(acme.tenant, earlier, "--date-order=dmy", "--as-of=2023-01-01T00:00:00Z")
    import_text(acme.tenant, earlier, "--map=Do not mail=", "--as-of=2023-01-02T00:00:00Z")
    os.utime(file, (0, 1_700_000_000))
    script = get_example(GUIDE, "import_contacts", "sh").replace("contact-exports", "printf '%s\\n'")
    output = subprocess.check_output(["/bin/sh", "-c", script], env={"FILE": str(file), "PATH": os.defpath}, text=True)

    import_text(acme.tenant, file.read_text(), *output.partition("--tenant\nacme\n")[2].splitlines())

    assert ContactImport.objects.latest("created_at").as_of == datetime.fromtimestamp(1_700_000_000, UTC)
    assert acme.receive("family_name", is_no("do_not_mail")) == ["Adler"]
    assert read_values(acme.tenant, "birthday", normalized=True)["1"] == "1991-04-03"


def test_field_and_list_stop_calls_but_not_mail(acme: Organization) -> None:
    people = (
        "ID,Last name,Phone,Do not call\n1,Adler,+49 30 1111111,\n2,Berg,+49 30 2222222,yes\n3,Conrad,+49 30 3333333,\n"
    )
    import_text(acme.tenant, people, "--add-fields")
    acme.post("lists/", name="Do not call", kind="phone")
    import_text(acme.tenant, "phone\n+49 30 1111111\n", "--list", "Do not call", command="import_list")

    assert acme.receive("family_name", is_no("do_not_call") | {"include_empty": True}, not_on("Do not call")) == [
        "Conrad"
    ]
    assert acme.receive("family_name") == ["Adler", "Berg", "Conrad"]


def test_vehicle_recipe_applies_an_objection_to_the_owner_and_not_the_car(acme: Organization, crm: CrmDatabase) -> None:
    crm.execute("""
        CREATE TABLE vehicles (
            id serial, owner_id int, plate text, inspection_due date DEFAULT '2027-03-01', sold_at date);
        INSERT INTO vehicles (owner_id, plate) VALUES (1, 'A1'), (1, 'A2'), (2, 'B'), (3, 'C'), (4, 'D'), (5, 'E')""")
    others = ["Berg B", "Conrad C", "Dietz D", "Engel E"]
    acme.connect(crm, get_example(GUIDE, "FROM vehicles", "sql"))
    assert acme.receive("family_name plate", is_no("do_not_mail")) == ["Adler A1", "Adler A2", *others]

    acme.post("privacy-requests/", kind="Objection", email="adler@example.org")
    crm.execute("UPDATE vehicles SET owner_id = 6 WHERE plate = 'A2'")
    crm.execute("INSERT INTO vehicles (owner_id, plate) VALUES (1, 'A3')")
    assert acme.sync() == "Completed"
    assert acme.receive("family_name plate") == [*others, "Fuchs A2"]
