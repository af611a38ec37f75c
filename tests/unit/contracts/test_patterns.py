"""Tests for the export's name in file names, and for the text that a column's format takes."""

from uuid import uuid4

import pytest
from pydantic import ValidationError

from exports.contracts.name_patterns import ParsedName, may_coincide, parse_name
from tests.support.contracts import make_contract

KEY = "0b5e3c1a-7d2f-5e4b-9a6c-1f2e3d4c5b6a"


@pytest.mark.parametrize(
    ("name", "written"),
    [
        ("Mother's Day: Grüße!", "mothers-day-grusse"),
        ("../.ssh/{key}.exe\n", "ssh-key-exe"),
        ("Café 2027", "cafe-2027"),
        ("x" * 39 + " more", "x" * 39),
        ("?", "contacts"),
        ("", "contacts"),
    ],
)
def test_export_name_is_safe_and_leaves_the_unique_part_readable(name: str, written: str) -> None:
    for pattern in ("{export}-{key}.csv", "{key}-{export}.csv"):
        file_name = make_contract(file_name=pattern).final_name(KEY, export_name=name)
        assert file_name == pattern.format(export=written, key=KEY)
        assert parse_name(pattern, file_name) == ParsedName(KEY, None, None)
    assert parse_name("{export}-{nn}.csv", f"{written}-123.csv") == ParsedName(None, None, 123)


@pytest.mark.parametrize(("pattern", "message"), [("{export}.csv", "same name"), ("{export}{nnn}.csv", "Separate")])
def test_export_name_cannot_be_the_unique_part_or_run_into_it(pattern: str, message: str) -> None:
    with pytest.raises(ValidationError, match=message):
        make_contract(file_name=pattern)


def test_file_of_a_connection_test_is_not_taken_for_an_export() -> None:
    assert parse_name("{export}-{key}.csv", f"connection-test-{uuid4()}.csv") is None


def test_export_name_can_coincide_with_another_partners_fixed_text() -> None:
    assert may_coincide("{export}_{nnn}.csv", "donors-{yyyy}_{nnn}.csv")
    assert not may_coincide("a_{export}_{nnn}.csv", "b_{export}_{nnn}.csv")


@pytest.mark.parametrize(
    ("name", "value"), [("date", ""), ("date", "dd-mmm-yyyy"), ("date", "mm-mm"), ("date", "%Y"), ("national", "USA")]
)
def test_column_with_an_unusable_pattern_or_country_is_rejected(name: str, value: str) -> None:
    with pytest.raises(ValidationError, match="such as"):
        make_contract(columns=[{"field": "any", "format": name, "value": value}])
