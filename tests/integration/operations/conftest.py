"""What is observed is a real export, real processes and a database that is lost, as in the fault tests."""

from dataclasses import replace
from typing import Any

import pytest

from tests.support.plugins.fixtures import (
    _no_session_outlives_its_test,
    empty_broker,
    lossy,
    proxy,
    pytest_configure,
    spool,
    waking,
    world,
)
from tests.support.plugins.web import browser, web_process

__all__ = [
    "_no_session_outlives_its_test",
    "browser",
    "empty_broker",
    "lossy",
    "proxy",
    "pytest_configure",
    "spool",
    "waking",
    "web_process",
    "world",
]


@pytest.fixture(autouse=True)
def _metrics_token(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, metrics_token="scraper")
