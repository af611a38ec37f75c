"""Creates and repairs the PostgreSQL roles, the database and the grants.

Provisioning is idempotent, and can run both before and after migrations.

Provisioning runs as a database administrator. That account needs CREATEROLE but does not have to be a
superuser, so provisioning also works on managed PostgreSQL services.

A migration cannot do this work. Migrations run as the table owner, and that role is not allowed to
create other roles.
"""

import logging
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Any

import psycopg
from psycopg import Connection, sql
from psycopg.conninfo import conninfo_to_dict
from psycopg.errors import InsufficientPrivilege, InvalidGrantOperation

from exports.database import grant_check, roles, schema
from exports.database.sessions import UNSUPPORTED_POOLER, is_transaction_pooler
from exports.errors import ExportError
from exports.states import Role

logger = logging.getLogger(__name__)

_CONNECT_TIMEOUT_SECONDS = 5
_LOCK_TIMEOUT_SECONDS = 30
_MIN_SERVER_VERSION = 150_000
_MIN_MEMBERSHIP_OPTIONS_VERSION = 160_000
_OWNER = sql.Identifier(Role.OWNER)

_DATABASE_OWNER = "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = %s"
_OWNS_SCHEMA = "SELECT pg_has_role(nspowner, 'USAGE') FROM pg_namespace WHERE nspname = 'public'"
_CAN_USE_SCHEMA = """
SELECT has_schema_privilege('public', 'CREATE')
   AND (has_schema_privilege('public', 'USAGE WITH GRANT OPTION') OR has_schema_privilege('public', 'public', 'USAGE'))
"""
_UNRELATED_TABLE = """
SELECT relname FROM pg_class c
WHERE relnamespace = to_regnamespace('public') AND relkind = 'r' AND pg_get_userbyid(relowner) <> %s
  AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = c.oid AND deptype = 'e')
"""


class ProvisioningError(ExportError):
    """The PostgreSQL server cannot be provisioned. The error message explains what to change."""


@dataclass(frozen=True, slots=True)
class ConnectionUrls:
    admin_url: str
    role_urls: Mapping[Role, str]

    def __post_init__(self) -> None:
        if not self.admin_url or Role.OWNER not in self.role_urls:
            raise ProvisioningError("Set DATABASE_URL, or ADMIN_DATABASE_URL and MIGRATION_DATABASE_URL.")
        for role, url in self.role_urls.items():
            if (user := conninfo_to_dict(url).get("user")) != role:
                raise ProvisioningError(f"The role name {role} is fixed, but its URL uses {user}.")

    @property
    def database(self) -> str:
        return str(conninfo_to_dict(self.role_urls[Role.OWNER])["dbname"])

    @property
    def passwords(self) -> dict[Role, str]:
        passwords = {}
        for role, url in self.role_urls.items():
            if password := conninfo_to_dict(url).get("password"):
                passwords[role] = str(password)
        return passwords


def provision(urls: ConnectionUrls, *, reset_passwords: bool = False) -> list[str]:
    """Create or repair the database, its roles and their grants.

    Return a description of each difference between the previous setup and the expected setup.

    Args:
        urls: The connection strings. Each role's password is set to the one in its connection string.
        reset_passwords: Proceed even if another installation on the server uses different role passwords.

    Raises:
        ProvisioningError: A prerequisite is not met.
    """
    with _connect_admin(urls.admin_url) as admin:
        _check_prerequisites(admin, urls)
        if not reset_passwords:
            _check_same_installation(admin, urls)
        differences = roles.repair_roles(admin, urls.passwords)
        differences += _ensure_database(admin, urls.database)
        with _connect(urls.role_urls[Role.OWNER]) as owner:
            # This release would revoke the privileges that another one needs.
            if problem := schema.find_obstacle(owner):
                raise ProvisioningError(problem)
            differences += _ensure_schema(owner, urls)
            differences += grant_check.apply_grants(owner)
    return differences


