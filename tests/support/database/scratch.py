"""Temporary databases for tests that cannot use the shared test database."""

import os
import secrets
import subprocess
import sys
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

import psycopg
from psycopg import sql
from psycopg.conninfo import make_conninfo

from exports.support.program import BASE_DIR

if TYPE_CHECKING:
    from collections.abc import Iterator

_COMMAND_SECONDS = 120


@dataclass(frozen=True)
class ScratchDatabase:
    """The name and connection settings for a temporary database that the test must create."""

    name: str
    admin_url: str
    environment: dict[str, str]


@contextmanager
def scratch_database(admin_url: str) -> Iterator[ScratchDatabase]:
    """Yield the settings for a temporary database, and drop the database afterwards."""
    name = f"scratch_{secrets.token_hex(4)}"
    urls = {key: _renamed(url, name) for key, url in os.environ.items() if key.endswith("_DATABASE_URL")}
    settings = {"DJANGO_SETTINGS_MODULE": "config.settings.local", "PATH": os.environ["PATH"]}
    kept = {key: os.environ[key] for key in ("SECRET_KEY", "BROKER_URL", "CREDENTIAL_KEYS", "EXPORT_SPOOL_DIR")}
    try:
        yield ScratchDatabase(name, make_conninfo(admin_url, dbname=name), urls | settings | kept)
    finally:
        with psycopg.connect(admin_url, autocommit=True) as admin:
            admin.execute(sql.SQL("DROP DATABASE IF EXISTS {} WITH (FORCE)").format(sql.Identifier(name)))


def _renamed(url: str, name: str) -> str:
    return urlsplit(url)._replace(path=f"/{name}").geturl()


def manage(scratch: ScratchDatabase, *command: str, **changes: str) -> str:
    """Run a management command against a temporary database, assert that it succeeds, and return its output."""
    done = subprocess.run(
        [sys.executable, "manage.py", *command],
        cwd=BASE_DIR,
        env=scratch.environment | changes,
        capture_output=True,
        text=True,
        check=False,
        timeout=_COMMAND_SECONDS,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout
