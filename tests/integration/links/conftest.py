"""Fixtures for tests of partners that collect their files."""

import pytest

from tests.support.links import LinkShop


@pytest.fixture
def shop(settings, mail_server, local_worker, check_invariants):  # noqa: ARG001
    return LinkShop(settings, mail_server, local_worker)


@pytest.fixture
def job(shop):
    return shop.offer()
