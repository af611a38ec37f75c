"""Tests that files obey "not sent recently" and their limits in random histories.

With `-s`, the long run reports how often each term left someone out, and how many files met each kind of earlier file.
"""

import pytest

from tests.support.oracle.campaigns.rules import Standing
from tests.support.oracle.campaigns.simulation import run_campaign_oracle
from tests.support.oracle.driver import Servers
from tests.support.scale import SCALE, SEED

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

MIN_HISTORIES_FOR_COVERAGE = 30
DECISIONS = {
    "files that left out a recipient",
    "files that left out a relative",
    "files cut by rank",
    "files cut at random",
}
RARE_CASES = {"repeated samples", *Standing.__members__}


def test_campaigns_obey_their_terms_in_a_random_history(servers: Servers) -> None:
    counts = run_campaign_oracle(servers, [3])
    assert set(+counts) >= DECISIONS | RARE_CASES, "Choose a seed whose history has every case."


@pytest.mark.soak
def test_campaigns_obey_their_terms_in_many_random_histories(servers: Servers) -> None:
    histories = 10 * SCALE
    counts = run_campaign_oracle(servers, range(SEED, SEED + histories))
    print(f"\n{dict(sorted(counts.items()))}")  # noqa: T201 - shown with -s
    assert set(+counts) >= DECISIONS
    assert histories < MIN_HISTORIES_FOR_COVERAGE or set(+counts) >= RARE_CASES
