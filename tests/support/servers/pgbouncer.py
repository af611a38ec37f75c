"""Runs PgBouncer in front of the test database."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import unquote, urlsplit, urlunsplit

from config.embedded.directory import find_free_port, is_listening
from config.embedded.postgres import get_server_account
from config.embedded.processes import wait_until
from tests.support.dependencies import skip_or_fail

PROGRAM = shutil.which("pgbouncer", path=f"{os.environ.get('PATH', '')}:/usr/sbin")
START_SECONDS = 30.0


@contextmanager
def pgbouncer(directory: Path, port: int, role_urls: list[str], mode: str) -> Iterator[int]:
    """Run PgBouncer in front of the PostgreSQL server on `port`, and yield PgBouncer's own port.

    PgBouncer accepts the credentials in `role_urls`.
    """
    if PROGRAM is None:
        skip_or_fail("pgbouncer is not installed")
    account = get_server_account(directory / "none")  # PgBouncer refuses to run as root.
    listen_port = find_free_port()
    files = {"users": "".join(map(_user, role_urls)), "ini": _configuration(directory, port, listen_port, mode)}
    for name, text in files.items():
        (directory / name).write_text(text)
        if account:
            os.chown(directory / name, account["user"], account["group"])
    log = (directory / "log").open("wb")
    process = subprocess.Popen([PROGRAM, directory / "ini"], stdout=log, stderr=log, cwd="/", **account)
    try:
        assert wait_until(lambda: is_listening(listen_port), seconds=START_SECONDS), (directory / "log").read_text()
        yield listen_port
    finally:
        process.terminate()
        process.wait(20)
        log.close()


def through_pooler(port: int, url: str) -> str:
    """Return a database URL with its port replaced by PgBouncer's port."""
    parts = urlsplit(url)
    return urlunsplit(parts._replace(netloc=parts.netloc.replace(f":{parts.port}", f":{port}")))


def _user(url: str) -> str:
    parts = urlsplit(url)
    return f'"{parts.username}" "{unquote(parts.password or "")}"\n'


def _configuration(directory: Path, port: int, listen_port: int, mode: str) -> str:
    return f"""\
[databases]
* = host=127.0.0.1 port={port}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = {listen_port}
auth_type = scram-sha-256
auth_file = {directory}/users
pool_mode = {mode}
default_pool_size = 10
unix_socket_dir =
"""
