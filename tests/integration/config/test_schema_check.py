"""Processes refuse a database whose migrations are not exactly those of their release."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import psycopg
import pytest
from django.conf import settings
from django.db import connection, connections
from django.db.migrations.recorder import MigrationRecorder
from django.test import Client

from config import startup
from config.cli import load_application
from config.dev.stack import Stack
from config.embedded.directory import find_free_port
from config.processes import EXIT_MISCONFIGURED
from exports import __version__
from exports.compat.connection_params import get_connection_params
from exports.database.schema import find_mismatch
from exports.support.program import BASE_DIR
from tests.support.constants import ALIASES
from tests.support.factories import UserFactory
from tests.support.installation import manage, run_python
from tests.support.processes import worker_environment

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LATEST = max(file.stem for file in (BASE_DIR / "exports/migrations").glob("0*.py"))
NEWER = "Install the newer release again, or restore a backup"
OLDER = "Make a backup, stop all processes, and run `manage.py setup`."


@contextmanager
def migrations(*, added: str = "", removed: str = "") -> Iterator[None]:
    """Temporarily record that the test database has another migration, or lacks one. Both are `app.name`."""
    recorder = MigrationRecorder(connection)
    changes = [(added, recorder.record_applied, recorder.record_unapplied)] if added else []
    changes += [(removed, recorder.record_unapplied, recorder.record_applied)] if removed else []
    for name, change, _ in changes:
        change(*name.split("."))
    try:
        yield
    finally:
        for name, _, undo in changes:
            undo(*name.split("."))


@pytest.fixture
def environment(stack: Stack, spool: Path) -> dict[str, str]:
    variables = worker_environment(stack.broker.url(), spool, WEB_BIND=f"127.0.0.1:{find_free_port()}")
    del variables["EXPORT_ROLE"]
    return variables


@pytest.mark.soak_except("serve worker")
@pytest.mark.parametrize("command", ["serve worker", "serve web", "audit_exports"])
def test_process_refuses_a_newer_schema(environment: dict[str, str], command: str) -> None:
    """Every process starts in one of these three ways: through Celery, gunicorn or manage.py."""
    with migrations(added="exports.9000_future"):
        result = run_python(environment, "manage.py", *command.split())

    assert result.returncode == EXIT_MISCONFIGURED, result.stderr
    assert f"exports.9000_future, which version {__version__} does not know. {NEWER}" in result.stderr
    assert "Traceback" not in result.stderr


@pytest.mark.parametrize("command", ["dispatch_outbox", "remove_expired", "import_objections", "createsuperuser"])
def test_command_runs_the_startup_checks(monkeypatch: pytest.MonkeyPatch, command: str) -> None:
    checked: list[str] = []
    monkeypatch.setattr(startup, "check", checked.append)
    monkeypatch.setattr("django.setup", lambda: None)
    monkeypatch.setattr(os, "environ", os.environ.copy())

    load_application(command)

    assert checked == [command]


def read_mismatch(alias: str) -> str | None:
    with psycopg.connect(**get_connection_params(connections[alias]), autocommit=True) as session:
        return find_mismatch(session)


@pytest.mark.parametrize("alias", settings.DATABASES)
def test_each_role_notices_a_newer_schema(alias: str) -> None:
    with migrations(added="exports.9000_future"):
        assert NEWER in str(read_mismatch(alias))


@pytest.mark.parametrize(
    ("changes", "advice"),
    [
        ({"removed": f"exports.{LATEST}"}, OLDER),
        ({"removed": "sessions.0001_initial"}, OLDER),
        ({"added": "exports.0022_draft", "removed": f"exports.{LATEST}"}, "comes from an unreleased version"),
    ],
)
def test_older_schema_is_a_mismatch(changes: dict[str, str], advice: str) -> None:
    with migrations(**changes):
        assert advice in str(read_mismatch("dispatcher"))


@pytest.mark.soak_except("migrate")
@pytest.mark.parametrize("command", ["provision_roles", "migrate", "reencrypt_credentials"])
def test_owner_does_not_touch_a_newer_schema(environment: dict[str, str], command: str) -> None:
    with migrations(added="exports.9000_future"):
        result = run_python(environment, "manage.py", command)

    assert result.returncode == 1
    assert NEWER in result.stderr


def test_version_is_shown_by_a_command_and_in_the_console(web_client: Client, tmp_path: Path) -> None:
    assert manage({"PATH": os.environ["PATH"], "RUN_DIR": str(tmp_path)}, "version") == f"{__version__}\n"
    web_client.force_login(UserFactory.create(is_superuser=True))
    assert f"Version {__version__}" in web_client.get("/admin/", follow=True).text
