"""Tests for checking database privileges against `GRANTS` and repairing any differences."""

from typing import Any

import psycopg
import pytest
from django.apps import apps
from django.db import connections

from exports.database.grant_check import apply_grants, find_differences
from exports.database.grants import GRANTS, TABLES
from exports.states import Role
from tests.support.database.guards import DENIED, UNRELATED_ROLE, Connect, Sandbox

ROLES = [role for role in Role if role is not Role.OWNER]
APPEND_ONLY = [
    "deliveries",
    "export_attempt_events",
    "cancellation_requests",
    "creation_requests",
    "terms_changes",
    "export_rejections",
    "authorized_files",
    "exported_contacts",
    "downloads",
    "destination_contracts",
    "contract_decisions",
    "overwrite_agreements",
    "duplicate_closures",
]

# The write privileges on the protocol tables, repeated by hand so that a mistake in GRANTS fails a test.
WRITE_PRIVILEGES = {
    "exports_api INSERT export_jobs": "created_by delivery_key destination_id id overwrite_agreement_ref"
    " replacement_reason replaces_job_id status tenant_id version woken_at",
    "exports_api UPDATE export_jobs": "cancellation_request_id destination_id status stop_request_id version woken_at",
    "exports_api INSERT deliveries": "delivery_key original_job_id tenant_id",
    "exports_api INSERT cancellation_requests": "found_attempt_count found_attempt_id found_delivery_authorized_at"
    " found_status id job_id outcome reason requested_by tenant_id",
    "exports_api INSERT outbox": "created_at destination_id job_id kind message_id tenant_id",
    "exports_worker UPDATE export_jobs": "attempt_count attempt_id claimed_by delivery_authorized_at"
    " expected_file_bytes expected_file_name expected_file_sha256 failure_reason lease_expires_at status sweep_count"
    " woken_at",
    "exports_worker INSERT export_attempt_events": "attempt_id contract_id detail explanation job_id kind observed_by"
    " outcome recorded_at version worker_id",
    "exports_worker INSERT outbox": "created_at destination_id job_id kind message_id tenant_id",
    "exports_dispatcher UPDATE outbox": "published_at",
    "exports_acknowledger UPDATE export_jobs": "status",
    "exports_acknowledger INSERT export_attempt_events": "attempt_id detail evidence_ref explanation job_id kind"
    " observed_by outcome recorded_at",
    "exports_reconciler UPDATE export_jobs": "failure_reason status",
    "exports_reconciler INSERT export_attempt_events": "attempt_id detail evidence_conclusion evidence_ref explanation"
    " is_self_approved job_id justification kind observed_by outcome recorded_at",
}

# has_column_privilege() includes privileges inherited from PUBLIC and from other roles.
_COLUMNS = """
SELECT rolname || ' ' || privilege || ' ' || relname, string_agg(attname, ' ' ORDER BY attname)
FROM pg_roles, unnest(%(privileges)s::text[]) privilege, pg_class c JOIN pg_attribute a ON attrelid = c.oid
WHERE rolname = ANY(%(roles)s) AND relnamespace = 'public'::regnamespace AND relname = ANY(%(tables)s)
  AND attnum > 0 AND NOT attisdropped AND has_column_privilege(pg_roles.oid, c.oid, attnum, privilege)
GROUP BY 1
"""
_TABLES = """
SELECT rolname || ' ' || privilege || ' ' || relname
FROM pg_roles, pg_class c, unnest(ARRAY['DELETE', 'TRUNCATE', 'REFERENCES', 'TRIGGER']) privilege
WHERE rolname = ANY(%(roles)s) AND relnamespace = 'public'::regnamespace AND relname = ANY(%(tables)s)
  AND has_table_privilege(pg_roles.oid, c.oid, privilege)
"""


def find_columns(sandbox: Sandbox, *privileges: str, tables: Any = TABLES, roles: Any = ROLES) -> dict[str, str]:
    parameters = {"privileges": list(privileges), "tables": sorted(tables), "roles": [str(role) for role in roles]}
    return dict(sandbox.connection.execute(_COLUMNS, parameters).fetchall())


def test_core_tables_have_the_expected_insert_and_update_privileges(sandbox: Sandbox) -> None:
    tables = ("export_jobs", "deliveries", "export_attempt_events", "cancellation_requests", "outbox")
    assert find_columns(sandbox, "INSERT", "UPDATE", tables=tables) == WRITE_PRIVILEGES


