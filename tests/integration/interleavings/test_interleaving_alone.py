"""Everything that can be done, from every starting state, alone: what the pairs rest on."""

import pytest

from tests.support.interleavings.bench import Connections
from tests.support.interleavings.orders import Interleaving, expect_all
from tests.support.interleavings.possible import actions_on
from tests.support.interleavings.setups import SETUPS


@pytest.mark.parametrize("name", SETUPS)
def test_an_action_alone_does_what_the_table_says_and_keeps_every_promise(bench: Connections, name: str) -> None:
    setup = SETUPS[name]
    for action in actions_on(setup):
        expect_all(bench, Interleaving(setup, (action,)), "alone")
