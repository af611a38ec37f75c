"""Destinations for exports at any point of their life, with and without a partner that answers."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from exports import failpoints
from exports.credentials import new_key
from tests.support.stages import Place, a_place

MakePlace = Callable[..., Place]


@pytest.fixture(autouse=True)
def _disarmed() -> Iterator[None]:
    yield
    failpoints.disarm()


@pytest.fixture
def place() -> Place:
    """Return a destination whose partner nobody can reach."""
    return a_place()


@pytest.fixture
def key(settings: Any) -> str:
    """Let this process reach partners on loopback; return a key that credentials are encrypted with."""
    made = new_key()
    keys = (made, *settings.EXPORTS.credential_keys)
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=keys)
    return made


@pytest.fixture
def make_place(partner: PartnerAccount, key: str) -> MakePlace:
    """Return what makes destinations at the partner of this test, with further fields of the contract."""
    return partial(a_place, partner, sealed_under=key)


@pytest.fixture
def reachable(make_place: MakePlace) -> Place:
    """Return a destination at the partner of this test."""
    return make_place()
