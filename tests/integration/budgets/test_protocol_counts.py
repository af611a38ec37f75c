"""What one export costs the database, from its creation to its end."""

from collections.abc import Callable

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext

from tests.integration.budgets.conftest import count_round_trips

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

STATEMENTS = ["claim", "authorize", "about to publish", "finish"]


def test_a_life_is_five_statements_and_as_many_round_trips(one_life: Callable[[], object]) -> None:
    with (
        count_round_trips("api") as created,
        count_round_trips("worker") as worked,
        CaptureQueriesContext(connections["api"]) as asked_by_api,
        CaptureQueriesContext(connections["worker"]) as asked_by_worker,
    ):
        one_life()
    assert (len(asked_by_api), len(asked_by_worker)) == (1, len(STATEMENTS))
    assert (created.count, worked.count) == (1, len(STATEMENTS))


def test_a_session_prepares_each_of_these_statements_once(one_life: Callable[[], object]) -> None:
    one_life()
    with connections["worker"].cursor() as cursor:
        cursor.execute("SELECT statement FROM pg_prepared_statements WHERE NOT from_sql")
        prepared = [row[0] for row in cursor.fetchall()]
    assert len(prepared) == len(set(prepared)) == len(STATEMENTS)
