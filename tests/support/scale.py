"""The seed of randomized tests and the size of long ones. `make soak` and `make mutants` set both."""

import os
from collections.abc import Collection, Iterable
from typing import Any

import pytest

HAS_CHOSEN_SEED = "EXPORT_TEST_SEED" in os.environ
SEED = int(os.environ.get("EXPORT_TEST_SEED", "1"))
"""Fixed by default, so that `make test` never fails by chance."""
SCALE = int(os.environ.get("EXPORT_TEST_SCALE", "1"))
"""The factor for the size of each long test. With 1, `make soak` must fit into an hour on two cores."""


def soak_except(kept: Collection[Any], cases: Iterable[Any]) -> list[Any]:
    """Return `cases` as parameters. Only `make soak` runs those that are not `kept`. A tuple is several arguments."""
    cases = list(cases)
    assert all(case in cases for case in kept), "A kept case does not exist, so CI would run fewer than intended."
    return [
        pytest.param(*(case if isinstance(case, tuple) else [case]), marks=[] if case in kept else pytest.mark.soak)
        for case in cases
    ]
