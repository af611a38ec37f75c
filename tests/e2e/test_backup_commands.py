"""Tests that run `manage.py backup` and `manage.py restore` against external servers."""

import os
import re
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import psycopg
import pytest
from django.db import connection
from psycopg import sql

from config.dev.stack import Stack
from config.embedded.directory import StackDirectory
from config.embedded.postgres import Postgres
from config.env import Environment
from exports.models import BackgroundJob, StoredFile
from exports.models.downloads import DeletionCause
from exports.states import Role
from exports.support.credentials import new_key
from tests.support.constants import ALIASES
from tests.support.docs.pages import get_example
from tests.support.downloads import PrintShop
from tests.support.factories import ExportFactory, Recipient
from tests.support.gnupg import run_gnupg
from tests.support.installation import TIMEOUT_SECONDS, manage, run_python, write_command
from tests.support.servers.postgres import NON_DURABLE_OPTIONS, find_postgres_programs
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.processes, pytest.mark.django_db(transaction=True, databases=ALIASES)]

TABLES = "SELECT tablename FROM pg_tables WHERE schemaname = 'public' AND tablename <> 'database_identity'"
FUNCTIONS = """
SELECT oid::regprocedure::text, proowner::regrole::text, proacl::text FROM pg_proc
WHERE pronamespace = 'public'::regnamespace
"""
UNUSUAL_DEFAULTS = {
    "DateStyle": "German",
    "IntervalStyle": "iso_8601",
    "TimeZone": "Asia/Kolkata",
    "array_nulls": "off",
    "bytea_output": "escape",
    "client_encoding": "LATIN1",
    "search_path": "elsewhere",
    "standard_conforming_strings": "off",
}


@pytest.fixture
def source(stack: Stack, recipient: Recipient) -> dict[str, str]:
    """Return the settings of the test database, which has a finished and a waiting export."""
    ExportFactory.create(destination=recipient.destination, completed=True)
    ExportFactory.create(destination=recipient.destination)
    url = stack.postgres.url(Role.OWNER, connection.settings_dict["NAME"])
    return {"MIGRATION_DATABASE_URL": url, "CREDENTIAL_KEYS": os.environ["CREDENTIAL_KEYS"]}


@pytest.fixture
def target() -> Iterator[dict[str, str]]:
    """Return the settings of a new server, whose administrator is not a superuser and has unusual tastes."""
    directory = StackDirectory(Path(tempfile.mkdtemp()))
    try:
        postgres = Postgres(directory, options=NON_DURABLE_OPTIONS)
        postgres.start()
        with psycopg.connect(postgres.url(), autocommit=True) as provider:
            provider.execute(
                f"CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD '{directory.get_password('admin')}'"
            )
            for name, value in UNUSUAL_DEFAULTS.items():
                provider.execute(f"ALTER ROLE ALL SET {name} = '{value}'")
        keys = f"{new_key()},{os.environ['CREDENTIAL_KEYS']}"
        yield {"DATABASE_URL": postgres.url("admin", "crm"), "MASTER_SECRET": "m" * 32, "CREDENTIAL_KEYS": keys}
    finally:
        directory.remove()


def connect(target: dict[str, str], role: str = "owner") -> psycopg.Connection:
    environment = Environment.model_construct(
        database_url=target["DATABASE_URL"], master_secret=target["MASTER_SECRET"]
    )
    return psycopg.connect(environment.get_role_url(role), autocommit=True)


def read_everything(database: psycopg.Connection) -> dict[str, list[Any]]:
    content = {"functions": sorted(database.execute(FUNCTIONS))}
    for (table,) in database.execute(TABLES).fetchall():
        if not table.startswith(("auth_", "django_")):  # Migrating recreates what earlier tests deleted from these.
            content[table] = sorted(database.execute(sql.SQL("SELECT t::text FROM {} t").format(sql.Identifier(table))))
    return content


def fail(environment: dict[str, str], *arguments: str | Path) -> str:
    result = run_python(environment, "manage.py", *arguments)
    assert result.returncode == 1, result.stdout + result.stderr
    assert "Traceback" not in result.stderr
    return result.stderr


