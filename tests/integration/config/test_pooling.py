"""A real PgBouncer: processes work behind one in session mode and refuse to start behind any other."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from config.dev.processes import PROJECT
from tests.support.database.scratch import manage, scratch_database
from tests.support.factories import ExportFactory, Recipient
from tests.support.processes import running_dispatcher, running_worker, worker_environment
from tests.support.queries import reload
from tests.support.servers.pgbouncer import pgbouncer, through
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from collections.abc import Iterator

    from config.dev.stack import Stack


pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher", "auditor"]),
]

ROLES = ("api", "worker", "dispatcher", "auditor", "acknowledger", "migration", "admin")


@pytest.fixture
def place() -> Iterator[Path]:
    """Return a directory that the pooler's account can enter."""
    with tempfile.TemporaryDirectory(prefix="bouncer-") as name:
        Path(name).chmod(0o755)
        yield Path(name)


def behind_pooler(stack: Stack, spool: Path, role: str, port: int) -> dict[str, str]:
    environment = worker_environment(stack.broker.url(), spool, role)
    login = f"{role.upper()}_DATABASE_URL"
    return environment | {"EXPORT_ROLE": OWNS.get(role, role), login: through(port, environment[login])}


def logins() -> list[str]:
    return [os.environ[f"{role.upper()}_DATABASE_URL"] for role in ROLES]


def ended(environment: dict[str, str], *command: str) -> subprocess.CompletedProcess[str]:
    command = (sys.executable, *command)
    return subprocess.run(
        command, cwd=PROJECT, env=environment, capture_output=True, text=True, check=False, timeout=120
    )


OWNS = {"migration": "owner"}
"""The role of who prepares the database, by the address it is reached at."""
COMMANDS = {
    "worker": ("-m", "celery", "-A", "config", "worker"),
    "dispatcher": ("manage.py", "dispatch_outbox"),
    "api": ("-c", "import config.wsgi"),
    "migration": ("manage.py", "migrate"),
}


@pytest.mark.parametrize(
    ("role", "mode"),
    [("worker", "transaction"), ("dispatcher", "statement"), ("api", "transaction"), ("migration", "transaction")],
)
def test_no_process_starts_behind_a_pooler_that_lends_sessions(
    mode: str, role: str, stack: Stack, spool: Path, place: Path
) -> None:
    with pgbouncer(place, stack.postgres.port, logins(), mode) as port:
        refused = ended(behind_pooler(stack, spool, role, port), *COMMANDS[role])

    assert refused.returncode != 0
    assert "through a pooler that lends its sessions" in refused.stderr
    assert "session mode" in refused.stderr
    assert "Traceback" not in refused.stderr


def test_a_database_is_made_and_migrated_through_a_pooler_in_session_mode(
    stack: Stack, admin_url: str, place: Path
) -> None:
    with (
        pgbouncer(place, stack.postgres.port, logins(), "session") as port,
        scratch_database(admin_url) as scratch,
    ):
        urls = {name: url for name, url in scratch.environment.items() if name.endswith("_DATABASE_URL")}
        pooled = {name: through(port, url) for name, url in urls.items()}
        for command in ("provision_roles", "migrate"):
            manage(scratch, command, **pooled)


def test_a_worker_behind_a_pooler_in_session_mode_works(
    stack: Stack, spool: Path, recipient: Recipient, place: Path
) -> None:
    with (
        pgbouncer(place, stack.postgres.port, logins(), "session") as port,
        running_worker(behind_pooler(stack, spool, "worker", port), spool.parent / "worker.log", slots=1),
        running_dispatcher(behind_pooler(stack, spool, "dispatcher", port), spool.parent / "dispatcher.log"),
    ):
        job = ExportFactory.create(destination=recipient.destination)
        wait_until(lambda: reload(job).status == "Completed", 60)
