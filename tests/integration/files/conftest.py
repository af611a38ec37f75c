"""What builds need: a spool, a tenant, and somebody who holds the contacts."""

import os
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
from tests.support.factories import TenantFactory


@pytest.fixture
def spool(tmp_path: Path, settings: Any) -> Path:
    """Return the spool directory of this test, which does not exist yet."""
    settings.EXPORTS = replace(get_settings(), spool_dir=tmp_path / "spool")
    return tmp_path / "spool"


@pytest.fixture
def tenant(spool: Path) -> Tenant:  # noqa: ARG001 - every build needs a spool
    """Return a tenant without contacts."""
    return TenantFactory.create(slug="acme")


@pytest.fixture
def holder(tenant: Tenant, admin_url: str) -> Iterator[psycopg.Connection[Any]]:  # noqa: ARG001 - the table exists
    """Hold the contacts as a migration or a reload does, until the connection commits."""
    database = connections["default"].settings_dict["NAME"]
    with psycopg.connect(admin_url, dbname=database) as connection:
        connection.execute("LOCK TABLE contacts IN ACCESS EXCLUSIVE MODE")
        yield connection


@pytest.fixture
def small_disk(tmp_path: Path, settings: Any) -> Iterator[Path]:
    """Mount a disk of two megabytes, as only root may, and have the spool on it."""
    place = tmp_path / "disk"
    place.mkdir()
    mount = shutil.which("mount")
    if mount is None or subprocess.run([mount, "-t", "tmpfs", "-o", "size=2m", "tmpfs", place], check=False).returncode:
        if os.environ.get("REQUIRE_SERVERS") == "1":
            pytest.fail("REQUIRE_SERVERS=1, but nobody may mount a disk here that can be filled")
        pytest.skip("only root may mount a disk that can be filled")
    settings.EXPORTS = replace(get_settings(), spool_dir=place / "spool", spool_min_free_bytes=0)
    yield place / "spool"
    subprocess.run(["umount", place], check=False)  # noqa: S607 - where the system has it
