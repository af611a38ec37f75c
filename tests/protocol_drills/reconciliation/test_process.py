"""Tests for partner polling in a real worker process.

The process uses the `acknowledger` role and a dedicated queue.
"""

import subprocess
import sys
from pathlib import Path

import pytest

from config.dev.stack import Stack
from exports.contracts.connection_report import ConnectionReport
from exports.models import ConnectionTest, Destination, DestinationContract
from exports.support.program import BASE_DIR
from tests.support.constants import ALIASES
from tests.support.factories import ConnectionTestFactory, ExportFactory
from tests.support.processes import Process, worker_environment

pytestmark = [pytest.mark.processes, pytest.mark.django_db(transaction=True, databases=ALIASES)]


@pytest.fixture
def environment(stack: Stack, tmp_path: Path) -> dict[str, str]:
    """Return the environment variables of a partner-polling process."""
    extra = {"EXPORT_ALLOWED_NETWORKS": "127.0.0.0/8"}
    return worker_environment(stack.broker.url(), tmp_path / "none", "acknowledger", **extra)


@pytest.mark.usefixtures("empty_broker")
def test_partner_worker_runs_connection_tests_without_celery_beat(
    environment: dict[str, str], reachable: Destination, tmp_path: Path
) -> None:
    contract = DestinationContract.objects.get(destination=reachable)
    command = [sys.executable, "-m", "celery", "-A", "config", "--quiet", "worker", "-Q", "acknowledgments", "-c", "2"]
    worker = Process(command, environment, tmp_path / "log")
    try:
        worker.wait_for("ready.")
        for _ in range(2):
            test = ConnectionTestFactory.create(contract=contract)
            worker.until(ConnectionTest.objects.filter(id=test.id, finished_at__isnull=False).exists)
            test.refresh_from_db()
            assert ConnectionReport.model_validate(test.report).problem == ""
    finally:
        worker.kill()


def test_poll_partners_command_works_without_a_worker(environment: dict[str, str], reachable: Destination) -> None:
    ExportFactory.create(destination=reachable, completed=True)
    command = [sys.executable, "manage.py", "poll_partners", "--once"]
    subprocess.run(command, cwd=BASE_DIR, env=environment, check=True, timeout=60)

    reachable.refresh_from_db()
    assert reachable.polled_at is not None
