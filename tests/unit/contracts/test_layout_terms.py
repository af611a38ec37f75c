"""Tests which combinations of order, letter case and layout a contract refuses."""

from typing import Any

import pytest
from pydantic import ValidationError

from config.dev.demo.plan import make_ad_platform_terms
from exports.contracts.contract import list_problems
from tests.support.contracts import make_contract
from tests.support.layouts import FIXED_WIDTH, WORKBOOK

PUBLIC_KEY = make_ad_platform_terms()["pgp_keys"]
DELTA = {"only_changes": True, "key_column": "notes", "omit_removals": True}
ZEROS = {"align": "right", "pad": "0"}


def fixed(*others: dict[str, Any], **column: Any) -> dict[str, Any]:
    return FIXED_WIDTH | {"columns": [{"field": "notes", "width": 4} | column, *others]}


@pytest.mark.parametrize(
    ("terms", "term", "message"),
    [
        ({"order": ["email", "notes", "phone", "company"]}, "order", "at most 3"),
        ({"order": ["email", {"field": "email", "descending": True}]}, "order", "only once"),
        ({"order": ["city"]}, "order", "Add a column for city"),
        ({"order": ["email"], "columns": [{"field": "email", "format": "sha256"}]}, "order", "A hash"),
        (
            {"order": ["born"], "columns": [{"field": "born", "format": "date", "value": "dd.mm"}]},
            "order",
            "a part of a date",
        ),
        (DELTA | {"order": ["email"]}, "order", "removals must come first"),
        ({"columns": [{"field": "notes", "format": "sha256", "letter_case": "upper"}]}, "columns.0", "letter case"),
        (DELTA | {"columns": [{"field": "notes", "letter_case": "repair"}]}, "key_column", "letter case"),
        (WORKBOOK | {"pgp_keys": PUBLIC_KEY}, "pgp_keys", "on the disk, unencrypted"),
        (WORKBOOK | {"trailer_record": "END"}, "trailer_record", "only its header row"),
        (WORKBOOK | {"header_record": "HDR"}, "header_record", "only its header row"),
        (WORKBOOK | {"header": False}, "header", "no meaning"),
        (WORKBOOK | {"spreadsheet_safe": True}, "spreadsheet_safe", "no meaning"),
        (WORKBOOK | {"encoding": "latin-1"}, "encoding", "no meaning"),
        (WORKBOOK | {"file_name": "a.CSV"}, "file_name", "Use .xlsx"),
        ({"file_name": "a.xlsx"}, "file_name", "would not open as .xlsx"),
        ({"columns": [{"field": "notes", "width": 4}]}, "layout", "Only the columns of a fixed-width file"),
        ({"columns": [{"field": "notes", "pad": "*"}]}, "columns.0", "Only a column with a width"),
        (fixed(width=None), "columns.0.width", "needs a width for “notes”"),
        (fixed(max_length=3), "columns.0.width", "Remove the maximum length"),
        (fixed(pad="ü"), "columns.0", "one ASCII character"),
        (fixed(pad="\n"), "columns.0", "one ASCII character"),
        (fixed(pad="0"), "columns.0.width", "Digits after a value"),
        (fixed(field="external_id", **ZEROS), "columns.0.width", "with spaces"),
        (fixed(**ZEROS) | DELTA, "columns.0.width", "with spaces"),
        (
            fixed({"header": "B", "format": "constant", "value": "üü", "width": 3}),
            "columns.1.width",
            "“üü” does not fit",
        ),
        (fixed() | {"header": True}, "columns.0.width", "wider than its column"),
        (fixed() | {"trailer_record": "E{rows:4}"}, "trailer_record", "longer than the columns"),
        (fixed() | {"encoding": "utf-8-sig"}, "encoding", "byte order mark"),
        (fixed() | {"quote_all": True}, "quote_all", "no meaning"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_senseless_combination_is_refused(terms: dict[str, Any], term: str, message: str) -> None:
    with pytest.raises(ValidationError) as raised:
        make_contract(**terms)

    assert message in list_problems(raised.value)[term][0]


def test_value_for_each_export_must_fit_its_width() -> None:
    contract = make_contract(**fixed({"header": "CODE", "format": "per_export", "width": 3}))

    assert contract.find_value_conflict({"CODE": "ABC"}) == ""
    assert "room for only 3 characters" in contract.find_value_conflict({"CODE": "ABCD"})
