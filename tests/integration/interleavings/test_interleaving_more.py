"""Three and four at once: the races the design is about, in every order that can happen."""

import pytest

from tests.support.interleavings.bench import Connections
from tests.support.interleavings.orders import Interleaving, expect_all
from tests.support.interleavings.possible import actions_on
from tests.support.interleavings.setups import SETUPS

CLAIM_CANCEL_RECOVERY = [
    ("running, lapsed", "requeue"),
    ("running, given back", "requeue"),
    ("queued again", "requeue"),
    ("running, lapsed, asked to stop", "stop_expired"),
    ("running again, lapsed", "exhaust"),
]
AUTHORIZE_STOP_RECOVERY_RENEW = [
    ("running", "requeue"),
    ("running, lapsed", "requeue"),
]


def _scenario(setup_name: str, *names: str, with_rollbacks: bool = True) -> Interleaving:
    setup = SETUPS[setup_name]
    actions = {action.name: action for action in actions_on(setup)}
    return Interleaving(setup, tuple(actions[name] for name in names), with_rollbacks=with_rollbacks)


@pytest.mark.parametrize(("setup", "recovery"), CLAIM_CANCEL_RECOVERY)
def test_a_claim_a_cancel_and_a_recovery_at_once_have_one_winner(bench: Connections, setup: str, recovery: str) -> None:
    expect_all(bench, _scenario(setup, "claim", "cancel", recovery), "triples")


@pytest.mark.parametrize(("setup", "recovery"), AUTHORIZE_STOP_RECOVERY_RENEW)
def test_cutoff_2_a_stop_a_recovery_and_a_renewal_at_once_have_one_winner(
    bench: Connections, setup: str, recovery: str
) -> None:
    scenario = _scenario(setup, "authorize_delivery", "cancel", recovery, "renew_lease", with_rollbacks=False)
    expect_all(bench, scenario, "quadruples")
