"""Implements `make run`, which starts a persistent installation with production settings.

The installation uses embedded servers for the database and the broker.
"""

import os
import secrets
import socket
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from pathlib import Path
from typing import NoReturn

from config.backups.database import UPGRADE_TIMEOUT_SECONDS
from config.embedded.backups import DailyBackups
from config.embedded.broker import Broker
from config.embedded.directory import CONSOLE_PORTS, RESTORING_FILE, StackDirectory, is_ready, listen_on_free_port
from config.embedded.high_water_mark import keep_high_water_mark
from config.embedded.postgres import DATABASE, Postgres
from config.embedded.processes import DevstackError, Process, sleep_or_stop, wait_until, write_private
from config.env import URL_VARIABLE, VARIABLES, Environment, read_environment, read_variable
from config.local_installation import SETTINGS_FILE, format_env_file, load_defaults, read_env_file
from config.process_group import EXIT_TIMEOUT_SECONDS
from config.processes import STARTUP_ERROR_PREFIX

Report = Callable[[str], None]

MANAGE = (sys.executable, "manage.py")
POLL_SECONDS = 0.5
READY_TIMEOUT_SECONDS = 180
SETTINGS_TEMPLATE = """\
# The settings of this installation; see docs/settings.md. Restart `make run` after a change.

# Stored credentials cannot be decrypted without this secret. `make backup` includes it.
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
    if (path / RESTORING_FILE).exists():
        raise DevstackError(f"The restore into {path} did not finish. Run `make restore` again.")
    is_new = not (path / SETTINGS_FILE).exists()
    if is_new and (path / "postgres").exists():
        raise DevstackError(f"{path} has a database but no {SETTINGS_FILE}. Restore it, or choose another RUN_DIR.")
    with closing(StackDirectory(path)) as directory, ExitStack() as cleanup:
        _load_settings(directory)
        _, export_settings = read_environment()
        backups = DailyBackups(directory, report)
        host, port = _choose_address()
        load_defaults({"WEB_BIND": f"{host}:{port}", "PUBLIC_URL": f"http://localhost:{port}"})
        _start_servers(directory, cleanup, report)
        if is_new:
            os.sync()  # The secrets and the new cluster must survive a power failure.
        settings = {name: value for name in VARIABLES if (value := read_variable(name))}
        write_private(directory.env_file, format_env_file(settings))

        processes = directory.processes
        report("Setting up the database" if is_new else "Updating the database. After an upgrade, this takes a while.")
        setup = [*MANAGE, "setup", "--verbosity=0"]
        setup_output = processes.run("setup", setup, UPGRADE_TIMEOUT_SECONDS, environment=os.environ)
        report("Starting the console and workers")
        service = processes.start("serve", [*MANAGE, "serve"], os.environ)
        try:
            _wait_until_ready(service, host, port)
            report(f"\nConsole   {settings['PUBLIC_URL']}")
            report(f"Settings  {directory.path / SETTINGS_FILE}")
            report(f"Log       {service.log}")
            report(f"Backups   {backups.path if backups.is_enabled else 'off'}")
            report(f"\n{setup_output}Serving until Ctrl-C.")
            while True:
                sleep_or_stop(POLL_SECONDS)
                directory.restart_exited_servers(report)
                if not service.is_running():
                    raise DevstackError(f"serve exited unexpectedly: {service.read_last_lines()}")
                processes.rotate_logs()
                backups.poll()
        finally:
            processes.stop(["serve"], export_settings.drain_seconds + EXIT_TIMEOUT_SECONDS)


def _load_settings(directory: StackDirectory) -> None:
    if inherited := [name for name in URL_VARIABLE.values() if read_variable(name)]:
        raise DevstackError(f"{inherited[0]} is set and points to another installation. Unset it, or use a new shell.")
    file = directory.path / SETTINGS_FILE
    if not file.exists():
        write_private(file, SETTINGS_TEMPLATE.format(secret=secrets.token_hex(32)))
    settings = read_env_file(file)
    if unknown := [name for name in settings if name.removesuffix("_FILE") not in VARIABLES]:
        raise DevstackError(f"Unknown settings in {file}: {', '.join(unknown)}. See docs/settings.md.")
    load_defaults(settings)
    load_defaults({"EXPORT_SPOOL_DIR": str(directory.path / "spool"), "EXPORT_DAILY_BACKUPS": "7"})
    os.environ["DJANGO_SETTINGS_MODULE"] = "config.settings.base"


def _choose_address() -> tuple[str, int]:
    """Return the host and port for the console.

    A free port is chosen automatically unless WEB_BIND or PUBLIC_URL is set.
    """
    host, _, port = Environment().web_bind.rpartition(":")
    is_fixed = read_variable("WEB_BIND") or read_variable("PUBLIC_URL")
    with socket.create_server((host, int(port))) if is_fixed else listen_on_free_port(CONSOLE_PORTS) as listener:
        return host, listener.getsockname()[1]


def _start_servers(directory: StackDirectory, cleanup: ExitStack, report: Report) -> None:
    if read_variable("DATABASE_URL"):
        report("Using the PostgreSQL server in DATABASE_URL")
    else:
        postgres = Postgres(directory)
        postgres.start()
        os.environ["DATABASE_URL"] = postgres.url(database=DATABASE)
        report(f"Started PostgreSQL in {(directory.path / 'postgres').resolve()}")
        cleanup.enter_context(keep_high_water_mark(postgres.url(database=DATABASE), directory.path, report))
    if read_variable("BROKER_URL"):
        report("Using the Redis server in BROKER_URL")
    else:
        broker = Broker(directory)
        broker.start()
        os.environ["BROKER_URL"] = broker.url()


def _wait_until_ready(service: Process, host: str, port: int) -> None:
    deadline = time.monotonic() + READY_TIMEOUT_SECONDS
    while not is_ready(host, port):
        if wait_until(lambda: not service.is_running(), POLL_SECONDS) or time.monotonic() > deadline:
            errors = [line for line in service.read_output().splitlines() if line.startswith(STARTUP_ERROR_PREFIX)]
            raise DevstackError("\n".join(errors) or f"The installation did not start: {service.read_last_lines()}")
