"""The partner's server for the tests of faults."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from exports.models import Tenant
from tests.support.factories import ContactFactory
from tests.support.sftp.scripted import ScriptedServer
from tests.support.sftp.troubles import run_troubled_server


@pytest.fixture
def server(tenant: Tenant, tmp_path: Path) -> Iterator[ScriptedServer]:
    ContactFactory.create(tenant=tenant)
    with run_troubled_server(tmp_path) as troubled:
        yield ScriptedServer(troubled, tenant)
