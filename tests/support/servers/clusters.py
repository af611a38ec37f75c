"""Disposable copies of the test run's PostgreSQL cluster, for failover and restore drills."""

import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

import psycopg
import pytest
from django.db import connections
from psycopg.conninfo import make_conninfo

from config.dev.stack import Stack
from config.embedded.builds import POSTGRES, Origin, choose_build
from config.embedded.directory import LOOPBACK, StackDirectory
from config.embedded.postgres import Postgres, get_server_account
from config.embedded.processes import DevstackError
from exports.support.server_sources import Source
from tests.support.dependencies import skip_or_fail
from tests.support.faults.relay import Relay
from tests.support.processes import through_relay
from tests.support.servers.postgres import find_postgres_programs
from tests.support.waiting import wait_until


def run_program(name: str, *arguments: str | Path) -> None:
    """Run a PostgreSQL client program. On error, fail the test with the program's output."""
    command = [find_postgres_programs() / name, *arguments]
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=120)
    assert done.returncode == 0, done.stderr


def require_conda_postgres(major: int = POSTGRES.conda_major) -> Path:
    """Return the programs of conda-forge's PostgreSQL. Unlike some other builds, it has TLS and the C headers."""
    requirement = replace(POSTGRES, major=major, is_exact=True, account=get_server_account(None))
    with suppress(DevstackError):
        build = choose_build(requirement, Origin(Source.CONDA))
        if build.source is Source.CONDA:
            return build.program.parent
    return skip_or_fail(f"{requirement} cannot be installed from conda-forge")


class Server:
    """A PostgreSQL server for tests. The caller must fill the data directory before calling `start()`."""

    def __init__(self, admin_url: str) -> None:
        self.directory = StackDirectory(Path(tempfile.mkdtemp(prefix="contact-exports-drill-")))
        self.directory.path.chmod(0o711)
        self.data = self.directory.path / "postgres" / "data"
        self.postgres = Postgres(self.directory, options=["fsync=off"])
        self._admin_url = admin_url

    @property
    def conninfo(self) -> str:
        """The superuser's connection string for the test database."""
        return make_conninfo(
            self._admin_url, port=self.postgres.port, dbname=connections["default"].settings_dict["NAME"]
        )

    def start(self) -> None:
        if account := get_server_account(self.data):
            for path in (self.data.parent, self.data, *self.data.rglob("*")):
                os.chown(path, account["user"], account["group"])
        self.postgres.start()

    def stop(self) -> None:
        self.postgres.stop()

    def crash(self) -> None:
        """Stop PostgreSQL without a checkpoint, so that it runs crash recovery when it next starts."""
        postmaster = int((self.data / "postmaster.pid").read_text().split()[0])
        os.kill(postmaster, signal.SIGQUIT)
        self.stop()

    def query(self, statement: str) -> Any:
        """Run SQL as the superuser, and return the first value of the result, if any."""
        with psycopg.connect(self.conninfo, autocommit=True) as connection:
            cursor = connection.execute(statement.encode())
            row = cursor.fetchone() if cursor.description else None
        return row[0] if row else None

    def configure(self, name: str, value: str) -> None:
        self.query(f"ALTER SYSTEM SET {name} = '{value}'")
        self.query("SELECT pg_reload_conf()")

    def make_read_only(self) -> None:
        """Refuse writes in all sessions, but keep them open. PostgreSQL cannot become a standby without a restart."""
        self.configure("default_transaction_read_only", "on")
        wait_until(lambda: self.query("SHOW transaction_read_only") == "on")


class Cluster:
    """A primary PostgreSQL server whose address stays the same after a failover, as with a managed database."""

    def __init__(self, stack: Stack, cleanup: ExitStack) -> None:
        self._admin_url = stack.postgres.url()
        self._cleanup = cleanup
        self.primary = self._clone(self._admin_url)
        # Otherwise this cluster's high-water mark would freeze the original in later tests.
        self.primary.query("UPDATE database_identity SET installation_id = gen_random_uuid()")
        self.address = cleanup.enter_context(Relay(LOOPBACK, self.primary.postgres.port))

    def add_standby(self) -> Server:
        """Start a streaming replica of the primary."""
        return self._clone(self.primary.conninfo, "--write-recovery-conf")

    def copy_data_directory(self) -> Server:
        """Copy the primary's files, and return a new server that uses the copy.

        The primary is stopped during the copy. The new server is not started.
        """
        copy = self._add_server()
        self.primary.stop()
        shutil.copytree(self.primary.data, copy.data)
        self.primary.start()
        self.switch_to(self.primary)
        return copy

    def switch_to(self, server: Server) -> None:
        """Simulate a failover by redirecting the cluster's address to `server` and breaking all connections."""
        self.primary = server
        self.address.redirect(server.postgres.port)
        self.address.cut()
        connections.close_all()

    def _clone(self, source: str, *options: str) -> Server:
        server = self._add_server()
        run_program("pg_basebackup", "-d", source, "-D", server.data, "--checkpoint=fast", "--no-sync", *options)
        server.start()
        return server

    def _add_server(self) -> Server:
        server = Server(self._admin_url)
        self._cleanup.callback(server.directory.remove)
        return server


@contextmanager
def use_cluster(stack: Stack) -> Iterator[Cluster]:
    """Copy the test PostgreSQL cluster, and use the copy inside the `with` block.

    Both this process and its child processes connect to the copy.
    """
    with ExitStack() as cleanup, pytest.MonkeyPatch.context() as patch:
        cluster = Cluster(stack, cleanup)
        connections.close_all()
        cleanup.callback(connections.close_all)
        for connection in connections.all():
            patch.setitem(connection.settings_dict, "PORT", cluster.address.port)
        for name in [name for name in os.environ if name.endswith("DATABASE_URL")]:
            patch.setenv(name, through_relay(cluster.address, os.environ[name]))
        yield cluster
