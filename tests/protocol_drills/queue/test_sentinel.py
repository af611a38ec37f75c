"""Tests for sending messages through a real Redis Sentinel."""

from pathlib import Path
from typing import Any

from kombu import Connection

from config.celery import configure
from config.dev.stack import Stack
from exports.background.broker import count_waiting
from tests.support.servers.sentinel import MASTER_NAME, run_sentinel


def test_messages_can_be_sent_and_counted_through_redis_sentinel(stack: Stack, tmp_path: Path, settings: Any) -> None:
    settings.BROKER_MASTER = MASTER_NAME
    with (
        run_sentinel(stack, tmp_path) as url,
        Connection(url, transport_options=configure()["broker_transport_options"]) as connection,
        connection.SimpleQueue("sentinel", no_ack=True) as queue,
    ):
        queue.put({"id": 1})
        assert count_waiting(queue.producer, "sentinel") == 1
        assert queue.get(timeout=10).payload == {"id": 1}
