"""Run the backup and restore commands in docs/backups.md while exports are being delivered."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from django.db import connection

from config.dev.directory import StackDirectory
from config.dev.postgres import NON_DURABLE_OPTIONS, Postgres, find_postgres_programs
from config.dev.processes import PROJECT
from config.dev.stack import make_environment
from exports.models import ExportJob
from exports.states import Role, Status
from tests.support.docs.pages import get_example
from tests.support.factories import ExportFactory, Recipient
from tests.support.processes import running_dispatcher, running_worker, worker_environment

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from config.dev.stack import Stack


pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]
EXPORT_COUNT = 12


@pytest.fixture
def new_server(tmp_path: Path) -> Iterator[dict[str, str]]:
    """Start an empty PostgreSQL server, and yield the environment variables for connecting to it."""
    directory = StackDirectory(tmp_path / "new_server")
    try:
        postgres = Postgres(directory, options=NON_DURABLE_OPTIONS)
        postgres.start()
        yield make_environment("config.settings.local", lambda role: postgres.url(role, "exports"))
    finally:
        directory.remove()


def run_example(program: str, environment: Mapping[str, str], directory: Path) -> str:
    """Find the shell example for `program` in the backup guide, run it, and return its output."""
    block = get_example("backups.md", program, "sh")
    path = [str(PROJECT), str(Path(sys.executable).parent), str(find_postgres_programs()), os.environ["PATH"]]
    result = subprocess.run(
        ["/bin/sh", "-ec", block],
        cwd=directory,
        env={**environment, "PATH": ":".join(path)},
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )
    # diff exits with status 1 if the files differ.
    assert result.returncode == 0 or program == "diff", result.stdout + result.stderr
    return result.stdout


@pytest.mark.exhaustive
def test_backup_of_a_busy_database_is_consistent(
    stack: Stack, spool: Path, recipient: Recipient, new_server: dict[str, str], tmp_path: Path
) -> None:
    worker_settings = worker_environment(stack.broker.url(), spool)
    database = connection.settings_dict["NAME"]
    old_server_url = stack.postgres.url(Role.OWNER, database)
    completed = ExportJob.objects.filter(status=Status.COMPLETED)
    for _ in range(EXPORT_COUNT):
        ExportFactory.create(destination=recipient.destination)
    dispatcher_settings = worker_environment(stack.broker.url(), spool, "dispatcher")
    with (
        running_dispatcher(dispatcher_settings, tmp_path / "sent.log"),
        running_worker(worker_settings, tmp_path / "worker.log", slots=1) as worker,
    ):
        worker.until(completed.exists)
        before = {str(job.id) for job in completed.all()}
        run_example(
            "pg_dump",
            make_environment("config.settings.local", lambda role: stack.postgres.url(role, database)),
            tmp_path,
        )
        after = {str(ExportFactory.create(destination=recipient.destination).id) for _ in range(2)}
        worker.until(lambda: completed.count() == EXPORT_COUNT + len(after))

    run_example("pg_restore", new_server, tmp_path)
    command = [sys.executable, "manage.py", "audit_exports"]
    audit = subprocess.run(
        command, cwd=PROJECT, env=new_server, capture_output=True, text=True, check=False, timeout=120
    )
    assert "rewind_not_reviewed" in audit.stdout
    assert "violations: 1\n" in audit.stdout
    diff = run_example("diff", new_server | {"FIRST_SERVER": old_server_url}, tmp_path)
    ids = {line.split()[1] for line in diff.splitlines() if line.startswith(("<", ">"))}
    assert after <= ids
    assert not before & ids
