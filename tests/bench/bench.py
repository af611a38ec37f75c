"""The servers, settings and process helpers that all benchmark parts share."""

import logging
import os
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ProcessPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, field
from multiprocessing import get_context
from pathlib import Path

import psycopg
import redis
from django.contrib.admin import autodiscover

from config.dev.stack import Stack
from config.embedded.postgres import DATABASE
from config.embedded.processes import Process
from reconciliation.admin import register as register_reconciliation

DURABLE = (
    "fsync=on",
    "synchronous_commit=on",
    "full_page_writes=on",
    "autovacuum=on",
    # Sizes of a small server; both sides of every ratio run on it.
    "shared_buffers=512MB",
    "max_wal_size=4GB",
)
"""PostgreSQL options for durable commits, as in production."""


@dataclass(frozen=True, slots=True)
class Sizes:
    """The sizes of the benchmark data sets, as set by command-line options."""

    finished_jobs: int
    contacts: int
    small_contacts: int
    megabytes: int


@dataclass
class Bench:
    """The shared state of a benchmark run. `values` holds the environment variables for connecting to the servers."""

    stack: Stack
    values: Mapping[str, str]
    sizes: Sizes
    rounds: int
    report: Callable[[str], None]
    _process_counts: dict[str, int] = field(default_factory=dict)

    @property
    def directory(self) -> Path:
        """The directory for generated files, which is kept between runs."""
        return self.stack.directory.path

    def url(self, role: str = "postgres", database: str = DATABASE) -> str:
        """Return the database URL for a role, by default for the superuser."""
        return self.stack.postgres.url(role, database)

    @contextmanager
    def session(self, role: str = "postgres", database: str = DATABASE) -> Iterator[psycopg.Connection]:
        """Connect to the database as `role`, and yield the connection in autocommit mode.

        The default role is the superuser.
        """
        with psycopg.connect(self.url(role, database), autocommit=True) as connection:
            yield connection

    def delete_exports(self) -> None:
        """Delete all destinations, exports and broker messages. Contacts are kept, because importing them is slow."""
        with redis.Redis.from_url(self.values["BROKER_URL"]) as broker:
            broker.flushdb()
        with self.session() as admin:
            admin.execute(
                "TRUNCATE destinations, export_jobs, export_attempt_events, outbox, attempt_progress,"
                " exported_contacts, delta_files, delta_rows CASCADE"
            )

    def delete_tenants(self) -> None:
        """Delete all tenants and their data, including contacts cached for benchmarks."""
        with self.session() as admin:
            admin.execute("TRUNCATE tenants, contact_lookups CASCADE")

    def start_child(self) -> ProcessPoolExecutor:
        """Start a separate Django process, and return an executor for it.

        The process's peak memory can then be measured on its own.
        """
        return ProcessPoolExecutor(1, get_context("spawn"), set_up_django, (dict(self.values),))

    @contextmanager
    def process(
        self, name: str, command: Sequence[str], role: str, *, descriptor: int | None = None, **variables: str
    ) -> Iterator[Process]:
        """Run a Python subprocess until the block ends.

        `command` lists the interpreter's arguments. `role` is the value of the environment variable EXPORT_ROLE.
        """
        self._process_counts[name] = self._process_counts.get(name, 0) + 1
        unique = f"{name}-{self._process_counts[name]}"
        environment = {**self.values, "PYTHONUNBUFFERED": "1", "EXPORT_ROLE": role, **variables}
        processes = self.stack.processes
        inherited = () if descriptor is None else (descriptor,)
        try:
            yield processes.start(unique, [sys.executable, *command], environment=environment, pass_fds=inherited)
        finally:
            processes.stop([unique])

    def alias(self, name: str, role: str, database: str) -> str:
        """Register a Django database alias that connects to `database` as `role`, and return the alias."""
        from django.db import connections  # noqa: PLC0415 - Django is set up after this module is read

        connections.databases[name] = {**connections.databases[role], "NAME": database}
        return name


def set_up_django(values: Mapping[str, str]) -> None:
    """Set up Django to use the benchmark's servers.

    The test settings are used because they define a database alias for each role.
    """
    os.environ.update(values)
    os.environ.update({"DJANGO_SETTINGS_MODULE": "config.settings.test", "EXPORT_ROLE": "worker"})
    import django  # noqa: PLC0415 - it reads the environment that was just set

    django.setup()
    logging.disable(logging.WARNING)


def load_console() -> None:
    """Register the console's pages, which a worker process lacks. Call this before any part loads the URLconf."""
    autodiscover()
    register_reconciliation()
