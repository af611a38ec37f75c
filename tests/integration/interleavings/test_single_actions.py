"""Without concurrency, every database action behaves as the interleaving model predicts, from every initial state."""

import pytest

from tests.support.interleavings.action_generator import generate_actions
from tests.support.interleavings.explorer import Interleaving, expect_all
from tests.support.interleavings.harness import Harness
from tests.support.interleavings.setups import SETUPS

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("name", SETUPS)
def test_each_action_run_alone_behaves_as_the_model_predicts(harness: Harness, name: str) -> None:
    setup = SETUPS[name]
    for action in generate_actions(setup):
        expect_all(harness, Interleaving(setup, (action,)), "alone")
