"""Fixtures for tests of fault isolation and database rewinds."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from config.dev.stack import Stack
from tests.support.plugins.fixtures import empty_broker, spool, waking, world
from tests.support.plugins.web import browser, web_process
from tests.support.services import Services

__all__ = ["browser", "empty_broker", "spool", "waking", "web_process", "world"]


@pytest.fixture
def services(request: pytest.FixtureRequest, stack: Stack, spool: Path) -> Iterator[Services]:
    request.getfixturevalue("empty_broker")
    services = Services(stack.broker.url(), spool)
    yield services
    services.stop()
