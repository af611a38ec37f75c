"""Tests that files and notices follow the purposes in random histories, and that the oracle notices if they do not."""

from unittest.mock import patch

import pytest

from tests.support.database.patches import patch_function
from tests.support.oracle.driver import Servers
from tests.support.oracle.purposes import run_purpose_oracle
from tests.support.scale import SCALE, SEED

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

MAX_HISTORIES = 60
FAULTS = {
    "an objection covers every contract": (
        patch_function("exports_covers", "objected && purposes", "true"),
        "I11: the partner holds|I11: a partner heard|I12: an export failed|I13: a download was refused",
    ),
    "a contract without purposes obeys no objection": (
        patch_function("exports_covers", "coalesce(purposes, '{}') = '{}'", "false"),
        "I11: the partner holds|I11: the objectors|I14: no notice",
    ),
    "later versions do not count for notices": (
        patch_function("exports_needs_notice", "is_same_account OR is_first", "is_first"),
        "I14: no notice",
    ),
    "another account's versions count for notices": (
        patch_function("exports_needs_notice", "is_same_account OR is_first", "true"),
        "I11: a partner heard",
    ),
    "a widened objection needs no second notice": (
        patch_function("exports_needs_notice", "notified @> objected", "notified && objected"),
        "I14: no notice",
    ),
    "an approval plans no notices": (
        patch("exports.actions.change_contract.follow_new_purposes", lambda *_: None),
        "I14: no notice",
    ),
    "a file of an earlier version leaves unnoticed": (
        patch_function("exports_outlives_objection", "SELECT NOT public", "SELECT false AND NOT public"),
        r"I14: no notice|\['I14 notice_missing",  # The audit can be the first to notice.
    ),
    "opt-out fields do not apply": (
        patch("exports.files.source.list_opt_out_conditions", lambda *_, **__: []),
        "I11: the partner holds",
    ),
}
"""Each planted fault, with the reports that it may cause."""


def test_purposes_hold_in_a_short_random_run(servers: Servers) -> None:
    counts = run_purpose_oracle(servers, histories=2, first_seed=1)
    assert counts["rows"]
    assert counts["narrow notices"]


@pytest.mark.soak
def test_purposes_hold_in_a_long_random_run(servers: Servers) -> None:
    counts = run_purpose_oracle(servers, histories=30 * SCALE, first_seed=SEED)
    print(dict(counts))  # noqa: T201 - shown with -s
    assert counts["notices"]
    assert counts["rebuilds"]


@pytest.mark.mutants
@pytest.mark.parametrize(("fault", "report"), FAULTS.values(), ids=FAULTS)
def test_oracle_finds_a_planted_fault(servers: Servers, fault, report: str) -> None:
    with fault, pytest.raises(AssertionError, match=f"^({report})") as raised:
        run_purpose_oracle(servers, histories=MAX_HISTORIES, first_seed=1)
    print(raised.value.__notes__[-1])  # noqa: T201 - with -s, shows the seed of the history that gave the report
