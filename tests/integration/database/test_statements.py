"""Every statement file: it prepares, its header says who may run it, and its moves are those of states.py.

What statements do is shown by tests/integration/interleavings, what the triggers allow by test_transitions and its
neighbours.
"""

import re
import uuid

import pytest

import reconciliation.sql
from exports.sql import STATEMENTS
from exports.states import EVENT_WRITERS, TRANSITIONS, Role, Status
from tests.integration.database.conftest import Login
from tests.support.database.guards import DENIED, refusal

assert reconciliation.sql  # registers its statements

ALL = STATEMENTS
PERMITTED_TO_OTHERS = {
    ("lock_for_cancellation", Role.WORKER),
    ("lock_for_cancellation", Role.ACKNOWLEDGER),
    ("lock_for_cancellation", Role.RECONCILER),
    ("open_hold", Role.API),
    ("record_publishing", Role.ACKNOWLEDGER),
    ("record_publishing", Role.RECONCILER),
    ("reconcile", Role.WORKER),
    ("correct", Role.WORKER),
    ("wake_waiting", Role.API),
    ("complete_acknowledged", Role.WORKER),
    ("complete_acknowledged", Role.RECONCILER),
}
"""What grants cannot part: who may lock a row it writes may read it, too; and where only the trigger refuses."""

_STATUS = "|".join(Status)
_MOVES = re.compile(
    rf"^(?P<found>\(born\)|{_STATUS}) (?P<way>→|↔) (?P<wanted>(?:{_STATUS})(?:(?:, | or )(?:{_STATUS}))*)"
)


@pytest.mark.parametrize("role", [role for role in Role if role is not Role.OWNER])
@pytest.mark.parametrize("name", sorted(ALL))
def test_a_statement_prepares_and_is_permitted_to_the_roles_of_its_header(
    resident: Login, name: str, role: Role
) -> None:
    names = sorted(ALL[name].parameters)
    text = re.sub(r"%\((\w+)\)s", lambda match: f"${names.index(match[1]) + 1}", ALL[name].text)
    nulls = f"({', '.join(['NULL'] * len(names))})" if names else ""
    session = resident(role)
    session.execute(f"PREPARE tried AS {text}")
    try:
        denied = refusal(session, f"EXPLAIN EXECUTE tried{nulls}") == DENIED
    finally:
        session.execute("DEALLOCATE tried")
    assert denied is not (role in ALL[name].roles or (name, role) in PERMITTED_TO_OTHERS)


JUDGES_UNDER_LOCK = {
    "authorize_delivery": Role.WORKER,
    "record_publishing": Role.WORKER,
    "resolve": Role.WORKER,
    "reconcile": Role.RECONCILER,
    "correct": Role.RECONCILER,
    "complete_acknowledged": Role.ACKNOWLEDGER,
}
VALUES = {
    "uuid": f"'{uuid.UUID(int=1)}'",
    "text": "'Failed'",
    "bytea": "''",
    "int[]": "'{}'",
    "jsonb": "'{}'",
    "boolean": "true",
}
LOCKS_AND_PARTS = re.compile(r"LockRows|CTE \w+$")


@pytest.mark.parametrize("statement", JUDGES_UNDER_LOCK)
def test_a_kept_plan_locks_and_judges_in_the_same_order_as_a_fresh_one(resident: Login, statement: str) -> None:
    session = resident(JUDGES_UNDER_LOCK[statement])
    types = dict(re.findall(r"%\((\w+)\)s::(\w+(?:\[\])?)", STATEMENTS[statement].text))
    text = re.sub(r"%\((\w+)\)s", lambda match: f"${list(types).index(match[1]) + 1}", STATEMENTS[statement].text)
    values = ", ".join("'Completed'" if name == "recorded_status" else VALUES.get(types[name], "1") for name in types)
    session.execute(f"PREPARE tried AS {text}")
    orders = []
    for mode in ("force_custom_plan", "force_generic_plan"):
        session.execute(f"SET plan_cache_mode = {mode}")
        plan = session.execute(f"EXPLAIN (COSTS OFF) EXECUTE tried({values})").fetchall()
        orders.append([part[0] for (line,) in plan if (part := LOCKS_AND_PARTS.search(line))])
    session.execute("DEALLOCATE tried; RESET plan_cache_mode")
    assert orders[0] == orders[1]
    assert "LockRows" in orders[0]


@pytest.mark.parametrize("name", sorted(ALL))
def test_a_statement_types_every_parameter_and_has_no_bare_percent_sign(name: str) -> None:
    text = ALL[name].text
    assert not re.search(r"%(?!\(\w+\)s)", text)
    assert not re.search(r"%\(\w+\)s(?!::)", text)


def read_moves(moves: str) -> set[tuple[Status | None, Status]]:
    """Return the transitions that a header states."""
    match = _MOVES.match(moves)
    if match is None:
        assert moves.startswith("nothing"), f"a header states its moves or nothing: {moves}"
        return set()
    found = None if match["found"] == "(born)" else Status(match["found"])
    wanted = [Status(name) for name in re.split(r", | or ", match["wanted"])]
    back = {(wanted[0], found)} if match["way"] == "↔" and found is not None else set()
    return {(found, status) for status in wanted} | back


def test_the_headers_state_exactly_the_transitions_of_the_table_with_their_roles() -> None:
    stated = {
        (*move, Role(role))
        for statement in STATEMENTS.values()
        for move in read_moves(statement.transition)
        for role in statement.roles
    }
    assert stated == {(*move, role) for move, roles in TRANSITIONS.items() for role in roles}


@pytest.mark.parametrize("name", sorted(STATEMENTS))
def test_a_statement_writes_only_events_that_its_role_may_write(name: str) -> None:
    statement = STATEMENTS[name]
    for kind, writers in EVENT_WRITERS.items():
        if f"'{kind}', " in statement.text and "INTO export_attempt_events" in statement.text:
            assert set(statement.roles) <= writers, kind
