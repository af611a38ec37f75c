"""Tests for file name patterns, and for contracts that require files to arrive in order."""

from datetime import date
from typing import Any

import pytest
from pydantic import ValidationError

from exports.contracts.contract import Contract, list_problems
from exports.contracts.name_patterns import ParsedName, parse_name
from tests.support.constants import UNUSED_HOST_KEY

BASE = {
    "host": "sftp.example.org",
    "user": "crm",
    "host_keys": [UNUSED_HOST_KEY],
    "folder": "/in",
    "columns": ["email"],
}
FIXED = {"file_name": "people.csv"}
OVERWRITE = FIXED | {"if_name_taken": "overwrite", "overwrite_agreement": "ticket 7", "may_read": True}
DELTAS = {"only_changes": True, "key_column": "email"}


@pytest.mark.parametrize(
    ("terms", "field"),
    [
        (OVERWRITE | DELTAS, "if_name_taken"),
        (OVERWRITE | {"file_name": "{n}.csv"}, "if_name_taken"),
        (OVERWRITE | {"may_read": False}, "if_name_taken"),
        (OVERWRITE | {"overwrite_agreement": " "}, "overwrite_agreement"),
        (OVERWRITE | {"control_files": [{"suffix": ".ready"}]}, "if_name_taken"),
        (OVERWRITE | {"if_name_taken": "wait"}, "overwrite_agreement"),
        (FIXED | {"existence_check": "not_allowed", "accepted_is_delivered": True}, "existence_check"),
        (FIXED | DELTAS | {"rejection_name": "{name}.nak"}, "rejection_name"),
        ({"only_changes": True}, "key_column"),
        ({"key_column": "email"}, "key_column"),
        (DELTAS | {"key_column": "phone"}, "key_column"),
    ],
)
def test_contract_rejects_unsafe_combinations_of_terms(terms: dict[str, Any], field: str) -> None:
    with pytest.raises(ValidationError) as raised:
        Contract.from_flat(BASE | terms)
    assert list(list_problems(raised.value)) == [field]


@pytest.mark.parametrize(
    ("pattern", "name", "expected"),
    [
        ("c_{yy}{mm}{dd}{nn}.csv", "c_270131100.csv", ParsedName(None, date(2027, 1, 31), 100)),
        ("c-{key}-{unix}.csv", "c-0b5e-7a-1769902205.csv", ParsedName("0b5e-7a", None, None)),
        ("people.csv", "people.csv", ParsedName(None, None, None)),
        ("people.csv", "people_csv", None),
        ("{yyyy}{mm}{dd}", "20270231", None),
    ],
)
def test_parsing_a_file_name_extracts_the_placeholder_values(
    pattern: str, name: str, expected: ParsedName | None
) -> None:
    assert parse_name(pattern, name) == expected
