"""Downloads from a mirror of conda-forge obey the user's conda settings, and an update never leaves a worse server."""

import io
import os
import platform
import shutil
import socket
import threading
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from unittest.mock import patch
from urllib.parse import urlsplit

import pytest
from django.core.management import CommandError, call_command

from config.embedded import installers
from config.embedded.builds import BROKER, POSTGRES, NoBuildError, choose_build, save_origin
from config.embedded.conda_settings import read_conda_settings
from config.embedded.integrity import has_been_used
from config.embedded.processes import identify_file
from exports.support.server_sources import Source
from tests.support.constants import CLOSED_PORT
from tests.support.servers.bare_machine import BareMachine, Channel
from tests.support.servers.tls import make_private_certificates, terminate_tls


class MirrorHandler(SimpleHTTPRequestHandler):
    """Serves files, also as a proxy, which is asked for a whole URL."""

    protocol_version = "HTTP/1.1"

    def translate_path(self, path: str) -> str:
        return super().translate_path(urlsplit(path).path)

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> BareMachine:
    for name in ("REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "SSL_CERT_FILE", "SSL_CERT_DIR"):
        monkeypatch.delenv(name, raising=False)
    machine = BareMachine(tmp_path, monkeypatch)
    machine.add_conda()
    return machine


@pytest.fixture
def mirror_port(machine: BareMachine) -> Iterator[int]:
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(MirrorHandler, directory=machine.channel.root)) as server:
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        yield server.server_port
        server.shutdown()


def update_servers() -> str:
    output = io.StringIO()
    call_command("update_servers", stdout=output)
    return output.getvalue()


@pytest.mark.parametrize(
    ("condarc", "expected"),
    [
        ("", ["conda-forge"]),
        ("channel_alias:\ncustom_channels:", ["conda-forge"]),
        ("channel_alias: https://a.example/conda/", ["https://a.example/conda/conda-forge"]),
        ("channel_alias: https://a.example/t/${TOKEN}", ["https://a.example/t/secret/conda-forge"]),
        ("channel_alias: x\ncustom_channels: {conda-forge: 'https://b.example'}", ["https://b.example/conda-forge"]),
        ("custom_channels: {conda-forge: 'https://b.example/conda-forge'}", ["https://b.example/conda-forge"]),
        ("custom_channels: {bioconda: 'https://b.example'}", ["conda-forge"]),
        ("custom_multichannels: {conda-forge: ['https://c.example/forge']}", ["https://c.example/forge"]),
        ("\ufeff# Saved on Windows\r\nchannel_alias: https://a.example\r\n", ["https://a.example/conda-forge"]),
    ],
)
def test_mirror_is_read_from_condarc(
    machine: BareMachine, monkeypatch: pytest.MonkeyPatch, condarc: str, expected: list[str]
) -> None:
    monkeypatch.setenv("TOKEN", "secret")
    machine.condarc.write_text(condarc, encoding="utf-8")
    assert read_conda_settings().channels == expected


def test_later_conda_settings_take_precedence(machine: BareMachine, monkeypatch: pytest.MonkeyPatch) -> None:
    (machine.root / "miniforge").mkdir()
    (machine.root / "miniforge/.condarc").write_text("mirrored_channels: {conda-forge: ['https://default.example']}")
    monkeypatch.setenv("CONDA_EXE", str(machine.root / "miniforge/bin/conda"))
    assert read_conda_settings().channels == [machine.channel.packages.parent.as_uri()]

    (machine.root / ".mambarc").write_text("channel_alias: https://mamba.example")
    assert read_conda_settings().channels == ["https://mamba.example/conda-forge"]

    (machine.root / "named").write_text("channel_alias: https://named.example")
    monkeypatch.setenv("CONDARC", str(machine.root / "named"))
    assert read_conda_settings().channels == ["https://named.example/conda-forge"]

    monkeypatch.setenv("CONDA_CHANNEL_ALIAS", "https://variable.example")
    assert read_conda_settings().channels == ["https://variable.example/conda-forge"]


