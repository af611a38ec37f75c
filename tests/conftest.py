"""Configuration for all tests: processes, ordering, Hypothesis settings and database clean-up."""

import os
import signal
from collections.abc import Iterator
from typing import Any

import pytest
from django.db import connections
from hypothesis import HealthCheck, settings

from config import startup
from tests.support.database.cleanup import empty_tables
from tests.support.scale import HAS_CHOSEN_SEED

pytest.register_assert_rewrite("tests.support.browser.clerk", "tests.support.random_nights")
pytest_plugins = [
    "tests.support.plugins.isolation",
    "tests.support.plugins.fixtures",
    "tests.support.plugins.accounts",
    "tests.support.plugins.child_mail",
    "tests.support.plugins.clients",
    "tests.support.plugins.features",
    "tests.support.plugins.midnight",
    "tests.support.plugins.soak_cases",
    "tests.support.plugins.tiers",
    "tests.support.interleavings.fixtures",
    "tests.support.browser.live_server",
    "tests.support.s3.fixtures",
]

MAX_PROCESSES = 8
"""Each pytest process starts its own servers, and the longest test file leaves more processes nothing to gain."""

# Hypothesis's deadlines would fail tests merely because the machine is busy, and its random examples by chance.
settings.register_profile(
    "shared machine", deadline=None, derandomize=not HAS_CHOSEN_SEED, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("shared machine")

# A shell's background job ignores SIGINT. Its children would inherit that, and no test could press Ctrl-C.
signal.signal(signal.SIGINT, signal.default_int_handler)


def pytest_xdist_auto_num_workers() -> int:
    """Return one process for each usable core, and one more, because tests often wait for a server."""
    cores = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    return min(cores + 1, MAX_PROCESSES)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Run the slow tests first, so that parallel processes finish at about the same time.

    A mutant's run ends at its first failure, so there the cases that CI runs come before those of the soak.
    """
    items.sort(key=lambda item: (bool(item.get_closest_marker("soak")), not item.get_closest_marker("processes")))


def pytest_collection_finish() -> None:
    """Exclude all objects loaded so far, such as tests and imported modules, from garbage collection."""
    startup.freeze_gc()


@pytest.fixture(scope="module")
def shared_rows(django_db_setup: None, django_db_blocker: Any) -> Iterator[None]:  # noqa: ARG001 - requested for its side effect
    """Share committed rows between the tests of a module, and empty the tables afterwards."""
    with django_db_blocker.unblock():
        yield
        empty_tables("default")
        connections.close_all()
