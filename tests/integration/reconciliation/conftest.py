"""Fixtures that create destinations with reachable and unreachable SFTP servers."""

import pytest

from config.dev.partner import PartnerAccount
from exports.models import Destination
from tests.support.factories import DestinationFactory


@pytest.fixture
def destination() -> Destination:
    """Return an approved destination whose server is unreachable."""
    return DestinationFactory.create(approved=True)


@pytest.fixture
def reachable(partner: PartnerAccount) -> Destination:
    """Return a destination that delivers to the test's SFTP account."""
    return DestinationFactory.create(write_only=True, contract__account=partner)
