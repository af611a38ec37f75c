"""Processes refuse a database whose migrations are not exactly those of their release."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from django.db import connection
from django.db.migrations.recorder import MigrationRecorder
from django.test import Client

from config.dev.stack import Stack
from config.embedded.directory import find_free_port
from config.embedded.processes import PROJECT
from config.processes import EXIT_MISCONFIGURED, PROCESSES
from exports import __version__
from tests.support.constants import ALIASES
from tests.support.factories import UserFactory
from tests.support.installation import manage, run_python
from tests.support.processes import worker_environment

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LATEST = max(file.stem for file in (PROJECT / "exports/migrations").glob("0*.py"))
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


COMMANDS = [
    *(f"serve {name}" for name, process in PROCESSES.items() if process.roles),
    *("audit_exports", "remove_expired --once", "import_objections x --tenant x", "createsuperuser"),
]


@pytest.mark.parametrize("command", COMMANDS)
def test_process_refuses_a_newer_schema(environment: dict[str, str], command: str) -> None:
    with migrations(added="exports.9000_future"):
        result = run_python(environment, "manage.py", *command.split())

    assert result.returncode == EXIT_MISCONFIGURED, result.stderr
    assert f"exports.9000_future, which version {__version__} does not know. {NEWER}" in result.stderr
    assert "Traceback" not in result.stderr


@pytest.mark.parametrize(
    ("changes", "advice"),
    [
        ({"removed": f"exports.{LATEST}"}, OLDER),
        ({"removed": "sessions.0001_initial"}, OLDER),
        ({"added": "exports.0022_draft", "removed": f"exports.{LATEST}"}, "comes from an unreleased version"),
    ],
)
def test_process_refuses_an_older_schema(environment: dict[str, str], changes: dict[str, str], advice: str) -> None:
    with migrations(**changes):
        result = run_python(environment, "manage.py", "dispatch_outbox", "--once")

    assert result.returncode == EXIT_MISCONFIGURED, result.stderr
    assert advice in result.stderr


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
    assert f"\n## {__version__} - " in (PROJECT / "CHANGELOG.md").read_text()
