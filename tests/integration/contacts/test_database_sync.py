"""Tests that set up contact syncs in the console and run them against real PostgreSQL and MariaDB servers."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from threading import Event
from typing import Any

import pytest
from django.contrib.sessions.models import Session
from django.db import connections
from django.utils import timezone

from exports.imports.state.lifecycle import record_missed_run, start_sync
from exports.models import Contact, ContactImport, ImportStatus, Sync, Tenant
from exports.support.credentials import decrypt
from exports.support.network import LOOPBACK_NETWORKS
from tests.support.console.pages import fields_of, submit_form, text_of
from tests.support.constants import PASSWORD
from tests.support.contacts import preview_and_confirm, read_values, run_imports
from tests.support.factories import SyncFactory
from tests.support.faults.relay import Relay, TrafficHandler
from tests.support.roles import RoleClient
from tests.support.servers.crm_databases import CrmDatabase, run_mariadb, run_postgresql

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


@pytest.fixture(scope="module", params=[run_postgresql, run_mariadb], ids=["postgresql", "mariadb"])
def server(request: pytest.FixtureRequest) -> Iterator[CrmDatabase]:
    with request.param() as running:
        running.execute("CREATE TABLE people (id int, email text, notes text, birthday date, consent boolean)")
        yield running


@pytest.fixture
def crm(server: CrmDatabase, settings: Any) -> CrmDatabase:
    settings.EXPORTS = replace(settings.EXPORTS, sync_allowed_networks=LOOPBACK_NETWORKS)
    server.execute("DELETE FROM people")
    server.execute("INSERT INTO people VALUES (1, 'private@example.org', '🚀 \"a\",\nb', '1984-02-29', true)")
    server.execute("INSERT INTO people (id) VALUES (2), (3), (4), (5)")
    return server


def set_up(manager: RoleClient, crm: CrmDatabase, **changes: str) -> str:
    """Create a database sync through the console, run the sync, and return the resulting import's URL."""
    values = {
        "name": "CRM",
        "engine": crm.engine,
        "host": "127.0.0.1",
        "port": str(crm.port),
        "database": "crm",
        "username": "crm",
        "password": crm.password,
        "ca_certificate": "" if "tls_mode" in changes else crm.certificate,
        "query": "SELECT * FROM people WHERE 'a' LIKE '%' ORDER BY id;",
    }
    response = submit_form(manager, "/admin/imports/syncs/new/", **values | changes)
    assert response.status_code == 302, text_of(response)
    run_imports()
    return str(response.url)


def run_now(manager: RoleClient) -> ContactImport:
    manager.post(f"/admin/imports/syncs/{Sync.objects.get().id}/run/")
    run_imports()
    return ContactImport.objects.latest("created_at")


@pytest.mark.soak_except("postgresql")
def test_scheduled_database_sync_reuses_the_saved_column_mapping(
    manager: RoleClient, tenant: Tenant, crm: CrmDatabase
) -> None:
    preview_and_confirm(manager, set_up(manager, crm, cron_line="0 5 1 1 *"))
    assert read_values(tenant, "notes")["1"] == '🚀 "a",\nb'
    assert read_values(tenant, "birthday", normalized=True)["1"] == "1984-02-29"
    assert crm.password not in str(Sync.objects.values().get())

    crm.execute("UPDATE people SET consent = false WHERE id = 1")
    crm.execute("DELETE FROM people WHERE id = 5")
    Sync.objects.update(next_run_at=timezone.now())
    run_imports()
    run_imports()

    assert read_values(tenant, "consent", normalized=True) == {"1": "false", "2": None, "3": None, "4": None}
    assert ContactImport.objects.count() == 2
    Sync.objects.update(query="SELECT id, email, notes, birthday FROM people")
    assert "are missing: consent" in run_now(manager).detail


