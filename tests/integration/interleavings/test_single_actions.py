"""Every action matches the model when it runs alone, from every initial state."""

import pytest

from tests.support.interleavings.action_generator import actions_on
from tests.support.interleavings.explorer import Interleaving, expect_all
from tests.support.interleavings.harness import Harness
from tests.support.interleavings.setups import SETUPS

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("name", SETUPS)
def test_single_action_matches_model(harness: Harness, name: str) -> None:
    setup = SETUPS[name]
    for action in actions_on(setup):
        expect_all(harness, Interleaving(setup, (action,)), "alone")
