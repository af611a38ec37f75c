"""The SQL functions that parse and classify delivery evidence."""

import pytest

from exports.delivery.evidence import Acknowledged, Binding, encode
from tests.support.database.guards import Sandbox


@pytest.mark.parametrize(
    ("detail", "is_rejection", "is_routine"),
    [
        (encode(Acknowledged(binding=Binding.KEY)), False, True),
        (encode(Acknowledged(binding=Binding.KEY, accepted=False)), True, False),
        ('{ "accepted": false, "text": "\\u0000", "kind": "acknowledged" }', True, False),
        ('{"kind":"acknowledged","accepted":true,"nested":{"accepted":false}}', False, True),
        ("not JSON", False, False),
        (None, None, None),
    ],
)
def test_sql_functions_classify_evidence_correctly(
    sandbox: Sandbox, detail: str | None, *, is_rejection: bool | None, is_routine: bool | None
) -> None:
    assert sandbox.value("SELECT exports_is_rejection(%s)", detail) is is_rejection
    assert sandbox.value("SELECT exports_is_routine_evidence(%s)", detail) is is_routine
