"""Fixtures that provide data directories and system accounts for the embedded development servers."""

import os
import secrets
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from config.embedded.directory import StackDirectory
from config.embedded.postgres import get_server_account


@pytest.fixture
def directory() -> Iterator[Path]:
    """Return a path that does not exist yet, in a directory that all system accounts can access.

    The path contains a space.
    """
    path = Path(tempfile.gettempdir()) / f"dev stack {secrets.token_hex(4)}"
    yield path
    _remove(path)


@pytest.fixture
def private_directory() -> Iterator[Path]:
    """Return an unused path inside a directory that other system accounts cannot access."""
    parent = Path(tempfile.mkdtemp(prefix="closed "))
    yield parent / "stack"
    _remove(parent / "stack")
    parent.rmdir()


@pytest.fixture
def nobody() -> dict[str, Any]:
    """Return the Popen options that run a process as the system user `nobody`.

    Skip the test unless it runs as root and `setpriv` is installed.
    """
    if os.geteuid() != 0 or shutil.which("setpriv") is None:
        pytest.skip("needs root and setpriv to start something as another account")
    return get_server_account(Path("/nonexistent"))


def _remove(path: Path) -> None:
    if path.exists():
        StackDirectory(path).remove()