@pytest.mark.parametrize(
    ("condarc", "cause"),
    [
        ("channel_alias: [https://ann:secret@a.example", ".condarc is not a valid conda configuration"),
        ("ssl_verify: /missing.pem", "should be in /missing.pem, which is missing"),
        (f"channel_alias: http://ann:secret@127.0.0.1:{CLOSED_PORT}", "Connection refused"),
    ],
)
def test_failed_download_names_its_cause_but_no_password(
    machine: BareMachine, capsys: pytest.CaptureFixture[str], condarc: str, cause: str
) -> None:
    machine.condarc.write_text(f"{machine.condarc.read_text()}\n{condarc}")

    with pytest.raises(NoBuildError):
        choose_build(POSTGRES, may_use_wheels=False)

    assert cause in capsys.readouterr().err
    assert "secret" not in (machine.servers / "postgresql-18-failed.log").read_text()


def test_second_mirror_is_used_if_the_first_fails(machine: BareMachine) -> None:
    mirrors = [(machine.root / "missing").as_uri(), machine.channel.packages.parent.as_uri()]
    machine.condarc.write_text(f"mirrored_channels: {{conda-forge: {mirrors}}}")
    assert choose_build(POSTGRES).source is Source.CONDA


@pytest.mark.parametrize("key", ["http", "http://127.0.0.1", ""])
def test_download_goes_through_the_proxy(
    machine: BareMachine, mirror_port: int, monkeypatch: pytest.MonkeyPatch, key: str
) -> None:
    condarc = f"channel_alias: http://127.0.0.1:{CLOSED_PORT}\n"
    if key:
        condarc += f"proxy_servers: {{'{key}': 'http://127.0.0.1:{mirror_port}'}}"
    else:
        monkeypatch.setenv("http_proxy", f"http://127.0.0.1:{mirror_port}")
    machine.condarc.write_text(condarc)

    assert choose_build(POSTGRES).source is Source.CONDA


@pytest.mark.parametrize(
    ("option", "variable", "expected"),
    [
        ("", "", Source.WHEELS),
        ("ssl_verify: {}", "", Source.CONDA),
        ("ssl_verify: false", "", Source.CONDA),
        ("", "REQUESTS_CA_BUNDLE", Source.CONDA),
        ("", "SSL_CERT_FILE", Source.CONDA),
    ],
)
def test_private_authority_is_trusted_only_if_the_user_says_so(
    machine: BareMachine,
    mirror_port: int,
    monkeypatch: pytest.MonkeyPatch,
    *,
    option: str,
    variable: str,
    expected: Source,
) -> None:
    certificates = make_private_certificates(machine.root)
    if variable:
        monkeypatch.setenv(variable, str(certificates.authority))

    with terminate_tls(certificates.server, mirror_port) as (port, _):
        machine.condarc.write_text(f"channel_alias: https://127.0.0.1:{port}\n{option.format(certificates.authority)}")
        assert choose_build(POSTGRES).source is expected


def test_package_with_another_hash_is_refused(machine: BareMachine, mirror_port: int) -> None:
    machine.condarc.write_text(f"channel_alias: http://127.0.0.1:{mirror_port}")
    packages = machine.channel.packages
    shutil.copy(packages / "postgresql-15.14-0.tar.bz2", packages / "postgresql-18.6-0.tar.bz2")

    assert choose_build(POSTGRES).source is Source.WHEELS


@pytest.mark.timeout(60)
def test_silent_server_is_given_up_long_before_the_download_would_time_out(
    machine: BareMachine, capsys: pytest.CaptureFixture[str]
) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        machine.condarc.write_text(f"channel_alias: http://127.0.0.1:{silent.getsockname()[1]}")
        assert choose_build(POSTGRES).source is Source.WHEELS

    assert "did not answer within" in capsys.readouterr().err


def test_programs_are_installed_again_after_the_project_has_moved(
    machine: BareMachine, monkeypatch: pytest.MonkeyPatch
) -> None:
    choose_build(POSTGRES)
    moved = machine.servers.rename(machine.root / "moved")
    monkeypatch.setattr(installers, "SERVERS_DIRECTORY", moved)

    assert choose_build(POSTGRES).program.read_text().endswith(f"# {moved}/postgresql-18\n")


