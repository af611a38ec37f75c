"""Runs Celery processes with custom command-line options."""

import sys
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path

from tests.support.processes import Process


def running_beat(environment: Mapping[str, str], log: Path) -> AbstractContextManager[Process]:
    """Run Celery beat during the block."""
    return _run(environment, log, "beat", "--pidfile=", ready="beat_started")


def running_celery_worker(environment: Mapping[str, str], log: Path, *options: str) -> AbstractContextManager[Process]:
    """Run a worker during the block. By default, it consumes all queues of its role."""
    return _run(environment, log, "worker", "--without-gossip", "--without-mingle", *options, ready="ready.")


@contextmanager
def _run(environment: Mapping[str, str], log: Path, *arguments: str, ready: str) -> Iterator[Process]:
    process = Process([sys.executable, "-m", "celery", "-A", "config", "--quiet", *arguments], environment, log)
    try:
        process.wait_for(ready)
        yield process
    finally:
        process.end()
