"""The broker found by a real Redis Sentinel."""

import re
from pathlib import Path
from typing import Any

from kombu import Connection

from config.celery import configure
from config.dev.broker import find_valkey_server
from config.dev.directory import LOOPBACK, StackDirectory
from config.dev.stack import Stack
from exports.queue.broker import count_waiting

WATCHING = """\
sentinel monitor exports {host} {port} 1
sentinel auth-pass exports {password}
"""


def test_messages_go_to_the_server_that_the_sentinel_names(stack: Stack, tmp_path: Path, settings: Any) -> None:
    settings.BROKER_MASTER = "exports"
    (password,) = re.findall(r"//:(.+)@", stack.broker.url())
    configuration = tmp_path / "sentinel.conf"
    configuration.write_text(WATCHING.format(host=LOOPBACK, port=stack.broker.port, password=password))
    directory = StackDirectory(tmp_path / "sentinel")
    try:
        port = directory.start_server(
            "sentinel",
            lambda port: [find_valkey_server(), configuration, "--port", str(port), "--sentinel"],
            ready="+monitor master exports",
            cwd=tmp_path,
        )
        address = f"sentinel://:{password}@{LOOPBACK}:{port}/1"
        options = configure()["broker_transport_options"]
        with Connection(address, transport_options=options) as connection, connection.SimpleQueue("sentinel") as queue:
            queue.put({"id": 1})
            assert count_waiting(queue.producer, "sentinel") == 1
            assert queue.get(timeout=10).payload == {"id": 1}
    finally:
        directory.remove()
