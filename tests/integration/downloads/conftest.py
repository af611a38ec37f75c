"""Fixtures for the tests of the download transport."""

import pytest

from exports.transports.download import storage
from tests.support.downloads import SMALL_CHUNK_BYTES, PrintShop


@pytest.fixture
def shop(transactional_db: None, monkeypatch: pytest.MonkeyPatch) -> PrintShop:  # noqa: ARG001 - needs the database
    """Return a download partner whose files have several chunks."""
    monkeypatch.setattr(storage, "CHUNK_BYTES", SMALL_CHUNK_BYTES)
    return PrintShop.create()
