"""Skip or fail a test when the machine lacks a required program or privilege."""

import os
import shutil
from typing import NoReturn

import pytest


def skip_or_fail(reason: str) -> NoReturn:
    """Skip the test because a dependency is missing, or fail the test if REQUIRE_SERVERS=1."""
    if os.environ.get("REQUIRE_SERVERS") == "1":
        pytest.fail(f"REQUIRE_SERVERS=1, but {reason}")
    pytest.skip(reason)


def require_program(name: str) -> str:
    """Return the path of a program. If the program is not installed, skip or fail the test."""
    path = os.environ.get("PATH", "") + ":/usr/sbin:/usr/local/sbin:/sbin"
    return shutil.which(name, path=path) or skip_or_fail(f"{name} is not installed")
