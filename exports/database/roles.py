"""Defines the attributes and default session settings of each database role.

`repair_roles()` restores these values if they have been changed in the database.

No role is a member of another role, so a process cannot gain privileges with SET ROLE.
"""

from collections.abc import Iterator
from typing import Any, NamedTuple

from psycopg import Connection

from exports.states import Role

ISOLATION_LEVEL = "read committed"
"""The isolation level of every role. Guards read what others committed while the statement waited for a lock."""

FIXED_SETTINGS = {
    # The formats that the driver parses, and that exported files are made of.
    "DateStyle": "ISO, MDY",
    "IntervalStyle": "postgres",
    "TimeZone": "UTC",
    "bytea_output": "hex",
    "client_encoding": "UTF8",
    "extra_float_digits": "1",
    # What the text of a statement means.
    "array_nulls": "on",
    "search_path": "public",
    "standard_conforming_strings": "on",
    "transform_null_equals": "off",
    # A crash must not undo an authorization after the file has been sent.
    "synchronous_commit": "on",
    # Estimates grow with the tables, and with `enable_seqscan = off`. Compiling would take longer than the queries.
    "jit": "off",
}
"""The settings that the application relies on in every session, whatever the server's or database's defaults are."""

_INTERACTIVE_DEFAULTS = {
    # A user is waiting, so report "busy" quickly.
    "lock_timeout": "2s",
    # Requests read at most one page of an indexed list.
    "statement_timeout": "10s",
    # Transactions contain no network calls, so a long pause means a stalled process.
    "idle_in_transaction_session_timeout": "10s",
    # Cancel the queries of a killed process promptly.
    "client_connection_check_interval": "1s",
}
_WORKER_DEFAULTS = {
    # Well below the 60 s lease, so that a blocked authorization can be retried before the lease expires.
    "lock_timeout": "5s",
    # Below the 20 s renewal interval, so that a hung renewal ends before the next one is due.
    "statement_timeout": "15s",
    "idle_in_transaction_session_timeout": "10s",
    # A statement whose connection was lost while it waited for a lock must not commit much later.
    "client_connection_check_interval": "1s",
    # See "Planner hints" in exports.sql.
    "enable_seqscan": "off",
}

_ROLE_DEFAULTS: dict[Role, dict[str, str]] = {
    Role.OWNER: {
        # All queries queue behind a migration that waits for a lock, so it must fail before leases expire.
        "lock_timeout": "5s",
        # Long enough to index many millions of rows.
        "statement_timeout": "1h",
        "idle_in_transaction_session_timeout": "10min",
        "client_connection_check_interval": "10s",
    },
    Role.API: _INTERACTIVE_DEFAULTS,
    Role.WORKER: _WORKER_DEFAULTS,
    Role.DISPATCHER: {
        # The dispatcher skips locked rows, so only a migration can block it.
        "lock_timeout": "2s",
        "statement_timeout": "10s",
        # A batch stays locked during publishing, which can take two broker timeouts of 5 s each.
        "idle_in_transaction_session_timeout": "30s",
        # Release the locks of a dead dispatcher promptly.
        "client_connection_check_interval": "1s",
        # See "Planner hints" in exports.sql.
        "enable_seqscan": "off",
    },
    Role.ACKNOWLEDGER: _WORKER_DEFAULTS,
    Role.RECONCILER: _INTERACTIVE_DEFAULTS,
    Role.AUDITOR: {
        # The audit locks no rows, so only a migration can block it.
        "lock_timeout": "2s",
        # Audit rules scan whole tables.
        "statement_timeout": "30min",
        # An abandoned snapshot would hold back vacuum.
        "idle_in_transaction_session_timeout": "1min",
        "client_connection_check_interval": "1s",
        # Redundant with the grants, but gives a clearer error.
        "default_transaction_read_only": "on",
    },
    Role.RETENTION: {
        # A failed run is retried the next day.
        "lock_timeout": "5s",
        # Retention scans the whole claim history.
        "statement_timeout": "1h",
        "idle_in_transaction_session_timeout": "10s",
        "client_connection_check_interval": "1s",
    },
}
_SHARED_DEFAULTS = {
    "default_transaction_isolation": ISOLATION_LEVEL,
    # Free the connections of a machine that has vanished after a minute, instead of the kernel's two hours.
    # tcp_user_timeout is not set, because it would also end a session whose client pauses while it reads a result.
    "tcp_keepalives_idle": "30",
    "tcp_keepalives_interval": "10",
    "tcp_keepalives_count": "3",
}
DEFAULTS = {role: own | _SHARED_DEFAULTS for role, own in _ROLE_DEFAULTS.items()}
"""The default PostgreSQL session settings of each database role.

Operators can override all but the isolation level with `ALTER ROLE … IN DATABASE`.
"""

