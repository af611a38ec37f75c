"""Fixtures that request exports with the web process's database role and deliver them with the real worker."""

import pytest

from config.dev.partner import PartnerAccount
from tests.support.console.pages import sign_in_as
from tests.support.roles import RoleClient
from tests.support.selections import GermanList
from tests.support.worker import LocalWorker


@pytest.fixture
def german(partner: PartnerAccount, local_worker: LocalWorker) -> GermanList:
    return GermanList(partner, local_worker)


@pytest.fixture
def operator(german: GermanList) -> RoleClient:
    return sign_in_as("Export operators", german.tenant, username="olga")
