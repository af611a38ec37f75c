"""Mutation tests: if a guard is removed from an SQL statement, an interleaving test must fail.

The exceptions are listed in `EQUIVALENT` and `STATEMENT_GUARDS`.

The mutated statements run as the table owner. Otherwise, database privileges or triggers could block
the invalid write and hide the defect.
"""

from collections.abc import Iterator

import pytest

from exports.sql import STATEMENTS
from exports.states import Role
from tests.support.interleavings.action_generator import generate_actions
from tests.support.interleavings.explorer import Interleaving, explore
from tests.support.interleavings.harness import Harness
from tests.support.interleavings.pairs import all_pairs
from tests.support.interleavings.setups import SETUPS
from tests.support.mutants.equivalent import EQUIVALENT
from tests.support.mutants.guard_checks import STATEMENT_GUARDS
from tests.support.mutants.sql_mutants import Mutant, make_mutants

pytestmark = pytest.mark.django_db

MUTANTS = [mutant for name, each in STATEMENTS.items() for mutant in make_mutants(name, each.text)]
GUARDS = [mutant for mutant in MUTANTS if str(mutant) not in {*EQUIVALENT, *STATEMENT_GUARDS}]
SAMPLE = {mutant.statement: mutant for mutant in GUARDS if "%(job_id)s" not in mutant.without}.values()
"""One deliberately broken version (mutant) of each SQL statement, for the regular test suite.

These mutants show that the interleaving tests can detect a bug.
"""


def is_detected(harness: Harness, mutant: Mutant) -> bool:
    """Return whether the interleaving tests detect a mutated SQL statement.

    A mutant is detected if any scenario behaves differently from the Python model or violates an audit rule.
    """
    texts = {mutant.statement: mutant.text}
    for scenario in find_scenarios(mutant.statement):
        changed = Interleaving(scenario.setup, scenario.actions, texts, Role.OWNER, with_rollbacks=False)
        for outcome in explore(harness, changed):
            assert "error 42" not in str(outcome), f"{mutant} is invalid SQL: {outcome}"
            if not outcome.is_as_expected:
                return True
    return False


def find_scenarios(statement: str) -> Iterator[Interleaving]:
    """Yield the test scenarios that execute the SQL statement `statement`.

    Scenarios with a single action come first, followed by those with two concurrent actions.
    """
    for setup in SETUPS.values():
        for action in generate_actions(setup):
            if statement in action.statements:
                yield Interleaving(setup, (action,))
    yield from (pair for pair in all_pairs() if any(statement in action.statements for action in pair.actions))


@pytest.mark.parametrize("mutant", SAMPLE, ids=str)
def test_sampled_sql_mutants_are_all_detected(harness: Harness, mutant: Mutant) -> None:
    assert is_detected(harness, mutant)


@pytest.mark.mutants
@pytest.mark.parametrize("mutant", GUARDS, ids=str)
def test_interleaving_tests_detect_every_sql_mutant(harness: Harness, mutant: Mutant) -> None:
    assert is_detected(harness, mutant), f"no schedule detects {mutant}"


def test_list_of_equivalent_mutants_has_no_stale_entries() -> None:
    assert {*EQUIVALENT, *STATEMENT_GUARDS} <= {str(mutant) for mutant in MUTANTS}