@pytest.mark.soak_except("postgresql")
def test_synced_values_do_not_depend_on_the_servers_settings(
    manager: RoleClient, tenant: Tenant, crm: CrmDatabase
) -> None:
    if crm.engine == "postgresql":
        crm.execute("CREATE TYPE sport AS ENUM ('golf', 'ski, alpine')")
        crm.execute("CREATE TABLE members (id int, joined timestamptz, notes bytea, birthday date, sports sport[])")
        crm.execute("INSERT INTO members VALUES (1, '2026-03-01 00:00Z', 'Zoë', NULL, '{golf,\"ski, alpine\",NULL}')")
        changes = {"timezone": "'America/New_York'", "datestyle": "German", "bytea_output": "escape"}
        template = "ALTER DATABASE crm SET {} = {}"
    else:
        crm.execute("SET time_zone = '+00:00'")
        crm.execute("CREATE TABLE members (id int, joined timestamp NULL, notes varbinary(9), birthday date)")
        crm.execute("INSERT INTO members VALUES (1, '2026-03-01 00:00', 'Zoë', '0000-00-00')")
        changes = {"time_zone": "'-05:00'", "sql_select_limit": "2"}
        template = "SET GLOBAL {} = {}"
    crm.execute("INSERT INTO members (id) VALUES (2), (3)")
    with ExitStack() as stack:
        for name, value in changes.items():
            crm.execute(template.format(name, value))
            stack.callback(crm.execute, template.format(name, "DEFAULT"))

        preview_and_confirm(manager, set_up(manager, crm, query="SELECT * FROM members"))

    assert read_values(tenant, "joined", normalized=True) == {"1": "2026-03-01", "2": None, "3": None}
    assert (read_values(tenant, "notes")["1"], read_values(tenant, "birthday")["1"]) == ("Zoë", None)
    assert ContactImport.objects.get().invalid == 0
    if crm.engine == "postgresql":
        assert read_values(tenant, "sports", normalized=True)["1"] == "golf\nski, alpine"


@pytest.mark.soak_except("postgresql")
def test_failed_sync_gives_the_cause_and_a_remedy(manager: RoleClient, crm: CrmDatabase) -> None:
    expected = {"(SELECT id FROM people)": "add LIMIT 1"}
    if crm.engine == "postgresql":
        # The error with which a standby cancels a query.
        crm.execute("CREATE FUNCTION conflict() RETURNS int LANGUAGE plpgsql AS 'BEGIN RAISE SQLSTATE ''40001''; END'")
        expected |= {"conflict()": "hot_standby_feedback", "convert_from('\\xfc', 'UTF8')": "not valid in the encoding"}
    else:
        expected |= {"repeat(email, 10000000)": "is incomplete. Raise the server's max_allowed_packet"}
    for expression, remedy in expected.items():
        set_up(manager, crm, query=f"SELECT id, {expression} AS notes FROM people")
        assert remedy in ContactImport.objects.latest("created_at").detail

    submit_form(manager, set_up(manager, crm, query="SELECT a.id, b.email FROM people a, people b") + "mapping/")
    run_imports()
    assert "usually because of a join" in ContactImport.objects.latest("created_at").detail


@pytest.mark.soak_except("postgresql")
def test_interrupted_database_sync_deletes_no_contacts(manager: RoleClient, crm: CrmDatabase) -> None:
    class CutNearTheEnd(TrafficHandler):
        """A proxy handler that drops the database connection shortly before the end of a query result.

        The result lacks only a few contacts, so the safety check against mass deletions is not triggered.
        """

        def from_server(self, data: bytes) -> None:
            before, marker, _ = data.partition(b"CUT")
            self.link.to_client(before)
            if marker:
                self.link.cut()

    crm.execute("INSERT INTO people (id) VALUES " + ", ".join(f"({number})" for number in range(6, 2_201)))
    with Relay("127.0.0.1", crm.port, CutNearTheEnd) as relay:
        preview_and_confirm(manager, set_up(manager, crm, port=str(relay.port), tls_mode="off"))
        crm.execute("UPDATE people SET notes = 'CUTCUT' WHERE id = 2100")

        assert run_now(manager).status == "Failed"

        assert Contact.objects.count() == 2_200
        assert "Could not read from 127.0.0.1" in text_of(manager.get("/admin/attention/"))
        crm.execute("UPDATE people SET notes = NULL WHERE id = 2100")
        assert run_now(manager).unchanged == 2_200
        assert "Could not read" not in text_of(manager.get("/admin/attention/"))


@pytest.mark.soak
def test_database_sync_rejects_huge_rows_instead_of_exhausting_memory(manager: RoleClient, crm: CrmDatabase) -> None:
    set_up(
        manager,
        crm,
        tls_mode="off",
        query="SELECT a.id, repeat('x', 10000000) AS notes FROM people a, people b, people c",
    )

    record = ContactImport.objects.get()
    assert record.status == "Failed"
    assert "Could not read from 127.0.0.1" in record.detail


