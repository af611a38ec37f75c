"""What every part is given: durable servers of its own, the project's processes, and an empty database."""

import os
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

import psycopg
import redis

from config.dev.postgres import DATABASE
from config.dev.processes import Process
from config.dev.stack import Stack

DURABLE = (
    "fsync=on",
    "synchronous_commit=on",
    "full_page_writes=on",
    "autovacuum=on",
    # Sizes of a small server; both sides of every ratio run on it.
    "shared_buffers=512MB",
    "max_wal_size=4GB",
)
"""A database that loses nothing when the machine loses power."""


@dataclass(frozen=True, slots=True)
class Sizes:
    """How large the data sets are."""

    finished_jobs: int = 1_000_000
    stale_jobs: int = 1_000_000
    expired_jobs: int = 100_000
    imported_contacts: int = 1_000_000
    contacts: int = 5_000_000
    delta_contacts: int = 1_000_000


@dataclass
class Bench:
    """The servers of this run and the variables that lead to them."""

    stack: Stack
    values: Mapping[str, str]
    sizes: Sizes
    report: Callable[[str], None]
    _numbers: dict[str, int] = field(default_factory=dict)

    @property
    def directory(self) -> Path:
        """A place for files of the run, on the disk of the database where that is possible."""
        return self.stack.directory.path

    def url(self, role: str = "postgres", database: str = DATABASE) -> str:
        """Return the address of a database for a role (exports_api, …), or for the superuser."""
        return self.stack.postgres.url(role, database)

    @contextmanager
    def session(self, role: str = "postgres", database: str = DATABASE) -> Iterator[psycopg.Connection]:
        """Lend an autocommit session of a role."""
        with psycopg.connect(self.url(role, database), autocommit=True) as connection:
            yield connection

    def empty(self) -> None:
        """Remove every tenant with all it has, and every message, so that no part measures what another one left."""
        with redis.Redis.from_url(self.values["BROKER_URL"]) as broker:
            broker.flushdb()
        with self.session() as owner:
            owner.execute("TRUNCATE tenants, export_jobs, export_attempt_events, outbox, attempt_progress CASCADE")
            owner.execute("VACUUM ANALYZE")

    @contextmanager
    def process(
        self, name: str, command: Sequence[str], role: str, *, descriptor: int | None = None, **variables: str
    ) -> Iterator[Process]:
        """Run `python …` as a process of this role until the block ends; its output is a log of that name."""
        self._numbers[name] = self._numbers.get(name, 0) + 1
        unique = f"{name}-{self._numbers[name]}"
        environment = {**self.values, "PYTHONUNBUFFERED": "1", "EXPORT_ROLE": role, **variables}
        processes, inherited = self.stack.processes, () if descriptor is None else (descriptor,)
        try:
            yield processes.start(unique, [sys.executable, *command], environment=environment, pass_fds=inherited)
        finally:
            processes.stop([unique])

    def alias(self, name: str, role: str, database: str) -> str:
        """Let Django reach another database under a role's login; return the alias."""
        from django.db import connections  # noqa: PLC0415 - Django is set up after this module is read

        connections.databases[name] = {**connections.databases[role], "NAME": database}
        return name


def set_up_django(values: Mapping[str, str]) -> None:
    """Make this process one that may write as any role: the settings of the tests, on the run's own servers."""
    os.environ.update(values)
    os.environ.update({"DJANGO_SETTINGS_MODULE": "config.settings.test", "EXPORT_ROLE": "worker"})
    import django  # noqa: PLC0415 - it reads the environment that was just set

    django.setup()
