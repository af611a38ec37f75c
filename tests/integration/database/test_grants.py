"""What each role may do with each table: what is stated, what the database says, and how a difference is repaired."""

from typing import Any

import psycopg
import pytest
from django.apps import apps

from exports.database.grant_check import apply_grants, find_differences
from exports.database.grants import GRANTS, TABLES
from exports.states import Role
from tests.integration.database.conftest import Login
from tests.support.database.guards import DENIED, STRANGER, Sandbox

LOGINS = [role for role in Role if role is not Role.OWNER]
APPEND_ONLY = [
    "deliveries",
    "export_attempt_events",
    "cancellation_requests",
    "creation_requests",
    "terms_changes",
    "export_rejections",
    "authorized_files",
    "exported_contacts",
    "destination_contracts",
    "contract_decisions",
    "overwrite_agreements",
]

# Stated here once more, by hand: who may write what to the five tables. A mistake in the grants that gave more would
# otherwise be expected by the test that reads them.
WRITING = {
    "exports_api INSERT export_jobs": "created_by delivery_key destination_id id overwrite_agreement_ref"
    " replacement_reason replaces_job_id status tenant_id version woken_at",
    "exports_api UPDATE export_jobs": "cancellation_request_id destination_id status stop_request_id version woken_at",
    "exports_api INSERT deliveries": "delivery_key original_job_id tenant_id",
    "exports_api INSERT cancellation_requests": "found_attempt_count found_attempt_id found_delivery_authorized_at"
    " found_status id job_id outcome reason requested_by tenant_id",
    "exports_api INSERT outbox": "created_at job_id kind message_id tenant_id",
    "exports_worker UPDATE export_jobs": "attempt_count attempt_id claimed_by delivery_authorized_at"
    " expected_file_bytes expected_file_name expected_file_sha256 failure_reason lease_expires_at status sweep_count"
    " woken_at",
    "exports_worker INSERT export_attempt_events": "attempt_id detail job_id kind observed_by recorded_at version"
    " worker_id",
    "exports_worker INSERT outbox": "created_at job_id kind message_id tenant_id",
    "exports_dispatcher UPDATE outbox": "published_at",
    "exports_acknowledger UPDATE export_jobs": "status",
    "exports_acknowledger INSERT export_attempt_events": "attempt_id detail job_id kind observed_by recorded_at",
    "exports_reconciler UPDATE export_jobs": "failure_reason status",
    "exports_reconciler INSERT export_attempt_events": "attempt_id detail job_id kind observed_by recorded_at",
}

# Asked of the server's own judgement, which counts what comes through PUBLIC and through other roles too.
_COLUMNS = """
SELECT rolname || ' ' || verb || ' ' || relname, string_agg(attname, ' ' ORDER BY attname)
FROM pg_roles, unnest(%(verbs)s::text[]) verb, pg_class c JOIN pg_attribute a ON attrelid = c.oid
WHERE rolname = ANY(%(roles)s) AND relnamespace = 'public'::regnamespace AND relname = ANY(%(tables)s)
  AND attnum > 0 AND NOT attisdropped AND has_column_privilege(pg_roles.oid, c.oid, attnum, verb)
GROUP BY 1
"""
_TABLES = """
SELECT rolname || ' ' || verb || ' ' || relname
FROM pg_roles, pg_class c, unnest(ARRAY['DELETE', 'TRUNCATE', 'REFERENCES', 'TRIGGER']) verb
WHERE rolname = ANY(%(roles)s) AND relnamespace = 'public'::regnamespace AND relname = ANY(%(tables)s)
  AND has_table_privilege(pg_roles.oid, c.oid, verb)
"""


def find_columns(sandbox: Sandbox, *verbs: str, tables: Any = TABLES, roles: Any = LOGINS) -> dict[str, str]:
    parameters = {"verbs": list(verbs), "tables": sorted(tables), "roles": [str(role) for role in roles]}
    return dict(sandbox.connection.execute(_COLUMNS, parameters).fetchall())


def test_each_role_may_write_the_five_tables_as_written_here(sandbox: Sandbox) -> None:
    five = ("export_jobs", "deliveries", "export_attempt_events", "cancellation_requests", "outbox")
    assert find_columns(sandbox, "INSERT", "UPDATE", tables=five) == WRITING


def test_each_role_may_do_exactly_what_is_stated(sandbox: Sandbox) -> None:
    whole = {key.split(" ")[2]: columns for key, columns in find_columns(sandbox, "SELECT", roles=[Role.OWNER]).items()}
    stated = {
        f"{role} {verb} {table}": " ".join(sorted(columns.split())) or whole[table]
        for role, tables in GRANTS.items()
        for table, verbs in tables.items()
        for verb, columns in verbs.items()
    }
    removing = {key for key in stated if " DELETE " in key}
    granted = sandbox.connection.execute(_TABLES, {"roles": list(map(str, LOGINS)), "tables": sorted(TABLES)})
    assert {row[0] for row in granted} == removing
    granted_columns = find_columns(sandbox, "SELECT", "INSERT", "UPDATE")
    assert granted_columns == {key: columns for key, columns in stated.items() if key not in removing}


@pytest.mark.parametrize("table", APPEND_ONLY)
def test_history_is_only_ever_added_to(sandbox: Sandbox, table: str) -> None:
    changes = f"DELETE FROM {table}", f"TRUNCATE {table} CASCADE", f"SELECT 1 FROM {table} FOR UPDATE"
    assert {sandbox.attempt(role, change) for role in LOGINS for change in changes} == {DENIED}
    assert find_columns(sandbox, "UPDATE", tables=[table]) == {}


