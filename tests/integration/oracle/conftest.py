"""Server fixtures for the oracle."""

import gc
import logging
from collections.abc import Iterator
from datetime import timedelta

import pytest

from config.dev.stack import Stack
from tests.support.oracle.driver import Servers
from tests.support.worker import LocalWorker


@pytest.fixture
def servers(stack: Stack, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch) -> Iterator[Servers]:
    """Provide a worker and two SFTP accounts.

    Log messages below the ERROR level are suppressed, so that failures are easy to find in the output.
    """
    monkeypatch.setattr("exports.privacy.processing.COMMIT_MARGIN", timedelta(0))  # steps never overlap
    logging.disable(logging.WARNING)
    gc.freeze()  # Otherwise, every full collection would walk all of the imported code.
    yield Servers(local_worker, tuple(stack.partner.add_account(f"oracle-{number}") for number in range(2)))
    gc.unfreeze()
    logging.disable(logging.NOTSET)