def check(urls: ConnectionUrls) -> list[str]:
    """Describe how the database roles and grants differ from the expected ones, without changing anything."""
    with _connect_admin(urls.admin_url) as admin:
        differences = roles.find_differences(admin)
    with _connect(urls.role_urls[Role.OWNER]) as owner:
        return differences + grant_check.find_differences(owner)


def _fetch_value(connection: Connection, query: str, *parameters: str) -> Any:
    row = connection.execute(query, parameters).fetchone()
    return row[0] if row else None


def _connect(url: str, **overrides: Any) -> Connection:
    parameters: dict[str, Any] = {
        "connect_timeout": _CONNECT_TIMEOUT_SECONDS,
        "target_session_attrs": "primary",
        **conninfo_to_dict(url),
        "client_encoding": "utf8",  # A SQL_ASCII database would return text as bytes.
        **overrides,
    }
    if is_transaction_pooler(**parameters):  # A transaction pooler would pass the advisory lock on to other clients.
        raise ProvisioningError(UNSUPPORTED_POOLER)
    return roles.connect(**parameters)


def _connect_to_any_database(url: str) -> Connection:
    """Connect as the database administrator to whichever database is available.

    The order is `postgres`, then the database named in `url`, then `template1`. The fallbacks are needed because
    a hosting provider may block `postgres`, and the database in `url` may not exist yet.
    """
    with suppress(psycopg.OperationalError):
        return _connect(url, dbname="postgres")
    try:
        return _connect(url)
    except psycopg.OperationalError:
        with suppress(psycopg.OperationalError):
            return _connect(url, dbname="template1")
        raise


@contextmanager
def _connect_admin(url: str) -> Iterator[Connection]:
    """Connect as the database administrator, and take a lock so that only one process provisions at a time."""
    with _connect_to_any_database(url) as connection:
        connection.execute(f"SET lock_timeout = '{_LOCK_TIMEOUT_SECONDS}s'")
        connection.execute("SELECT pg_advisory_lock(hashtext('exports.database.provisioning'))")
        yield connection


def _check_prerequisites(admin: Connection, urls: ConnectionUrls) -> None:
    user = admin.info.user
    name = urls.database
    if admin.info.server_version < _MIN_SERVER_VERSION:
        raise ProvisioningError("PostgreSQL 15 or later is required.")
    if not _fetch_value(admin, "SELECT rolsuper OR rolcreaterole FROM pg_roles WHERE rolname = current_user"):
        raise ProvisioningError(
            f"The user {user} lacks CREATEROLE, which is required to give each process its own restricted role. "
            f"Use your provider's administrator in DATABASE_URL, or run: ALTER ROLE {user} CREATEROLE"
        )
    owner = _fetch_value(admin, _DATABASE_OWNER, name)
    if owner is None:
        if not _fetch_value(admin, "SELECT rolsuper OR rolcreatedb FROM pg_roles WHERE rolname = current_user"):
            raise ProvisioningError(f"The database {name} does not exist and {user} lacks CREATEDB. Create it first.")
    elif owner != Role.OWNER:
        with _connect(urls.admin_url, dbname=name) as database:
            if database.info.parameter_status("server_encoding") != "UTF8":
                raise ProvisioningError(f"The database {name} must use the UTF8 encoding.")
            # Taking over the database would lock out the application that uses it.
            if table := _fetch_value(database, _UNRELATED_TABLE, Role.OWNER):
                raise ProvisioningError(
                    f"The database {name} has another user's table, {table}. Use an empty database."
                )


