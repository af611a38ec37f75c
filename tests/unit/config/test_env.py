"""Tests for validating settings, deriving secrets and finding a local installation."""

import os
import re
import sysconfig
from collections.abc import Iterator
from itertools import product
from pathlib import Path
from unittest import mock
from urllib.parse import quote, unquote, urlsplit

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError, call_command

from config import local_installation
from config.env import URL_VARIABLE, read_environment
from config.management.commands import backup
from config.processes import build_environment, resolve_variables
from config.service_urls import mailer_options, parse_database_url, parse_public_url, parse_sender
from exports.support.program import BASE_DIR
from tests.support.installation import run_python

REQUIRED = {
    "DATABASE_URL": "postgresql://admin:hunter2@db/exports?sslmode=verify-full",
    "BROKER_URL": "redis://broker/0",
    "MASTER_SECRET": "m" * 32,
    "PUBLIC_URL": "https://exports.example.org",
}


@pytest.fixture(autouse=True)
def _empty_environment() -> Iterator[None]:
    with mock.patch.dict(os.environ, {"PATH": os.environ["PATH"]}, clear=True):
        yield


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("DATABASE_URL", "postgresql://admin:hunter2@db/exports?sslmod=require"),
        ("DATABASE_URL", "mysql://admin:hunter2@db/exports"),
        ("DATABASE_URL", "postgresql://admin:hunter2@db"),
        ("BROKER_URL", "amqp://:hunter2@broker"),
        ("BROKER_URL", "redis://:hunter2@broker?ssl_cert_reqs=required"),
        ("BROKER_URL", "rediss://:hunter2@broker?ssl_cert_reqs=yes"),
        ("BROKER_URL", "rediss://:hunter2@broker?ca=file"),
        ("MAIL_URL", "smtp+starttls://user:hunter2@mail"),
        ("MAIL_URL", "smtp://user:hunter2@mail"),
        ("MAIL_URL", "smtp://mail?tls=true"),
        ("MAIL_FROM", "Harbour Trust"),
        ("MAIL_FROM", "exports@"),
        ("MAIL_FROM", "exports@["),
        ("MAIL_FROM", "exports@example..org"),
        ("MAIL_FROM", "büro@example.org"),
        ("MAIL_FROM", "Ann <ann@example.org>, Bob <bob@example.org>"),
        ("MAIL_FROM", "Harbour\nTrust <exports@example.org>"),
        ("MASTER_SECRET", "hunter2"),
        ("MASTER_SECRET", ""),
        ("MASTER_SECRET_FILE", "/etc/hostname"),
        ("SECRET_KEY_FILE", "/missing"),
        ("PUBLIC_URL", "http://exports.example.org"),
        ("PUBLIC_URL", "https://example.org/exports"),
        ("EXPORT_ALLOWED_NETWORKS", "10.0.0.0/8,intranet"),
        ("EXPORT_OUTBOUND_PROXY", "ftp://user:hunter2@proxy:21"),
        ("EXPORT_RENEW_SECONDS", "21"),
        ("EXPORT_STOP_POLL_SECONDS", "60"),
        ("EXPORT_SWEEP_AFTER_SECONDS", "70"),
        ("EXPORT_RESOLVE_AFTER_SECONDS", "1"),
        ("EXPORT_MAX_ATTEMPTS", "0"),
        ("EXPORT_SPOOL_MIN_FREE_BYTES", "-1"),
        ("EXPORT_IDLE_SECONDS", "28801"),
        ("EXPORT_PROXY_COUNT", "-1"),
        ("EXPORT_API_CANCELS_PER_MINUTE", "0"),
    ],
)
def test_error_identifies_the_invalid_setting_without_revealing_a_password(name: str, value: str) -> None:
    os.environ.update(REQUIRED | {name: value})
    with pytest.raises(ImproperlyConfigured, match=name) as raised:
        read_environment()
    assert "hunter2" not in str(raised.value)


