"""The embedded servers start from the files that a power failure leaves."""

from contextlib import closing
from datetime import UTC, datetime
from pathlib import Path
from uuid import uuid4

import psycopg
from redis import Redis

from config.embedded.broker import Broker
from config.embedded.directory import StackDirectory
from config.embedded.postgres import Postgres
from exports.database.rewinds import MARK_KEY, Mark


def damage_and_restart(broker: Broker, stack: StackDirectory, pattern: str) -> None:
    stack.processes.stop(["broker"])
    (file,) = stack.path.glob(f"broker/appendonlydir/{pattern}")
    file.write_bytes(file.read_bytes() + bytes(4096))
    broker.start()


def test_broker_with_damaged_data_keeps_only_the_last_high_water_mark(directory: Path) -> None:
    with closing(StackDirectory(directory)) as stack:
        broker = Broker(stack)
        broker.start()
        damage_and_restart(broker, stack, "*.incr.aof")  # There is no mark yet.

        for pattern in ("*.incr.aof", "*.manifest"):
            with Redis.from_url(broker.url(), socket_timeout=10) as client:
                for _ in range(2):
                    mark = Mark(installation_id=uuid4(), checked_at=datetime.now(UTC)).model_dump_json()
                    client.set(MARK_KEY, mark)
                client.lpush("exports", "message")

            damage_and_restart(broker, stack, pattern)

            with Redis.from_url(broker.url(), socket_timeout=10, decode_responses=True) as client:
                assert client.keys() == [MARK_KEY]
                assert client.get(MARK_KEY) == mark


def test_postgres_starts_although_its_pid_file_has_no_pid(directory: Path) -> None:
    with closing(StackDirectory(directory)) as stack:
        postgres = Postgres(stack)
        postgres.start()
        for content in (b"", bytes(90)):
            postgres.stop()
            (directory / "postgres/data/postmaster.pid").write_bytes(content)

            postgres.start()

            psycopg.connect(postgres.url(), connect_timeout=10).close()