def replace_program(directory: Path, name: str, ending: str) -> dict[str, str]:
    """Return a PATH on which a PostgreSQL program does all its work, and then runs the shell command `ending`."""
    directory.mkdir()
    (directory / "psql").symlink_to(find_postgres_programs() / "psql")
    (directory / name).write_text(
        f'#!/bin/sh\n"{find_postgres_programs() / name}" "$@"\n[ $1 = --version ] || {ending}'
    )
    (directory / name).chmod(0o755)
    return {"PATH": str(directory)}


def compare_servers(source: dict[str, str], target: dict[str, str], directory: Path) -> str:
    """Run the guide's commands that list what a restore has lost."""
    path = os.pathsep.join(map(str, (find_postgres_programs(), directory, os.defpath)))
    environment = target | {"OLD_SERVER": source["MIGRATION_DATABASE_URL"], "PATH": path}
    write_command(directory)
    command = ["/bin/sh", "-ec", get_example("guides/back-up-and-restore.md", "OLD_SERVER", "sh")]
    return subprocess.run(
        command, cwd=directory, env=environment, stdout=subprocess.PIPE, text=True, check=False, timeout=TIMEOUT_SECONDS
    ).stdout


def test_restore_brings_back_every_row_and_freezes(
    source: dict[str, str], target: dict[str, str], local_worker: LocalWorker, tmp_path: Path
) -> None:
    shop = PrintShop.create()
    shop.store(local_worker)
    StoredFile.objects.filter(job=shop.store(local_worker)).delete_content(DeletionCause.EXPIRY)

    assert "secrets" in manage(source, "backup", tmp_path)
    BackgroundJob.objects.get(name="backup").delete()  # It is recorded after the dump.
    (archive,) = tmp_path.glob("*.zip")
    assert "encrypted with other keys" in fail(target | {"CREDENTIAL_KEYS": new_key()}, "restore", archive)

    assert "frozen" in manage(target, "restore", archive)

    assert "never replaces data" in fail(target, "restore", archive)
    with psycopg.connect(source["MIGRATION_DATABASE_URL"]) as original, connect(target) as restored:
        assert read_everything(restored) == read_everything(original)
        ((last_check,),) = original.execute("SELECT checked_at FROM database_identity")
        # The new table could get the OID of the old one, so the restore must not rely on a difference.
        assert restored.execute("SELECT table_oid FROM database_identity").fetchall() == [(0,)]
    with connect(target, "worker") as worker:
        assert worker.execute("SELECT exports_frozen()").fetchall() == [(True,)]
    with connect(target, "api") as api:
        api.execute("SELECT exports_check_rewind(NULL, NULL, false, false)")
        assert api.execute("SELECT lost_from FROM database_rewinds").fetchall() == [(last_check,)]

    lost = ExportFactory.create()
    assert re.findall(r"^> ([\w-]+),", compare_servers(source, target, tmp_path), re.MULTILINE) == [str(lost.id)]


@pytest.mark.soak
def test_interrupted_restore_leaves_the_database_empty(
    source: dict[str, str], target: dict[str, str], tmp_path: Path
) -> None:
    archive = tmp_path / "backup.zip"
    manage(source, "backup", archive)

    # run_python() returns once psql has exited too, because psql shares the command's standard error.
    killing = replace_program(tmp_path / "killing", "pg_restore", "kill -9 $PPID")
    assert run_python(target | killing, "manage.py", "restore", archive).returncode == -signal.SIGKILL
    failing = replace_program(tmp_path / "failing", "pg_restore", "exit 1")
    assert "The restore failed" in fail(target | failing, "restore", archive)

    with connect(target) as restored:
        assert restored.execute(TABLES).fetchall() == []


def test_backup_reports_what_makes_it_useless(source: dict[str, str], tmp_path: Path) -> None:
    archive = tmp_path / "backup.zip"
    failing = replace_program(tmp_path / "failing", "pg_dump", "exit 1")
    assert "No backup was written" in fail(source | failing, "backup", archive)
    assert list(tmp_path.glob("*backup.zip*")) == []

    assert "cannot decrypt" in fail(source | {"CREDENTIAL_KEYS": new_key()}, "backup", archive)
    assert "never replaces a file" in fail(source, "backup", archive)


