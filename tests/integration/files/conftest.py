"""Fixtures for tests that build export files: a spool directory, a table lock and a small disk."""

import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import psycopg
import pytest
from django.db import connections

from exports.conf import get_settings
from exports.models import Tenant
from tests.support.dependencies import skip_or_fail
from tests.support.factories import TenantFactory


@pytest.fixture
def spool(tmp_path: Path, settings: Any) -> Path:
    """Configure a spool directory for this test, and return its path. This fixture does not create the directory."""
    settings.EXPORTS = replace(get_settings(), spool_dir=tmp_path / "spool")
    return tmp_path / "spool"


@pytest.fixture
def tenant(spool: Path) -> Tenant:  # noqa: ARG001 - every build needs a spool
    """Return a tenant without contacts."""
    return TenantFactory.create(slug="acme")


@pytest.fixture
def holder(tenant: Tenant, admin_url: str) -> Iterator[psycopg.Connection[Any]]:  # noqa: ARG001 - needs the database
    """Yield a database connection that holds a lock on the contacts table, as a migration would.

    The lock lasts as long as the connection's open transaction.
    """
    database = connections["default"].settings_dict["NAME"]
    with psycopg.connect(admin_url, dbname=database) as connection:
        connection.execute("LOCK TABLE contacts IN ACCESS EXCLUSIVE MODE")
        yield connection


@pytest.fixture
def small_disk(tmp_path: Path, settings: Any) -> Iterator[Path]:
    """Put the spool directory on a 2 MB file system. Mounting the file system requires root privileges."""
    mount_point = tmp_path / "disk"
    mount_point.mkdir()
    mount = shutil.which("mount")
    if (
        mount is None
        or subprocess.run([mount, "-t", "tmpfs", "-o", "size=2m", "tmpfs", mount_point], check=False).returncode
    ):
        skip_or_fail("mounting a tmpfs requires root")
    settings.EXPORTS = replace(get_settings(), spool_dir=mount_point / "spool", spool_min_free_bytes=0)
    yield mount_point / "spool"
    subprocess.run(["umount", mount_point], check=False)  # noqa: S607 - found on PATH
