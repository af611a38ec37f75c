"""A managed Redis fails over: its address moves, and open connections stay on the old server, now read-only."""

import sys
from collections.abc import Iterator
from contextlib import ExitStack, closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import redis

from config.cache import SharedCache
from config.celery import app
from config.dev.stack import Stack
from config.embedded.broker import Broker
from config.embedded.directory import LOOPBACK, StackDirectory
from exports.background.broker import count_waiting
from exports.compat.kombu_redis import get_redis_client
from exports.database import rewinds
from exports.database.rewinds import MARK_KEY
from exports.states import Status
from tests.support.audit import find_violations
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.relay import Relay
from tests.support.installation import run_service, wait_for
from tests.support.processes import through_relay, worker_environment
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.transitions import expire_lease


@dataclass(frozen=True)
class ManagedRedis:
    url: str
    old: redis.Redis
    new: redis.Redis
    address: Relay
    new_port: int

    def fail_over(self) -> None:
        """Fail over in the worst way: neither server gets the other's data."""
        self.address.redirect(self.new_port)
        self.old.replicaof(LOOPBACK, "1")


@pytest.fixture
def managed(stack: Stack, empty_broker: redis.Redis, tmp_path: Path) -> Iterator[ManagedRedis]:
    with ExitStack() as cleanup:
        directory = cleanup.enter_context(closing(StackDirectory(tmp_path / "old")))
        directory.get_password("broker", make=lambda: stack.directory.get_password("broker"))
        broker = Broker(directory)
        broker.start()
        address = cleanup.enter_context(Relay(LOOPBACK, broker.port))
        old = cleanup.enter_context(redis.Redis.from_url(broker.url(), socket_timeout=10))
        yield ManagedRedis(through_relay(address, broker.url()), old, empty_broker, address, stack.broker.port)


def test_publisher_that_waits_for_room_leaves_the_old_server(managed: ManagedRedis) -> None:
    managed.old.lpush("exports", "message")
    with app.connection_for_write(managed.url) as connection:
        producer = connection.Producer()
        assert count_waiting(producer) == 1

        managed.fail_over()

        with pytest.raises(redis.ConnectionError):
            count_waiting(producer)
        assert count_waiting(producer) == 0


def test_cache_is_shared_again_after_a_failover(managed: ManagedRedis) -> None:
    cache = SharedCache(managed.url, {"OPTIONS": {"master_name": ""}})
    cache.set("attempts", 1)

    managed.fail_over()
    cache.set("attempts", 2)
    cache.set("attempts", 3)

    assert managed.new.get(cache.make_key("attempts")) == b"3"


@pytest.mark.django_db(transaction=True, databases=ALIASES)
def test_rewind_check_does_not_trust_the_mark_on_the_old_server(
    managed: ManagedRedis, monkeypatch: pytest.MonkeyPatch
) -> None:
    with app.connection_for_write(managed.url) as connection:
        monkeypatch.setattr(rewinds, "_get_channel", lambda: connection.default_channel)
        client: Any = get_redis_client(connection.default_channel)
        with client.client(), client.client():  # Two threads have checked at once.
            managed.fail_over()

        assert not run_as("worker", rewinds.check_for_rewind)
        assert any(run_as("worker", rewinds.check_for_rewind) for _ in range(2))
        assert managed.new.exists(MARK_KEY)


@pytest.mark.soak
@pytest.mark.processes
@pytest.mark.django_db(transaction=True, databases=ALIASES)
def test_export_of_a_killed_worker_is_delivered_once_after_a_failover(
    managed: ManagedRedis, recipient: Recipient, spool: Path
) -> None:
    command = [sys.executable, "manage.py", "serve", "worker", "maintenance", "dispatcher", "beat"]
    # The worker gets SIGKILL during its second export. For its successor, that export is the first.
    environment = worker_environment(managed.url, spool, EXPORT_FAILPOINTS="build.after=kill:2")
    with run_service(command, environment, spool.parent / "serve.log") as service:
        before = ExportFactory.create(destination=recipient.destination)
        wait_for(service, lambda: reload(before).status == Status.COMPLETED)
        wait_for(service, lambda: service.read_output().count("ready.") == 2)
        wait_for(service, lambda: managed.old.exists("imports"))  # Beat is connected too.

        managed.fail_over()
        wait_for(service, lambda: managed.new.exists(MARK_KEY))
        job = ExportFactory.create(destination=recipient.destination)
        wait_for(service, lambda: "process_restarted" in service.read_output())
        assert reload(job).status == Status.RUNNING, service.read_output()
        expire_lease(job)  # Saves a minute of waiting.
        wait_for(service, lambda: reload(job).status == Status.COMPLETED)

        assert service.read_output().count("process_restarted") == 1, "the others reconnect without a restart"

    assert reload(job).attempt_count == 2
    assert len(recipient.list_files()) == 2
    assert find_violations() == []
