"""Fixtures for tests of fault isolation and database rewinds."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from config.dev.stack import Stack
from tests.support.services import Services


@pytest.fixture
def services(request: pytest.FixtureRequest, stack: Stack, spool: Path) -> Iterator[Services]:
    request.getfixturevalue("empty_broker")
    services = Services(stack.broker.url(), spool)
    yield services
    services.stop()
