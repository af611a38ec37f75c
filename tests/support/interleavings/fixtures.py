"""The fixture shared by the interleaving tests and the SQL mutation tests."""

from collections.abc import Iterator
from contextlib import closing

import pytest
from pytest_django import DjangoDbBlocker

from tests.support.interleavings.harness import Harness
from tests.support.plugins.summary import SUMMARY_COUNTS


@pytest.fixture(scope="module")
def harness(request: pytest.FixtureRequest, django_db_blocker: DjangoDbBlocker) -> Iterator[Harness]:
    """Provide the database sessions for interleaving tests.

    On teardown, add the number of scenarios and runs to the test summary.
    """
    request.getfixturevalue("django_db_setup")
    with django_db_blocker.unblock(), closing(Harness()) as harness:
        harness.prepare()
        yield harness
        request.config.stash.setdefault(SUMMARY_COUNTS, []).append(dict(harness.counters))