@pytest.mark.soak_except("postgresql")
def test_user_can_cancel_a_sync_if_the_crm_database_hangs(manager: RoleClient, crm: CrmDatabase) -> None:
    is_waiting = Event()

    class IgnoreQuery(TrafficHandler):
        def from_client(self, data: bytes) -> None:
            if b"FROM people" in data:
                is_waiting.set()
            else:
                self.link.to_server(data)

    def run(port: int) -> None:
        try:
            set_up(manager, crm, port=str(port), tls_mode="off")
        finally:
            connections.close_all()

    with ThreadPoolExecutor(1) as pool, Relay("127.0.0.1", crm.port, IgnoreQuery) as relay:
        worker = pool.submit(run, relay.port)
        assert is_waiting.wait(30)

        manager.post(f"/admin/imports/{ContactImport.objects.get().id}/", {"action": "cancel"})

        worker.result(timeout=20)
    assert ContactImport.objects.get().status == ImportStatus.CANCELED


@pytest.mark.soak_except("postgresql")
def test_database_sync_cannot_write_to_the_source_database(manager: RoleClient, crm: CrmDatabase) -> None:
    body = {
        "postgresql": "LANGUAGE sql AS 'DELETE FROM people; SELECT 1'",
        "mysql": "BEGIN DELETE FROM people; RETURN 1; END",
    }
    crm.execute(f"CREATE FUNCTION wipe() RETURNS int {body[crm.engine]}")
    for query in ("DELETE FROM people", "SELECT wipe() AS id", "SELECT 1; COMMIT; DELETE FROM people"):
        set_up(manager, crm, query=query)

    assert [record.status for record in ContactImport.objects.all()] == ["Failed"] * 3
    preview_and_confirm(manager, set_up(manager, crm, tls_mode="encrypt"))
    assert Contact.objects.count() == 5


@pytest.mark.soak_except("postgresql")
def test_database_sync_errors_do_not_reveal_contact_data(manager: RoleClient, crm: CrmDatabase, settings: Any) -> None:
    def fail(**changes: str) -> str:
        set_up(manager, crm, **changes)
        record = ContactImport.objects.latest("created_at")
        assert record.status == "Failed"
        return record.detail

    quoting_error = {"postgresql": "email::int", "mysql": "extractvalue(1, concat('~', email))"}
    assert "private" not in fail(query=f"SELECT {quoting_error[crm.engine]} AS id FROM people")
    assert "shoe_size" in fail(query="SELECT shoe_size FROM people")
    assert "password" in fail(password="wrong")
    assert "certificate" in fail(ca_certificate="")
    assert "certificate" in fail(host="localhost")
    settings.EXPORTS = replace(settings.EXPORTS, allowed_networks=LOOPBACK_NETWORKS, sync_allowed_networks=())
    assert "EXPORT_SYNC_ALLOWED_NETWORKS" in fail()


def test_contact_sync_fails_if_tls_is_stripped_from_the_connection(manager: RoleClient, crm: CrmDatabase) -> None:
    class StripTls(TrafficHandler):
        def from_server(self, data: bytes) -> None:
            if crm.engine == "postgresql":
                self.link.to_client(b"N")
                return
            greeting = bytearray(data)
            greeting[data.index(0, 5) + 15] &= ~0x08  # the CLIENT_SSL capability
            self.link.to_client(bytes(greeting))

    with Relay("127.0.0.1", crm.port, StripTls) as relay:
        set_up(manager, crm, port=str(relay.port), tls_mode="encrypt")

    detail = ContactImport.objects.get(status="Failed").detail
    assert "SSL was required" in detail or "SSL is required" in detail


@pytest.mark.parametrize("server", [run_mariadb], ids=["mariadb"], indirect=True)
def test_malicious_mysql_server_cannot_read_local_files(manager: RoleClient, crm: CrmDatabase, tmp_path: Path) -> None:
    (secret := tmp_path / "secret").write_text("top secret")
    sent = []

    class RequestFile(TrafficHandler):
        def from_client(self, data: bytes) -> None:
            sent.append(data)
            if b"FROM people" in data:
                request = b"\xfb" + bytes(secret)
                self.link.to_client(len(request).to_bytes(3, "little") + b"\x01" + request)
            else:
                self.link.to_server(data)

    with Relay("127.0.0.1", crm.port, RequestFile) as relay:
        set_up(manager, crm, port=str(relay.port), tls_mode="off")

    assert b"FROM people" in b"".join(sent)
    assert b"top secret" not in b"".join(sent)
    assert ContactImport.objects.get().status == "Failed"


