"""Tests that run the `setup` and `serve` commands against an external PostgreSQL server.

The server imitates a managed database service. `setup` runs with only the four required settings.
"""

import json
import os
import re
import secrets
import sys
import tempfile
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import psutil
import psycopg
import pytest
import urllib3

from config.dev.stack import Stack
from config.embedded.directory import find_free_port, is_ready
from config.env import URL_VARIABLE, Environment
from config.processes import PROCESSES
from tests.support.dependencies import skip_or_fail
from tests.support.installation import deliver_export, manage, run_python, run_service, seed_partner, wait_for
from tests.support.processes import Process
from tests.support.servers.postgres import NON_DURABLE_OPTIONS
from tests.support.servers.tls import make_certificate

pytestmark = pytest.mark.processes

ADMIN_PASSWORD = "the-administrator-password"
MAX_MEMORY_MIB = 719

reads_process_memory = pytest.mark.skipif(os.geteuid() != 0, reason="only root can inspect the served processes")


@dataclass
class Installation:
    servers: Stack
    environment: dict[str, str]
    service: Process
    port: int
    metrics_port: int
    killed: list[str] = field(default_factory=list)
    """The processes that tests have killed so far. No others may have been restarted."""

    def read_log(self) -> list[dict[str, Any]]:
        return [json.loads(line) for line in self.service.read_output().splitlines()]

    def list_restarts(self) -> list[str]:
        return [record["process_type"] for record in self.read_log() if record.get("event") == "process_restarted"]

    def get(self, path: str, port: int | None = None, **headers: str) -> urllib3.BaseHTTPResponse:
        with urllib3.PoolManager(timeout=30) as client:
            url = f"http://127.0.0.1:{port or self.port}{path}"
            return client.request("GET", url, headers={"X-Forwarded-Proto": "https", **headers})

    def find_children(self) -> dict[str, psutil.Process]:
        descendants = psutil.Process(self.service.pid).children(recursive=True)
        return {process.name(): process for process in descendants if process.name() in PROCESSES}


def find_in_memory(process: psutil.Process, values: dict[str, str]) -> set[str]:
    """Return the keys of `values` whose strings appear in a process's memory.

    All writable memory is searched, including the environment variables.
    """
    found: set[str] = set()
    with Path(f"/proc/{process.pid}/mem").open("rb") as memory:
        for region in process.memory_maps(grouped=False):
            if region.perms.startswith("rw"):
                start, end = (int(address, 16) for address in region.addr.split("-"))
                with suppress(OSError):  # The region was unmapped meanwhile.
                    content = os.pread(memory.fileno(), end - start, start)
                    found.update(name for name, value in values.items() if value.encode() in content)
    return found


@pytest.fixture(scope="module")
def servers() -> Iterator[Stack]:
    """Run a PostgreSQL server with the restrictions that are typical of a managed database service.

    Every role except the superuser must use TLS and can connect only to the database `crm`.
    """
    programs = sorted(Path("/usr/lib/postgresql").glob("*/bin/postgres")) or skip_or_fail(
        "PostgreSQL with TLS is missing"
    )
    stack = Stack(Path(tempfile.mkdtemp()), programs=programs[-1].parent, postgres_options=NON_DURABLE_OPTIONS)
    try:
        stack.start()
        data = stack.directory.path / "postgres/data"
        os.chown(make_certificate(data), data.stat().st_uid, -1)
        (data / "pg_hba.conf").write_text("host all postgres all scram-sha-256\nhostssl crm all all scram-sha-256\n")
        (data / "postgresql.auto.conf").write_text("ssl=on\nssl_cert_file='server.pem'\nssl_key_file='server.pem'\n")
        stack.postgres.stop()
        stack.postgres.start()
        with psycopg.connect(stack.postgres.url(), autocommit=True) as provider:
            provider.execute(f"CREATE ROLE admin LOGIN CREATEROLE CREATEDB PASSWORD '{ADMIN_PASSWORD}'")
            provider.execute("CREATE DATABASE crm OWNER admin")
        with psycopg.connect(stack.postgres.url(database="crm"), autocommit=True) as provider:
            provider.execute("ALTER SCHEMA public OWNER TO postgres")
            provider.execute("GRANT ALL ON SCHEMA public TO admin WITH GRANT OPTION")
        yield stack
    finally:
        stack.remove()


@pytest.fixture(scope="module")
def installation(servers: Stack) -> Iterator[Installation]:
    directory = servers.directory.path
    hosts = f"127.0.0.1:1,127.0.0.1:{servers.postgres.port}"  # The first host is down.
    options = f"sslmode=verify-full&sslrootcert={directory}/postgres/data/server.pem&application_name=from-url"
    environment = {
        "DATABASE_URL": f"postgresql://admin:{ADMIN_PASSWORD}@{hosts}/crm?{options}",
        "BROKER_URL": servers.broker.url(),
        "MASTER_SECRET": secrets.token_hex(32),
        "PUBLIC_URL": "https://exports.example.org",
    }
    assert "https://exports.example.org/" in manage(environment, "setup")

    port = find_free_port()
    metrics_port = find_free_port(len(PROCESSES))
    environment |= {
        "WEB_BIND": f"127.0.0.1:{port}",
        "EXPORT_ALLOWED_NETWORKS": "127.0.0.0/8",
        "EXPORT_SPOOL_DIR": str(directory / "spool"),
        "EXPORT_METRICS_PORT": str(metrics_port),
        "EXPORT_METRICS_TOKEN": "scraper",
        "EXPORT_HEARTBEAT_SECONDS": "1",
        "PGPASSWORD": ADMIN_PASSWORD,
    }
    with run_service([sys.executable, "manage.py", "serve"], environment, directory / "serve.log") as service:
        wait_for(service, lambda: is_ready("127.0.0.1", port))
        installation = Installation(servers, environment, service, port, metrics_port)
        yield installation
        children = installation.find_children().values()
    assert service.wait() == 0
    assert [process for process in children if process.is_running()] == []


