"""Tests for detecting two contracts that would mistake or destroy each other's files."""

from typing import Any

import pytest

from exports.contracts.contract import Contract
from exports.transports.remote.overlaps import Overlap, compare_contracts

HOST_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f"
BASE: dict[str, Any] = {"host": "a.example", "user": "us", "columns": ("email",), "host_keys": (HOST_KEY,)}
ACKNOWLEDGED = {"folder": "/a", "file_name": "c_{nnn}.csv", "acknowledgment_name": "/done/{stem}.ok"}
ELSEWHERE = ACKNOWLEDGED | {"folder": "/b"}
KEYED = {"file_name": "c_{key}.csv"}
FIXED = {"folder": "/a", "file_name": "people.csv"}
OVERWRITING = FIXED | {"if_name_taken": "overwrite", "overwrite_agreement": "ticket 7", "may_read": True}


@pytest.mark.parametrize(
    ("first", "second", "overlap"),
    [
        (ACKNOWLEDGED, ELSEWHERE, Overlap.RESPONSES),
        (ACKNOWLEDGED, ELSEWHERE | {"host": "A.example."}, Overlap.RESPONSES),
        (ACKNOWLEDGED, ELSEWHERE | {"acknowledgment_name": "", "rejection_name": "/done/{stem}.ok"}, Overlap.RESPONSES),
        (ACKNOWLEDGED, ELSEWHERE | {"file_name": "C_{yy}{mm}.txt"}, Overlap.RESPONSES),  # number 2701 is January 2027
        (ACKNOWLEDGED, ELSEWHERE | {"file_name": "c_007.csv"}, Overlap.RESPONSES),
        (ACKNOWLEDGED, ACKNOWLEDGED | {"file_name": "c_{nnn}.txt"}, Overlap.RESPONSES),
        (ACKNOWLEDGED, {"folder": "done", "file_name": "c_{n}.ok"}, Overlap.RESPONSES),
        (ACKNOWLEDGED, ACKNOWLEDGED, None),  # one folder has one sequence
        (ACKNOWLEDGED, ELSEWHERE | {"user": "them"}, None),
        (ACKNOWLEDGED, ELSEWHERE | {"port": 2222}, None),
        (ACKNOWLEDGED, ELSEWHERE | {"acknowledgment_name": "done/{stem}.ok"}, None),
        (ACKNOWLEDGED, ELSEWHERE | {"file_name": "d_{nnn}.csv"}, None),
        (ACKNOWLEDGED, ELSEWHERE | {"file_name": "c_all.csv"}, None),
        (ACKNOWLEDGED, ELSEWHERE | {"file_name": "c_{mm}.csv"}, None),
        (ACKNOWLEDGED, ELSEWHERE | {"acknowledgment_name": "/done/{stem}.okay"}, None),
        (ACKNOWLEDGED | KEYED, ELSEWHERE | KEYED, None),
        (ACKNOWLEDGED | KEYED, ELSEWHERE, None),
        (OVERWRITING, OVERWRITING, Overlap.OVERWRITES),
        (OVERWRITING, FIXED, Overlap.OVERWRITES),
        (OVERWRITING, FIXED | {"file_name": "people", "control_files": [{"suffix": ".csv"}]}, Overlap.OVERWRITES),
        (OVERWRITING, OVERWRITING | {"folder": "/b"}, None),
        (FIXED, FIXED, None),  # each waits until the name is free
    ],
)
def test_contracts_overlap_only_if_they_can_use_the_same_path(
    first: dict[str, Any], second: dict[str, Any], overlap: Overlap | None
) -> None:
    one, other = (Contract.from_flat(BASE | terms) for terms in (first, second))

    assert (compare_contracts(one, other), compare_contracts(other, one)) == (overlap, overlap)
