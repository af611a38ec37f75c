"""Batches over large tables go through their partial indexes, however many finished exports lie beside them."""

import re
from collections.abc import Iterator

import psycopg
import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext

from config.dev.stack import Stack
from exports.conf import get_settings
from exports.sql import STATEMENTS
from reconciliation.recovery import find_expired_attempts
from tests.support.export_history import fill_jobs
from tests.support.routing import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "worker"])

FINISHED = 5_000
BY_ID = {"export_jobs_pkey", "uq_export_jobs_tenant"}
HALF_DELIVERING = """
    UPDATE export_jobs SET status = 'Delivering'
    WHERE id IN (SELECT id FROM export_jobs WHERE status = 'Running' ORDER BY lease_expires_at DESC LIMIT 100)"""


@pytest.fixture(autouse=True)
def owner(stack: Stack, transactional_db: None) -> Iterator[psycopg.Connection]:  # noqa: ARG001 - the database exists first
    """Fill the tables as the benchmark does: past the guards, which only a superuser may send away."""
    url = stack.postgres.url(database=connections["default"].settings_dict["NAME"])
    with psycopg.connect(url, autocommit=True) as session:
        session.execute("SET session_replication_role = replica")
        fill_jobs(session, finished=FINISHED, stale=500, expired=200)
        session.execute(HALF_DELIVERING)
        session.execute("VACUUM ANALYZE export_jobs")
        yield session


def test_one_export_is_found_by_its_id_however_many_have_come_since_the_last_statistics(
    owner: psycopg.Connection,
) -> None:
    owner.execute("DELETE FROM export_jobs WHERE status <> 'Completed'")
    owner.execute("VACUUM ANALYZE export_jobs")
    owner.execute("SET plan_cache_mode = force_generic_plan")
    about_one = [
        name for name, each in STATEMENTS.items() if "job_id" in each.parameters and "batch" not in each.parameters
    ]
    read = {name: _find_indexes(owner, name) for name in about_one}
    assert {name: found for name, found in read.items() if not found <= BY_ID} == {}


def _find_indexes(owner: psycopg.Connection, name: str) -> set[str]:
    """Return by what a statement that is planned for any parameters reads exports."""
    names = sorted(STATEMENTS[name].parameters)
    text = re.sub(r"%\((\w+)\)s", lambda match: f"${names.index(match[1]) + 1}", STATEMENTS[name].text)
    owner.execute(f"PREPARE {name} AS {text}".encode())
    plan = owner.execute(f"EXPLAIN EXECUTE {name} ({', '.join(['NULL'] * len(names))})".encode()).fetchall()
    return set(re.findall(r"Scan (?:using|on) (\w*export_jobs\w*)", "\n".join(row[0] for row in plan)))


def test_a_sweep_reads_the_index_of_queued_exports_only_as_far_as_its_bound() -> None:
    params = {"sweep_after_seconds": get_settings().sweep_after_seconds, "batch": 100}
    with connections["worker"].cursor() as cursor:
        cursor.execute(f"EXPLAIN {STATEMENTS['sweep'].text}", params)
        plan = "\n".join(row[0] for row in cursor.fetchall())
    assert "Index Scan using ix_export_jobs_woken" in plan
    assert "Index Cond: (woken_at <" in plan
    assert "Seq Scan on export_jobs" not in plan


def test_recovery_reads_an_index_of_those_that_run() -> None:
    with CaptureQueriesContext(connections["worker"]) as asked:
        assert run_as("worker", find_expired_attempts)
    with connections["worker"].cursor() as cursor:
        cursor.execute(f"EXPLAIN {asked[-1]['sql']}")
        plan = "\n".join(row[0] for row in cursor.fetchall())
    assert re.search("ix_export_jobs_lease|ix_x_export_jobs_running", plan)
    assert "Seq Scan on export_jobs" not in plan
