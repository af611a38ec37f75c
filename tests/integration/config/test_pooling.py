"""Tests for running the application's processes behind PgBouncer.

The processes work if PgBouncer is in session mode. In any other mode, they refuse to start.
"""

import os
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from config.dev.stack import Stack
from config.embedded.directory import find_free_port
from config.processes import EXIT_MISCONFIGURED, PROCESSES
from tests.support.database.scratch import manage, scratch_database
from tests.support.database.sessions import repeatable_read_by_default
from tests.support.factories import ExportFactory, Recipient
from tests.support.installation import run_python
from tests.support.processes import running_dispatcher, running_worker, worker_environment
from tests.support.queries import reload
from tests.support.servers.pgbouncer import pgbouncer, through_pooler
from tests.support.waiting import wait_until

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher", "auditor"]),
]

ROLES = ("api", "worker", "dispatcher", "auditor", "acknowledger", "retention", "migration", "admin")


@pytest.fixture
def pooler_directory() -> Iterator[Path]:
    """Yield a temporary directory that PgBouncer's system account can access."""
    with tempfile.TemporaryDirectory(prefix="bouncer-") as name:
        Path(name).chmod(0o755)
        yield Path(name)


def behind_pooler(stack: Stack, spool: Path, role: str, port: int) -> dict[str, str]:
    environment = worker_environment(stack.broker.url(), spool, role)
    variable = f"{role.upper()}_DATABASE_URL"
    return environment | {
        "EXPORT_ROLE": ROLE_BY_PREFIX.get(role, role),
        variable: through_pooler(port, environment[variable]),
    }


def get_role_urls() -> list[str]:
    return [os.environ[f"{role.upper()}_DATABASE_URL"] for role in ROLES]


ROLE_BY_PREFIX = {"migration": "owner"}
"""Maps the lowercase prefix of a `<PREFIX>_DATABASE_URL` variable to an `EXPORT_ROLE` value.

An entry is needed only if the two differ.
"""
COMMANDS = {
    "worker": ("-m", "celery", "-A", "config", "worker"),
    "dispatcher": ("manage.py", "dispatch_outbox"),
    "api": ("-c", "import config.wsgi"),
    "migration": ("manage.py", "migrate"),
}


@pytest.mark.soak_except("dispatcher-statement")
@pytest.mark.parametrize(
    ("role", "mode"),
    [("worker", "transaction"), ("dispatcher", "statement"), ("api", "transaction"), ("migration", "transaction")],
)
def test_startup_fails_if_pgbouncer_is_not_in_session_mode(
    mode: str, role: str, stack: Stack, spool: Path, pooler_directory: Path
) -> None:
    with pgbouncer(pooler_directory, stack.postgres.port, get_role_urls(), mode) as port:
        result = run_python(behind_pooler(stack, spool, role, port), *COMMANDS[role])

    assert result.returncode != 0
    assert "behind a pooler that shares sessions" in result.stderr
    assert "session mode" in result.stderr
    assert "Traceback" not in result.stderr


@pytest.mark.soak
@pytest.mark.parametrize(
    "name",
    # The other processes are Celery workers too, and differ only in their queues and roles.
    [name for name, process in PROCESSES.items() if process.roles],
)
def test_every_process_with_a_database_role_refuses_to_start_with_transaction_pooling(
    name: str, stack: Stack, spool: Path, pooler_directory: Path
) -> None:
    with pgbouncer(pooler_directory, stack.postgres.port, get_role_urls(), "transaction") as port:
        environment = behind_pooler(stack, spool, PROCESSES[name].roles[0], port)
        result = run_python(environment | {"WEB_BIND": f"127.0.0.1:{find_free_port()}"}, "manage.py", "serve", name)

    assert result.returncode == EXIT_MISCONFIGURED
    assert "behind a pooler that shares sessions" in result.stderr


@pytest.mark.soak
def test_provisioning_and_migration_work_with_session_pooling(
    stack: Stack, admin_url: str, pooler_directory: Path
) -> None:
    with (
        pgbouncer(pooler_directory, stack.postgres.port, get_role_urls(), "session") as port,
        scratch_database(admin_url) as scratch,
    ):
        urls = {name: url for name, url in scratch.environment.items() if name.endswith("_DATABASE_URL")}
        pooled = {name: through_pooler(port, url) for name, url in urls.items()}
        for command in ("provision_roles", "migrate"):
            manage(scratch, command, **pooled)


@pytest.mark.soak
def test_export_is_delivered_with_session_pooling_and_another_default_isolation_level(
    stack: Stack, spool: Path, recipient: Recipient, pooler_directory: Path, admin_url: str
) -> None:
    with (
        repeatable_read_by_default(admin_url, "exports_worker"),
        pgbouncer(pooler_directory, stack.postgres.port, get_role_urls(), "session") as port,
        running_worker(behind_pooler(stack, spool, "worker", port), spool.parent / "worker.log", slots=1),
        running_dispatcher(behind_pooler(stack, spool, "dispatcher", port), spool.parent / "dispatcher.log"),
    ):
        job = ExportFactory.create(destination=recipient.destination)
        wait_until(lambda: reload(job).status == "Completed", 60)
