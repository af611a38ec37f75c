"""Settings for every test: how databases are emptied between tests, how long properties may take."""

import gc
from collections.abc import Iterator
from typing import Any

import pytest
from django.apps import apps
from django.db import connections
from django.test import TransactionTestCase
from hypothesis import HealthCheck, settings

from config import startup

MADE_BY_MIGRATIONS = {
    "database_identity",
    "django_content_type",
    "auth_permission",
    "auth_group",
    "auth_group_permissions",
}
_GROWN = "SELECT relname FROM pg_class WHERE relname = ANY (%s) AND relkind = 'r' AND pg_relation_size(oid) > 40000"

# A machine that is busy with other tests is slow at everything; that says nothing about the properties.
settings.register_profile("shared machine", deadline=None, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("shared machine")


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Put the slow tests first: begun last, one alone would keep a run going when the other processes are done."""
    items.sort(key=lambda item: item.get_closest_marker("processes") is None)


def pytest_collection_finish() -> None:
    """Spare the garbage collector thousands of tests and all they import: its rounds took an eighth of the time."""
    gc.set_threshold(50_000, 20, 20)
    startup.freeze_gc()


@pytest.fixture(scope="module")
def shared_rows(django_db_setup: None, django_db_blocker: Any) -> Iterator[None]:  # noqa: ARG001 - it comes first
    """Let the tests of a module read what its fixtures commit; the tables are emptied after the last."""
    with django_db_blocker.unblock():
        yield
        empty_tables("default")
        connections.close_all()


def empty_tables_after(case: Any) -> None:
    """Empty the tables of every database that a test used."""
    for alias in case._databases_names(include_mirrors=False):
        empty_tables(alias)


def empty_tables(alias: str) -> None:
    """Delete what a test that commits has written, and nothing that migrations made.

    Deleting a few rows without triggers takes 2 ms; Django's TRUNCATE of all tables takes 70 ms. Only tables that have
    grown are truncated, because what is left of many deleted rows changes query plans.
    """
    models = apps.get_models(include_auto_created=True)
    tables = {model._meta.db_table for model in models if model._meta.managed and not model._meta.proxy}
    deletes = "; ".join(f"DELETE FROM {table}" for table in sorted(tables - MADE_BY_MIGRATIONS))
    with connections[alias].cursor() as cursor:
        cursor.execute(f"SET session_replication_role = replica; {deletes}; RESET session_replication_role")
        cursor.execute(_GROWN, [sorted(tables - MADE_BY_MIGRATIONS)])
        if grown := [name for (name,) in cursor.fetchall()]:
            cursor.execute(f"TRUNCATE {', '.join(grown)} CASCADE")


TransactionTestCase._fixture_teardown = empty_tables_after  # type: ignore[attr-defined] # Django's own hook
