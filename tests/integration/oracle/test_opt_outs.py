"""Tests that the partner's file follows the rules for opt-outs, in random histories of several sources.

With `-s`, the long run reports how often the rules do not give people what they want.
"""

import pytest

from tests.support.oracle.driver import Servers
from tests.support.oracle.opt_outs.simulation import run_opt_out_oracle
from tests.support.scale import SCALE, SEED

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


@pytest.mark.parametrize("seed", [8, 10], ids=["tables by command", "JSON Lines over REST"])
def test_opt_outs_follow_the_rules_in_a_random_history(servers: Servers, seed: int) -> None:
    counts = run_opt_out_oracle(servers, [seed])
    assert counts["kept opt-outs"]
    assert counts["opted in again"] > counts["wrongly left out"]


@pytest.mark.soak
def test_opt_outs_follow_the_rules_in_many_random_histories(servers: Servers) -> None:
    counts = run_opt_out_oracle(servers, range(SEED, SEED + 20 * SCALE))
    print(f"\n{dict(sorted(counts.items()))}")  # noqa: T201 - shown with -s
    assert set(+counts) >= {"kept opt-outs", "waits", "EndOptOut", "ForgetReports", "LiftErasure"}
