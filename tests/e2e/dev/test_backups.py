"""Drills with `make run`, `make backup` and `make restore`, judged by the files that the partner receives."""

import json
import os
import re
import shutil
import subprocess
import tempfile
import uuid
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, cast

import psutil
import psycopg
import pytest
from celery import Celery
from kombu import Connection

from config.backups.archive import open_archive
from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from config.embedded.directory import StackDirectory, find_free_port
from config.embedded.postgres import DATABASE, Postgres
from config.local_installation import read_env_file
from exports.background import broker
from exports.support.program import BASE_DIR
from tests.support.console.pages import text_of
from tests.support.constants import PASSWORD
from tests.support.dependencies import skip_or_fail
from tests.support.docs.pages import get_example
from tests.support.gnupg import run_gnupg
from tests.support.installation import (
    TIMEOUT_SECONDS,
    Client,
    count_publications,
    make_run,
    manage,
    run_python,
    seed_partner,
    wait_for,
)
from tests.support.processes import Process
from tests.support.rewinds import REVIEW_URL, finish_review, submit_decisions
from tests.support.roles import RoleClient
from tests.support.servers.postgres import NON_DURABLE_OPTIONS
from tests.support.servers.stack_process import find_processes

pytestmark = pytest.mark.processes

SETTINGS = f"MASTER_SECRET={'m' * 32}\nEXPORT_SECOND_FACTOR=false\nEXPORT_HEARTBEAT_SECONDS=0.5\n"
DAILY_BACKUP = 'RUN_DIR="$ROOT/run data" .venv/bin/python manage.py backup --daily'
OLD_PROGRAMS = Path("/usr/lib/postgresql/15/bin")


@pytest.fixture
def root() -> Iterator[Path]:
    """Return a parent for data directories. PostgreSQL's account can reach it, so they contain their databases."""
    path = Path(tempfile.mkdtemp(prefix="backup drill "))
    path.chmod(0o711)
    yield path
    for lock in path.glob("*/lock"):
        StackDirectory(lock.parent).remove()
    shutil.rmtree(path)


def run_shell(script: str, root: Path) -> subprocess.CompletedProcess[str]:
    # --old-file keeps make from reinstalling packages while other tests use them.
    script = f'make() {{ command make --old-file=.venv/.has-demo "$@"; }}\n{script}'
    environment = {"PATH": os.environ["PATH"], "ROOT": str(root), "XDG_STATE_HOME": str(root / "state")}
    command = ["/bin/sh", "-ec", script]
    return subprocess.run(
        command, cwd=BASE_DIR, env=environment, capture_output=True, text=True, check=False, timeout=TIMEOUT_SECONDS
    )


def succeed(script: str, root: Path) -> str:
    result = run_shell(script, root)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def query(directory: Path, statement: str) -> Any:
    with psycopg.connect(read_env_file(directory / "env")["DATABASE_URL"]) as database:
        ((value,),) = database.execute(statement)
    return value


@contextmanager
def suspend_servers(directory: Path) -> Iterator[None]:
    """Suspend PostgreSQL and Redis, so that a copy of their directory is like a disk snapshot."""
    with ExitStack() as resume:
        for name in ("postgres", "broker"):
            server = find_server(directory, name)
            server.suspend()
            resume.callback(server.resume)
            for child in server.children():
                with suppress(psutil.NoSuchProcess):
                    child.suspend()
                    resume.callback(child.resume)
        yield


def find_server(directory: Path, name: str) -> psutil.Process:
    return psutil.Process(json.loads((directory / f"processes/{name}.json").read_text())["pid"])


def try_to_send(client: Client, service: Process, directory: Path, exports: list[str]) -> None:
    """End the exports' wait, replay their old messages, and return once a worker has refused or claimed each."""
    with Celery(set_as_current=False) as app, Connection(read_env_file(directory / "env")["BROKER_URL"]) as connection:
        for export in exports:
            client.call(f"{export}/send-now/", {})
            app.send_task(broker.RUN_EXPORT, [export], queue=broker.EXPORTS_QUEUE, connection=connection)
    log = directory / "logs/serve.log"

    def is_refused(export: str) -> bool:
        lines = [line for line in log.read_text().splitlines() if "export_held" in line and "restored" in line]
        return any(export in line for line in lines)

    wait_for(service, lambda: all(is_refused(each) or client.call(f"{each}/")["attempt_count"] for each in exports))


