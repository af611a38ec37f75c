"""Concurrency tests for every pair of conflicting transactions.

Each pair runs in every possible order of statements, commits and rollbacks. The in-memory model must
predict each run's results, rows and waits for locks. The audit must also pass after each run.
"""

import pytest

from tests.support.interleavings.explorer import expect_all
from tests.support.interleavings.harness import Harness
from tests.support.interleavings.pairs import all_pairs

pytestmark = pytest.mark.django_db


def test_database_matches_the_model_when_two_transactions_conflict(harness: Harness) -> None:
    for pair in all_pairs():
        expect_all(harness, pair, "pairs")
