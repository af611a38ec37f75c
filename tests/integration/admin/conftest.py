"""Signed-in clients for the console tests."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from exports.background.heartbeats import MAX_AGE_SECONDS
from tests.support.console.pages import sign_in_as
from tests.support.monitoring import set_heartbeats
from tests.support.roles import RoleClient

if TYPE_CHECKING:
    from exports.models import Tenant


@pytest.fixture
def viewer(tenant: Tenant) -> RoleClient:
    """Return a test client that is signed in with the "Export viewers" role for the `tenant` fixture."""
    return sign_in_as("Export viewers", tenant)


@pytest.fixture
def operator(tenant: Tenant) -> RoleClient:
    """Return a test client that is signed in as `olga`, an export operator of the `tenant` fixture."""
    return sign_in_as("Export operators", tenant, username="olga")


@pytest.fixture
def staff(tenant: Tenant) -> RoleClient:
    return sign_in_as("Reconciliation staff", tenant, username="rita")


@pytest.fixture
def healthy_processes() -> None:
    """Record a current heartbeat for every kind of background process."""
    set_heartbeats(*MAX_AGE_SECONDS, "retention")
