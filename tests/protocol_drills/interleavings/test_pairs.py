"""Concurrency tests for each distinct kind of conflict between two transactions.

Each pair runs in every possible order of statements, commits and rollbacks. The in-memory model must
predict the results, the rows and which statements wait for locks. After each run, the database must
satisfy its invariants.
"""

import pytest

from tests.support.interleavings.explorer import expect_all
from tests.support.interleavings.harness import Harness
from tests.support.interleavings.pairs import all_pairs

pytestmark = pytest.mark.django_db


@pytest.mark.soak
def test_two_conflicting_transactions_produce_the_predicted_results(harness: Harness) -> None:
    for pair in all_pairs():
        expect_all(harness, pair, "pairs")