@pytest.mark.soak
@pytest.mark.timeout(600)  # It starts dozens of processes, one after another.
def test_neither_a_restore_nor_a_copied_directory_sends_anything_twice(
    stack: Stack, partner: PartnerAccount, root: Path
) -> None:
    directory, port = root / "run data", find_free_port()
    directory.mkdir()
    (directory / "settings.env").write_text(SETTINGS)
    located = {"RUN_DIR": str(directory)}

    with make_run(directory, port, root / "original.log") as service:
        people = [{"username": "ann", "password": PASSWORD, "group": None}]
        client = Client(port, seed_partner(located, partner, root, people))
        first = client.wait_for_file(service, client.create())
        tomorrow = (datetime.now(UTC) + timedelta(days=1)).isoformat()
        cancelled, delivered = client.create(not_before=tomorrow), client.create(not_before=tomorrow)

        wait_for(service, lambda: query(directory, "SELECT count(*) FROM background_jobs WHERE name = 'backup'"))
        (daily,) = directory.glob("backups/*")
        with open_archive(daily) as archive:
            assert archive.settings["MASTER_SECRET"] in SETTINGS
            assert "PUBLIC_URL" not in archive.settings  # It was chosen for this run.

        before_backup = query(directory, "SELECT checked_at FROM database_identity")
        assert "secrets" in succeed('make backup RUN_DIR="$ROOT/run data" TO="$ROOT/backup.zip"', root)
        after_backup = query(directory, "SELECT clock_timestamp()")
        with suspend_servers(directory):
            succeed('cp -a "$ROOT/run data" "$ROOT/copy"', root)

        os.truncate(directory / "logs/broker.log", 11 * 2**20)
        wait_for(service, (directory / "logs/broker.log.1").exists)
        find_server(directory, "postgres").kill()
        service.wait_for("Restarted postgres", TIMEOUT_SECONDS)
        wait_for(service, lambda: client.get("/healthz/ready").ok)
        client.call(f"{cancelled}/cancellation-requests/", {"request_id": str(uuid.uuid4())})
        client.call(f"{delivered}/send-now/", {})
        second = client.wait_for_file(service, delivered)
    for file in partner.directory.iterdir():
        file.unlink()  # The partner collects its files, so their names no longer prevent a second delivery.

    succeed('mv "$ROOT/run data" "$ROOT/original"; mv "$ROOT/copy" "$ROOT/run data"', root)
    with make_run(directory, port, root / "copy.log") as service:
        try_to_send(client, service, directory, [cancelled, delivered])
        assert count_publications(stack, partner) == {first: 1, second: 1}
        assert list(directory.glob("backups/*")) == [daily]  # A restart does not use up the daily backups.

    restore = 'make restore RUN_DIR="$ROOT/run data" FROM="$ROOT/backup.zip"'
    assert "never replaces data" in run_shell(restore, root).stderr
    succeed(f'mv "$ROOT/run data" "$ROOT/copy"; {restore}', root)
    with make_run(directory, port, root / "restored.log") as service:
        new = client.create()
        try_to_send(client, service, directory, [cancelled, delivered])
        assert count_publications(stack, partner) == {first: 1, second: 1}

        client.sign_in()
        wait_for(service, lambda: "Checking" not in text_of(client.get(REVIEW_URL)))
        assert before_backup <= query(directory, "SELECT lost_from FROM database_rewinds") < after_backup
        submit_decisions(cast("RoleClient", client), {cancelled: "drop", delivered: "drop"})
        assert finish_review(cast("RoleClient", client)).status_code == 302

        third = client.wait_for_file(service, new)
        assert [client.call(f"{each}/")["status"] for each in (cancelled, delivered)] == ["Canceled", "Canceled"]
        assert "violations: 0" in manage(located, "audit_exports")
    assert count_publications(stack, partner) == {first: 1, second: 1, third: 1}


