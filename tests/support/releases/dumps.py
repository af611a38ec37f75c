"""Writes and restores the database dumps in tests/releases/, and lists the checksums of the migrations."""

import base64
import hashlib
import re
import secrets
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

import psycopg
import pytest
from django.db import connections
from psycopg import sql
from psycopg.conninfo import make_conninfo

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.contracts.versions import forget_contracts
from exports.support.program import BASE_DIR
from tests.support.database.scratch import ScratchDatabase, scratch_database
from tests.support.servers.clusters import run_program

RELEASES = BASE_DIR / "tests" / "releases"
CHECKSUMS = RELEASES / "migrations.sha256"

CREDENTIAL_KEY = base64.urlsafe_b64encode(b"not a secret".ljust(32)).decode()
"""The key that encrypts the credentials in every dump."""
SETTINGS = {"PUBLIC_URL": "http://localhost", "CREDENTIAL_KEYS": CREDENTIAL_KEY}
"""What `manage.py setup` needs to upgrade a dump."""

_IN_DUMPS = PartnerAccount(
    "127.0.0.1", 2222, "ssh-ed25519 SAMPLE-HOST-KEY", "sample-account", "not a secret", "", Path()
)
"""Stands for the test's SFTP account, whose port, host key and name differ in each run."""

# Comments, psql commands, and a setting that older servers lack.
_NOISE = re.compile(
    r"^(--\n-- .*\n--\n+|-- Dumped .*\n|\\(un)?restrict .*\n|SET transaction_timeout .*\n)", re.MULTILINE
)

# An upgrade happens in place. Otherwise, the restore would freeze all exports.
_ACCEPT_IDENTITY = """
UPDATE public.database_identity
SET installation_id = gen_random_uuid(),
    (system_identifier, timeline, table_oid) = (SELECT * FROM public.exports_current_identity())
"""


def add_account(stack: Stack) -> PartnerAccount:
    """Return a new SFTP account that accepts the password in the dumps."""
    name = f"partner-{secrets.token_hex(4)}"
    stack.directory.get_password(f"partner {name}", lambda: _IN_DUMPS.password)
    return stack.partner.add_account(name)


def run_pg_dump(admin_url: str, *options: str) -> str:
    """Return the database that this process uses as plain SQL."""
    url = make_conninfo(admin_url, dbname=connections["default"].settings_dict["NAME"])
    with TemporaryDirectory() as directory:
        file = Path(directory, "dump.sql")
        run_program("pg_dump", *options, "--file", file, url)
        return _NOISE.sub("", file.read_text(encoding="utf-8"))


def dump_schema(admin_url: str) -> list[str]:
    """Return the lines of the schema, including owners and privileges, with each table's columns sorted by name."""

    def sort_columns(table: re.Match[str]) -> str:
        return "\n".join([table[1], *sorted(table[2].split(",\n"))])

    def drop_casts(line: re.Match[str]) -> str:
        return re.sub(r"::text(\[\])?|[()]", "", line[0])

    schema = run_pg_dump(admin_url, "--schema-only")
    schema = re.sub(r"(?ms)^(CREATE (?:UNLOGGED )?TABLE \S+ \()\n(.*?)(?=\n\))", sort_columns, schema)
    # Restoring a dump moves the cast of such an array to its elements.
    schema = re.sub(r"ANY \(+ARRAY\[.*::character varying.*", drop_casts, schema)
    return schema.splitlines()


def write_dump(admin_url: str, account: PartnerAccount, file: Path) -> None:
    """Dump the test database as plain SQL."""
    text = run_pg_dump(admin_url, "--no-owner", "--no-privileges", "--rows-per-insert=100")
    text = text.replace(f":{socket.gethostname()}:", ":host:")
    file.write_text(re.sub(r"\n{3,}", "\n\n", _move(text, account, _IN_DUMPS)).strip() + "\n", encoding="utf-8")


@contextmanager
def restore_dump(admin_url: str, account: PartnerAccount, file: Path) -> Iterator[ScratchDatabase]:
    """Load a dump into a new database, which this process uses inside the `with` block."""
    with use_empty_database(admin_url) as scratch:
        with psycopg.connect(scratch.environment["MIGRATION_DATABASE_URL"]) as owner:
            owner.execute(_move(file.read_text(encoding="utf-8"), _IN_DUMPS, account).encode())
            owner.execute(_ACCEPT_IDENTITY)
        yield scratch


@contextmanager
def use_empty_database(admin_url: str) -> Iterator[ScratchDatabase]:
    """Create a database without tables, which this process uses inside the `with` block."""
    with scratch_database(admin_url) as scratch, pytest.MonkeyPatch.context() as patch:
        with psycopg.connect(admin_url, autocommit=True) as admin:
            admin.execute(sql.SQL("CREATE DATABASE {} OWNER exports_owner").format(sql.Identifier(scratch.name)))
        forget_contracts()
        connections.close_all()
        for connection in connections.all():
            patch.setitem(connection.settings_dict, "NAME", scratch.name)
        try:
            yield scratch
        finally:
            connections.close_all()


def _move(text: str, old: PartnerAccount, new: PartnerAccount) -> str:
    text = re.sub(rf'("port": |{re.escape(old.host)}:){old.port}\b', rf"\g<1>{new.port}", text)
    return text.replace(old.host_key, new.host_key).replace(old.username, new.username)


def list_checksums() -> list[str]:
    """Return a line in the format of `sha256sum` for each file of a migration."""
    files = sorted(BASE_DIR.glob("*/migrations/[0-9]*"))
    return [f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.relative_to(BASE_DIR)}" for file in files]


def find_changed_migrations() -> list[str]:
    """Return the paths of the pinned files that have changed or are missing."""
    return sorted(line.split()[1] for line in set(CHECKSUMS.read_text().splitlines()) - set(list_checksums()))
