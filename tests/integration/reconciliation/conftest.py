"""Fixtures that create destinations with reachable and unreachable SFTP servers."""

from collections.abc import Callable

import pytest

from config.dev.partner import PartnerAccount
from exports.models import Destination
from tests.support.factories import DestinationFactory


@pytest.fixture
def destination() -> Destination:
    """Return an approved destination whose server is unreachable."""
    return DestinationFactory.create(approved=True)


@pytest.fixture
def make_destination(partner: PartnerAccount) -> Callable[..., Destination]:
    """Return a function that creates a destination on the test's SFTP account.

    The function takes contract terms as keyword arguments.
    """
    return lambda **terms: DestinationFactory.create(
        approved=True, contract__account=partner, terms={"may_read": False} | terms
    )


@pytest.fixture
def reachable(make_destination: Callable[..., Destination]) -> Destination:
    """Return a destination on the test's SFTP account."""
    return make_destination()
