"""Daily work follows the wall clock. While a machine sleeps, that clock moves on, and the monotonic one does not."""

import sys
from datetime import timedelta
from pathlib import Path

import pytest
from django.db.models import F

from config.dev.stack import Stack
from exports.models import BackgroundJob
from exports.support.program import BASE_DIR
from tests.support.clock import Clock
from tests.support.constants import ALIASES
from tests.support.installation import run_service
from tests.support.processes import worker_environment
from tests.support.roles import RoleClient

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=ALIASES),
]

SLEEP = timedelta(hours=26)


def is_retention_up() -> bool:
    return bool(RoleClient().get("/healthz/ready").json()["checks"]["retention"] == "ok")


@pytest.mark.soak_except("serve*")
@pytest.mark.parametrize("command", ["remove_expired", "serve retention dispatcher"])
def test_retention_runs_when_the_machine_wakes(stack: Stack, spool: Path, tmp_path: Path, command: str) -> None:
    # `serve` drops the clock's variables from its environment. libfaketime then reads this file in HOME.
    clock = Clock(tmp_path / ".faketimerc")
    environment = worker_environment(stack.broker.url(), spool, "retention") | clock.variables
    environment |= {"HOME": str(tmp_path), "PYTHONPATH": str(BASE_DIR / "tests/support/machines/clock")}
    with run_service([sys.executable, "manage.py", *command.split()], environment, tmp_path / "log") as service:
        service.wait_for("tables_pruned")
        service.until(is_retention_up)
        BackgroundJob.objects.update(succeeded_at=F("succeeded_at") - SLEEP)  # PostgreSQL keeps the real time.
        assert not is_retention_up()

        clock.set(clock.now() + SLEEP)

        service.until(is_retention_up)
    assert service.read_output().count("tables_pruned") == 2
