"""Tests that random histories never violate invariants I8 and I11 to I16.

With `-s`, the long run reports how many objectors were sent or lost in a merge, and how many strangers were left out.
"""

import pytest

from tests.support.oracle.driver import Outcome, Servers
from tests.support.oracle.simulation import run_oracle
from tests.support.scale import SCALE, SEED

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

MIN_STEPS_FOR_COVERAGE = 5_000
REPORTED = (
    "objections",
    "erasures",
    "objectors sent",
    "objectors merged into an existing record",
    "objectors lost in such a merge",
    "strangers left out",
    "strangers matched by a notice",
)


def test_invariants_hold_in_a_short_random_run(servers: Servers, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("exports.privacy.processing.MAX_RUN_SECONDS", 0.0)  # as if the machine were too busy for it
    counts = run_oracle(servers, steps=100, first_seed=1)
    assert counts["rows"]
    assert counts["notices"]


@pytest.mark.soak
def test_invariants_hold_in_a_long_random_run(servers: Servers) -> None:
    steps = 600 * SCALE
    counts = run_oracle(servers, steps=steps, first_seed=SEED)
    report = ", ".join(f"{label}: {counts[label]}" for label in REPORTED)
    print(f"\n{report}\n{dict(sorted(counts.items()))}")  # noqa: T201 - shown with -s
    exercised = {"erasures", "notices", "removal rows", "replacements", "rebuilds", "stopped publications", "holds"}
    exercised |= {
        "decisions",
        "downloads",
        "stopped downloads",
        "let_files_expire",
        "searches for erased values",
        "correct",
        "change_list",
        *(each.name.lower() for each in Outcome),
    }
    assert steps < MIN_STEPS_FOR_COVERAGE or set(+counts) >= exercised
