"""Every guard is taken away once, and something must notice: `make mutants` fails for each one that nobody misses.

A mutated statement runs through the schedules of tests/integration/interleavings as the owner, so that neither a grant
nor a
trigger refuses in its place.
"""

from collections.abc import Iterator

import pytest

from exports.sql import STATEMENTS
from exports.states import Role
from tests.integration.interleavings.conftest import bench
from tests.support.interleavings.bench import Connections
from tests.support.interleavings.orders import Interleaving, explore
from tests.support.interleavings.pairs import all_pairs
from tests.support.interleavings.possible import actions_on
from tests.support.interleavings.setups import SETUPS
from tests.support.mutants.equivalent import EQUIVALENT
from tests.support.mutants.sequence_guards import STATEMENT_GUARDS
from tests.support.mutants.sql_mutants import Mutant, make_mutants

__all__ = ["bench"]

pytestmark = pytest.mark.django_db

MUTANTS = [mutant for name, each in STATEMENTS.items() for mutant in make_mutants(name, each.text)]
GUARDS = [mutant for mutant in MUTANTS if str(mutant) not in {*EQUIVALENT, *STATEMENT_GUARDS}]
SAMPLE = {mutant.statement: mutant for mutant in GUARDS if "%(job_id)s" not in mutant.without}.values()
"""One guard of each statement, for every run of the tests: the negative control of the interleavings."""


def is_noticed(bench: Connections, mutant: Mutant) -> bool:
    """Whether some schedule gives a wrong answer, wait or row, or violates a rule of the audit."""
    texts = {mutant.statement: mutant.text}
    for scenario in find_scenarios(mutant.statement):
        changed = Interleaving(scenario.setup, scenario.actions, texts, Role.OWNER, with_rollbacks=False)
        for outcome in explore(bench, changed):
            assert "error 42" not in str(outcome), f"{mutant} is no statement: {outcome}"
            if not outcome.is_as_expected:
                return True
    return False


def find_scenarios(statement: str) -> Iterator[Interleaving]:
    """Return every schedule that runs the statement, alone first."""
    for setup in SETUPS.values():
        for action in actions_on(setup):
            if statement in action.statements:
                yield Interleaving(setup, (action,))
    yield from (pair for pair in all_pairs() if any(statement in action.statements for action in pair.actions))


@pytest.mark.parametrize("mutant", SAMPLE, ids=str)
def test_a_statement_without_one_of_its_guards_is_noticed(bench: Connections, mutant: Mutant) -> None:
    assert is_noticed(bench, mutant)


@pytest.mark.mutants
@pytest.mark.parametrize("mutant", GUARDS, ids=str)
def test_each_guard_of_each_statement_is_missed(bench: Connections, mutant: Mutant) -> None:
    assert is_noticed(bench, mutant), f"nothing notices {mutant}"


def test_every_equivalent_mutant_exists() -> None:
    assert {*EQUIVALENT, *STATEMENT_GUARDS} <= {str(mutant) for mutant in MUTANTS}
