"""Tests that run every pair of conflicting actions in every order of their statements, commits and rollbacks.

After each interleaving, the results, lock waits and rows are compared with the model, and the audit rules are
checked.
"""

import pytest

from tests.support.interleavings.explorer import expect_all
from tests.support.interleavings.harness import Harness
from tests.support.interleavings.pairs import all_pairs

pytestmark = pytest.mark.django_db


def test_every_pair_of_concurrent_actions_behaves_as_the_model_predicts(harness: Harness) -> None:
    for pair in all_pairs():
        expect_all(harness, pair, "pairs")
