"""Which PostgreSQL and broker a directory gets. Scripts that print a real build's version stand for the programs."""

import shutil
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from config import postgres_programs
from config.embedded import builds, installers, postgres
from config.embedded.broker import Broker
from config.embedded.builds import BROKER, POSTGRES, Source, choose_build, save_origin
from config.embedded.directory import StackDirectory
from config.embedded.postgres import Postgres
from config.embedded.processes import DevstackError

VALKEY = "Valkey server v=9.1.0 sha=00000000:0 malloc=jemalloc-5.3.0 bits=64 build=4f1c"


def write_script(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(f"#!/bin/sh\nPATH=/bin:/usr/bin\n{text}\n")
    file.chmod(0o755)


def write_postgres(directory: Path, version: str) -> None:
    for name in ("postgres", "initdb", "pg_dump", "pg_restore", "psql"):
        write_script(directory / name, f"echo '{name} (PostgreSQL) {version}'")


class Machine:
    def __init__(self, root: Path) -> None:
        self.root = root
        self.bin = root / "bin"
        self._downloads = root / "downloads"
        self._downloads.touch()

    def add_conda(self, *, is_online: bool = True) -> None:
        for version in ("15.14", "18.6"):
            package = self.root / f"channel/postgresql={version[:2]}"
            write_postgres(package / "bin", version)
            (package / "conda-meta").mkdir(exist_ok=True)
        install = f'cp -R "{self.root}/channel/$8" "$4"' if is_online else "exit 1"
        write_script(self.bin / "micromamba", f'echo "$8" >>{self._downloads}\n{install}')

    def install_wheel(self, package: str) -> list[Path]:
        self._downloads.write_text(f"{self._downloads.read_text()}{package}\n")
        write_postgres(self.root / "wheel", "18.6")
        write_script(self.root / "wheel/valkey-server", f"echo {VALKEY}")
        return [self.root / "wheel"]

    def list_downloads(self) -> list[str]:
        return self._downloads.read_text().split()


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
    """Return a machine without servers or conda."""
    machine = Machine(tmp_path)
    for name in ("EMBEDDED_SERVERS", "MAMBA_EXE", "CONDA_EXE"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("PATH", str(machine.bin))
    monkeypatch.setattr(postgres_programs, "_PACKAGE_DIRECTORIES", [f"{tmp_path.relative_to('/')}/lib/*"])
    monkeypatch.setattr(installers, "SERVERS_DIRECTORY", tmp_path / "servers")
    monkeypatch.setattr(builds, "install_wheel", machine.install_wheel)
    monkeypatch.setattr(postgres, "get_server_account", lambda _data: {})
    return machine


@pytest.fixture
def directory(tmp_path: Path) -> Iterator[StackDirectory]:
    with closing(StackDirectory(tmp_path / "run-data")) as opened:
        yield opened


def add_database(directory: StackDirectory, major: int) -> None:
    (directory.path / "postgres/data").mkdir(parents=True)
    (directory.path / "postgres/data/PG_VERSION").write_text(f"{major}\n")
    directory.choose_port("postgres")


def test_newest_complete_release_on_the_machine_is_used_without_a_download(machine: Machine) -> None:
    machine.add_conda()
    for version in ("14.19", "15.14 (Debian 15.14-0+deb12u1)", "16.10 (Homebrew)", "17.6", "19beta1"):
        write_postgres(machine.root / "lib" / version[:2], version)
    (machine.root / "lib/17/pg_dump").unlink()

    assert str(choose_build(POSTGRES)) == "PostgreSQL 16.10 from this machine's own installation"
    assert machine.list_downloads() == []


@pytest.mark.parametrize(
    ("program", "output", "expected"),
    [
        ("redis-server", "Redis server v=7.0.15 sha=00000000:0 malloc=jemalloc-5.3.0", "Redis 7.0.15 from this"),
        ("redis-server", "Redis server v=6.0.16 sha=00000000:0 malloc=jemalloc-5.2.1", "Valkey 9.1.0 from a third"),
        ("valkey-server", "Server v=7.2.5 sha=00000000:0 malloc=jemalloc-5.3.0", "Valkey 7.2.5 from this"),
        ("valkey-server", VALKEY, "Valkey 9.1.0 from this"),
    ],
)
def test_machines_broker_is_used_unless_too_old(machine: Machine, program: str, output: str, expected: str) -> None:
    write_script(machine.bin / program, f"echo {output}")
    assert str(choose_build(BROKER)).startswith(expected)


def test_conda_comes_before_the_wheel_and_installs_once(machine: Machine) -> None:
    write_postgres(machine.bin, "14.19")
    machine.add_conda()

    assert [choose_build(POSTGRES).source for _ in range(2)] == [Source.CONDA, Source.CONDA]
    assert machine.list_downloads() == ["postgresql=18"]


def test_conda_installs_again_after_the_project_has_moved(machine: Machine, monkeypatch: pytest.MonkeyPatch) -> None:
    machine.add_conda()
    choose_build(POSTGRES)
    monkeypatch.setattr(installers, "SERVERS_DIRECTORY", (machine.root / "servers").rename(machine.root / "moved"))

    choose_build(POSTGRES)

    assert machine.list_downloads() == ["postgresql=18", "postgresql=18"]


def test_unreachable_conda_is_tried_again_only_on_request(machine: Machine, monkeypatch: pytest.MonkeyPatch) -> None:
    machine.add_conda(is_online=False)
    assert [choose_build(POSTGRES).source for _ in range(2)] == [Source.WHEELS, Source.WHEELS]
    assert machine.list_downloads().count("postgresql=18") == 1

    machine.add_conda()
    monkeypatch.setenv("EMBEDDED_SERVERS", "conda")
    assert choose_build(POSTGRES).source is Source.CONDA


@pytest.mark.parametrize("value", ["system", "conda", "/nowhere", "wheel"])
def test_requested_source_is_never_replaced(machine: Machine, monkeypatch: pytest.MonkeyPatch, value: str) -> None:
    monkeypatch.setenv("EMBEDDED_SERVERS", value)
    with pytest.raises(DevstackError, match="EMBEDDED_SERVERS"):
        choose_build(POSTGRES)
    assert machine.list_downloads() == []


def test_broker_gets_another_build_if_its_own_is_gone(machine: Machine, directory: StackDirectory) -> None:
    write_script(machine.bin / "valkey-server", f"echo {VALKEY}")
    save_origin(directory.path, BROKER, Broker(directory).build)
    (directory.path / "broker").mkdir()

    (machine.bin / "valkey-server").unlink()

    assert Broker(directory).build.source is Source.WHEELS


def test_database_keeps_its_build_until_that_is_gone(
    machine: Machine, directory: StackDirectory, monkeypatch: pytest.MonkeyPatch
) -> None:
    own = machine.root / "not on the path"
    write_postgres(own, "15.1")
    monkeypatch.setenv("EMBEDDED_SERVERS", str(own))
    save_origin(directory.path, POSTGRES, Postgres(directory).build)
    add_database(directory, 15)

    write_postgres(own, "15.2")
    write_postgres(machine.bin, "17.6")
    machine.add_conda()
    monkeypatch.setenv("EMBEDDED_SERVERS", "conda")
    assert Postgres(directory).build.version == "15.2"

    shutil.rmtree(own)
    assert str(Postgres(directory).build) == "PostgreSQL 15.14 from conda-forge"
    monkeypatch.delenv("EMBEDDED_SERVERS")
    with pytest.raises(DevstackError, match="needs PostgreSQL 15 from this machine"):
        Postgres(directory).start()


def test_restore_skips_a_server_that_is_older_than_the_backup(machine: Machine, directory: StackDirectory) -> None:
    write_postgres(machine.bin, "15.14")
    assert Postgres(directory, min_version=18).build.source is Source.WHEELS
