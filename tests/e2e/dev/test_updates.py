"""`make run` restarts a server whose program an update has replaced.

The programs are scripts that run the real ones, so that no test touches the machine's own.
"""

import os
import shlex
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass, field
from datetime import UTC, datetime
from itertools import count
from pathlib import Path
from types import SimpleNamespace
from uuid import uuid4

import psycopg
import pytest
from redis import Redis

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from config.embedded import directory as stack_directory
from config.embedded import processes, updates
from config.embedded.broker import Broker
from config.embedded.builds import BROKER, POSTGRES
from config.embedded.directory import StackDirectory, find_free_port
from config.embedded.postgres import Postgres
from config.embedded.processes import DevstackError
from config.embedded.updates import UpdateWatcher
from exports.database.rewinds import MARK_KEY, Mark
from tests.support.installation import (
    TIMEOUT_SECONDS,
    Client,
    count_publications,
    make_run,
    manage,
    seed_partner,
    wait_for,
)
from tests.support.servers.postgres import NON_DURABLE_OPTIONS
from tests.support.servers.stack_process import SAME_SERVERS

BUILD_TIMES = count()


def install(program: Path, script: str, mode: int = 0o755) -> None:
    """Rename a new file over `program`, as dpkg does. Like a package's, its mtime is old."""
    new = program.with_suffix(".dpkg-new")
    new.write_text(f"#!/bin/sh\n{script}\n")
    new.chmod(mode)
    os.utime(new, (0, next(BUILD_TIMES)))
    new.replace(program)


def call(program: Path) -> str:
    return f'exec {shlex.quote(str(program))} "$@"'


def install_postgres(programs: Path, real: Path) -> None:
    programs.mkdir(parents=True)
    for name in (*POSTGRES.programs, *POSTGRES.tools):
        install(programs / name, call(real.with_name(name)))


@dataclass
class Machine:
    """An embedded server's directory, with a clock that only `wait()` advances."""

    directory: StackDirectory
    now: float = 0.0
    reports: list[str] = field(default_factory=list)
    watchers: list[UpdateWatcher] = field(default_factory=list)

    def wait(self, seconds: int, *, is_backing_up: bool = False) -> None:
        for _ in range(seconds):
            self.now += 1
            for watcher in self.watchers:
                watcher.poll(is_backing_up=is_backing_up)


@pytest.fixture
def machine(directory: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Machine]:
    with closing(StackDirectory(directory)) as opened:
        machine = Machine(opened)
        monkeypatch.setattr(updates, "time", SimpleNamespace(monotonic=lambda: machine.now))
        yield machine


@pytest.fixture
def real_postgres(stack: Stack) -> Path:
    return stack.processes.get("postgres").program


@pytest.fixture
def postgres(machine: Machine, real_postgres: Path) -> Postgres:
    programs = machine.directory.path / "bin"
    install_postgres(programs, real_postgres)
    server = Postgres(machine.directory, programs, NON_DURABLE_OPTIONS)
    server.start()
    machine.watchers.append(UpdateWatcher(machine.directory, server.requirement, server.build, machine.reports.append))
    return server


@pytest.fixture
def broker(machine: Machine) -> Broker:
    """Return a broker whose program is a link, as on Debian. Its target works only under the link's name."""
    server = Broker(machine.directory)
    link = machine.directory.path / "redis-server"
    install(link.with_name("redis-check-rdb"), f'[ "${{0##*/}}" = redis-server ] && {call(server.build.program)}')
    link.symlink_to("redis-check-rdb")
    server.build = server.build._replace(program=link)
    server.start()
    machine.watchers.append(UpdateWatcher(machine.directory, BROKER, server.build, machine.reports.append))
    return server


def reinstall(program: Path) -> None:
    install(program.resolve(), program.read_text())


def read_start_time(postgres: Postgres) -> datetime:
    with psycopg.connect(postgres.url(), connect_timeout=10) as connection:
        started_at: datetime = connection.execute("SELECT pg_postmaster_start_time()").fetchall()[0][0]
    return started_at


def test_postgres_is_restarted_once_on_its_port_when_the_update_has_settled(
    machine: Machine, postgres: Postgres
) -> None:
    program = postgres.build.program
    first_start = read_start_time(postgres)
    program.chmod(0o775)
    machine.wait(60)
    assert read_start_time(postgres) == first_start

    for _step in range(2):
        reinstall(program)
        machine.wait(29)
    assert read_start_time(postgres) == first_start

    machine.wait(2)
    second_start = read_start_time(postgres)
    machine.wait(3600)

    assert first_start < second_start == read_start_time(postgres)
    assert machine.reports[1:] == [f"Restarted postgres. Running {postgres.build}"]


def test_new_session_needs_no_library_that_an_update_may_have_replaced(postgres: Postgres) -> None:
    with psycopg.connect(postgres.url(), connect_timeout=10) as connection:
        # A library's settings exist only once it is loaded.
        assert connection.execute("SELECT FROM pg_settings WHERE name LIKE 'plpgsql.%'").fetchall()


