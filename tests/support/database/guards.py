"""SQLSTATE constants and a sandbox transaction for testing grants and triggers."""

import uuid
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import psycopg
from psycopg import sql

from exports.states import Role
from tests.support.database.initial_states import Row, insert

Step = str | tuple[Any, Any]
Connect = Callable[[str], psycopg.Connection[Any]]
"""The type of a function that returns a database connection for a given role."""
OK = "ok"
DENIED = "42501"
INVALID_CREATION = "XJ001"
FORBIDDEN_TRANSITION = "XJ002"
FAILED_CONDITION = "XJ003"
FORBIDDEN_COLUMN = "XJ004"
FORBIDDEN_KIND = "XJ005"
MISSING_PROOF = "XJ006"
CHECK_VIOLATED = "23514"

UNRELATED_ROLE = "unrelated_role"
SUPERUSER = "postgres"
NON_OWNER_ROLES = (*(role.value for role in Role if role is not Role.OWNER), UNRELATED_ROLE, SUPERUSER)
"""All database roles used in the tests, except the schema owner.

These are the application's roles, an unrelated role and the superuser.
"""
_GUARDED_TABLES = sql.SQL("export_jobs, deliveries, export_attempt_events, cancellation_requests, outbox")


class Sandbox:
    """A superuser transaction in which tests insert rows and run statements as any role. It is never committed."""

    def __init__(self, connection: psycopg.Connection[Any]) -> None:
        self.connection = connection

    def set_role(self, role: str) -> None:
        self.connection.execute(sql.SQL("SET LOCAL ROLE {}").format(sql.Identifier(role)))

    def seed(self, *rows: Row) -> None:
        """Insert export rows as the table owner.

        Deferred constraints are checked immediately, before the test switches to another database role.
        """
        self.set_role(Role.OWNER)
        for row in rows:
            insert(self.connection, row)
        self.connection.execute("SET CONSTRAINTS ALL IMMEDIATE")
        self.connection.execute("SET CONSTRAINTS ALL DEFERRED")
        self.set_role(SUPERUSER)

    def grant_all(self) -> None:
        """Grant every role all privileges on the trigger-protected tables, so that only triggers can reject a write."""
        self.connection.execute(f"CREATE ROLE {UNRELATED_ROLE}")
        roles = sql.SQL(", ").join(map(sql.Identifier, NON_OWNER_ROLES))
        grant = "GRANT ALL ON {} TO {}; GRANT USAGE ON SCHEMA public TO {}"
        self.connection.execute(sql.SQL(grant).format(_GUARDED_TABLES, roles, roles))

    def attempt(self, role: str, *steps: Step, check_deferred: bool = False) -> str:
        """Run SQL statements as the database role `role`, then roll them back.

        Return `OK` on success, and the error's SQLSTATE otherwise. If `check_deferred` is true, also check deferred
        constraints, as a commit would.
        """
        try:
            with self.connection.transaction(force_rollback=True):
                self.set_role(role)
                for step in steps:
                    self.connection.execute(*(step if isinstance(step, tuple) else (step,)))
                if check_deferred:
                    self.connection.execute("SET CONSTRAINTS ALL IMMEDIATE")
        except psycopg.Error as error:
            return str(error.sqlstate)
        return OK

    def update(
        self,
        role: str,
        row: Row,
        changes: Mapping[str, Any],
        extra: Sequence[Step] = (),
        *,
        check_deferred: bool = False,
    ) -> str:
        """Update an export as `role`, run the statements in `extra`, and then roll back.

        Return the constant `OK` if every statement succeeds. Otherwise, return the SQLSTATE of the error.
        """
        return self.attempt(role, update_job(row, changes), *extra, check_deferred=check_deferred)

    def value(self, query: str, *parameters: Any) -> Any:
        row = self.connection.execute(query, parameters).fetchone()
        assert row is not None
        return row[0]


def update_job(row: Row, changes: Mapping[str, Any]) -> tuple[Any, list[Any]]:
    """Return the SQL and parameters of an UPDATE of one export."""
    assignments = sql.SQL(", ").join(sql.SQL("{} = %s").format(sql.Identifier(name)) for name in changes)
    statement = sql.SQL("UPDATE export_jobs SET {} WHERE id = %s").format(assignments)
    return statement, [*changes.values(), row["id"]]


def get_outcome_columns(kind: str) -> dict[str, str]:
    """Return valid values for the outcome columns that an event of type `kind` requires."""
    if kind in {"Finished", "ResolvedByRecovery"}:
        return {"outcome": "Completed", "explanation": "seen"}
    if kind in {"Reconciled", "Corrected"}:
        return {"outcome": "Completed", "explanation": "seen", "evidence_ref": "ticket 1"}
    return {}


def insert_event(row: Row, kind: str, **columns: Any) -> tuple[str, list[Any]]:
    """Return the SQL and parameters that insert an event for the export's current attempt."""
    values = {"job_id": row["id"], "attempt_id": row["attempt_id"], "kind": kind} | get_outcome_columns(kind) | columns
    statement = (
        f"INSERT INTO export_attempt_events ({', '.join(values)}, recorded_at)"
        f" VALUES ({', '.join(['%s'] * len(values))}, clock_timestamp())"
    )
    return statement, list(values.values())


def get_sqlstate(session: psycopg.Connection[Any], statement: Any) -> str:
    """Run a statement and return the SQLSTATE of its error, or an empty string on success."""
    try:
        session.execute(statement)
    except psycopg.Error as error:
        return str(error.sqlstate)
    return ""


def insert_wake_up(row: Row) -> tuple[str, list[Any]]:
    """Return the SQL and parameters that insert an outbox message for the export."""
    statement = "INSERT INTO outbox (message_id, kind, job_id, created_at) VALUES (%s, 'ExportReady', %s, now())"
    return statement, [uuid.uuid4(), row["id"]]
