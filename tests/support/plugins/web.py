"""Fixtures of the tests that talk to the web process: it serves under its own database role."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest
from django.core.cache import cache

from tests.support.people import a_destination, a_tenant
from tests.support.routing import RoleClient

if TYPE_CHECKING:
    from exports.models import Destination, Tenant


@pytest.fixture(autouse=True)
def web_process(settings: Any) -> None:
    """Serve static files from their source directories and reset the rate limits."""
    cache.clear()
    settings.WHITENOISE_AUTOREFRESH = True
    settings.WHITENOISE_USE_FINDERS = True


@pytest.fixture
def browser() -> RoleClient:
    """Return somebody who is not signed in."""
    return RoleClient()


@pytest.fixture
def tenant() -> Tenant:
    return a_tenant()


@pytest.fixture
def destination(tenant: Tenant) -> Destination:
    return a_destination(tenant)
