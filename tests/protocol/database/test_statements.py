"""Tests for the privileges and cached query plans of the SQL statements that change exports.

The behavior of the statements is tested in tests/protocol_drills/interleavings.
"""

import re
import uuid

import pytest

from exports.sql import STATEMENTS
from exports.states import Role
from tests.support.database.guards import DENIED, Connect, get_sqlstate

PERMITTED_TO_OTHERS = {
    ("lock_for_cancellation", Role.WORKER),
    ("lock_for_cancellation", Role.ACKNOWLEDGER),
    ("lock_for_cancellation", Role.RECONCILER),
    ("record_publishing", Role.ACKNOWLEDGER),
    ("record_publishing", Role.RECONCILER),
    ("wake_waiting", Role.API),
    ("complete_acknowledged", Role.RECONCILER),
}
"""The (statement, role) pairs in which a database role can run SQL that is meant for other roles.

The statement's header comment does not list the role, but the role has the necessary privileges.
The database triggers still check every write.
"""


def is_permitted(shared_connection: Connect, name: str, role: Role) -> bool:
    """Prepare an SQL statement as a database role, and return whether the role may execute the statement."""
    names = sorted(STATEMENTS[name].parameters)
    text = re.sub(r"%\((\w+)\)s", lambda match: f"${names.index(match[1]) + 1}", STATEMENTS[name].text)
    nulls = f"({', '.join(['NULL'] * len(names))})" if names else ""
    session = shared_connection(role)
    session.execute(f"PREPARE tried AS {text}")
    try:
        return get_sqlstate(session, f"EXPLAIN EXECUTE tried{nulls}") != DENIED
    finally:
        session.execute("DEALLOCATE tried")


@pytest.mark.parametrize("name", sorted(STATEMENTS))
def test_only_the_expected_roles_can_run_each_sql_statement(shared_connection: Connect, name: str) -> None:
    permitted = {role for role in Role if role is not Role.OWNER and is_permitted(shared_connection, name, role)}
    assert permitted == {role for role in Role if role in STATEMENTS[name].roles or (name, role) in PERMITTED_TO_OTHERS}


EVALUATED_UNDER_LOCK = {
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
LOCKS_AND_CTES = re.compile(r"LockRows|CTE \w+$")


@pytest.mark.parametrize("statement", EVALUATED_UNDER_LOCK)
def test_lock_order_is_the_same_in_generic_and_custom_query_plans(shared_connection: Connect, statement: str) -> None:
    session = shared_connection(EVALUATED_UNDER_LOCK[statement])
    types = dict(re.findall(r"%\((\w+)\)s::(\w+(?:\[\])?)", STATEMENTS[statement].text))
    text = re.sub(r"%\((\w+)\)s", lambda match: f"${list(types).index(match[1]) + 1}", STATEMENTS[statement].text)
    values = ", ".join("'Completed'" if name == "recorded_status" else VALUES.get(types[name], "1") for name in types)
    session.execute(f"PREPARE tried AS {text}")
    orders = []
    for mode in ("force_custom_plan", "force_generic_plan"):
        session.execute(f"SET plan_cache_mode = {mode}")
        plan = session.execute(f"EXPLAIN (COSTS OFF) EXECUTE tried({values})").fetchall()
        orders.append([part[0] for (line,) in plan if (part := LOCKS_AND_CTES.search(line))])
    session.execute("DEALLOCATE tried; RESET plan_cache_mode")
    assert orders[0] == orders[1]
    assert "LockRows" in orders[0]
