"""Checks that every registered SQL statement has a Python model and is run by the concurrency tests."""

from exports.sql import STATEMENTS
from exports.states import TRANSITIONS, Status
from tests.support.interleavings.action_generator import generate_actions
from tests.support.interleavings.actions import parameters
from tests.support.interleavings.row_rules import RULES
from tests.support.interleavings.rules import Call
from tests.support.interleavings.setups import SETUPS
from tests.support.interleavings.statement_models import MODELS, READS


def test_every_sql_statement_is_modeled_in_the_interleaving_tests() -> None:
    assert MODELS.keys() - READS.keys() == STATEMENTS.keys()


def test_every_sql_statement_is_covered_by_an_interleaving_test() -> None:
    run = {name for setup in SETUPS.values() for action in generate_actions(setup) for name in action.statements}
    assert run == STATEMENTS.keys()


def test_every_sql_parameter_has_a_value_in_the_interleaving_tests() -> None:
    bound = parameters(Call(target="original"), 0).keys()
    assert {name: each.parameters - bound for name, each in STATEMENTS.items() if each.parameters - bound} == {}


def test_interleaving_model_uses_a_permitted_role_for_every_statement() -> None:
    wrong = {name for name, each in STATEMENTS.items() if MODELS[name].role.value not in each.roles}
    assert wrong == set()


def test_interleaving_model_agrees_with_the_transition_table() -> None:
    transitions = {
        transition for rule in RULES.values() for transition in rule.transitions if transition[0] is not transition[1]
    }
    transitions.add((Status.RUNNING, Status.DELIVERING))  # authorize_delivery is modeled separately
    assert transitions == {transition for transition in TRANSITIONS if transition[0] is not None}


def test_reference_model_uses_a_permitted_role_for_each_transition() -> None:
    wrong = {
        (name, transition)
        for name, rule in RULES.items()
        for transition in rule.transitions
        if transition[0] is not transition[1] and rule.role not in TRANSITIONS[transition]
    }
    assert wrong == set()
