"""Mutation tests for the SQL conditions on file names, delivery order, start times and outdated files."""

from collections.abc import Callable
from dataclasses import replace

import pytest
from django.db import connection

from exports.sql import STATEMENTS
from tests.support.constants import ALIASES
from tests.support.mutants.guard_checks import FUNCTION_GUARDS, STATEMENT_GUARDS
from tests.support.mutants.sql_mutants import make_mutants

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_every_guard_check_passes_on_unmodified_sql() -> None:
    checks = {*STATEMENT_GUARDS.values(), *(check for *_, check in FUNCTION_GUARDS)}
    assert [check.__name__ for check in checks if not check()] == []


@pytest.mark.mutants
@pytest.mark.parametrize("name", STATEMENT_GUARDS)
def test_guard_check_fails_if_its_sql_statement_is_mutated(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    statement = STATEMENTS[name.partition(" ")[0]]
    (mutant,) = (each for each in make_mutants(statement.name, statement.text) if str(each) == name)
    monkeypatch.setitem(STATEMENTS, statement.name, replace(statement, text=mutant.text))
    assert not STATEMENT_GUARDS[name]()


@pytest.mark.mutants
@pytest.mark.parametrize(("function", "guard", "mutation", "check"), FUNCTION_GUARDS)
def test_each_mutation_of_an_sql_function_guard_is_detected(
    function: str, guard: str, mutation: str, check: Callable[[], bool]
) -> None:
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_get_functiondef(%s::regproc)", [function])
        (definition,) = cursor.fetchone()
        assert guard in definition
        cursor.execute(definition.replace(guard, mutation))
        try:
            assert not check()
        finally:
            cursor.execute(definition)