@pytest.mark.soak_except("backup ends")
@pytest.mark.parametrize("ends", [True, False], ids=["backup ends", "backup hangs"])
def test_restart_waits_for_a_daily_backup(machine: Machine, postgres: Postgres, *, ends: bool) -> None:
    first_start = read_start_time(postgres)
    reinstall(postgres.build.program)

    machine.wait(600, is_backing_up=True)
    assert read_start_time(postgres) == first_start

    machine.wait(60, is_backing_up=not ends)
    assert read_start_time(postgres) > first_start


def test_slow_checkpoint_is_not_cut_short(
    machine: Machine, postgres: Postgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(processes, "_GRACE_SECONDS", 0)  # Any checkpoint now takes longer than other processes get.
    reinstall(postgres.build.program)

    machine.wait(31)

    assert "database system was shut down at" in machine.directory.processes.get("postgres").read_output()


@pytest.mark.soak_except("gone", "only root")
@pytest.mark.parametrize("problem", ["gone", "not executable", "lacks a library", "next major version", "only root"])
def test_old_server_keeps_running_until_its_program_is_usable(
    machine: Machine, postgres: Postgres, real_postgres: Path, problem: str, request: pytest.FixtureRequest
) -> None:
    program = postgres.build.program
    first_start = read_start_time(postgres)
    match problem:
        case "gone":
            program.unlink()
        case "not executable":
            install(program, call(real_postgres), mode=0o644)
        case "lacks a library":
            install(program, "exit 127")
        case "next major version":
            install(program, f"echo 'postgres (PostgreSQL) {postgres.requirement.major + 1}.1'")
        case "only root":
            request.getfixturevalue("nobody")
            install(program, call(real_postgres), mode=0o700)

    machine.wait(200)

    assert read_start_time(postgres) == first_start
    (warning,) = machine.reports
    assert "The old server keeps running" in warning
    assert ("is gone" in warning) is (problem == "gone")

    install(program, call(real_postgres))
    machine.wait(31)
    assert read_start_time(postgres) > first_start


def test_unusable_program_is_tried_rarely_until_its_library_arrives(machine: Machine, broker: Broker) -> None:
    program = broker.build.program
    tries = program.with_name("tries")
    library = program.with_name("library")
    install(program.resolve(), f'echo >>"{tries}"; [ -e "{library}" ] || exit 127\n{program.read_text()}')

    machine.wait(600)
    assert len(tries.read_text()) == 10

    library.touch()
    machine.wait(60)
    assert machine.reports[-1].startswith("Restarted broker")


def test_failed_start_is_retried_and_then_ends_the_installation(
    machine: Machine, postgres: Postgres, real_postgres: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    program = postgres.build.program
    failed = machine.directory.path / "postgres/failed"
    print_version = f'[ "$1" = --version ] && {call(real_postgres)}'
    first_start = read_start_time(postgres)

    install(program, f'{print_version}\n[ -e "{failed}" ] && {call(real_postgres)}\ntouch "{failed}"')
    machine.wait(31)
    assert failed.exists()
    assert read_start_time(postgres) > first_start

    monkeypatch.setattr(stack_directory, "_START_TIMEOUT_SECONDS", 1)
    install(program, f"{print_version}\necho 'FATAL: unknown parameter'")
    with pytest.raises(DevstackError, match=r"(?s)postgres did not start again.*unknown parameter"):
        machine.wait(31)


@pytest.mark.parametrize("is_damaged", [False, True])
def test_broker_behind_a_link_is_restarted_with_the_data_that_it_can_load(
    machine: Machine, broker: Broker, *, is_damaged: bool
) -> None:
    mark = Mark(installation_id=uuid4(), checked_at=datetime.now(UTC)).model_dump_json()
    with Redis.from_url(broker.url(), socket_timeout=10, decode_responses=True) as client:
        client.set(MARK_KEY, mark)
        client.lpush("exports", "message")
        first_run = client.info()["run_id"]
    if is_damaged:
        (manifest,) = machine.directory.path.glob("broker/appendonlydir/*.manifest")
        manifest.write_bytes(bytes(4096))

    reinstall(broker.build.program)
    machine.wait(31)

    with Redis.from_url(broker.url(), socket_timeout=10, decode_responses=True) as client:
        assert client.info()["run_id"] != first_run
        assert client.get(MARK_KEY) == mark
        assert client.llen("exports") == (0 if is_damaged else 1)


@pytest.mark.soak
def test_make_run_keeps_delivering_after_an_update(
    stack: Stack, partner: PartnerAccount, real_postgres: Path, directory: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    programs = directory / "bin"
    install_postgres(programs, real_postgres)
    monkeypatch.setitem(SAME_SERVERS, "EMBEDDED_SERVERS", str(programs))
    located = {"RUN_DIR": str(directory / "run")}
    port = find_free_port()

    with make_run(directory / "run", port, directory / "run.log") as service:
        client = Client(port, seed_partner(located, partner, directory))
        first = client.wait_for_file(service, client.create())

        reinstall(programs / "postgres")
        service.wait_for("Restarted postgres", TIMEOUT_SECONDS)
        wait_for(service, lambda: client.get("/healthz/ready").ok)  # This would fail during a review.

        second = client.wait_for_file(service, client.create())
        assert "violations: 0" in manage(located, "audit_exports")
    assert count_publications(stack, partner) == {first: 1, second: 1}
    assert not (directory / "run/logs/serve.log.1").exists()  # A new `serve` would have a new log.
