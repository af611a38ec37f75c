"""Fixtures for tests of the commands that start, cancel and read exports."""

import pytest

from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.scripts import Script


@pytest.fixture
def shop(partner, local_worker, check_invariants):  # noqa: ARG001
    return LetterShop(partner, local_worker, ANN_AND_BOB, columns=["external_id"], file_name="contacts-{key}.csv")


@pytest.fixture
def script(shop, stack, spool):
    return Script(shop.destination, stack, spool)
