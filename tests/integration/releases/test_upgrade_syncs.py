"""The syncs of release 1.2.0 go on where they stopped: no file is lost, and none is imported twice.

`syncs_of_1_2_0.json` has the rows that 1.2.0 wrote on top of its dump. Each sync has an organization of its own name,
was set up on day 2, and last ran on day 3. The SFTP server then had the files of `put_earlier_files()`.
"""

import json
import os
from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import UTC, datetime
from hashlib import sha256
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from django.db import connection
from django.utils.http import http_date
from psycopg import sql

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.models import Contact, ContactImport, Sync, Tenant
from exports.queries.attention import STALLED_SOURCES
from exports.support.credentials import Secret, encrypt
from exports.support.network import LOOPBACK_NETWORKS
from tests.support.audit import find_violations
from tests.support.clock import Clock, control_clock
from tests.support.console.pages import sign_in_with_all_roles, submit_form
from tests.support.constants import ALIASES
from tests.support.contacts import read_values, run_imports
from tests.support.database.scratch import manage
from tests.support.releases import dumps
from tests.support.s3.partner import Server
from tests.support.servers.crm_databases import run_postgresql
from tests.support.servers.file_server import FileServer, serve_files
from tests.support.servers.tls import make_certificate

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

BUCKET = "upgraded-sync"
FIXTURE = Path(__file__).with_name("syncs_of_1_2_0.json")
KEYS = (dumps.CREDENTIAL_KEY,)


@pytest.fixture(autouse=True)
def _use_settings_of_the_dump(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=KEYS, sync_allowed_networks=LOOPBACK_NETWORKS)


@pytest.fixture
def clock(stack: Stack, monkeypatch: pytest.MonkeyPatch) -> Iterator[Clock]:
    with control_clock(stack) as controlled:
        monkeypatch.setattr("django.utils.timezone.now", controlled.now)
        monkeypatch.setattr("exports.imports.sources.files.MIN_QUIET_SECONDS", 0)
        yield controlled


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[FileServer]:
    monkeypatch.setenv("SSL_CERT_FILE", str(certificate := make_certificate(tmp_path)))
    with serve_files(certificate) as server:
        yield server


def at(day: int, hour: int = 2) -> datetime:
    return datetime(2037, 3, day, hour, tzinfo=UTC)


def make_file(day: int) -> str:
    return f"id,notes\nann,day {day}\n"


def put(account: PartnerAccount, name: str, modified_at: datetime, text: str = "") -> None:
    (path := account.directory / name).write_text(text or make_file(modified_at.day))
    os.utime(path, (0, modified_at.timestamp()))


def put_earlier_files(account: PartnerAccount) -> None:
    for day in (1, 2, 3):
        put(account, f"full-{day}.csv", at(day))
    put(account, "late-2037-02-28.csv", at(2))
    put(account, "fixed.csv", at(3))
    put(account, "waiting-2.csv", at(2), make_file(2) + "bob,x\ncy,x\n")
    put(account, "waiting-3.csv", at(3))  # It would delete two of three contacts.
    put(account, "changes-b.csv", at(3, 1), "nonsense,only\n1,2\n")  # It has blocked the next three.
    put(account, "changes-c.csv", at(3, 2))
    put(account, "changes-d.csv", at(3, 3))
    put(account, "changes-a.csv", at(3, 4))  # The file of day 2 had this name too.


def insert_rows(table: str, rows: list[dict[str, Any]]) -> None:
    insert = sql.SQL("INSERT INTO {0} ({1}) SELECT {1} FROM json_populate_recordset(NULL::{0}, %s)")
    statement = insert.format(sql.Identifier(table), sql.SQL(", ").join(map(sql.Identifier, rows[0])))
    with connection.cursor() as cursor:
        cursor.execute(statement.as_string(), [json.dumps(rows, default=str)])


