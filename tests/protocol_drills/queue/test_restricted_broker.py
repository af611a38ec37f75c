"""The processes need no more of Redis than a hosted service gives to a new user."""

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import redis

from config.dev.stack import Stack
from config.embedded.directory import LOOPBACK
from exports.states import Status
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, Recipient
from tests.support.installation import run_service, wait_for
from tests.support.processes import worker_environment
from tests.support.queries import reload

pytestmark = [pytest.mark.processes, pytest.mark.django_db(transaction=True, databases=ALIASES)]


@pytest.fixture
def url_without_channels(stack: Stack, empty_broker: redis.Redis) -> Iterator[str]:
    """Yield the URL of a user as Redis 7 creates one. Older servers grant all channels unless they are reset."""
    commands = ["+@all", "-@dangerous"]
    empty_broker.acl_setuser("app", enabled=True, passwords=["+x"], keys=["*"], commands=commands, reset_channels=True)
    empty_broker.acl_log_reset()
    yield f"redis://app:x@{LOOPBACK}:{stack.broker.port}/0"
    empty_broker.acl_deluser("app")


def test_user_without_channels_is_refused_nothing(
    url_without_channels: str, empty_broker: redis.Redis, recipient: Recipient, spool: Path
) -> None:
    command = [sys.executable, "manage.py", "serve", "worker", "dispatcher", "beat"]
    with run_service(command, worker_environment(url_without_channels, spool), spool.parent / "serve.log") as service:
        job = ExportFactory.create(destination=recipient.destination)
        wait_for(service, lambda: reload(job).status == Status.COMPLETED or empty_broker.acl_log())

    assert empty_broker.acl_log() == []
    assert "process_restarted" not in service.read_output()
    assert len(recipient.list_files()) == 1
