"""The bench for all schedules, and what they came to, printed at the end."""

from __future__ import annotations

from contextlib import closing
from typing import TYPE_CHECKING, Any

import pytest

import reconciliation.sql  # noqa: F401 - its statements belong to the registry
from tests.support.plugins.summary import SUMMARY_COUNTS

if TYPE_CHECKING:
    from collections.abc import Iterator

    from tests.support.interleavings.bench import Connections


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    for item in items:
        if "interleavings" in item.path.parts:
            item.add_marker(pytest.mark.django_db)


@pytest.fixture(scope="module")  # in folders that are no packages, package scope would be the whole run
def bench(
    request: pytest.FixtureRequest,
    django_db_setup: None,  # noqa: ARG001 - the database exists first
    django_db_blocker: Any,
) -> Iterator[Connections]:
    from tests.support.interleavings.bench import Connections  # noqa: PLC0415 - Django must be set up

    with django_db_blocker.unblock(), closing(Connections()) as bench:
        bench.prepare()
        yield bench
        request.config.stash.setdefault(SUMMARY_COUNTS, []).append(dict(bench.tally))