def read_fixture(**placeholders: object) -> dict[str, list[dict[str, Any]]]:
    """Return the rows of each table."""
    text = FIXTURE.read_text(encoding="utf-8")
    for name, value in placeholders.items():
        text = text.replace(f'"${name}"', json.dumps(value))
    tables = {}
    for table, (columns, *rows) in json.loads(text).items():
        tables[table] = [dict(zip(columns, row, strict=True)) for row in rows]
    return tables


def add_syncs_of_1_2_0(**placeholders: object) -> None:
    for table, rows in read_fixture(**placeholders).items():
        insert_rows(table, rows)
    with connection.cursor() as cursor:
        cursor.execute("SELECT setval(pg_get_serial_sequence('contacts', 'id'), max(id)) FROM contacts")


def run_night(clock: Clock, day: int) -> list[str]:
    """Return the names of the imports that complete."""
    clock.set(at(day, 5).replace(minute=1))
    run_imports()
    completed = ContactImport.objects.exclude(sync=None).filter(status="Completed", finished_at__gt=at(day))
    return sorted(completed.values_list("name", flat=True))


def confirm(sync_name: str) -> ContactImport:
    waiting = ContactImport.objects.get(status="Waiting", sync__name=sync_name)
    submit_form(sign_in_with_all_roles(waiting.tenant), f"/admin/imports/{waiting.id}/", action="confirm")
    run_imports()
    return waiting


def list_holding_files() -> set[tuple[str | None, str | None]]:
    return set(ContactImport.objects.filter(holds_exports=True).values_list("file__name", "file__state"))


def test_upgrade_from_1_2_loses_no_file_and_imports_none_twice(
    *, stack: Stack, admin_url: str, clock: Clock, site: FileServer, moto: Server
) -> None:
    account = dumps.add_account(stack)
    put_earlier_files(account)
    site.publish("/crm.csv", make_file(2), last_modified=http_date(at(2).timestamp()))
    moto.client.create_bucket(Bucket=BUCKET)
    moto.client.put_object(Bucket=BUCKET, Key="out/2.csv", Body=make_file(2))
    [stored] = moto.client.list_objects_v2(Bucket=BUCKET)["Contents"]

    with run_postgresql() as crm, dumps.restore_dump(admin_url, account, dumps.RELEASES / "1.2.0.sql") as database:
        crm.execute("CREATE TABLE people AS SELECT 'ann' AS id, 'day 5' AS notes")
        add_syncs_of_1_2_0(
            sftp_port=account.port,
            sftp_user=account.username,
            host_key=account.host_key,
            endpoint=moto.account.endpoint,
            object_version=f"{stored['Size']} {stored['LastModified']}",
            object_time=str(stored["LastModified"]),
            url=f"{site.url}/crm.csv",
            crm_port=crm.port,
            crm_password=rf"\x{encrypt(Secret(password=crm.password), KEYS).hex()}",
        )
        manage(database, "setup", **dumps.SETTINGS)
        for name in ("changes-a.csv", "changes-d.csv"):
            (account.directory / name).unlink()

        assert run_night(clock, 4) == ["changes: changes-c.csv", "database"]
        lost = {("changes-a.csv", "lost"), ("changes-d.csv", "lost")}
        assert list_holding_files() == {("changes-b.csv", "failed"), ("waiting-3.csv", "waiting"), *lost}

        waiting = confirm("waiting")
        assert read_values(waiting.tenant, "notes") == {"ann": "day 3"}
        assert ContactImport.objects.get(id=waiting.id).risks == waiting.risks

        put(account, "changes-b.csv", at(5), "id,notes\nann,older than c\nbob,repaired\n")
        for name in ("full-5.csv", "fixed.csv", "late-2037-03-01.csv", "waiting-5.csv"):
            put(account, name, at(5))
        moto.client.put_object(Bucket=BUCKET, Key="out/5.csv", Body=make_file(5))
        site.publish("/crm.csv", make_file(5), last_modified=http_date(at(5).timestamp()))

        assert run_night(clock, 5) == [
            "changes: changes-b.csv",
            "database",
            "fixed: fixed.csv",
            "full: full-5.csv",
            "https",
            "s3: 5.csv",
            "waiting: waiting-5.csv",
        ]
        assert "we may have newer data" in confirm("late").detail, "Its date is before the last import of 1.2."
        assert read_values(Tenant.objects.get(slug="changes"), "notes") == {"ann": "day 3", "bob": "repaired"}
        for sync in Sync.objects.exclude(name="changes"):
            assert read_values(sync.tenant, "notes") == {"ann": "day 5"}
        assert run_night(clock, 6) == ["database"]
        assert list_holding_files() == lost
        assert find_violations() == []


