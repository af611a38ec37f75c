"""Tests that the SQL in each statement file agrees with the file's header comment and with `exports.states`."""

import re

import pytest

from exports.sql import STATEMENTS
from exports.states import EVENT_WRITERS, TRANSITIONS, Role, Status

_STATUS = "|".join(Status)
_TRANSITION = re.compile(
    rf"^(?P<source>\(new\)|{_STATUS}) (?P<way>→|↔) (?P<targets>(?:{_STATUS})(?:(?:, | or )(?:{_STATUS}))*)"
)


def parse_transitions(header: str) -> set[tuple[Status | None, Status]]:
    """Return the status transitions that the header comment of an SQL file declares."""
    match = _TRANSITION.match(header)
    if match is None:
        assert header.startswith("none"), f"the header must start with a transition or 'none': {header}"
        return set()
    source = None if match["source"] == "(new)" else Status(match["source"])
    targets = [Status(name) for name in re.split(r", | or ", match["targets"])]
    back = {(targets[0], source)} if match["way"] == "↔" and source is not None else set()
    return {(source, status) for status in targets} | back


def test_transitions_declared_in_sql_files_match_the_transition_table() -> None:
    stated = {
        (*transition, Role(role))
        for statement in STATEMENTS.values()
        for transition in parse_transitions(statement.transition)
        for role in statement.roles
    }
    assert stated == {(*transition, role) for transition, roles in TRANSITIONS.items() for role in roles}


@pytest.mark.parametrize("name", sorted(STATEMENTS))
def test_each_sql_statement_inserts_only_events_permitted_for_its_roles(name: str) -> None:
    statement = STATEMENTS[name]
    for kind, writers in EVENT_WRITERS.items():
        if f"'{kind}', " in statement.text and "INTO export_attempt_events" in statement.text:
            assert set(statement.roles) <= writers, kind