@pytest.mark.soak
def test_documented_commands_move_an_installation_to_a_newer_postgres(partner: PartnerAccount, root: Path) -> None:
    if not (OLD_PROGRAMS / "postgres").exists():
        skip_or_fail("PostgreSQL 15 is not installed")
    directory = root / "run data"
    settings = {"MASTER_SECRET": "m" * 32, "BROKER_URL": "redis://127.0.0.1:1", "PUBLIC_URL": "http://localhost"}
    with closing(StackDirectory(directory)) as old:
        (directory / "settings.env").write_text(SETTINGS)
        postgres = Postgres(old, OLD_PROGRAMS, NON_DURABLE_OPTIONS)
        postgres.start()
        settings["DATABASE_URL"] = postgres.url(database=DATABASE)
        manage(settings, "setup")
        seed_partner(settings, partner, root)

    commands = get_example("reference/installation.md", "run-data-old", "sh")
    commands = commands.replace("run-data", '"$ROOT/run data"').replace("=conda", "=wheels")
    commands = commands.replace("contact-exports", ".venv/bin/python manage.py")
    succeed(f'export RUN_DIR="$ROOT/run data"\n{commands}', root)

    assert (root / "run data-old/postgres/data/PG_VERSION").read_text() == "15\n"
    assert (root / "run data/postgres/data/PG_VERSION").read_text() == "18\n"
    assert find_processes(root) == []
    with closing(StackDirectory(directory)) as new:
        postgres = Postgres(new)
        postgres.start()
        with psycopg.connect(postgres.url(database=DATABASE)) as database:
            assert database.execute("SELECT count(*), exports_frozen() FROM contacts").fetchall() == [(25, True)]
        settings = read_env_file(directory / "settings.env") | {"DATABASE_URL": postgres.url(database=DATABASE)}
        assert manage(settings, "provision_roles", "--check") == ""
        assert re.match(r"[1-9]\d* credentials are encrypted", manage(settings, "reencrypt_credentials"))


def test_make_run_refuses_an_unfinished_restore(tmp_path: Path) -> None:
    (tmp_path / "restoring").touch()
    assert "Run `make restore` again" in run_python({}, "manage.py", "run", tmp_path).stderr


@pytest.fixture
def stopped(root: Path) -> Path:
    """Return the directory of an installation that is not running and has one daily backup."""
    directory = root / "run data"
    settings = {"MASTER_SECRET": "m" * 32, "BROKER_URL": "redis://127.0.0.1:1", "PUBLIC_URL": "http://localhost"}
    with closing(StackDirectory(directory)) as opened:
        (directory / "settings.env").write_text(SETTINGS)
        postgres = Postgres(opened, options=NON_DURABLE_OPTIONS)
        postgres.start()
        manage(settings | {"DATABASE_URL": postgres.url(database=DATABASE)}, "setup")
    succeed(DAILY_BACKUP, root)
    return directory


def find_printed_commands(output: str) -> str:
    return "\n".join(re.findall(r"^    (.+)$", output, re.MULTILINE))


@pytest.mark.soak
def test_printed_commands_recover_lost_settings_and_passwords(stopped: Path, root: Path) -> None:
    (archive,) = stopped.glob("backups/*")
    for name in ("settings.env", "passwords-and-ports.json"):
        (stopped / name).unlink()
        refusal = run_shell('make run RUN_DIR="$ROOT/run data"', root).stderr

        succeed(find_printed_commands(refusal).replace("ARCHIVE", f"'{archive}'"), root)

        assert (stopped / name).exists()
    assert read_env_file(stopped / "settings.env")["MASTER_SECRET"] in SETTINGS
    assert (root / "run data-damaged/backups" / archive.name).exists()


@pytest.mark.soak
def test_plain_archives_are_named_and_expire_after_backups_are_moved_and_encrypted(stopped: Path, root: Path) -> None:
    (plain,) = stopped.glob("backups/*")
    with run_gnupg() as gnupg:
        (root / "key.asc").write_text(gnupg.make_key("ops@example.org"))
    added = f"BACKUP_DIR='{root}/disk'\nBACKUP_PGP_KEY_FILE='{root}/key.asc'\nEXPORT_DAILY_BACKUPS=2\n"
    (stopped / "settings.env").write_text(SETTINGS + added)

    assert f"rm '{plain}'" in succeed(DAILY_BACKUP, root)
    assert plain.exists()
    succeed(DAILY_BACKUP, root)

    assert not plain.exists()
    assert [file.suffix for file in root.glob("disk/*")] == [".gpg", ".gpg"]
