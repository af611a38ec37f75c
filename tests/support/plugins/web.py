"""Fixtures of the tests that talk to the web process: it serves under its own database role."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest
from django.core.cache import cache

from tests.support.factories import DestinationFactory, TenantFactory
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
    return TenantFactory.create()


@pytest.fixture
def destination(tenant: Tenant) -> Destination:
    return DestinationFactory.create(tenant=tenant)


@pytest.fixture
def approved_destination(tenant: Tenant) -> Destination:
    """Create a destination with an active contract and an unreachable server."""
    return DestinationFactory.create(tenant=tenant, approved=True)