def test_update_of_only_a_library_replaces_the_program_so_that_it_is_restarted(machine: BareMachine) -> None:
    machine.channel.add("openssl", "3.6.5", {"openssl": "true"})
    machine.channel.add_postgres("18.7", depends=("openssl",))
    program = choose_build(POSTGRES).program
    installed = identify_file(program)

    assert "is up to date" in update_servers()
    assert identify_file(program) == installed

    machine.channel.add("openssl", "3.6.6", {"openssl": "true"})
    assert update_servers().endswith("postgresql-18: openssl 3.6.6\n")
    assert identify_file(program) != installed


def test_update_keeps_a_server_whose_successor_does_not_run_and_updates_the_other(machine: BareMachine) -> None:
    for requirement in (POSTGRES, BROKER):
        choose_build(requirement)
    machine.channel.add("postgresql", "18.7", {"postgres": "exit 1"})
    machine.channel.add("valkey-server", "9.2.0", {"valkey-server": "echo Valkey server v=9.2.0"})

    with pytest.raises(CommandError, match=r"postgresql-18 is unchanged\. The newest postgresql 18 does not run"):
        update_servers()

    assert [choose_build(requirement).version for requirement in (POSTGRES, BROKER)] == ["18.6", "9.2.0"]
    assert list(machine.servers.glob("*.partial")) == []


def test_update_takes_no_older_version_from_a_mirror_that_lags(machine: BareMachine) -> None:
    choose_build(POSTGRES)
    Channel(machine.channel.root).add_postgres("18.5")

    with pytest.raises(CommandError, match="is unchanged"):
        update_servers()

    assert choose_build(POSTGRES).version == "18.6"


def test_update_finds_the_installations_server_elsewhere_and_uses_its_proxy(
    machine: BareMachine, mirror_port: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    machine.run_data.mkdir()
    build = choose_build(POSTGRES)
    save_origin(machine.run_data, POSTGRES, build)
    moved = machine.root / "installed command"
    shutil.copytree(machine.servers, moved, symlinks=True, ignore=shutil.ignore_patterns("postgresql-*"))
    monkeypatch.setattr(installers, "SERVERS_DIRECTORY", moved)
    machine.channel.add_postgres("18.7")
    machine.condarc.write_text(f"channel_alias: http://127.0.0.1:{CLOSED_PORT}")
    (machine.run_data / "settings.env").write_text(f"http_proxy=http://127.0.0.1:{mirror_port}")

    with patch.dict(os.environ):
        update_servers()

    assert "18.7" in build.program.read_text()


def test_update_downloads_nothing_if_no_server_came_from_conda(machine: BareMachine) -> None:
    assert "Found no server" in update_servers()
    assert machine.list_downloads() == []


@pytest.mark.parametrize(
    ("release", "expected"),
    [
        ({"ID": "ubuntu", "ID_LIKE": "debian"}, "\n    sudo apt install postgresql redis-server\n"),
        ({"ID": "rocky", "ID_LIKE": "rhel centos fedora"}, "\n    sudo dnf install postgresql-server valkey\n"),
        ({"ID": "nixos"}, "Use this machine's package manager"),
    ],
)
def test_refusal_has_the_systems_install_command(monkeypatch: pytest.MonkeyPatch, release: dict, expected: str) -> None:
    monkeypatch.setattr(platform, "freedesktop_os_release", lambda: release)
    assert expected in str(NoBuildError(POSTGRES, BROKER))


def test_run_names_both_missing_servers_and_creates_no_data(machine: BareMachine) -> None:
    shutil.rmtree(machine.channel.root)
    environment = {name: os.environ[name] for name in ("HOME", "PATH")} | {"WEB_BIND": "127.0.0.1:0"}

    with patch.dict(os.environ, environment, clear=True), pytest.raises(CommandError) as refusal:
        call_command("run", machine.run_data)

    assert "This needs PostgreSQL 15 or later, and Valkey or Redis 7 or later" in str(refusal.value)
    assert machine.list_downloads() == ["postgresql", "valkey-server"]
    assert not has_been_used(machine.run_data)
