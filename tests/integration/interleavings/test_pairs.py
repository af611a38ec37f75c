"""Concurrency tests for every pair of conflicting transactions.

Each pair runs in every possible order of statements, commits and rollbacks. After each run, the results, lock
waits and rows must match the in-memory model, and the audit must pass.
"""

import pytest

from tests.support.interleavings.explorer import expect_all
from tests.support.interleavings.harness import Harness
from tests.support.interleavings.pairs import all_pairs

pytestmark = pytest.mark.django_db


def test_conflicting_transaction_pairs_behave_like_the_in_memory_model(harness: Harness) -> None:
    for pair in all_pairs():
        expect_all(harness, pair, "pairs")
