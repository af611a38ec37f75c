"""Fixtures for the tests of lists and of files of objections."""

import pytest

from config.dev.partner import PartnerAccount
from tests.support.lists import CallCentre
from tests.support.worker import LocalWorker


@pytest.fixture
def centre(partner: PartnerAccount, local_worker: LocalWorker) -> CallCentre:
    return CallCentre(partner, local_worker)
