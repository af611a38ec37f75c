"""Gives the `destination` fixture a contract."""

import pytest

from exports.models import Destination
from tests.support.factories import DestinationFactory


@pytest.fixture
def destination() -> Destination:
    """Return an approved destination whose server is unreachable."""
    return DestinationFactory.create(approved=True)
