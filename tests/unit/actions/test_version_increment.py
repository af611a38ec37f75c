"""Every statement that changes an export's terms also increments its version (invariant I1)."""

import re

import pytest

from exports.sql import STATEMENTS

TERMS = ("destination_id",)
"""The columns whose changes must increment the export's version."""

ASSIGNMENTS = re.compile(
    r"\bUPDATE\s+export_jobs\b.*?\bSET\b(?P<set>.*?)(?:\bFROM\b|\bWHERE\b|\bRETURNING\b|$)", re.DOTALL | re.IGNORECASE
)


def writes_terms_without_increment(text: str) -> bool:
    """Return whether a statement changes an export's terms without incrementing its version."""
    for update in ASSIGNMENTS.finditer(text):
        assigned = update["set"]
        writes = any(re.search(rf"(?<!\w){column}\s*=", assigned) for column in TERMS)
        if writes and not re.search(r"(?<!\w)version\s*=\s*(?:\w+\.)?version\s*\+\s*1\b", assigned):
            return True
    return False


@pytest.mark.parametrize("name", sorted(STATEMENTS))
def test_statement_that_changes_export_terms_also_increments_the_export_version(name: str) -> None:
    assert not writes_terms_without_increment(STATEMENTS[name].text)


def test_version_increment_check_covers_both_export_and_reconciliation_statements() -> None:
    assert {"change_terms", "sweep", "requeue", "correct"} <= STATEMENTS.keys()


def test_statement_that_omits_the_version_increment_is_detected() -> None:
    """Negative control: the check must fail for the `change_terms` statement if its version increment is removed."""
    text = STATEMENTS["change_terms"].text
    assert writes_terms_without_increment(text.replace("version = j.version + 1, ", ""))
    assert not writes_terms_without_increment(text)
