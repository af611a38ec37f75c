"""Tests that queries use the intended indexes when the table of exports is large."""

import re
from collections.abc import Iterator

import psycopg
import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext
from psycopg import sql

from config.dev.stack import Stack
from exports.conf import get_settings
from exports.files.source import ContactQuery
from exports.queries.findings import PREVIOUS_FILES
from exports.sql import PARAMETER, STATEMENTS
from reconciliation.recovery import find_expired_attempts
from tests.support.contracts import make_contract
from tests.support.database.parameters import make_parameters
from tests.support.factories import ContactFactory
from tests.support.factories.export_history import fill_jobs
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "worker"])

FINISHED = 5_000
BY_ID = {"export_jobs_pkey", "uq_export_jobs_tenant"}
HALF_DELIVERING = """
    UPDATE export_jobs SET status = 'Delivering'
    WHERE id IN (SELECT id FROM export_jobs WHERE status = 'Running' ORDER BY lease_expires_at DESC LIMIT 100)"""


@pytest.fixture(autouse=True)
def superuser(stack: Stack, transactional_db: None) -> Iterator[psycopg.Connection]:  # noqa: ARG001 - needs the database
    """Fill the export tables with test data, and yield a superuser connection that has triggers disabled."""
    url = stack.postgres.url(database=connections["default"].settings_dict["NAME"])
    with psycopg.connect(url, autocommit=True) as session:
        session.execute("SET session_replication_role = replica")
        fill_jobs(session, finished=FINISHED, stale=500, expired=200)
        session.execute(HALF_DELIVERING)
        session.execute("VACUUM ANALYZE export_jobs")
        yield session


def test_queries_use_the_id_index_despite_stale_statistics(
    superuser: psycopg.Connection,
) -> None:
    superuser.execute("DELETE FROM export_jobs WHERE status <> 'Completed'")
    superuser.execute("VACUUM ANALYZE export_jobs")
    superuser.execute("SET plan_cache_mode = force_generic_plan")
    names = [
        name for name, each in STATEMENTS.items() if "job_id" in each.parameters and "batch" not in each.parameters
    ]
    read = {name: _find_indexes(superuser, STATEMENTS[name].text) for name in names}
    assert {name: found for name, found in read.items() if not found <= BY_ID} == {}

    without_hint = STATEMENTS["claim"].text.replace(" || ''", "")
    assert _find_indexes(superuser, without_hint) - BY_ID, "the planner no longer needs the hint"


def _find_indexes(superuser: psycopg.Connection, statement: str) -> set[str]:
    """Return the names of the `export_jobs` indexes that appear in a statement's generic query plan.

    If the plan scans the table itself, the result includes the table's name.
    """
    return set(re.findall(r"Scan (?:using|on) (\w*export_jobs\w*)", _explain(superuser, statement)))


def _explain(superuser: psycopg.Connection, statement: str) -> str:
    """Prepare an SQL statement that has named placeholders, and return its query plan as text."""
    names = sorted(set(PARAMETER.findall(statement)))
    text = PARAMETER.sub(lambda match: f"${names.index(match[1]) + 1}", statement)
    superuser.execute(f"PREPARE explained AS {text}".encode())
    plan = superuser.execute(f"EXPLAIN EXECUTE explained ({', '.join(['NULL'] * len(names))})".encode()).fetchall()
    superuser.execute("DEALLOCATE explained")
    return "\n".join(line for (line,) in plan)


def test_previous_file_is_found_without_sorting_the_export_history(superuser: psycopg.Connection) -> None:
    """The query must avoid sorting even if PostgreSQL cached its plan when there were few exports."""
    superuser.execute("""
        UPDATE export_jobs SET status = 'Queued', attempt_id = NULL, claimed_by = NULL, expected_file_name = NULL,
            expected_file_bytes = NULL, expected_file_sha256 = NULL, delivery_authorized_at = NULL
        WHERE id IN (SELECT id FROM export_jobs WHERE status = 'Completed' OFFSET 20)""")
    superuser.execute("VACUUM FULL ANALYZE export_jobs")
    superuser.execute("SET plan_cache_mode = force_generic_plan")

    previous_file = PREVIOUS_FILES.format(limit=1)
    assert "Sort" not in _explain(superuser, previous_file)

    without_hint = re.sub(r"status \|\| '' NOT IN \(.*\)", "status = 'Completed'", previous_file)
    assert "Sort" in _explain(superuser, without_hint), "the planner no longer needs the hint"


def test_sweeper_query_uses_an_index_range_scan() -> None:
    params = make_parameters("sweep", sweep_after_seconds=get_settings().sweep_after_seconds, batch=100)
    with connections["worker"].cursor() as cursor:
        cursor.execute(f"EXPLAIN {STATEMENTS['sweep'].text}", params)
        plan = "\n".join(row[0] for row in cursor.fetchall())
    assert "Index Scan using ix_export_jobs_woken" in plan
    assert "Index Cond: (woken_at <" in plan
    assert "Seq Scan on export_jobs" not in plan


def test_expired_lease_query_uses_an_index() -> None:
    with CaptureQueriesContext(connections["worker"]) as queries:
        assert run_as("worker", find_expired_attempts)
    with connections["worker"].cursor() as cursor:
        cursor.execute(f"EXPLAIN {queries[-1]['sql']}")
        plan = "\n".join(row[0] for row in cursor.fetchall())
    assert re.search("ix_export_jobs_lease|ix_x_export_jobs_running", plan)
    assert "Seq Scan on export_jobs" not in plan


def test_waterfall_does_not_search_an_array_of_all_objectors_for_each_contact(superuser: psycopg.Connection) -> None:
    """With 100,000 objectors among a million contacts, such a plan made a build 25 times as slow."""
    query = ContactQuery.load(ContactFactory.create().tenant_id, make_contract())

    plan = superuser.execute(sql.SQL("EXPLAIN {}").format(query.statistics(count_selected=False))).fetchall()

    assert [line for (line,) in plan if re.search(r"\bid = ANY", line)] == []
