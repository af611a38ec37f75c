"""Processes refuse to start with unsafe settings or an overprivileged database role."""

import os
import sys
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

import psycopg
import pytest

from config import startup
from config.dev.stack import Stack
from config.embedded.directory import find_free_port
from config.env import URL_VARIABLE, read_environment
from config.processes import EXIT_MISCONFIGURED
from tests.support.installation import run_python, run_service, wait_for
from tests.support.processes import worker_environment
from tests.support.servers.tls import make_certificate, terminate_tls

PRODUCTION = {"DJANGO_SETTINGS_MODULE": "config.settings.base"}


def assert_refused(command: str, message: str, **variables: str) -> None:
    environment = os.environ | PRODUCTION | {"WEB_BIND": f"127.0.0.1:{find_free_port()}"} | variables
    environment.pop("EXPORT_ROLE", None)
    result = run_python(environment, "manage.py", *command.split())
    assert result.returncode == EXIT_MISCONFIGURED, result.stderr
    assert message in result.stderr
    assert "Traceback" not in result.stderr


def test_all_invalid_settings_are_reported_together() -> None:
    result = run_python({"EXPORT_LEASE_SECONDS": "soon", "MAIL_URL": "imap://mail"}, "manage.py", "setup")
    assert result.returncode == EXIT_MISCONFIGURED
    assert "EXPORT_LEASE_SECONDS" in result.stderr
    assert "MAIL_URL" in result.stderr


def test_process_refuses_to_run_as_the_table_owner() -> None:
    as_owner = dict.fromkeys(URL_VARIABLE.values(), os.environ["MIGRATION_DATABASE_URL"])
    assert_refused("serve worker", "not as exports_owner", **as_owner)


@pytest.mark.parametrize("role", sorted(URL_VARIABLE.keys() - {"owner"}))
def test_each_role_refuses_the_table_owners_credentials(
    settings: Any, capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch, role: str
) -> None:
    settings.EXPORT_ROLE = role
    for alias in ("default", "reconciliation"):
        monkeypatch.setitem(settings.DATABASES[alias], "USER", "exports_owner")

    with pytest.raises(SystemExit):
        startup.check("audit_exports")

    assert f"must log in as exports_{role}, not as exports_owner" in capfd.readouterr().err


def test_celery_worker_refuses_to_run_under_the_owner_role() -> None:
    result = run_python(os.environ | PRODUCTION | {"EXPORT_ROLE": "owner"}, "-m", "celery", "-A", "config", "worker")

    assert result.returncode == EXIT_MISCONFIGURED, result.stderr
    assert "Only migrations may log in as exports_owner" in result.stderr


@pytest.mark.soak_except("manage.py serve beat")
@pytest.mark.django_db
@pytest.mark.parametrize("command", ["-m celery -A config worker", "manage.py serve beat"])
def test_password_is_not_sent_to_an_unverified_broker(stack: Stack, tmp_path: Path, command: str) -> None:
    with terminate_tls(make_certificate(tmp_path), stack.broker.port) as (port, received):
        environment = worker_environment(f"rediss://:hunter2@127.0.0.1:{port}/0", tmp_path / "spool") | PRODUCTION
        with run_service([sys.executable, *command.split()], environment, tmp_path / "log") as process:
            wait_for(process, lambda: received or "certificate verify failed" in process.read_output())

    assert not received
    assert "hunter2" not in process.read_output()


def test_command_refuses_to_run_as_the_database_superuser() -> None:
    assert_refused("sweep --once", "not as postgres", WORKER_DATABASE_URL=os.environ["ADMIN_DATABASE_URL"])


@pytest.mark.soak_except("serve beat")
@pytest.mark.parametrize("command", ["serve beat", "serve dispatcher worker"])
def test_serve_command_exits_if_the_broker_url_is_not_set(command: str) -> None:
    assert_refused(command, "BROKER_URL is not set", BROKER_URL="")


@pytest.fixture
def admin(admin_url: str) -> Iterator[psycopg.Connection[Any]]:
    with psycopg.connect(admin_url, autocommit=True) as connection:
        yield connection
        connection.execute("ALTER ROLE exports_dispatcher LOGIN NOSUPERUSER")


def test_startup_checks_are_deferred_until_the_database_is_reachable(
    admin: psycopg.Connection[Any], tmp_path: Path
) -> None:
    admin.execute("ALTER ROLE exports_dispatcher NOLOGIN SUPERUSER")
    command = [sys.executable, "manage.py", "serve", "dispatcher"]
    with run_service(command, os.environ | PRODUCTION, tmp_path / "log") as dispatcher:
        dispatcher.wait_for("database_unavailable")
        admin.execute("ALTER ROLE exports_dispatcher LOGIN")

        assert dispatcher.wait() == EXIT_MISCONFIGURED
        assert "is a superuser" in dispatcher.read_output()


@pytest.mark.parametrize(
    ("process", "changes", "message"),
    [
        ("beat", {}, "DEBUG may only be on"),
        ("worker", {"spool_dir": Path(__file__) / "spool"}, "EXPORT_SPOOL_DIR"),
        ("beat", {"failpoints": "build.after=kill"}, "kill processes on purpose"),
        ("web", {"second_factor": False}, "EXPORT_SECOND_FACTOR may only be off"),
        ("web", {"public_url": "http://localhost"}, "PUBLIC_URL must use https"),
    ],
)
def test_unsafe_setting_is_refused_on_public_host(
    settings: Any, capfd: pytest.CaptureFixture[str], process: str, changes: dict[str, Any], message: str
) -> None:
    settings.DEBUG = True
    settings.ALLOWED_HOSTS = ["exports.example.org"]
    settings.EXPORT_ROLE = "worker"
    settings.EXPORTS = replace(settings.EXPORTS, **changes)
    with pytest.raises(SystemExit):
        startup.check(process)
    assert message in capfd.readouterr().err


@pytest.mark.parametrize(
    ("host", "oidc_url", "is_refused"),
    [
        ("exports.example.org", "http://id.example.org", True),
        ("exports.example.org", "HTTP://id.example.org", True),
        ("exports.example.org", "https://id.example.org", False),
        ("exports.example.org", "HTTPS://id.example.org", False),
        ("exports.example.org", "", False),
        ("localhost", "http://localhost:8080", False),
    ],
)
def test_identity_provider_without_tls_is_refused_on_public_host(
    settings: Any, capfd: pytest.CaptureFixture[str], host: str, oidc_url: str, *, is_refused: bool
) -> None:
    settings.ALLOWED_HOSTS = [host]
    settings.ENVIRONMENT = settings.ENVIRONMENT.model_copy(update={"oidc_url": oidc_url})
    with suppress(SystemExit):
        startup.check("web")
    assert ("OIDC_URL must use https" in capfd.readouterr().err) == is_refused


def test_demo_settings_are_refused_on_public_host() -> None:
    variables = {"DJANGO_SETTINGS_MODULE": "config.settings.demo", "PUBLIC_URL": "https://exports.example.org"}
    assert_refused("serve worker", "kill processes on purpose", **variables)


def test_second_factor_is_required_by_default_only_in_production(settings: Any) -> None:
    assert read_environment()[1].second_factor
    assert not settings.EXPORTS.second_factor
    script = "from config.settings.local import EXPORTS; print(EXPORTS.second_factor)"
    assert run_python({"EXPORT_SECOND_FACTOR": "true"}, "-c", script).stdout == "True\n"
