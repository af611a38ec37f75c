"""Imports run under the API's database role, as they do in production."""

import pytest

from exports.models import Tenant
from tests.support.console.pages import one_of
from tests.support.routing import RoleClient


@pytest.fixture
def manager(tenant: Tenant) -> RoleClient:
    """Return the browser of a signed-in contact manager."""
    return one_of("Contact managers", tenant, username="ann")