def _check_same_installation(admin: Connection, urls: ConnectionUrls) -> None:
    """Raise ProvisioningError if the PostgreSQL server already hosts an installation that uses different passwords.

    Roles are shared by all databases on a server. Setting our passwords would therefore lock out the other
    installation.
    """
    if not _fetch_value(admin, "SELECT true FROM pg_shdepend WHERE refobjid = to_regrole(%s) LIMIT 1", Role.OWNER):
        return
    # After a connection to a missing database, PgBouncer delays further connections to it.
    database = urls.database if _fetch_value(admin, _DATABASE_OWNER, urls.database) else admin.info.dbname
    try:
        _connect(urls.role_urls[Role.OWNER], dbname=database).close()
    except psycopg.OperationalError as error:
        if "password authentication failed" in str(error):  # libpq provides no SQLSTATE for connection errors.
            raise ProvisioningError(
                "This server has an installation with other passwords. Use its MASTER_SECRET, or another server. "
                "To change the secret, follow docs/guides/rotate-secrets.md and pass --reset-passwords."
            ) from None


def _ensure_database(admin: Connection, name: str) -> list[str]:
    previous_owner = _fetch_value(admin, _DATABASE_OWNER, name)
    if previous_owner == Role.OWNER:
        return []
    database = sql.SQL("DATABASE {}").format(sql.Identifier(name))
    with _as_member_of_owner(admin):
        if previous_owner is None:
            admin.execute(sql.SQL("CREATE {} OWNER {} ENCODING 'UTF8' TEMPLATE template0").format(database, _OWNER))
        elif not _transfer(admin, database):
            return []
        # The database is about to be closed to PUBLIC, and may be the only one that the administrator can reach.
        admin.execute(sql.SQL("GRANT CONNECT ON {} TO CURRENT_USER").format(database))
    if previous_owner:
        return [f"database {name} belonged to {previous_owner}"]
    return [f"database {name} did not exist"]


def _ensure_schema(owner: Connection, urls: ConnectionUrls) -> list[str]:
    if _fetch_value(owner, _OWNS_SCHEMA):
        return []
    with _connect(urls.admin_url, dbname=urls.database) as admin, _as_member_of_owner(admin):
        if _transfer(admin, sql.SQL("SCHEMA public")):
            return ["schema public did not belong to the database's owner"]
    if not _fetch_value(owner, _CAN_USE_SCHEMA):
        raise ProvisioningError(
            "The administrator cannot grant access to schema public. Name a new database in DATABASE_URL, or have "
            f"the schema's owner run: GRANT ALL ON SCHEMA public TO {Role.OWNER} WITH GRANT OPTION"
        )
    if _fetch_value(owner, "SELECT has_schema_privilege('public', 'public', 'CREATE')"):
        logger.warning("schema_writable_by_all_roles", extra={"fix": "REVOKE CREATE ON SCHEMA public FROM PUBLIC"})
    return []


def _transfer(admin: Connection, target: sql.Composable) -> bool:
    """Try to transfer ownership of `target` (a database or schema) to the owner role.

    Return True on success. If PostgreSQL denies the transfer, try to grant that role all privileges on
    `target` instead, and return False.
    """
    try:
        admin.execute(sql.SQL("ALTER {} OWNER TO {}").format(target, _OWNER))
    except InsufficientPrivilege:
        with suppress(InsufficientPrivilege, InvalidGrantOperation):
            admin.execute(sql.SQL("GRANT ALL ON {} TO {} WITH GRANT OPTION").format(target, _OWNER))
            admin.execute(sql.SQL("REVOKE ALL ON {} FROM PUBLIC").format(target))
        return False
    return True


@contextmanager
def _as_member_of_owner(admin: Connection) -> Iterator[None]:
    """Make the database administrator a member of the owner role for the duration of the `with` block.

    The owner role owns the tables. An administrator who is not a superuser must be a member of this role
    to transfer database objects to it.
    """
    if _fetch_value(admin, "SELECT rolsuper FROM pg_roles WHERE rolname = current_user"):
        yield
        return
    options = " WITH SET TRUE, INHERIT TRUE" if admin.info.server_version >= _MIN_MEMBERSHIP_OPTIONS_VERSION else ""
    admin.execute(sql.SQL("GRANT {} TO CURRENT_USER" + options).format(_OWNER))
    try:
        yield
    finally:
        admin.execute(sql.SQL("REVOKE {} FROM CURRENT_USER").format(_OWNER))
