"""A session keeps the plans of its statements; those of one that began on empty tables must serve full ones."""

import re
from collections.abc import Callable

import psycopg
import pytest
from django.db import connections

from config.dev.stack import Stack

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

EMPTIED = "VACUUM ANALYZE export_jobs, export_attempt_events, creation_requests, outbox"
PREPARED = "SELECT name, statement, parameter_types::text[] FROM pg_prepared_statements WHERE NOT from_sql"


@pytest.fixture
def _known_to_be_empty(stack: Stack, transactional_db: None) -> None:  # noqa: ARG001 - the database exists first
    """Let the planner know that the tables are empty, as an hour after installation."""
    connections["worker"].close()
    with psycopg.connect(stack.postgres.url(database=connections["default"].settings_dict["NAME"])) as session:
        session.autocommit = True
        session.execute(EMPTIED)


@pytest.mark.usefixtures("_known_to_be_empty")
def test_no_statement_of_an_attempt_reads_a_whole_table(one_life: Callable[[], object]) -> None:
    one_life()
    with connections["worker"].cursor() as cursor:
        cursor.execute(PREPARED)
        plans = {statement: _kept_plan(name, types) for name, statement, types in cursor.fetchall()}
    assert len(plans) == len({"claim", "authorize", "about to publish", "finish"})
    assert [statement for statement, plan in plans.items() if re.search("Seq Scan", plan)] == []


def _kept_plan(name: str, types: list[str]) -> str:
    """Return the plan that serves any parameters, which is the one a session keeps."""
    with connections["worker"].cursor() as cursor:
        cursor.execute("SET plan_cache_mode = force_generic_plan")
        cursor.execute(f"EXPLAIN EXECUTE {name} ({', '.join(f'NULL::{each}' for each in types)})")
        return "\n".join(row[0] for row in cursor.fetchall())
