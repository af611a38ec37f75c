"""Tests for TLS certificate verification (Redis and mail servers), command help, and the clean-up commands."""

import os
import shutil
import ssl
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock
from urllib.parse import urlsplit

import pytest
from django.core.mail import send_mail

from config.cache import SharedCache
from config.dev.demo.receivers import MailServer
from config.dev.stack import Stack
from config.env import read_environment
from config.service_urls import mailer_options
from exports.background.broker import is_broker_ready
from exports.support.program import BASE_DIR
from tests.support.installation import manage, run_python
from tests.support.servers.tls import make_certificate, make_private_certificates, terminate_tls


@pytest.fixture(autouse=True)
def _empty_environment() -> Iterator[None]:
    with mock.patch.dict(os.environ, {"PATH": os.environ["PATH"]}, clear=True):
        yield


@pytest.mark.parametrize("case", ["trusted", "unknown issuer", "another authority", "wrong host name"])
def test_redis_password_is_sent_only_to_verified_server(stack: Stack, tmp_path: Path, settings: Any, case: str) -> None:
    authority, certificate = make_private_certificates(tmp_path)
    if case == "another authority":  # It has the same name, but another key.
        (tmp_path / "other").mkdir()
        authority = make_private_certificates(tmp_path / "other").authority
    password = stack.directory.get_password("broker")
    host = "localhost" if case == "wrong host name" else "127.0.0.1"
    options = "" if case == "unknown issuer" else f"?ssl_ca_certs={authority}"
    assert is_broker_ready()  # Celery reads its configuration once; that must happen before the URL is replaced.
    with terminate_tls(certificate, stack.broker.port) as (port, received):
        os.environ["BROKER_URL"] = f"rediss://:{password}@{host}:{port}/0{options}"
        settings.CELERY_BROKER_URL = read_environment()[0].broker_url

        SharedCache(settings.CELERY_BROKER_URL, {"OPTIONS": {"master_name": ""}}).get("probe")

        assert {is_broker_ready(), password.encode() in received, b":1:probe" in received} == {case == "trusted"}


@pytest.mark.parametrize("scheme", ["smtps", "smtp+ssl"])
def test_sending_mail_over_tls_requires_a_trusted_certificate(tmp_path: Path, settings: Any, scheme: str) -> None:
    certificate = make_certificate(tmp_path)
    with MailServer() as server, terminate_tls(certificate, urlsplit(server.url).port or 0) as (port, received):
        settings.MAILERS = {"default": mailer_options(f"{scheme}://127.0.0.1:{port}")}
        with pytest.raises(ssl.SSLCertVerificationError):
            send_mail("Subject", "Body", None, ["olga@example.org"])
        assert not received

        os.environ["SSL_CERT_FILE"] = str(certificate)
        send_mail("Subject", "Body", None, ["olga@example.org"])
        assert len(server.mails) == 1


def test_command_help_works_without_a_configured_installation(tmp_path: Path) -> None:
    assert "--tenant" in manage({"RUN_DIR": str(tmp_path)}, "import_contacts", "--help")


def test_clean_command_refuses_to_delete_a_real_installation(tmp_path: Path) -> None:
    (tmp_path / "passwords-and-ports.json").write_text("{}")
    (tmp_path / "settings.env").touch()
    assert "real installation" in run_python({}, "-m", "config.embedded.directory", tmp_path).stderr
    assert (tmp_path / "settings.env").exists()


@pytest.mark.soak_except("arguments0")
@pytest.mark.parametrize("arguments", [[], ["DEMO_DIR=run-data"]])
def test_make_clean_preserves_the_data_of_a_local_installation(tmp_path: Path, arguments: list[str]) -> None:
    for name in ("config", "exports", "reconciliation", "tests", "site", "run-data"):
        (tmp_path / name).mkdir()
    kept = [tmp_path / "run-data" / name for name in ("passwords-and-ports.json", "settings.env")]
    for file in kept:
        file.write_text("{}")
    shutil.copy(BASE_DIR / "Makefile", tmp_path)

    command = ["make", "clean", f"PYTHON={sys.executable}", *arguments]
    environment = {"PATH": os.environ["PATH"], "PYTHONPATH": str(BASE_DIR)}
    result = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, check=False, timeout=60)

    assert all(file.exists() for file in kept)
    assert b"real installation" in result.stderr if arguments else not (tmp_path / "site").exists()


def test_make_clean_deletes_demo_data_without_a_virtual_environment(tmp_path: Path) -> None:
    for name in ("config", "exports", "reconciliation", "tests", "requirements", "demo-data"):
        (tmp_path / name).mkdir()
    (tmp_path / "demo-data/passwords-and-ports.json").write_text("{}")
    (tmp_path / "requirements/install.sh").write_text(f'ln -s "{sys.prefix}" .venv')  # Saves the downloads.
    shutil.copy(BASE_DIR / "Makefile", tmp_path)

    environment = {"PATH": os.environ["PATH"], "PYTHONPATH": str(BASE_DIR)}
    command = ["make", "clean"]
    subprocess.run(command, cwd=tmp_path, env=environment, check=True, timeout=60)

    assert not (tmp_path / "demo-data").exists()
    assert not (tmp_path / ".venv").exists()