@pytest.mark.soak
def test_setup_and_backup_do_not_rely_on_the_defaults_of_the_server(target: dict[str, str], tmp_path: Path) -> None:
    settings = target | {"BROKER_URL": "redis://127.0.0.1:1", "PUBLIC_URL": "http://localhost"}

    assert "one-time link" in manage(settings, "setup")
    assert "violations: 0" in manage(settings, "audit_exports")
    with connect(target) as owner:
        owner.execute("ALTER ROLE exports_owner RESET ALL")
    assert "Wrote" in manage(settings, "backup", tmp_path)


@pytest.mark.soak
def test_encrypted_backup_can_be_restored_only_with_the_private_key(
    source: dict[str, str], target: dict[str, str], tmp_path: Path
) -> None:
    with run_gnupg() as gnupg:
        expired = gnupg.make_key("old@example.org", "1d", "--faked-system-time=20200101T000000")
        for key in (expired, "not a key"):
            assert "No backup was written" in fail(source | {"BACKUP_PGP_KEY": key}, "backup", tmp_path)
        manage(source | {"BACKUP_PGP_KEY": gnupg.make_key("ops@example.org")}, "backup", tmp_path)

        (archive,) = tmp_path.iterdir()
        assert archive.name.endswith(".zip.gpg")
        assert source["CREDENTIAL_KEYS"].encode() not in archive.read_bytes()
        assert "Decrypt it first" in fail(target, "restore", archive)
        (tmp_path / "backup.zip").write_bytes(gnupg.decrypt(archive.read_bytes()))

    manage(target, "restore", tmp_path / "backup.zip")
    with connect(target) as restored:
        assert restored.execute("SELECT count(*) FROM export_jobs").fetchall() == [(2,)]


def test_daily_backup_replaces_the_oldest_one_only_if_it_succeeds(source: dict[str, str], tmp_path: Path) -> None:
    directory = tmp_path / "backups"
    directory.mkdir()
    settings = source | {"BACKUP_DIR": str(directory), "EXPORT_DAILY_BACKUPS": "3"}
    oldest, *kept = (directory / f"contact-exports-daily-2020010{day}T000000Z.zip" for day in (1, 2, 3))
    manual, abandoned = directory / "contact-exports-20190101T000000Z.zip", directory / f".{oldest.name}.x.partial"
    for file in (oldest, *kept, manual, abandoned):
        file.touch()

    fail(settings | replace_program(tmp_path / "failing", "pg_dump", "exit 1"), "backup", "--daily")
    assert "cannot decrypt" in fail(settings | {"CREDENTIAL_KEYS": new_key()}, "backup", "--daily")
    max(directory.glob("contact-exports-daily-*")).unlink()
    assert (oldest.exists(), BackgroundJob.objects.exists()) == (True, False)
    manage(settings, "backup", "--daily")

    assert {file for file in directory.iterdir() if not file.stat().st_size} == {*kept, manual}
    assert len(list(directory.iterdir())) == 4
    assert BackgroundJob.objects.get(name="backup").succeeded_at


def test_backups_of_a_lost_database_prevent_a_new_one_and_are_never_replaced(
    source: dict[str, str], target: dict[str, str], tmp_path: Path
) -> None:
    archive = tmp_path / "contact-exports-daily-20200101T000000Z.zip"
    archive.touch()
    os.utime(archive, (0, 0))
    settings = {"BACKUP_DIR": str(tmp_path), "EXPORT_DAILY_BACKUPS": "1"}
    settings |= {"BROKER_URL": "redis://127.0.0.1:1", "PUBLIC_URL": "http://localhost"}

    assert "The database is empty, but there is a backup" in fail(target | settings, "setup")
    with connect(target) as database:
        assert database.execute(TABLES).fetchall() == []

    assert "older than this installation" in manage(source | settings, "backup", "--daily")
    assert archive.exists()
