"""Fixtures for tests of the terms for campaigns."""

import pytest

from tests.support.campaigns import Charity


@pytest.fixture
def charity(partner, local_worker):
    return Charity(partner, local_worker)
