"""Finds and repairs differences between the actual and the expected database privileges.

The expected privileges are defined in `exports.database.grants` (invariants I7 and I10).
"""

from collections.abc import Iterator
from typing import NamedTuple

from psycopg import Connection

from exports.database.grants import ALL, GRANTS, TABLES
from exports.states import Role

PUBLIC = "PUBLIC"


class Grant(NamedTuple):
    """A privilege granted to a database role.

    `privilege` is written in GRANT syntax, such as `UPDATE (published_at) ON TABLE outbox`.
    """

    privilege: str
    role: str

    def __str__(self) -> str:
        return f"{self.privilege} TO {self.role}"


class _ActualGrant(NamedTuple):
    """A row of the query `_ACTUAL`."""

    privilege: str
    role: str
    is_grantable: bool
    is_from_provider: bool


# All privileges on the application's tables and sequences, plus the schema and database privileges of PUBLIC and the
# application's roles. A NULL access list means the default, which grants some privileges to PUBLIC.
_ACTUAL = """
WITH relations AS (
    SELECT CASE relkind WHEN 'S' THEN 'SEQUENCE ' ELSE 'TABLE ' END || relname AS name, oid, relowner AS owner, relacl
    FROM pg_class
    WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'S')
      AND regexp_replace(relname, '_id_seq$', '') = ANY(%(tables)s)),
privileges AS (
    SELECT name, '' AS columns, owner, (aclexplode(relacl)).* FROM relations
    UNION ALL
    SELECT name, format(' (%%s)', attname), owner, (aclexplode(attacl)).*
    FROM relations JOIN pg_attribute ON attrelid = oid AND NOT attisdropped  -- A dropped column keeps its grants.
    UNION ALL
    SELECT 'SCHEMA public', '', nspowner, (aclexplode(coalesce(nspacl, acldefault('n', nspowner)))).*
    FROM pg_namespace WHERE nspname = 'public'
    UNION ALL
    SELECT 'DATABASE ' || quote_ident(datname), '', datdba, (aclexplode(coalesce(datacl, acldefault('d', datdba)))).*
    FROM pg_database WHERE datname = current_database())
SELECT privilege_type || columns || ' ON ' || name, coalesce(rolname, 'PUBLIC'), is_grantable,
       grantee = 0 AND name ~ '^(SCHEMA|DATABASE)' AND NOT pg_has_role('exports_owner', owner, 'USAGE')
FROM privileges LEFT JOIN pg_roles r ON r.oid = grantee
WHERE grantee <> owner AND (grantee = 0 OR rolname = ANY(%(roles)s) OR name ~ '^(TABLE|SEQUENCE)')
"""
_TABLES = """
SELECT relname, pg_get_userbyid(relowner) FROM pg_class
WHERE relnamespace = 'public'::regnamespace AND relname = ANY(%s)
"""
_COLUMNS = """
SELECT relname, array_agg(attname::text) FROM pg_class JOIN pg_attribute ON attrelid = oid
WHERE relnamespace = 'public'::regnamespace AND relname = ANY(%s) GROUP BY relname
"""


def find_differences(connection: Connection) -> list[str]:
    """Describe each missing or excess privilege, and each table with the wrong owner."""
    missing, excess = _compare(connection)
    differences = [f"missing: {grant}" for grant in missing]
    differences += [f"excess: {grant}" for grant in excess]
    for name, owner in _find_tables(connection):
        if owner != Role.OWNER:
            differences.append(f"table {name} belongs to {owner}")
    return differences


def apply_grants(connection: Connection) -> list[str]:
    """Repair the database privileges of the application's roles and of PUBLIC.

    The connection must use the role that owns the tables. Roles, tables and columns that do not exist yet are
    skipped, because `setup` grants before and after it migrates.
    Privileges of other roles are reported but not revoked.

    Returns:
        The differences between the actual and the expected privileges, as found before the repair.
    """
    with connection.transaction():
        differences = find_differences(connection)
        if not differences:
            return []
        # Serialize concurrent runs, which would otherwise fail with "tuple concurrently updated".
        connection.execute("SELECT pg_advisory_xact_lock(hashtext('exports.database.grants'))")
        _, excess = _compare(connection)
        revocable = [grant for grant in excess if grant.role in {PUBLIC, *GRANTS}]
        _run(connection, [f"REVOKE {grant.privilege} FROM {grant.role}" for grant in revocable])
        # Compare again, because revoking a table privilege also revokes the matching column privileges.
        missing, _ = _compare(connection)
        _run(connection, [f"GRANT {grant}" for grant in missing])
    return differences


def _compare(connection: Connection) -> tuple[list[Grant], list[Grant]]:
    """Return the missing privileges and the excess privileges.

    A privilege granted `WITH GRANT OPTION` always counts as excess.
    """
    cursor = connection.execute(_ACTUAL, {"tables": list(TABLES), "roles": list(GRANTS)})
    rows = [_ActualGrant(*row) for row in cursor]
    # A hosting provider's grants to PUBLIC on its own database or schema cannot be revoked, and need not be repeated.
    provided = {row.privilege for row in rows if row.is_from_provider}
    rows = [row for row in rows if row.privilege not in provided]

    actual = {Grant(row.privilege, row.role) for row in rows if not row.is_grantable}
    grantable = {Grant(row.privilege, row.role) for row in rows if row.is_grantable}
    expected = {grant for grant in _list_expected(connection) if grant.privilege not in provided}
    missing = expected - actual - grantable
    excess = (actual - expected) | grantable
    return sorted(missing), sorted(excess)


def _list_expected(connection: Connection) -> Iterator[Grant]:
    tables: dict[str, list[str]] = dict(connection.execute(_COLUMNS, [list(TABLES)]).fetchall())
    query = "SELECT rolname, quote_ident(current_database()) FROM pg_roles WHERE rolname = ANY(%s)"
    for role, database in connection.execute(query, [list(GRANTS)]).fetchall():
        yield Grant(f"CONNECT ON DATABASE {database}", role)
        yield Grant("USAGE ON SCHEMA public", role)
        for table, privileges in GRANTS[Role(role)].items():
            if table not in tables:
                continue
            for privilege, columns in privileges.items():
                if columns == ALL:
                    yield Grant(f"{privilege} ON TABLE {table}", role)
                    continue
                for column in columns.split():
                    if column in tables[table]:
                        yield Grant(f"{privilege} ({column}) ON TABLE {table}", role)


def _find_tables(connection: Connection) -> list[tuple[str, str]]:
    return connection.execute(_TABLES, [list(TABLES)]).fetchall()


def _run(connection: Connection, commands: list[str]) -> None:
    if commands:
        connection.execute("; ".join(commands).encode())
