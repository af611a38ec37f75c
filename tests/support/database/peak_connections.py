"""Samples how many connections the application has open."""

import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass

import psycopg

SAMPLE_SECONDS = 0.1
_COUNT = "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend' AND usename LIKE %s"


@dataclass
class Peak:
    connections: int = 0


@contextmanager
def watch_connections(superuser_url: str, roles: str) -> Iterator[Peak]:
    """Record the most simultaneous connections of the roles that match a LIKE pattern, until the block ends."""
    peak = Peak()
    stopped = threading.Event()

    def sample() -> None:
        with psycopg.connect(superuser_url, autocommit=True) as session:
            while not stopped.wait(SAMPLE_SECONDS):
                ((count,),) = session.execute(_COUNT, [roles])
                peak.connections = max(peak.connections, count)

    with ThreadPoolExecutor(1) as pool:
        sampler = pool.submit(sample)
        try:
            yield peak
        finally:
            stopped.set()
    sampler.result()