@pytest.mark.parametrize(
    ("url", "origin"),
    [
        ("https://Example.org:443/", "https://example.org"),
        ("https://example.org:8443", "https://example.org:8443"),
        ("http://localhost:80", "http://localhost"),
    ],
)
def test_public_url_is_written_as_a_browser_sends_its_origin(url: str, origin: str) -> None:
    assert parse_public_url(url) == origin


def test_derived_secrets_are_distinct_and_reproducible() -> None:
    os.environ.update(REQUIRED)
    variables = resolve_variables()
    passwords = {parse_database_url(variables[name])["password"] for name in URL_VARIABLE.values()}
    assert len(passwords - {variables["CREDENTIAL_KEYS"]}) == len(URL_VARIABLE)
    # Computed with OpenSSL. A different key would make the credentials of existing installations unreadable.
    assert variables["CREDENTIAL_KEYS"] == "0H3DSxctedcrHoB7muIUO1KM_xHtuS-VJGftj_lWKP4="


def test_show_settings_command_omits_settings_of_other_processes(tmp_path: Path) -> None:
    (tmp_path / "key").write_text("first line\n\n# it's the last\n")
    with mock.patch.dict(os.environ, REQUIRED, PGP_SIGNING_KEY_FILE=str(tmp_path / "key")):
        expected = build_environment("worker", resolve_variables())
        with (tmp_path / "worker.env").open("w") as file:
            call_command("show_settings", "worker", stdout=file)

    os.environ.update(local_installation.read_env_file(tmp_path / "worker.env"))

    assert build_environment("worker", resolve_variables()) == expected
    assert expected["PGP_SIGNING_KEY"] == "first line\n\n# it's the last"
    with pytest.raises(ImproperlyConfigured, match="API_DATABASE_URL"):
        build_environment("web", resolve_variables())


@pytest.mark.parametrize(
    ("existing", "variables", "expected"),
    [
        (["demo-data"], {}, "demo-data"),
        (["demo-data", "run-data"], {}, "run-data"),
        (["demo-data", "run-data"], {"DEMO_DIR": "demo-data"}, "demo-data"),
        (["demo-data"], {"RUN_DIR": "missing"}, None),
        (["run-data"], {"WORKER_DATABASE_URL_FILE": "elsewhere"}, None),
    ],
)
def test_local_installations_are_searched_in_priority_order(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    existing: list[str],
    variables: dict[str, str],
    expected: str | None,
) -> None:
    monkeypatch.setattr(local_installation, "WORK_DIR", tmp_path)
    monkeypatch.chdir(tmp_path)
    for name in existing:
        (tmp_path / name).mkdir()
        (tmp_path / name / "env").write_text(f"MAIL_FROM={name}\n")
    os.environ.update(variables)

    local_installation.use_local_installation()

    assert os.environ.get("MAIL_FROM") == expected


@pytest.mark.parametrize(
    ("name", "template"),
    [
        ("DATABASE_URL", "postgresql://admin:{}@db:5432/exports"),
        ("BROKER_URL", "redis://:{}@broker/0"),
        ("BROKER_URL", "rediss://default:{}@broker/0"),
        ("MAIL_URL", "smtps://user:{}@mail"),
        ("EXPORT_OUTBOUND_PROXY", "http://user:{}@proxy:3128"),
    ],
)
def test_password_with_reserved_characters_arrives_whole_or_is_explained(name: str, template: str) -> None:
    for start, first, second in product(("zq", "987"), "#/?@[%", "#/?@]="):
        password = f"{start}{first}zq{second}zq"
        url = template.format(password)
        os.environ.update(REQUIRED | {name: url})
        if problem := find_problem():
            assert "Percent-encode" in problem, password
            assert "zq" not in problem
            assert "987" not in problem
        elif name == "DATABASE_URL":
            assert parse_database_url(url)["password"] == password
        else:
            assert unquote(urlsplit(url).password or "") == password

    os.environ[name] = template.format(quote("p#ss/w0rd?", safe=""))
    assert find_problem() == ""


