"""Fixtures that call the API with the web process's database role."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from tests.support.factories import ApiTestClient, ApiTestClientFactory

if TYPE_CHECKING:
    from exports.models import Tenant


@pytest.fixture
def api_client(tenant: Tenant) -> ApiTestClient:
    """Return an API client that may create and view the test tenant's exports."""
    return ApiTestClientFactory.create(tenants=[tenant])
