"""Tests for privilege escalation.

The application's database roles cannot bypass the grants and triggers, even with arbitrary SQL.
"""

from typing import TYPE_CHECKING

import pytest

from exports.states import Role
from tests.support.database.guards import DENIED, get_sqlstate

if TYPE_CHECKING:
    from tests.support.database.guards import Connect

ROLES = [role for role in Role if role is not Role.OWNER]
GENERATED_ALWAYS = "428C9"

FORBIDDEN = [
    "SET session_replication_role = replica",
    "ALTER TABLE export_jobs DISABLE TRIGGER tg_export_jobs_transition",
    "ALTER TABLE export_jobs DISABLE TRIGGER ALL",
    "DROP TRIGGER tg_export_jobs_proof ON export_jobs",
    "ALTER TABLE export_jobs DROP CONSTRAINT ck_export_jobs_failure",
    "CREATE OR REPLACE FUNCTION export_jobs_transition() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'",
    "ALTER FUNCTION export_jobs_transition() SET search_path = pg_temp",
    "CREATE TABLE mine (id int)",
    "CREATE TEMPORARY TABLE outbox (job_id uuid)",
    "CREATE SCHEMA mine",
    "CREATE FUNCTION mine() RETURNS int LANGUAGE sql AS 'SELECT 1'",
    "TRUNCATE export_jobs CASCADE",
    "TRUNCATE outbox",
    "CREATE INDEX ON outbox (kind)",
    "CREATE RULE r AS ON INSERT TO outbox DO INSTEAD NOTHING",
    "CREATE POLICY p ON outbox USING (true)",
    "COPY (SELECT 1) TO PROGRAM 'true'",
    "COPY (SELECT 1) TO '/tmp/escaped'",
    "SELECT pg_read_file('PG_VERSION')",
    "CREATE ROLE another",
    "ALTER ROLE CURRENT_USER SUPERUSER",
    "CREATE DATABASE another",
    "SELECT setval('export_attempt_events_id_seq', 1)",
    "SELECT nextval('export_attempt_events_id_seq')",
]


@pytest.mark.parametrize("role", ROLES)
def test_database_role_cannot_run_privileged_statements(connect_as: Connect, role: Role) -> None:
    session = connect_as(role)
    session.execute("SET default_transaction_read_only = off")
    results = {statement: get_sqlstate(session, statement) for statement in FORBIDDEN}
    assert results == dict.fromkeys(FORBIDDEN, DENIED)


@pytest.mark.parametrize("role", ROLES)
def test_database_role_cannot_switch_to_another_role(connect_as: Connect, role: Role) -> None:
    session = connect_as(role)
    for other in {*Role, "postgres"} - {role}:
        assert get_sqlstate(session, f"SET ROLE {other}") == DENIED
        assert get_sqlstate(session, f"SET SESSION AUTHORIZATION {other}") == DENIED
    assert session.execute("SELECT current_user, session_user").fetchone() == (role, role)


@pytest.mark.parametrize("role", [Role.WORKER, Role.ACKNOWLEDGER, Role.RECONCILER])
@pytest.mark.parametrize("overriding", ["OVERRIDING SYSTEM VALUE", "OVERRIDING USER VALUE", ""])
def test_database_role_cannot_choose_the_id_of_an_event(connect_as: Connect, role: Role, overriding: str) -> None:
    columns = "(id, job_id, attempt_id, kind, recorded_at)"
    values = "(1, gen_random_uuid(), gen_random_uuid(), 'DeliveryEvidence', now())"
    statement = f"INSERT INTO export_attempt_events {columns} {overriding} VALUES {values}"
    assert get_sqlstate(connect_as(role), statement) == (DENIED if overriding else GENERATED_ALWAYS)


@pytest.mark.parametrize("table", ["terms_changes", "export_rejections"])
@pytest.mark.parametrize("role", ROLES)
def test_history_tables_reject_explicit_ids_from_every_database_role(
    connect_as: Connect, role: Role, table: str
) -> None:
    session = connect_as(role)
    session.execute("SET default_transaction_read_only = off")
    assert get_sqlstate(session, f"INSERT INTO {table} (id) OVERRIDING SYSTEM VALUE VALUES (1)") == DENIED


def test_api_role_cannot_set_cancellation_timestamp(connect_as: Connect) -> None:
    statement = "INSERT INTO cancellation_requests (recorded_at) VALUES (now())"
    assert get_sqlstate(connect_as(Role.API), statement) == DENIED


def test_api_role_lacks_reconciler_privileges(connect_as: Connect) -> None:
    session = connect_as(Role.API)
    assert get_sqlstate(session, "UPDATE export_jobs SET failure_reason = NULL") == DENIED
    assert get_sqlstate(session, "INSERT INTO export_attempt_events (kind) VALUES ('Reconciled')") == DENIED
    assert get_sqlstate(session, "INSERT INTO export_attempt_events (kind) VALUES ('DeliveryEvidence')") == DENIED


def test_dispatcher_can_read_only_the_id_columns_of_exports(connect_as: Connect) -> None:
    session = connect_as(Role.DISPATCHER)
    assert get_sqlstate(session, "SELECT id, tenant_id, destination_id FROM export_jobs") == ""
    assert get_sqlstate(session, "SELECT status FROM export_jobs") == DENIED
    assert get_sqlstate(session, "SELECT * FROM export_jobs") == DENIED


def test_auditor_transactions_are_read_only(connect_as: Connect) -> None:
    assert get_sqlstate(connect_as(Role.AUDITOR), "CREATE TEMPORARY TABLE t (id int)") == "25006"


def test_database_role_cannot_shadow_a_table_with_a_temporary_table(connect_as: Connect) -> None:
    session = connect_as(Role.WORKER)
    session.execute("SET search_path = pg_temp, public")
    assert get_sqlstate(session, "CREATE TEMPORARY TABLE export_attempt_events (job_id uuid)") == DENIED
