"""A migrated cluster that each pytest process copies, instead of running initdb and all migrations itself.

It is kept in pytest's cache directory until one of the files that define it changes.
"""

import fcntl
import hashlib
import json
import os
import shutil
from functools import partial
from pathlib import Path

import psycopg

from config.dev.stack import Stack
from config.embedded.postgres import ADMIN, get_server_account
from config.embedded.processes import write_private
from exports.states import Role
from exports.support.program import BASE_DIR

TEST_DATABASE = "test_exports"

_CACHE = BASE_DIR / ".pytest_cache/cluster"
_DEFINING_FILES = (
    "exports/migrations/*.*",
    "exports/database/provisioning.py",
    "exports/database/roles.py",
    "config/embedded/postgres.py",
    "requirements/base.txt",
    "tests/support/servers/template.py",
)


def start_migrated(stack: Stack) -> None:
    """Start a new stack whose cluster has the roles, and the tables in `TEST_DATABASE`."""
    template = _CACHE / _make_fingerprint(stack)
    _CACHE.mkdir(mode=0o700, parents=True, exist_ok=True)
    with _CACHE.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # Each step of its holder has a timeout.
        if not (template / "passwords.json").exists():
            _create_template(stack, template)
        else:
            _copy_template(template, stack)
    stack.start()


def _make_fingerprint(stack: Stack) -> str:
    server = stack.postgres.programs / "postgres"
    digest = hashlib.sha256(f"{server} {server.stat().st_mtime}".encode())
    for pattern in _DEFINING_FILES:
        for file in sorted(BASE_DIR.glob(pattern)):
            digest.update(file.name.encode() + file.read_bytes())
    return digest.hexdigest()[:16]


def _create_template(stack: Stack, template: Path) -> None:
    stack.postgres.start()
    environment = stack.get_environment()
    stack.manage(environment, "provision_roles")
    with psycopg.connect(stack.postgres.url(), autocommit=True) as connection:
        connection.execute("ALTER ROLE exports_owner CREATEDB")
        connection.execute(f"CREATE DATABASE {TEST_DATABASE} OWNER exports_owner")
        # Lets the clean-up after each test bypass triggers and foreign keys.
        connection.execute("GRANT SET ON PARAMETER session_replication_role TO exports_owner")
    environment["MIGRATION_DATABASE_URL"] = stack.postgres.url(Role.OWNER, TEST_DATABASE)
    stack.manage(environment, "migrate", "--no-input", "--skip-checks")
    stack.postgres.stop()

    for outdated in _CACHE.iterdir():
        shutil.rmtree(outdated)
    shutil.copytree(stack.directory.path / "postgres/data", template / "data")
    # Written last, because it marks the template as complete.
    passwords = {role: stack.directory.get_password(role) for role in (ADMIN, *Role)}
    write_private(template / "passwords.json", json.dumps(passwords))


def _copy_template(template: Path, stack: Stack) -> None:
    for role, password in json.loads((template / "passwords.json").read_text()).items():
        stack.directory.get_password(role, make=partial(str, password))

    root = stack.directory.path / "postgres"
    data = root / "data"
    account = get_server_account(data)
    stack.postgres._create_root(root, account)
    shutil.copytree(template / "data", data)
    if account:
        for path in (data, *data.rglob("*")):
            os.chown(path, account["user"], account["group"])