def test_effective_privileges_match_declared_grants(sandbox: Sandbox) -> None:
    all_columns = {
        key.split(" ")[2]: columns for key, columns in find_columns(sandbox, "SELECT", roles=[Role.OWNER]).items()
    }
    declared = {
        f"{role} {privilege} {table}": " ".join(sorted(columns.split())) or all_columns[table]
        for role, tables in GRANTS.items()
        for table, privileges in tables.items()
        for privilege, columns in privileges.items()
    }
    removing = {key for key in declared if " DELETE " in key}
    granted = sandbox.connection.execute(_TABLES, {"roles": list(map(str, ROLES)), "tables": sorted(TABLES)})
    assert {row[0] for row in granted} == removing
    granted_columns = find_columns(sandbox, "SELECT", "INSERT", "UPDATE")
    assert granted_columns == {key: columns for key, columns in declared.items() if key not in removing}


@pytest.mark.parametrize("table", APPEND_ONLY)
def test_history_tables_are_append_only(sandbox: Sandbox, table: str) -> None:
    changes = f"DELETE FROM {table}", f"TRUNCATE {table} CASCADE", f"SELECT 1 FROM {table} FOR UPDATE"
    assert {sandbox.attempt(role, change) for role in ROLES for change in changes} == {DENIED}
    assert find_columns(sandbox, "UPDATE", tables=[table]) == {}


def test_unrelated_role_has_no_table_privileges(sandbox: Sandbox) -> None:
    sandbox.connection.execute(f"CREATE ROLE {UNRELATED_ROLE}")
    assert find_columns(sandbox, "SELECT", "INSERT", "UPDATE", roles=[UNRELATED_ROLE]) == {}


def test_only_the_worker_and_acknowledger_roles_can_read_credentials(sandbox: Sandbox) -> None:
    read = "SELECT ciphertext FROM destination_secrets"
    assert {role for role in ROLES if sandbox.attempt(role, read) != DENIED} == {Role.WORKER, Role.ACKNOWLEDGER}


def test_only_the_api_role_can_read_the_digests_of_tokens(sandbox: Sandbox) -> None:
    read = "SELECT digest FROM api_tokens"
    assert {role for role in ROLES if sandbox.attempt(role, read) != DENIED} == {Role.API}


def test_auditor_can_read_every_table_but_no_credentials(sandbox: Sandbox) -> None:
    assert {sandbox.attempt(Role.AUDITOR, f"SELECT FROM {table}") for table in TABLES} == {"ok"}
    for column, table in {"password": "auth_user", "session_key": "django_session", "digest": "api_tokens"}.items():
        assert sandbox.attempt(Role.AUDITOR, f"SELECT {column} FROM {table}") == DENIED


def test_database_privileges_are_defined_for_every_table() -> None:
    tables = {model._meta.db_table for model in apps.get_models(include_auto_created=True) if model._meta.managed}
    assert tables | {"django_migrations"} == TABLES


WRONG = {
    "REVOKE SELECT ON TABLE outbox FROM exports_dispatcher": "missing",
    "REVOKE UPDATE (published_at) ON TABLE outbox FROM exports_dispatcher": "missing",
    "REVOKE CONNECT ON DATABASE {database} FROM exports_api": "missing",
    "REVOKE USAGE ON SCHEMA public FROM exports_api": "missing",
    "GRANT DELETE ON TABLE outbox TO exports_worker": "excess",
    "GRANT TRUNCATE ON TABLE outbox TO exports_api": "excess",
    "GRANT UPDATE (kind) ON TABLE outbox TO exports_dispatcher": "excess",
    "GRANT SELECT ON TABLE tenants TO PUBLIC": "excess",
    "GRANT SELECT (slug) ON TABLE tenants TO PUBLIC": "excess",
    "GRANT SELECT ON TABLE tenants TO exports_api WITH GRANT OPTION": "excess",
    "GRANT USAGE ON SEQUENCE export_attempt_events_id_seq TO exports_worker": "excess",
    "GRANT CREATE ON SCHEMA public TO PUBLIC": "excess",
    "GRANT TEMPORARY ON DATABASE {database} TO PUBLIC": "excess",
}


