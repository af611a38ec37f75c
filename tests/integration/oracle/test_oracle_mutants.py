"""Tests for the randomized model-based test itself.

Each test reintroduces a past bug and checks that the bug is detected.
"""

import os
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Any
from unittest.mock import patch

import pytest
from django.db import connection

from exports.contacts.fields import original_sql
from exports.files.baseline import apply_contract_change
from tests.support.oracle.driver import Servers
from tests.support.oracle.state_machine import run_oracle

pytestmark = [pytest.mark.mutants, pytest.mark.django_db(transaction=True, databases="__all__")]


@contextmanager
def patch_function(name: str, old: str, new: str) -> Iterator[None]:
    """Temporarily replace text in a database function."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_get_functiondef(%s::regproc)", [name])
        (definition,) = cursor.fetchone()
        assert old in definition
        cursor.execute(definition.replace(old, new))
        try:
            yield
        finally:
            cursor.execute(definition)


FAULTS: dict[str, tuple[AbstractContextManager[Any], str]] = {
    "old keys are removed through a new key column": (
        patch("exports.files.baseline._has_same_key", lambda old, new: old.only_changes and new.only_changes),
        "I11: the removal row",
    ),
    "a new server gets only the changes": (
        patch(
            "exports.actions.change_contract.apply_contract_change",
            lambda destination_id, old, new, _choice: apply_contract_change(destination_id, old, new, None),
        ),
        "I12: the partner lacks",
    ),
    "a delta builds on a rejected one": (
        patch_function("exports_delta_files", "f.is_rejected", "false"),
        "I12: the partner",
    ),
    "a notice reveals a value that was sent hashed or formatted": (
        patch("exports.privacy.identifiers.compose_cell", lambda column, fields, _: original_sql(fields[column.field])),
        "I11: a notice reveals",
    ),
    "retention forgets contacts that a partner holds": (
        patch_function("exports_remove_expired", "x.ended_at < replaced.at", "true"),
        "I14: no record shows",
    ),
}


@pytest.mark.parametrize(("fault", "violation"), FAULTS.values(), ids=FAULTS)
def test_model_based_tests_detect_a_reintroduced_bug(
    servers: Servers, fault: AbstractContextManager[Any], violation: str
) -> None:
    with fault, pytest.raises(AssertionError, match=f"^{violation}") as raised:
        run_oracle(servers, steps=2_000, first_seed=int(os.environ.get("EXPORT_TEST_SEED", "1")))
    print(raised.value.__notes__[-1])  # noqa: T201 - with -s, shows how many histories were needed
