"""Implements `make run`, which starts a persistent installation with production settings.

The installation uses embedded servers for the database and the broker.
"""

import os
import secrets
import shlex
import socket
from collections.abc import Callable, Iterable
from contextlib import ExitStack, closing
from pathlib import Path
from typing import NoReturn

from config.backups.database import UPGRADE_TIMEOUT_SECONDS
from config.embedded.backups import DailyBackups
from config.embedded.broker import Broker
from config.embedded.builds import BROKER, NoBuildError, Requirement, announce_builds
from config.embedded.directory import StackDirectory, find_console_port
from config.embedded.high_water_mark import keep_high_water_mark
from config.embedded.integrity import check_installation, has_been_used, remember_disk
from config.embedded.postgres import DATABASE, Postgres
from config.embedded.processes import DevstackError, write_private
from config.embedded.service import run_service
from config.embedded.updates import UpdateWatcher
from config.env import URL_VARIABLE, VARIABLES, Environment, read_environment, read_variable, read_variables
from config.local_installation import SETTINGS_FILE, SETTINGS_HEADER, format_env_file, load_defaults, load_run_settings
from config.processes import is_passed_on
from exports.support.program import CHILD_COMMAND

Report = Callable[[str], None]

SETTINGS_TEMPLATE = """\

# Stored credentials cannot be decrypted without this secret. Every backup includes it.
MASTER_SECRET={secret}

# PUBLIC_URL=https://exports.example.org
# MAIL_URL=smtps://user:password@mail.example.org
# EXPORT_ALLOWED_NETWORKS=10.0.0.0/8
# BACKUP_DIR=/mnt/another-disk/contact-exports
"""


def run_installation(path: Path, report: Report) -> NoReturn:
    """Create or upgrade the installation in `path`, then run its console and workers.

    This function never returns. It raises ShutdownRequestedError when the process receives a shutdown
    signal.
    """
    shell_environment = dict(os.environ)
    own_settings = _load_settings(path)
    check_installation(path)
    with closing(StackDirectory(path)) as directory, ExitStack() as cleanup:
        remember_disk(path)
        is_new = not has_been_used(path)
        if is_new:
            report(f"Creating a new installation in {directory.path}")
            _create_settings(path, own_settings)
        _, export_settings = read_environment()
        backups = DailyBackups(directory, shell_environment, report)
        host, port = _choose_address()
        load_defaults({"WEB_BIND": f"{host}:{port}", "PUBLIC_URL": f"http://localhost:{port}"})

        watchers = _start_servers(directory, cleanup, report)
        environment = os.environ | announce_builds([watcher.build for watcher in watchers], report)
        if is_new:
            os.sync()  # The secrets and the new cluster must survive a power failure.
        _write_command_settings(directory.env_file, own_settings)

        processes = directory.processes
        if is_new:
            report("Setting up the database")
        else:
            report("Updating the database. After an upgrade, this takes a while.")
        setup = [*CHILD_COMMAND, "setup", "--verbosity=0"]
        # Setup refuses an empty database if there are backups of another.
        setup_environment = os.environ | {"BACKUP_DIR": str(backups.path)}
        setup_output = processes.run("setup", setup, UPGRADE_TIMEOUT_SECONDS, environment=setup_environment)

        with run_service(directory, environment, (host, port), export_settings.drain_seconds, report) as service:
            report(f"\nConsole   {read_variable('PUBLIC_URL')}")
            report(f"Settings  {directory.path / SETTINGS_FILE}")
            report(f"Log       {service.process.log}")
            report(f"Backups   {backups.describe()}")
            report(f"\n{setup_output}Serving until Ctrl-C.")
            while True:
                service.supervise()
                for watcher in watchers:
                    watcher.poll(is_backing_up=backups.is_running)
                backups.poll()


def _load_settings(path: Path) -> dict[str, str]:
    for name in URL_VARIABLE.values():
        if read_variable(name):
            raise DevstackError(f"{name} is set and points to another installation. Unset it, or use a new shell.")
    os.environ["DJANGO_SETTINGS_MODULE"] = "config.settings.base"
    return load_run_settings(path)


def _create_settings(path: Path, own_settings: dict[str, str]) -> None:
    """Give a new installation its master secret, and keep any settings that an administrator has prepared."""
    file = path / SETTINGS_FILE
    prepared = ""
    if file.exists():
        if own_settings.get("MASTER_SECRET") or own_settings.get("MASTER_SECRET_FILE"):
            return
        # An external database may already depend on a secret.
        if read_variable("DATABASE_URL"):
            return
        prepared = file.read_text(encoding="utf-8")

    # A secret in the shell overrides the file's, so any other one in the file would decrypt nothing.
    secret = read_variable("MASTER_SECRET")
    if not secret:
        secret = secrets.token_hex(32)
    write_private(file, SETTINGS_HEADER + SETTINGS_TEMPLATE.format(secret=shlex.quote(secret)) + prepared)
    load_run_settings(path)


def _write_command_settings(file: Path, own_settings: dict[str, str]) -> None:
    """Write the file from which management commands take the running installation's settings."""
    variables = read_variables(VARIABLES)
    # They also need what else is in settings.env, such as TMPDIR and PGSSLROOTCERT.
    for name, value in own_settings.items():
        if is_passed_on(name):
            variables[name] = value
    write_private(file, format_env_file(variables))


def _choose_address() -> tuple[str, int]:
    """Return the host and port for the console.

    A free port is chosen automatically unless WEB_BIND or PUBLIC_URL is set.
    """
    host, _, port = Environment().web_bind.rpartition(":")
    if not read_variable("WEB_BIND") and not read_variable("PUBLIC_URL"):
        return host, find_console_port()
    # If the port is taken, fail now, before the servers start.
    with socket.create_server((host, int(port))) as listener:
        return host, listener.getsockname()[1]


def _start_servers(directory: StackDirectory, cleanup: ExitStack, report: Report) -> list[UpdateWatcher]:
    """Start each server for which the settings name no external one, and return a watcher for each."""
    postgres = None if read_variable("DATABASE_URL") else Postgres(directory)
    broker = None if read_variable("BROKER_URL") else Broker(directory)
    _require_builds(server for server in (postgres, broker) if server)

    watchers = []
    if postgres is None:
        report("Using the PostgreSQL server in DATABASE_URL")
    else:
        postgres.start()
        watchers.append(UpdateWatcher(directory, postgres.requirement, postgres.build, report))
        os.environ["DATABASE_URL"] = postgres.url(database=DATABASE)
        report(f"Started PostgreSQL in {(directory.path / 'postgres').resolve()}")
        cleanup.enter_context(keep_high_water_mark(postgres.url(database=DATABASE), directory.path, report))
    if broker is None:
        report("Using the Redis server in BROKER_URL")
    else:
        broker.start()
        os.environ["BROKER_URL"] = broker.url()
        watchers.append(UpdateWatcher(directory, BROKER, broker.build, report))
    return watchers


def _require_builds(servers: Iterable[Postgres | Broker]) -> None:
    """Find every build before any server starts, so that a refusal creates no data and names all that is missing."""
    missing: list[Requirement] = []
    for server in servers:
        try:
            _ = server.build
        except NoBuildError as error:
            missing += error.requirements
    if missing:
        raise NoBuildError(*missing)
