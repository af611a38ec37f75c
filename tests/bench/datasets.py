"""Builds large data sets in databases of their own, with triggers disabled."""

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import psycopg
from django.db import connections
from psycopg import sql

from config.embedded.postgres import DATABASE
from tests.bench.bench import Bench

FillFunction = Callable[[Bench, psycopg.Connection], None]


@contextmanager
def create(bench: Bench, name: str, fill: FillFunction, template: str = DATABASE) -> Iterator[str]:
    """Yield the name of a copy of `template` that `fill` has populated, and drop the copy afterwards."""
    with bench.session(database="postgres") as superuser_connection:
        _copy(superuser_connection, template, name)
        try:
            start = time.monotonic()
            with _as_owner_without_triggers(bench, name) as owner:
                fill(bench, owner)
                owner.execute("RESET ROLE")
                owner.execute("VACUUM ANALYZE")
            bench.report(f"built {name} in {time.monotonic() - start:.0f} s")
            yield name
        finally:
            superuser_connection.execute(sql.SQL("DROP DATABASE {} WITH (FORCE)").format(sql.Identifier(name)))


def _copy(superuser_connection: psycopg.Connection, template: str, name: str) -> None:
    """Copy a database. Sessions on the source database are terminated first, as PostgreSQL requires."""
    connections.close_all()
    superuser_connection.execute(sql.SQL("DROP DATABASE IF EXISTS {} WITH (FORCE)").format(sql.Identifier(name)))
    superuser_connection.execute(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = %s", [template]
    )
    copy = sql.SQL("CREATE DATABASE {} TEMPLATE {} STRATEGY file_copy OWNER exports_owner")
    superuser_connection.execute(copy.format(sql.Identifier(name), sql.Identifier(template)))


@contextmanager
def _as_owner_without_triggers(bench: Bench, database: str) -> Iterator[psycopg.Connection]:
    """Yield a database connection that uses the table owner's role.

    Triggers and foreign key checks are disabled on this connection.
    """
    with bench.session(database=database) as session:
        session.execute("SET session_replication_role = replica")
        session.execute("SET synchronous_commit = off")
        session.execute("SET ROLE exports_owner")
        yield session
