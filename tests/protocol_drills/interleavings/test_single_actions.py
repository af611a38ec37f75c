"""Checks the in-memory model against the real database, one action at a time.

Each action runs without concurrency, from every initial state, and must behave as the model predicts.
"""

import pytest

from tests.support.interleavings.action_generator import generate_actions
from tests.support.interleavings.explorer import Interleaving, expect_all
from tests.support.interleavings.harness import Harness
from tests.support.interleavings.setups import SETUPS

pytestmark = pytest.mark.django_db


# In a second attempt, only the attempt's ID keeps the first from writing, because the status is the one it expects.
@pytest.mark.soak_except(
    "queued",
    "running",
    "running, *",
    "delivering*",
    "unknown",
    "completed",
    "not delivered",
    "stopped",
    "canceled",
    "rejected",
    "*unknown original: running",
)
@pytest.mark.parametrize("name", SETUPS)
def test_in_memory_model_predicts_the_result_of_each_single_action(harness: Harness, name: str) -> None:
    setup = SETUPS[name]
    for action in generate_actions(setup):
        expect_all(harness, Interleaving(setup, (action,)), "alone")
