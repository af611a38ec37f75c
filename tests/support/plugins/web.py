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
    """Route requests to the role's alias; find static files where they are written; count anew."""
    cache.clear()
    settings.DATABASE_ROUTERS = ["tests.support.routing.RoleRouter"]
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