@pytest.mark.parametrize("statement", WRONG)
def test_missing_or_excess_privilege_is_reported_and_repaired(sandbox: Sandbox, statement: str) -> None:
    assert find_differences(sandbox.connection) == []
    command = statement.format(database=sandbox.value("SELECT current_database()"))
    sandbox.connection.execute(command)
    grant = command.partition(" ")[2].replace(" FROM ", " TO ").removesuffix(" WITH GRANT OPTION")
    assert find_differences(sandbox.connection) == [f"{WRONG[statement]}: {grant}"]
    sandbox.set_role(Role.OWNER)
    apply_grants(sandbox.connection)
    assert find_differences(sandbox.connection) == []


def test_unrelated_role_keeps_its_extra_privilege(sandbox: Sandbox) -> None:
    sandbox.connection.execute(f"CREATE ROLE {UNRELATED_ROLE}; GRANT SELECT ON tenants TO {UNRELATED_ROLE}")
    sandbox.set_role(Role.OWNER)
    reported = [f"excess: SELECT ON TABLE tenants TO {UNRELATED_ROLE}"]
    assert apply_grants(sandbox.connection) == reported
    assert find_differences(sandbox.connection) == reported


def test_wrong_table_owner_is_reported(sandbox: Sandbox) -> None:
    sandbox.connection.execute("ALTER TABLE tenants OWNER TO postgres")
    assert "table tenants belongs to postgres" in find_differences(sandbox.connection)


def test_privilege_check_ignores_unrelated_tables(sandbox: Sandbox) -> None:
    sandbox.connection.execute("CREATE TABLE crm_people (id int); GRANT SELECT ON crm_people TO exports_worker")
    assert find_differences(sandbox.connection) == []


def test_applying_grants_is_idempotent(sandbox: Sandbox) -> None:
    version = (
        "SELECT string_agg(xmin::text, ' ' ORDER BY oid) FROM pg_class WHERE relnamespace = 'public'::regnamespace"
    )
    before = sandbox.value(version)
    sandbox.set_role(Role.OWNER)
    assert apply_grants(sandbox.connection) == []
    assert sandbox.value(version) == before


def test_privileges_cannot_be_repaired_concurrently(connect_as: Connect) -> None:
    first = connect_as(Role.OWNER)
    second = connect_as(Role.OWNER)
    with first.transaction():
        first.execute("REVOKE SELECT ON outbox FROM exports_auditor")
        apply_grants(first)
        with second.transaction(force_rollback=True):
            second.execute("SET LOCAL lock_timeout = '10ms'; REVOKE SELECT ON tenants FROM exports_auditor")
            with pytest.raises(psycopg.errors.LockNotAvailable):
                apply_grants(second)
    assert find_differences(second) == []


UPSERT_HEARTBEAT = (
    "INSERT INTO process_heartbeats (process_id, role) VALUES (%s, %s)"
    " ON CONFLICT (process_id) DO UPDATE SET role = excluded.role, seen_at = clock_timestamp()"
)
PROCESSES = [Role.API, Role.WORKER, Role.DISPATCHER, Role.ACKNOWLEDGER]


@pytest.mark.parametrize("role", PROCESSES)
def test_database_role_cannot_write_heartbeats_of_other_roles(sandbox: Sandbox, role: Role) -> None:
    for other in PROCESSES:
        sandbox.connection.execute(UPSERT_HEARTBEAT, [f"of {other}", other])
    for other in PROCESSES:
        is_own = other is role
        assert (sandbox.attempt(role, (UPSERT_HEARTBEAT, ["new", other])) == "ok") is is_own
        assert (sandbox.attempt(role, (UPSERT_HEARTBEAT, [f"of {other}", role])) == "ok") is is_own
        assert sandbox.attempt(role, (UPSERT_HEARTBEAT, ["another", other.removeprefix("exports_")])) == DENIED


def test_only_worker_can_delete_heartbeats(sandbox: Sandbox) -> None:
    sandbox.connection.execute(UPSERT_HEARTBEAT, ["gone", Role.DISPATCHER])
    remove = "DELETE FROM process_heartbeats"
    assert [role for role in ROLES if sandbox.attempt(role, remove) == "ok"] == [Role.WORKER]
    sandbox.set_role(Role.WORKER)
    assert sandbox.connection.execute(remove).rowcount == 1


@pytest.mark.django_db
def test_every_granted_column_exists() -> None:
    """A misspelled column would be skipped, like one that a pending migration adds."""
    with connections["default"].cursor() as cursor:
        cursor.execute("SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = 'public'")
        existing = set(cursor.fetchall())
    tables = [each for grants in GRANTS.values() for each in grants.items()]

    assert {(table, name) for table, each in tables for name in " ".join(each.values()).split()} <= existing
