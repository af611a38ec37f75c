"""Real PostgreSQL and MariaDB servers with TLS, which stand in for a company's CRM database."""

import getpass
import os
import secrets
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import psycopg
import pymysql

from config.embedded.directory import StackDirectory
from config.embedded.postgres import Postgres, get_server_account
from tests.support.dependencies import require_program, skip_or_fail
from tests.support.servers.tls import PrivateCertificates, make_private_certificates


@dataclass(frozen=True)
class CrmDatabase:
    """A test database server that hosts the database `crm`.

    The database user deliberately has write access. Tests verify that a contact sync still cannot write.
    """

    engine: str
    port: int
    password: str
    certificate: str
    execute: Callable[[str], object]


@contextmanager
def run_postgresql() -> Iterator[CrmDatabase]:
    """Run the system-installed PostgreSQL server with TLS enabled.

    The test run's own build may be the wheel, which does not support TLS.
    """
    initdb = next(Path("/usr/lib/postgresql").glob("*/bin/initdb"), None) or skip_or_fail("PostgreSQL is not installed")
    with _make_directory() as (directory, tls):
        if account := get_server_account(directory.path / "postgres"):
            os.chown(tls.server, account["user"], account["group"])
        options = ["fsync=off", "ssl=on", f"ssl_cert_file={tls.server}", f"ssl_key_file={tls.server}"]
        server = Postgres(directory, initdb.parent, options)
        server.start()
        password = directory.get_password("crm")
        with psycopg.connect(server.url(), autocommit=True) as admin:
            admin.execute(f"CREATE ROLE crm LOGIN PASSWORD '{password}'")
            admin.execute("CREATE DATABASE crm OWNER crm")
        with psycopg.connect(server.url("crm", "crm"), autocommit=True) as connection:
            yield CrmDatabase("postgresql", server.port, password, tls.authority.read_text(), connection.execute)


@contextmanager
def run_mariadb() -> Iterator[CrmDatabase]:
    """Run MariaDB."""
    server = require_program("mariadbd")
    installer = require_program("mariadb-install-db")
    with _make_directory() as (directory, tls):
        password = secrets.token_hex(16)
        setup = directory.path / "setup.sql"
        setup.write_text(
            "CREATE DATABASE crm CHARACTER SET utf8mb4;\n"
            f"GRANT ALL ON crm.* TO crm@'127.0.0.1' IDENTIFIED BY '{password}';\n"
            "GRANT SUPER ON *.* TO crm@'127.0.0.1';\n"  # to change the global settings
        )
        common = [
            "--no-defaults",
            f"--datadir={directory.path}/data",
            "--innodb-log-file-size=8M",
            "--skip-name-resolve",
        ]
        directory.processes.run("install", [installer, *common, "--skip-test-db", "--force"])
        options = [
            *common,
            f"--user={getpass.getuser()}",
            "--bind-address=127.0.0.1",
            f"--socket={directory.path}/socket",
            f"--init-file={setup}",
            f"--ssl-cert={tls.server}",
            f"--ssl-key={tls.server}",
        ]
        port = directory.start_server("mariadb", lambda port: [server, *options, f"--port={port}"], "ready for conn")
        with pymysql.connect(
            host="127.0.0.1", port=port, user="crm", password=password, database="crm", autocommit=True
        ) as connection:
            yield CrmDatabase("mysql", port, password, tls.authority.read_text(), connection.cursor().execute)


@contextmanager
def _make_directory() -> Iterator[tuple[StackDirectory, PrivateCertificates]]:
    """Yield a temporary directory for a database server.

    The directory contains a TLS certificate and a private key for 127.0.0.1.
    """
    directory = StackDirectory(Path(tempfile.mkdtemp(prefix="contact-exports-crm-")))
    try:
        directory.path.chmod(0o711)
        yield directory, make_private_certificates(directory.path)
    finally:
        directory.remove()
