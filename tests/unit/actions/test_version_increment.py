"""Tests that every SQL statement that edits an export also increments its version (invariant I1).

An edit is an update to any column listed in `TERMS`.
"""

import re

import pytest

from exports.sql import STATEMENTS

TERMS = ("destination_id",)
"""The columns that an edit can change."""

ASSIGNMENTS = re.compile(
    r"\bUPDATE\s+export_jobs\b.*?\bSET\b(?P<set>.*?)(?:\bFROM\b|\bWHERE\b|\bRETURNING\b|$)", re.DOTALL | re.IGNORECASE
)


def writes_terms_without_increment(text: str) -> bool:
    """Return whether an SQL statement updates a column in `TERMS` without incrementing the export's `version`."""
    for update in ASSIGNMENTS.finditer(text):
        assigned = update["set"]
        writes = any(re.search(rf"(?<!\w){column}\s*=", assigned) for column in TERMS)
        if writes and not re.search(r"(?<!\w)version\s*=\s*(?:\w+\.)?version\s*\+\s*1\b", assigned):
            return True
    return False


@pytest.mark.parametrize("name", sorted(STATEMENTS))
def test_editing_an_export_always_increments_its_version(name: str) -> None:
    assert not writes_terms_without_increment(STATEMENTS[name].text)


def test_reconciliation_statements_are_checked_for_a_missing_version_increment() -> None:
    assert {"change_terms", "sweep", "requeue", "correct"} <= STATEMENTS.keys()


def test_sql_check_detects_an_edit_that_leaves_the_export_version_unchanged() -> None:
    """Negative control: the check must detect a `change_terms` statement that does not increment `version`."""
    text = STATEMENTS["change_terms"].text
    assert writes_terms_without_increment(text.replace("version = j.version + 1, ", ""))
    assert not writes_terms_without_increment(text)
