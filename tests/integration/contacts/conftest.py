"""Fixtures for the contact import tests. Imports run under the API's database role, as they do in production."""

import pytest

from exports.models import Tenant
from tests.support.console.pages import sign_in_as
from tests.support.roles import RoleClient


@pytest.fixture
def manager(tenant: Tenant) -> RoleClient:
    """Return a test client that is signed in as a contact manager."""
    return sign_in_as("Contact managers", tenant, username="ann")
