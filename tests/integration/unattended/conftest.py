"""Fixtures for the tests that live through several days."""

from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from config.dev.stack import Stack
from tests.support.clock import Clock, control_clock
from tests.support.sources import MakeOffice, open_office
from tests.support.worker import LocalWorker


@pytest.fixture(scope="module")
def clock(stack: Stack) -> Iterator[Clock]:
    with control_clock(stack) as controlled:
        yield controlled


@pytest.fixture
def make_office(stack: Stack, clock: Clock, local_worker: LocalWorker, tmp_path: Path) -> Iterator[MakeOffice]:
    with ExitStack() as offices:
        yield lambda content, naming: offices.enter_context(
            open_office(content, naming, stack=stack, clock=clock, worker=local_worker, directory=tmp_path)
        )
