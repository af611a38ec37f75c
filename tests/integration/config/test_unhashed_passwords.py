"""Tests of `setup` on a PostgreSQL server that refuses hashed passwords."""

import os
import re
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest

from config.dev.stack import Stack
from exports.states import Role
from exports.support.program import BASE_DIR
from tests.support.dependencies import require_program
from tests.support.installation import TIMEOUT_SECONDS, manage, run_python
from tests.support.servers.clusters import require_conda_postgres
from tests.support.servers.postgres import NON_DURABLE_OPTIONS
from tests.support.servers.tls import make_certificate

pytestmark = pytest.mark.processes

OPTION = {"DATABASE_UNHASHED_PASSWORDS": "true"}
SETTINGS = """
session_preload_libraries = '{module}'
log_statement = ddl
password_encryption = md5
ssl = on
ssl_cert_file = 'server.pem'
ssl_key_file = 'server.pem'
"""


def compile_module(programs: Path, directory: Path) -> Path:
    source = BASE_DIR / "tests/support/servers/refuse_hashes.c"
    module = directory / "refuse_hashes.so"
    (directory / "xlocale.h").touch()  # conda-forge builds with an old glibc, which still had this header.
    headers = [f"-I{programs.parent}/include/server", f"-I{directory}"]
    subprocess.run(
        [require_program("cc"), "-shared", "-fPIC", *headers, "-o", module, source], check=True, timeout=TIMEOUT_SECONDS
    )
    return module


@pytest.fixture
def server() -> Iterator[Stack]:
    programs = require_conda_postgres()
    stack = Stack(Path(tempfile.mkdtemp()), programs=programs, postgres_options=NON_DURABLE_OPTIONS)
    try:
        stack.postgres.start()
        with psycopg.connect(stack.postgres.url(), autocommit=True) as provider:
            provider.execute(f"CREATE ROLE admin LOGIN CREATEROLE PASSWORD '{stack.directory.get_password('admin')}'")
            provider.execute("CREATE DATABASE exports OWNER admin")
        stack.postgres.stop()

        data = (stack.directory.path / "postgres/data").resolve()
        module = compile_module(programs, data)
        for file in (module, make_certificate(data)):
            os.chown(file, data.stat().st_uid, -1)
        (data / "postgresql.auto.conf").write_text(SETTINGS.format(module=module))
        stack.postgres.start()
        yield stack
    finally:
        stack.remove()


def make_settings(server: Stack, sslmode: str) -> dict[str, str]:
    certificate = server.directory.path / "postgres/data/server.pem"
    return {
        "DATABASE_URL": f"{server.postgres.url('admin', 'exports')}?sslmode={sslmode}&sslrootcert={certificate}",
        "BROKER_URL": "redis://127.0.0.1:1/0",
        "MASTER_SECRET": "m" * 32,
        "PUBLIC_URL": "https://exports.example.org",
    }


def list_roles_with_logged_password(server: Stack) -> list[str]:
    log = (server.directory.path / "logs/postgres.log").read_text()
    return sorted(re.findall(r"""ALTER ROLE "(\w+)" PASSWORD '(?!SCRAM-SHA-256\$)""", log))


def test_passwords_are_sent_unhashed_only_on_request_and_over_verified_tls(server: Stack) -> None:
    verified = make_settings(server, "verify-full")

    refused = run_python(verified, "manage.py", "setup", "--traceback")
    assert refused.returncode == 1
    assert "takes only plaintext passwords" in refused.stderr
    assert "DATABASE_UNHASHED_PASSWORDS=true" in refused.stderr
    assert "SCRAM-SHA-256$" not in refused.stderr

    for sslmode in ("disable", "require", "verify-ca"):
        unverified = run_python(make_settings(server, sslmode) | OPTION, "manage.py", "setup")
        assert unverified.returncode == 1
        assert "requires verified TLS" in unverified.stderr
    assert list_roles_with_logged_password(server) == []

    manage(verified | OPTION, "setup")
    manage(verified, "setup")  # A later start sets no password.
    assert list_roles_with_logged_password(server) == sorted(Role)
    assert "violations: 0" in manage(verified, "audit_exports")
