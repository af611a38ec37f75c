"""Tests that random sequences of operations never violate invariants I8 and I11-I14.

Two environment variables configure the long-running test:

- EXPORT_TEST_ORACLE_STEPS is the number of operations.
- EXPORT_TEST_SEED is the first random seed. If you provide a seed, Hypothesis also reduces a failing
  sequence to a minimal example.
"""

import os
import secrets

import pytest

from tests.support.oracle.driver import Outcome, Servers
from tests.support.oracle.state_machine import run_oracle

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


def test_invariants_hold_in_a_short_random_run(servers: Servers) -> None:
    counts = run_oracle(servers, steps=200, first_seed=1)
    assert counts["rows"]


@pytest.mark.soak
def test_invariants_are_preserved_during_a_long_sequence_of_random_actions(servers: Servers) -> None:
    given_seed = os.environ.get("EXPORT_TEST_SEED")
    seed = int(given_seed or secrets.randbits(32))
    steps = int(os.environ.get("EXPORT_TEST_ORACLE_STEPS", "20000"))
    print(f"EXPORT_TEST_SEED={seed}")  # noqa: T201 - shown on failure
    counts = run_oracle(servers, steps=steps, first_seed=seed, shrinks=bool(given_seed))
    print(dict(counts))  # noqa: T201 - shown with -s
    exercised = {"erasures", "notices", "removal rows", "replacements", "reconcile", "correct"}
    assert set(+counts) >= exercised | {each.name.lower() for each in Outcome}
