"""Fixtures for the tests of privacy requests."""

import pytest

from tests.support.letter_shop import LetterShop


@pytest.fixture
def letter_shop(partner, local_worker, check_invariants):  # noqa: ARG001 - the audit runs after each test
    """Return a partner that gets only IDs, and its notices as files."""
    (partner.directory / "privacy").mkdir()
    return LetterShop(partner, local_worker, {}, columns=["external_id"], notices_to="/privacy")
