"""Tests that run the export protocol's main races in every possible order.

Each race involves three or four transactions.
"""

import pytest

from tests.support.interleavings.action_generator import generate_actions
from tests.support.interleavings.explorer import Interleaving, expect_all
from tests.support.interleavings.harness import Harness
from tests.support.interleavings.setups import SETUPS

pytestmark = pytest.mark.django_db

CLAIM_CANCEL_RECOVERY = [
    ("running, expired", "requeue"),
    ("running, released", "requeue"),
    ("queued again", "requeue"),
    ("running, expired, asked to stop", "stop_expired"),
    ("running again, expired", "exhaust"),
]
AUTHORIZE_STOP_RECOVERY_RENEW = [
    pytest.param("running", "requeue", marks=pytest.mark.soak),
    ("running, expired", "requeue"),
]


def _scenario(setup_name: str, *names: str, with_rollbacks: bool = True) -> Interleaving:
    setup = SETUPS[setup_name]
    actions = {action.name: action for action in generate_actions(setup)}
    return Interleaving(setup, tuple(actions[name] for name in names), with_rollbacks=with_rollbacks)


@pytest.mark.soak_except("running, expired-requeue", "running again, expired-exhaust")
@pytest.mark.parametrize(("setup", "recovery"), CLAIM_CANCEL_RECOVERY)
def test_interleaving_model_matches_the_database_in_a_three_way_race(
    harness: Harness, setup: str, recovery: str
) -> None:
    expect_all(harness, _scenario(setup, "claim", "cancel", recovery), "triples")


@pytest.mark.soak
@pytest.mark.parametrize(("setup", "recovery"), AUTHORIZE_STOP_RECOVERY_RENEW)
def test_interleaving_model_matches_the_database_in_a_four_way_race(
    harness: Harness, setup: str, recovery: str
) -> None:
    scenario = _scenario(setup, "authorize_delivery", "cancel", recovery, "renew_lease", with_rollbacks=False)
    expect_all(harness, scenario, "quadruples")