# Returns each problem with the statement that repairs it. Only wrong attributes are altered, because a non-superuser
# may not even specify NOSUPERUSER. The owner needs INHERIT to own the schema `public` through pg_database_owner.
_PROBLEMS = """
SELECT format('role %%s should be %%s', rolname, keyword), format('ALTER ROLE %%I %%s', rolname, keyword)
FROM pg_roles CROSS JOIN LATERAL (VALUES
    (rolcanlogin, 'LOGIN'),
    (NOT rolsuper, 'NOSUPERUSER'),
    (NOT rolcreatedb, 'NOCREATEDB'),
    (NOT rolcreaterole, 'NOCREATEROLE'),
    (NOT rolreplication, 'NOREPLICATION'),
    (NOT rolbypassrls, 'NOBYPASSRLS'),
    (rolinherit OR rolname <> %(owner)s, 'INHERIT'),
    (NOT rolinherit OR rolname = %(owner)s, 'NOINHERIT')) AS attribute (is_correct, keyword)
WHERE rolname = ANY(%(roles)s) AND NOT is_correct
UNION ALL
SELECT format('role %%s is a member of %%s', m.rolname, g.rolname),
       format('REVOKE %%I FROM %%I GRANTED BY %%I', g.rolname, m.rolname, pg_get_userbyid(grantor))
FROM pg_auth_members JOIN pg_roles m ON m.oid = member JOIN pg_roles g ON g.oid = roleid
WHERE m.rolname = ANY(%(roles)s)
"""
_SETTINGS = """
SELECT rolname, coalesce(setconfig, '{}')
FROM pg_roles r LEFT JOIN pg_db_role_setting s ON s.setrole = r.oid AND s.setdatabase = 0
WHERE rolname = ANY(%s)
"""


class _Problem(NamedTuple):
    description: str
    repair_sql: str


def connect(conninfo: str = "", **parameters: Any) -> Connection:
    """Connect in autocommit mode with `FIXED_SETTINGS`, as a user who may lack the roles' defaults."""
    parameters.update(autocommit=True, client_encoding="utf8")
    connection = Connection.connect(conninfo, **parameters)
    try:
        statements = [f"SET {name} = '{value}'" for name, value in FIXED_SETTINGS.items()]
        connection.execute("; ".join(statements).encode())
    except BaseException:
        connection.close()
        raise
    return connection


def find_differences(connection: Connection) -> list[str]:
    return [problem.description for problem in _find_problems(connection)]


def list_repairs(connection: Connection) -> list[str]:
    """Return the SQL that would remove the differences. It contains no passwords."""
    return [problem.repair_sql for problem in _find_problems(connection)]


def repair_roles(connection: Connection) -> None:
    """Create or repair the database roles, apart from their passwords, in one transaction."""
    with connection.transaction():
        for statement in list_repairs(connection):
            connection.execute(statement.encode())
        for statement in list_repairs(connection):  # the second pass configures newly created roles
            connection.execute(statement.encode())


def _find_problems(connection: Connection) -> Iterator[_Problem]:
    settings: dict[str, list[str]] = dict(connection.execute(_SETTINGS, [list(Role)]).fetchall())
    for wanted in Role:
        if wanted not in settings:
            yield _Problem(f"role {wanted} does not exist", f"CREATE ROLE {wanted} LOGIN")

    for row in connection.execute(_PROBLEMS, {"roles": list(Role), "owner": Role.OWNER}).fetchall():
        yield _Problem(*row)

    for role, actual in settings.items():
        expected = DEFAULTS[Role(role)] | FIXED_SETTINGS
        if sorted(actual) != sorted(f"{name}={value}" for name, value in expected.items()):
            changes = [f"ALTER ROLE {role} SET {name} = '{value}'" for name, value in expected.items()]
            yield _Problem(
                f"role {role} has wrong session defaults: {sorted(actual)}",
                "; ".join([f"ALTER ROLE {role} RESET ALL", *changes]),
            )