@pytest.mark.soak
def test_installation_using_an_external_database_delivers_an_export(installation: Installation, tmp_path: Path) -> None:
    partner = installation.servers.partner.add_account("partner")
    seeded = seed_partner(installation.environment, partner, tmp_path)

    deliver_export(installation.service, installation.port, seeded, partner)

    installation.service.wait_for("delivery_ended")
    records = installation.read_log()
    assert {"export_claimed", "beat_started"} <= {record.get("event") for record in records}
    assert {record.get("logger") for record in records} & {"gunicorn.error", "gunicorn.access"} == {"gunicorn.error"}
    assert installation.list_restarts() == installation.killed
    counters = installation.get("/metrics", installation.metrics_port).data.decode()
    assert 'exports_last_task_timestamp_seconds{queue="exports"}' in counters


def test_options_in_database_url_apply_to_every_session(installation: Installation) -> None:
    query = "SELECT DISTINCT ssl, application_name FROM pg_stat_activity JOIN pg_stat_ssl USING (pid)"
    with psycopg.connect(installation.servers.postgres.url()) as provider:
        sessions = provider.execute(f"{query} WHERE usename ^@ 'exports_' AND state = 'idle'").fetchall()
    assert sessions == [(True, "from-url")]


def test_untrusted_database_server_certificate_is_rejected(installation: Installation, tmp_path: Path) -> None:
    url = re.sub("(?<=sslrootcert=)[^&]+", str(make_certificate(tmp_path)), installation.environment["DATABASE_URL"])
    result = run_python(installation.environment | {"DATABASE_URL": url}, "manage.py", "audit_exports")
    assert result.returncode != 0
    assert "certificate verify failed" in result.stderr


@pytest.mark.soak_except("web-expected0", "beat-expected3")
@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("web", {"api", "reconciler", "django", "credentials"}),
        ("worker", {"worker", "credentials"}),
        ("dispatcher", {"dispatcher"}),
        ("beat", set()),
    ],
)
@reads_process_memory
def test_each_process_has_only_its_own_secrets_in_memory(
    installation: Installation, monkeypatch: pytest.MonkeyPatch, name: str, expected: set[str]
) -> None:
    monkeypatch.setenv("MASTER_SECRET", installation.environment["MASTER_SECRET"])
    monkeypatch.delenv("SECRET_KEY")
    environment = Environment()
    values = {
        "admin": ADMIN_PASSWORD,
        "master": environment.master_secret,
        "django": environment.get_secret_key(),
        "credentials": environment.derive_secret("credentials"),
        **{role: environment.derive_secret(f"role:{role}") for role in URL_VARIABLE},
    }
    assert find_in_memory(installation.find_children()[name], values) == expected


@reads_process_memory
def test_application_stays_within_its_memory_budget(installation: Installation) -> None:
    parent = psutil.Process(installation.service.pid)
    used = sum(process.memory_full_info().pss for process in (parent, *parent.children(recursive=True)))
    assert used / 2**20 < MAX_MEMORY_MIB


def test_monitoring_endpoints_are_exempt_from_host_validation(installation: Installation) -> None:
    assert installation.get("/healthz/live").status == 200
    assert installation.get("/metrics").status == 401
    assert b"exports_database_up 1.0" in installation.get("/metrics", Authorization="Bearer scraper").data
    for path in ("/admin/login/", "/healthz/no-such", "/metrics/"):
        assert installation.get(path).status == 400


def test_pages_work_with_production_settings(installation: Installation) -> None:
    page = installation.get("/admin/account/login/", Host="exports.example.org").data.decode()
    stylesheet = re.findall(r'/static/[^"]+\.css', page)[0]
    for path in (stylesheet, "/api/v1/schema/"):
        assert installation.get(path, Host="exports.example.org").status == 200


def test_setup_is_idempotent(installation: Installation) -> None:
    output = manage(installation.environment, "setup", "--verbosity=2")
    assert output.startswith("Operations to perform"), "provisioning found no differences"
    assert "No migrations to apply" in output


def test_only_the_crashed_process_is_restarted(installation: Installation) -> None:
    before = installation.find_children()

    before["dispatcher"].kill()
    installation.killed.append("dispatcher")

    installation.service.wait_for("process_restarted")
    wait_for(installation.service, lambda: "dispatcher" in installation.find_children())
    assert [name for name, process in installation.find_children().items() if process != before[name]] == ["dispatcher"]
