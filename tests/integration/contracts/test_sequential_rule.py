"""Tests that the SQL and Python code agree on which destinations must receive files in order."""

from typing import Any

import pytest
from django.db import connection

from tests.support.contracts import make_contract

OVERWRITE = {"file_name": "a.csv", "if_name_taken": "overwrite", "overwrite_agreement": "ticket 7", "may_read": True}
DELTAS = {"only_changes": True, "key_column": "email"}


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("terms", "expected"),
    [({}, False), ({"file_name": "{nnn}"}, False), ({"file_name": "n{unix}"}, True), (OVERWRITE, True), (DELTAS, True)],
)
def test_sql_and_python_agree_on_which_contracts_are_sequential(terms: dict[str, Any], *, expected: bool) -> None:
    contract = make_contract(**terms)
    with connection.cursor() as cursor:
        cursor.execute("SELECT exports_is_sequential(%s::jsonb)", [contract.model_dump_json()])
        assert cursor.fetchone()[0] is contract.is_sequential is expected