def test_a_role_that_is_none_of_ours_reaches_no_table(sandbox: Sandbox) -> None:
    sandbox.connection.execute(f"CREATE ROLE {STRANGER}")
    assert find_columns(sandbox, "SELECT", "INSERT", "UPDATE", roles=[STRANGER]) == {}


def test_a_stored_credential_is_read_by_worker_and_acknowledger_alone(sandbox: Sandbox) -> None:
    read = "SELECT ciphertext FROM destination_secrets"
    assert {role for role in LOGINS if sandbox.attempt(role, read) != DENIED} == {Role.WORKER, Role.ACKNOWLEDGER}


def test_the_auditor_reads_every_table_but_nothing_it_could_sign_in_with(sandbox: Sandbox) -> None:
    assert {sandbox.attempt(Role.AUDITOR, f"SELECT FROM {table}") for table in TABLES} == {"ok"}
    for column, table in {"password": "auth_user", "session_key": "django_session", "digest": "api_tokens"}.items():
        assert sandbox.attempt(Role.AUDITOR, f"SELECT {column} FROM {table}") == DENIED


def test_every_table_of_the_project_is_stated() -> None:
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
def test_a_wrong_grant_is_named_and_repaired(sandbox: Sandbox, statement: str) -> None:
    assert find_differences(sandbox.connection) == []
    command = statement.format(database=sandbox.value("SELECT current_database()"))
    sandbox.connection.execute(command)
    right = command.partition(" ")[2].replace(" FROM ", " TO ").removesuffix(" WITH GRANT OPTION")
    assert find_differences(sandbox.connection) == [f"{WRONG[statement]}: {right}"]
    sandbox.become(Role.OWNER)
    apply_grants(sandbox.connection)
    assert find_differences(sandbox.connection) == []


def test_a_grant_to_a_role_that_is_none_of_ours_is_reported_and_left_alone(sandbox: Sandbox) -> None:
    sandbox.connection.execute(f"CREATE ROLE {STRANGER}; GRANT SELECT ON tenants TO {STRANGER}")
    sandbox.become(Role.OWNER)
    reported = [f"excess: SELECT ON TABLE tenants TO {STRANGER}"]
    assert apply_grants(sandbox.connection) == reported
    assert find_differences(sandbox.connection) == reported


def test_a_table_of_another_owner_is_reported(sandbox: Sandbox) -> None:
    sandbox.connection.execute("ALTER TABLE tenants OWNER TO postgres")
    assert "table tenants belongs to postgres" in find_differences(sandbox.connection)


def test_a_companys_own_table_is_not_judged(sandbox: Sandbox) -> None:
    sandbox.connection.execute("CREATE TABLE crm_people (id int); GRANT SELECT ON crm_people TO exports_worker")
    assert find_differences(sandbox.connection) == []


def test_grants_that_are_right_are_not_written_again(sandbox: Sandbox) -> None:
    version = (
        "SELECT string_agg(xmin::text, ' ' ORDER BY oid) FROM pg_class WHERE relnamespace = 'public'::regnamespace"
    )
    before = sandbox.value(version)
    sandbox.become(Role.OWNER)
    assert apply_grants(sandbox.connection) == []
    assert sandbox.value(version) == before


def test_two_runs_at_once_do_not_disturb_each_other(login: Login) -> None:
    first, second = login(Role.OWNER), login(Role.OWNER)
    with first.transaction():
        first.execute("REVOKE SELECT ON outbox FROM exports_auditor")
        apply_grants(first)
        with second.transaction(force_rollback=True):
            second.execute("SET LOCAL lock_timeout = '10ms'; REVOKE SELECT ON tenants FROM exports_auditor")
            with pytest.raises(psycopg.errors.LockNotAvailable):
                apply_grants(second)
    assert find_differences(second) == []


BEAT = (
    "INSERT INTO process_heartbeats (process_id, role) VALUES (%s, %s)"
    " ON CONFLICT (process_id) DO UPDATE SET role = excluded.role, seen_at = clock_timestamp()"
)
PROCESSES = [Role.API, Role.WORKER, Role.DISPATCHER, Role.ACKNOWLEDGER]


@pytest.mark.parametrize("role", PROCESSES)
def test_a_process_writes_the_heartbeats_of_its_own_role_alone(sandbox: Sandbox, role: Role) -> None:
    for other in PROCESSES:
        sandbox.connection.execute(BEAT, [f"of {other}", other])
    for other in PROCESSES:
        is_own = other is role
        assert (sandbox.attempt(role, (BEAT, ["new", other])) == "ok") is is_own
        assert (sandbox.attempt(role, (BEAT, [f"of {other}", role])) == "ok") is is_own
        assert (sandbox.attempt(role, (BEAT, ["another", other.removeprefix("exports_")])) == "ok") is is_own


def test_only_a_worker_removes_heartbeats(sandbox: Sandbox) -> None:
    sandbox.connection.execute(BEAT, ["gone", Role.DISPATCHER])
    remove = "DELETE FROM process_heartbeats"
    assert [role for role in LOGINS if sandbox.attempt(role, remove) == "ok"] == [Role.WORKER]
    sandbox.become(Role.WORKER)
    assert sandbox.connection.execute(remove).rowcount == 1
