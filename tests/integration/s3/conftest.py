"""Shortens the pauses of a delivery to a bucket, and lengthens the limits that a busy machine could exceed."""

import pytest

from exports.transports.remote import retries
from exports.transports.s3 import delivery


@pytest.fixture(autouse=True)
def _short_waits(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(retries, "BACKOFF_SECONDS", (0.0, 0.02))
    monkeypatch.setattr(delivery, "MAX_SETTLE_SECONDS", 0.0)
    monkeypatch.setattr(delivery, "MAX_PREPARE_SECONDS", 60.0)
    monkeypatch.setattr(delivery, "MAX_CLEAN_UP_SECONDS", 60.0)
