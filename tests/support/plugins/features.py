"""Partners for the features whose tests are in folders of both `make test` and `make test-all`."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from config.dev.partner import PartnerAccount
from exports.models import Tenant
from exports.transports.stored import storage
from tests.support.association import Association
from tests.support.downloads import SMALL_CHUNK_BYTES, PrintShop
from tests.support.factories import ContactFactory
from tests.support.lists import CallCentre
from tests.support.selections import GermanPartner
from tests.support.sftp.scripted import ScriptedServer
from tests.support.sftp.troubles import run_troubled_server
from tests.support.worker import LocalWorker


@pytest.fixture
def german_partner(partner: PartnerAccount, local_worker: LocalWorker) -> GermanPartner:
    return GermanPartner(partner, local_worker)


@pytest.fixture
def centre(partner: PartnerAccount, local_worker: LocalWorker) -> CallCentre:
    return CallCentre(partner, local_worker)


@pytest.fixture
def shop(transactional_db: None, monkeypatch: pytest.MonkeyPatch) -> PrintShop:  # noqa: ARG001 - needs the database
    """Return a download partner whose files have several chunks."""
    monkeypatch.setattr(storage, "CHUNK_BYTES", SMALL_CHUNK_BYTES)
    return PrintShop.create()


@pytest.fixture
def club(partner, local_worker, check_invariants):  # noqa: ARG001 - the audit runs after each test
    return Association(partner, local_worker)


@pytest.fixture
def server(tenant: Tenant, tmp_path: Path) -> Iterator[ScriptedServer]:
    """Return a partner's SFTP server whose faults the test scripts."""
    ContactFactory.create(tenant=tenant)
    with run_troubled_server(tmp_path) as troubled:
        yield ScriptedServer(troubled, tenant)