def add_run_of_1_2_0(day: int, content: str, **values: object) -> None:
    """Add a scheduled run that has fetched `content`, as a changed copy of the HTTPS sync's first run."""
    digest = sha256(content.encode()).hexdigest()
    times = dict.fromkeys(["created_at", "queued_at", "started_at", "finished_at", "due_at"], at(day, 5))
    changes = {"id": uuid4(), "request_digest": digest, "file_version": digest, "as_of": None, "needs_review": False}
    runs = read_fixture()["contact_imports"]
    [first] = [run for run in runs if (run["name"], run["status"]) == ("https", "Completed")]
    scheduled = {"created_by": f"schedule:{first['sync_id']}", "confirmed_by": ""}
    insert_rows("contact_imports", [first | scheduled | times | changes | values])


@pytest.fixture
def upgrade(stack: Stack, admin_url: str, site: FileServer) -> Iterator[Callable[[], object]]:
    """Restore 1.2.0 with only the HTTPS sync on a schedule, and yield a function that upgrades it."""
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / "1.2.0.sql") as database:
        add_syncs_of_1_2_0(url=f"{site.url}/crm.csv", object_time=str(at(2)), crm_port=1)
        Sync.objects.exclude(name="https").update(next_run_at=None)
        yield lambda: manage(database, "setup", **dumps.SETTINGS)


def test_skipped_file_stays_skipped_and_a_healthy_feed_is_not_reported(
    clock: Clock, site: FileServer, upgrade: Callable[[], object]
) -> None:
    Sync.objects.filter(name="https").update(mode="merge")
    ContactImport.objects.filter(name="https", status="Completed").update(mode="merge", stalls_at=at(8))
    add_run_of_1_2_0(4, make_file(4), mode="merge", status="Canceled", is_dismissed=True)
    add_run_of_1_2_0(5, make_file(4), mode="merge", status="Unchanged")
    site.publish("/crm.csv", make_file(4))
    upgrade()

    assert run_night(clock, 6) == []
    for day in (7, 8):
        site.publish("/crm.csv", make_file(day))
        assert run_night(clock, day) == ["https"]
    assert not STALLED_SOURCES.find_due().filter(sync__name="https").exists()


def test_data_that_could_undo_a_change_from_before_the_upgrade_is_questioned(
    clock: Clock, site: FileServer, upgrade: Callable[[], object]
) -> None:
    add_run_of_1_2_0(4, make_file(4))
    add_run_of_1_2_0(5, make_file(2), status="Waiting", finished_at=None)  # The first file has come back.
    site.publish("/crm.csv", make_file(2))
    for slug in ("https", "waiting"):  # Ann is changed, once by that import and once through the REST API.
        ann = Contact.objects.filter(tenant__slug=slug, external_id="ann")
        values = [*[None] * 6, "day 4"]
        ann.update(originals=values, normalized=values, row_hash=None, updated_at=at(4, 5))
    upgrade()

    assert run_night(clock, 6) == []
    assert "same content as an earlier one" in ContactImport.objects.get(name="https", holds_exports=True).detail
    assert "we may have newer data" in ContactImport.objects.get(id=confirm("waiting").id).detail
