"""Destinations for exports at any point of their life, with and without a partner that answers."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from exports import failpoints
from exports.credentials import new_key
from exports.models import Destination
from tests.support.factories import DestinationFactory

MakePlace = Callable[..., Destination]


@pytest.fixture(autouse=True)
def _disarmed() -> Iterator[None]:
    yield
    failpoints.disarm()


@pytest.fixture
def destination() -> Destination:
    """Return a destination whose partner nobody can reach."""
    return DestinationFactory.create(approved=True)


@pytest.fixture
def key(settings: Any) -> str:
    """Let this process reach partners on loopback; return a key that credentials are encrypted with."""
    made = new_key()
    keys = (made, *settings.EXPORTS.credential_keys)
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=keys)
    return made


@pytest.fixture
def make_destination(partner: PartnerAccount, key: str) -> MakePlace:  # noqa: ARG001 - the key encrypts the credential
    """Return a function that creates a destination on the test's SFTP account. Its arguments are contract terms."""
    return lambda **terms: DestinationFactory.create(
        approved=True, contract__account=partner, terms={"may_read": False} | terms
    )


@pytest.fixture
def reachable(make_destination: MakePlace) -> Destination:
    """Return a destination at the partner of this test."""
    return make_destination()