def test_password_is_required_to_change_sync_connection_settings(manager: RoleClient, tenant: Tenant) -> None:
    url = f"/admin/imports/syncs/{SyncFactory.create(tenant=tenant).id}/"

    for name, value in {"host": "other.example", "port": "1", "engine": "mysql", "tls_mode": "off"}.items():
        assert "Enter the password again" in text_of(submit_form(manager, url, **{name: value}))
    for name, value in {"host": "/run/postgresql", "database": "host=other", "cron_line": "daily"}.items():
        assert submit_form(manager, url, password="again", **{name: value}).status_code == 400

    assert submit_form(manager, url, cron_line="0 5 * * *").url == "/admin/imports/"
    assert submit_form(manager, url, host="other.example", password="again").status_code == 302
    submit_form(manager, f"{url}delete/")
    assert (Sync.objects.count(), ContactImport.objects.get().status) == (0, "Canceled")


def test_reauthentication_keeps_the_crm_password_out_of_the_session(
    manager: RoleClient, tenant: Tenant, settings: Any
) -> None:
    url = f"/admin/imports/syncs/{SyncFactory.create(tenant=tenant).id}/"
    values = fields_of(manager.get(url)) | {"name": "Renamed", "password": "the-crm-password"}
    settings.ACCOUNT_REAUTHENTICATION_TIMEOUT = 0

    interrupted = manager.post(url, values)

    assert "the-crm-password" not in str([session.get_decoded() for session in Session.objects.all()])
    settings.ACCOUNT_REAUTHENTICATION_TIMEOUT = 300
    manager.post(interrupted["Location"], {"password": PASSWORD})
    saved = Sync.objects.get(name="Renamed")
    assert decrypt(bytes(saved.ciphertext), settings.EXPORTS.credential_keys).password == "the-crm-password"


def run_on_schedule() -> ContactImport:
    Sync.objects.update(next_run_at=timezone.now())
    run_imports()
    return ContactImport.objects.latest("created_at")


@pytest.mark.soak_except("postgresql")
def test_exports_are_held_until_a_changed_sync_has_caught_up(manager: RoleClient, crm: CrmDatabase) -> None:
    holding = ContactImport.objects.filter(holds_exports=True)
    crm.execute("UPDATE people SET consent = true")
    preview_and_confirm(manager, set_up(manager, crm, cron_line="0 5 1 1 *"))
    edit_url = f"/admin/imports/syncs/{Sync.objects.get().id}/"
    crm.execute("UPDATE people SET consent = NULL")
    assert run_on_schedule().status == "Waiting"

    review = submit_form(manager, edit_url, query="SELECT * FROM people")["Location"]
    run_imports()
    assert holding.count() == 1
    preview_and_confirm(manager, review)
    assert holding.count() == 0

    review = submit_form(manager, edit_url, query="SELECT * FROM people ORDER BY id")["Location"]
    run_imports()
    assert holding.count() == 0
    missed = run_on_schedule()
    assert run_on_schedule() == missed == holding.get()
    preview_and_confirm(manager, review)
    assert holding.count() == 1, "the reviewed rows are older than the missed run"
    assert (run_on_schedule().status, holding.count()) == ("Completed", 0)


@pytest.mark.soak_except("postgresql")
def test_scheduled_database_sync_does_not_apply_unconfirmed_changes(
    manager: RoleClient, tenant: Tenant, crm: CrmDatabase
) -> None:
    preview_and_confirm(manager, set_up(manager, crm, cron_line="0 5 1 1 *"))
    before = read_values(tenant, "notes")
    crm.execute("UPDATE people SET notes = 'unreviewed'")
    start_sync(Sync.objects.get(), "user:ann", needs_review=True)
    run_imports()
    ContactImport.objects.filter(tenant=tenant).discard_files("The preview was wrong.")

    run_on_schedule()

    assert ContactImport.objects.count() == 3
    assert read_values(tenant, "notes") == before


@pytest.mark.soak_except("postgresql")
def test_dismissing_an_outage_makes_up_for_its_run(manager: RoleClient, tenant: Tenant, crm: CrmDatabase) -> None:
    preview_and_confirm(manager, set_up(manager, crm, cron_line="0 5 1 1 *"))
    crm.execute("UPDATE people SET consent = false WHERE id = 1")
    record_missed_run(Sync.objects.get(), timezone.now(), "Connection refused.")

    manager.post(f"/admin/imports/{ContactImport.objects.get(status='Failed').id}/", {"action": "dismiss"})
    run_imports()

    assert read_values(tenant, "consent", normalized=True)["1"] == "false"
