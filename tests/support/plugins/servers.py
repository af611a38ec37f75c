"""A pytest plugin that starts the embedded servers before Django reads its settings.

Each pytest process has its own servers in a temporary directory. No servers are started if only
unit tests are selected. To test another PostgreSQL version, set EMBEDDED_SERVERS to that
version's `bin` directory.
"""

import contextlib
import gc
import os
import secrets
import signal
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack, make_environment
from config.embedded.builds import SOURCE_VARIABLE
from config.embedded.processes import DevstackError
from config.env import VARIABLES
from exports.support.program import BASE_DIR
from exports.support.server_sources import Source
from tests.support.servers.postgres import NON_DURABLE_OPTIONS
from tests.support.servers.stack_process import SAME_SERVERS
from tests.support.servers.template import start_migrated

STACK = pytest.StashKey[Stack]()
_SETTINGS = "config.settings.test"
_PREFIX = "contact-exports-tests-"


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_load_initial_conftests(early_config: pytest.Config) -> Iterator[None]:
    """Start the servers and set the environment variables before pytest-django loads the settings."""
    # Without cached bytecode, every process compiles some 3,700 modules, which takes two thirds of its start.
    sys.dont_write_bytecode = False
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    gc.set_threshold(50_000, 20, 20)  # With the defaults, garbage collection takes an eighth of the run.
    # Ignore any application settings in the developer's shell.
    for name in list(os.environ):
        if name.removesuffix("_FILE") in VARIABLES:
            del os.environ[name]
    options = early_config.known_args_namespace
    only_distributes = options.numprocesses and "PYTEST_XDIST_WORKER" not in os.environ
    if (
        options.help
        or options.version
        or options.collectonly
        or only_distributes
        or _are_unit_tests(options.file_or_dir)
    ):
        os.environ.update(make_environment(_SETTINGS))
    else:
        start_servers(early_config)
    return (yield)


def _are_unit_tests(paths: list[str]) -> bool:
    return bool(paths) and all(Path(path).resolve().is_relative_to(BASE_DIR / "tests/unit") for path in paths)


def start_servers(config: pytest.Config) -> None:
    """Start the servers, with a migrated database. The servers are removed at the end of the test run."""
    signal.signal(signal.SIGTERM, _interrupt)
    remove_abandoned_stacks()
    stack = Stack(
        Path(tempfile.gettempdir()) / f"{_PREFIX}{secrets.token_hex(6)}",
        postgres_options=NON_DURABLE_OPTIONS,
    )
    config.add_cleanup(stack.remove)
    start_migrated(stack)
    os.environ.update(stack.get_environment(_SETTINGS))
    config.stash[STACK] = stack
    if Source.WHEELS in {stack.postgres.build.source, stack.broker.build.source}:
        SAME_SERVERS[SOURCE_VARIABLE] = Source.WHEELS  # A child's `run` would not take them unasked.


def remove_abandoned_stacks() -> None:
    """Stop and delete the embedded servers that were left behind when pytest was killed.

    Servers that are still in use are protected by a lock and are skipped.
    """
    for directory in Path(tempfile.gettempdir()).glob(f"{_PREFIX}*"):
        with contextlib.suppress(DevstackError, OSError):
            # A directory without logs may belong to a run that is about to take its lock.
            if directory.stat().st_uid == os.geteuid() and (directory / "logs").exists():
                Stack(directory).remove()


def _interrupt(*_: Any) -> None:
    """Treat SIGTERM like Ctrl-C, so that the servers are stopped."""
    raise KeyboardInterrupt


@pytest.fixture(scope="session")
def stack(request: pytest.FixtureRequest) -> Stack:
    """Return the embedded servers that this pytest process started."""
    return request.config.stash[STACK]


@pytest.fixture(scope="session")
def admin_url(stack: Stack) -> str:
    """Return the connection URL of the PostgreSQL superuser."""
    return stack.postgres.url()


@pytest.fixture
def partner(stack: Stack) -> PartnerAccount:
    """Return a new account at the partner's SFTP server, with an empty directory."""
    return stack.partner.add_account(f"partner-{secrets.token_hex(4)}")
