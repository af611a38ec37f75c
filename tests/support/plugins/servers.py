"""Starts the servers that the tests run against, before Django reads its settings, and stops them at the end.

Each process of a run has servers of its own, in a temporary directory, so that no test disturbs those of another.
EXPORT_TEST_POSTGRES_BIN names the programs of another PostgreSQL than the installed one.
"""

import contextlib
import os
import secrets
import signal
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import psycopg
import pytest

from config.dev.partner import PartnerAccount
from config.dev.postgres import FAST_AND_LOSSY
from config.dev.processes import DevstackError
from config.dev.stack import Stack, make_environment
from config.env import VARIABLES

STACK = pytest.StashKey[Stack]()
_SETTINGS = "config.settings.test"
_PREFIX = "contact-exports-tests-"


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_load_initial_conftests(early_config: pytest.Config) -> Iterator[None]:
    """Before any conftest and before pytest-django: start the servers and set the environment."""
    # What a developer's shell has sourced is not for the tests.
    for name in list(os.environ):
        if name.removesuffix("_FILE") in VARIABLES:
            del os.environ[name]
    options = early_config.known_args_namespace
    only_distributes = options.numprocesses and "PYTEST_XDIST_WORKER" not in os.environ
    if options.help or options.version or options.collectonly or only_distributes:
        os.environ.update(make_environment(_SETTINGS))
    else:
        start_servers(early_config)
    return (yield)


def start_servers(config: pytest.Config) -> None:
    """Start the servers, with the project's logins, until the end of the run."""
    signal.signal(signal.SIGTERM, _interrupt)
    remove_leftovers()
    programs = os.environ.get("EXPORT_TEST_POSTGRES_BIN")
    stack = Stack(
        Path(tempfile.gettempdir()) / f"{_PREFIX}{secrets.token_hex(6)}",
        programs=Path(programs) if programs else None,
        postgres_options=FAST_AND_LOSSY,
    )
    config.add_cleanup(stack.remove)
    stack.start()
    environment = stack.get_environment(_SETTINGS)
    stack.manage(environment, "provision_roles")
    with psycopg.connect(stack.postgres.url(), autocommit=True) as connection:
        connection.execute("ALTER ROLE exports_owner CREATEDB")  # for the test database
        # Deletes what tests wrote without asking triggers and foreign keys.
        connection.execute("GRANT SET ON PARAMETER session_replication_role TO exports_owner")
    os.environ.update(environment)
    config.stash[STACK] = stack


def remove_leftovers() -> None:
    """End the servers of killed runs and delete their directories; a run that still goes on holds its lock."""
    for directory in Path(tempfile.gettempdir()).glob(f"{_PREFIX}*"):
        with contextlib.suppress(DevstackError, OSError):
            if directory.stat().st_uid == os.geteuid():
                Stack(directory).remove()


def _interrupt(*_: Any) -> None:
    """End by SIGTERM as by Ctrl-C, which stops the servers."""
    raise KeyboardInterrupt


@pytest.fixture(scope="session")
def stack(request: pytest.FixtureRequest) -> Stack:
    """Return the servers of this process."""
    return request.config.stash[STACK]


@pytest.fixture(scope="session")
def admin_url(stack: Stack) -> str:
    """Return the login of PostgreSQL's superuser."""
    return stack.postgres.url()


@pytest.fixture
def partner(stack: Stack) -> PartnerAccount:
    """Return a new account at the partner's SFTP server, with an empty directory."""
    return stack.partner.add_account(f"partner-{secrets.token_hex(4)}")
