"""Fixtures that connect to the test database directly, as the superuser or as an application role."""

from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import psycopg
import pytest
from django.db import connections
from psycopg.conninfo import conninfo_to_dict, make_conninfo

from tests.support.database.guards import Connect, Sandbox
from tests.support.database.sessions import ALIAS_BY_ROLE

HERE = Path(__file__).parent


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Add the `django_db` marker to each test in this directory that does not already have it."""
    for item in items:
        if item.path.is_relative_to(HERE) and item.get_closest_marker("django_db") is None:
            item.add_marker(pytest.mark.django_db)


@pytest.fixture(scope="session")
def database(request: pytest.FixtureRequest, admin_url: str) -> str:
    """Return the superuser's connection string for the test database."""
    request.getfixturevalue("django_db_setup")
    return make_conninfo(admin_url, dbname=connections["default"].settings_dict["NAME"])


@pytest.fixture(scope="module")
def _superuser(database: str) -> Iterator[psycopg.Connection[Any]]:
    with psycopg.connect(database) as connection:
        yield connection


@pytest.fixture
def sandbox(_superuser: psycopg.Connection[Any]) -> Iterator[Sandbox]:
    """Return a transaction that is rolled back when the test ends."""
    with _superuser.transaction(force_rollback=True):
        yield Sandbox(_superuser)


@pytest.fixture
def connect_as(database: str) -> Iterator[Connect]:
    """Return a function that opens a new database connection as the given role."""
    with ExitStack() as opened:
        yield lambda role: opened.enter_context(_session(role, database))


@pytest.fixture(scope="module")  # other modules check for leaked sessions
def shared_connection(database: str) -> Iterator[Connect]:
    """Return a function that maps a role to its database connection, shared within a test module."""
    with ExitStack() as opened:
        sessions = {role: opened.enter_context(_session(role, database)) for role in ALIAS_BY_ROLE}
        sessions["exports_auditor"].execute("SET default_transaction_read_only = off")
        yield lambda role: sessions[role]


def _session(role: str, database: str) -> psycopg.Connection[Any]:
    name = conninfo_to_dict(database)["dbname"]
    return psycopg.connect(**_get_credentials(role), dbname=name, autocommit=True)


def _get_credentials(role: str) -> dict[str, Any]:
    settings = connections[ALIAS_BY_ROLE[role]].settings_dict
    return {
        "host": settings["HOST"],
        "port": settings["PORT"],
        "user": settings["USER"],
        "password": settings["PASSWORD"],
    }


@pytest.fixture
def truncate_after(connect_as: Connect) -> Iterator[None]:
    """Empty the export tables after a test that commits its changes."""
    yield
    connect_as("exports_owner").execute(
        "TRUNCATE export_jobs, deliveries, export_attempt_events, cancellation_requests, outbox, creation_requests"
    )
