"""Each worker cleans up the spool directory on its own machine, even if Celery beat is not running."""

import os
import uuid
from pathlib import Path

import pytest

from config.dev.stack import Stack
from exports.files.spool import file_name
from tests.support.processes import running_worker, worker_environment
from tests.support.waiting import wait_until


@pytest.mark.soak
@pytest.mark.processes
@pytest.mark.usefixtures("empty_broker")
@pytest.mark.django_db(transaction=True, databases=["default", "worker"])
def test_each_worker_cleans_its_own_spool_directory(stack: Stack, tmp_path: Path) -> None:
    abandoned = [create_abandoned_file(tmp_path / host) for host in ("one", "other")]
    first, second = (worker_environment(stack.broker.url(), each.parent) for each in abandoned)
    with running_worker(first, tmp_path / "first.log"), running_worker(second, tmp_path / "second.log"):
        wait_until(lambda: not any(each.exists() for each in abandoned), 60)


def create_abandoned_file(spool: Path) -> Path:
    """Create an old spool file that belongs to no attempt."""
    spool.mkdir(mode=0o700)
    path = spool / file_name(uuid.uuid4(), uuid.uuid4())
    path.write_text("contacts")
    path.chmod(0o600)
    os.utime(path, (0, 0))
    return path