def find_problem() -> str:
    try:
        read_environment()
    except ImproperlyConfigured as error:
        return str(error)
    return ""


def test_older_time_zone_names_need_no_files_of_the_system() -> None:
    result = run_python({"PYTHONTZPATH": ""}, "-c", "import zoneinfo; zoneinfo.ZoneInfo('US/Eastern')")

    assert result.stderr == ""


def test_added_key_file_replaces_a_restored_key(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "key").write_text("new")
    lines = f"BACKUP_PGP_KEY='old\nkey'\nAWS_PROFILE=exports\nBACKUP_PGP_KEY_FILE={tmp_path}/key\n"
    (tmp_path / "settings.env").write_text(lines)

    local_installation.load_run_settings(tmp_path)

    assert read_environment()[0].backup_pgp_key == "new"
    assert os.environ["AWS_PROFILE"] == "exports"
    assert "Only the later line applies" in capsys.readouterr().err


@pytest.mark.parametrize("is_clone", [True, False])
@pytest.mark.parametrize("load", ["use_local_installation", "load_installation_settings"])
def test_commands_use_the_settings_of_the_systemd_unit_only_if_it_runs_this_copy(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, load: str, *, is_clone: bool
) -> None:
    unit = (BASE_DIR / "deploy/contact-exports.service").read_text()
    (tmp_path / "unit").write_text(re.sub("=/(etc|opt|var/lib)/", f"={tmp_path}/", unit))
    (tmp_path / "contact-exports.env").write_text(local_installation.format_env_file(REQUIRED))
    monkeypatch.setattr(local_installation, "SYSTEMD_UNIT", tmp_path / "unit")
    monkeypatch.setattr(local_installation, "IS_CLONE", is_clone)
    monkeypatch.setattr(local_installation, "WORK_DIR", tmp_path / "anywhere")

    for copy, expected in [("another-copy", None), ("contact-exports", REQUIRED["DATABASE_URL"])]:
        if is_clone:
            monkeypatch.setattr(local_installation, "WORK_DIR", tmp_path / copy)
        else:
            monkeypatch.setattr(sysconfig, "get_path", {"scripts": tmp_path / copy / "bin"}.get)
        getattr(local_installation, load)()
        assert os.environ.get("DATABASE_URL") == expected
    assert f"\nEnvironment=TMPDIR={os.environ['TMPDIR']}\n" in unit
    assert read_environment()[1].proxy_count == 1


def test_overridden_setting_is_named_without_its_value(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "settings.env").write_text("MAIL_URL=smtps://ann:hunter2@new\nMAIL_FROM=ann@example.org\n")
    os.environ["MAIL_URL"] = "smtps://ann:hunter2@old"

    local_installation.load_run_settings(tmp_path)

    (warning,) = capsys.readouterr().err.splitlines()
    assert "MAIL_URL" in warning
    assert "hunter2" not in warning


def test_backup_does_not_create_its_directory_below_an_empty_mount_point(tmp_path: Path) -> None:
    os.environ.update(REQUIRED, BACKUP_DIR=str(tmp_path / "contact-exports"))

    with pytest.raises(CommandError, match="Mount its disk"):
        backup.Command().handle(path=None, daily=False)

    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize("sender", ["exports@example.org (Harbour Trust)", '"Harbour" Trust <exports@example.org>'])
def test_valid_sender_is_left_as_it_is(sender: str) -> None:
    assert parse_sender(sender) == sender


def test_sender_and_mail_server_keep_their_international_domain() -> None:
    assert parse_sender("Post <post@straße.example>") == "Post <post@xn--strae-oqa.example>"
    assert mailer_options("smtps://mail.straße.example")["OPTIONS"]["host"] == "mail.xn--strae-oqa.example"
