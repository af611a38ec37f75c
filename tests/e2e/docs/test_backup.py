"""The guide's backup, taken while exports run, restored on another server, and compared with the first."""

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
from tests.support.docs.pages import blocks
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
EXPORTS = 12


@pytest.fixture
def second(tmp_path: Path) -> Iterator[dict[str, str]]:
    """Run an empty server; yield what a process needs that is to use it."""
    directory = StackDirectory(tmp_path / "second")
    try:
        postgres = Postgres(directory, options=NON_DURABLE_OPTIONS)
        postgres.start()
        yield make_environment("config.settings.local", lambda role: postgres.url(role, "exports"))
    finally:
        directory.remove()


def run_block(words: str, environment: Mapping[str, str], directory: Path) -> str:
    """Run the one block of the guide that has these words, in a directory of its own; return what it printed."""
    (block,) = [body for body in blocks(PROJECT / "docs/backups.md", "sh") if words in body]
    path = [str(PROJECT), str(Path(sys.executable).parent), str(find_postgres_programs()), os.environ["PATH"]]
    done = subprocess.run(
        ["/bin/sh", "-ec", block],
        cwd=directory,
        env={**environment, "PATH": ":".join(path)},
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )
    assert done.returncode == 0 or words == "diff", done.stdout + done.stderr  # diff ends with 1 where it found any
    return done.stdout


def test_a_backup_taken_while_exports_run_is_whole_elsewhere_and_tells_what_came_after_it(
    stack: Stack, spool: Path, recipient: Recipient, second: dict[str, str], tmp_path: Path
) -> None:
    own = worker_environment(stack.broker.url(), spool)
    database = connection.settings_dict["NAME"]
    first = stack.postgres.url(Role.OWNER, database)
    completed = ExportJob.objects.filter(status=Status.COMPLETED)
    for _ in range(EXPORTS):
        ExportFactory.create(destination=recipient.destination)
    dispatching = worker_environment(stack.broker.url(), spool, "dispatcher")
    with (
        running_dispatcher(dispatching, tmp_path / "sent.log"),
        running_worker(own, tmp_path / "worker.log", slots=1) as worker,
    ):
        worker.until(completed.exists)
        before = {str(job.id) for job in completed.all()}
        run_block(
            "pg_dump",
            make_environment("config.settings.local", lambda role: stack.postgres.url(role, database)),
            tmp_path,
        )
        after = {str(ExportFactory.create(destination=recipient.destination).id) for _ in range(2)}
        worker.until(lambda: completed.count() == EXPORTS + len(after))

    run_block("pg_restore", second, tmp_path)
    command = [sys.executable, "manage.py", "audit_exports"]
    audited = subprocess.run(command, cwd=PROJECT, env=second, capture_output=True, text=True, check=False, timeout=120)
    assert "rewind_not_reviewed" in audited.stdout
    assert "violations: 1\n" in audited.stdout
    different = run_block("diff", second | {"FIRST_SERVER": first}, tmp_path)
    ids = {line.split()[1] for line in different.splitlines() if line.startswith(("<", ">"))}
    assert after <= ids
    assert not before & ids
