"""Enables the metrics endpoint for the monitoring tests."""

from dataclasses import replace
from typing import Any

import pytest


@pytest.fixture(autouse=True)
def _metrics_token(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, metrics_token="scraper")
