"""Directories for runs of the servers, and the account that root's database server runs as."""

import os
import secrets
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from config.dev.directory import StackDirectory
from config.dev.postgres import get_server_account


@pytest.fixture
def directory() -> Iterator[Path]:
    """Return a directory that does not exist yet, in scope of every account, with a space in its path."""
    path = Path(tempfile.gettempdir()) / f"dev stack {secrets.token_hex(4)}"
    yield path
    _remove(path)


@pytest.fixture
def closed_directory() -> Iterator[Path]:
    """Return a directory that does not exist yet, below one that is closed to other accounts."""
    parent = Path(tempfile.mkdtemp(prefix="closed "))
    yield parent / "stack"
    _remove(parent / "stack")
    parent.rmdir()


@pytest.fixture
def nobody() -> dict[str, Any]:
    """Return the account that root's database server runs as."""
    if os.geteuid() != 0 or shutil.which("setpriv") is None:
        pytest.skip("needs root and setpriv to start something as another account")
    return get_server_account(Path("/nonexistent"))


def _remove(path: Path) -> None:
    if path.exists():
        StackDirectory(path).remove()
